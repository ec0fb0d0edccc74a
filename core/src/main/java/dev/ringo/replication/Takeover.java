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
 * The preparation of a claim: asks all nodes for their copies of the chunk, or chooses the copies
 * of a new chunk.
 *
 * <p>If a claim finds that most copies are gone, the chunk may have moved since the nodes were
 * asked. So they are asked once more, and nodes without a copy promise the epoch of the next claim:
 * no owner of a lower epoch can put a copy on them any more. Only then may the next claim continue
 * from the copies that are left.
 *
 * <p>Pure; one thread at a time.
 */
public final class Takeover {

  /** The owner's view of the nodes, and the way to ask them. */
  public interface Nodes {

    /**
     * Returns the members that can hold copies, each with a value that changes when the node
     * restarts: a restarted node knows of no promise, so its answer belongs to another survey.
     */
    Map<NodeId, ?> members();

    boolean isReachable(NodeId node);

    /**
     * Asks a node for its copy.
     *
     * @param survey returned with the answer
     * @param epoch the epoch that a node without a copy has to promise, if any
     */
    void ask(NodeId node, long survey, Optional<Epoch> epoch);

    /** Returns the nodes that the ring assigns to the copies of a chunk, the best first. */
    List<NodeId> placement(ChunkInfo info);

    /** Returns the elapsed time, in the caller's unit. */
    long now();

    /** Returns a number for an epoch that no other claimant has. */
    long newNumber();
  }

  /** The result of the nodes' answers so far. */
  public sealed interface Finding {}

  /** Not enough answers yet. */
  public record NotYet() implements Finding {}

  /** The chunk does not exist, and no request wants to create it. */
  public record Nowhere() implements Finding {}

  /**
   * A chunk that can be claimed.
   *
   * @param others all replicas that were found
   * @param mayForce see {@link Ownership#start}
   */
  public record Claimable(
      Epoch epoch, ChunkInfo info, CopiesAt copies, Set<ReplicaId> others, boolean mayForce)
      implements Finding {}

  private static final int MOST_TICKS = 5;

  /** A wait for answers begins again after a pause of more than this part of its limit. */
  private static final int PART_OF_WAIT = 5;

  /** The number of claims in quick succession after which each further one waits for the pause. */
  private static final int PROMPT_CLAIMS = 6;

  private final Nodes nodes;
  private final long heardWithin;
  private final long claimPause;
  private Map<NodeId, ?> members = Map.of();

  /** The survey under way; null if there is none. */
  private Survey survey;

  /** The number of surveys so far: an answer to an earlier one may be out of date. */
  private long surveys;

  /** The number of times that missing answers were requested, and the ticks until the next time. */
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

  /** The epoch that nodes without a copy promise. */
  private Epoch promised = Epoch.NONE;

  /**
   * The time since when a chunk is found and answers are still missing, later by the time in which
   * no node was asked.
   */
  private OptionalLong foundSince = OptionalLong.empty();

  /** The last time when the takeover had reason to wait for missing answers. */
  private long lastWaited;

  /** The time of the last claim, and the number of claims in quick succession up to it. */
  private long lastClaimed;

  private int quickClaims;

  /**
   * Creates a takeover without a survey.
   *
   * @param heardWithin the longest wait for missing answers once a chunk is found
   * @param claimPause the least time between claims that keep failing at once, as when two owners
   *     compete: each claim is a write on every copy
   */
  public Takeover(Nodes nodes, long heardWithin, long claimPause) {
    this.nodes = nodes;
    this.heardWithin = heardWithin;
    this.claimPause = claimPause;
  }

  /**
   * Starts a survey unless one is under way. During a pause, leaves that to a later {@link #tick}.
   */
  public void survey(Optional<ChunkInfo> wanted) {
    if (survey == null && !isPausing()) {
      restart(wanted, floor);
    }
  }

  private boolean isPausing() {
    return quickClaims >= PROMPT_CLAIMS && nodes.now() - lastClaimed < claimPause;
  }

  public void stop() {
    survey = null;
  }

  /** Makes later claims exceed this epoch: a copy refused a lower one because of it. */
  public void claimAbove(Epoch taken) {
    floor = taken.compareTo(floor) > 0 ? taken : floor;
  }

  /** Lets the next claim do a forced recovery if it must: a claim found most copies gone. */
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

  private void restart(Optional<ChunkInfo> wanted, Epoch above) {
    creation = wanted;
    promised = above.next(nodes.newNumber());
    members = nodes.members();
    survey = new Survey(members.keySet());
    surveys++;
    timesAsked = 0;
    askAwaited();
  }

  /** Asks less and less often: on a large and busy cluster, the questions are a load themselves. */
  private void askAwaited() {
    timesAsked = Math.min(timesAsked + 1, MOST_TICKS);
    ticksUntilAsked = timesAsked;
    Optional<Epoch> epoch =
        creation.isPresent() || isForced ? Optional.of(promised) : Optional.empty();
    Set<Object> awaited = survey.awaited();
    members.keySet().stream()
        .filter(awaited::contains)
        .sorted()
        .forEach(node -> nodes.ask(node, surveys, epoch));
  }

  /** Takes a node's answer to the survey with a number. */
  public Finding answered(long number, Survey.Answer answer) {
    if (survey == null || number != surveys) {
      return new NotYet();
    }
    survey.answered(answer.replica().node(), answer);
    return finding();
  }

  /** Asks nodes that have not answered again. Must be called at a fixed period. */
  public Finding tick(Optional<ChunkInfo> wanted) {
    if (isPausing()) {
      return new NotYet();
    }
    boolean isOutdated =
        survey == null
            || !members.equals(nodes.members())
            || (wanted.isPresent() && creation.isEmpty());
    if (isOutdated) {
      restart(wanted, floor);
    } else {
      ticksUntilAsked--;
      if (ticksUntilAsked == 0) {
        askAwaited();
      }
    }
    return finding();
  }

  /**
   * Whether to wait for more answers. Copies that were given up and came back may be most of an old
   * list, so reachable nodes, which may have a newer list, get time to answer. If a claim has found
   * most copies gone, all nodes do: with the same copies, the next claim would fail too.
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
    long pause = now - lastWaited;
    if (foundSince.isEmpty()) {
      foundSince = OptionalLong.of(now);
    } else if (pause > heardWithin / PART_OF_WAIT) {
      // Clients had given up for a while, and no node was asked meanwhile.
      foundSince = OptionalLong.of(foundSince.getAsLong() + pause);
    }
    lastWaited = now;
    return now - foundSince.getAsLong() < heardWithin;
  }

  private Finding finding() {
    Optional<Survey.Found> found = survey.found();
    boolean isCurrent = survey.complete() && members.equals(nodes.members());
    if ((found.isPresent() && mustWait()) || (found.isEmpty() && !survey.nowhere())) {
      return new NotYet();
    } else if (found.isEmpty() && creation.isEmpty()) {
      survey = null;
      return new Nowhere();
    }
    boolean needsPromise = found.isEmpty() || (isForced && isCurrent);
    if (needsPromise && survey.highestEpoch().compareTo(promised) > 0) {
      restart(creation, survey.highestEpoch());
      return new NotYet();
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
    quickClaims = nodes.now() - lastClaimed < 2 * claimPause ? quickClaims + 1 : 1;
    lastClaimed = nodes.now();
    return new Claimable(epoch, found.info(), found.copies(), holders, mayForce);
  }

  private Finding create(ChunkInfo info) {
    Map<NodeId, ReplicaId> replicas =
        survey.replicas().stream()
            .collect(
                Collectors.toMap(ReplicaId::node, Function.identity(), (old, renewed) -> renewed));
    List<ReplicaId> chosen =
        nodes.placement(info).stream().filter(replicas::containsKey).map(replicas::get).toList();
    if (chosen.isEmpty() || !members.equals(nodes.members())) {
      return new NotYet();
    }
    survey = null;
    CopiesAt copies = CopiesAt.first(promised, new Copies(chosen));
    wasComplete = false;
    return new Claimable(promised, info, copies, Set.of(), false);
  }
}
