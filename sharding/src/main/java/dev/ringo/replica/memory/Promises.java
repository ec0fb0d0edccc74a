package dev.ringo.replica.memory;

import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.ClaimRefused;
import dev.ringo.replication.Protocol.ClaimReply;
import dev.ringo.replication.Protocol.ReplicaGone;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A store's reservations and epoch grants for chunks of which it currently has no replica. Not
 * thread-safe.
 */
public final class Promises {

  /** A fact that must survive a restart. */
  public sealed interface Fact permits Reserved, Made, Gone {}

  /** An owner that creates the chunk needs this epoch or a higher one. */
  public record Reserved(ChunkId chunk, Epoch epoch) implements Fact {}

  /** A replica is about to be created. If it is missing later, its files were lost. */
  public record Made(ChunkId chunk, ReplicaId replica) implements Fact {}

  /**
   * A replica was dropped, or lost. It may never be created again, and its epoch grant remains in
   * force.
   */
  public record Gone(ChunkId chunk, ReplicaId replica, Epoch promised) implements Fact {

    private static final ReplicaId NO_REPLICA =
        new ReplicaId(new NodeId(new RingPosition(0, 0)), 0, -1);

    /**
     * Returns the fact that a chunk is retired, so that the records of its replicas can be
     * discarded.
     */
    public static Gone forRetired(ChunkId chunk) {
      return new Gone(chunk, NO_REPLICA, Epoch.NONE);
    }

    private boolean isForRetired() {
      return replica.equals(NO_REPLICA);
    }
  }

  /** Maximum number of reservations. A creation finishes long before this many others start. */
  private static final int MAX_RESERVATIONS = 10_000;

  private final Map<ChunkId, Set<ReplicaId>> gone = new HashMap<>();

  private final Map<ChunkId, ReplicaId> created = new HashMap<>();

  /** The highest epochs that the dropped replicas had granted. */
  private final Map<ChunkId, Epoch> floors = new HashMap<>();

  private final Map<ChunkId, Epoch> reservations =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<ChunkId, Epoch> eldest) {
          return size() > MAX_RESERVATIONS;
        }
      };

  public void apply(Fact fact) {
    if (fact instanceof Reserved reserved) {
      Epoch before = reservations.remove(reserved.chunk());
      reservations.put(
          reserved.chunk(), before == null ? reserved.epoch() : higher(before, reserved.epoch()));
    } else if (fact instanceof Made fresh) {
      created.put(fresh.chunk(), fresh.replica());
    } else if (fact instanceof Gone dropped && dropped.isForRetired()) {
      gone.remove(dropped.chunk());
      floors.remove(dropped.chunk());
    } else if (fact instanceof Gone dropped) {
      created.remove(dropped.chunk(), dropped.replica());
      gone.computeIfAbsent(dropped.chunk(), none -> new HashSet<>()).add(dropped.replica());
      floors.merge(dropped.chunk(), dropped.promised(), Promises::higher);
    }
  }

  private static Epoch higher(Epoch one, Epoch other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  /** Returns the lowest epoch that may create a replica of the chunk here. */
  public Epoch floorOf(ChunkId chunk) {
    return higher(
        reservations.getOrDefault(chunk, Epoch.NONE), floors.getOrDefault(chunk, Epoch.NONE));
  }

  /**
   * Returns the refusal of a claim; empty if there is no reason to refuse it.
   *
   * @param store id of this store
   * @param hasReplica whether the store has a replica of the chunk, whose own epoch grants take
   *     precedence
   */
  public Optional<ClaimReply> refusal(Claim claim, long store, boolean hasReplica) {
    ChunkId chunk = claim.info().id();
    Epoch floor = floorOf(chunk);
    if (claim.replica().store() != store || isGone(chunk, claim.replica())) {
      return Optional.of(new ReplicaGone(claim.epoch()));
    }
    return hasReplica || claim.epoch().compareTo(floor) >= 0
        ? Optional.empty()
        : Optional.of(new ClaimRefused(claim.epoch(), floor));
  }

  /** Whether replicas of a chunk were dropped or lost here, as far as it is remembered. */
  public boolean hadReplica(ChunkId chunk) {
    return gone.containsKey(chunk);
  }

  public boolean isGone(ChunkId chunk, ReplicaId replica) {
    return gone.getOrDefault(chunk, Set.of()).contains(replica);
  }

  /** Returns the replica that an owner may create here: the first one that is not gone. */
  public ReplicaId creatable(ChunkId chunk, NodeId node, long store) {
    long number = 0;
    while (isGone(chunk, new ReplicaId(node, store, number))) {
      number++;
    }
    return new ReplicaId(node, store, number);
  }

  /** Returns the replica of a chunk that was created here and not dropped since. */
  public Optional<ReplicaId> createdFor(ChunkId chunk) {
    return Optional.ofNullable(created.get(chunk));
  }

  /**
   * Drops the reservation of a chunk that has a replica here now, whose own epoch grants take
   * precedence.
   */
  public void releaseReservation(ChunkId chunk) {
    reservations.remove(chunk);
  }

  public List<Fact> facts() {
    List<Fact> facts = new ArrayList<>();
    reservations.forEach((chunk, epoch) -> facts.add(new Reserved(chunk, epoch)));
    created.forEach((chunk, replica) -> facts.add(new Made(chunk, replica)));
    gone.forEach(
        (chunk, replicas) ->
            replicas.forEach(replica -> facts.add(new Gone(chunk, replica, floors.get(chunk)))));
    return facts;
  }
}
