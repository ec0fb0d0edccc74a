package dev.ringo.reader;

import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.EntryReader;
import dev.ringo.format.file.EntryReader.Gap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A forward cursor over one replica of a chunk, which reports missing entries. */
final class ReplicaCursor implements AutoCloseable {

  private final EntryReader reader;
  private final long common;
  private final List<Gap> gaps = new ArrayList<>();
  private Optional<EntryReader.Entry> head = Optional.empty();
  private boolean isAtEnd;

  /**
   * Begins before the first entry.
   *
   * @param common the last entry that is the same as in the chunk's best replica
   * @param end the last entry of that one
   */
  ReplicaCursor(ChunkFile file, long common, long end) {
    this.reader = EntryReader.of(file, message -> {});
    this.common = common;
    if (common < end) {
      gaps.add(new Gap(common + 1, end));
    }
  }

  /**
   * Moves to the first entry from an index on. Returns the index of a missing one if that comes
   * first.
   */
  OptionalLong moveTo(long index) throws IOException {
    while (!isAtEnd && (head.isEmpty() || head.get().index() < index)) {
      boolean hasNext = reader.next();
      reader.takeGaps().stream().filter(gap -> gap.first() <= common).forEach(gaps::add);
      isAtEnd = !hasNext || reader.entry().index() > common;
      head = isAtEnd ? Optional.empty() : Optional.of(reader.entry());
    }
    if (gaps.isEmpty()) {
      return OptionalLong.empty();
    }
    gaps.removeIf(gap -> gap.last() < index);
    long next = head.map(EntryReader.Entry::index).orElse(Long.MAX_VALUE);
    return gaps.stream()
        .mapToLong(gap -> Math.max(index, gap.first()))
        .filter(missing -> missing < next)
        .min();
  }

  /** Returns the entry; empty at the end of the replica. */
  Optional<EntryReader.Entry> entry() {
    return head;
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
