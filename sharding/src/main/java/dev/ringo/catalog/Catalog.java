package dev.ringo.catalog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.cluster.ddata.GSet;
import akka.cluster.ddata.ReplicatedData;
import akka.cluster.ddata.typed.javadsl.Replicator.WriteConsistency;
import akka.cluster.ddata.typed.javadsl.Replicator.WriteMajority;
import akka.cluster.ddata.typed.javadsl.Replicator;
import com.typesafe.config.Config;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.cluster.ClusterView;
import dev.ringo.extension.LastingActor;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.DomainRules;
import dev.ringo.retention.RuleChange;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The known domains with their parameters, rules and number of chunks. Every node with copies has
 * the whole list, in Akka Distributed Data and in a local view; other members have none. The list
 * may lack domains that no node has published since the cluster started: the chunks' logs are
 * authoritative. Thread-safe.
 */
public final class Catalog extends CatalogView implements Extension {

  /** The actor that lists domains for members without copies. */
  public static final String NAME = "ringo-catalog";

  /** Time for most nodes to take part in a deletion or in a change of rules. */
  static final Duration DECIDE_TIMEOUT = Duration.ofSeconds(5);

  /** Time for the answer of one node; longer than a deletion takes. */
  private static final Duration ATTEMPT = Duration.ofSeconds(15);

  /** Time after which a member without copies asks again which chunks have expired. */
  private static final Duration RULES_AGE = Duration.ofSeconds(10);

  private static final ExtensionId<Catalog> ID = new OnePerSystem<>(Catalog::new);

  private final Duration majorityTimeout;
  private final ClusterView nodes;
  private final ClusterClock clock;

  /** Exists on nodes with copies. */
  private final Optional<SharedData> shared;

  /** Names that are being asked for by {@link #isDeletedOrAsk}. */
  private final Set<DomainName> asked = ConcurrentHashMap.newKeySet();

  /** The time when {@link #rulesOrAsk} last asked for each given name, in nanoseconds. */
  private final Map<DomainName, Long> rulesAsked = new ConcurrentHashMap<>();

  /** Domains of which a chunk is about to expire. */
  private final Set<DomainName> expiring = ConcurrentHashMap.newKeySet();

  private Catalog(ActorSystem<?> system) {
    Config settings = system.settings().config().getConfig("ringo.catalog");
    this.majorityTimeout = settings.getDuration("majority-timeout");
    this.nodes = ClusterView.get(system);
    this.clock = ClusterClock.get(system);
    this.shared = nodes.self().map(node -> new SharedData(system, settings));
    shared.ifPresent(
        data ->
            LastingActor.start(
                system, CatalogHost.create(this, data.replicator()), NAME, Props.empty()));
  }

  public static Catalog get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public boolean isKept() {
    return shared.isPresent();
  }

  /**
   * Whether a domain or table is deleted. If this member knows of no deletion, it asks the nodes,
   * so that a later call knows.
   */
  public boolean isDeletedOrAsk(DomainName kept) {
    if (!isDeleted(kept) && asked.add(kept)) {
      askForName(kept.given()).whenComplete((name, failure) -> asked.remove(kept));
    }
    return isDeleted(kept);
  }

  /**
   * Returns the known rules of a domain. As an expired chunk can come back, a member without copies
   * asks the nodes from time to time, so that a later call knows.
   */
  public DomainRules rulesOrAsk(DomainName kept) {
    DomainRules known = rules(kept);
    if (!isKept() && known.first() > 0) {
      long now = System.nanoTime();
      Long last = rulesAsked.get(kept.given());
      boolean isOld = last == null || now - last >= RULES_AGE.toNanos();
      if (isOld && Objects.equals(last, rulesAsked.put(kept.given(), now))) {
        askForName(kept.given());
      }
    }
    return known;
  }

  /**
   * Returns the rules that this node has stored for a domain, also for a deleted one; empty if they
   * cannot be read now. Never fails.
   */
  public CompletionStage<Optional<DomainRules>> storedRules(DomainName kept) {
    AtomicReference<RuleSet> found = new AtomicReference<>(RuleSet.EMPTY);
    return shared
        .orElseThrow()
        .read(SharedKeys.RULES.of(kept.given()), Replicator.readLocal(), DECIDE_TIMEOUT, found::set)
        .thenApply(
            isRead ->
                Optional.of(found.get().domains().getOrDefault(kept.latin1(), DomainRules.NONE))
                    .filter(rules -> isRead));
  }

  /** Whether a chunk is gone for good: its domain or table was deleted, or it has expired. */
  public boolean isGone(ChunkInfo chunk) {
    return isDeleted(chunk.domain()) || rules(chunk.domain()).isExpired(chunk.number());
  }

  /**
   * Whether a chunk is so old that only copies which were made before may count: its domain or
   * table was deleted, or it has expired. It may still stay for a held key.
   */
  public boolean hasEnded(ChunkInfo chunk) {
    return isDeleted(chunk.domain()) || chunk.number() < rules(chunk.domain()).first();
  }

  /**
   * Returns domains after a name, in the order of the names; other members give at most 500. Fails
   * with an {@link IllegalStateException} if no node that has the list answers in time.
   */
  public CompletionStage<List<CatalogEntry>> list(
      Optional<DomainName> after, int most, Duration timeout) {
    if (most < 0) {
      throw new IllegalArgumentException("the page size must be at least 1, not " + most);
    }
    return isKept()
        ? completedFuture(page(after, most))
        : this.<List<CatalogEntry>>askAny(
                replyTo -> new CatalogHost.ListDomains(after, most, replyTo), timeout, ATTEMPT)
            .thenApply(
                list ->
                    list.orElseThrow(
                        () -> new IllegalStateException("no node listed the domains")));
  }

  /**
   * Publishes the domain of a chunk, with its least number of chunks. Costs only a look-up if both
   * are known. A table is published with its first chunk.
   */
  public void publish(ChunkInfo info, long chunks) {
    CatalogEntry entry = CatalogEntry.of(info, chunks);
    if (isListed(info) && isKept() && learn(entry)) {
      update(entry, Replicator.writeLocal());
    }
  }

  /**
   * Publishes a domain, and completes when a majority of the nodes has it. Returns false after
   * {@code ringo.catalog.majority-timeout}: the other nodes learn of it later. Never fails.
   */
  public CompletionStage<Boolean> publishAndAwait(ChunkInfo info, long chunks) {
    CatalogEntry entry = CatalogEntry.of(info, chunks);
    if (!isListed(info) || !isKept() || isDeleted(info.domain())) {
      return completedFuture(true);
    }
    // Even if this node knows the domain already, the others may not.
    learn(entry);
    return update(entry, new WriteMajority(majorityTimeout));
  }

  private static boolean isListed(ChunkInfo info) {
    return !info.isTable() || info.number() == 0;
  }

  private CompletionStage<Boolean> update(CatalogEntry entry, WriteConsistency consistency) {
    return shared
        .orElseThrow()
        .update(
            SharedKeys.DOMAINS.of(entry.domain()),
            Bucket.EMPTY,
            consistency,
            majorityTimeout,
            bucket -> bucket.with(entry));
  }

  /**
   * Reads a domain from a majority of the nodes, and so finds every domain that {@link
   * #publishAndAwait} confirmed. Returns false if no majority answers in time. Never fails.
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

  /** Learns whether a name is or was in use. Returns false if a reachable node is silent. */
  public CompletionStage<Boolean> askReachable(DomainName given, Duration timeout) {
    SharedData data = shared.orElseThrow();
    return data.readReachable(SharedKeys.DOMAINS.of(given), timeout, this::learn)
        .thenCombine(
            data.readReachable(SharedKeys.DELETED.of(given), timeout, this::learn),
            Boolean::logicalAnd);
  }

  /** Reads the name under which a domain is kept, and its rules, from a majority of the nodes. */
  CompletionStage<Boolean> refreshName(DomainName given, Duration timeout) {
    SharedData data = shared.orElseThrow();
    return data.read(SharedKeys.DELETED.of(given.given()), timeout, this::learn)
        .thenCombine(
            data.read(SharedKeys.RULES.of(given.given()), timeout, this::learn),
            Boolean::logicalAnd);
  }

  @SuppressWarnings("unchecked")
  void learn(ReplicatedData data) {
    if (data instanceof Bucket bucket) {
      bucket.entries().forEach(this::learn);
    } else if (data instanceof RuleSet rules) {
      rules.domains().forEach((name, some) -> learn(new DomainName(name), some));
    } else {
      ((GSet<String>) data).getElements().forEach(name -> delete(new DomainName(name)));
    }
  }

  /**
   * Asks for the name under which a domain or table is kept, after which {@link #current} and
   * {@link #rules} know it. Never fails.
   */
  public CompletionStage<DomainName> askForName(DomainName given) {
    return askForName(given, DECIDE_TIMEOUT).thenApply(reply -> current(given));
  }

  /** Does the same; empty if most nodes do not answer in time. */
  public CompletionStage<Optional<DomainName>> askForName(DomainName given, Duration timeout) {
    return isKept()
        ? readName(given, timeout, majorityTimeout)
        : this.<CatalogHost.KeptName>askAny(
                replyTo -> new CatalogHost.AskForName(given, replyTo),
                timeout,
                majorityTimeout.plusSeconds(1))
            .thenApply(kept -> kept.map(this::learnName));
  }

  /** Begins with short attempts, as an attempt waits for a silent node for a fifth of its time. */
  private CompletionStage<Optional<DomainName>> readName(
      DomainName given, Duration left, Duration attempt) {
    Duration rest = left.minus(attempt);
    return refreshName(given, attempt)
        .thenCompose(
            isSure ->
                isSure || rest.compareTo(majorityTimeout) < 0
                    ? completedFuture(Optional.of(current(given)).filter(name -> isSure))
                    : readName(
                        given,
                        rest,
                        Collections.min(List.of(attempt.multipliedBy(2), rest, DECIDE_TIMEOUT))));
  }

  private DomainName learnName(CatalogHost.KeptName kept) {
    deleteUpTo(kept.name());
    learn(kept.name(), kept.rules());
    return current(kept.name().given());
  }

  /** Returns the changes that this node decides; fails in a member without copies. */
  CatalogChanges here() {
    return new CatalogChanges(this, shared.orElseThrow(), nodes);
  }

  /** Returns the time that most clocks have reached. Waits for it only if the domain has a lock. */
  public CompletionStage<Optional<Instant>> timeFor(DomainName kept, Duration timeout) {
    return clock.awaitReached(
        rules(kept).lockEnd().equals(Instant.EPOCH) ? Duration.ZERO : timeout);
  }

  /**
   * Deletes a domain or table. Its copies are dropped within seconds, on absent nodes when they
   * come back. Never fails.
   */
  public CompletionStage<Decision> delete(DomainName given, boolean isTable, Duration timeout) {
    return isKept()
        ? here().delete(given, false, isTable)
        : askToChange(
            given,
            (kept, replyTo) -> new CatalogHost.Delete(kept, isTable, replyTo),
            timeout);
  }

  /** Sends a change with the name under which its domain is kept now, as it may be resent. */
  private CompletionStage<Decision> askToChange(
      DomainName given,
      BiFunction<DomainName, ActorRef<CatalogHost.Answer<Decision>>, CatalogHost.Command> change,
      Duration timeout) {
    long begun = System.nanoTime();
    AtomicInteger sent = new AtomicInteger();
    return askForName(given, timeout)
        .thenCompose(
            kept -> {
              Duration left = timeout.minusNanos(System.nanoTime() - begun);
              return kept.isEmpty()
                  ? completedFuture(Decision.UNAVAILABLE)
                  : this.<Decision>askAny(
                          replyTo -> {
                            sent.incrementAndGet();
                            return change.apply(kept.get(), replyTo);
                          },
                          left,
                          ATTEMPT)
                      // A node that has not answered may still do it.
                      .thenApply(
                          reply ->
                              reply.filter(it -> it != Decision.UNAVAILABLE || sent.get() == 1))
                      .thenCompose(
                          reply ->
                              reply.isEmpty()
                                  ? completedFuture(Decision.UNKNOWN)
                                  : askForName(given).thenApply(name -> reply.get()));
            });
  }

  /** Changes the rules of a domain, after which {@link #rules} has them. Never fails. */
  public CompletionStage<Decision> changeRules(
      DomainName given, List<RuleChange> changes, Duration timeout) {
    boolean isExact = !changes.isEmpty();
    return isKept()
        ? here().change(given, false, changes)
        : askToChange(
            given,
            (kept, replyTo) -> new CatalogHost.ChangeRules(kept, isExact, changes, replyTo),
            timeout);
  }

  /**
   * Lets a domain's oldest chunk expire, or decides again whether an expired chunk stays.
   *
   * @param isHeld whether the chunk stays, as it has a held key or is not due
   * @param newest the time of the newest entry in the copy that decides
   * @param seen the rules on which this is based; if there are newer ones, nothing is done
   */
  public void expire(
      DomainName kept, long chunk, boolean isHeld, Instant newest, DomainRules seen) {
    List<RuleChange> changes = seen.expire(chunk, isHeld, newest);
    if (!changes.isEmpty() && expiring.add(kept)) {
      shared
          .orElseThrow()
          .read(SharedKeys.RULES.of(kept.given()), DECIDE_TIMEOUT, this::learn)
          .thenCompose(
              isSure ->
                  isSure && rules(kept).equals(seen)
                      ? here().update(kept, changes)
                      : completedFuture(false))
          .whenComplete((isDone, failure) -> expiring.remove(kept));
    }
  }

  /** Asks a node, and another one if it does not answer; empty if none does in time. */
  private <T> CompletionStage<Optional<T>> askAny(
      Function<ActorRef<CatalogHost.Answer<T>>, CatalogHost.Command> request,
      Duration timeout,
      Duration attempt) {
    return nodes
        .askInTurn(NAME, request, timeout, attempt)
        .thenApply(answer -> answer.map(CatalogHost.Answer::value));
  }
}
