package dev.ringo.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class FrameCorrectionTest {

  private static byte[] frame(Random random, int flags) {
    byte[] key = new byte[random.nextInt(20)];
    byte[] value = new byte[random.nextInt(300)];
    random.nextBytes(key);
    random.nextBytes(value);
    return flags == 0 ? Frame.encode(new EntryId(0), 0, key, value) : Frame.control(flags, value);
  }

  /** Damages every byte of the frame, with a random value. */
  @Test
  void whicheverByteIsWrongItIsFound() {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      byte[] whole = frame(random, Frame.SKIP | Frame.TRAILER);
      for (int at = 0; at < whole.length; at++) {
        byte[] damaged = Arrays.copyOf(whole, whole.length + 50);
        damaged[at] ^= (byte) (1 + random.nextInt(255));
        assertThat(FrameCorrection.of(damaged)).hasValue(whole);
      }
    }
  }

  @Test
  void damageWithTheCrcOfOneWrongByteIsNotCorrected() {
    byte[] value = new byte[100];
    byte[] withoutId = Frame.encode(new EntryId(0), Frame.SKIP | Frame.TRAILER, new byte[0], value);
    for (byte[] frame : List.of(Frame.control(Frame.TRAILER, value), withoutId)) {
      // Adding the generator polynomial does not change a CRC-32.
      byte[] polynomial = {0x41, 0x06, 0x71, (byte) 0xdb, 0x01};
      System.arraycopy(polynomial, 0, frame, 50, polynomial.length);
      assertThat(Frame.at(frame, 0).isIntact()).isTrue();
      frame[70] ^= 1;

      assertThat(FrameCorrection.of(frame)).isEmpty();
    }
  }

  @Test
  void multiByteDamageIsNotMiscorrected() {
    int wrong = 0;
    for (int seed = 0; seed < 5_000; seed++) {
      Random random = new Random(seed);
      byte[] whole = frame(random, Frame.SKIP | Frame.BARRIER);
      byte[] damaged = whole.clone();
      int first = random.nextInt(damaged.length);
      int second = (first + 1 + random.nextInt(damaged.length - 1)) % damaged.length;
      damaged[first] ^= (byte) (1 + random.nextInt(255));
      damaged[second] ^= (byte) (1 + random.nextInt(255));
      byte[] found = FrameCorrection.of(damaged).orElse(whole);
      wrong += Arrays.equals(found, whole) ? 0 : 1;
    }
    assertThat(wrong).isZero();
  }

  @Test
  void userDataIsNotCorrected() {
    byte[] damaged = frame(new Random(1), 0);
    damaged[60] ^= 1;
    assertThat(FrameCorrection.of(damaged)).isEmpty();
  }

  @Test
  void anIntactFrameNeedsNoCorrection() {
    assertThat(FrameCorrection.of(frame(new Random(1), Frame.SKIP))).isEmpty();
    assertThat(FrameCorrection.of(new byte[100])).isEmpty();
    assertThat(FrameCorrection.of(new byte[3])).isEmpty();
  }
}
