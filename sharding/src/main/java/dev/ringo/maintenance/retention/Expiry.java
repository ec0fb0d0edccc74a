package dev.ringo.maintenance.retention;

import akka.actor.typed.ActorSystem;
import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.cluster.ClusterView;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.monitoring.DomainSize;
import dev.ringo.monitoring.HealthHost;
import dev.ringo.replica.LocalCopies;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.DomainRules;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.StoredLog.Identity;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The expiry of the oldest chunks of domains, one by one, by their {@link DomainRules}.
 *
 * <pre>
 *   open ──full, or old──> closed ──too old, or domain too large──> expired ──10 s──> dropped
 *                                                                     └──held or not due──> stays
 * </pre>
 *
 * <p>One thread at a time.
 */
public final class Expiry {

  private static final Logger LOG = LoggerFactory.getLogger(Expiry.class);

  /** The time for all nodes to learn that a chunk has expired, before its copies are dropped. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** The pause before a domain that was not too large is measured again, or a chunk sought. */
  private static final Duration REST = Duration.ofSeconds(10);

  /** How far an entry's time may be ahead in the rules: a wrong clock must not mislead for long. */
  private static final Duration AHEAD = Duration.ofMinutes(1);

  private static final Duration ANSWER = Duration.ofSeconds(2);

  /** The number of entries that are read at a time in search of the first one of a user. */
  private static final int PAGE = 64;

  private final ClusterView view;
  private final Catalog catalog;
  private final ClusterClock clock;
  private final LocalCopies local;

  /** The second of the first entry of each open chunk. */
  private final Map<ChunkId, Long> began = new HashMap<>();

  /** The second when each closed chunk with an entry from the future was first seen. */
  private final Map<ChunkId, Long> ahead = new HashMap<>();

  /** The time when the chunk of each copy here was first seen expired, in nanoseconds. */
  private final Map<ChunkId, Long> leaving = new HashMap<>();

  /** The rules under which each chunk with held keys was last searched. */
  private final Map<ChunkId, DomainRules> searched = new HashMap<>();

  /** The time when the size from each chunk on was last found not too large, in nanoseconds. */
  private final Map<ChunkId, Long> measured = new HashMap<>();

  /** The time when each chunk was last sought and not found to be lost, in nanoseconds. */
  private final Map<ChunkId, Long> sought = new HashMap<>();

  /** The chunks of deleted domains that the log has named, as their copies stay. */
  private final Set<ChunkId> warned = new HashSet<>();

  public Expiry(ActorSystem<?> system) {
    this.view = ClusterView.get(system);
    this.catalog = Catalog.get(system);
    this.clock = ClusterClock.get(system);
    this.local = LocalCopies.get(system);
  }

  /** Whether a copy of a deleted or expired chunk may be dropped. */
  public boolean mayDrop(PublishedCopy copy) {
    ChunkId chunk = copy.info().id();
    began.remove(chunk);
    ahead.remove(chunk);
    Optional<Instant> reached = clock.reached();
    boolean isDeleted = catalog.isDeleted(copy.info().domain());
    if (!isDeleted && reached.isEmpty()) {
      return false;
    }
    long now = System.nanoTime();
    boolean isGraceOver = now - leaving.computeIfAbsent(chunk, key -> now) >= GRACE.toNanos();
    if (isDeleted) {
      return mayDropDeleted(copy.info(), reached, isGraceOver);
    }
    // Looks ahead at first: the node that let the chunk expire may have read a later time.
    Instant dropped = reached.get().plus(isGraceOver ? Duration.ZERO : GRACE);
    DomainRules rules = catalog.rules(copy.info().domain());
    if (rules.protects(copy.info().number(), newest(copy), dropped)
        || (isGraceOver && hasHeldKey(copy, rules))) {
      decide(copy, copy.info().number(), true, rules);
      return false;
    }
    return isGraceOver;
  }

  /**
   * Whether the rules allow the deletion, which a part of the cluster may have decided by older
   * ones. Warns only after a while: the release of a hold may arrive later than the deletion.
   */
  private boolean mayDropDeleted(ChunkInfo chunk, Optional<Instant> now, boolean warns) {
    Decision allowed =
        catalog
            .storedRules(chunk.domain())
            .toCompletableFuture()
            .join()
            .map(rules -> rules.removal(Optional.empty(), now))
            .orElse(Decision.UNAVAILABLE);
    if (warns
        && (allowed == Decision.LOCKED || allowed == Decision.HELD)
        && warned.add(chunk.id())) {
      LOG.warn(
          "{} was deleted by nodes that did not know of its lock or legal hold: replica {}"
            + " is retained",
          chunk.domain(),
          chunk.id().directoryName());
    }
    return allowed == Decision.DONE;
  }

  /** Forgets the chunks that have no copy here any more, and measurements that are too old. */
  public void retain(Predicate<ChunkId> isHere) {
    Stream.of(began, ahead, leaving, searched)
        .forEach(chunks -> chunks.keySet().removeIf(isHere.negate()));
    warned.removeIf(isHere.negate());
    long now = System.nanoTime();
    Stream.of(measured, sought)
        .forEach(times -> times.values().removeIf(then -> now - then >= REST.toNanos()));
  }

  /** Lets a chunk expire if that is due. Returns whether the chunk has to be closed first. */
  public boolean mustClose(PublishedCopy copy) {
    leaving.remove(copy.info().id());
    DomainRules rules = catalog.rules(copy.info().domain());
    if (rules.equals(DomainRules.NONE) || copy.info().isTable()) {
      return false;
    } else if (!copy.isClosed()) {
      return !copy.isSealed()
          && (copy.info().number() < rules.first() || isOpenForLong(copy, rules));
    }
    began.remove(copy.info().id());
    if (!clock.reached().orElse(Instant.EPOCH).isBefore(rules.lockEnd())) {
      expire(copy, rules);
    }
    return false;
  }

  private boolean isOpenForLong(PublishedCopy copy, DomainRules rules) {
    if (rules.keep().isEmpty() || copy.entries().entries() == 0) {
      return false;
    }
    ChunkId chunk = copy.info().id();
    long now = clock.reached().orElse(Instant.EPOCH).getEpochSecond();
    if (now > 0 && !began.containsKey(chunk)) {
      began.put(chunk, Math.min(firstSecond(copy).orElse(now), now));
    }
    Duration longest = rules.keep().get().dividedBy(DomainRules.CHUNKS);
    return began.containsKey(chunk) && isOlder(began.get(chunk), longest);
  }

  /** Returns the second of the first entry of a user that is neither erased nor damaged. */
  private static Optional<Long> firstSecond(PublishedCopy copy) {
    long last = copy.log().last();
    for (long from = 1; from <= last; from += PAGE) {
      List<Identity> page = copy.stored().identities(from, from, last, PAGE).list();
      if (!page.isEmpty()) {
        return Optional.of(page.get(0).id().seconds());
      }
    }
    return Optional.empty();
  }

  private boolean isOlder(long second, Duration age) {
    return clock.reached().filter(Instant.ofEpochSecond(second).plus(age)::isBefore).isPresent();
  }

  private static Instant newest(PublishedCopy copy) {
    return Instant.ofEpochSecond(copy.stored().newestSecond(copy.log().last()));
  }

  /**
   * Returns the second of a closed chunk's newest entry. It may be too high after a wrong clock.
   */
  private long newestSecond(PublishedCopy copy) {
    long newest = newest(copy).getEpochSecond();
    long now = clock.reached().map(Instant::getEpochSecond).orElse(newest);
    return newest <= now ? newest : ahead.computeIfAbsent(copy.info().id(), chunk -> now);
  }

  private void expire(PublishedCopy copy, DomainRules rules) {
    DomainName domain = copy.info().domain();
    long number = copy.info().number();
    if (number < rules.first()) {
      // The chunk has expired, and stays because it had a held key or was not due.
      if (!rules.equals(searched.get(copy.info().id()))
          && clock.reached().filter(now -> !rules.protects(number, newest(copy), now)).isPresent()
          && isDue(copy, rules)) {
        if (hasHeldKey(copy, rules)) {
          searched.put(copy.info().id(), rules);
        } else {
          decide(copy, number, false, rules);
        }
      }
    } else if (number == rules.first() && isDue(copy, rules)) {
      decide(copy, number, hasHeldKey(copy, rules), rules);
    } else if (number > rules.first()
        && rules.holds().isEmpty()
        && view.missingNodes().isEmpty()
        && !sought.containsKey(ChunkId.of(rules.first(), domain))
        && LongStream.range(rules.first(), number)
            .allMatch(earlier -> local.copyOf(ChunkId.of(earlier, domain)).isEmpty())
        && isDue(copy, rules)
        && isLost(ChunkId.of(rules.first(), domain))) {
      // No node has a copy by which the oldest chunk could expire.
      decide(copy, rules.first(), false, rules);
    }
  }

  /** Lets a chunk expire or stay, for the entries of a copy of it or of a later chunk. */
  private void decide(PublishedCopy copy, long chunk, boolean stays, DomainRules rules) {
    Instant latest = clock.reached().orElseGet(Instant::now).plus(AHEAD);
    Instant newest = Collections.min(List.of(newest(copy), latest));
    catalog.expire(copy.info().domain(), chunk, stays, newest, rules);
  }

  /** Whether no node is missing, and each one answers that it has no copy of a chunk. */
  private boolean isLost(ChunkId chunk) {
    boolean isLost =
        view.missingNodes().isEmpty()
            && view.membership().addresses().keySet().stream().allMatch(node -> lacks(node, chunk));
    if (!isLost) {
      sought.put(chunk, System.nanoTime());
    }
    return isLost;
  }

  private boolean lacks(NodeId node, ChunkId chunk) {
    return view.<ReplicaHost.Command, ReplicaHost.Answered>await(
            node,
            ReplicaHost.NAME,
            replyTo -> new ReplicaHost.AskForCopy(chunk, 0, Optional.empty(), replyTo),
            ANSWER)
        .filter(answered -> answered.answer().found().isEmpty())
        .isPresent();
  }

  private boolean isDue(PublishedCopy copy, DomainRules rules) {
    return rules.keep().filter(age -> isOlder(newestSecond(copy), age)).isPresent()
        || (rules.keepSize().isPresent()
            && isLarger(copy.info(), mostWith(copy, rules.keepSize().getAsLong())));
  }

  /**
   * Returns the size above which the oldest chunk of a domain expires. Half of the bytes to keep
   * have to be in later chunks, as a small domain may have most of them in this one.
   */
  private static long mostWith(PublishedCopy oldest, long kept) {
    return Math.max(kept, oldest.entries().entryBytes() + kept / 2);
  }

  private static boolean hasHeldKey(PublishedCopy copy, DomainRules rules) {
    return rules.holds().stream().anyMatch(key -> has(copy, key));
  }

  private static boolean has(PublishedCopy copy, byte[] key) {
    try {
      return copy.stored().holds(key, copy.log().last());
    } catch (DamagedEntryException e) {
      // The damaged entry may belong to the key.
      return true;
    }
  }

  /** Whether a domain is too large. Measures it, unless it was not too large a short time ago. */
  private boolean isLarger(ChunkInfo from, long most) {
    long now = System.nanoTime();
    if (now - measured.getOrDefault(from.id(), now - REST.toNanos()) < REST.toNanos()) {
      return false;
    }
    boolean isLarger = sizeFrom(from.domain(), from.number()) > most;
    if (!isLarger) {
      measured.put(from.id(), now);
    }
    return isLarger;
  }

  /**
   * Returns the size of a domain's chunks from a number on, on all nodes that answer; 0 if some
   * chunks count twice: copies that came back may speak for chunks that have other copies by now.
   */
  private long sizeFrom(DomainName domain, long first) {
    CompletionStage<DomainSize> sum =
        CompletableFuture.completedFuture(new DomainSize(domain, 0, 0, 0));
    for (NodeId node : view.membership().reachable()) {
      sum =
          sum.thenCombine(
              view.<HealthHost.HealthRequest, HealthHost.DomainSizes>ask(
                  node,
                  HealthHost.NAME,
                  replyTo -> new HealthHost.AskForSize(domain, first, replyTo),
                  ANSWER),
              Expiry::plus);
    }
    DomainSize size = sum.toCompletableFuture().join();
    long chunks = catalog.find(domain).map(CatalogEntry::chunks).orElse(0L) - first;
    return size.chunks() > chunks ? 0 : size.bytes();
  }

  private static DomainSize plus(DomainSize sum, Optional<HealthHost.DomainSizes> answer) {
    return answer.stream().flatMap(sizes -> sizes.domains().stream()).reduce(sum, DomainSize::plus);
  }
}
