package dev.ringo.catalog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.cluster.ddata.GSet;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.ReplicatedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.cluster.ddata.typed.javadsl.Replicator.WriteConsistency;
import akka.cluster.ddata.typed.javadsl.Replicator.WriteMajority;
import com.typesafe.config.Config;
import dev.ringo.cluster.ClockStatus;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.cluster.ClusterView;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.extension.PermanentActor;
import dev.ringo.membership.StoreId;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.retention.WriteFence;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The known domains with their parameters, retention policies and chunk counts. Every storage node
 * holds the complete list, in Akka Distributed Data and in a local view; client members do not. The
 * list may be missing domains that no node has published since the cluster started: the chunks'
 * logs are authoritative. Thread-safe.
 */
public final class Catalog extends CatalogView implements Extension {

  /** Name of the actor that serves the catalog to client members. */
  public static final String NAME = "ringo-catalog";

  /** Timeout of the majority reads and writes of a deletion or policy change. */
  static final Duration DECISION_TIMEOUT = Duration.ofSeconds(5);

  /** How long a member may use a bucket's policy, from the start of the majority read. */
  public static final Duration BUCKET_LEASE = Duration.ofMillis(400);

  /** Timeout of a request to one node; longer than a deletion takes. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);

  /** Interval at which a client member refreshes which chunks have expired. */
  private static final Duration POLICY_REFRESH_INTERVAL = Duration.ofSeconds(10);

  private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(1);
  private static final int REFRESH_PARALLELISM = 16;

  private static final ExtensionId<Catalog> ID = new OnePerSystem<>(Catalog::new);

  private final Duration majorityTimeout;
  private final ClusterView nodes;
  private final ClusterClock clock;
  private final PendingEntries pending = new PendingEntries();

  /** Present on storage nodes only. */
  private final Optional<SharedData> shared;

  /** Names for which {@link #isDeletedOrRefresh} has a lookup in flight. */
  private final Set<DomainName> refreshing = ConcurrentHashMap.newKeySet();

  /** When {@link #policyOrRefresh} last refreshed each user-visible name, in nanoseconds. */
  private final Map<DomainName, Long> policyRefreshedAt = new ConcurrentHashMap<>();

  /** Domains with a chunk expiration in progress. */
  private final Set<DomainName> expiring = ConcurrentHashMap.newKeySet();

  private Catalog(ActorSystem<?> system) {
    Config settings = system.settings().config().getConfig("ringo.catalog");
    this.majorityTimeout = settings.getDuration("majority-timeout");
    this.nodes = ClusterView.get(system);
    this.clock = ClusterClock.get(system);
    this.shared = nodes.self().map(node -> new SharedData(system, settings));
    subscribe(changed -> reportBuckets());
    shared.ifPresent(
        data ->
            PermanentActor.start(
                system, CatalogHost.create(this, data.replicator()), NAME, Props.empty()));
    shared.ifPresent(this::findStoredBuckets);
  }

  private void reportBuckets() {
    if (hasBuckets()) {
      nodes.buckets().assume();
    }
  }

  /** Searches the stored policies, which reach the view only some time after the start. */
  private void findStoredBuckets(SharedData data) {
    Consumer<PolicySet> search =
        policies -> {
          if (policies.domains().values().stream()
              .anyMatch(it -> it.marksBucket() || it.stagesBucket())) {
            nodes.buckets().assume();
          }
        };
    SharedKeys.POLICIES.all().stream()
        .map(key -> data.read(key, Replicator.readLocal(), LOAD_TIMEOUT, search))
        .reduce(completedFuture(true), (all, one) -> all.thenCombine(one, Boolean::logicalAnd))
        .thenAccept(
            isRead -> {
              if (isRead) {
                nodes.buckets().onCatalogLoaded();
              } else {
                nodes.buckets().assume();
              }
            });
  }

  public static Catalog get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public boolean isStoredLocally() {
    return shared.isPresent();
  }

  /** Whether a domain or table is known to be deleted. If not, starts a background refresh. */
  public boolean isDeletedOrRefresh(DomainName internalName) {
    if (!isDeleted(internalName) && refreshing.add(internalName)) {
      resolveName(internalName.baseName())
          .whenComplete((name, failure) -> refreshing.remove(internalName));
    }
    return isDeleted(internalName);
  }

  /**
   * Returns the cached retention policy of a domain. Because an expired chunk can be reinstated, a
   * client member periodically refreshes the policy in the background.
   */
  public RetentionPolicy policyOrRefresh(DomainName internalName) {
    RetentionPolicy known = policy(internalName);
    if (known.first() > 0) {
      refreshPolicyIfStale(internalName);
    }
    return known;
  }

  /** Reads a policy on a client member, unless it has done so recently. Never fails. */
  public CompletionStage<?> refreshPolicyIfStale(DomainName internalName) {
    if (!isStoredLocally()) {
      long now = System.nanoTime();
      Long last = policyRefreshedAt.get(internalName.baseName());
      boolean isStale = last == null || now - last >= POLICY_REFRESH_INTERVAL.toNanos();
      if (isStale && Objects.equals(last, policyRefreshedAt.put(internalName.baseName(), now))) {
        return resolveName(internalName);
      }
    }
    return CompletableFuture.completedFuture(internalName);
  }

  /**
   * Returns the retention policy that this node has stored for a domain, even for a deleted one;
   * empty if it cannot be read now. Never fails.
   */
  public CompletionStage<Optional<RetentionPolicy>> storedPolicy(DomainName internalName) {
    AtomicReference<PolicySet> found = new AtomicReference<>(PolicySet.EMPTY);
    return shared
        .orElseThrow()
        .read(
            SharedKeys.POLICIES.of(internalName.baseName()),
            Replicator.readLocal(),
            DECISION_TIMEOUT,
            found::set)
        .thenApply(
            isRead -> {
              learn(internalName, found.get().of(internalName));
              return Optional.of(found.get().of(internalName)).filter(policy -> isRead);
            });
  }

  /** Whether a chunk is permanently removed: its domain or table was deleted, or it has expired. */
  public boolean isRemoved(ChunkInfo chunk) {
    return isDeleted(chunk.domain()) || policy(chunk.domain()).isExpired(chunk.number());
  }

  /**
   * Whether only previously created replicas of a chunk are valid, because its domain or table was
   * deleted or it has expired. It may still be retained for a legal hold.
   */
  public boolean isRetired(ChunkInfo chunk) {
    return isDeleted(chunk.domain()) || chunk.number() < policy(chunk.domain()).first();
  }

  /**
   * Lists the domains after a name, sorted by name; client members return at most 500. Fails with
   * an {@link IllegalStateException} if no storage node responds in time.
   */
  public CompletionStage<List<CatalogEntry>> list(
      Optional<DomainName> after, int max, Duration timeout) {
    if (max < 0) {
      throw new IllegalArgumentException("the page size must be at least 1, not " + max);
    }
    return isStoredLocally()
        ? completedFuture(listing(after, max))
        : this.<List<CatalogEntry>>askAny(
                replyTo -> new CatalogHost.ListDomains(after, max, replyTo),
                timeout,
                ATTEMPT_TIMEOUT)
            .thenApply(
                list ->
                    list.orElseThrow(
                        () -> new IllegalStateException("no node listed the domains")));
  }

  /**
   * Publishes the domain of a chunk, with a lower bound on its chunk count. Costs only a lookup if
   * both are known. A table is published with its first chunk.
   */
  public void publish(ChunkInfo info, long chunks) {
    CatalogEntry entry = CatalogEntry.of(info, chunks);
    if (isListed(info) && isStoredLocally() && learn(entry)) {
      Key<Bucket> key = SharedKeys.DOMAINS.of(entry.domain());
      if (pending.add(key, entry)) {
        update(key, Replicator.writeLocal(), bucket -> pending.drainInto(key, bucket));
      }
    }
  }

  /**
   * Publishes a domain, and completes when a majority of the nodes has it. Returns false after
   * {@code ringo.catalog.majority-timeout}: the other nodes learn of it later. Never fails.
   */
  public CompletionStage<Boolean> publishAndAwait(ChunkInfo info, long chunks) {
    CatalogEntry entry = CatalogEntry.of(info, chunks);
    if (!isListed(info) || !isStoredLocally() || isDeleted(info.domain())) {
      return completedFuture(true);
    }
    // Even if this node knows the domain already, the others may not.
    learn(entry);
    return update(
        SharedKeys.DOMAINS.of(entry.domain()),
        new WriteMajority(majorityTimeout),
        bucket -> bucket.with(entry));
  }

  private static boolean isListed(ChunkInfo info) {
    return !info.isTable() || info.number() == 0;
  }

  private CompletionStage<Boolean> update(
      Key<Bucket> key, WriteConsistency consistency, Function<Bucket, Bucket> change) {
    return shared.orElseThrow().update(key, Bucket.EMPTY, consistency, majorityTimeout, change);
  }

  /**
   * Reads a domain from a majority of the nodes, and so finds every domain that {@link
   * #publishAndAwait} confirmed. Returns false if no majority responds in time. Never fails.
   */
  public CompletionStage<Boolean> refresh(DomainName domain) {
    return refresh(domain, majorityTimeout);
  }

  CompletionStage<Boolean> refresh(DomainName domain, Duration timeout) {
    return shared
        .orElseThrow()
        .read(
            SharedKeys.DOMAINS.of(domain),
            timeout,
            bucket -> bucket.find(domain).ifPresent(this::learn));
  }

  /** Learns whether a name is or was in use. Returns false if a reachable node does not respond. */
  public CompletionStage<Boolean> refreshFromReachable(DomainName visibleName, Duration timeout) {
    SharedData data = shared.orElseThrow();
    return data.readReachable(SharedKeys.DOMAINS.of(visibleName), timeout, this::learn)
        .thenCombine(
            data.readReachable(SharedKeys.DELETED.of(visibleName), timeout, this::learn),
            Boolean::logicalAnd);
  }

  /**
   * Reads the whole catalog from all reachable nodes, so that a following {@link #list} has every
   * domain that one of them knew. Returns false if one does not respond within the timeout, which
   * applies to each of several rounds. For storage nodes only. Never fails.
   */
  public CompletionStage<Boolean> refreshAll(Duration timeout) {
    return Stream.of(SharedKeys.DELETED, SharedKeys.POLICIES, SharedKeys.DOMAINS)
        .map(keys -> refreshAll(keys, 0, timeout))
        .reduce(completedFuture(true), (all, one) -> all.thenCombine(one, Boolean::logicalAnd));
  }

  private <D extends ReplicatedData> CompletionStage<Boolean> refreshAll(
      SharedKeys<D> keys, int from, Duration timeout) {
    int next = Math.min(keys.all().size(), from + REFRESH_PARALLELISM);
    return keys.all().subList(from, next).stream()
        .map(key -> shared.orElseThrow().readReachable(key, timeout, this::learn))
        .reduce(completedFuture(true), (all, one) -> all.thenCombine(one, Boolean::logicalAnd))
        .thenCompose(
            isRead ->
                isRead && next < keys.all().size()
                    ? refreshAll(keys, next, timeout)
                    : completedFuture(isRead));
  }

  /** Reads a policy from all reachable nodes. Returns false if one does not respond in time. */
  public CompletionStage<Boolean> refreshPolicy(DomainName internalName) {
    return shared
        .orElseThrow()
        .readReachable(
            SharedKeys.POLICIES.of(internalName.baseName()), DECISION_TIMEOUT, this::learn);
  }

  /** Reads a domain's internal name and retention policy from a majority of the nodes. */
  CompletionStage<Boolean> refreshName(DomainName visibleName, Duration timeout) {
    return refreshNames(List.of(visibleName), timeout);
  }

  /**
   * Reads the deletions and retention policies of many domains from a majority of the nodes; false
   * if none responds in time. For storage nodes only. Never fails.
   */
  public CompletionStage<Boolean> refreshNames(List<DomainName> names, Duration timeout) {
    return readAll(SharedKeys.DELETED, names, timeout)
        .thenCombine(readAll(SharedKeys.POLICIES, names, timeout), Boolean::logicalAnd);
  }

  private <D extends ReplicatedData> CompletionStage<Boolean> readAll(
      SharedKeys<D> keys, List<DomainName> names, Duration timeout) {
    return names.stream()
        .map(name -> keys.of(name.baseName()))
        .distinct()
        .map(key -> shared.orElseThrow().read(key, timeout, this::learn))
        .reduce(completedFuture(true), (all, one) -> all.thenCombine(one, Boolean::logicalAnd));
  }

  @SuppressWarnings("unchecked")
  void learn(ReplicatedData data) {
    if (data instanceof Bucket bucket) {
      bucket.entries().forEach(this::learn);
    } else if (data instanceof PolicySet policies) {
      policies.domains().forEach((name, policy) -> learn(new DomainName(name), policy));
    } else {
      ((GSet<String>) data).getElements().forEach(name -> delete(new DomainName(name)));
    }
  }

  @Override
  void onRestored(DomainName internalName) {
    shared.ifPresent(
        data ->
            data.read(
                SharedKeys.DOMAINS.of(internalName),
                Replicator.readLocal(),
                DECISION_TIMEOUT,
                this::learn));
  }

  /**
   * Resolves the internal name of a domain or table, and updates what {@link #current} and {@link
   * #policy} return. Never fails.
   */
  public CompletionStage<DomainName> resolveName(DomainName visibleName) {
    return resolveName(visibleName, DECISION_TIMEOUT).thenApply(reply -> current(visibleName));
  }

  /** Resolves the internal name; empty if no majority responds within the timeout. */
  public CompletionStage<Optional<DomainName>> resolveName(
      DomainName visibleName, Duration timeout) {
    return isStoredLocally()
        ? readName(visibleName, timeout, majorityTimeout)
        : this.<CatalogHost.ResolvedName>askAny(
                replyTo -> new CatalogHost.ResolveName(visibleName, replyTo),
                timeout,
                majorityTimeout.plusSeconds(1))
            .thenApply(reply -> reply.map(resolved -> learnName(visibleName, resolved)));
  }

  /**
   * Starts with short attempts, because each waits a fifth of its timeout for an unresponsive node.
   */
  private CompletionStage<Optional<DomainName>> readName(
      DomainName visibleName, Duration remaining, Duration attempt) {
    Duration remainingAfter = remaining.minus(attempt);
    return refreshName(visibleName, attempt)
        .thenCompose(
            hasQuorum ->
                hasQuorum || remainingAfter.compareTo(majorityTimeout) < 0
                    ? completedFuture(Optional.of(current(visibleName)).filter(name -> hasQuorum))
                    : readName(
                        visibleName,
                        remainingAfter,
                        Collections.min(
                            List.of(attempt.multipliedBy(2), remainingAfter, DECISION_TIMEOUT))));
  }

  private DomainName learnName(DomainName requested, CatalogHost.ResolvedName resolved) {
    deleteUpTo(resolved.name());
    learn(resolved.name(), resolved.policy());
    resolved.displaced().ifPresent(it -> learn(it.name(), it.policy()));
    Optional<DomainName> displaced = resolved.displaced().map(CatalogHost.ResolvedName::name);
    learnAlias(requested, displaced);
    return displaced.orElseGet(() -> current(resolved.name().baseName()));
  }

  /** Returns this node's coordinator of catalog changes; throws on a client member. */
  CatalogChanges localChanges() {
    return new CatalogChanges(this, shared.orElseThrow(), nodes);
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
   * come back. Never fails.
   */
  public CompletionStage<Decision> delete(
      DomainName visibleName, boolean isTable, Duration timeout) {
    return isStoredLocally()
        ? localChanges().delete(visibleName, false, isTable)
        : requestChange(
            visibleName,
            internalName -> replyTo -> new CatalogHost.Delete(internalName, isTable, replyTo),
            timeout);
  }

  /**
   * Deletes a bucket only if it is empty, behind a closed {@link WriteFence}. For storage nodes
   * only.
   *
   * @param unchecked the absent stores that may have objects which the check cannot see
   * @param isEmpty called once a majority has stored the fence. It must have the owner enforce the
   *     fence before it reads. Its failure becomes that of the result
   */
  public CompletionStage<Decision> deleteIfEmpty(
      DomainName internalName,
      List<StoreId> unchecked,
      Supplier<CompletionStage<Boolean>> isEmpty) {
    return localChanges().deleteIfEmpty(internalName, unchecked, isEmpty);
  }

  /** Revokes a {@link #deleteIfEmpty} that could not check this store, in the background. */
  public void revokeDeletion(DomainName internalName, StoreId self) {
    localChanges()
        .update(
            internalName,
            policy ->
                new WriteFence(policy).hasMissed(self)
                    ? policy.conflicts().pin(self.node())
                    : policy);
  }

  /**
   * Aborts a {@link #deleteIfEmpty}, unless it is too late. Returns false if no majority confirms.
   * For storage nodes only. Never fails.
   */
  public CompletionStage<Boolean> openFence(DomainName internalName) {
    return localChanges().openFence(internalName);
  }

  /**
   * Revokes any deletion of a domain that absent nodes decide. Returns false if it is deleted, or
   * if no majority of the current members confirms. For storage nodes only. Never fails.
   */
  public CompletionStage<Boolean> pin(DomainName internalName) {
    return localChanges().pin(internalName);
  }

  ReplicaCountChanges countChanges() {
    return new ReplicaCountChanges(this, shared.orElseThrow(), nodes);
  }

  /** The result of reading a replica count. It is 0 unless the outcome is {@link Decision#DONE}. */
  public record Count(Decision outcome, int replicas) {}

  /** Reads the replica count of a domain or table from a majority of the nodes. Never fails. */
  public CompletionStage<Count> readReplicaCount(DomainName visibleName, Duration timeout) {
    return isStoredLocally()
        ? countChanges().read(visibleName)
        : this.<Count>askAny(
                replyTo -> new CatalogHost.GetReplicaCount(visibleName, replyTo),
                timeout,
                ATTEMPT_TIMEOUT)
            .thenApply(reply -> reply.orElse(new Count(Decision.UNAVAILABLE, 0)));
  }

  /**
   * Changes the replica count of a domain or table, and updates {@link #changedCount}. Never fails.
   */
  public CompletionStage<Decision> setReplicaCount(
      DomainName visibleName, int count, Duration timeout) {
    return isStoredLocally()
        ? countChanges().set(visibleName, count, Optional.empty())
        : requestChange(
            visibleName,
            internalName -> {
              long basedOn = counts(internalName).version();
              return replyTo ->
                  new CatalogHost.SetReplicaCount(internalName, count, basedOn, replyTo);
            },
            timeout);
  }

  /**
   * Brings {@link #replicaCount} up to date, and returns whether replicas may be removed on its
   * basis. For storage nodes only. Never fails.
   */
  public CompletionStage<Boolean> confirmReplicaCount(DomainName internalName) {
    return countChanges().readMajority(internalName);
  }

  /** Sends a change with the domain's current internal name, so that it is safe to resend. */
  private CompletionStage<Decision> requestChange(
      DomainName visibleName,
      Function<DomainName, Function<ActorRef<CatalogHost.Reply<Decision>>, CatalogHost.Command>>
          change,
      Duration timeout) {
    long startNanos = System.nanoTime();
    AtomicInteger sent = new AtomicInteger();
    return resolveName(visibleName, timeout)
        .thenCompose(
            internalName -> {
              Duration remaining = timeout.minusNanos(System.nanoTime() - startNanos);
              var request = internalName.map(change);
              return request.isEmpty()
                  ? completedFuture(Decision.UNAVAILABLE)
                  : this.<Decision>askAny(
                          replyTo -> {
                            sent.incrementAndGet();
                            return request.get().apply(replyTo);
                          },
                          remaining,
                          ATTEMPT_TIMEOUT)
                      // A node that has not replied may still apply the change.
                      .thenApply(
                          reply ->
                              reply.filter(it -> it != Decision.UNAVAILABLE || sent.get() == 1))
                      .thenCompose(
                          reply ->
                              reply.isEmpty()
                                  ? completedFuture(Decision.UNKNOWN)
                                  : resolveName(visibleName).thenApply(name -> reply.get()));
            });
  }

  /** Changes a domain's retention policy, and updates what {@link #policy} returns. Never fails. */
  public CompletionStage<Decision> changePolicy(
      DomainName visibleName, List<PolicyChange> changes, Duration timeout) {
    boolean isExact = !changes.isEmpty();
    return isStoredLocally()
        ? localChanges().change(visibleName, false, changes, Optional.empty())
        : requestChange(
            visibleName,
            internalName -> {
              Optional<Long> basedOn = Optional.of(policy(internalName).versionOf(changes));
              return replyTo ->
                  new CatalogHost.ChangePolicy(internalName, isExact, changes, basedOn, replyTo);
            },
            timeout);
  }

  /**
   * Waits until no member uses a bucket's policy from before a completed change. Also makes the
   * reachable nodes read it, because owners and maintenance take no lease. Returns at once for
   * other domains. Never fails.
   */
  public CompletionStage<Void> awaitLeases(DomainName name) {
    if (!policy(current(name)).marksBucket()) {
      return completedFuture(null);
    }
    CompletionStage<Void> announced = announcePolicy(name);
    // The margin covers clocks that run at different rates.
    return nodes.after(BUCKET_LEASE.plus(BUCKET_LEASE.dividedBy(10)), () -> announced);
  }

  /** Makes the reachable nodes read a domain's policy now, ahead of the gossip. Never fails. */
  public CompletionStage<Void> announcePolicy(DomainName name) {
    return CatalogHost.broadcastRefresh(nodes, name);
  }

  /**
   * Stores the policy of a domain that is about to be created. It takes effect if and when this
   * creation succeeds, so that the domain never exists without it. Never fails.
   */
  public CompletionStage<Decision> stagePolicy(
      ChunkInfo first, List<PolicyChange> changes, Duration timeout) {
    return changes.isEmpty()
        ? completedFuture(Decision.DONE)
        : onAnyNode(replyTo -> new CatalogHost.StagePolicy(first, changes, replyTo), timeout);
  }

  /**
   * Follows a successful creation. Rewrites a staged policy for readers of the files, and pins the
   * domain or table if absent nodes may use its name. Never fails.
   */
  public CompletionStage<Decision> completeCreation(
      ChunkInfo first, boolean hasPolicy, Duration timeout) {
    return hasPolicy || (mayBeSplit() && !BuiltInTables.ALL.contains(first.domain().baseName()))
        ? onAnyNode(replyTo -> new CatalogHost.CompleteCreation(first, replyTo), timeout)
        : completedFuture(Decision.DONE);
  }

  private CompletionStage<Decision> onAnyNode(
      Function<ActorRef<CatalogHost.Reply<Decision>>, CatalogHost.Command> request,
      Duration timeout) {
    return nodes
        .self()
        .map(self -> nodes.ask(self.id(), NAME, request, timeout))
        .orElseGet(() -> nodes.askRoundRobin(NAME, request, timeout, ATTEMPT_TIMEOUT))
        .thenApply(reply -> reply.map(CatalogHost.Reply::value).orElse(Decision.UNAVAILABLE));
  }

  /** Whether absent nodes may be running as a separate cluster. */
  boolean mayBeSplit() {
    return !nodes.missing().isEmpty() || !nodes.forgottenNodes().isEmpty();
  }

  /** Explains why the removal of data is paused and what to do; empty if it is not. */
  public Optional<String> removalPause() {
    return nodes.reachesMajorityOfKnownNodes()
        ? clock.status().flatMap(ClockStatus::problem)
        : Optional.of(
            "a majority of the nodes must be reachable to delete, erase or expire data, or to change"
                + " a retention policy. Start the missing nodes, or run 'ringo forget' if they are"
                + " lost");
  }

  /**
   * Expires a domain's oldest chunk, or re-evaluates whether an expired chunk is retained.
   *
   * @param isHeld whether to retain the chunk, because it has a held key or is not yet due
   * @param newest timestamp of the newest entry in the deciding replica
   * @param seen the policy on which the decision is based; nothing is done if it is stale
   */
  public void expire(
      DomainName internalName, long chunk, boolean isHeld, Instant newest, RetentionPolicy seen) {
    expire(internalName, seen.expire(chunk, isHeld, newest), seen);
  }

  /** Applies the changes of an expiry, unless the policy on which they are based is stale. */
  public void expire(DomainName internalName, List<PolicyChange> changes, RetentionPolicy seen) {
    if (!changes.isEmpty() && expiring.add(internalName)) {
      shared
          .orElseThrow()
          .read(SharedKeys.POLICIES.of(internalName.baseName()), DECISION_TIMEOUT, this::learn)
          .thenCompose(
              hasQuorum ->
                  hasQuorum && policy(internalName).equals(seen)
                      ? localChanges().expire(internalName, changes, seen)
                      : completedFuture(false))
          .whenComplete((isDone, failure) -> expiring.remove(internalName));
    }
  }

  /** Asks a node, and another one if it does not respond; empty if none does in time. */
  private <T> CompletionStage<Optional<T>> askAny(
      Function<ActorRef<CatalogHost.Reply<T>>, CatalogHost.Command> request,
      Duration timeout,
      Duration attempt) {
    return nodes
        .askRoundRobin(NAME, request, timeout, attempt)
        .thenApply(answer -> answer.map(CatalogHost.Reply::value));
  }
}
