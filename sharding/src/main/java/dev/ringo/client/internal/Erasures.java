package dev.ringo.client.internal;

import dev.ringo.client.EraseResult;
import dev.ringo.client.ErasureReport;
import dev.ringo.client.NodeReport;
import dev.ringo.client.RulesResult;
import dev.ringo.client.Scan;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.ScanResult;
import dev.ringo.client.Value;
import dev.ringo.client.ValuesResult;
import akka.stream.javadsl.Sink;
import dev.ringo.retention.Decision;
import dev.ringo.client.EraseResult.Erased;
import dev.ringo.client.EraseResult.NotErased;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.maintenance.erasure.ErasedKey;
import dev.ringo.maintenance.erasure.Eraser;
import dev.ringo.format.file.Erasure;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure;
import dev.ringo.client.GetOptions;
import dev.ringo.client.ReadException;
import dev.ringo.ring.DomainName;
import dev.ringo.client.Table;
import dev.ringo.client.TableItem;
import dev.ringo.client.UpdateResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The erasures of keys: decides them, and reports the progress of the nodes. */
record Erasures(StatusClient client) {

  private static final Duration ASK_AGAIN = Duration.ofMillis(100);
  private static final Duration ANSWER = Duration.ofSeconds(2);
  private static final int PAGE = 1000;

  /** The number of a key's values, and the newest second in their ids. */
  private record Existing(long values, long newestSecond) {}

  /**
   * The count of a key's values.
   *
   * @param endNanos the time from which on only values that are later than now are looked for
   * @param deadlineNanos the end of the whole erasure
   */
  private record Count(DomainName domain, byte[] key, long endNanos, long deadlineNanos) {}

  /** Erases a key, and waits until all reachable nodes are done, or until the timeout. */
  CompletionStage<EraseResult> erase(DomainName domain, byte[] key, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    return client
        .changeRules(domain, List.of(), left(deadline))
        .thenCompose(
            rules -> {
              checkLocks((RulesResult.Found) FailedResult.succeeded(rules), key);
              Duration half = left(deadline).dividedBy(2);
              Count count = new Count(domain, key, deadline - half.toNanos(), deadline);
              return existing(
                  count, client.get(domain, key, GetOptions.within(half)), new Existing(0, 0));
            })
        .thenCompose(
            values ->
                client
                    .newestChunk(domain, left(deadline))
                    .thenCompose(
                        newest ->
                            withUnindexed(newest, key, values, deadline)
                                .thenCompose(all -> decideAll(newest, key, all, deadline)))
                    .thenCompose(erasure -> await(erasure, deadline))
                    .<EraseResult>thenApply(report -> new Erased(report, values.values())))
        .exceptionally(failed -> new NotErased(ReadException.failureOf(failed)));
  }

  private static void checkLocks(RulesResult.Found found, byte[] key) {
    Decision allowed = found.rules().removal(Optional.of(key), found.now());
    if (allowed != Decision.DONE) {
      throw new ReadException(Refusals.of(allowed, found.rules(), Optional.of(key)));
    }
  }

  static Duration left(long deadlineNanos) {
    return Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
  }

  /**
   * Counts the values that can be read, and finds their newest second, which may be later than now.
   * Values that cannot be read are erased up to now.
   */
  private CompletionStage<Existing> existing(
      Count count, CompletionStage<ValuesResult<Value>> page, Existing before) {
    // Local copies in memory answer at once, and each of their pages would deepen the stack.
    return page.thenComposeAsync(
        result -> {
          if (result instanceof ValuesResult.Failed<Value> failed && areAway(failed.failure())) {
            return CompletableFuture.completedFuture(before);
          }
          ValuesResult.Found<Value> found =
              (ValuesResult.Found<Value>) FailedResult.succeeded(result);
          long newest =
              found.values().stream().mapToLong(value -> value.entry().seconds()).max().orElse(0);
          Existing all =
              new Existing(
                  before.values() + found.values().size(), Math.max(before.newestSecond(), newest));
          if (found.more().isEmpty()) {
            return CompletableFuture.completedFuture(all);
          } else if (System.nanoTime() - count.endNanos() < 0) {
            return existing(count, client.next(found.more().get()), all);
          }
          Instant later = Instant.ofEpochSecond(Math.max(now(), all.newestSecond()) + 1);
          GetOptions options = GetOptions.within(left(count.deadlineNanos())).since(later);
          // These copies have just answered, so a timeout must not count as their absence.
          return existing(
              count,
              client.get(count.domain(), count.key(), options).thenApply(FailedResult::succeeded),
              all);
        },
        client.system.executionContext());
  }

  /** Gets find nothing in a domain without an index, so its entries from now on are scanned. */
  private CompletionStage<Existing> withUnindexed(
      ChunkInfo chunk, byte[] key, Existing found, long deadline) {
    if (!chunk.noindex()) {
      return CompletableFuture.completedFuture(found);
    }
    long halfway = deadline - left(deadline).toNanos() / 2;
    return newestSecond(chunk.domain(), key, Scan.of(ScanCursor.START), now(), halfway)
        .thenApply(second -> new Existing(found.values(), second));
  }

  /**
   * Returns the newest second in the ids of a key's values that can be read, at least {@code
   * least}.
   */
  private CompletionStage<Long> newestSecond(
      DomainName kept, byte[] key, Scan scan, long least, long deadline) {
    GetOptions later = GetOptions.within(left(deadline)).since(Instant.ofEpochSecond(least + 1));
    return client
        .entries(kept, scan, PAGE, later)
        .thenComposeAsync(
            result -> {
              if (result instanceof ScanResult.ScanFailed failed && areAway(failed.failure())) {
                return CompletableFuture.completedFuture(least);
              }
              ScanResult.Page page = (ScanResult.Page) FailedResult.succeeded(result);
              long newest =
                  page.entries().stream()
                      .filter(entry -> Arrays.equals(entry.key(), key))
                      .mapToLong(entry -> entry.value().entry().seconds())
                      .reduce(least, Math::max);
              return page.more()
                  .map(rest -> newestSecond(kept, key, rest, newest, deadline))
                  .orElse(CompletableFuture.completedFuture(newest));
            },
            client.system.executionContext());
  }

  private long now() {
    return ClusterClock.get(client.system).now().getEpochSecond();
  }

  private static boolean areAway(Failure failure) {
    return switch (failure.reason()) {
      case TIMEOUT, UNAVAILABLE, DAMAGED -> true;
      default -> false;
    };
  }

  /**
   * Decides the erasure for each creation of the domain: parts of the cluster that were cut off
   * from each other may both have created it. Returns the last decision, which each node completes
   * last.
   */
  private CompletionStage<TableItem<String, ErasedKey>> decideAll(
      ChunkInfo newest, byte[] key, Existing values, long deadline) {
    return client
        .copiesOf(newest.domain(), ANSWER)
        .thenCompose(
            copies -> {
              Map<Long, ChunkInfo> others = new HashMap<>();
              copies.forEach(
                  copy -> others.put(copy.state().info().creation(), copy.state().info()));
              others.remove(newest.creation());
              CompletionStage<TableItem<String, ErasedKey>> last =
                  CompletableFuture.completedFuture(null);
              for (ChunkInfo other : others.values()) {
                last = last.thenCompose(before -> decide(other, key, values, deadline));
              }
              return last.thenCompose(before -> decide(newest, key, values, deadline));
            });
  }

  private CompletionStage<TableItem<String, ErasedKey>> decide(
      ChunkInfo chunk, byte[] key, Existing values, long deadline) {
    long now = now();
    String domain = chunk.domain().latin1();
    ErasedKey fresh = new ErasedKey(domain, Math.max(now, values.newestSecond()), now);
    String hash = Erasure.hash(chunk.creation(), key);
    Table<String, ErasedKey> table = Eraser.table(client).withWriteTimeout(left(deadline));
    return table
        .create(Eraser.options(left(deadline)))
        .thenCompose(
            created -> {
              FailedResult.succeeded(created);
              return table.update(hash, fresh, fresh::with);
            })
        .thenApply(
            updated -> {
              UpdateResult.Updated<ErasedKey> decided =
                  (UpdateResult.Updated<ErasedKey>) FailedResult.succeeded(updated);
              return new TableItem<>(hash, decided.version(), decided.value());
            });
  }

  private CompletionStage<ErasureReport> await(
      TableItem<String, ErasedKey> erasure, long deadline) {
    return client
        .erasureProgress(ANSWER)
        .thenCompose(
            reports -> {
              ErasureReport report = report(erasure, reports);
              // A question that a node misses must not end after the deadline.
              boolean mayWait = left(deadline).compareTo(ANSWER.plus(ASK_AGAIN)) > 0;
              boolean awaitsSlow = mayWait && reports.stream().anyMatch(this::isSlow);
              return (report.working().isEmpty() && !awaitsSlow)
                      || deadline - System.nanoTime() <= 0
                  ? CompletableFuture.completedFuture(report)
                  : client.view.after(ASK_AGAIN, () -> await(erasure, deadline));
            });
  }

  /** Whether a node gave no report, although its heartbeats arrive. */
  private boolean isSlow(NodeReport<Eraser.Progress> node) {
    return node.report().isEmpty()
        && client.view.membership().reachable().contains(node.node().id());
  }

  private ErasureReport report(
      TableItem<String, ErasedKey> erasure, List<NodeReport<Eraser.Progress>> reports) {
    long version = erasure.version();
    return new ErasureReport(
        erasure.key(),
        new DomainName(erasure.value().domain()),
        Instant.ofEpochSecond(erasure.value().time()),
        Instant.ofEpochSecond(erasure.value().upTo()),
        answering(reports, progress -> progress.done() >= version),
        answering(reports, progress -> progress.done() < version),
        Stream.concat(
                reports.stream()
                    .filter(node -> node.report().isEmpty())
                    .map(node -> node.node().toString()),
                client.view.missing().stream())
            .distinct()
            .sorted()
            .toList());
  }

  private static List<String> answering(
      List<NodeReport<Eraser.Progress>> reports, Predicate<Eraser.Progress> isWanted) {
    return reports.stream()
        .filter(node -> node.report().filter(isWanted).isPresent())
        .map(node -> node.node().toString())
        .toList();
  }

  /** Returns all erasures, the newest first, or fails with a {@link ReadException}. */
  CompletionStage<List<ErasureReport>> list(Duration timeout) {
    return client
        .erasureProgress(ANSWER)
        .thenCompose(reports -> list(reports, timeout))
        .exceptionally(
            failed -> {
              Failure failure = ReadException.failureOf(failed);
              if (failure.reason() == Failure.Reason.NO_SUCH_DOMAIN) {
                // The first erasure creates the table.
                return List.of();
              }
              throw new ReadException(failure);
            });
  }

  private CompletionStage<List<ErasureReport>> list(
      List<NodeReport<Eraser.Progress>> reports, Duration timeout) {
    return Eraser.table(client)
        .withGets(GetOptions.within(timeout))
        .entries()
        .runWith(Sink.seq(), client.system)
        .thenApply(
            all ->
                all.stream()
                    .sorted(
                        Comparator.comparingLong(TableItem<String, ErasedKey>::version).reversed())
                    .map(erasure -> report(erasure, reports))
                    .toList());
  }
}
