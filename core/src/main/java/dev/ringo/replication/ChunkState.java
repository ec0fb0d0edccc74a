package dev.ringo.replication;

import dev.ringo.format.CodecTag;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the metadata log knows about a chunk, like a partition's registration in Kafka. Immutable.
 * See {@code docs/decisions/0055-in-sync-replicas.md}.
 *
 * @param epoch of the only owner that may change this state. Any other change increases it
 * @param version the number of the changes in this epoch
 * @param inSync the replicas that have all committed entries. Empty only after a rollback or an
 *     operator's decision
 * @param outOfSync the other replicas, without learners
 * @param committed a position that every in-sync replica has, unless it has lost data; the origin
 *     unless the chunk is {@link Status#ACTIVE}
 * @param mayHaveLostEntries whether an unclean election was ever allowed, or {@link #mayHaveServed}
 */
public record ChunkState(
    ChunkInfo info,
    Epoch epoch,
    long version,
    Status status,
    List<ReplicaId> inSync,
    List<ReplicaId> outOfSync,
    LogPosition committed,
    boolean mayHaveLostEntries) {

  public enum Status {
    /** It has never served a request, so its replicas may not exist yet. */
    @CodecTag(0)
    NEW,
    @CodecTag(1)
    ACTIVE,
    /**
     * No replica is in sync, and the loss is accepted. The next owner adopts the newest log of all
     * replicas.
     */
    @CodecTag(2)
    UNCLEAN
  }

  /**
   * An owner's compare-and-set of the replicas, after Kafka's AlterPartition (KIP-497).
   *
   * @param committed any position but the origin makes the chunk active
   * @param replicaCount the count that the owner has planned with
   */
  public record Change(
      Epoch epoch,
      long version,
      List<ReplicaId> inSync,
      List<ReplicaId> outOfSync,
      LogPosition committed,
      int replicaCount) {}

  public ChunkState {
    inSync = List.copyOf(inSync);
    outOfSync = List.copyOf(outOfSync);
  }

  public static ChunkState ofNew(ChunkInfo info, Epoch epoch, List<ReplicaId> replicas) {
    return new ChunkState(
        info, epoch, 0, Status.NEW, replicas, List.of(), LogPosition.ORIGIN, false);
  }

  /** Returns all replicas, those in sync first. */
  public List<ReplicaId> replicas() {
    return outOfSync.isEmpty()
        ? inSync
        : Stream.concat(inSync.stream(), outOfSync.stream()).toList();
  }

  public List<NodeId> nodes() {
    return replicas().stream().map(ReplicaId::node).toList();
  }

  public boolean contains(ReplicaId replica) {
    return inSync.contains(replica) || outOfSync.contains(replica);
  }

  /**
   * Whether a node may create the replica that a claim names. Otherwise a missing one was lost or
   * dropped.
   */
  public boolean allowsCreation(Protocol.Claim claim) {
    return claim.epoch().equals(epoch)
        && (contains(claim.replica()) ? status == Status.NEW : claim.isLearner());
  }

  /** Whether a node may drop a replica for the owner of an epoch. */
  public boolean allowsDrop(ReplicaId replica, Epoch owner) {
    return epoch.compareTo(owner) >= 0 && !contains(replica);
  }

  /** Returns the epoch that a replica confirms to readers. After a rollback, its own is too low. */
  public Epoch epochToConfirm(Epoch promised) {
    return promised.compareTo(epoch) > 0 ? promised : epoch;
  }

  /** Returns the state for a new owner; empty unless its epoch is higher. */
  public Optional<ChunkState> claimedBy(Epoch owner) {
    return owner.compareTo(epoch) > 0
        ? Optional.of(
            new ChunkState(
                info, owner, 0, status, inSync, outOfSync, committed, mayHaveLostEntries))
        : Optional.empty();
  }

  /**
   * Applies a change; empty if it is outdated. One that was planned for another replica count only
   * ends its version.
   */
  public Optional<ChunkState> with(Change change, int replicaCount) {
    if (!change.epoch().equals(epoch) || change.version() != version || change.inSync().isEmpty()) {
      return Optional.empty();
    } else if (change.replicaCount() != replicaCount) {
      return Optional.of(
          new ChunkState(
              info, epoch, version + 1, status, inSync, outOfSync, committed, mayHaveLostEntries));
    }
    Status next = change.committed().equals(LogPosition.ORIGIN) ? status : Status.ACTIVE;
    return Optional.of(
        new ChunkState(
            info,
            epoch,
            version + 1,
            next,
            change.inSync(),
            change.outOfSync(),
            change.committed(),
            mayHaveLostEntries));
  }

  /** Ends the ownership, and takes replicas that may have lost entries out of sync. */
  public ChunkState distrusting(Predicate<ReplicaId> distrusted) {
    List<ReplicaId> trusted = status == Status.NEW ? inSync : except(inSync, distrusted);
    return withoutOwner(trusted, except(replicas(), trusted::contains));
  }

  /** Removes replicas that will never return. If there are any, it ends the ownership. */
  public ChunkState without(Predicate<ReplicaId> lost) {
    return replicas().stream().anyMatch(lost)
        ? withoutOwner(except(inSync, lost), except(outOfSync, lost))
        : this;
  }

  /** Marks a new chunk whose activation may be among the lost records of the metadata log. */
  public ChunkState mayHaveServed() {
    return status == Status.NEW
        ? new ChunkState(info, epoch, version, status, inSync, outOfSync, committed, true)
        : this;
  }

  /** Allows an unclean election if no replica is in sync. */
  public ChunkState acceptingLoss() {
    return status == Status.ACTIVE && inSync.isEmpty()
        ? new ChunkState(
            info, epoch.next(0), 0, Status.UNCLEAN, inSync, outOfSync, LogPosition.ORIGIN, true)
        : this;
  }

  /**
   * Whether an operator has given up all listed replicas of a domain's chunk. A table's learner may
   * have only some of its keys.
   */
  public boolean takesUnlistedReplica() {
    return status == Status.UNCLEAN && replicas().isEmpty() && !info.isTable();
  }

  /** Lists a learner or a replaced replica, if the chunk {@link #takesUnlistedReplica}. */
  public Optional<ChunkState> adopting(ReplicaId unlisted) {
    return takesUnlistedReplica()
        ? Optional.of(withoutOwner(inSync, List.of(unlisted)))
        : Optional.empty();
  }

  private ChunkState withoutOwner(List<ReplicaId> in, List<ReplicaId> out) {
    return new ChunkState(info, epoch.next(0), 0, status, in, out, committed, mayHaveLostEntries);
  }

  static List<ReplicaId> except(List<ReplicaId> replicas, Predicate<ReplicaId> omitted) {
    return replicas.stream().filter(omitted.negate()).toList();
  }
}
