package dev.ringo.replication;

import dev.ringo.format.CodecTag;
import dev.ringo.format.coding.Slot;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the metadata log knows about a chunk, like a partition's registration in Kafka. Immutable.
 * See {@code docs/design/replication.md#in-sync-replicas}.
 *
 * @param epoch of the only owner that may change this state. Any other change increases it
 * @param version the number of the changes in this epoch
 * @param inSync the replicas that have all committed entries. Empty only after a rollback or an
 *     operator's decision
 * @param outOfSync the other replicas, without learners
 * @param committed a position that every in-sync replica has, unless it has lost data; the origin
 *     unless the chunk is {@link Status#ACTIVE}
 * @param mayHaveLostEntries whether an unclean election was ever allowed, or {@link #mayHaveServed}
 * @param coding present once the conversion to erasure coding has begun. No two listed replicas
 *     have the same slot
 */
public record ChunkState(
    ChunkInfo info,
    Epoch epoch,
    long version,
    Status status,
    List<ReplicaId> inSync,
    List<ReplicaId> outOfSync,
    LogPosition committed,
    boolean mayHaveLostEntries,
    Optional<Coding> coding) {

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
    if (coding.isPresent() && !coding.get().whole().isEmpty()) {
      List<ReplicaId> listed = Stream.concat(inSync.stream(), outOfSync.stream()).toList();
      coding = coding.map(it -> it.retaining(listed));
    }
  }

  /** Creates the state of a chunk that is not coded. */
  public ChunkState(
      ChunkInfo info,
      Epoch epoch,
      long version,
      Status status,
      List<ReplicaId> inSync,
      List<ReplicaId> outOfSync,
      LogPosition committed,
      boolean mayHaveLostEntries) {
    this(
        info,
        epoch,
        version,
        status,
        inSync,
        outOfSync,
        committed,
        mayHaveLostEntries,
        Optional.empty());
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
                info, owner, 0, status, inSync, outOfSync, committed, mayHaveLostEntries, coding))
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
              info,
              epoch,
              version + 1,
              status,
              inSync,
              outOfSync,
              committed,
              mayHaveLostEntries,
              coding));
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
                mayHaveLostEntries,
                coding))
        .filter(it -> coding.isEmpty() || coding.get().haveDistinctSlots(it.replicas()));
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
        ? new ChunkState(info, epoch, version, status, inSync, outOfSync, committed, true, coding)
        : this;
  }

  /** Allows an unclean election if no replica is in sync. */
  public ChunkState acceptingLoss() {
    return status == Status.ACTIVE && inSync.isEmpty()
        ? new ChunkState(
            info,
            epoch.next(0),
            0,
            Status.UNCLEAN,
            inSync,
            outOfSync,
            LogPosition.ORIGIN,
            true,
            coding)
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
    return new ChunkState(
        info, epoch.next(0), 0, status, in, out, committed, mayHaveLostEntries, coding);
  }

  /**
   * Begins the conversion of a closed chunk; empty unless it has three replicas, all in sync. That
   * ends the ownership, so a node has saved the coding before it creates a replica with fragments.
   */
  public Optional<ChunkState> coded(int k) {
    return isConvertible()
        ? Optional.of(withoutOwner(inSync, outOfSync).with(new Coding(k, inSync, inSync), 0))
        : Optional.empty();
  }

  public boolean isConvertible() {
    return coding.isEmpty()
        && status == Status.ACTIVE
        && inSync.size() == Coding.COPIES
        && outOfSync.isEmpty();
  }

  /**
   * Lets a replica delete its whole blobs; empty unless it has to keep them, and no slot is vacant.
   */
  public Optional<ChunkState> releasing(ReplicaId replica) {
    return coding
        .filter(it -> it.whole().contains(replica) && hasAllSlots())
        .map(it -> with(it.retaining(except(it.whole(), replica::equals)), version + 1));
  }

  /** Whether the chunk is coded, and each slot has an in-sync replica. */
  public boolean hasAllSlots() {
    return coding.filter(it -> inSync.size() == it.slots()).isPresent();
  }

  /** Returns the slot whose fragments a replica stores; empty if it stores whole blobs. */
  public Optional<Slot> slotOf(ReplicaId replica) {
    return coding.filter(it -> !it.whole().contains(replica)).map(it -> it.slotOf(replica));
  }

  /** Returns how many of some listed replicas must be lost before a value is unreadable. */
  public int copies(List<ReplicaId> listed) {
    return coding.map(it -> it.copies(listed)).orElse(listed.size());
  }

  /**
   * Returns the nodes that should have the replicas.
   *
   * @param replicaCount of the chunk's domain or table
   * @param isComplete see {@link Ring#placement(ChunkId, int, List, Predicate)}
   */
  public List<NodeId> placementOn(
      Ring ring, ChunkId id, int replicaCount, Predicate<NodeId> isComplete) {
    return coding.isPresent()
        ? ring.placementOfSlots(id, coding.get().slots(), nodes())
        : ring.placement(id, replicaCount, nodes(), isComplete);
  }

  private ChunkState with(Coding changed, long nextVersion) {
    return new ChunkState(
        info,
        epoch,
        nextVersion,
        status,
        inSync,
        outOfSync,
        committed,
        mayHaveLostEntries,
        Optional.of(changed));
  }

  static List<ReplicaId> except(List<ReplicaId> replicas, Predicate<ReplicaId> omitted) {
    return replicas.stream().filter(omitted.negate()).toList();
  }
}
