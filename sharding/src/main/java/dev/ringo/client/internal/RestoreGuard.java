package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Source;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.ringo.catalog.Catalog;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure;
import dev.ringo.client.FetchResult;
import dev.ringo.client.GetOptions;
import dev.ringo.client.ReadException;
import dev.ringo.client.Scan;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.ScanResult;
import dev.ringo.client.ScanResult.Page;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Feature;
import dev.ringo.format.Arrival;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.TimeSpan;
import dev.ringo.format.file.Erasure;
import dev.ringo.maintenance.erasure.ErasedKey;
import dev.ringo.maintenance.erasure.Eraser;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.agrona.collections.LongHashSet;

/**
 * Checks what a chunk's owner cannot know about restored entries: whether their domain is locked
 * and in use, and whether an earlier chunk has their ids. Both checks are scans by time, which skip
 * nearly all chunks of a domain that is restored in order. Thread-safe.
 */
final class RestoreGuard {

  private static final Failure IN_USE =
      new Failure(
          Failure.Reason.LOCKED,
          "the domain is locked and in use, so nothing can be restored into it: restore under"
              + " another name");

  private static final Failure NOT_UPGRADED =
      new Failure(
          Failure.Reason.LOCKED,
          "a locked domain can be restored only when all nodes are upgraded: finish the upgrade,"
              + " or restore under another name");

  private static final Failure ERASED =
      new Failure(
          Failure.Reason.INVALID,
          "a restored entry or its key was erased in this domain: continue with 'ringo restore"
              + " --other-erasures apply', or restore under another name");

  private static final Failure TOO_MANY_IDS =
      new Failure(
          Failure.Reason.INVALID,
          "the domain has too many entries of this second to check the id: restore under another"
              + " name");

  /** The timeout of each read. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Seconds by which the id of a put can predate an entry that is before it in the log. */
  private static final long MAX_PUT_SECONDS = 60;

  private static final int PAGE_SIZE = 10_000;

  /** The number of pages after which a scan for ids narrows its time span. */
  private static final int NARROW_AFTER_PAGES = 32;

  private static final int MAX_IDS = 2_000_000;
  private static final int MAX_CACHED_SPANS = 4;
  private static final int MAX_CACHED_DOMAINS = 1000;
  private static final Duration CACHE_TIME = Duration.ofMinutes(1);

  /** The ids that a domain has within a time span, in the sealed chunks before {@code chunk}. */
  record UsedIds(DomainName domain, long chunk, TimeSpan span, LongHashSet ids) {

    boolean covers(long target, long second) {
      return target == chunk && span.since() <= second && second < span.until();
    }

    boolean contains(EntryId id) {
      return ids.contains(id.value());
    }

    private UsedIds before(long second) {
      TimeSpan narrower = new TimeSpan(span.since(), Math.max(span.since() + 1, second));
      return new UsedIds(domain, chunk, narrower, ids);
    }
  }

  /**
   * The beginning of a domain that has only restored entries.
   *
   * @param rest the scan of the entries after it
   * @param since an epoch second that the id of any ordinary put has reached; 0 if not known yet
   */
  private record RestoredPrefix(Scan rest, long since) {}

  private record SpanKey(DomainName domain, long chunk, long since) {}

  private final ActorSystem<?> system;
  private final Cache<SpanKey, UsedIds> spans = cache(MAX_CACHED_SPANS);
  private final Cache<DomainName, RestoredPrefix> prefixes = cache(MAX_CACHED_DOMAINS);

  RestoreGuard(ActorSystem<?> system) {
    this.system = system;
  }

  private static <K, V> Cache<K, V> cache(int size) {
    return Caffeine.newBuilder().maximumSize(size).expireAfterWrite(CACHE_TIME).build();
  }

  /**
   * Returns the used ids around an epoch second. Fails with a {@link ReadException} if the domain
   * accepts no restored entries, or cannot be read.
   *
   * @param chunk the number of the chunk that will receive the entries
   * @param rejected entries that are about to get later ids, which must not undo their erasure
   */
  CompletionStage<UsedIds> check(
      DomainName internalName, long chunk, long second, List<Frame> rejected) {
    return Catalog.get(system)
        .resolveName(internalName, TIMEOUT)
        .thenApply(ReadException::nameOrThrow)
        .thenComposeAsync(
            current -> {
              if (!current.equals(internalName)) {
                throw new ReadException(Failure.NO_SUCH_DOMAIN);
              }
              return checkLock(internalName, chunk);
            },
            system.executionContext())
        .thenCompose(allowed -> requireNotErased(internalName, rejected))
        .thenCompose(allowed -> usedIds(internalName, chunk, second));
  }

  private CompletionStage<Done> requireNotErased(DomainName domain, List<Frame> entries) {
    if (entries.isEmpty()) {
      return completedFuture(Done.done());
    }
    return ClusterClient.get(system)
        .newestChunk(domain.baseName(), TIMEOUT)
        .thenCompose(
            chunk ->
                Source.from(entries)
                    .mapAsync(1, entry -> requireNotErased(chunk.creation(), entry))
                    .run(system));
  }

  private CompletionStage<Done> requireNotErased(long creation, Frame entry) {
    String hash = Erasure.hash(creation, entry.key());
    return requireNotErasedBy(hash, entry)
        .thenCompose(done -> requireNotErasedBy(Erasure.idOf(hash, entry.id()), entry));
  }

  private CompletionStage<Done> requireNotErasedBy(String erasureId, Frame entry) {
    return Eraser.table(ClusterClient.get(system))
        .withGets(GetOptions.within(TIMEOUT))
        .fetch(erasureId)
        .thenApply(
            result -> {
              if (result instanceof FetchResult.Present<ErasedKey> erased
                  && entry.id().seconds() <= erased.value().upTo()) {
                throw new ReadException(ERASED);
              } else if (result instanceof FetchResult.NotFetched<ErasedKey> failed
                  && failed.failure().reason() != Failure.Reason.NO_SUCH_DOMAIN) {
                throw new ReadException(failed.failure());
              }
              return Done.done();
            });
  }

  private CompletionStage<Void> checkLock(DomainName domain, long chunk) {
    Instant now = ClusterClock.get(system).reached().orElse(Instant.EPOCH);
    if (!now.isBefore(Catalog.get(system).policy(domain).lockEnd())) {
      return completedFuture(null);
    } else if (!ClusterView.get(system).allSupport(Feature.ARRIVAL_TIMES)) {
      // Nodes of an earlier release make restored entries look like ordinary ones.
      throw new ReadException(NOT_UPGRADED);
    }
    return requireOnlyRestored(
        domain,
        prefixes.get(domain, any -> new RestoredPrefix(Scan.of(ScanCursor.START), 0)),
        new ScanCursor(Math.max(0, chunk - 1), 1));
  }

  /**
   * Scans by time before {@code tail}, and reads every entry from there on. That finds a put
   * whatever the clocks said, unless a whole chunk was restored after it.
   */
  private CompletionStage<Void> requireOnlyRestored(
      DomainName domain, RestoredPrefix prefix, ScanCursor tail) {
    Scan rest = prefix.rest();
    boolean isInTail = rest.from().compareTo(tail) >= 0;
    Scan scan =
        isInTail ? rest : new Scan(rest.from(), Optional.of(tail), rest.domain(), rest.atStart());
    // An arrival by a clock that was ahead says nothing about the ids of later puts.
    boolean isAhead = prefix.since() > ClusterClock.get(system).now().getEpochSecond();
    return read(domain, scan, from(isInTail || isAhead ? 0 : prefix.since()))
        .thenCompose(
            page -> {
              long since = prefix.since();
              for (ScanResult.Entry entry : page.entries()) {
                Arrival arrival =
                    entry
                        .value()
                        .arrival()
                        .filter(Arrival::isRestored)
                        .orElseThrow(() -> new ReadException(IN_USE));
                since = arrival.second() - MAX_PUT_SECONDS;
              }
              if (!isInTail && (page.more().isEmpty() || page.next().compareTo(tail) >= 0)) {
                return requireOnlyRestored(domain, new RestoredPrefix(Scan.of(tail), since), tail);
              }
              prefixes.put(domain, new RestoredPrefix(page.later(), since));
              return page.more().isEmpty()
                  ? completedFuture(null)
                  : requireOnlyRestored(domain, new RestoredPrefix(page.more().get(), since), tail);
            });
  }

  private CompletionStage<UsedIds> usedIds(DomainName domain, long chunk, long second) {
    if (chunk == 0) {
      return completedFuture(new UsedIds(domain, chunk, TimeSpan.ALWAYS, new LongHashSet()));
    }
    for (UsedIds cached : spans.asMap().values()) {
      if (cached.domain().equals(domain) && cached.covers(chunk, second)) {
        return completedFuture(cached);
      }
    }
    Scan earlier = new Scan(ScanCursor.START, Optional.of(new ScanCursor(chunk, 1)));
    return collect(new UsedIds(domain, chunk, from(second), new LongHashSet()), earlier, 0);
  }

  private CompletionStage<UsedIds> collect(UsedIds found, Scan scan, int pages) {
    return read(found.domain(), scan, found.span())
        .thenCompose(
            page -> {
              List<EntryId> ids = page.entries().stream().map(it -> it.value().entry()).toList();
              ids.forEach(id -> found.ids().add(id.value()));
              if (found.ids().size() > MAX_IDS) {
                throw new ReadException(TOO_MANY_IDS);
              } else if (page.more().isEmpty()) {
                spans.put(new SpanKey(found.domain(), found.chunk(), found.span().since()), found);
                return completedFuture(found);
              }
              boolean isLarge = pages >= NARROW_AFTER_PAGES && !ids.isEmpty();
              return collect(
                  isLarge ? found.before(ids.get(0).seconds()) : found,
                  page.more().get(),
                  pages + 1);
            });
  }

  private static TimeSpan from(long second) {
    return new TimeSpan(second, TimeSpan.ALWAYS.until());
  }

  private CompletionStage<Page> read(DomainName domain, Scan scan, TimeSpan span) {
    GetOptions options =
        GetOptions.within(TIMEOUT)
            .skippingExpired()
            .since(Instant.ofEpochSecond(span.since()))
            .until(Instant.ofEpochSecond(Math.min(span.until(), Instant.MAX.getEpochSecond())));
    // Local replicas in memory reply synchronously, and each of their pages would deepen the stack.
    return ClusterClient.get(system)
        .entries(domain, scan, PAGE_SIZE, options)
        .thenApplyAsync(result -> (Page) FailedResult.orThrow(result), system.executionContext());
  }
}
