package dev.ringo.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EntryStubTest {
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
      hashes.add(ByteBuffer.wrap(ErasedEntry.hash(entries, scan.start(), scan.end())));
    }
    return hashes;
  }

  @Test
  void aStubKeepsTheHashAndTheLengthOfAnEntryOfAnySize() {
    for (int size = 0; size < 100; size++) {
      byte[] entry = entry(size);
      byte[] stub = EntryStub.of(entry);
      assertThat(stub)
          .hasSize(Math.min(entry.length, EntryStub.BYTES))
          .isEqualTo(EntryStub.of(stub));
      assertThat(hashes(stub)).isEqualTo(hashes(entry));
      assertThat(EntryStub.originalLength(stub)).isEqualTo(entry.length);
    }
  }

  @Test
  void stubsFitEveryLessCompactedReplicaAndLiveEntriesAreNeverResized() {
    byte[] first = entry(100);
    byte[] live = entry(200);
    byte[] last = entry(300);
    byte[] original = join(first, live, last);
    byte[] compacted = join(EntryStub.of(first), live, EntryStub.of(last));
    for (int length = compacted.length; length <= original.length; length++) {
      byte[] fitted = EntryStub.fit(compacted, length).orElseThrow();
      assertThat(fitted).hasSize(length).containsSequence(live);
      assertThat(hashes(fitted)).isEqualTo(hashes(original));
    }
    assertThat(EntryStub.fit(compacted, compacted.length - 1)).isEmpty();
    assertThat(EntryStub.fit(compacted, original.length + 1)).isEmpty();
    assertThat(EntryStub.fit(original, compacted.length)).isEmpty();
  }
}
