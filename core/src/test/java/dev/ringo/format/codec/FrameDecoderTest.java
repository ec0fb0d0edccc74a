package dev.ringo.format.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.codec.FrameDecoder.Corrupt;
import dev.ringo.format.codec.FrameDecoder.Incomplete;
import dev.ringo.format.codec.FrameDecoder.Intact;
import dev.ringo.format.codec.FrameDecoder.InvalidHeader;
import dev.ringo.format.codec.FrameDecoder.Streamed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class FrameDecoderTest {

  private static final byte[] KEY = {1, 2};
  private static final byte[] VALUE = {3, 4, 5};
  private static final EntryId ID = new EntryId(0x6B01286C_F186C71CL);
  private static final byte[] FRAME = Frame.encode(ID, 0, KEY, VALUE);

  @Test
  void consecutiveFramesAreDecoded() throws IOException {
    byte[] two = Arrays.copyOf(FRAME, 2 * FRAME.length);
    System.arraycopy(FRAME, 0, two, FRAME.length, FRAME.length);
    Intact second = (Intact) FrameDecoder.decode(two, FRAME.length, FRAME.length);
    assertThat(second.frame().toByteArray()).isEqualTo(FRAME);

    InputStream in = new ByteArrayInputStream(two);
    assertThat(FrameDecoder.read(in).toByteArray()).isEqualTo(FRAME);
    Streamed streamed = FrameDecoder.stream(in, IllegalStateException::new);
    assertThat(streamed.id()).isEqualTo(ID);
    assertThat(streamed.key()).isEqualTo(KEY);
    assertThat(streamed.value()).hasBinaryContent(VALUE);
    assertThat(in).isEmpty();
  }

  @Test
  void everyTruncationIsDetected() {
    for (int length = 0; length < FRAME.length; length++) {
      assertThat(FrameDecoder.decode(FRAME, 0, length))
          .isEqualTo(new Incomplete(length < Frame.BODY_OFFSET ? Frame.BODY_OFFSET : FRAME.length));
      assertRejected(Arrays.copyOf(FRAME, length));
    }
  }

  @Test
  void everyFlippedBitIsDetected() {
    for (int bit = 0; bit < 8 * FRAME.length; bit++) {
      byte[] bytes = FRAME.clone();
      bytes[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThat(FrameDecoder.decode(bytes, 0, bytes.length))
          .isEqualTo(bit / 8 < Frame.BODY_OFFSET ? new InvalidHeader() : new Corrupt(FRAME.length));
      assertRejected(bytes);
    }
  }

  private static void assertRejected(byte[] bytes) {
    assertThatThrownBy(() -> FrameDecoder.read(new ByteArrayInputStream(bytes)))
        .isInstanceOf(IOException.class);
    InputStream in = new ByteArrayInputStream(bytes);
    assertThatThrownBy(
            () -> FrameDecoder.stream(in, IllegalStateException::new).value().readAllBytes())
        .isInstanceOf(IllegalStateException.class);
  }
}
