package dev.ringo.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

final class ErasedEntryTest {

  @Property(tries = 300)
  void itIsAsLongAsTheEntryAndKeepsItsHash(
      @ForAll @IntRange(min = 1, max = 40) int keyLength,
      @ForAll @IntRange(max = 60) int valueLength,
      @ForAll boolean isNoted,
      @ForAll long seed) {
    byte[] key = new byte[keyLength];
    byte[] value = new byte[valueLength];
    Random random = new Random(seed);
    random.nextBytes(key);
    random.nextBytes(value);
    byte[] frame = Frame.encode(EntryId.at(random.nextInt(1000)), 0, key, value);
    byte[] metadata = isNoted ? IdempotencyKey.of(key).metadataFrame() : new byte[0];
    byte[] entry = Arrays.copyOf(metadata, metadata.length + frame.length);
    System.arraycopy(frame, 0, entry, metadata.length, frame.length);

    byte[] hash = ErasedEntry.hash(entry, 0, entry.length);
    byte[] left = ErasedEntry.of(hash, entry.length);

    assertThat(hash).hasSizeBetween(9, 32);
    assertThat(left).hasSameSizeAs(entry);
    assertThat(ErasedEntry.hash(left, 0, left.length)).isEqualTo(hash);
    EntryScan scan = new EntryScan(left, 0);
    assertThat(scan.next()).isTrue();
    assertThat(scan.end()).isEqualTo(left.length);
    assertThat(scan.frame().isIntact()).isTrue();
    assertThat(scan.frame().has(Frame.SKIP)).isTrue();
    assertThat(scan.frame().key()).isEmpty();
  }
}
