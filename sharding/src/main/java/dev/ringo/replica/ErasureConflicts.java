package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.cluster.ClusterView;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.extension.PermanentActor;
import dev.ringo.format.Frame;
import dev.ringo.format.file.Erasure;
import dev.ringo.membership.StoreId;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.ErasureOrder;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.ControlMessage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends the erasures that conflict with a lock, a hold or a second creation of their domain
 * after a split cluster has reunited. Both sides can make such decisions only after an operator has
 * forgotten one of them, which the domain's policy records. If such a store returns, the erasures
 * of protected keys are withdrawn from {@link ErasedKeys} until the protection ends. Thread-safe.
 */
public final class ErasureConflicts implements Extension {

  private static final ExtensionId<ErasureConflicts> ID = new OnePerSystem<>(ErasureConflicts::new);
  private static final Logger LOG = LoggerFactory.getLogger(ErasureConflicts.class);
  private static final String NAME = "ringo-erasure-conflicts";
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

  /** Asks a node to suspend the erasures that conflict with a policy. */
  record Review(DomainName domain, RetentionPolicy policy, ActorRef<Suspended> replyTo)
      implements ControlMessage {}

  /** The suspended erasures of a domain, by the hash codes of their key hashes. */
  public record Suspended(Set<Integer> hashes) implements ControlMessage {

    public static final Suspended NONE = new Suspended(Set.of());

    /** Whether an entry may have been erased by one of these erasures. */
    public boolean mayCover(ChunkInfo chunk, Frame entry) {
      return !hashes.isEmpty()
          && !entry.has(Frame.SKIP)
          && hashes.contains(Erasure.hash(chunk.creation(), entry.key()).hashCode());
    }

    private Suspended plus(Suspended other) {
      Set<Integer> both = new HashSet<>(hashes);
      both.addAll(other.hashes);
      return new Suspended(both);
    }
  }

  /** All that decides which erasures of a domain are suspended. */
  private record Grounds(RetentionPolicy policy, boolean isLocked, boolean isListed) {}

  private final ActorSystem<?> system;
  private final ClusterView view;
  private final Catalog catalog;
  private final ErasedKeys erased;
  private final NavigableMap<String, Erasure> suspended = new ConcurrentSkipListMap<>();
  private final Map<DomainName, Grounds> reviewed = new ConcurrentHashMap<>();
  private final AtomicBoolean hasUnsaved = new AtomicBoolean();
  private final Map<DomainName, VerifiedPrefixes> verified = new ConcurrentHashMap<>();

  /** The forgotten stores whose return each domain's verification has taken into account. */
  private final Map<DomainName, Set<StoreId>> returned = new HashMap<>();

  /** The replicas whose indexes may lack entries that their files have again. */
  private final Set<ChunkId> restoring = ConcurrentHashMap.newKeySet();

  private volatile boolean knowsAllErasures;
  private volatile Instant lastTrustedTime = Instant.EPOCH;

  private ErasureConflicts(ActorSystem<?> system) {
    this.system = system;
    this.view = ClusterView.get(system);
    this.catalog = Catalog.get(system);
    this.erased = ErasedKeys.get(system);
    PermanentActor.start(
        system, Behaviors.<Review>receiveMessage(this::onReview), NAME, Props.empty());
    erased.attach(this);
  }

  public static ErasureConflicts get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the creation ids of a domain in this node's replicas and catalog. */
  public static Set<Long> creationsOf(ActorSystem<?> system, DomainName domain) {
    Stream<Long> stored =
        Stream.concat(
                LocalReplicaInventory.get(system).ofDomain(domain).values().stream()
                    .map(PublishedReplica::info),
                Catalog.get(system).find(domain).map(CatalogEntry::firstChunk).stream())
            .map(ChunkInfo::creation);
    return Stream.concat(stored, Catalog.get(system).policy(domain).conflicts().creations())
        .collect(Collectors.toSet());
  }

  public Stream<Erasure> suspended() {
    return suspended.values().stream();
  }

  /** Whether an erasure of a key, or of one of its entries, is suspended on this node. */
  private boolean isAnySuspended(String keyHash) {
    String next = suspended.ceilingKey(keyHash);
    return next != null && next.startsWith(keyHash);
  }

  /** Whether the erasure with an id is suspended on this node. */
  public boolean isSuspended(String erasureId) {
    return suspended.containsKey(erasureId);
  }

  /**
   * Adds an erasure to {@link ErasedKeys}, or suspends it. If its key is protected, all reachable
   * nodes are asked for the policy first, and the result fails if one does not respond.
   */
  public CompletionStage<Void> admit(Erasure erasure) {
    DomainName domain = erasure.domain();
    CompletionStage<Boolean> isCurrent =
        erased.covers(erasure) || isSuspended(erasure.id())
            ? CompletableFuture.completedFuture(true)
            : catalog
                .storedPolicy(domain)
                .thenCompose(
                    stored ->
                        protection(domain).test(erasure)
                            ? catalog.refreshPolicy(domain)
                            : CompletableFuture.completedFuture(stored.isPresent()));
    return isCurrent.thenAccept(
        isRead -> {
          if (!isRead) {
            throw new IllegalStateException("the retention policy of " + domain + " is not known");
          }
          place(erasure);
        });
  }

  private synchronized void place(Erasure erasure) {
    DomainName domain = erasure.domain();
    review(domain);
    if (!erased.covers(erasure) && isContested(domain) && conflict(domain).test(erasure)) {
      suspend(erasure);
    } else {
      erased.add(erasure);
      suspended.remove(erasure.id());
    }
  }

  private void suspend(Erasure erasure) {
    if (!isSuspended(erasure.id())) {
      LOG.warn("Erasure {} in {} is suspended after a split", erasure.id(), erasure.domain());
      erased.withdraw(erasure);
      verifyAgain(erasure.domain());
      hasUnsaved.set(true);
    }
    suspended.merge(erasure.id(), erasure, (one, other) -> one.upTo() > other.upTo() ? one : other);
  }

  /** Suspends and resumes erasures as policies change. Blocks; must not overlap with a pass. */
  public void reviewAll() {
    Stream.concat(erased.domains().stream(), reviewed.keySet().stream()).forEach(this::review);
    if (hasUnsaved.getAndSet(false)) {
      // The last pass may have applied an erasure after it was suspended.
      verified.clear();
      try {
        erased.saveWithdrawals();
      } catch (IOException e) {
        hasUnsaved.set(true);
        LOG.debug("Suspended erasures will be saved later: {}", e.toString());
      }
    }
  }

  private synchronized void review(DomainName domain) {
    if (!isContested(domain)) {
      return;
    }
    RetentionPolicy policy = catalog.policy(domain);
    List<StoreId> present = policy.decidedWithout().filter(view.membership()::contains).toList();
    if (returned.computeIfAbsent(domain, any -> new HashSet<>()).addAll(present)) {
      verifyAgain(domain);
    }
    Grounds grounds = new Grounds(policy, isLocked(policy), catalog.find(domain).isPresent());
    if (grounds.equals(reviewed.put(domain, grounds))) {
      return;
    }
    if (!policy.wasReunited()) {
      // The conflict has to outlast the membership of the store that returned.
      catalog.markReunited(domain);
    }
    Predicate<Erasure> conflicts = conflict(domain);
    Predicate<Erasure> isInDomain = erasure -> erasure.domain().equals(domain);
    erased.all().filter(isInDomain.and(conflicts)).toList().forEach(this::suspend);
    for (Erasure resumed : suspended().filter(isInDomain.and(conflicts.negate())).toList()) {
      erased.add(resumed);
      suspended.remove(resumed.id());
    }
  }

  /** Records that all committed erasures have been {@link #admit admitted} since the start. */
  public void onCaughtUp() {
    knowsAllErasures = true;
  }

  /** Returns a domain's current verification. Extending it has no effect once it is obsolete. */
  public VerifiedPrefixes verified(DomainName domain) {
    return verified.computeIfAbsent(domain, any -> new VerifiedPrefixes());
  }

  public void verifyAgain(DomainName domain) {
    verified.remove(domain);
  }

  /** Refuses the affected reads of a replica until {@link #endRestoration}. */
  public void beginRestoration(ChunkId chunk) {
    restoring.add(chunk);
  }

  public void endRestoration(ChunkId chunk) {
    restoring.remove(chunk);
  }

  /** See {@link ErasedKeys#awaitsRestoration}. An open replica's new entries are checked here. */
  boolean awaitsRestoration(PublishedReplica replica, Optional<byte[]> key) {
    if (!maySuspend(replica.info(), key)) {
      return false;
    }
    VerifiedPrefixes prefixes = verified(replica.info().domain());
    return !(replica.isClosed() ? prefixes.covers(replica) : prefixes.extendToPlaceholder(replica))
        || restoring.contains(replica.info().id());
  }

  /** Whether any closed replica of a domain awaits the restoration of a key. No I/O. */
  boolean awaitsRestoration(DomainName domain, Optional<byte[]> key) {
    if (!isContested(domain)) {
      return false;
    }
    Collection<PublishedReplica> replicas =
        LocalReplicaInventory.get(system).ofDomain(domain).values();
    return replicas.stream().limit(1).anyMatch(first -> maySuspend(first.info(), key))
        && !replicas.stream().filter(PublishedReplica::isClosed).allMatch(verified(domain)::covers);
  }

  /** Whether an erasure of a key, or of any key, is suspended or may turn out to be. */
  private boolean maySuspend(ChunkInfo chunk, Optional<byte[]> key) {
    DomainName domain = chunk.domain();
    if (chunk.isTable() || !isContested(domain)) {
      return false;
    }
    review(domain);
    if (!knowsAllErasures && catalog.find(BuiltInTables.ERASURES).isPresent()) {
      return isProtected(domain);
    }
    return key.map(it -> isAnySuspended(Erasure.hash(chunk.creation(), it)))
        .orElseGet(() -> suspended().anyMatch(erasure -> erasure.domain().equals(domain)));
  }

  /** Whether a domain has a lock or a hold. */
  boolean isProtected(DomainName domain) {
    RetentionPolicy policy = catalog.policy(domain);
    return isLocked(policy) || !policy.holds().isEmpty() || policy.hasObjectLock();
  }

  /** Whether other nodes may have erased locked or held values. Blocks while it asks them. */
  boolean mayHaveErasedProtected(DomainName domain) {
    boolean isRead = catalog.refreshPolicy(domain).toCompletableFuture().join();
    return isProtected(domain)
        && (catalog.policy(domain).decidedWithout().findAny().isPresent()
            || (!isRead && view.known().forgetVersion() > 0));
  }

  private boolean isContested(DomainName domain) {
    RetentionPolicy policy = catalog.policy(domain);
    if (policy.registers().isEmpty()) {
      return reviewed.containsKey(domain);
    }
    return policy.wasReunited()
        || reviewed.containsKey(domain)
        || policy.decidedWithout().anyMatch(view.membership()::contains);
  }

  private boolean isLocked(RetentionPolicy policy) {
    ClusterClock.get(system).reached().ifPresent(now -> lastTrustedTime = now);
    return lastTrustedTime.isBefore(policy.lockEnd());
  }

  /** Like {@link #protection}, but without locks and holds that are known to follow an erasure. */
  private Predicate<Erasure> conflict(DomainName domain) {
    RetentionPolicy policy = catalog.policy(domain);
    boolean isOrdered = new ErasureOrder(policy).isKnown();
    return protection(domain)
        .and(
            erasure ->
                !isOrdered
                    || policy.conflicts().wasTwoDomainsAt(erasure.upTo())
                    || policy.conflicts().mayHaveMissedObjectLockAt(erasure.upTo()));
  }

  /** Returns a test of whether an erasure may hit values that it must not remove. */
  private Predicate<Erasure> protection(DomainName domain) {
    RetentionPolicy policy = catalog.policy(domain);
    return catalog.isDeleted(domain)
        ? any -> false
        : lockedOrHeld(domain, policy)
            .or(it -> policy.conflicts().mayHaveMissedObjectLockAt(it.upTo()))
            .or(it -> !it.isOfOneEntry() && policy.conflicts().wasTwoDomainsAt(it.upTo()));
  }

  private Predicate<Erasure> lockedOrHeld(DomainName domain, RetentionPolicy policy) {
    boolean isLocked = isLocked(policy);
    if (isLocked || policy.holds().isEmpty()) {
      return any -> isLocked;
    }
    Set<String> held =
        creationsOf(system, domain).stream()
            .flatMap(creation -> policy.holds().stream().map(key -> Erasure.hash(creation, key)))
            .collect(Collectors.toSet());
    // Until the domain's creation is known, any hash may be that of a held key.
    return erasure -> held.isEmpty() || held.contains(erasure.keyHash());
  }

  /**
   * Has all reachable nodes suspend a domain's conflicting erasures, so that they store the entries
   * that a returned replica still has. Empty if one does not respond. Never fails.
   */
  public CompletionStage<Optional<Suspended>> suspendEverywhere(DomainName domain) {
    CompletionStage<Optional<Suspended>> none =
        CompletableFuture.completedFuture(Optional.of(Suspended.NONE));
    if (!isContested(domain) && !isProtected(domain)) {
      return none;
    }
    return catalog
        .refreshPolicy(domain)
        .thenCompose(
            isRead -> {
              if (!isRead) {
                return CompletableFuture.completedFuture(Optional.empty());
              }
              return view.membership().reachable().stream()
                  .filter(node -> isContested(domain))
                  .map(node -> requestReview(node, domain))
                  .reduce(none, (all, one) -> all.thenCombine(one, ErasureConflicts::union));
            });
  }

  private static Optional<Suspended> union(Optional<Suspended> one, Optional<Suspended> other) {
    return one.flatMap(first -> other.map(first::plus));
  }

  private CompletionStage<Optional<Suspended>> requestReview(NodeId node, DomainName domain) {
    RetentionPolicy policy = catalog.policy(domain);
    return view.ask(node, NAME, replyTo -> new Review(domain, policy, replyTo), REPLY_TIMEOUT);
  }

  /** Does not reply until this node has seen the return, too. */
  private Behavior<Review> onReview(Review request) {
    catalog.learn(request.domain(), request.policy());
    if (isContested(request.domain())) {
      review(request.domain());
      Set<Integer> hashes =
          suspended()
              .filter(erasure -> erasure.domain().equals(request.domain()))
              .map(erasure -> erasure.keyHash().hashCode())
              .collect(Collectors.toSet());
      request.replyTo().tell(new Suspended(hashes));
    }
    return Behaviors.same();
  }
}
