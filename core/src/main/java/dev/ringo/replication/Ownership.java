package dev.ringo.replication;

import dev.ringo.replication.Election.Elected;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.Granted;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The state machine of one ownership of a chunk, from its claim to its loss: when it may serve,
 * which entries are committed, and when a read is confirmed. Each replica has its own {@link
 * Replicator}.
 *
 * <pre>
 *   CLAIMING ──majority granted, or all that are left──> RECOVERING ──barrier committed──> SERVING
 *       └──── a replica follows a higher epoch, or most replicas are gone ──> LOST &lt;────┘
 * </pre>
 *
 * The rules are those of Raft (Ongaro and Ousterhout 2014) for a leader that holds no log of its
 * own: it adopts the newest log among a majority of that log's own replica set, and commits by
 * counting only entries of its own epoch. Replica sets change by one replica at a time and only
 * after the epoch's barrier is committed (Ongaro's correction of 2015).
 *
 * <p>Unlike in Raft, a commit or a confirmation needs not only a majority of the replicas, but also
 * every other replica that is not excused ({@link Quorum}). So when a majority is lost, the
 * remaining replicas hold all committed entries unless they were excused. They cannot know that, so
 * the next owner continues from them only if the others are gone for good. Until then, the chunk
 * {@link #isSuspended}.
 *
 * <p>Pure; not thread-safe. Non-final only so that tests can inject a bug and check that the
 * simulation finds it.
 */
public class Ownership extends OwnershipState {

  public enum Phase {
    CLAIMING,
    RECOVERING,
    SERVING,
    LOST
  }

  /** The effects of an ownership. An effect must not call back into it. */
  public interface Effects {
    void open(ReplicaId replica, Claim claim);

    void close(ReplicaId replica);

    /** Drops a replica that is no longer in any replica set. */
    void drop(ReplicaId replica);

    /** Calls {@link Replicator#begin} of the replica's replicator. */
    void begin(ReplicaId replica, EpochRuns log);

    /** Calls {@link Replicator#offer} of every replicator. */
    void offer(Batch batch);

    /** Calls {@link Replicator#confirm} of every replicator. */
    void confirm(long round);

    /** Reports that the barrier is committed, so that the ownership serves. */
    void onServing();

    /** Publishes the state of the log for readers, before any new entry in it is acknowledged. */
    void publish(OwnedLog log);

    /** Reports the index up to which the log is committed, and the index that all replicas hold. */
    void committed(long committed, long fullyReplicatedIndex);

    /** Reports that reads of this round and earlier ones may be answered. */
    void onConfirmed(long round);

    /**
     * Reports the end of the ownership: an owner with a higher epoch has the chunk or, if {@code
     * by} is this epoch, the owner has resigned and the chunk must be claimed again.
     */
    void onLost(Epoch by);
  }

  private final ChunkInfo info;
  private final Effects effects;
  private final Election election;
  private final ReadRounds rounds;

  /** Whether this epoch is final, and all members have reserved it or have a replica. */
  private boolean isFenced;

  /** The replicas that the domain no longer waits for, although they may return. */
  private Set<ReplicaId> away = Set.of();

  /** See {@link #onReplicaCount}. */
  private int highestCount;

  /** Whether a replica that is gone may be on an absent store, as after a move. */
  private Predicate<ReplicaId> mayHaveMoved = replica -> false;

  /**
   * Creates an ownership that is about to be claimed.
   *
   * @param epoch above every epoch known for the chunk
   * @param replicas the newest replica set known, or for a new chunk its first set, at index 0 of
   *     this epoch
   */
  public Ownership(Epoch epoch, ChunkInfo info, ReplicaSetAt replicas, Effects effects) {
    this(epoch, info, new Quorum(replicas), effects);
  }

  /** Creates an ownership with a quorum that a test has changed. */
  public Ownership(Epoch epoch, ChunkInfo info, Quorum quorum, Effects effects) {
    super(epoch, quorum);
    this.info = info;
    this.highestCount = info.replicationFactor();
    this.effects = effects;
    this.election = new Election(info, quorum.current().forced());
    this.rounds = new ReadRounds(quorum, effects);
  }

  /**
   * Claims the replicas.
   *
   * @param others all replicas that were found, even if they are not in the replica set: one may be
   *     the only one left
   * @param mayForce whether a forced recovery is allowed: all members of the cluster have reported
   *     their replicas, and those without a replica have reserved this epoch
   */
  public void start(Set<ReplicaId> others, boolean mayForce) {
    election.begin(others, mayForce);
    isFenced = mayForce && epoch.isFinal();
    open(replicas().members(), replicaSetAt());
    open(new TreeSet<>(others), replicaSetAt());
  }

  /**
   * Makes the election wait until these replicas have granted or are gone, even if others are a
   * majority. Call it before {@link #start}.
   */
  public void requireGrants(Set<ReplicaId> replicas) {
    election.require(replicas);
  }

  /** Records a replica count that applies to the chunk, or once did. */
  public void onReplicaCount(int count) {
    highestCount = Math.max(highestCount, count);
  }

  /** Opens replicators for replicas that have none. Their claims carry the given replica set. */
  private void open(Collection<ReplicaId> replicas, ReplicaSetAt replicaSet) {
    for (ReplicaId replica : replicas) {
      if (quorum.tracked.add(replica)) {
        effects.open(replica, new Claim(replica, epoch, info, replicaSet));
      }
    }
  }

  private void offer(Batch batch) {
    add(batch);
    effects.offer(batch);
  }

  public void onGranted(ReplicaId replica, Granted grant) {
    if (phase == Phase.CLAIMING) {
      election.add(replica, grant);
      if (!elect()) {
        ReplicaSetAt newest = election.newestReplicaSet();
        open(newest.replicas().members(), newest);
      }
    } else if (isSupersededBy(grant.forced())) {
      resign();
    } else if (phase != Phase.LOST && quorum.isRequiredOrLearner(replica)) {
      election.add(replica, grant);
      if (hasDiverged(replica)) {
        markGone(replica);
      } else {
        effects.begin(replica, log());
      }
    }
  }

  /** Whether this is a table's log, and another log has a later {@link TableRecovery}. */
  private boolean isSupersededBy(LogPosition forced) {
    return info.isTable() && hasLog() && forced.compareTo(replicaSetAt().forced()) > 0;
  }

  /** Lets the claim of a table's partition continue without a majority if an operator wants it. */
  void authorizeTableRecovery(ReplicaReconciler.Nodes nodes) {
    if (info.isTable() && phase == Phase.CLAIMING) {
      election.authorizeTableRecovery(TableRecovery.isAuthorized(quorum.tracked, nodes));
      elect();
    }
  }

  /** Whether the replica's log and this log have diverged. */
  private boolean hasDiverged(ReplicaId replica) {
    return election.haveDiverged(replica, log(), replicaSetAt().forced());
  }

  /**
   * Records that a replica is lost permanently: it will never grant or hold anything again. If no
   * majority is left, a forced recovery continues from the remaining replicas.
   */
  public void markGone(ReplicaId replica) {
    if (!quorum.gone.add(replica) || phase == Phase.LOST) {
      return;
    }
    if (phase == Phase.CLAIMING) {
      elect();
    } else if (quorum.hasLostMajority(replicas())) {
      resign();
    } else {
      reevaluate();
    }
  }

  /** Ends this ownership voluntarily, so that the chunk can be claimed in a new epoch. */
  void resign() {
    phase = Phase.LOST;
    effects.onLost(epoch);
  }

  private boolean elect() {
    Optional<Elected> elected = election.elect(epoch, quorum.tracked, abandoned());
    elected.ifPresent(this::recover);
    return elected.isPresent();
  }

  /** Whether only a forced recovery can help, and this claim may not do one. */
  public boolean needsForce() {
    return phase == Phase.CLAIMING && election.needsForce(quorum.tracked, abandoned());
  }

  /**
   * Sets the replicas that the domain no longer waits for, although they may return. An owner of an
   * open chunk resigns if they take its majority with them.
   */
  void markAway(Set<ReplicaId> replicas, Predicate<ReplicaId> mayBeOnAbsentNode) {
    mayHaveMoved = mayBeOnAbsentNode;
    away = info.isTable() ? Set.of() : Set.copyOf(replicas);
    if (!away.isEmpty() && hasLog() && !isClosed()) {
      Set<ReplicaId> present = tracked();
      present.removeAll(missing());
      if (!replicas().hasMajority(present)) {
        resign();
      }
    }
  }

  /** Returns the replicas that a forced recovery need not wait for. */
  private Set<ReplicaId> abandoned() {
    Set<ReplicaId> abandoned = new TreeSet<>(quorum.gone);
    if (!info.isTable() && !election.hasCommittedSeal()) {
      abandoned.removeIf(mayHaveMoved);
    }
    return abandoned;
  }

  private Set<ReplicaId> missing() {
    Set<ReplicaId> missing = new TreeSet<>(away);
    missing.addAll(quorum.gone);
    return missing;
  }

  /** Whether the claim cannot succeed before replicas that are away return. */
  private boolean isBlocked() {
    return phase == Phase.CLAIMING
        && !abandoned().containsAll(missing())
        && election.isBlockedBy(quorum.tracked, missing());
  }

  /** Whether this claim has to be replaced by one in a {@linkplain Epoch#isFinal final} epoch. */
  public boolean needsFence() {
    return !isFenced && isBlocked() && !election.hasCommittedSeal();
  }

  /**
   * Whether the chunk has no majority, and will never accept another put. The domain then continues
   * in its next chunk. The claim stays open, and this log is left as it is.
   */
  public boolean isSuspended() {
    return isBlocked() && (isFenced || election.hasCommittedSeal());
  }

  /** Whether a forced recovery may have dropped committed entries. One of a pair has them all. */
  boolean mayHaveLostEntries() {
    return highestCount > 2 && !replicaSetAt().forced().equals(LogPosition.ORIGIN);
  }

  /** Whether a claimed replica has the record that the next chunk exists. */
  boolean hasFoundNext() {
    return election.hasNext();
  }

  /** Returns the entries that can be read; empty unless the chunk {@link #isSuspended}. */
  public Optional<CommittedPrefix> committedPrefix() {
    return isSuspended() ? election.committedPrefix() : Optional.empty();
  }

  /**
   * Whether the claim is for a chunk with two replicas, one of which has granted. Both are needed
   * for a commit, so either has all committed entries of that replica set.
   */
  public boolean hasOneOfPair() {
    return election.hasOneOfPair();
  }

  /**
   * Whether a forced recovery may abandon a replica that can still return: it has no committed
   * entry that the others lack.
   *
   * @param isOnlyAbsent whether all other nodes are present, so that it cannot have formed a
   *     majority with a replica that the claimant does not know of
   */
  protected boolean mayAbandon(boolean isOnlyAbsent) {
    return isKnownComplete() || (isOnlyAbsent && isSuspended() && hasOneOfPair());
  }

  /** Whether the chunk has ended, and a replica that follows this epoch has all its entries. */
  public boolean isKnownComplete() {
    return phase == Phase.CLAIMING ? election.hasCommittedSeal() : isClosed();
  }

  private void recover(Elected elected) {
    phase = Phase.RECOVERING;
    Granted reference = elected.reference().granted();
    adoptLog(reference.log(), reference.end());
    quorum.begin(elected.replicaSet());
    open(replicas().members(), replicaSetAt());
    // Replicate to the elected replica even if it is not in the set, since it alone may have the
    // newest entries. Skip all other non-members: their entries beyond this log would be truncated.
    Set<ReplicaId> targets = new TreeSet<>(replicas().members());
    targets.add(elected.reference().replica());
    for (ReplicaId replica : targets) {
      if (election.has(replica) && hasDiverged(replica)) {
        quorum.gone.add(replica);
      } else if (election.has(replica) && !isGone(replica)) {
        effects.begin(replica, log());
      }
    }
    offer(Batch.barrier(replicaSetAt()));
    if (info.isTable()) {
      TableRecovery.gap(replicaSetAt().forced(), nextPosition()).ifPresent(this::offer);
      extendBarrier();
    }
  }

  private void close(ReplicaId replica) {
    quorum.close(replica);
    rounds.forget(replica);
    effects.close(replica);
    // The log of a replica that never granted is unknown; the replica's node will report it.
    if (election.has(replica)) {
      effects.drop(replica);
    }
  }

  /**
   * Whether a replica that its node reported may be dropped: it is in no replica set. The replica
   * quarantines what this log lacks, see {@link ReplicaLog#hasCommittedAfter}.
   */
  public boolean mayDrop(ReplicaId returned, Epoch promised, LogPosition forced) {
    if (isSupersededBy(forced)) {
      resign();
    }
    if (tracked().contains(returned)) {
      return false;
    }
    // The replica may have granted a higher epoch to a claimant that failed.
    onRefused(promised);
    return phase == Phase.SERVING;
  }

  /** Ends the ownership if a replica follows a higher epoch. */
  public void onRefused(Epoch promised) {
    if (phase != Phase.LOST && promised.compareTo(epoch) > 0) {
      phase = Phase.LOST;
      effects.onLost(promised);
    }
  }

  private boolean hasLog() {
    return phase == Phase.RECOVERING || phase == Phase.SERVING;
  }

  public void onMatched(ReplicaId replica, long index, Capacity capacity) {
    if (hasLog() && quorum.tracked.contains(replica)) {
      if (quorum.matched(replica, index, capacity)) {
        publish();
      }
      commit();
    }
  }

  /**
   * Sets which replicas are excused: commits and confirmations do not wait for them. These are the
   * unreachable replicas and, if the other replicas are a majority, the slow ones. Otherwise the
   * slow replicas may be all that remains when the others are forgotten.
   *
   * @param unreachable replicas that do not count for a majority, whether or not they are excused
   * @param mayBeExcluded whether a replica is known to be down, or most of the cluster can be
   *     reached. An owner that is itself partitioned away must not continue
   * @return the replicas that are excused
   */
  public Set<ReplicaId> excuse(
      Set<ReplicaId> unreachable, Set<ReplicaId> slow, Predicate<ReplicaId> mayBeExcluded) {
    Set<ReplicaId> excused = quorum.excuse(unreachable, slow, mayBeExcluded);
    reevaluate();
    return excused;
  }

  private void reevaluate() {
    if (hasLog()) {
      publish();
      commit();
      rounds.confirm();
    }
  }

  private void publish() {
    // Readers of a published log take an unsealed chunk for the domain's newest one.
    if (phase == Phase.SERVING && (info.isTable() || !epoch.isFinal() || isSealCommitted())) {
      effects.publish(publishedState(info.isTable()));
    }
  }

  private void commit() {
    if (!advanceCommit()) {
      return;
    }
    if (phase == Phase.RECOVERING && isBarrierCommitted()) {
      phase = Phase.SERVING;
      effects.onServing();
    }
    publish();
    effects.committed(committed(), fullyReplicatedIndex());
    if (isReplicaSetCommitted()) {
      quorum.obsolete().forEach(this::close);
    }
  }

  /** Adds a non-voting replica that can be promoted once it has caught up. */
  public void addLearner(ReplicaId replica) {
    if (phase == Phase.SERVING && !quorum.tracked.contains(replica)) {
      quorum.addLearner(replica, committed());
      open(List.of(replica), replicaSetAt());
      effects.committed(committed(), fullyReplicatedIndex());
    }
  }

  public void dropLearner(ReplicaId replica) {
    if (quorum.learners.remove(replica) && phase != Phase.LOST) {
      close(replica);
      reevaluate();
    }
  }

  /**
   * Proposes a replica set that differs from the current one by one replica. It takes effect
   * immediately and remains in effect if it is committed.
   *
   * @return false if the epoch's barrier or the change before this one is not committed, the step
   *     is too large, or most replicas of the set are gone
   */
  public boolean changeReplicaSet(ReplicaSet next) {
    if (phase != Phase.SERVING
        || !isReplicaSetCommitted()
        || !replicas().isOneStepFrom(next)
        || quorum.hasLostMajority(next)) {
      return false;
    }
    quorum.propose(new ReplicaSetAt(nextPosition(), next, replicaSetAt().forced()));
    open(next.members(), replicaSetAt());
    offer(Batch.replicaSet(replicaSetAt()));
    reevaluate();
    // A replica that is new to the set was not asked when the round began.
    rounds.resend();
    return true;
  }

  private void checkServing(String operation) {
    if (phase != Phase.SERVING) {
      throw new IllegalStateException(operation + " while " + phase);
    }
  }

  /**
   * Appends entries. Allowed only while serving, and before the chunk is sealed.
   *
   * @param count number of entries in {@code bytes}
   * @return the index of the first entry
   */
  public long append(byte[] bytes, int count) {
    checkServing("append");
    if (isSealed()) {
      throw new IllegalStateException("append after the seal");
    }
    long first = log().last() + 1;
    offer(new Batch(epoch, first, count, Batch.Kind.DATA, bytes));
    return first;
  }

  /** Seals the chunk, which then accepts no more data. Allowed only while serving. */
  public void seal() {
    checkServing("seal");
    if (!isSealed()) {
      offer(Batch.seal(nextPosition()));
    }
  }

  /**
   * Records that the domain's next chunk exists. Allowed only while serving, and once the seal is
   * committed: so no next chunk exists while this one may take data.
   */
  public void next() {
    checkServing("the next chunk");
    if (!isSealCommitted()) {
      throw new IllegalStateException("the next chunk before the seal is committed");
    }
    if (!hasNext()) {
      offer(Batch.next(nextPosition()));
    }
  }

  /**
   * Registers a read. Allowed only while serving.
   *
   * @return the round whose confirmation the read waits for: it begins after this call
   */
  public long read() {
    checkServing("read");
    return rounds.join();
  }

  /** Handles a replica's confirmation that it still followed this epoch after a round began. */
  public void onConfirmed(ReplicaId replica, long round) {
    if (phase != Phase.LOST && quorum.tracked.contains(replica)) {
      rounds.onReply(replica, round);
    }
  }

  final long chunkNumber() {
    return info.number();
  }
}
