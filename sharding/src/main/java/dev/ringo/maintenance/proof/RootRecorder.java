package dev.ringo.maintenance.proof;

import akka.actor.typed.ActorSystem;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterView;
import dev.ringo.replica.BackgroundTask;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The task that records the roots of closed chunks, each on the node that owns the chunk on the
 * ring. A root contains that of the previous chunk, which another node may have to record first.
 */
public final class RootRecorder {

  private static final Logger LOG = LoggerFactory.getLogger(RootRecorder.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final LocalReplicaInventory replicas;
  private final Catalog catalog;
  private final ClusterView view;
  private final ClosedRoots roots;
  private final NodeId self;

  /** The chunks whose roots are recorded, as long as this node has a replica. */
  private final Map<ChunkId, ChunkInfo> recorded = new HashMap<>();

  /** The table that has these roots. */
  private DomainName table = BuiltInTables.ROOTS;

  private RootRecorder(ActorSystem<?> system) {
    replicas = LocalReplicaInventory.get(system);
    catalog = Catalog.get(system);
    view = ClusterView.get(system);
    roots = new ClosedRoots(system);
    self = view.self().orElseThrow().id();
  }

  /** Starts the prover and the root recorder of a storage node. */
  public static void start(ActorSystem<?> system) {
    ChunkProver.start(system);
    BackgroundTask.repeat(
        system, "ringo-root-recorder", CHECK_INTERVAL, new RootRecorder(system)::check);
  }

  /** Records the roots that can be recorded now. Blocks its thread. */
  private void check() {
    if (!catalog.current(BuiltInTables.ROOTS).equals(table)) {
      table = catalog.current(BuiltInTables.ROOTS);
      recorded.clear();
    }
    recorded.values().removeIf(this::isDropped);
    Ring ring = view.membership().ring();
    replicas.after(Optional.empty()).stream()
        .filter(replica -> replica.isClosed() && !replica.info().isTable())
        .map(PublishedReplica::info)
        .filter(chunk -> !recorded.containsKey(chunk.id()) && !ring.isEmpty())
        .filter(chunk -> ring.ownerOf(chunk.id().shard()).equals(self))
        .sorted(Comparator.comparingLong(ChunkInfo::number))
        .filter(this::tryRecord)
        .forEach(chunk -> recorded.put(chunk.id(), chunk));
  }

  /**
   * Whether the local replica of a chunk is gone. If so, first removes the roots that are no longer
   * needed.
   */
  private boolean isDropped(ChunkInfo chunk) {
    if (replicas.replicaOf(chunk.id()).isPresent()) {
      return false;
    }
    try {
      if (catalog.isRemoved(chunk)) {
        removeRootsBefore(chunk);
      }
      return true;
    } catch (CompletionException e) {
      LOG.debug("Cannot remove the roots before {} yet: {}", chunk.id(), e.toString());
      return false;
    }
  }

  /** Records the root of a chunk; returns false if that is not possible yet. */
  private boolean tryRecord(ChunkInfo chunk) {
    String created = Proofs.formatCreation(chunk.creation());
    try {
      if (await(roots.find(created, chunk.number(), TIMEOUT)).isPresent()) {
        return true;
      }
      Optional<String> previousHash =
          await(
              Proofs.previousHash(
                  roots, catalog, chunk.domain(), created, chunk.number(), TIMEOUT));
      Optional<ChunkProver.Proven> proven =
          previousHash.flatMap(known -> prove(chunk.id())).filter(found -> found.entries() > 0);
      if (proven.isPresent()) {
        await(roots.add(created, proven.get().root(chunk.number(), previousHash.get()), TIMEOUT));
      }
      return proven.isPresent();
    } catch (CompletionException e) {
      LOG.debug("Cannot record the root of {} yet: {}", chunk.id(), e.toString());
      return false;
    }
  }

  /** Removes the roots before an expired chunk to which no existing chunk is chained. */
  private void removeRootsBefore(ChunkInfo removed) {
    String created = Proofs.formatCreation(removed.creation());
    long oldest =
        catalog.policy(removed.domain()).live(0, Long.MAX_VALUE).findFirst().orElse(Long.MAX_VALUE);
    long to =
        catalog.isDeleted(removed.domain())
            ? removed.number() + 1
            : Math.min(removed.number(), oldest - 1);
    // Removes the oldest first, so that an interrupted removal can be resumed.
    long from = to;
    while (from > 0 && await(roots.find(created, from - 1, TIMEOUT)).isPresent()) {
      from--;
    }
    for (long chunk = from; chunk < to; chunk++) {
      await(roots.remove(created, chunk, TIMEOUT));
    }
  }

  private Optional<ChunkProver.Proven> prove(ChunkId chunk) {
    return view.<ChunkProver.Prove, ChunkProver.Proven>await(
        self,
        ChunkProver.NAME,
        replyTo -> new ChunkProver.Prove(chunk, 0, true, 0, new byte[0], replyTo),
        TIMEOUT);
  }

  private static <T> T await(CompletionStage<T> result) {
    // The actor system may have terminated, which cancels its timers.
    return result.toCompletableFuture().orTimeout(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }
}
