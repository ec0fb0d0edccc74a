package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorSystem;
import dev.ringo.job.Job;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Step;
import dev.ringo.maintenance.compaction.ReplicaRewrite;
import dev.ringo.maintenance.erasure.ReplicaActors;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** What the jobs that find and repair damage share on a node. */
record RepairContext(
    ClusterView view, NodeRpc rpc, Catalog catalog, ReplicaActors actors, ScrubFindings findings) {

  ActorSystem<?> system() {
    return actors.system();
  }

  LocalReplicaInventory local() {
    return actors.local();
  }

  StoreHealth health() {
    return local().health();
  }

  /** Returns this node's replica of a domain's chunk; empty for a table's partition. */
  Optional<PublishedReplica> replicaOf(ChunkId chunk) {
    return Optional.ofNullable(local().ofDomains().get(chunk));
  }

  /** Starts a job on chunks, which is woken when the replica of a selected chunk changes. */
  void start(String name, JobQueue<ChunkId> queue, Predicate<ChunkId> hasWork, Job<ChunkId> job) {
    local()
        .subscribe(
            chunk -> {
              if (hasWork.test(chunk) || queue.hasFailed(chunk)) {
                queue.add(chunk);
              }
            });
    local()
        .jobs()
        .start(
            name,
            queue,
            new Job<>() {
              @Override
              public Step step(ChunkId chunk) throws IOException {
                return job.step(chunk);
              }

              @Override
              public String describe(ChunkId chunk) {
                return RepairContext.this.describe(chunk);
              }
            });
  }

  /** Names a chunk for operators. */
  String describe(ChunkId chunk) {
    return catalog
        .states()
        .find(chunk)
        .map(it -> "chunk " + it.info().number() + " of " + it.info().domain().baseName())
        .orElse(chunk.toString());
  }

  /** Has a chunk sealed, as only a closed replica can be rewritten. Its closing wakes the job. */
  Step awaitSeal(ChunkId chunk) {
    if (!local().isSealRequested(chunk)) {
      local().requestSeal(chunk);
    }
    return Step.blocked("its chunk has not been sealed yet");
  }

  /** Returns the other replicas of a chunk that this node can reach. */
  Set<ReplicaId> peersOf(PublishedReplica replica) {
    return replica.reachablePeers(catalog.states(), view.membership());
  }

  /** Returns an entry from another replica, or its placeholder if it is erased. Blocks. */
  Optional<Batch> fetch(PublishedReplica replica, long index) {
    return peersOf(replica).stream()
        .flatMap(it -> ReplicaComparison.fetch(rpc, it, replica.info().id(), index, index).stream())
        .flatMap(batches -> local().erased().without(replica.info(), batches).stream())
        .filter(it -> it.first() == index && it.epoch().equals(replica.log().epochAt(index)))
        .findFirst();
  }

  /** Replaces the damaged file of a closed replica. Blocks. */
  void rewrite(PublishedReplica replica, ReplicaRewrite.Repairs repairs) throws IOException {
    if (!ReplicaRewrite.repair(actors, replica, repairs)) {
      throw new IOException("the new file was not installed");
    }
    health().markIntact(replica.info().id());
    findings.setSpans(replica, List.of());
    health().repaired();
    system().log().info("Rewrote the damaged file of {}", replica.info().id());
  }
}
