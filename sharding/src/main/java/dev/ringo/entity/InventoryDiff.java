package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import dev.ringo.rpc.ControlMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the replicas in which two nodes differ, from their published states. A node sends 16 bytes
 * per replica, and the other one replies with the differences only.
 */
final class InventoryDiff {

  /** The name of the actor that replies, the same on every node. */
  static final String NAME = "ringo-inventory-diff";

  static final int MAX_FINGERPRINTS = 4096;
  static final int MAX_DIFFERENCES = 250;

  /** The odd multiplier of Fibonacci hashing. */
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  /**
   * A node's replicas in a range of chunk ids.
   *
   * @param after exclusive start of the range; empty for none
   * @param through inclusive end of the range; empty for none
   * @param fingerprints for each replica, 8 bytes of its chunk id and a hash of its state
   */
  record Page(
      NodeId node,
      long store,
      Optional<ChunkId> after,
      Optional<ChunkId> through,
      byte[] fingerprints) {}

  record Compare(Page page, ActorRef<Differences> replyTo) implements ControlMessage {}

  /** A replica of the replying node, with the last index of its log. */
  record RemoteReplica(ChunkInfo info, ReplicaSetAt replicaSet, long last) {

    /** Whether the replica set has a member in a store. */
    boolean lists(NodeId node, long store) {
      return replicaSet.replicas().members().stream()
          .anyMatch(member -> member.node().equals(node) && member.store() == store);
    }

    /** Whether a store's replica is older than this one, or is missing although it is listed. */
    boolean isAheadOf(Optional<PublishedReplica> replica, NodeId node, long store) {
      if (replica.isEmpty()) {
        return lists(node, store);
      }
      int order = replicaSet.compareTo(replica.get().replicaSetAt());
      return order > 0 || (order == 0 && replica.get().log().last() < last);
    }
  }

  /**
   * The replicas that the requester has in another state, or lacks although it should have them.
   *
   * @param continueAfter where the next page starts; empty after the last
   */
  record Differences(List<RemoteReplica> replicas, Optional<ChunkId> continueAfter)
      implements ControlMessage {}

  private InventoryDiff() {}

  /** Returns the first page of the replicas after a chunk, which are in the order of their ids. */
  static Page page(
      NodeId node, long store, Optional<ChunkId> after, Iterable<PublishedReplica> replicas) {
    ByteBuffer bytes = ByteBuffer.allocate(MAX_FINGERPRINTS * 2 * Long.BYTES);
    for (PublishedReplica replica : replicas) {
      ChunkId chunk = replica.info().id();
      bytes.putLong(chunk.position().low()).putLong(fingerprint(replica));
      if (!bytes.hasRemaining()) {
        return new Page(node, store, after, Optional.of(chunk), bytes.array());
      }
    }
    return new Page(
        node, store, after, Optional.empty(), Arrays.copyOf(bytes.array(), bytes.position()));
  }

  /** Returns a page to which a node replies with its replica of a chunk, whatever its state. */
  static Page probe(NodeId node, ChunkId chunk) {
    RingPosition position = chunk.position();
    ChunkId before = new ChunkId(new RingPosition(position.high(), position.low() - 1));
    byte[] blankFingerprint = ByteBuffer.allocate(2 * Long.BYTES).putLong(position.low()).array();
    return new Page(node, 0, Optional.of(before), Optional.of(chunk), blankFingerprint);
  }

  /** Compares a page with the replicas after its start, which are in the order of their ids. */
  static Differences compare(Page page, Iterable<PublishedReplica> replicas) {
    Map<Long, Long> fingerprints = new HashMap<>();
    for (ByteBuffer bytes = ByteBuffer.wrap(page.fingerprints()); bytes.hasRemaining(); ) {
      fingerprints.put(bytes.getLong(), bytes.getLong());
    }
    List<RemoteReplica> differences = new ArrayList<>();
    for (PublishedReplica replica : replicas) {
      ChunkId chunk = replica.info().id();
      if (page.through().filter(last -> chunk.compareTo(last) > 0).isPresent()) {
        break;
      }
      Long theirs = fingerprints.get(chunk.position().low());
      RemoteReplica ours =
          new RemoteReplica(replica.info(), replica.replicaSetAt(), replica.log().last());
      if (theirs == null ? ours.lists(page.node(), page.store()) : theirs != fingerprint(replica)) {
        differences.add(ours);
      }
      if (differences.size() == MAX_DIFFERENCES) {
        return new Differences(differences, Optional.of(chunk));
      }
    }
    return new Differences(differences, page.through());
  }

  /** Hashes the log's length and the position of its replica set, which identifies that set. */
  private static long fingerprint(PublishedReplica replica) {
    LogPosition set = replica.replicaSetAt().position();
    long hash = set.epoch().claimant();
    hash = hash * MULTIPLIER + set.epoch().number();
    hash = hash * MULTIPLIER + set.index();
    return hash * MULTIPLIER + replica.log().last();
  }
}
