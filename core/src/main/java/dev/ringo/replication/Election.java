package dev.ringo.replication;

import dev.ringo.replication.Protocol.Granted;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Elects, from the replicas' grants, the log that a claimant continues. */
final class Election {

  record Grant(ReplicaId replica, Granted granted) {
    ReplicaSet replicaSet() {
      return granted.replicaSet().replicas();
    }
  }

  /** The replica whose log is the reference, and the replica set that the barrier states. */
  record Elected(Grant reference, ReplicaSetAt replicaSet) {}

  private static final Comparator<Grant> BY_LOG =
      Comparator.comparing(grant -> grant.granted().log().lastPosition());

  private final ChunkInfo info;
  private final Map<ReplicaId, Grant> grants = new TreeMap<>();

  /** The last known forced recovery. */
  private LogPosition forced;

  /** The replicas that were found before the claim. */
  private Set<ReplicaId> found = Set.of();

  /** See {@link Ownership#requireGrants}. */
  private Set<ReplicaId> required = Set.of();

  private boolean mayForce;
  private boolean isTableRecoveryAuthorized;

  /**
   * Creates an election without grants.
   *
   * @param forced the last forced recovery that the claimant knows of
   */
  Election(ChunkInfo info, LogPosition forced) {
    this.info = info;
    this.forced = forced;
  }

  /** See {@link Ownership#start}. */
  void begin(Set<ReplicaId> others, boolean allowUncleanElection) {
    found = Set.copyOf(others);
    mayForce = allowUncleanElection;
  }

  void require(Set<ReplicaId> replicas) {
    required = Set.copyOf(replicas);
  }

  void authorizeTableRecovery(boolean isAuthorized) {
    isTableRecoveryAuthorized = isAuthorized;
  }

  void add(ReplicaId replica, Granted granted) {
    grants.put(replica, new Grant(replica, granted));
    forced = granted.forced().compareTo(forced) > 0 ? granted.forced() : forced;
  }

  boolean has(ReplicaId replica) {
    return grants.containsKey(replica);
  }

  Granted of(ReplicaId replica) {
    return grants.get(replica).granted();
  }

  /**
   * Whether the log of a replica that granted, and another log, have diverged: the other log lacks
   * the replica's committed entries or last forced recovery, or the replica lacks that of the other
   * log and has later epochs.
   *
   * @param logForced the last forced recovery in the other log
   */
  boolean haveDiverged(ReplicaId replica, EpochRuns log, LogPosition logForced) {
    EpochRuns own = of(replica).log();
    boolean hasLaterEpoch = own.lastPosition().epoch().compareTo(logForced.epoch()) > 0;
    boolean lacksCommitted = log.commonWith(own) < Math.min(of(replica).committed(), own.last());
    return lacksCommitted
        || !log.holds(of(replica).forced())
        || (hasLaterEpoch && !own.holds(logForced));
  }

  private boolean haveDiverged(ReplicaId replica, Grant other) {
    return haveDiverged(replica, other.granted().log(), other.granted().forced());
  }

  /** Returns the newest replica set. Needs at least one grant. */
  ReplicaSetAt newestReplicaSet() {
    return grants.values().stream()
        .map(grant -> grant.granted().replicaSet())
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Returns the newest log that has the last forced recovery; the newest of all if none has it. */
  private Optional<Grant> newest() {
    return grants.values().stream()
        .filter(this::holdsForced)
        .max(BY_LOG)
        .or(() -> grants.values().stream().max(BY_LOG));
  }

  private boolean holdsForced(Grant grant) {
    return grant.granted().log().holds(forced);
  }

  /**
   * Whether a log has the last forced recovery, or a committed entry of a later epoch. Uncommitted
   * later entries, of replicas that had been forgotten, were never acknowledged. A table never
   * returns to a log without its last recovery.
   */
  private boolean isNotBeforeForced(Grant grant) {
    EpochRuns log = grant.granted().log();
    long committed = Math.min(grant.granted().committed(), log.last());
    return holdsForced(grant)
        || (!info.isTable() && log.epochAt(committed).compareTo(forced.epoch()) > 0);
  }

  /**
   * Elects the newest log of a majority or, in a forced recovery, of all replicas that are left.
   *
   * @param epoch of the claimant
   * @param claimed replicas that were claimed
   */
  Optional<Elected> elect(Epoch epoch, Set<ReplicaId> claimed, Set<ReplicaId> gone) {
    if (!allGrantedOrGone(required, gone)) {
      return Optional.empty();
    }
    Optional<Grant> reference = reference();
    return reference.isPresent() || !mayForce(gone)
        ? reference.map(newest -> electionResult(epoch, newest, false))
        : survivor(claimed, gone).map(newest -> electionResult(epoch, newest, true));
  }

  /**
   * Restates the replica set, so that every log that may be a reference holds its own replica set.
   */
  private Elected electionResult(Epoch epoch, Grant newest, boolean isForced) {
    LogPosition barrier = new LogPosition(epoch, newest.granted().log().last() + 1);
    ReplicaSetAt before = newest.granted().replicaSet();
    return new Elected(
        newest,
        isForced
            ? new ReplicaSetAt(barrier, remaining(newest), barrier)
            : new ReplicaSetAt(barrier, before.replicas(), before.forced()));
  }

  /** Whether only a forced recovery can help, and this claim may not do one. */
  boolean needsForce(Set<ReplicaId> claimed, Set<ReplicaId> gone) {
    return !mayForce(gone) && reference().isEmpty() && survivor(claimed, gone).isPresent();
  }

  /**
   * Whether a forced recovery is safe: a replica that is gone since it was found may have moved.
   */
  private boolean mayForce(Set<ReplicaId> gone) {
    return mayForce && found.stream().noneMatch(gone::contains);
  }

  /**
   * Returns the newest log that a majority of its own replica set can elect: they granted the
   * epoch, and have neither a newer log nor a divergent one. Logs that ended before the last forced
   * recovery are excluded.
   */
  private Optional<Grant> reference() {
    return grants.values().stream()
        .filter(this::isNotBeforeForced)
        .filter(candidate -> candidate.replicaSet().hasMajority(notNewerThan(candidate)))
        .max(BY_LOG);
  }

  /**
   * Returns the newest log, if all replicas that did not grant are gone: no majority may ever form.
   * The log has all committed entries, as long as a replica that held them is left.
   */
  private Optional<Grant> survivor(Set<ReplicaId> claimed, Set<ReplicaId> gone) {
    return newest()
        .filter(newest -> !info.isTable() || mayRecoverTableFrom(newest))
        .filter(
            newest ->
                allGrantedOrGone(claimed, gone)
                    && allGrantedOrGone(newest.replicaSet().members(), gone));
  }

  /**
   * Whether an operator wants a recovery, or wanted one that a member missed before it continued
   * the old log. A learner alone is not enough, as it may have only some of the keys.
   */
  private boolean mayRecoverTableFrom(Grant survivor) {
    List<ReplicaId> members = survivor.replicaSet().members();
    boolean wasInterrupted =
        !survivor.granted().forced().equals(LogPosition.ORIGIN)
            && members.stream().allMatch(this::has)
            && members.stream().anyMatch(member -> haveDiverged(member, survivor));
    return wasInterrupted || (isTableRecoveryAuthorized && members.stream().anyMatch(this::has));
  }

  /** Whether all but the missing replicas have granted, and they cannot elect a log. */
  boolean isBlockedBy(Set<ReplicaId> claimed, Set<ReplicaId> missing) {
    return reference().isEmpty() && survivor(claimed, missing).isPresent();
  }

  /** Whether a replica that granted has a committed seal, and so all entries of the chunk. */
  boolean hasCommittedSeal() {
    return grants.values().stream()
        .filter(grant -> grant.granted().end().isSealed())
        .anyMatch(grant -> grant.granted().end().seal() <= prefixOf(grant).upTo());
  }

  /** Whether a replica that granted has the record that the next chunk exists. */
  boolean hasNext() {
    return grants.values().stream().anyMatch(grant -> grant.granted().end().next() > 0);
  }

  /** Returns the longest prefix that a grant proves to be committed. */
  Optional<CommittedPrefix> committedPrefix() {
    return newest()
        .flatMap(
            newest ->
                grants.values().stream()
                    .filter(grant -> !haveDiverged(grant.replica(), newest))
                    .map(Election::prefixOf)
                    .max(Comparator.comparingLong(CommittedPrefix::upTo)));
  }

  private static CommittedPrefix prefixOf(Grant grant) {
    return CommittedPrefix.of(grant.replica(), grant.granted());
  }

  /** Whether the newest replica set has two replicas, and one of them has granted. */
  boolean hasOneOfPair() {
    return newest()
        .map(newest -> newest.replicaSet().members())
        .filter(members -> members.size() == 2 && members.stream().anyMatch(this::has))
        .isPresent();
  }

  private boolean allGrantedOrGone(Collection<ReplicaId> replicaSet, Set<ReplicaId> gone) {
    return replicaSet.stream().allMatch(replica -> has(replica) || gone.contains(replica));
  }

  /**
   * Returns the remaining members of the survivor's replica set; if there are none, the survivor.
   */
  private ReplicaSet remaining(Grant survivor) {
    List<ReplicaId> remaining =
        survivor.replicaSet().members().stream()
            .filter(this::has)
            .filter(member -> !haveDiverged(member, survivor))
            .toList();
    return new ReplicaSet(remaining.isEmpty() ? List.of(survivor.replica()) : remaining);
  }

  private Set<ReplicaId> notNewerThan(Grant candidate) {
    Set<ReplicaId> voters = new TreeSet<>();
    grants.forEach(
        (replica, grant) -> {
          boolean isNotNewer = BY_LOG.compare(grant, candidate) <= 0;
          if (isNotNewer && !haveDiverged(replica, candidate)) {
            voters.add(replica);
          }
        });
    return voters;
  }
}
