package dev.ringo.maintenance.repair;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.maintenance.compaction.DeadValues;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.PublishedReplica;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The indexes of a replica's unfound entries whose keys are known, by what has become of them. */
record UnfoundEntries(PublishedReplica replica, BitSet erased, BitSet dead, BitSet others) {
  private static final Logger LOG = LoggerFactory.getLogger(UnfoundEntries.class);

  /** Reads the entries' heads and their keys' histories. Blocks. An entry is live if that fails. */
  static UnfoundEntries judge(
      PublishedReplica replica,
      BitSet indexes,
      ErasedKeys erasures,
      IntPredicate isRemovedElsewhere,
      DeadValues deadValues) {
    UnfoundEntries entries = new UnfoundEntries(replica, new BitSet(), new BitSet(), new BitSet());
    indexes.stream()
        .forEach(
            index ->
                entries
                    .headAt(index)
                    .ifPresent(
                        head ->
                            (erasures.isErased(replica.info(), head.frame())
                                        || isRemovedElsewhere.test(index)
                                    ? entries.erased
                                    : entries.others)
                                .set(index)));
    try {
      entries.dead.or(deadValues.among(replica, entries.others));
      entries.others.andNot(entries.dead);
    } catch (RuntimeException e) {
      LOG.debug("Cannot tell which holes of {} are dead: {}", replica.info().id(), e.toString());
    }
    return entries;
  }

  List<DamagedValue> live(int max) {
    return others.stream()
        .boxed()
        .flatMap(index -> headAt(index).stream())
        .limit(max)
        .map(head -> DamagedValue.of(replica.info(), head))
        .toList();
  }

  private Optional<EntryScan> headAt(int index) {
    try {
      EntryScan head = replica.stored().headAt(index).withoutDamagedValue();
      head.verify();
      return Optional.of(head).filter(it -> !it.frame().has(Frame.SKIP));
    } catch (DamagedEntryException e) {
      return Optional.empty();
    }
  }
}
