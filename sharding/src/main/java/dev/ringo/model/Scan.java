package dev.ringo.model;

import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A scan of a domain's entries, in acknowledgement order.
 *
 * @param from the position of the next entry
 * @param end the position before which the scan ends; empty, or the start of a later chunk, for the
 *     end of all entries that are acknowledged when the scan begins
 * @param domain internal name of the domain to which the position belongs: the scan fails if that
 *     was deleted. Empty for the domain that has the name now
 * @param atStart the retention policy when the scan left {@link ScanCursor#START}. What had expired
 *     by then is no gap
 * @param leasedAtNanos set by the client for a scan of a bucket without a requested end: the {@link
 *     System#nanoTime} at which compaction was last known to have left its entries alone
 * @param extensions how often such a scan has continued to a later end, because it was too slow
 */
public record Scan(
    ScanCursor from,
    Optional<ScanCursor> end,
    Optional<DomainName> domain,
    RetentionPolicy atStart,
    OptionalLong leasedAtNanos,
    int extensions) {

  public Scan(
      ScanCursor from,
      Optional<ScanCursor> end,
      Optional<DomainName> domain,
      RetentionPolicy atStart) {
    this(from, end, domain, atStart, OptionalLong.empty(), 0);
  }

  public Scan(ScanCursor from, Optional<ScanCursor> end, Optional<DomainName> domain) {
    this(from, end, domain, RetentionPolicy.NONE);
  }

  public Scan(ScanCursor from, Optional<ScanCursor> end) {
    this(from, end, Optional.empty());
  }

  public static Scan of(ScanCursor from) {
    return new Scan(from, Optional.empty());
  }

  /** Returns the same scan at another position. */
  public Scan at(ScanCursor position) {
    return new Scan(position, end, domain, atStart, leasedAtNanos, extensions);
  }
}
