package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.cluster.ClusterView;
import dev.ringo.replica.CopyReader;
import dev.ringo.replica.IdentitiesRequest;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replication.KnownEntries;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.log.StoredLog.Identity;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reader that gets the identities of the newest entries from a copy after a takeover, page by
 * page. If no reachable copy has all of them intact, it takes the readable ones of one copy; then a
 * put that may be among the others is refused.
 */
final class KnownEntriesLoader {

  /** The most that the clocks of writers and owners may differ. */
  private static final long CLOCK_SLACK_SECONDS = 60;

  private static final Logger LOG = LoggerFactory.getLogger(KnownEntriesLoader.class);

  /** The time after which incomplete answers are accepted: copies may only be busy. */
  private static final Duration ALL_WANTED = Duration.ofSeconds(1);

  /** The longest pause before a request is repeated: about half of the takeover timeout. */
  private static final int MOST_TICKS = 10;

  private final ClusterView view;
  private final ClusterClock clock;
  private final ChunkId chunk;
  private final KnownEntries.Limits limits;
  private final ActorRef<IdentitiesRequest.Identified> onPage;

  /** A random number, so that answers to an earlier ownership of this entity are ignored. */
  private final long request = ThreadLocalRandom.current().nextLong();

  /** Null before the first page. */
  private KnownEntries known;

  /** The copy that is being read; null before the start. */
  private ReplicaId source;

  /** The next index to read; 0 before the first page. */
  private long next;

  private long through;
  private long bytes;
  private long last;
  private long lastPageNanos = System.nanoTime();
  private long waitsSinceNanos = lastPageNanos;
  private int waitedTicks;

  /** The ticks before a request is repeated. Never falls: a duplicate delays the next page. */
  private int pause = 2;

  /** The copies that were asked since the last page arrived. */
  private final Set<ReplicaId> asked = new HashSet<>();

  /** Whether a damaged copy should send the identities that it can still read. */
  private boolean evenSome;

  private boolean isComplete = true;
  private long newestSecond;

  private volatile boolean isOld;

  KnownEntriesLoader(
      ActorContext<OwnerMessage> context, ChunkId chunk, KnownEntries.Limits limits) {
    this.view = ClusterView.get(context.getSystem());
    this.clock = ClusterClock.get(context.getSystem());
    this.chunk = chunk;
    this.limits = limits;
    this.onPage =
        context.messageAdapter(
            IdentitiesRequest.Identified.class,
            page -> new ChunkOwner.Answered(() -> received(page)));
  }

  /**
   * Starts to read, unless that has begun already.
   *
   * @param lastIndex last index of the log when it was taken over
   */
  void start(long lastIndex, List<ReplicaId> holders) {
    if (last > 0) {
      return;
    }
    last = lastIndex;
    lastPageNanos = System.nanoTime();
    waitsSinceNanos = lastPageNanos;
    ask(holders);
  }

  /** Returns the greatest age of an entry whose idempotency key may still count. */
  static long keptSeconds(KnownEntries.Limits limits) {
    return limits.keySeconds() + CLOCK_SLACK_SECONDS;
  }

  /** Returns the seconds of a monotonic clock. */
  static long elapsedSeconds() {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
  }

  boolean isLoaded() {
    return known != null && through == last;
  }

  /** Whether the log has an entry that is older than any idempotency key. For any thread. */
  boolean isOld() {
    return isOld;
  }

  long request() {
    return request;
  }

  KnownEntries get() {
    return known;
  }

  /** Returns the index of the last entry to read. Only copies that hold it are asked. */
  long last() {
    return last;
  }

  /** Returns the bytes of user data in the log, once the entries are loaded. */
  long bytes() {
    return bytes;
  }

  /** Returns the time of the last request that was no repetition: each copy gets the full time. */
  long waitsSinceNanos() {
    return waitsSinceNanos;
  }

  /** Asks again, perhaps another copy, if no page came for a while. Called at each tick. */
  void resume(List<ReplicaId> holders) {
    if (last > 0 && !isLoaded() && ++waitedTicks >= pause && !holders.isEmpty()) {
      pause = Math.min(2 * pause, MOST_TICKS);
      ask(holders);
    }
  }

  private void ask(List<ReplicaId> holders) {
    if (holders.isEmpty()) {
      return;
    }
    List<ReplicaId> others = holders.stream().filter(holder -> !asked.contains(holder)).toList();
    boolean isLate = System.nanoTime() - lastPageNanos > ALL_WANTED.toNanos();
    if (others.isEmpty() && isLate && !evenSome) {
      evenSome = true;
      // The copies get the same time again.
      waitsSinceNanos = System.nanoTime();
    }
    List<ReplicaId> from = others.isEmpty() ? holders : others;
    source = from.get(ThreadLocalRandom.current().nextInt(from.size()));
    askSource();
  }

  private void askSource() {
    waitedTicks = 0;
    if (asked.add(source)) {
      waitsSinceNanos = System.nanoTime();
    }
    long allFrom = Math.max(1, last - limits.entries() + 1);
    view.tell(
        source.node(),
        CopyReader.NAME,
        new IdentitiesRequest(
            Optional.of(source),
            chunk,
            next,
            allFrom,
            keptSeconds(limits),
            last,
            evenSome,
            request,
            onPage));
  }

  void received(IdentitiesRequest.Identified page) {
    boolean isNext = page.request() == request && last > 0 && !isLoaded() && page.first() == next;
    if (!isNext) {
      return;
    }
    if (known == null) {
      known = new KnownEntries(limits, page.newestBefore());
    }
    // By now, a table's copy may have forgotten more ids, or another copy answers that knows fewer.
    known.forgotten(page.newestBefore());
    page.identities().forEach(identity -> add(identity, page.keysFrom()));
    newestSecond = Math.max(newestSecond, page.newestBefore());
    isOld |=
        (page.newestBefore() > 0 && page.keysFrom() > last - limits.entries())
            || page.identities().stream().anyMatch(entry -> entry.index() < page.keysFrom());
    isComplete &= page.isComplete();
    if (!isComplete) {
      // The unreadable ids are not newer than this, if the clocks of their writers are right.
      long newest = Math.max(clock.now().getEpochSecond(), newestSecond);
      known.someAreUnknown(newest + CLOCK_SLACK_SECONDS, elapsedSeconds());
    }
    evenSome = !page.isComplete();
    asked.clear();
    through = page.through();
    bytes = page.bytes();
    next = through + 1;
    lastPageNanos = System.nanoTime();
    if (!isLoaded()) {
      askSource();
    } else if (!isComplete) {
      LOG.warn(
          "The deduplication window of {} is incomplete because every replica has damaged"
            + " entries: puts with ids up to second {} are refused, and for {} seconds so are"
            + " puts with idempotency keys",
          chunk,
          known.horizonSeconds(),
          limits.keySeconds());
    }
  }

  private void add(Identity identity, long keysFrom) {
    known.add(identity.id(), identity.contentHash(), identity.index());
    newestSecond = Math.max(newestSecond, identity.id().seconds());
    identity
        .key()
        .filter(key -> identity.index() >= keysFrom)
        .ifPresent(
            key -> known.addKey(key, known(identity), elapsedSeconds(), likely(identity, clock)));
  }

  static KnownEntries.Known known(Identity identity) {
    return new KnownEntries.Known(identity.id(), identity.contentHash(), identity.index());
  }

  /** Returns the elapsed second when an entry was put, if its writer's clock and this one agree. */
  static long likely(Identity identity, ClusterClock clock) {
    long age = clock.now().getEpochSecond() - identity.id().seconds();
    return elapsedSeconds() - Math.max(0, age);
  }
}
