package dev.ringo.client.internal;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.client.EraseResult;
import dev.ringo.client.EraseResult.Erased;
import dev.ringo.client.EraseResult.NotErased;
import dev.ringo.client.ErasureReport;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure;
import dev.ringo.client.FetchResult.Present;
import dev.ringo.client.GetOptions;
import dev.ringo.client.NodeReport;
import dev.ringo.client.PolicyResult;
import dev.ringo.client.ReadException;
import dev.ringo.client.Scan;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.ScanResult;
import dev.ringo.client.TableItem;
import dev.ringo.client.UpdateResult;
import dev.ringo.client.Value;
import dev.ringo.client.ValuesResult;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.format.EntryId;
import dev.ringo.format.file.Erasure;
import dev.ringo.maintenance.erasure.ErasedKey;
import dev.ringo.maintenance.erasure.Eraser;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.NativeErasures;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Commits erasures of keys and versions, and reports their progress on the nodes. */
record Erasures(StatusClient client) {

  private static final int COMMIT_PARALLELISM = 16;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);
  private static final int PAGE_SIZE = 1000;

  /** The number of erasures in one request for progress, about 40 bytes each. */
  private static final int PROGRESS_PAGE_SIZE = 10_000;

  private static final Failure NEW_BUCKET =
      new Failure(Failure.Reason.BUSY, "the domain became a bucket during the erasure: try again");

  private static final Failure UNINDEXED =
      new Failure(
          Failure.Reason.INVALID, "a noindex domain cannot find a version: erase the whole key");

  /** A key, or only one version of it. */
  private record Target(byte[] key, Optional<EntryId> version) {
    String id(long creation) {
      return Erasure.idOf(creation, key, version);
    }
  }

  /** The number of a key's values, and the latest epoch second in their ids. */
  private record Existing(long values, long newestSecond, boolean isExact) {
    Existing asLowerBound() {
      return new Existing(values, newestSecond, false);
    }
  }

  /**
   * The parameters for counting a key's values.
   *
   * @param endNanos after this time, only values with future timestamps are searched
   * @param deadlineNanos deadline of the entire erasure
   */
  private record Count(DomainName domain, byte[] key, long endNanos, long deadlineNanos) {}

  /** Erases a key, and waits until all reachable nodes are done, or until the timeout. */
  CompletionStage<EraseResult> erase(DomainName domain, byte[] key, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    Target target = new Target(key, Optional.empty());
    return client
        .changePolicy(domain, List.of(), remaining(deadline))
        .thenCompose(
            policy -> {
              checkLocks((PolicyResult.Found) FailedResult.orThrow(policy), key);
              Duration half = remaining(deadline).dividedBy(2);
              Count count = new Count(domain, key, deadline - half.toNanos(), deadline);
              return countValues(
                  count,
                  client.get(domain, key, GetOptions.within(half).raw()),
                  new Existing(0, 0, true));
            })
        .thenCompose(
            values ->
                client
                    .newestChunk(domain, remaining(deadline))
                    .thenCompose(
                        newest ->
                            withUnindexed(newest, key, values, deadline)
                                .thenCompose(all -> commitAndAwait(newest, target, all, deadline))))
        .exceptionally(failed -> new NotErased(ReadException.failureOf(failed)));
  }

  /** Like {@link #erase}, for one version. */
  CompletionStage<EraseResult> eraseVersion(
      DomainName domain, byte[] key, EntryId version, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    Target target = new Target(key, Optional.of(version));
    return client
        .changePolicy(domain, List.of(), timeout)
        .thenAccept(policy -> checkLocks((PolicyResult.Found) FailedResult.orThrow(policy), key))
        .thenCompose(allowed -> client.newestChunk(domain, remaining(deadline)))
        .thenCompose(
            newest ->
                countVersion(newest, target, deadline)
                    .thenApply(count -> new Existing(count, version.seconds(), true))
                    .thenCompose(found -> commitAndAwait(newest, target, found, deadline)))
        .exceptionally(failed -> new NotErased(ReadException.failureOf(failed)));
  }

  /**
   * Returns 1 if a version exists, and 0 if an erasure of it does. Otherwise it fails, because an
   * erasure is recorded forever.
   */
  private CompletionStage<Integer> countVersion(ChunkInfo newest, Target target, long deadline) {
    if (newest.noindex()) {
      throw new ReadException(UNINDEXED);
    }
    EntryId version = target.version().orElseThrow();
    Failure missing =
        new Failure(Failure.Reason.NO_SUCH_VERSION, "the key has no version " + version);
    return client
        .getVersion(
            newest.domain(), target.key(), version, GetOptions.within(remaining(deadline)).raw())
        .thenApply(result -> (ValuesResult.Found<Value>) FailedResult.orThrow(result))
        .thenCompose(
            found ->
                found.values().stream().noneMatch(Erasures::hasContent)
                    ? find(target.id(newest.creation()), deadline)
                        .thenApply(
                            it -> it.map(any -> 0).orElseThrow(() -> new ReadException(missing)))
                    : CompletableFuture.completedFuture(1));
  }

  private static boolean hasContent(Value value) {
    return Attributes.of(value.metadata()).kind().hasContent();
  }

  private void checkLocks(PolicyResult.Found found, byte[] key) {
    Decision allowed = found.policy().checkRemoval(Optional.of(key), found.now());
    if (allowed == Decision.UNAVAILABLE || !client.view.reachesMajorityOfKnownNodes()) {
      throw new ReadException(
          Refusals.ofPause(client.catalog).orElse(Refusals.of(Decision.UNAVAILABLE)));
    } else if (allowed != Decision.DONE) {
      throw new ReadException(Refusals.of(allowed, found.policy(), Optional.of(key)));
    }
  }

  private CompletionStage<EraseResult> commitAndAwait(
      ChunkInfo newest, Target target, Existing found, long deadline) {
    return commitAll(newest, target, found, deadline)
        .thenCompose(erasure -> await(erasure, deadline))
        .thenCompose(
            report ->
                mayHaveBackups()
                    .thenApply(may -> new Erased(report, found.values(), found.isExact(), may)));
  }

  /** Looks for the table of backups and for the markers of pending targets. True when in doubt. */
  private CompletionStage<Boolean> mayHaveBackups() {
    DomainName table = BuiltInTables.BACKUPS;
    if (!client.view.missing().isEmpty() || client.view.known().forgetVersion() != 0) {
      return CompletableFuture.completedFuture(true);
    }
    return client
        .catalog
        .resolveName(table, REPLY_TIMEOUT)
        .thenCompose(
            name ->
                name.equals(Optional.of(table))
                    ? client
                        .domains(table.previousInOrder(), 1, REPLY_TIMEOUT)
                        .thenApply(next -> next.stream().anyMatch(Erasures::recordsBackups))
                    : CompletableFuture.completedFuture(true))
        .exceptionally(unknown -> true);
  }

  private static boolean recordsBackups(CatalogEntry entry) {
    return entry.domain().toString().startsWith(BuiltInTables.BACKUPS.toString());
  }

  /**
   * Returns the committed erasure with an id, which the nodes may not have applied yet. Fails with
   * a {@link ReadException}.
   */
  CompletionStage<Optional<ErasedKey>> find(String id, long deadline) {
    Catalog catalog = client.catalog;
    DomainName table = catalog.current(BuiltInTables.ERASURES);
    // Asking for a table that does not exist takes a reply from every node.
    CompletionStage<Boolean> mayExist =
        catalog.find(table).isPresent() || !catalog.isStoredLocally()
            ? CompletableFuture.completedFuture(true)
            : catalog
                .refresh(table)
                .thenApply(hasQuorum -> !hasQuorum || catalog.find(table).isPresent());
    return mayExist.thenCompose(
        may -> may ? fetch(id, deadline) : CompletableFuture.completedFuture(Optional.empty()));
  }

  private CompletionStage<Optional<ErasedKey>> fetch(String id, long deadline) {
    return Eraser.table(client)
        .withGets(GetOptions.within(remaining(deadline)))
        .fetch(id)
        .thenApply(
            found ->
                !FailedResult.isNoSuchDomain(found)
                        && FailedResult.orThrow(found) instanceof Present<ErasedKey> erasure
                    ? Optional.of(erasure.value())
                    : Optional.empty());
  }

  static Duration remaining(long deadlineNanos) {
    return Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
  }

  /**
   * Counts the readable values and finds their latest timestamp, which may be in the future.
   * Unreadable values are erased up to the current time.
   */
  private CompletionStage<Existing> countValues(
      Count count, CompletionStage<ValuesResult<Value>> page, Existing before) {
    // Local replicas in memory reply synchronously, and each of their pages would deepen the stack.
    return page.thenComposeAsync(
        result -> {
          if (result instanceof ValuesResult.Failed<Value> failed
              && isUnavailable(failed.failure())) {
            return CompletableFuture.completedFuture(before.asLowerBound());
          }
          ValuesResult.Found<Value> found =
              (ValuesResult.Found<Value>) FailedResult.orThrow(result);
          long newest =
              found.values().stream().mapToLong(value -> value.entry().seconds()).max().orElse(0);
          Existing all =
              new Existing(
                  before.values() + found.values().stream().filter(Erasures::hasContent).count(),
                  Math.max(before.newestSecond(), newest),
                  before.isExact() && found.incomplete().isEmpty());
          if (found.more().isEmpty()) {
            return CompletableFuture.completedFuture(all);
          } else if (System.nanoTime() - count.endNanos() < 0) {
            return countValues(count, client.next(found.more().get()), all);
          }
          Instant later = Instant.ofEpochSecond(Math.max(now(), all.newestSecond()) + 1);
          GetOptions options =
              GetOptions.within(remaining(count.deadlineNanos())).since(later).raw();
          // These replicas have just answered, so a timeout must not count as their absence.
          return countValues(
              count,
              client.get(count.domain(), count.key(), options).thenApply(FailedResult::orThrow),
              all.asLowerBound());
        },
        client.system.executionContext());
  }

  /**
   * Gets find nothing in a domain without an index, so its entries with future timestamps are
   * scanned.
   */
  private CompletionStage<Existing> withUnindexed(
      ChunkInfo chunk, byte[] key, Existing found, long deadline) {
    if (!chunk.noindex()) {
      return CompletableFuture.completedFuture(found);
    }
    long halfway = deadline - remaining(deadline).toNanos() / 2;
    return newestSecond(chunk.domain(), key, Scan.of(ScanCursor.START), now(), halfway)
        .thenApply(second -> new Existing(found.values(), second, false));
  }

  /**
   * Returns the latest epoch second in the ids of a key's readable values, but no less than {@code
   * min}.
   */
  private CompletionStage<Long> newestSecond(
      DomainName internalName, byte[] key, Scan scan, long min, long deadline) {
    GetOptions later = GetOptions.within(remaining(deadline)).since(Instant.ofEpochSecond(min + 1));
    return client
        .entries(internalName, scan, PAGE_SIZE, later.skippingExpired().allowingPartial())
        .thenComposeAsync(
            result -> {
              if (result instanceof ScanResult.ScanFailed failed
                  && isUnavailable(failed.failure())) {
                return CompletableFuture.completedFuture(min);
              }
              ScanResult.Page page = (ScanResult.Page) FailedResult.orThrow(result);
              long newest =
                  page.entries().stream()
                      .filter(entry -> Arrays.equals(entry.key(), key))
                      .mapToLong(entry -> entry.value().entry().seconds())
                      .reduce(min, Math::max);
              return page.more()
                  .map(nextScan -> newestSecond(internalName, key, nextScan, newest, deadline))
                  .orElse(CompletableFuture.completedFuture(newest));
            },
            client.system.executionContext());
  }

  private long now() {
    return ClusterClock.get(client.system).now().getEpochSecond();
  }

  private static boolean isUnavailable(Failure failure) {
    return switch (failure.reason()) {
      case TIMEOUT, UNAVAILABLE, DAMAGED -> true;
      default -> false;
    };
  }

  /**
   * Commits the erasure for each creation id of the domain, because both sides of a network
   * partition may have created it. Returns the last erasure, which each node completes last.
   */
  private CompletionStage<TableItem<String, ErasedKey>> commitAll(
      ChunkInfo newest, Target target, Existing values, long deadline) {
    return Eraser.table(client)
        .create(Eraser.options(remaining(deadline)))
        .thenApply(FailedResult::orThrow)
        .thenCompose(created -> mark(newest.domain(), target, values, deadline))
        .thenCompose(marked -> checkObjectLocks(newest.domain(), target, marked, deadline))
        .thenCompose(
            upTo ->
                commitUploads(newest, target, deadline)
                    .thenCompose(done -> commitEach(newest, target, upTo, deadline)));
  }

  /**
   * Records the erasure in the policy, and then reads that. So either it learns that the domain has
   * become a bucket, or the bucket's uploads find its {@link NativeErasures#intent}.
   *
   * @return the epoch second of that intent
   */
  private CompletionStage<Long> mark(
      DomainName internalName, Target target, Existing values, long deadline) {
    long now = now();
    long upTo = Math.max(now, values.newestSecond());
    List<PolicyChange> marks = new ArrayList<>();
    if (isBucket(internalName)) {
      marks.add(Bucket.ALLOW_REMOVALS);
    } else {
      marks.add(PolicyChange.ERASURE);
      if (target.version().isEmpty()) {
        marks.add(NativeErasures.intent(target.key(), upTo, now));
      }
    }
    return client
        .changePolicy(internalName, marks, remaining(deadline))
        // Counting may take long, and a lock or a hold may have been set meanwhile.
        .thenAccept(
            policy -> checkLocks((PolicyResult.Found) FailedResult.orThrow(policy), target.key()))
        .thenCompose(allowed -> client.catalog.resolveName(internalName, remaining(deadline)))
        .thenApply(ReadException::nameOrThrow)
        .thenApply(read -> upTo);
  }

  /** Erases what multipart uploads have stored for the target, while a retry can still find it. */
  private CompletionStage<?> commitUploads(ChunkInfo newest, Target target, long deadline) {
    Bucket bucket = new Bucket(newest.domain(), client.catalog.policy(newest.domain()));
    if (!bucket.policy().marksBucket()) {
      return CompletableFuture.completedFuture(null);
    }
    UploadRemains remains =
        new UploadRemains(ObjectLog.of(client.system, remaining(deadline).dividedBy(2)), bucket);
    return Source.completionStage(
            target
                .version()
                .map(id -> remains.ofVersion(target.key(), id))
                .orElseGet(() -> remains.ofKey(target.key())))
        .mapConcat(all -> all)
        .mapAsync(
            COMMIT_PARALLELISM,
            found ->
                commitEach(
                    newest,
                    new Target(found.key(), found.version()),
                    () -> Math.max(now(), found.newestSecond()),
                    deadline))
        .run(client.system);
  }

  private boolean isBucket(DomainName internalName) {
    RetentionPolicy policy = client.catalog.policy(internalName);
    return policy.marksBucket() || policy.hasObjectLock();
  }

  /** Returns the source of the epoch second up to which the target may be erased. */
  private CompletionStage<LongSupplier> checkObjectLocks(
      DomainName internalName, Target target, long markedSecond, long deadline) {
    // Also for a version, because a retry of its put may have left a later copy of its blob.
    LongSupplier latest = () -> Math.max(now(), markedSecond);
    boolean isBucket = isBucket(internalName);
    LockedErasure erasure = new LockedErasure(client, internalName, target.key(), deadline);
    if (target.version().isPresent() && isBucket) {
      // Even without object lock: it may be enabled before the commit, and erasing a null version
      // would uncover the one that it replaced.
      return erasure.removeVersion(target.version().get()).thenApply(removed -> latest);
    } else if (isBucket) {
      return erasure.removeKey().thenApply(fenced -> () -> fenced);
    }
    return CompletableFuture.completedFuture(
        () -> {
          if (isBucket(internalName)) {
            throw new ReadException(NEW_BUCKET);
          }
          return target.version().isPresent() ? latest.getAsLong() : markedSecond;
        });
  }

  private CompletionStage<TableItem<String, ErasedKey>> commitEach(
      ChunkInfo newest, Target target, LongSupplier upTo, long deadline) {
    return prepare(newest, target)
        .thenCompose(
            creations -> {
              DomainName domain = newest.domain();
              CompletionStage<TableItem<String, ErasedKey>> last =
                  CompletableFuture.completedFuture(null);
              for (long other : creations) {
                if (other != newest.creation()) {
                  last = last.thenCompose(before -> commit(domain, other, target, upTo, deadline));
                }
              }
              return last.thenCompose(
                  before -> commit(domain, newest.creation(), target, upTo, deadline));
            });
  }

  /** Announces the key to the reachable nodes, and returns the domain's creation ids on them. */
  private CompletionStage<List<Long>> prepare(ChunkInfo newest, Target target) {
    List<CompletionStage<List<Long>>> replies = new ArrayList<>();
    for (NodeId node : client.view.membership().reachable()) {
      replies.add(prepare(node, newest, target));
    }
    return RequestSender.all(replies)
        .thenApply(all -> all.stream().flatMap(List::stream).distinct().toList());
  }

  private CompletionStage<List<Long>> prepare(NodeId node, ChunkInfo newest, Target target) {
    Long entry = target.version().map(EntryId::value).orElse(null);
    return client
        .view
        .<Eraser.Prepare, Eraser.Prepared>ask(
            node,
            Eraser.NAME,
            replyTo ->
                new Eraser.Prepare(
                    newest.domain(), newest.creation(), target.key(), entry, replyTo),
            REPLY_TIMEOUT)
        .thenApply(reply -> reply.map(Eraser.Prepared::creations).orElse(List.of()));
  }

  private CompletionStage<TableItem<String, ErasedKey>> commit(
      DomainName internalName, long creation, Target target, LongSupplier upTo, long deadline) {
    long now = now();
    String domain = internalName.latin1();
    ErasedKey fresh = new ErasedKey(domain, upTo.getAsLong(), now);
    String id = target.id(creation);
    return Eraser.table(client)
        .withWriteTimeout(remaining(deadline))
        .update(id, fresh, fresh::merge)
        .thenApply(
            updated -> {
              UpdateResult.Updated<ErasedKey> committed =
                  (UpdateResult.Updated<ErasedKey>) FailedResult.orThrow(updated);
              return new TableItem<>(id, committed.version(), committed.value());
            });
  }

  private CompletionStage<ErasureReport> await(
      TableItem<String, ErasedKey> erasure, long deadline) {
    return progressOf(List.of(erasure))
        .thenCompose(
            reports -> {
              ErasureReport report = report(erasure, reports);
              // A request that goes unanswered must time out before the deadline.
              boolean mayWait =
                  remaining(deadline).compareTo(REPLY_TIMEOUT.plus(POLL_INTERVAL)) > 0;
              boolean awaitsSlow = mayWait && reports.stream().anyMatch(this::isSlow);
              return (report.working().isEmpty() && !awaitsSlow)
                      || deadline - System.nanoTime() <= 0
                  ? CompletableFuture.completedFuture(report)
                  : client.view.after(POLL_INTERVAL, () -> await(erasure, deadline));
            });
  }

  /** Whether a node is reachable but did not report in time. */
  private boolean isSlow(NodeReport<Eraser.Progress> node) {
    return node.report().isEmpty()
        && client.view.membership().reachable().contains(node.node().id());
  }

  private ErasureReport report(
      TableItem<String, ErasedKey> erasure, List<NodeReport<Eraser.Progress>> reports) {
    return new ErasureReport(
        erasure.key(),
        new DomainName(erasure.value().domain()),
        Instant.ofEpochSecond(erasure.value().time()),
        Instant.ofEpochSecond(erasure.value().upTo()),
        nodesWhere(reports, node -> isDone(erasure, node)),
        nodesWhere(reports, node -> !isDone(erasure, node)),
        Stream.concat(
                reports.stream()
                    .filter(node -> node.report().isEmpty())
                    .map(node -> node.node().toString()),
                client.view.missing().stream())
            .distinct()
            .sorted()
            .toList());
  }

  private static boolean isDone(
      TableItem<String, ErasedKey> erasure, NodeReport<Eraser.Progress> node) {
    return node.report().orElseThrow().finished().contains(erasure.key());
  }

  private static List<String> nodesWhere(
      List<NodeReport<Eraser.Progress>> reports, Predicate<NodeReport<Eraser.Progress>> filter) {
    return reports.stream()
        .filter(node -> node.report().isPresent() && filter.test(node))
        .map(node -> node.node().toString())
        .toList();
  }

  /** Returns all erasures, the newest first, or fails with a {@link ReadException}. */
  CompletionStage<List<ErasureReport>> list(Duration timeout) {
    return Eraser.table(client)
        .withGets(GetOptions.within(timeout))
        .entries()
        .runWith(Sink.seq(), client.system)
        .thenCompose(this::reports)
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

  private CompletionStage<List<ErasureReport>> reports(List<TableItem<String, ErasedKey>> all) {
    Comparator<TableItem<String, ErasedKey>> byVersion =
        Comparator.comparingLong(TableItem::version);
    return Source.from(all.stream().sorted(byVersion.reversed()).toList())
        .grouped(PROGRESS_PAGE_SIZE)
        .mapAsync(
            1,
            page ->
                progressOf(page)
                    .thenApply(nodes -> page.stream().map(one -> report(one, nodes)).toList()))
        .mapConcat(page -> page)
        .runWith(Sink.seq(), client.system);
  }

  private CompletionStage<List<NodeReport<Eraser.Progress>>> progressOf(
      List<TableItem<String, ErasedKey>> erasures) {
    return client.erasureProgress(
        erasures.stream().collect(Collectors.toMap(TableItem::key, it -> it.value().upTo())),
        REPLY_TIMEOUT);
  }
}
