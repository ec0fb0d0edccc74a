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

/** The election of the log that a claimant continues, from the grants of the copies. */
final class Election {

  record Grant(ReplicaId copy, Granted granted) {
    Copies list() {
      return granted.copies().copies();
    }
  }

  /** The copy whose log is the reference, and the list of copies that the barrier states. */
  record Elected(Grant reference, CopiesAt copies) {}

  private static final Comparator<Grant> BY_LOG =
      Comparator.comparing(grant -> grant.granted().log().lastPosition());

  private final ChunkInfo info;
  private final Map<ReplicaId, Grant> grants = new TreeMap<>();

  /** The last known forced recovery. */
  private LogPosition forced;

  /** The copies that were found before the claim. */
  private Set<ReplicaId> found = Set.of();

  private boolean mayForce;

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
  void begin(Set<ReplicaId> others, boolean mayGoOnFromTheRest) {
    found = Set.copyOf(others);
    // Two parts of a table that both went on alone could not be merged.
    mayForce = mayGoOnFromTheRest && !info.isTable();
  }

  void add(ReplicaId copy, Granted granted) {
    grants.put(copy, new Grant(copy, granted));
    forced = granted.forced().compareTo(forced) > 0 ? granted.forced() : forced;
  }

  boolean has(ReplicaId copy) {
    return grants.containsKey(copy);
  }

  Granted of(ReplicaId copy) {
    return grants.get(copy).granted();
  }

  /**
   * Whether the log of a copy that granted, and another log, have forked: the other log lacks the
   * copy's last forced recovery, or the copy lacks that of the other log and has later epochs.
   *
   * @param logForced the last forced recovery in the other log
   */
  boolean haveForked(ReplicaId copy, EpochRuns log, LogPosition logForced) {
    EpochRuns own = of(copy).log();
    boolean wentOnLater = own.lastPosition().epoch().compareTo(logForced.epoch()) > 0;
    return !log.holds(of(copy).forced()) || (wentOnLater && !own.holds(logForced));
  }

  private boolean haveForked(ReplicaId copy, Grant other) {
    return haveForked(copy, other.granted().log(), other.granted().forced());
  }

  /** Returns the newest list of copies. Needs at least one grant. */
  CopiesAt newestCopies() {
    return grants.values().stream()
        .map(grant -> grant.granted().copies())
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
   * later entries, of copies that had been given up, were never acknowledged.
   */
  private boolean isNotBeforeForced(Grant grant) {
    EpochRuns log = grant.granted().log();
    long committed = Math.min(grant.granted().committed(), log.last());
    return holdsForced(grant) || log.epochAt(committed).compareTo(forced.epoch()) > 0;
  }

  /**
   * Elects the newest log of a majority or, in a forced recovery, of all copies that are left.
   *
   * @param epoch of the claimant
   * @param asked copies that were claimed
   */
  Optional<Elected> elect(Epoch epoch, Set<ReplicaId> asked, Set<ReplicaId> gone) {
    Optional<Grant> reference = reference();
    return reference.isPresent() || !mayForce(gone)
        ? reference.map(newest -> elected(epoch, newest, false))
        : survivor(asked, gone).map(newest -> elected(epoch, newest, true));
  }

  /** Restates the list, so that every log that may be a reference holds its own list. */
  private Elected elected(Epoch epoch, Grant newest, boolean isForced) {
    LogPosition barrier = new LogPosition(epoch, newest.granted().log().last() + 1);
    CopiesAt before = newest.granted().copies();
    return new Elected(
        newest,
        isForced
            ? new CopiesAt(barrier, left(newest), barrier)
            : new CopiesAt(barrier, before.copies(), before.forced()));
  }

  /** Whether only a forced recovery can help, and this claim may not do one. */
  boolean needsForce(Set<ReplicaId> asked, Set<ReplicaId> gone) {
    return !info.isTable()
        && !mayForce(gone)
        && reference().isEmpty()
        && survivor(asked, gone).isPresent();
  }

  /** Whether a forced recovery is safe: a copy that is gone since it was found may have moved. */
  private boolean mayForce(Set<ReplicaId> gone) {
    return mayForce && found.stream().noneMatch(gone::contains);
  }

  /**
   * Returns the newest log that a majority of its own list of copies can elect: they granted the
   * epoch, and have neither a newer log nor a forked one. Logs that ended before the last forced
   * recovery are excluded. Entries of forked logs are handed in later.
   */
  private Optional<Grant> reference() {
    return grants.values().stream()
        .filter(this::isNotBeforeForced)
        .filter(candidate -> candidate.list().hasMajority(notNewerThan(candidate)))
        .max(BY_LOG);
  }

  /**
   * Returns the newest log, if all copies that did not grant are gone: no majority may ever come
   * together. The log has all committed entries, as long as a copy that held them is left.
   */
  private Optional<Grant> survivor(Set<ReplicaId> asked, Set<ReplicaId> gone) {
    return newest().filter(newest -> isAll(asked, gone) && isAll(newest.list().members(), gone));
  }

  private boolean isAll(Collection<ReplicaId> copies, Set<ReplicaId> gone) {
    return copies.stream().allMatch(copy -> has(copy) || gone.contains(copy));
  }

  /** Returns the remaining members of the survivor's list; if there are none, the survivor. */
  private Copies left(Grant survivor) {
    List<ReplicaId> left =
        survivor.list().members().stream()
            .filter(this::has)
            .filter(member -> !haveForked(member, survivor))
            .toList();
    return new Copies(left.isEmpty() ? List.of(survivor.copy()) : left);
  }

  private Set<ReplicaId> notNewerThan(Grant candidate) {
    Set<ReplicaId> voters = new TreeSet<>();
    grants.forEach(
        (copy, grant) -> {
          boolean isNotNewer = BY_LOG.compare(grant, candidate) <= 0;
          if (isNotNewer && !haveForked(copy, candidate)) {
            voters.add(copy);
          }
        });
    return voters;
  }
}
