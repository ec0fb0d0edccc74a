package dev.ringo.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

final class PlaceholderTest {
  private static byte[] entry(int valueBytes) {
    return Frame.encode(EntryId.at(1_000), 0, new byte[] {'k'}, new byte[valueBytes]);
  }

  private static byte[] join(byte[]... entries) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Stream.of(entries).forEach(all::writeBytes);
    return all.toByteArray();
  }

  private static List<ByteBuffer> hashes(byte[] entries) {
    List<ByteBuffer> hashes = new ArrayList<>();
    for (EntryScan scan = new EntryScan(entries, 0); scan.next(); ) {
      scan.verify();
      hashes.add(ByteBuffer.wrap(Placeholder.hash(entries, scan.start(), scan.end())));
    }
    return hashes;
  }

  @Test
  void aPlaceholderKeepsTheHashAndTheLengthOfAnEntryOfAnySize() {
    for (int size = 0; size < 100; size++) {
      byte[] entry = entry(size);
      byte[] placeholder = Placeholder.compact(entry);
      assertThat(placeholder)
          .hasSize(Math.min(entry.length, Placeholder.COMPACT_BYTES))
          .isEqualTo(Placeholder.compact(placeholder));
      assertThat(hashes(placeholder)).isEqualTo(hashes(entry));
      assertThat(Placeholder.originalLength(placeholder)).isEqualTo(entry.length);
    }
  }

  @Test
  void placeholdersFitEveryLessCompactedReplicaAndLiveEntriesAreNeverResized() {
    byte[] first = entry(100);
    byte[] live = entry(200);
    byte[] last = entry(300);
    byte[] original = join(first, live, last);
    byte[] compacted = join(Placeholder.compact(first), live, Placeholder.compact(last));
    for (int length = compacted.length; length <= original.length; length++) {
      byte[] fitted = Placeholder.fit(compacted, length).orElseThrow();
      assertThat(fitted).hasSize(length).containsSequence(live);
      assertThat(hashes(fitted)).isEqualTo(hashes(original));
    }
    assertThat(Placeholder.fit(compacted, compacted.length - 1)).isEmpty();
    assertThat(Placeholder.fit(compacted, original.length + 1)).isEmpty();
    assertThat(Placeholder.fit(original, compacted.length)).isEmpty();
  }

  @Property(tries = 300)
  void anErasedOneIsAsLongAsTheEntryAndKeepsItsHash(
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

    byte[] hash = Placeholder.hash(entry, 0, entry.length);
    byte[] left = Placeholder.padded(hash, entry.length);

    assertThat(hash).hasSizeBetween(9, 32);
    assertThat(left).hasSameSizeAs(entry);
    assertThat(Placeholder.fit(Placeholder.compact(entry), entry.length)).contains(left);
    assertThat(Placeholder.hash(left, 0, left.length)).isEqualTo(hash);
    EntryScan scan = new EntryScan(left, 0);
    assertThat(scan.next()).isTrue();
    assertThat(scan.end()).isEqualTo(left.length);
    assertThat(scan.frame().isIntact()).isTrue();
    assertThat(scan.frame().has(Frame.SKIP)).isTrue();
    assertThat(scan.frame().key()).isEmpty();
  }
}
