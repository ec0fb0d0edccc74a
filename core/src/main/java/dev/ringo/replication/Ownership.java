package dev.ringo.replication;

import dev.ringo.replication.Election.Elected;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.Granted;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The rules of one ownership of a chunk, from its claim to its loss: when it may serve, which
 * entries are committed, and when a read is confirmed. Each copy has its own {@link CopyFeed}.
 *
 * <pre>
 *   CLAIMING ──majority granted, or all that are left──> RECOVERING ──barrier committed──> SERVING
 *       └──── a copy follows a higher epoch, or most copies are gone ──> LOST &lt;────┘
 * </pre>
 *
 * The rules are those of Raft (Ongaro and Ousterhout 2014) for a leader that holds no log of its
 * own: it adopts the newest log among a majority of that log's own list of copies, and commits by
 * counting only entries of its own epoch. Lists of copies change by one replica at a time and only
 * after the epoch's barrier is committed (Ongaro's correction of 2015).
 *
 * <p>Unlike in Raft, a commit or a confirmation needs not only a majority of the copies, but also
 * every other copy that is not excused ({@link Quorum}). So when a majority is lost, the remaining
 * copies hold all committed entries, and the next owner can continue from them.
 *
 * <p>Pure; one thread at a time. Open to be extended only so that a test can break a rule and see
 * the simulation find it.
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
    void open(ReplicaId copy, Claim claim);

    void close(ReplicaId copy);

    /** Erases a copy that is in no list any more and holds nothing that the others lack. */
    void drop(ReplicaId copy);

    /** Calls {@link CopyFeed#begin} of the copy's feed. */
    void begin(ReplicaId copy, EpochRuns log);

    /** Calls {@link CopyFeed#offer} of every feed. */
    void offer(Batch batch);

    /** Calls {@link CopyFeed#confirm} of every feed. */
    void confirm(long round);

    /** Reports that the barrier is committed, so that the ownership serves. */
    void serving();

    /** Publishes the state of the log for readers, before any new entry in it is acknowledged. */
    void show(OwnedLog log);

    /** Reports the index up to which the log is committed, and the index that all copies hold. */
    void committed(long committed, long byAll);

    /** Reports that reads of this round and earlier ones may be answered. */
    void confirmed(long round);

    /**
     * Reports the end of the ownership: an owner with a higher epoch has the chunk or, if {@code
     * by} is this epoch, the owner has resigned and the chunk must be claimed again.
     */
    void lost(Epoch by);
  }

  private final ChunkInfo info;
  private final Effects effects;
  private final Election election;
  private final ReadRounds rounds;

  /**
   * Creates an ownership that is about to be claimed.
   *
   * @param epoch above every epoch known for the chunk
   * @param copies the newest list known, or for a new chunk its first list, at index 0 of this
   *     epoch
   */
  public Ownership(Epoch epoch, ChunkInfo info, CopiesAt copies, Effects effects) {
    this(epoch, info, new Quorum(copies), effects);
  }

  /** Creates an ownership with a quorum that a test has changed. */
  public Ownership(Epoch epoch, ChunkInfo info, Quorum quorum, Effects effects) {
    super(epoch, quorum);
    this.info = info;
    this.effects = effects;
    this.election = new Election(info, quorum.inForce().forced());
    this.rounds = new ReadRounds(quorum, effects);
  }

  /**
   * Claims the copies.
   *
   * @param others all replicas that were found, even if the list lacks them: one may be the only
   *     one left
   * @param mayForce whether a forced recovery is allowed: all members of the cluster have reported
   *     their copies, and those without a copy have promised this epoch
   */
  public void start(Set<ReplicaId> others, boolean mayForce) {
    election.begin(others, mayForce);
    open(copies().members(), copiesAt());
    open(new TreeSet<>(others), copiesAt());
  }

  /** Opens feeds for copies that have none, with the list that their claims carry. */
  private void open(Collection<ReplicaId> copies, CopiesAt list) {
    for (ReplicaId copy : copies) {
      if (quorum.fed.add(copy)) {
        effects.open(copy, new Claim(copy, epoch, info, list));
      }
    }
  }

  private void offer(Batch batch) {
    add(batch);
    effects.offer(batch);
  }

  public void granted(ReplicaId copy, Granted grant) {
    if (phase == Phase.CLAIMING) {
      election.add(copy, grant);
      if (!elect()) {
        CopiesAt newest = election.newestCopies();
        open(newest.copies().members(), newest);
      }
    } else if (phase != Phase.LOST && quorum.isWanted(copy)) {
      election.add(copy, grant);
      if (hasForked(copy)) {
        gone(copy);
      } else {
        effects.begin(copy, log());
      }
    }
  }

  /** Whether the copy's log and this log have forked. */
  private boolean hasForked(ReplicaId copy) {
    return election.haveForked(copy, log(), copiesAt().forced());
  }

  /**
   * Records that a copy is lost for good: it will never grant or hold anything again. If no
   * majority is left, a forced recovery continues from the remaining copies.
   */
  public void gone(ReplicaId copy) {
    if (!quorum.gone.add(copy) || phase == Phase.LOST) {
      return;
    }
    if (phase == Phase.CLAIMING) {
      elect();
    } else if (quorum.isStranded(copies())) {
      resign();
    } else {
      reconsider();
    }
  }

  /** Ends this ownership voluntarily, so that the chunk can be claimed in a new epoch. */
  void resign() {
    phase = Phase.LOST;
    effects.lost(epoch);
  }

  private boolean elect() {
    Optional<Elected> elected = election.elect(epoch, quorum.fed, quorum.gone);
    elected.ifPresent(this::recover);
    return elected.isPresent();
  }

  /** Whether only a forced recovery can help, and this claim may not do one. */
  public boolean needsForce() {
    return phase == Phase.CLAIMING && election.needsForce(quorum.fed, quorum.gone);
  }

  private void recover(Elected elected) {
    phase = Phase.RECOVERING;
    Granted reference = elected.reference().granted();
    takeOver(reference.log(), reference.end());
    quorum.begin(elected.copies());
    open(copies().members(), copiesAt());
    // Feeds the elected copy even if the list lacks it, as it alone may have the newest entries.
    // Feeds no other copy outside the list: its entries beyond this log would be truncated.
    Set<ReplicaId> fed = new TreeSet<>(copies().members());
    fed.add(elected.reference().copy());
    for (ReplicaId copy : fed) {
      if (election.has(copy) && hasForked(copy)) {
        quorum.gone.add(copy);
      } else if (election.has(copy) && !isGone(copy)) {
        effects.begin(copy, log());
      }
    }
    offer(Batch.barrier(copiesAt()));
  }

  private void close(ReplicaId copy) {
    quorum.close(copy);
    rounds.forget(copy);
    effects.close(copy);
    // The log of a copy that never granted is unknown; the copy's node will report it.
    if (election.has(copy) && isContained(election.of(copy).log(), election.of(copy).forced())) {
      effects.drop(copy);
    }
  }

  /**
   * Whether a copy that its node reported may be dropped: it is in no list, and its entries are in
   * this log, or all handed in.
   */
  public boolean mayDrop(
      ReplicaId returned,
      Epoch promised,
      EpochRuns log,
      LogPosition forced,
      BooleanSupplier isTakenOver) {
    if (fed().contains(returned)) {
      return false;
    }
    // The copy may have promised a higher epoch to a claimant that failed.
    refused(promised);
    return phase == Phase.SERVING && (isContained(log, forced) || isTakenOver.getAsBoolean());
  }

  /** Ends the ownership if a copy follows a higher epoch. */
  public void refused(Epoch promised) {
    if (phase != Phase.LOST && promised.compareTo(epoch) > 0) {
      phase = Phase.LOST;
      effects.lost(promised);
    }
  }

  private boolean hasLog() {
    return phase == Phase.RECOVERING || phase == Phase.SERVING;
  }

  public void matched(ReplicaId copy, long index, boolean isFull) {
    if (hasLog() && quorum.fed.contains(copy)) {
      if (quorum.matched(copy, index, isFull)) {
        show();
      }
      commit();
    }
  }

  /**
   * Sets which copies are excused: commits and confirmations do not wait for them. These are the
   * unreachable copies and, if the other copies are a majority, the slow ones. Otherwise the slow
   * copies may be all that remains when the others are given up.
   *
   * @param outOfReach copies that do not count for a majority, whether or not they are excused
   * @param mayBeLeftOut whether a copy is known to be down, or most of the cluster can be reached.
   *     An owner that is cut off itself must not go on
   * @return the copies that are excused
   */
  public Set<ReplicaId> excuse(
      Set<ReplicaId> outOfReach, Set<ReplicaId> slow, Predicate<ReplicaId> mayBeLeftOut) {
    Set<ReplicaId> excused = quorum.excuse(outOfReach, slow, mayBeLeftOut);
    reconsider();
    return excused;
  }

  private void reconsider() {
    if (hasLog()) {
      show();
      commit();
      rounds.confirm();
    }
  }

  private void show() {
    if (phase == Phase.SERVING) {
      effects.show(shown(info.isTable()));
    }
  }

  private void commit() {
    if (!commitReached()) {
      return;
    }
    if (phase == Phase.RECOVERING && isBarrierCommitted()) {
      phase = Phase.SERVING;
      effects.serving();
    }
    show();
    effects.committed(committed(), byAll());
    if (isListCommitted()) {
      quorum.unwanted().forEach(this::close);
    }
  }

  /** Feeds a replica that has no vote, so that it can get one later. */
  public void addLearner(ReplicaId replica) {
    if (phase == Phase.SERVING && !quorum.fed.contains(replica)) {
      quorum.addLearner(replica, committed());
      open(List.of(replica), copiesAt());
      effects.committed(committed(), byAll());
    }
  }

  public void dropLearner(ReplicaId replica) {
    if (quorum.learners.remove(replica) && phase != Phase.LOST) {
      close(replica);
      reconsider();
    }
  }

  /**
   * Proposes a list of copies that differs from the one in force by one replica. It is in force at
   * once and stays so if it is committed.
   *
   * @return false if the epoch's barrier or the change before this one is not committed, the step
   *     is too large, or most copies of the list are gone
   */
  public boolean changeCopies(Copies next) {
    if (phase != Phase.SERVING
        || !isListCommitted()
        || !copies().isOneStepFrom(next)
        || quorum.isStranded(next)) {
      return false;
    }
    quorum.propose(new CopiesAt(nextPosition(), next, copiesAt().forced()));
    open(next.members(), copiesAt());
    offer(Batch.copies(copiesAt()));
    reconsider();
    // A copy that is new to the list was not asked when the round began.
    rounds.askAgain();
    return true;
  }

  private void checkServes(String wish) {
    if (phase != Phase.SERVING) {
      throw new IllegalStateException(wish + " while " + phase);
    }
  }

  /**
   * Appends entries. Allowed only while serving, and before the chunk is sealed.
   *
   * @param count number of entries in {@code bytes}
   * @return the index of the first entry
   */
  public long append(byte[] bytes, int count) {
    checkServes("append");
    if (isSealed()) {
      throw new IllegalStateException("append after the seal");
    }
    long first = log().last() + 1;
    offer(new Batch(epoch, first, count, Batch.Kind.DATA, bytes));
    return first;
  }

  /** Seals the chunk, which then takes no more data. Allowed only while serving. */
  public void seal() {
    checkServes("seal");
    if (!isSealed()) {
      offer(Batch.seal(nextPosition()));
    }
  }

  /**
   * Records that the domain's next chunk exists. Allowed only while serving, and once the seal is
   * committed: so no next chunk exists while this one may take data.
   */
  public void next() {
    checkServes("the next chunk");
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
    checkServes("read");
    return rounds.join();
  }

  /** Takes a copy's confirmation that it still followed this epoch after a round began. */
  public void confirmed(ReplicaId copy, long round) {
    if (phase != Phase.LOST && quorum.fed.contains(copy)) {
      rounds.answered(copy, round);
    }
  }
}
