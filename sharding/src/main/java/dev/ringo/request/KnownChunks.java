package dev.ringo.request;

import dev.ringo.format.Frame;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.ScanCursor;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A lower bound on each domain's chunk count, from the catalog and from owners' replies.
 * Thread-safe.
 */
public final class KnownChunks {

  /** Maximum number of multi-chunk domains to cache. Owners report evicted counts again. */
  private static final int MAX_DOMAINS = 100_000;

  public static final Failure IS_TABLE =
      new Failure(Reason.OTHER_KIND, "this is the name of a table, not of a domain");

  private final Function<DomainName, Optional<CatalogEntry>> catalog;
  private final Function<DomainName, RetentionPolicy> policies;
  private final BiPredicate<ChunkInfo, Frame> isErased;
  private final Map<DomainName, Long> reported = new ConcurrentHashMap<>();

  /**
   * @param catalog finds a domain in this node's catalog
   * @param policies finds a domain's retention policy, which says which chunks have expired
   */
  public KnownChunks(
      Function<DomainName, Optional<CatalogEntry>> catalog,
      Function<DomainName, RetentionPolicy> policies,
      BiPredicate<ChunkInfo, Frame> isErased) {
    this.catalog = catalog;
    this.policies = policies;
    this.isErased = isErased;
  }

  /** Returns the known number of chunks, at least 1. */
  public long of(DomainName domain) {
    long listed = catalog.apply(domain).map(CatalogEntry::chunks).orElse(1L);
    long last = Math.max(listed, reported.getOrDefault(domain, 1L));
    return Math.max(last, first(domain) + 1);
  }

  /** Returns the newest known chunk; empty if the catalog lists no such domain. */
  public Optional<ChunkInfo> newest(DomainName domain) {
    return catalog
        .apply(domain)
        .filter(entry -> !entry.table())
        .map(entry -> entry.firstChunk().at(of(domain) - 1));
  }

  /** Returns the number of the oldest chunk that has not expired. */
  public long first(DomainName domain) {
    return policies.apply(domain).first();
  }

  public boolean isExpired(DomainName domain, long chunk) {
    return policies.apply(domain).isExpired(chunk);
  }

  /** Returns a test for the entries of a domain that this member knows to be erased. */
  public Predicate<Frame> erasedIn(DomainName domain) {
    Optional<ChunkInfo> first = catalog.apply(domain).map(CatalogEntry::firstChunk);
    return entry -> first.isPresent() && isErased.test(first.get(), entry);
  }

  public RetentionPolicy policy(DomainName domain) {
    return policies.apply(domain);
  }

  /** Returns the position, or the beginning of the next live chunk if its chunk has expired. */
  public ScanCursor live(DomainName domain, ScanCursor from) {
    return live(policies.apply(domain), from);
  }

  public static ScanCursor live(RetentionPolicy known, ScanCursor from) {
    return known.isExpired(from.chunk())
        ? new ScanCursor(known.live(from.chunk(), known.first() + 1).findFirst().orElseThrow(), 1)
        : from;
  }

  /** Returns the failure of a request to a domain if the name belongs to a table. */
  public Optional<Failure> checkIsDomain(DomainName name) {
    return catalog.apply(name).filter(CatalogEntry::table).map(table -> IS_TABLE);
  }

  /** Whether the catalog lists a domain as {@code noindex}, so that gets find nothing in it. */
  public boolean isUnindexed(DomainName domain) {
    return catalog.apply(domain).filter(CatalogEntry::noindex).isPresent();
  }

  /** Records a lower bound on a domain's chunk count, reported by an owner or a replica. */
  public void learn(DomainName domain, long chunks) {
    if (chunks > of(domain)) {
      if (reported.size() >= MAX_DOMAINS) {
        reported.clear();
      }
      reported.merge(domain, chunks, Math::max);
    }
  }
}
