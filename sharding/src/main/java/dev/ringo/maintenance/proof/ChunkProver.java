package dev.ringo.maintenance.proof;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.job.Jobs;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.ChunkStates;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.proof.ChunkRoot;
import dev.ringo.proof.MerkleTree;
import dev.ringo.proof.ProvenEntry;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.ControlMessage;
import dev.ringo.storage.log.HashTree;
import dev.ringo.storage.log.LeafHashes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The actor that proves the contents of one node's replicas. The first proof of a chunk reads all
 * of it, later ones only the new entries. Keeps 32 bytes per 1,024 entries of the chunks that it
 * proved last.
 */
final class ChunkProver {

  /** The name of the actor, the same on every node. */
  static final String NAME = "ringo-prover";

  /** Maximum number of values proven per key. */
  static final int MAX_VALUES = 1000;

  /** Message overhead in bytes in addition to the proven entries: roots and addresses. */
  private static final int MESSAGE_OVERHEAD = 16 * 1024;

  /** Serialization overhead in bytes per proven entry, and per string. */
  private static final int ENTRY_OVERHEAD = 48;

  private static final int STRING_OVERHEAD = 4;

  private static final int MAX_CACHED_CHUNKS = 256;

  /** Bytes to read before yielding to another request. */
  private static final int BYTES_PER_STEP = 32 * 1024 * 1024;

  /**
   * A request for the root of a chunk.
   *
   * @param minCommitted index up to which the replica must know its log to be committed
   * @param isClosed whether only a closed replica may answer
   * @param earlier the earlier log size for a consistency proof; 0 for none
   * @param key the key whose values are to be proven; empty for none
   * @param metadataOffset the offset of the metadata log whose erasures the node must know
   */
  record Prove(
      ChunkId chunk,
      long minCommitted,
      boolean isClosed,
      long earlier,
      byte[] key,
      long metadataOffset,
      ActorRef<Proven> replyTo)
      implements ControlMessage {}

  /**
   * A proof.
   *
   * @param created the domain's creation id
   * @param entries in the chunk, up to its seal; 0 if the node cannot answer now
   * @param earlierRoot the root over the earlier entries; empty for none
   * @param isTruncated whether the chunk has more values of the key
   */
  record Proven(
      long created,
      long entries,
      byte[] root,
      byte[] earlierRoot,
      List<byte[]> consistency,
      List<ProvenEntry> values,
      boolean isTruncated)
      implements ControlMessage {

    private static final byte[] EMPTY = {};
    private static final Proven NONE = new Proven(0, 0, EMPTY, EMPTY, List.of(), List.of(), false);

    ChunkRoot root(long chunk, String before) {
      return ChunkRoot.of(chunk, entries, root, before);
    }
  }

  private record CachedHashes(ReplicaId replica, LeafHashes leaves) {}

  private final ActorRef<Prove> self;
  private final LocalReplicaInventory replicas;
  private final ErasedKeys erased;
  private final ChunkStates states;
  private final MetadataLog metadata;

  /** Maximum bytes of proven entries in a reply, which must fit into one message. */
  private final long maxBytes;

  /** Evicts strictly by recency, so that a chunk stays cached between the steps that read it. */
  private final Map<ChunkId, CachedHashes> cache = new LinkedHashMap<>(16, 0.75f, true);

  private ChunkProver(
      ActorSystem<?> system,
      MetadataLog log,
      Catalog catalog,
      LocalReplicaInventory local,
      ActorContext<Prove> context) {
    self = context.getSelf();
    states = catalog.states();
    replicas = local;
    erased = local.erased();
    metadata = log;
    Config config = system.settings().config();
    maxBytes = config.getBytes("akka.remote.artery.advanced.maximum-frame-size") - MESSAGE_OVERHEAD;
  }

  static void start(
      ActorSystem<?> system, MetadataLog log, Catalog catalog, LocalReplicaInventory local) {
    system.systemActorOf(
        Behaviors.supervise(
                Behaviors.<Prove>setup(
                    context ->
                        Behaviors.receiveMessage(
                            new ChunkProver(system, log, catalog, local, context)::onProve)))
            .onFailure(SupervisorStrategy.restart()),
        NAME,
        Jobs.DISPATCHER);
  }

  private Behavior<Prove> onProve(Prove request) {
    Optional<PublishedReplica> found =
        replicas
            .replicaOf(request.chunk())
            .filter(replica -> !replica.info().isTable() && mayAnswer(replica, request))
            .filter(replica -> replica.committed() >= request.minCommitted())
            .filter(replica -> metadata.offset() >= request.metadataOffset())
            // Until its damage is repaired, each attempt would read the whole replica in vain.
            .filter(replica -> !replica.stored().isDamaged());
    if (found.isEmpty()) {
      request.replyTo().tell(Proven.NONE);
      return Behaviors.same();
    }
    PublishedReplica replica = found.get();
    long entries = replica.permanentEntries();
    try {

      if (request.key().length > 0
          && replica.stored().entriesOf(request.key(), entries, 1).isEmpty()) {
        // A chunk without the key need not be hashed.
        request
            .replyTo()
            .tell(
                new Proven(
                    replica.info().creation(),
                    entries,
                    Proven.EMPTY,
                    Proven.EMPTY,
                    List.of(),
                    List.of(),
                    false));
        return Behaviors.same();
      }
      LeafHashes leaves = leavesOf(replica);
      long last = entries / HashTree.LEAF * HashTree.LEAF;
      if (leaves.next() <= last) {
        leaves.read(replica.stored(), last, BYTES_PER_STEP, batch -> {});
      }
      if (leaves.next() <= last) {
        self.tell(request);
      } else {
        request
            .replyTo()
            .tell(prove(request, replica, entries, leaves.hashes(replica.stored(), entries)));
      }
    } catch (DamagedEntryException e) {
      // The replica is re-read after the entry has been repaired.
      cache.remove(request.chunk());
      request.replyTo().tell(Proven.NONE);
    }
    return Behaviors.same();
  }

  private boolean mayAnswer(PublishedReplica replica, Prove request) {
    return replica.canServeWithoutOwner(states) && (replica.isClosed() || !request.isClosed());
  }

  private LeafHashes leavesOf(PublishedReplica replica) {
    if (cache.size() == MAX_CACHED_CHUNKS && !cache.containsKey(replica.info().id())) {
      cache.remove(cache.keySet().iterator().next());
    }
    return cache
        .compute(
            replica.info().id(),
            (chunk, known) ->
                known != null && known.replica().equals(replica.replica())
                    ? known
                    : new CachedHashes(replica.replica(), new LeafHashes()))
        .leaves();
  }

  private Proven prove(
      Prove request, PublishedReplica replica, long entries, MerkleTree.Hashes hashes) {
    boolean hasGrown = request.earlier() > 0 && request.earlier() <= entries;
    List<ProvenEntry> values = new ArrayList<>();
    boolean isTruncated =
        request.key().length > 0 && !addValues(values, request.key(), replica, entries, hashes);
    return new Proven(
        replica.info().creation(),
        entries,
        hashes.over(0, entries),
        hasGrown ? hashes.over(0, request.earlier()) : Proven.EMPTY,
        hasGrown ? MerkleTree.consistency(hashes, request.earlier(), entries) : List.of(),
        values,
        isTruncated);
  }

  /** Adds the first values of a key to a list, and returns whether these are all. */
  private boolean addValues(
      List<ProvenEntry> values,
      byte[] key,
      PublishedReplica replica,
      long entries,
      MerkleTree.Hashes hashes) {
    // The paths of neighbouring entries share most of their subtrees.
    Map<List<Long>, byte[]> roots = new HashMap<>();
    MerkleTree.Hashes cached =
        (from, to) -> roots.computeIfAbsent(List.of(from, to), any -> hashes.over(from, to));
    long bytes = 0;
    Map<Long, byte[]> first = replica.stored().entriesOf(key, entries, MAX_VALUES + 1);
    for (Map.Entry<Long, byte[]> found : first.entrySet()) {
      if (!erased.without(replica.info(), List.of(found.getValue()), false).isEmpty()
          && ProvenEntry.hasContent(found.getValue())) {
        List<byte[]> path = MerkleTree.inclusion(cached, found.getKey() - 1, entries);
        ProvenEntry value = ProvenEntry.of(found.getKey(), found.getValue(), path);
        bytes += bytesOf(value);
        if (bytes > maxBytes || values.size() == MAX_VALUES) {
          return false;
        }
        values.add(value);
      }
    }
    return first.size() <= MAX_VALUES;
  }

  /** Returns the approximate size of a proven entry as JSON, in bytes. */
  static int bytesOf(ProvenEntry value) {
    int path = value.path().stream().mapToInt(hash -> hash.length() + STRING_OVERHEAD).sum();
    return ENTRY_OVERHEAD + value.entry().length() + path;
  }
}
