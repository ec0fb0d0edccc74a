package dev.ringo.metadata;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.DomainRecord.AddChunk;
import dev.ringo.metadata.log.ProposalOutcome;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.retention.Decision;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Records the chunks that have replicas but are not in the metadata log, as after a recovery. Keeps
 * one record for each domain, and retries it until the log decides. Thread-safe.
 */
final class ChunkPublisher {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration BACKOFF = Duration.ofMillis(100);
  private static final int MAX_IN_FLIGHT = 64;

  private final ActorSystem<?> system;
  private final NodeRpc rpc;
  private final MetadataLog log;
  private final Map<DomainName, AddChunk> pending = new ConcurrentHashMap<>();
  private final AtomicBoolean isBusy = new AtomicBoolean();

  ChunkPublisher(ActorSystem<?> system, MetadataLog log, NodeRpc rpc) {
    this.rpc = rpc;
    this.system = system;
    this.log = log;
  }

  static boolean isDecided(ProposalOutcome outcome) {
    return outcome == ProposalOutcome.APPLIED || outcome == ProposalOutcome.REJECTED;
  }

  void add(AddChunk record) {
    if (isNeeded(record)) {
      pending.merge(
          record.domain(),
          record,
          (one, other) -> one.chunk().number() > other.chunk().number() ? one : other);
      schedule();
    }
  }

  private boolean isNeeded(AddChunk record) {
    return record.check(log.image()) == Decision.DONE;
  }

  private void schedule() {
    if (!pending.isEmpty()
        && !system.whenTerminated().isCompleted()
        && isBusy.compareAndSet(false, true)) {
      rpc.after(BACKOFF, this::proposeSome)
          .thenRun(
              () -> {
                isBusy.set(false);
                schedule();
              });
    }
  }

  private CompletionStage<Void> proposeSome() {
    return CompletableFuture.allOf(
        pending.values().stream()
            .limit(MAX_IN_FLIGHT)
            .map(this::propose)
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<?> propose(AddChunk record) {
    return (isNeeded(record)
            ? log.propose(record, TIMEOUT)
            : completedFuture(ProposalOutcome.REJECTED))
        .thenAccept(
            outcome -> {
              if (isDecided(outcome)) {
                pending.remove(record.domain(), record);
              }
            })
        .toCompletableFuture();
  }
}
