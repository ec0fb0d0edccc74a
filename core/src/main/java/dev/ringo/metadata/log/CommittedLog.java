package dev.ringo.metadata.log;

import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.metadata.raft.RaftVoter;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The newest image and the entries that led to it, in memory. It answers fetches. */
final class CommittedLog implements RaftVoter.Machine {

  /** An entry that was applied, with the outcome of each of its records. */
  record Applied(long offset, MetadataEntry entry, List<ProposalOutcome> outcomes) {
    Stream<MetadataRecord> effective() {
      return IntStream.range(0, outcomes.size())
          .filter(i -> outcomes.get(i) == ProposalOutcome.APPLIED)
          .mapToObj(entry.records()::get);
    }
  }

  private record Retained(MetadataPosition after, byte[] entry) {}

  private final LogSettings settings;
  private final long process;

  /** The newest entries, by the offset that they follow. */
  private final NavigableMap<Long, Retained> retained = new TreeMap<>();

  private MetadataSnapshot current = MetadataSnapshot.NONE;

  /**
   * The snapshot that members download. It stays the same while the entries after it are retained.
   */
  private MetadataPosition offered = current.position();

  private List<byte[]> offeredParts = List.of();

  private boolean hasReleasedKey;

  /** Creates a log that only follows another. */
  CommittedLog(LogSettings settings) {
    this(settings, 0);
  }

  /** Creates the state machine of the voter in a process. */
  CommittedLog(LogSettings settings, long process) {
    this.process = process;
    this.settings = settings;
  }

  MetadataSnapshot current() {
    return current;
  }

  /**
   * Whether a record since the last {@link #takeSnapshot} or {@link #reset} {@link
   * MetadataRecord#releasesKey}.
   */
  boolean hasReleasedKey() {
    return hasReleasedKey;
  }

  /** Returns the current state, which the caller stores in place of all earlier entries. */
  MetadataSnapshot takeSnapshot() {
    hasReleasedKey = false;
    return current;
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
      hasReleasedKey |= record.releasesKey();
    }
    current = current.after(entry, position, image);
    retained.put(before.offset(), new Retained(before, bytes));
    retained.remove(before.offset() - settings.snapshotInterval());
    return new Applied(position.offset(), entry, outcomes);
  }

  void reset(MetadataSnapshot snapshot) {
    current = snapshot;
    retained.clear();
    hasReleasedKey = false;
  }

  /** Whether a position is in this log, and all entries after it are retained. */
  private boolean continuesFrom(MetadataPosition position) {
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

  /** Compares this log with another, at any distance. Only a longer one can be unknown. */
  Lineage.Match compare(Lineage other) {
    return other.end().offset() <= current.position().offset() && lacks(other.end())
        ? Lineage.Match.DIVERGED
        : current.lineage().compare(other);
  }

  /** Returns what a member at another position needs next to reach the end of this log. */
  LogMessage replyTo(MetadataPosition position, LogMessage.Fetch fetch) {
    if (continuesFrom(position)) {
      return new LogMessage.Entries(position, entriesAfter(position));
    }
    if (!continuesFrom(offered)) {
      offered = current.position();
      offeredParts = current.toParts(settings.messageBytes());
    }
    int part = offered.equals(fetch.snapshot()) ? fetch.part() : 0;
    return new LogMessage.SnapshotPart(
        position, offered, part, offeredParts.size(), offeredParts.get(part));
  }

  private List<byte[]> entriesAfter(MetadataPosition position) {
    List<byte[]> entries = new ArrayList<>();
    int bytes = 0;
    for (Retained next : retained.tailMap(position.offset()).values()) {
      entries.add(next.entry());
      bytes += next.entry().length;
      if (bytes >= settings.messageBytes()) {
        break;
      }
    }
    return entries;
  }

  @Override
  public void apply(byte[] entry) {
    append(entry);
  }

  @Override
  public List<byte[]> snapshot() {
    return takeSnapshot().toParts(settings.messageBytes());
  }

  @Override
  public void restore(List<byte[]> snapshot) {
    reset(MetadataSnapshot.fromParts(snapshot));
  }

  @Override
  public byte[] firstEntryOf(int term) {
    return MetadataEntry.CODEC.encode(MetadataEntry.firstOf(term, process));
  }
}
