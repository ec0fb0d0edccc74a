package dev.ringo.testkit.simulation;

import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkEnd;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The checker's complete knowledge of a chunk: which owner wrote which entries, and which entries
 * are committed and acknowledged.
 */
final class Ledger {

  private record Content(Batch.Kind kind, EntryId id, int hash) {}

  private final Map<LogPosition, Content> written = new HashMap<>();
  private final Map<LogPosition, ReplicaSet> replicaSets = new HashMap<>();
  private final Map<Epoch, SimulatedOwner> serving = new HashMap<>();
  private EpochRuns committed = EpochRuns.EMPTY;
  private ReplicaSet replicas;

  /** The committed control records that end the chunk. */
  private ChunkEnd end = ChunkEnd.NONE;

  /** The committed entries of clients, in the order of the log, and the index of each. */
  private final List<EntryId> entries = new ArrayList<>();

  private final Map<EntryId, Long> indexes = new HashMap<>();
  private final Set<EntryId> acknowledged = new HashSet<>();
  private long lastAcknowledged;

  /** The entries whose puts began after a later chunk had acknowledged one. */
  private final Set<EntryId> overtaken = new HashSet<>();

  private boolean mayFork;

  /** Acknowledged entries that a fork took out of the log. */
  private final Set<EntryId> outvoted = new HashSet<>();

  private final Set<EntryId> quarantined = new HashSet<>();

  /**
   * Lets later owners lack committed entries, which no protocol can prevent after an unnoticed
   * rollback. Reads are no longer checked, but no acknowledged entry may be discarded.
   */
  void allowFork() {
    mayFork = true;
  }

  boolean mayFork() {
    return mayFork;
  }

  void quarantined(List<EntryId> ids) {
    quarantined.addAll(ids);
  }

  /** Returns the acknowledged entries that are neither in the log nor quarantined. */
  Set<EntryId> outvoted() {
    Set<EntryId> missing = new HashSet<>(outvoted);
    missing.removeIf(id -> indexes.containsKey(id) || quarantined.contains(id));
    return missing;
  }

  private void forkAfter(long index) {
    committed = committed.upTo(index);
    while (!entries.isEmpty() && indexes.get(entries.get(entries.size() - 1)) > index) {
      EntryId id = entries.remove(entries.size() - 1);
      indexes.remove(id);
      if (acknowledged.remove(id)) {
        outvoted.add(id);
      }
    }
  }

  /** Whether a forced recovery may have replaced committed control records after the seal. */
  private boolean isForkedAfterSeal;

  /** Records a forced recovery from a replica that may lag. Only a sealed chunk survives it. */
  void recovered() {
    isForkedAfterSeal = end.isSealed();
  }

  boolean isForkedAfterSeal() {
    return isForkedAfterSeal;
  }

  /** Limits an index to the part of the log on which all replicas must agree. */
  private long agreed(long index) {
    return isForkedAfterSeal ? Math.min(index, end.seal()) : index;
  }

  /** Records the start of a put. */
  void begun(List<EntryId> ids, boolean isOvertaken) {
    if (isOvertaken) {
      overtaken.addAll(ids);
    }
  }

  /** Checks the part of a replica's log that is readable while the chunk's tail is unresolved. */
  void checkPrefix(EpochRuns log, long upTo) {
    checkHolds(log, upTo, "only committed entries are read before an unresolved tail");
  }

  /** Records a batch that an owner appends. Its replica set is in force from then on. */
  void written(Batch batch, ReplicaSet inForce) {
    long index = batch.first();
    if (batch.kind() == Batch.Kind.BARRIER || batch.kind() == Batch.Kind.REPLICA_SET) {
      replicaSets.put(new LogPosition(batch.epoch(), index), inForce);
    }
    for (EntryScan scan = new EntryScan(batch.bytes(), 0); scan.next(); index++) {
      Content content = content(batch, scan);
      Content before = written.putIfAbsent(new LogPosition(batch.epoch(), index), content);
      Violation.unless(before == null, "an epoch writes an index once", index, batch.epoch());
    }
  }

  private static Content content(Batch batch, EntryScan scan) {
    int hash = Arrays.hashCode(Arrays.copyOfRange(batch.bytes(), scan.start(), scan.end()));
    return new Content(batch.kind(), scan.frame().id(), hash);
  }

  /** Checks the entries that a replica has persisted. */
  void stored(List<Batch> batches) {
    for (Batch batch : batches) {
      long index = batch.first();
      for (EntryScan scan = new EntryScan(batch.bytes(), 0); scan.next(); index++) {
        Content content = written.get(new LogPosition(batch.epoch(), index));
        Violation.unless(
            content != null && content.hash() == content(batch, scan).hash(),
            "a replica stores what an owner wrote",
            batch);
      }
      Violation.unless(index == batch.last() + 1, "a batch holds as many entries as it says");
    }
  }

  void serving(SimulatedOwner owner, EpochRuns log) {
    SimulatedOwner before = serving.putIfAbsent(owner.epoch(), owner);
    Violation.unless(
        before == null || before.equals(owner), "one owner serves in an epoch", owner.epoch());
    checkHolds(
        log, committedBefore(owner.epoch()), "an owner serves with all that was committed before");
  }

  /**
   * Returns the commit index before an epoch. An owner may learn that it serves only after a later
   * owner does.
   */
  private long committedBefore(Epoch epoch) {
    return committed.runs().stream()
        .filter(run -> run.epoch().compareTo(epoch) >= 0)
        .findFirst()
        .map(run -> run.first() - 1)
        .orElse(committed.last());
  }

  void committed(EpochRuns log, long upTo) {
    checkHolds(log, Math.min(upTo, committed.last()), "what is committed never changes");
    for (long index = committed.last() + 1; index <= agreed(upTo); index++) {
      Content content = written.get(log.positionAt(index));
      replicas = replicaSets.getOrDefault(log.positionAt(index), replicas);
      committed = committed.plus(log.epochAt(index), 1);
      if (content.kind() == Batch.Kind.SEAL) {
        Violation.unless(!end.isSealed(), "a chunk is sealed once", end, index);
        end = new ChunkEnd(index, 0);
      } else if (content.kind() == Batch.Kind.NEXT) {
        Violation.unless(
            end.isSealed() && end.next() == 0,
            "the next chunk is created once, after the seal",
            end);
        end = new ChunkEnd(end.seal(), index);
      } else if (content.kind() == Batch.Kind.DATA) {
        Violation.unless(!end.isSealed(), "a sealed chunk takes no more data", end, index);
        Violation.unless(
            !overtaken.contains(content.id()),
            "an entry follows those that were acknowledged before its put began",
            content.id());
        entries.add(content.id());
        Long before = indexes.put(content.id(), index);
        Violation.unless(before == null, "an entry is stored once", content.id());
      }
    }
  }

  private void checkHolds(EpochRuns log, long upTo, String invariant) {
    if (mayFork && log.commonWith(committed) < upTo) {
      forkAfter(log.commonWith(committed));
      return;
    }
    Violation.unless(
        log.commonWith(committed) >= agreed(upTo),
        invariant,
        log.lastPosition(),
        log.commonWith(committed),
        committed.lastPosition());
  }

  void checkCommitted(SimulatedReplica replica) {
    if (mayFork) {
      return;
    }
    Violation.unless(
        agreed(replica.log().committed()) <= committed.last()
            && replica.log().log().commonWith(committed) >= agreed(replica.log().committed()),
        "a replica never treats uncommitted entries as committed",
        replica);
  }

  /** Checks the end at which a replica closes. From then on, the replica answers reads alone. */
  void closed(SimulatedReplica replica, ChunkEnd at) {
    Violation.unless(
        isForkedAfterSeal ? end.seal() == at.seal() : end.equals(at),
        "a replica closes at the committed end",
        replica,
        end,
        at);
  }

  void acknowledged(EntryId id, long index) {
    Violation.unless(
        indexes.getOrDefault(id, 0L) == index,
        "an acknowledged entry is committed where the owner says",
        id,
        index);
    acknowledged.add(id);
    lastAcknowledged = Math.max(lastAcknowledged, index);
  }

  /** Checks a confirmed read, which began when {@code begun} was the last acknowledged index. */
  void read(long begun, long upTo, List<EntryId> found) {
    if (mayFork) {
      return;
    }
    Violation.unless(upTo >= begun, "a read finds what was acknowledged before", begun, upTo);
    int count = found.size();
    Violation.unless(
        count <= entries.size()
            && found.equals(entries.subList(0, count))
            && (count == entries.size() || indexes.get(entries.get(count)) > upTo),
        "a read finds the committed entries in their order",
        upTo,
        found);
  }

  /** Whether a log holds all committed entries. */
  boolean isIn(EpochRuns log) {
    return log.commonWith(committed) >= agreed(committed.last());
  }

  /** Returns the proposed replica sets that may still come into force. */
  List<ReplicaSet> proposed() {
    return replicaSets.entrySet().stream()
        .filter(list -> list.getKey().index() > committed.last())
        .map(Map.Entry::getValue)
        .distinct()
        .toList();
  }

  /** Returns the last committed replica set, or null if there is none. */
  ReplicaSet replicas() {
    return replicas;
  }

  List<EntryId> entries() {
    return entries;
  }

  boolean isSealed() {
    return end.isSealed();
  }

  long committed() {
    return committed.last();
  }

  long lastAcknowledged() {
    return lastAcknowledged;
  }

  Set<EntryId> acknowledged() {
    return acknowledged;
  }
}
