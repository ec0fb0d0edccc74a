package dev.ringo.metadata;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import dev.ringo.metadata.clock.ClockStatus;
import dev.ringo.metadata.clock.ClusterClock;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.metadata.image.DomainRecord.AddChunk;
import dev.ringo.metadata.image.DomainRecord.ChangePolicy;
import dev.ringo.metadata.image.DomainRecord.CreateDomain;
import dev.ringo.metadata.image.DomainRecord.DeleteDomain;
import dev.ringo.metadata.image.DomainRecord.SetReplicaCount;
import dev.ringo.metadata.image.ErasuresImage;
import dev.ringo.metadata.log.ProposalOutcome;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.retention.WriteFence;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes the domains and tables in the metadata log, on nodes and client members. Unless
 * stated otherwise, stages never fail. Thread-safe.
 */
public final class Catalog extends CatalogView {
  private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);

  /** The timeout of requests that their callers repeat. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);

  /** The time for another creator of a name to finish, before it is taken for dead. */
  private static final Duration CREATION_GRACE = Duration.ofSeconds(3);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final MetadataLog log;
  private final ClusterView nodes;
  private final NodeRpc rpc;
  private final ClusterClock clock;
  private final ChunkPublisher publisher;

  /** Domains with a chunk expiration in progress. */
  private final Set<DomainName> expiring = ConcurrentHashMap.newKeySet();

  public Catalog(
      ActorSystem<?> system, MetadataLog log, ClusterView nodes, NodeRpc rpc, ClusterClock clock) {
    this.log = log;
    this.nodes = nodes;
    this.rpc = rpc;
    this.clock = clock;
    this.publisher = new ChunkPublisher(system, log, rpc);
    log.subscribe(this::apply);
  }

  /** Returns the erasures in this node's image. */
  public ErasuresImage erasures() {
    return log.image().erasures();
  }

  /** See {@link MetadataLog#isInMinority}. */
  public boolean isInMinority() {
    return log.isInMinority();
  }

  /** Catches up with all committed changes; false if no majority responds in time. */
  public CompletionStage<Boolean> sync(Duration timeout) {
    return log.sync(timeout);
  }

  /** Like {@link #sync(Duration)}, for callers that retry. */
  public CompletionStage<Boolean> sync() {
    return sync(ATTEMPT_TIMEOUT);
  }

  /** Syncs, and returns the internal name of a domain or table; empty if the sync fails. */
  public CompletionStage<Optional<DomainName>> resolveName(
      DomainName visibleName, Duration timeout) {
    return sync(timeout)
        .thenApply(isSynced -> Optional.of(current(visibleName)).filter(name -> isSynced));
  }

  /**
   * Whether a domain exists, and this member has seen its bucket settings and any deletion without
   * a sync. Creations do not wait for leases, so a lease never proves an absence.
   */
  public boolean isLeased(DomainName internalName) {
    return log.hasLease() && image().find(internalName).isPresent();
  }

  /**
   * After a sync, whether a domain or table certainly does not exist. After a recovery, replicas
   * may still {@link #publish} it.
   */
  public boolean isAbsent(DomainName internalName) {
    return find(internalName).isEmpty() && !isRecoveryUnconfirmed();
  }

  /**
   * Lists the domains after a name, sorted by name, with their current replica counts. Without a
   * majority, a node lists those that it knows, and a client member fails with an {@link
   * IllegalStateException}.
   */
  public CompletionStage<List<CatalogEntry>> list(
      Optional<DomainName> after, int max, Duration timeout) {
    if (max < 0) {
      throw new IllegalArgumentException("the page size must be at least 1, not " + max);
    }
    return sync(timeout)
        .thenApply(
            isSynced -> {
              if (!isSynced && (nodes.self().isEmpty() || !log.hasImage())) {
                throw new IllegalStateException("no node listed the domains");
              }
              return page(after, max).stream()
                  .map(entry -> entry.withReplicas(replicaCount(entry.firstChunk())))
                  .toList();
            });
  }

  /**
   * Like {@link #resolveName}, for a creator. Waits until no member uses a deleted predecessor.
   *
   * @param isAcceptable whether to join an incomplete creation. Any other is aborted unless it
   *     completes soon
   */
  public CompletionStage<Optional<DomainName>> resolveNewName(
      DomainName visibleName, Predicate<DomainImage> isAcceptable, Duration timeout) {
    long abortAt = System.nanoTime() + Math.min(CREATION_GRACE.toNanos(), timeout.toNanos() / 2);
    return sync(timeout)
        .thenCompose(
            isSynced ->
                isSynced
                    ? awaitOrAbortCreation(
                        current(visibleName), isAcceptable, abortAt, timeout.dividedBy(2))
                    : completedFuture(false))
        .thenCompose(
            isDecided -> {
              Optional<DomainName> name =
                  Optional.of(current(visibleName)).filter(any -> isDecided);
              return name.filter(it -> it.deletions() > 0 && image().holderOf(it).isEmpty())
                      .isPresent()
                  ? log.awaitLeases().thenApply(any -> name)
                  : completedFuture(name);
            });
  }

  /** Returns false if the log does not respond. */
  private CompletionStage<Boolean> awaitOrAbortCreation(
      DomainName internalName,
      Predicate<DomainImage> isAcceptable,
      long abortAtNanos,
      Duration timeout) {
    if (image().findIncomplete(internalName).stream().allMatch(isAcceptable)) {
      return completedFuture(true);
    }
    return System.nanoTime() - abortAtNanos < 0
        ? rpc.after(
            POLL_INTERVAL,
            () -> awaitOrAbortCreation(internalName, isAcceptable, abortAtNanos, timeout))
        : log.propose(new DomainRecord.AbortCreation(internalName), timeout)
            .thenApply(ChunkPublisher::isDecided);
  }

  /**
   * Proposes the parameters and the first policy of a domain or table. Returns {@link
   * Decision#DONE} once the log has decided between all creators of the name.
   */
  public CompletionStage<Decision> beginCreation(
      ChunkInfo first, List<PolicyChange> policy, Duration timeout) {
    return submit(new CreateDomain(first, policy), timeout)
        .thenApply(outcome -> outcome == Decision.CONFLICT ? Decision.DONE : outcome);
  }

  /** Records a chunk that has or had replicas, in the background, if the log lacks it. */
  public void publish(ChunkInfo chunk) {
    publisher.add(new AddChunk(chunk));
  }

  /** Returns the time that a majority of the clocks have reached, if it is known. */
  public Optional<Instant> timeReached() {
    return clock.reached();
  }

  /**
   * Returns the time that a majority of the clocks have reached. Waits for it only if the domain
   * has a lock.
   */
  public CompletionStage<Optional<Instant>> timeFor(DomainName internalName, Duration timeout) {
    return clock.awaitReached(
        policy(internalName).lockEnd().equals(Instant.EPOCH) ? Duration.ZERO : timeout);
  }

  /**
   * Deletes a domain or table. Its replicas are dropped within seconds, on absent nodes when they
   * come back.
   */
  public CompletionStage<Decision> delete(
      DomainName visibleName, boolean isTable, Duration timeout) {
    long start = System.nanoTime();
    return decide(
            () -> current(visibleName),
            timeout,
            (found, remaining) -> delete(found.name(), isTable, Optional.empty(), remaining))
        .thenCompose(
            outcome ->
                outcome == Decision.NO_SUCH_DOMAIN && isTable
                    ? abortTable(current(visibleName), remainderOf(timeout, start))
                        .thenApply(any -> outcome)
                    : completedFuture(outcome));
  }

  /** Drops the partitions of an incomplete table. A creator that is still running starts over. */
  private CompletionStage<Decision> abortTable(DomainName internalName, Duration timeout) {
    return image().findIncomplete(internalName).filter(it -> it.first().isTable()).isPresent()
        ? submit(new DomainRecord.AbortCreation(internalName), timeout)
        : completedFuture(Decision.NO_SUCH_DOMAIN);
  }

  private static Duration remainderOf(Duration timeout, long startNanos) {
    return timeout.minusNanos(Math.min(System.nanoTime() - startNanos, timeout.toNanos()));
  }

  private CompletionStage<Decision> delete(
      DomainName internalName, boolean isTable, Optional<Long> emptyAt, Duration timeout) {
    long start = System.nanoTime();
    return timeFor(internalName, timeout)
        .thenCompose(
            now ->
                submit(
                    new DeleteDomain(internalName, isTable, emptyAt, now),
                    remainderOf(timeout, start)))
        .thenCompose(outcome -> ifDone(outcome, () -> log.awaitLeases().thenApply(any -> outcome)));
  }

  /**
   * Deletes a bucket only if it is empty, behind a closed {@link WriteFence}.
   *
   * @param isEmpty called once the fence is closed. It must have the owner enforce the fence before
   *     it reads. Its failure becomes that of the result
   */
  public CompletionStage<Decision> deleteIfEmpty(
      DomainName internalName, Duration timeout, Supplier<CompletionStage<Boolean>> isEmpty) {
    return decide(
            () -> internalName,
            timeout,
            (found, remaining) ->
                moveFence(internalName, found.policy().fence().close(), remaining))
        .thenCompose(
            closed -> ifDone(closed, () -> deleteBehindFence(internalName, timeout, isEmpty)));
  }

  private CompletionStage<Decision> deleteBehindFence(
      DomainName internalName, Duration timeout, Supplier<CompletionStage<Boolean>> isEmpty) {
    WriteFence fence = policy(internalName).fence();
    return isEmpty
        .get()
        .thenCompose(
            empty ->
                empty
                    ? delete(internalName, false, Optional.of(fence.epoch()), timeout)
                    : completedFuture(Decision.NOT_EMPTY))
        .whenComplete((outcome, failure) -> openFence(internalName, fence));
  }

  /** Aborts the {@link #deleteIfEmpty} that closed a fence, unless it is too late. */
  public CompletionStage<Decision> openFence(DomainName internalName, WriteFence closed) {
    return moveFence(internalName, closed.open(), ATTEMPT_TIMEOUT);
  }

  private CompletionStage<Decision> moveFence(
      DomainName internalName, PolicyChange change, Duration timeout) {
    return submit(new ChangePolicy(internalName, List.of(change), 0), timeout);
  }

  /** Changes the replica count of a domain or table, unless a lock forbids it. */
  public CompletionStage<Decision> setReplicaCount(
      DomainName visibleName, int count, Duration timeout) {
    return decide(
        () -> current(visibleName),
        timeout,
        (found, remaining) ->
            exceedsNodes(found.first(), count)
                ? completedFuture(Decision.TOO_MANY_REPLICAS)
                : timeFor(
                        found.name(),
                        count < replicaCount(found.first()) ? remaining : Duration.ZERO)
                    .thenCompose(
                        now ->
                            submit(
                                new SetReplicaCount(found.name(), count, found.policyOffset(), now),
                                remaining)));
  }

  /** Under a compliance lock, a mistyped increase could not be undone. */
  private boolean exceedsNodes(ChunkInfo chunk, int count) {
    return count > Math.max(log.image().cluster().stores().size(), replicaCount(chunk))
        && !(chunk.isTable() && count == ChunkInfo.ALL);
  }

  /**
   * Changes a domain's policy, or only brings {@link #policy} up to date if there are no changes.
   */
  public CompletionStage<Decision> changePolicy(
      DomainName internalName, List<PolicyChange> changes, Duration timeout) {
    return decide(
        () -> internalName,
        timeout,
        (found, remaining) -> {
          DomainRecord record = new ChangePolicy(found.name(), changes, found.policyOffset());
          return changes.isEmpty()
              ? completedFuture(record.check(log.image()))
              : submit(record, remaining);
        });
  }

  /**
   * Waits until no member uses the policy of a bucket or table from before a completed change.
   * Returns at once for other domains.
   */
  public CompletionStage<?> awaitLeases(DomainName internalName) {
    boolean isTable = find(internalName).filter(CatalogEntry::table).isPresent();
    return isTable || policy(internalName).marksBucket()
        ? log.awaitLeases()
        : completedFuture(null);
  }

  /** Explains why the removal of data is paused and what to do; empty if it is not. */
  public Optional<String> removalPause() {
    if (log.isInMinority()) {
      return Optional.of(MetadataLog.NO_MAJORITY);
    }
    return isRecoveryUnconfirmed()
        ? Optional.of(MetadataLog.UNCONFIRMED_RECOVERY)
        : clock.status().flatMap(ClockStatus::problem);
  }

  /** Whether locks and holds may be missing, so that nothing may be removed. */
  public boolean isRecoveryUnconfirmed() {
    return log.image().cluster().isRecoveryUnconfirmed();
  }

  /** Syncs, and returns whether a policy is still current and removal is not paused. */
  public CompletionStage<Boolean> mayRemoveUnder(DomainName internalName, RetentionPolicy seen) {
    return sync()
        .thenApply(
            isSynced -> isSynced && policy(internalName).equals(seen) && removalPause().isEmpty());
  }

  /** Expires or retains a chunk in the background, unless the policy is no longer the one seen. */
  public void expire(DomainName internalName, PolicyChange.Expire expiry, RetentionPolicy seen) {
    Optional<DomainImage> found = image().find(internalName).filter(it -> it.policy().equals(seen));
    if (found.isEmpty() || removalPause().isPresent() || !expiring.add(internalName)) {
      return;
    }
    submit(
            new ChangePolicy(internalName, List.of(expiry), found.get().policyOffset()),
            ATTEMPT_TIMEOUT)
        .thenAccept(
            outcome -> {
              expiring.remove(internalName);
              if (outcome == Decision.DONE && !expiry.isRetained()) {
                LOG.info(
                    "Chunk {} of {} expired (keep: {} s, keep-size: {} bytes; 0 is unlimited)",
                    expiry.chunk(),
                    internalName,
                    seen.limits().seconds(),
                    seen.limits().bytes());
              }
            });
  }

  /** One attempt to change a domain or table. */
  private interface Attempt {
    CompletionStage<Decision> run(DomainImage found, Duration remaining);
  }

  /** Syncs and makes an attempt, and starts over while it conflicts with other changes. */
  private CompletionStage<Decision> decide(
      Supplier<DomainName> internalName, Duration timeout, Attempt attempt) {
    long start = System.nanoTime();
    Supplier<Duration> remaining = () -> timeout.minusNanos(System.nanoTime() - start);
    return sync(timeout)
        .thenCompose(
            isSynced -> {
              Duration left = remaining.get();
              if (!isSynced || left.isNegative()) {
                return completedFuture(Decision.UNAVAILABLE);
              }
              return image()
                  .find(internalName.get())
                  .map(found -> attempt.run(found, left))
                  .orElse(completedFuture(Decision.NO_SUCH_DOMAIN));
            })
        .thenCompose(
            outcome ->
                outcome == Decision.CONFLICT && !remaining.get().isNegative()
                    ? decide(internalName, remaining.get(), attempt)
                    : completedFuture(outcome));
  }

  /** Proposes a record, unless the local image rejects it already. */
  private CompletionStage<Decision> submit(DomainRecord record, Duration timeout) {
    return ifDone(
        record.check(log.image()),
        // Only held keys can make a record too large.
        () ->
            log.propose(record, timeout)
                .handle(
                    (outcome, tooLarge) ->
                        tooLarge == null ? decisionOf(outcome, record) : Decision.TOO_MANY_HOLDS));
  }

  private Decision decisionOf(ProposalOutcome outcome, DomainRecord record) {
    return switch (outcome) {
      case APPLIED -> Decision.DONE;
      case REJECTED -> {
        Decision reason = record.check(log.image());
        yield reason == Decision.DONE ? Decision.CONFLICT : reason;
      }
      case UNAVAILABLE -> Decision.UNAVAILABLE;
      case UNKNOWN -> Decision.UNKNOWN;
    };
  }

  private static CompletionStage<Decision> ifDone(
      Decision outcome, Supplier<CompletionStage<Decision>> next) {
    return outcome == Decision.DONE ? next.get() : completedFuture(outcome);
  }
}
