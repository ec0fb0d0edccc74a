package dev.ringo.replication;

import dev.ringo.replication.Takeover.Claimable;
import dev.ringo.ring.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Creates a domain's next chunk without reservations, and without replies from all members.
 *
 * <p>This is the first ballot of Paxos, which needs no first phase because no lower ballot exists
 * (Lamport, "Fast Paxos", 2006). The creation has an epoch with the number 0, below those of all
 * {@link Takeover takeovers}, and the previous chunk's {@link Rollover} permits only one such
 * epoch. A competing takeover reserves its epoch at all members first, so it either finds a replica
 * of this creation, or the replicas refuse this creation.
 *
 * <p>The survey here only selects responsive nodes, and guards against a chunk that the other side
 * of a network partition created.
 *
 * <p>Pure; not thread-safe.
 */
public final class PreparedCreation {
  /** The owner's view of the nodes. */
  public interface Nodes extends Takeover.Nodes {
    /** Returns the id of a first replica on each node of the ring, in order of preference. */
    List<ReplicaId> candidates();

    /** Returns the number of replicas that a new chunk should have. */
    default int replicaCount(ChunkInfo info) {
      return info.replicationFactor();
    }
  }

  /**
   * The result of a preparation.
   *
   * @param offer the epoch that needs a permit; empty if the chunk may exist, so that a takeover
   *     has to find or create it
   */
  public record Prepared(Optional<Epoch> offer) {}

  private final Nodes nodes;
  private final ChunkInfo info;
  private final Epoch epoch;
  private final long replyTimeout;
  private final Map<NodeId, ReplicaId> responsive = new HashMap<>();
  private Map<NodeId, ?> members = Map.of();
  private long surveyedSince;

  /** The number of the survey. It is negative, unlike those of the owner's takeover. */
  private long survey;

  private boolean isUrgent;
  private boolean isWithdrawn;

  /**
   * Creates a preparation. An owner has at most one in its lifetime.
   *
   * @param replyTimeout the time after which a node that has not replied is passed over
   */
  public PreparedCreation(Nodes nodes, ChunkInfo info, long replyTimeout) {
    this.nodes = nodes;
    this.info = info;
    this.replyTimeout = replyTimeout;
    // Never Epoch.NONE.
    this.epoch = new Epoch(0, nodes.newNumber() | 1);
  }

  /**
   * Asks the members that have not replied yet.
   *
   * @param urgent whether the previous chunk is sealed. A minority of the replicas may then be on
   *     unresponsive nodes, which delays the first commit until they are excused
   */
  public void prepare(boolean urgent) {
    isUrgent |= urgent;
    if (!members.equals(nodes.members())) {
      members = nodes.members();
      responsive.clear();
      survey = nodes.newNumber() | Long.MIN_VALUE;
      surveyedSince = nodes.now();
    }
    members.keySet().stream()
        .filter(node -> !isWithdrawn && !responsive.containsKey(node))
        .sorted()
        .forEach(node -> nodes.ask(node, survey, Optional.empty()));
  }

  /** Handles a node's reply to the survey with the given number. */
  public void onReply(long number, Survey.Answer answer) {
    if (number == survey) {
      responsive.put(answer.replica().node(), answer.replica());
      isWithdrawn |= answer.found().isPresent() || !answer.promised().equals(Epoch.NONE);
    }
  }

  /** Invalidates the offer, because the chunk may exist. */
  public void withdraw() {
    isWithdrawn = true;
  }

  /** Returns the reply to the previous chunk's owner; empty while more nodes have to reply. */
  public Optional<Prepared> result() {
    return isWithdrawn
        ? Optional.of(new Prepared(Optional.empty()))
        : chooseReplicas().map(replicas -> new Prepared(Optional.of(epoch)));
  }

  /** Returns the claim that creates the chunk, at most once; empty if a takeover is needed. */
  public Optional<Claimable> claim(Epoch permit) {
    boolean isValid = !isWithdrawn && permit.equals(epoch);
    withdraw();
    return chooseReplicas()
        .filter(replicas -> isValid)
        .map(replicas -> ReplicaSetAt.first(epoch, replicas))
        .map(first -> new Claimable(epoch, info, first, Set.of(), false));
  }

  private Optional<ReplicaSet> chooseReplicas() {
    if (!members.equals(nodes.members()) || 2 * responsive.size() <= members.size()) {
      return Optional.empty();
    }
    List<ReplicaId> chosen =
        nodes.candidates().stream()
            .sorted(Comparator.comparing(passedOver()::contains))
            .limit(nodes.replicaCount(info))
            .map(candidate -> responsive.getOrDefault(candidate.node(), candidate))
            .toList();
    List<ReplicaId> silent = chosen.stream().filter(this::isSilent).toList();
    boolean isReady =
        2 * silent.size() < chosen.size()
            && (silent.isEmpty() || (isUrgent && passedOver().containsAll(silent)));
    return isReady ? Optional.of(new ReplicaSet(chosen)) : Optional.empty();
  }

  private boolean isSilent(ReplicaId candidate) {
    return !responsive.containsKey(candidate.node());
  }

  /** Returns the candidates whose replies are no longer awaited. */
  private Set<ReplicaId> passedOver() {
    boolean isLate = nodes.now() - surveyedSince >= replyTimeout;
    return nodes.candidates().stream()
        .filter(this::isSilent)
        .filter(candidate -> isLate || !nodes.isReachable(candidate.node()))
        .collect(Collectors.toUnmodifiableSet());
  }
}
