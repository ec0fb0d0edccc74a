package dev.ringo.client.internal;

import dev.ringo.client.ScanCursor;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.retention.DomainRules;
import dev.ringo.client.Failure;
import dev.ringo.client.Failure.Reason;
import dev.ringo.ring.DomainName;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * The number of chunks of each domain, as far as this client knows it from the list of domains and
 * from the answers of owners. A domain may have more. Thread-safe.
 */
final class KnownChunks {

  /** Most domains with several chunks to remember; owners send forgotten numbers again. */
  private static final int MOST = 100_000;

  static final Failure IS_TABLE =
      new Failure(Reason.OTHER_KIND, "this is the name of a table, not of a domain");

  private final Function<DomainName, Optional<CatalogEntry>> list;
  private final Function<DomainName, DomainRules> rules;
  private final Map<DomainName, Long> reported = new ConcurrentHashMap<>();

  /**
   * @param list finds a domain in this node's list of domains
   * @param rules finds the rules of a domain, which say which chunks have expired
   */
  KnownChunks(
      Function<DomainName, Optional<CatalogEntry>> list, Function<DomainName, DomainRules> rules) {
    this.list = list;
    this.rules = rules;
  }

  /** Returns the known number of chunks, at least 1. */
  long of(DomainName domain) {
    long listed = list.apply(domain).map(CatalogEntry::chunks).orElse(1L);
    long last = Math.max(listed, reported.getOrDefault(domain, 1L));
    return Math.max(last, first(domain) + 1);
  }

  /** Returns the number of the oldest chunk that has not expired. */
  long first(DomainName domain) {
    return rules.apply(domain).first();
  }

  boolean isExpired(DomainName domain, long chunk) {
    return rules.apply(domain).isExpired(chunk);
  }

  /** Returns the chunks that have not expired, from {@code from} to before {@code to}. */
  LongStream live(DomainName domain, long from, long to) {
    return rules.apply(domain).live(from, to);
  }

  /** Returns the place, or the beginning of the next live chunk if its chunk has expired. */
  ScanCursor live(DomainName domain, ScanCursor from) {
    DomainRules known = rules.apply(domain);
    return known.isExpired(from.chunk())
        ? new ScanCursor(known.live(from.chunk(), known.first() + 1).findFirst().orElseThrow(), 1)
        : from;
  }

  /** Returns the failure of a request to a domain if the name belongs to a table. */
  Optional<Failure> checkIsDomain(DomainName name) {
    return list.apply(name).filter(CatalogEntry::table).map(table -> IS_TABLE);
  }

  boolean areKeysCached(DomainName domain) {
    return list.apply(domain).filter(CatalogEntry::keycache).isPresent();
  }

  /** Notes that a domain has at least so many chunks, as an owner or a copy answered. */
  void learn(DomainName domain, long chunks) {
    if (chunks > of(domain)) {
      if (reported.size() >= MOST) {
        reported.clear();
      }
      reported.merge(domain, chunks, Math::max);
    }
  }
}
