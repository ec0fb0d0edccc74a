package dev.ringo.replication;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Chooses a chunk's in-sync replicas. A replica is excluded only while a commit or a read waits for
 * it, so a failure does not change idle chunks. Only failed replicas shrink the set below a
 * majority.
 */
final class InSyncRule {
  /** The maximum lag grows by this multiple of the stores' typical latency. */
  private static final int LATENCY_FACTOR = 10;

  /** It grows at most to this multiple, where the failure detector takes over. */
  private static final int MAX_GROWTH = 5;

  /** A node that warms up gets the maximum lag divided by this to load or create a replica. */
  private static final int LOADING_DIVISOR = 20;

  private final Ownership ownership;
  private final ReplicaTracker tracker;
  private final long maxLag;
  private final ReplicaReconciler.Nodes nodes;
  private final Map<Progress, ReplicaLag> lags = new HashMap<>();

  InSyncRule(Ownership ownership, long maxLag, ReplicaReconciler.Nodes nodes) {
    this.ownership = ownership;
    this.tracker = ownership.tracker;
    this.maxLag = maxLag;
    this.nodes = nodes;
  }

  /**
   * Samples the lag of all replicas. Returns whether one should be admitted or excluded at once.
   */
  boolean observe() {
    long now = nodes.now();
    long tolerated =
        Math.min(maxLag + LATENCY_FACTOR * nodes.typicalLatency(), MAX_GROWTH * maxLag);
    boolean hasSpare =
        ownership.state().inSync().size() > tracker.minInSync() && !ownership.isClosed();
    boolean isUrgent = false;
    for (Progress replica : tracker.all()) {
      boolean isLoading = replica.match == 0 && nodes.isWarmingUp(replica.replica);
      lags.computeIfAbsent(replica, ReplicaLag::new)
          .observe(ownership, now, isLoading ? tolerated / LOADING_DIVISOR : tolerated);
      isUrgent |=
          isInSync(replica)
              ? refusesEntries(replica) || (hasSpare && isBehind(replica) && isDemoted(replica))
              : isComplete(replica) && !wouldDelayRequests(replica);
    }
    return isUrgent;
  }

  /**
   * Proposes the next change, if one is due. Must follow {@link #observe}.
   *
   * @param needsSlow whether slow replicas have to be in sync for now, so that a move can finish
   */
  void advance(boolean needsSlow) {
    lags.keySet().retainAll(tracker.all());
    boolean isShort =
        tracker.count(it -> isInSync(it) && isWorking(it) && !isStopping(it)) < tracker.minInSync()
            || tracker.hasLoneSurvivor();
    Predicate<Progress> isCandidate =
        it ->
            !isInSync(it)
                && isWorking(it)
                && (((isShort || needsSlow) && !isStopping(it))
                    || ownership.isClosed()
                    || !wouldDelayRequests(it));
    tracker.all().forEach(it -> it.isAwaited = isCandidate.test(it) && lags.get(it).isClose());
    ownership.reevaluate();
    if (ownership.mayChange()) {
      List<Progress> next =
          new ArrayList<>(ownership.state().inSync().stream().map(tracker::of).toList());
      tracker.all().stream().filter(isCandidate).filter(this::isComplete).forEach(next::add);
      if (!ownership.isClosed() && next.stream().anyMatch(this::isBehind)) {
        exclude(next, needsSlow);
      }
      propose(next);
    }
  }

  private void exclude(List<Progress> inSync, boolean needsSlow) {
    inSync.removeIf(it -> it.isGone || it.isDamaged || nodes.hasFailed(it.replica));
    List<Progress> slow =
        inSync.stream()
            .filter(
                it ->
                    isInSync(it)
                        && (isBehind(it) || isStopping(it))
                        && (!isWorking(it) || (needsSlow ? isStopping(it) : isDemoted(it))))
            .sorted(
                Comparator.comparing(this::isWorking)
                    .thenComparing(Progress::isAvailable)
                    .thenComparing(it -> !isStopping(it)))
            .limit(Math.max(0, inSync.size() - tracker.minInSync()))
            .toList();
    inSync.removeAll(slow);
  }

  private void propose(List<Progress> next) {
    List<ReplicaId> inSync = next.stream().map(it -> it.replica).toList();
    boolean activates =
        ownership.state().status() == ChunkState.Status.NEW
            && next.stream().allMatch(this::isComplete);
    if ((activates || !inSync.equals(ownership.state().inSync()))
        && next.stream().anyMatch(this::isComplete)) {
      ownership.change(inSync, List.of());
    }
  }

  private boolean isInSync(Progress replica) {
    return ownership.state().inSync().contains(replica.replica);
  }

  boolean isSlowButClose(Progress replica) {
    return isDemoted(replica)
        && !isStopping(replica)
        && isWorking(replica)
        && (isComplete(replica) || lags.get(replica).isClose());
  }

  private boolean isStopping(Progress replica) {
    return nodes.isStopping(replica.replica);
  }

  private boolean isDemoted(Progress replica) {
    return !nodes.isResponsive(replica.replica);
  }

  private boolean wouldDelayRequests(Progress replica) {
    return isDemoted(replica)
        || (nodes.isWarmingUp(replica.replica)
            && ownership.state().inSync().size() > 1
            && !ownership.isClosed());
  }

  private boolean isComplete(Progress replica) {
    return replica.isAvailable() && replica.match >= ownership.admissionIndex();
  }

  private boolean isBehind(Progress replica) {
    return !replica.hasReached(ownership.log().last(), ownership.roundInFlight());
  }

  private boolean isWorking(Progress replica) {
    return replica.isAvailable() && !refusesEntries(replica) && !lags.get(replica).isStalled();
  }

  /**
   * Whether it is full, and a majority has stored more. Until then, all may need their reserves.
   */
  private boolean refusesEntries(Progress replica) {
    return replica.capacity == Capacity.NONE
        && tracker.count(it -> it.match > replica.match) >= tracker.minInSync();
  }
}
