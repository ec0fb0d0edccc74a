package dev.ringo.metadata.membership;

import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.log.QuorumStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps one process in the one Akka cluster that the metadata log names, and proposes to down the
 * members that it cannot reach. Without a leader it decides nothing. A wrong decision restarts
 * actor systems, and loses no data. Deterministic, and not thread-safe.
 */
public final class MembershipRule {
  /** The reason for downing a process that the log has downed. */
  public static final String DOWNED = "a majority has continued without it";

  /** The time for a new leader to hear from all running stores, and to report them. */
  private static final long REPORT_MILLIS = 1500;

  /** The time for Akka's gossip to show a member that the log already has. */
  private static final long GOSSIP_MILLIS = 5000;

  /** How long a store may be a member without following the log. */
  private static final long FOLLOWING_MILLIS = 30_000;

  /** The time after which a process gives up on a cluster that may not know it. */
  private static final long ISOLATION_MILLIS = 60_000;

  private static final long RETRY_MILLIS = 500;
  private static final long MAX_RETRY_MILLIS = 20_000;

  /** What the rule asks of its process. Nothing blocks, and anything may have no effect. */
  public interface Effects {
    void propose(ClusterRecord record);

    /** Downs a member of the Akka cluster, or this process even if it is not one. */
    void down(long uid, String reason);

    /**
     * Joins the Akka cluster of some addresses, or forms one if there are none. Cancels an earlier
     * attempt.
     */
    void join(List<String> addresses);
  }

  /** An action that is taken when an equal {@code goal} has been the next step for a time. */
  private record Step(Object goal, long delayMillis, Runnable action) {}

  private final long uid;
  private final Effects effects;
  private final long stableMillis;
  private final long joinDelayMillis;

  /** The members that this process has seen registered. They may be leaving now. */
  private final Set<Long> identified = new HashSet<>();

  private Optional<Object> goal = Optional.empty();
  private long firstDueMillis;
  private long dueMillis;

  /**
   * Creates the rule for the process with an Akka uid.
   *
   * @param stableAfter how long the same members must be unreachable before they are downed
   * @param joinDelay how long to leave joining to the application
   */
  public MembershipRule(long uid, Effects effects, Duration stableAfter, Duration joinDelay) {
    this.uid = uid;
    this.effects = effects;
    this.stableMillis = stableAfter.toMillis();
    this.joinDelayMillis = joinDelay.toMillis();
  }

  /**
   * Takes the step that is due. Returns whether one is pending, so that it should be called again
   * soon.
   */
  public boolean advance(
      ClusterImage image, Optional<QuorumStatus> status, MembershipView view, long now) {
    Stream.concat(view.members().stream(), Stream.of(uid))
        .distinct()
        .filter(image.downed()::contains)
        .forEach(member -> effects.down(member, DOWNED));
    image.stores().forEach(it -> identified.add(it.location().uid()));
    identified.retainAll(view.members());

    Optional<Step> step =
        status.flatMap(it -> next(image, it, view)).or(() -> ifIsolatedClient(image, view));
    if (!step.map(Step::goal).equals(goal)) {
      goal = step.map(Step::goal);
      firstDueMillis = now + step.map(Step::delayMillis).orElse(0L);
      dueMillis = firstDueMillis;
    }
    if (step.isPresent() && now >= dueMillis) {
      // Backs off, because a busy node answers a join late.
      dueMillis = now + Math.min(MAX_RETRY_MILLIS, RETRY_MILLIS + (now - firstDueMillis) / 2);
      step.get().action().run();
    }
    return step.isPresent();
  }

  private Optional<Step> next(ClusterImage image, QuorumStatus status, MembershipView view) {
    boolean isInCluster = !view.members().isEmpty();
    if (image.hasJoined(uid)) {
      return isInCluster
          ? downUnreachable(image, status, view).or(() -> downWithoutLog(image, status, view))
          : Optional.of(join(List.of(), 0));
    }
    boolean isRegistered = image.findProcess(uid).isPresent();
    Optional<Long> member = view.members().stream().filter(image::hasJoined).findFirst();
    List<String> running =
        image.joined().stream()
            .filter(it -> status.isRunning(it.store()))
            .map(it -> it.location().address())
            .toList();
    if (running.isEmpty()) {
      return Optional.of(form(image, isInCluster)).filter(any -> isRegistered);
    } else if (!isInCluster) {
      return Optional.of(join(running, joinDelayMillis));
    } else if (member.isEmpty()) {
      return Optional.of(downSelf("the nodes have formed another Akka cluster", GOSSIP_MILLIS));
    } else if (view.joining().contains(uid)) {
      // The member that welcomed it may have stopped before it told the others.
      return member
          .filter(it -> !view.joining().contains(it))
          .map(any -> downSelf("its join has not completed", ISOLATION_MILLIS));
    }
    return member
        .filter(any -> isRegistered)
        .map(it -> propose(new ClusterRecord.JoinCluster(uid, it)));
  }

  /** Any store may try. The log admits the first. */
  private Step form(ClusterImage image, boolean isInCluster) {
    List<Long> stopped = image.joined().stream().map(it -> it.location().uid()).toList();
    ClusterRecord record = new ClusterRecord.FormCluster(uid, stopped);
    return new Step(
        List.of(record, isInCluster),
        (stopped.isEmpty() ? 0 : REPORT_MILLIS) + (isInCluster ? 0 : joinDelayMillis),
        () -> effects.propose(record));
  }

  /**
   * Keeps the largest connected set of those that reach the leader, so the side with the voters
   * wins.
   */
  private Optional<Step> downUnreachable(
      ClusterImage image, QuorumStatus status, MembershipView view) {
    List<Long> members =
        view.members().stream().filter(it -> !image.downed().contains(it)).toList();
    Predicate<Long> isAbsent =
        it ->
            view.stores().contains(it)
                && view.isUnreachable(it)
                && image.findProcess(it).filter(store -> status.isRunning(store.store())).isEmpty();
    List<Long> exited = members.stream().filter(view.exited()::contains).toList();
    // A firewall that refuses this node's connections makes all others seem to have exited.
    long doubtful =
        exited.stream().filter(view.stores()::contains).filter(isAbsent.negate()).count();
    if (!exited.isEmpty() && 2 * doubtful <= view.stores().size()) {
      return Optional.of(down(image, exited, exited, 0));
    }
    Set<Long> kept = view.largestClique(isAbsent.negate().and(members::contains));
    return Optional.of(members.stream().filter(it -> !kept.contains(it)).toList())
        .filter(lost -> !lost.isEmpty() && kept.contains(uid))
        .map(lost -> down(image, lost, List.of(), stableMillis));
  }

  /**
   * Downs the reachable stores that do not follow the log: their disks have failed, or they have
   * another one. Then the larger group stays, or else the older.
   */
  private Optional<Step> downWithoutLog(
      ClusterImage image, QuorumStatus status, MembershipView view) {
    List<Long> stores = view.members().stream().filter(view.stores()::contains).toList();
    List<Long> silent =
        stores.stream()
            .filter(
                it ->
                    image
                        .findProcess(it)
                        .map(store -> !status.isRunning(store.store()))
                        .orElse(!identified.contains(it)))
            .toList();
    int excess = stores.size() - 2 * silent.size();
    return Optional.of(silent)
        .filter(it -> !it.isEmpty() && (excess > 0 || (excess == 0 && !it.contains(stores.get(0)))))
        .map(it -> down(image, it, List.of(), FOLLOWING_MILLIS));
  }

  private Optional<Step> ifIsolatedClient(ClusterImage image, MembershipView view) {
    boolean isIsolated =
        view.members().contains(uid)
            && !view.stores().contains(uid)
            && !image.stores().isEmpty()
            && identified.stream().allMatch(view::isUnreachable);
    return isIsolated
        ? Optional.of(downSelf("it reaches no node of its cluster", ISOLATION_MILLIS))
        : Optional.empty();
  }

  private Step down(ClusterImage image, List<Long> uids, List<Long> exited, long delayMillis) {
    return new Step(
        List.of(uids, delayMillis),
        delayMillis,
        () -> effects.propose(new ClusterRecord.DownMembers(uid, uids, exited, image.version())));
  }

  private Step downSelf(String reason, long delayMillis) {
    return new Step(reason, delayMillis, () -> effects.down(uid, reason));
  }

  private Step join(List<String> addresses, long delayMillis) {
    return new Step(addresses.stream().findFirst(), delayMillis, () -> effects.join(addresses));
  }

  private Step propose(ClusterRecord record) {
    return new Step(record, 0, () -> effects.propose(record));
  }
}
