package dev.ringo.replication;

import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Prepares a claim: asks all nodes for their replicas of the chunk, or chooses the replicas of a
 * new chunk.
 *
 * <p>If a claim finds that most replicas are gone, the chunk may have moved since the nodes were
 * asked. So they are asked once more, and nodes without a replica reserve the epoch of the next
 * claim: no owner of a lower epoch can put a replica on them any more. Only then may the next claim
 * continue from the replicas that are left.
 *
 * <p>Pure; not thread-safe.
 */
public final class Takeover {

  /** The owner's view of the nodes, and its interface for querying them. */
  public interface Nodes {

    /**
     * Returns the members that can hold replicas, each with a value that changes when the node
     * restarts: a restarted node knows of no reservation, so its reply belongs to another survey.
     */
    Map<NodeId, ?> members();

    boolean isReachable(NodeId node);

    /**
     * Asks a node for its replica.
     *
     * @param survey returned with the reply
     * @param epoch the epoch that a node without a replica has to reserve, if any
     */
    void ask(NodeId node, long survey, Optional<Epoch> epoch);

    /**
     * Returns the nodes that the ring assigns to the replicas of a chunk, in order of preference.
     */
    List<NodeId> placement(ChunkInfo info);

    /** Returns the elapsed time, in the caller's unit. */
    long now();

    /** Returns a number for an epoch that no other claimant has. */
    long newNumber();
  }

  /** The result of the nodes' replies so far. */
  public sealed interface Finding {}

  /** Not enough replies yet. */
  public record Pending() implements Finding {}

  /** The chunk does not exist, and no request wants to create it. */
  public record NotFound() implements Finding {}

  /**
   * A chunk that can be claimed.
   *
   * @param others all replicas that were found
   * @param mayForce see {@link Ownership#start}
   */
  public record Claimable(
      Epoch epoch, ChunkInfo info, ReplicaSetAt replicaSet, Set<ReplicaId> others, boolean mayForce)
      implements Finding {}

  private static final int MAX_BACKOFF_TICKS = 5;

  /**
   * A gap longer than the timeout divided by this does not count as time spent waiting for replies.
   */
  private static final int GAP_DIVISOR = 5;

  /** The number of claims in quick succession after which further ones back off. */
  private static final int CLAIMS_BEFORE_BACKOFF = 6;

  private final Nodes nodes;
  private final long replyTimeout;
  private final long claimBackoff;
  private Map<NodeId, ?> members = Map.of();

  /** The survey in flight; null if there is none. */
  private Survey survey;

  /** The number of surveys so far: a reply to an earlier one may be out of date. */
  private long surveys;

  /** The number of times that missing replies were requested, and the ticks until the next time. */
  private int timesAsked;

  private int ticksUntilAsked;

  /** The chunk to create if no node has it. */
  private Optional<ChunkInfo> creation = Optional.empty();

  /** Whether the next claim may need a forced recovery. */
  private boolean isForced;

  /** Whether all members had answered before the last claim. */
  private boolean wasComplete;

  /** The highest epoch that is known to be taken. */
  private Epoch floor = Epoch.NONE;

  /** The epoch that nodes without a replica reserve. */
  private Epoch promised = Epoch.NONE;

  /** When the wait for missing replies began, shifted by any time in which no node was asked. */
  private OptionalLong foundSince = OptionalLong.empty();

  /** The last time when the takeover had reason to wait for missing replies. */
  private long lastWaited;

  /** The time of the last claim, and the number of claims in quick succession up to it. */
  private long lastClaimed;

  private int quickClaims;

  /**
   * Creates a takeover without a survey.
   *
   * @param replyTimeout the timeout for missing replies once a chunk is found
   * @param claimBackoff the minimum time between claims that keep failing immediately, as when two
   *     owners compete: each claim is a write on every replica
   */
  public Takeover(Nodes nodes, long replyTimeout, long claimBackoff) {
    this.nodes = nodes;
    this.replyTimeout = replyTimeout;
    this.claimBackoff = claimBackoff;
  }

  /**
   * Starts a survey unless one is in flight. During a backoff, leaves that to a later {@link
   * #tick}.
   */
  public void survey(Optional<ChunkInfo> toCreate) {
    if (survey == null && !isBackingOff()) {
      restart(toCreate, floor);
    }
  }

  private boolean isBackingOff() {
    return quickClaims >= CLAIMS_BEFORE_BACKOFF && nodes.now() - lastClaimed < claimBackoff;
  }

  public void stop() {
    survey = null;
  }

  /** Makes later claims exceed this epoch: a replica refused a lower one because of it. */
  public void claimAbove(Epoch taken) {
    floor = taken.compareTo(floor) > 0 ? taken : floor;
  }

  /** Lets the next claim do a forced recovery if it must: a claim found most replicas gone. */
  public void force() {
    isForced = true;
  }

  /**
   * Returns whether to replace the last claim by one that may do a forced recovery. This requires
   * that all members had answered before the last claim.
   *
   * @param needsForce see {@link Ownership#needsForce}
   */
  public boolean forceIf(boolean needsForce) {
    isForced |= needsForce && wasComplete;
    return isForced;
  }

  /**
   * Returns whether to replace a claim by one that fences the chunk, or may do a forced recovery.
   * For both, all members have to reserve the epoch.
   */
  public boolean mustReplace(Ownership claim) {
    if (claim.needsFence()) {
      claimAbove(Epoch.FIRST_FINAL);
      force();
    }
    return forceIf(claim.needsForce());
  }

  private void restart(Optional<ChunkInfo> toCreate, Epoch above) {
    creation = toCreate;
    promised = above.next(nodes.newNumber());
    members = nodes.members();
    survey = new Survey(members.keySet());
    surveys++;
    timesAsked = 0;
    askAwaited();
  }

  /** Backs off, because the requests themselves add load to a large, busy cluster. */
  private void askAwaited() {
    timesAsked = Math.min(timesAsked + 1, MAX_BACKOFF_TICKS);
    ticksUntilAsked = timesAsked;
    Optional<Epoch> epoch =
        creation.isPresent() || isForced ? Optional.of(promised) : Optional.empty();
    Set<Object> awaited = survey.awaited();
    members.keySet().stream()
        .filter(awaited::contains)
        .sorted()
        .forEach(node -> nodes.ask(node, surveys, epoch));
  }

  /** Handles a node's reply to the survey with the given number. */
  public Finding onReply(long number, Survey.Answer answer) {
    if (survey == null || number != surveys) {
      return new Pending();
    }
    survey.onReply(answer.replica().node(), answer);
    return finding();
  }

  /** Resends the request to nodes that have not replied. Must be called at a fixed period. */
  public Finding tick(Optional<ChunkInfo> toCreate) {
    if (isBackingOff()) {
      return new Pending();
    }
    boolean isOutdated =
        survey == null
            || !members.equals(nodes.members())
            || (toCreate.isPresent() && creation.isEmpty());
    if (isOutdated) {
      restart(toCreate, floor);
    } else {
      ticksUntilAsked--;
      if (ticksUntilAsked == 0) {
        askAwaited();
      }
    }
    return finding();
  }

  /**
   * Whether to wait for more replies. Replicas that were absent for long may be a majority of an
   * old replica set, so reachable nodes, which may have a newer set, get time to answer. If a claim
   * has found most replicas gone, all nodes do: with the same replicas, the next claim would fail
   * too.
   */
  private boolean mustWait() {
    boolean isIncomplete =
        !members.equals(nodes.members())
            || survey.awaited().stream()
                .anyMatch(node -> isForced || nodes.isReachable((NodeId) node));
    if (!isIncomplete) {
      return false;
    }
    long now = nodes.now();
    long gap = now - lastWaited;
    if (foundSince.isEmpty()) {
      foundSince = OptionalLong.of(now);
    } else if (gap > replyTimeout / GAP_DIVISOR) {
      // No client was waiting during the gap, so no node was asked.
      foundSince = OptionalLong.of(foundSince.getAsLong() + gap);
    }
    lastWaited = now;
    return now - foundSince.getAsLong() < replyTimeout;
  }

  private Finding finding() {
    Optional<Survey.Found> found = survey.found();
    boolean isCurrent = survey.isComplete() && members.equals(nodes.members());
    if ((found.isPresent() && mustWait()) || (found.isEmpty() && !survey.isNotFound())) {
      return new Pending();
    } else if (found.isEmpty() && creation.isEmpty()) {
      survey = null;
      return new NotFound();
    }
    boolean needsReservation = found.isEmpty() || (isForced && isCurrent);
    if (needsReservation && survey.highestEpoch().compareTo(promised) > 0) {
      restart(creation, survey.highestEpoch());
      return new Pending();
    }
    return found.isPresent() ? claim(found.get(), isCurrent) : create(creation.orElseThrow());
  }

  private Finding claim(Survey.Found found, boolean isComplete) {
    boolean mayForce = isForced && isComplete;
    claimAbove(survey.highestEpoch());
    Epoch epoch = mayForce ? promised : floor.next(nodes.newNumber());
    Set<ReplicaId> holders = survey.holders();
    foundSince = OptionalLong.empty();
    survey = null;
    isForced = false;
    wasComplete = isComplete;
    quickClaims = nodes.now() - lastClaimed < 2 * claimBackoff ? quickClaims + 1 : 1;
    lastClaimed = nodes.now();
    return new Claimable(epoch, found.info(), found.replicaSet(), holders, mayForce);
  }

  private Finding create(ChunkInfo info) {
    Map<NodeId, ReplicaId> replicas =
        survey.replicas().stream()
            .collect(
                Collectors.toMap(ReplicaId::node, Function.identity(), (old, renewed) -> renewed));
    List<ReplicaId> chosen =
        nodes.placement(info).stream().filter(replicas::containsKey).map(replicas::get).toList();
    if (chosen.isEmpty() || !members.equals(nodes.members())) {
      return new Pending();
    }
    survey = null;
    ReplicaSetAt replicaSet = ReplicaSetAt.first(promised, new ReplicaSet(chosen));
    wasComplete = false;
    return new Claimable(promised, info, replicaSet, Set.of(), false);
  }
}
