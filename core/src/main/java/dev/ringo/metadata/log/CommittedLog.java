package dev.ringo.metadata.log;

import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** The newest image and the entries that led to it, in memory. */
final class CommittedLog {

  /** An entry that was applied, with the outcome of each of its records. */
  record Applied(long offset, MetadataEntry entry, List<ProposalOutcome> outcomes) {
    Stream<MetadataRecord> effective() {
      return IntStream.range(0, outcomes.size())
          .filter(i -> outcomes.get(i) == ProposalOutcome.APPLIED)
          .mapToObj(entry.records()::get);
    }
  }

  private record Retained(MetadataPosition after, byte[] entry) {}

  /** A stored frame that follows a snapshot. */
  private record Appended(List<byte[]> entries) {}

  private static final BinaryCodec<Appended> FRAMES = BinaryCodec.of(Appended.class);

  /** The heap that a retained entry takes besides its bytes. */
  private static final int ENTRY_OVERHEAD = 128;

  private final LogSettings settings;

  /**
   * The newest entries, by the offset that they follow. They take up to a quarter of the image's
   * size, so that they outlast its download.
   */
  private PSortedMap<Long, Retained> retained = TreePMap.empty();

  private long retainedBytes;
  private ChecksumHistory checksums = ChecksumHistory.EMPTY;
  private MetadataSnapshot current = MetadataSnapshot.NONE;

  CommittedLog(LogSettings settings) {
    this.settings = settings;
  }

  MetadataSnapshot current() {
    return current;
  }

  static byte[] frameOf(List<byte[]> entries) {
    return FRAMES.encode(new Appended(entries));
  }

  /** Applies the entries of a {@link #frameOf}. */
  void replay(byte[] frame) {
    FRAMES.read(frame).entries().forEach(this::append);
  }

  /** Becomes equal to another log, and shares its memory. */
  void adopt(CommittedLog other) {
    current = other.current;
    retained = other.retained;
    retainedBytes = other.retainedBytes;
    checksums = other.checksums;
  }

  Applied append(byte[] bytes) {
    MetadataEntry entry = MetadataEntry.CODEC.read(bytes);
    MetadataPosition before = current.position();
    MetadataPosition position = before.after(entry.term(), bytes);
    MetadataImage image = current.image();
    List<ProposalOutcome> outcomes = new ArrayList<>();
    for (MetadataRecord record : entry.records()) {
      Optional<MetadataImage> changed = record.applyTo(image, position.offset());
      outcomes.add(changed.isPresent() ? ProposalOutcome.APPLIED : ProposalOutcome.REJECTED);
      image = changed.orElse(image);
    }
    current = current.after(entry, position, image);
    checksums = checksums.plus(before);
    retained = retained.plus(before.offset(), new Retained(before, bytes));
    retainedBytes += bytes.length + ENTRY_OVERHEAD;
    while (retained.size() > settings.snapshotInterval() && retainedBytes > image.bytes() / 4) {
      retainedBytes -= retained.firstEntry().getValue().entry().length + ENTRY_OVERHEAD;
      retained = retained.minusFirstEntry();
    }
    return new Applied(position.offset(), entry, outcomes);
  }

  void reset(MetadataSnapshot snapshot) {
    current = snapshot;
    retained = TreePMap.empty();
    retainedBytes = 0;
    checksums = ChecksumHistory.EMPTY;
  }

  /** Whether a position is in this log, and all entries after it are retained. */
  boolean continuesFrom(MetadataPosition position) {
    Retained next = retained.get(position.offset());
    return position.equals(next == null ? current.position() : next.after());
  }

  /**
   * Whether a position is provably not in this log: beyond its end, or different at a retained
   * offset.
   */
  boolean lacks(MetadataPosition position) {
    return position.offset() >= current.position().offset() - retained.size()
        && !continuesFrom(position);
  }

  /** Whether another member's copy is an older state of this log. */
  boolean isAheadOf(Sender other) {
    return current.incarnation().equals(other.incarnation())
        ? other.position().isBefore(current.position()) && !lacks(other.position())
        : current.incarnation().continues(other.incarnation());
  }

  /** Compares this log with another, at any distance. Only a longer one can be unknown. */
  Lineage.Match compare(Lineage other) {
    MetadataPosition end = other.end();
    return end.offset() <= current.position().offset() && (lacks(end) || checksums.contradicts(end))
        ? Lineage.Match.DIVERGED
        : current.lineage().compare(other);
  }

  /**
   * Returns the entries after a position that this log {@link #continuesFrom}, up to the one that
   * reaches a size.
   */
  List<byte[]> entriesAfter(MetadataPosition position, long maxBytes) {
    List<byte[]> entries = new ArrayList<>();
    long bytes = 0;
    for (long offset = position.offset();
        offset < current.position().offset() && bytes < maxBytes;
        offset++) {
      byte[] entry = retained.get(offset).entry();
      entries.add(entry);
      bytes += entry.length;
    }
    return entries;
  }
}
