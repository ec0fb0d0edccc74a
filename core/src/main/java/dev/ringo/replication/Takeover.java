package dev.ringo.replication;

import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Takes a chunk's next epoch in the metadata log, or creates the chunk there. The owner learns the
 * outcome from its image, so proposals may be lost, delayed or repeated.
 *
 * <p>Pure; not thread-safe.
 */
public final class Takeover {
  /** The owner's view of the nodes, and its access to the metadata log. */
  public interface Effects {
    /** Returns the elapsed time, in the caller's unit. */
    long now();

    /** Returns a number for an epoch that no other claimant has. */
    long newNumber();

    /** Returns the store ids of the member nodes. */
    Map<NodeId, Long> stores();

    /** Returns the nodes for the replicas of a new chunk, if possible without the silent ones. */
    List<NodeId> placement(ChunkInfo info, Set<NodeId> silent);

    void proposeCreation(ChunkInfo info, Epoch epoch, List<ReplicaId> replicas);

    void proposeClaim(Epoch epoch);
  }

  /** The number of claims in quick succession after which further ones back off. */
  private static final int CLAIMS_BEFORE_BACKOFF = 6;

  /** The time for a node to create a replica, in claim backoffs. A cold JVM needs a while. */
  private static final long CREATION_BACKOFFS = 6;

  private static final int MAX_DOUBLINGS = 4;

  private final Effects effects;
  private final long claimBackoff;

  /** The highest epoch that is known to be taken. */
  private Epoch taken = Epoch.NONE;

  /** In flight while it is above {@link #taken}. */
  private Epoch proposed = Epoch.NONE;

  /** The nodes that did not create their replicas of the new chunk in time. */
  private Set<NodeId> silent = Set.of();

  private int passOvers;
  private long lastPlaced;
  private long lastClaimed;
  private int quickClaims;

  /**
   * Creates a takeover that has proposed nothing.
   *
   * @param claimBackoff the minimum time between claims that keep failing immediately, as when two
   *     owners compete
   */
  public Takeover(Effects effects, long claimBackoff) {
    this.effects = effects;
    this.claimBackoff = claimBackoff;
  }

  /** Makes later claims exceed an epoch. */
  public void claimAbove(Epoch epoch) {
    taken = epoch.compareTo(taken) > 0 ? epoch : taken;
  }

  /**
   * Proposes a chunk that the owner's image lacks. Once it has the chunk, {@link #claim} continues.
   */
  public void create(ChunkInfo info) {
    Map<NodeId, Long> stores = effects.stores();
    // With a fixed number, another attempt reuses the replicas of this one.
    List<ReplicaId> replicas =
        effects.placement(info, silent).stream()
            .filter(stores::containsKey)
            .map(node -> new ReplicaId(node, stores.get(node), 0))
            .toList();
    if (!replicas.isEmpty()) {
      effects.proposeCreation(info, nextEpoch(), replicas);
    }
  }

  /** Whether a claim may succeed: the chunk has a replica on a member, or has never had entries. */
  public boolean isPossible(ChunkState state) {
    return state.status() == ChunkState.Status.NEW || isAnyPresent(state.replicas());
  }

  /**
   * Returns true, once, if a state has the proposed epoch, so that an {@link Ownership} may begin
   * with it. Otherwise proposes one.
   */
  public boolean claim(ChunkState state) {
    boolean isWon = state.epoch().equals(proposed) && proposed.compareTo(taken) > 0;
    long sinceLast = effects.now() - lastClaimed;
    claimAbove(state.epoch());
    if (isWon) {
      quickClaims = sinceLast < 2 * claimBackoff ? quickClaims + 1 : 1;
      lastClaimed = effects.now();
      lastPlaced = lastClaimed;
    } else if (quickClaims < CLAIMS_BEFORE_BACKOFF || sinceLast >= claimBackoff) {
      propose(state);
    }
    return isWon;
  }

  /**
   * Places a new chunk again, if more of its nodes are silent than can be excluded. That ends the
   * ownership. The wait doubles each time, because the nodes may only be slow. Call it
   * periodically.
   */
  public void passOverSilentNodes(Ownership ownership) {
    ChunkState state = ownership.state();
    int granted = ownership.tracker.count(it -> it.grant.isPresent());
    long waited = effects.now() - lastPlaced;
    if (state.status() == ChunkState.Status.NEW
        && granted > 0
        && granted < ownership.tracker.minInSync()
        && waited > (CREATION_BACKOFFS * claimBackoff) << Math.min(passOvers, MAX_DOUBLINGS)) {
      passOvers++;
      lastPlaced = effects.now();
      silent =
          ownership.tracker.all().stream()
              .filter(it -> it.grant.isEmpty())
              .map(it -> it.replica.node())
              .collect(Collectors.toSet());
      if (!state.nodes().containsAll(effects.placement(state.info(), silent))) {
        create(state.info());
      }
    }
  }

  private void propose(ChunkState state) {
    if (state.status() == ChunkState.Status.NEW && !isAnyPresent(state.inSync())) {
      create(state.info());
    } else {
      effects.proposeClaim(nextEpoch());
    }
  }

  private boolean isAnyPresent(List<ReplicaId> replicas) {
    return replicas.stream().anyMatch(replica -> replica.isIn(effects.stores()));
  }

  private Epoch nextEpoch() {
    if (proposed.compareTo(taken) <= 0) {
      // The claimant 0 stands for the metadata log itself.
      proposed = taken.next(effects.newNumber() << 1 | 1);
    }
    return proposed;
  }
}
