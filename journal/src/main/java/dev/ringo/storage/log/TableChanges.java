package dev.ringo.storage.log;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replication.Batch;
import dev.ringo.replication.EpochRuns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The next changes for a watcher of a table's partition, from one copy's log. Earlier changes may
 * have come from another copy.
 *
 * <pre>
 *   place ──> entries after it, in their order ──> new place
 *         ──> from the start, if a tombstone that the watcher needs may be gone: all live entries
 * </pre>
 *
 * @param isReset whether the watcher must forget the state that it has, and start again
 * @param changes whole entries, including tombstones, each with its version
 * @param place the watcher's place after these changes
 * @param isWhole whether there are no more changes yet
 */
public record TableChanges(
    boolean isReset, List<TableEntry> changes, TablePlace place, boolean isWhole) {

  public TableChanges {
    changes = List.copyOf(changes);
  }

  /**
   * Returns the next changes of all keys, in about {@code maxBytes}.
   *
   * @param committed index up to which the log is known to be committed
   */
  public static TableChanges of(
      TableLog log, EpochRuns runs, long committed, TablePlace from, int maxBytes) {
    long upTo = Math.max(committed, log.settled());
    if (!from.isBefore(upTo) || from.equals(TablePlace.NOW)) {
      return new TableChanges(false, List.of(), TablePlace.behind(upTo), true);
    }
    boolean isReset = isReset(log, from);
    // Until the next compaction, all watchers that start again share one state, sorted once.
    TablePlace place =
        isReset ? new TablePlace(1, Math.max(log.compactedTo(), log.horizon())) : from;
    boolean isListing = place.next() <= place.known();
    if (isReset && isListing) {
      // The watcher learns the listing's end first, which the place after each entry has to name.
      return new TableChanges(true, List.of(), place, false);
    }
    List<Batch> batches =
        log.read(runs, place.next(), upTo, isListing ? place.known() : 0, maxBytes);
    List<TableEntry> changes = new ArrayList<>();
    for (Batch batch : batches) {
      TableEntry.of(batch).stream()
          .filter(entry -> entry.version() > place.known() || !entry.isTombstone())
          .forEach(changes::add);
    }
    long last = batches.get(batches.size() - 1).last();
    return new TableChanges(
        isReset, changes, new TablePlace(last + 1, Math.max(place.known(), last)), last == upTo);
  }

  private static boolean isReset(TableLog log, TablePlace from) {
    return from.equals(TablePlace.START) || log.horizon() > from.known();
  }

  /** Whether the next changes come from the map, and not from the last batches. */
  public static boolean isOutOfMap(TableLog log, TablePlace from) {
    return !from.equals(TablePlace.NOW)
        && (isReset(log, from) || from.next() <= Math.max(log.compactedTo(), from.known()));
  }

  /** Returns the next changes of one key. A missing value counts as a change too. */
  public static TableChanges ofKey(
      TableLog log, EpochRuns runs, long committed, TablePlace from, byte[] key, int maxBytes) {
    long upTo = Math.max(committed, log.settled());
    boolean isBehind =
        from.equals(TablePlace.START) || from.next() <= Math.max(log.compactedTo(), log.horizon());
    if (from.equals(TablePlace.NOW) || !from.isBefore(upTo) || !isBehind) {
      TableChanges all = of(log, runs, committed, from, maxBytes);
      return new TableChanges(
          false,
          all.changes().stream()
              .filter(change -> Arrays.equals(change.frame().key(), key))
              .toList(),
          all.place(),
          all.isWhole());
    }
    Optional<TableEntry> newest =
        log.get(key, upTo)
            .or(() -> Optional.of(TableEntry.of(log.horizon(), tombstone(key))))
            .filter(change -> change.version() >= from.next())
            .filter(change -> !change.isTombstone() || !from.equals(TablePlace.START));
    return new TableChanges(false, newest.stream().toList(), TablePlace.behind(upTo), true);
  }

  /** Replaces a tombstone that was dropped, at or before the horizon. */
  private static byte[] tombstone(byte[] key) {
    return Frame.encode(new EntryId(0), Frame.SKIP | Frame.TOMBSTONE, key, new byte[0]);
  }
}
