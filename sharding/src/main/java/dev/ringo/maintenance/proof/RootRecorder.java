package dev.ringo.maintenance.proof;

import akka.actor.typed.ActorSystem;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Step;
import dev.ringo.maintenance.RequestingJob;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.proof.ChunkRoot;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The job that extends a domain's {@link RootChain} when a chunk that this node owns on the ring is
 * closed, and removes roots when such a chunk is dropped. A recorded root implies those before it,
 * so a restart costs one table read per domain with closed chunks.
 */
public final class RootRecorder implements RequestingJob<RootRecorder.Task> {

  /** One extension of a chain serves all chunks that close within this time. */
  private static final Duration DELAY = Duration.ofSeconds(1);

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** An item of the job. */
  sealed interface Task {}

  /** A chunk whose replica or state has changed. */
  private record Examine(ChunkId chunk) implements Task {}

  /** A chunk whose recorded root may be outdated. */
  private record Verify(ChunkInfo chunk) implements Task {}

  private record Extend(DomainName domain) implements Task {}

  private enum Change implements Task {
    /** The ring, or the table of roots, may have changed. */
    CLUSTER,
    ALL_CHUNKS
  }

  private final ActorSystem<?> system;
  private final Provers provers;
  private final LocalReplicaInventory replicas;
  private final Catalog catalog;
  private final ClusterView view;
  private final ClosedRoots roots;
  private final NodeId self;

  private final JobQueue<Task> queue = new JobQueue<>();
  private final PendingRoots pending =
      new PendingRoots(domain -> queue.addAfter(new Extend(domain), DELAY));

  /** The closed replicas here whose chunks had an unclean election: another log may exist. */
  private final Map<ChunkId, Recovered> recovered = new HashMap<>();

  private record Recovered(ChunkInfo chunk, ReplicaId replica) {}

  /** The table of roots and the ring's nodes at the last check. */
  private DomainName table = BuiltInTables.ROOTS;

  private Map<NodeId, String> hosts = Map.of();
  private Set<NodeId> demoted = Set.of();

  private RootRecorder(
      ActorSystem<?> system,
      ClusterView view,
      NodeRpc rpc,
      Catalog catalog,
      LocalReplicaInventory local,
      ClosedRoots roots) {
    this.system = system;
    provers = new Provers(view, rpc);
    replicas = local;
    this.catalog = catalog;
    this.view = view;
    this.roots = roots;
    self = view.self().orElseThrow().id();
  }

  /** Starts the prover and the root recorder of a storage node. */
  public static void start(
      ActorSystem<?> system,
      MetadataLog log,
      ClusterView view,
      NodeRpc rpc,
      Catalog catalog,
      LocalReplicaInventory local,
      ClosedRoots roots) {
    ChunkProver.start(system, log, catalog, local);
    RootRecorder recorder = new RootRecorder(system, view, rpc, catalog, local, roots);
    JobQueue<Task> queue = recorder.queue;
    local.subscribe(chunk -> queue.add(new Examine(chunk)));
    catalog
        .states()
        .subscribe(
            chunk -> local.replicaOf(chunk).ifPresent(any -> queue.add(new Examine(chunk))),
            () -> queue.add(Change.ALL_CHUNKS));
    catalog.subscribe(domain -> queue.add(Change.CLUSTER));
    view.onChange(() -> queue.add(Change.CLUSTER));
    queue.add(Change.CLUSTER);
    local.jobs().start("proofs", queue, recorder);
  }

  @Override
  public Step step(Task task) {
    if (task instanceof Extend extend) {
      return extend(extend.domain());
    } else if (task instanceof Verify verify) {
      return verify(verify.chunk());
    } else if (task instanceof Examine examine) {
      ChunkId chunk = examine.chunk();
      trackRecovery(chunk);
      replicas
          .replicaOf(chunk)
          .ifPresentOrElse(replica -> onPublished(chunk, replica), () -> onRemoved(chunk));
    } else {
      onChange(task == Change.ALL_CHUNKS);
    }
    return Step.DONE;
  }

  @Override
  public String describe(Task task) {
    if (task instanceof Extend extend) {
      return "domain " + extend.domain();
    } else if (task instanceof Verify verify) {
      return "chunk " + verify.chunk().number() + " of " + verify.chunk().domain();
    }
    return task instanceof Examine examine ? examine.chunk().toString() : "all chunks";
  }

  private void onChange(boolean isOfAllChunks) {
    Ring ring = view.membership().ring();
    DomainName currentTable = catalog.current(BuiltInTables.ROOTS);
    if (!currentTable.equals(table)) {
      table = currentTable;
      pending.scheduleAll();
    }
    if (isOfAllChunks || !ring.hosts().equals(hosts) || !ring.demoted().equals(demoted)) {
      demoted = ring.demoted();
      hosts = ring.hosts();
      replicas.ofDomains().keySet().forEach(chunk -> queue.add(new Examine(chunk)));
      // Returning nodes may bring the roots of their own logs.
      recovered.values().forEach(it -> queue.add(new Verify(it.chunk())));
    }
  }

  /** Has a chunk's root verified when a recovered replica is closed, and when another log wins. */
  private void trackRecovery(ChunkId id) {
    Recovered now =
        replicas
            .replicaOf(id)
            .filter(PublishedReplica::isClosed)
            .filter(
                it -> catalog.states().find(id).filter(ChunkState::mayHaveLostEntries).isPresent())
            .map(it -> new Recovered(it.info(), it.replica()))
            .orElse(null);
    Recovered before = now == null ? recovered.remove(id) : recovered.put(id, now);
    if (!Objects.equals(before, now)) {
      queue.add(new Verify(Objects.requireNonNullElse(now, before).chunk()));
    }
  }

  private Step verify(ChunkInfo chunk) {
    return catalog.isRemoved(chunk) || await(chainOf(chunk).repairFrom(chunk.number()))
        ? Step.DONE
        : Step.blocked("its replicas do not respond, or disagree on its root");
  }

  private void onPublished(ChunkId chunk, PublishedReplica replica) {
    Ring ring = view.membership().ring();
    boolean needsRoot =
        replica.isClosed()
            && !replica.info().isTable()
            && !ring.isEmpty()
            && recorderOf(chunk, ring).equals(self);
    pending.onPublished(chunk, replica.info(), needsRoot);
  }

  /**
   * Returns the owner's node, or if that has no replica, the first node on the ring that has one.
   */
  private NodeId recorderOf(ChunkId chunk, Ring ring) {
    NodeId owner = ring.ownerOf(chunk.shard());
    List<NodeId> holders = catalog.states().find(chunk).map(ChunkState::nodes).orElse(List.of());
    return holders.contains(owner)
        ? owner
        : holders.stream().filter(ring.hosts()::containsKey).findFirst().orElse(owner);
  }

  private void onRemoved(ChunkId id) {
    pending.find(id).filter(catalog::isRemoved).ifPresent(this::removeRootsBefore);
    pending.onRemoved(id);
  }

  /** Records the roots up to a domain's last pending chunk. */
  private Step extend(DomainName domain) {
    Optional<ChunkInfo> last = pending.lastOf(domain).filter(it -> !catalog.isRemoved(it));
    if (last.isPresent()) {
      RootChain chain = chainOf(last.get());
      CompletionStage<Optional<ChunkRoot>> root = chain.rootOf(last.get().number());
      // A long chain takes several timeouts.
      if (await(
          root.handle(
              (found, failure) -> (failure != null || found.isEmpty()) && chain.hasAdded()))) {
        return Step.MORE;
      } else if (await(root).isEmpty()) {
        return Step.blocked(
            "a chunk up to "
                + last.get().number()
                + " has no root yet: another node is recording it, or no intact replica answers");
      }
    }
    pending.complete(domain);
    return Step.DONE;
  }

  /** Removes the roots before an expired chunk to which no existing chunk is chained. */
  private void removeRootsBefore(ChunkInfo removed) {
    // Once a domain is deleted, it is not known whether it was a standby.
    removeRootsBefore(removed, Proofs.formatCreation(removed.creation()));
    removeRootsBefore(removed, RootChain.nameOfStandby(removed.domain()));
  }

  private void removeRootsBefore(ChunkInfo removed, String created) {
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
    if (from < to && !belongToOther(created, removed.domain())) {
      for (long chunk = from; chunk < to; chunk++) {
        await(roots.remove(created, chunk, TIMEOUT));
      }
    }
  }

  /** Whoever creates a standby chooses its creation id, which may be that of another domain. */
  private boolean belongToOther(String created, DomainName domain) {
    return catalog.page(Optional.empty(), Integer.MAX_VALUE).stream()
        .anyMatch(
            it ->
                !it.domain().equals(domain)
                    && Proofs.formatCreation(it.creation()).equals(created)
                    && catalog.policy(it.domain()).bucket().standby().isEmpty());
  }

  private static <T> T await(CompletionStage<T> result) {
    // The actor system may have terminated, which cancels its timers.
    return result.toCompletableFuture().orTimeout(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private RootChain chainOf(ChunkInfo chunk) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    return new RootChain(
        system, provers, catalog, roots, chunk.domain(), chunk.creation(), deadline);
  }
}
