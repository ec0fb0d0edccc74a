package dev.ringo.request.scan;

import dev.ringo.model.Scan;
import dev.ringo.model.ScanResult.Page;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The time for which compaction leaves a scan of a bucket the objects that are overwritten after
 * its end. A scan whose lease has lapsed continues to the bucket's new end, and so returns their
 * successors. An end that the caller has chosen never moves. Pure.
 *
 * @param isRenewable whether compaction asks this member for its {@link RecentScans}
 */
public record ScanLease(Duration duration, boolean isRenewable) {

  /** Sets the continuation of a page that was requested and completed at the given times. */
  public Page apply(Scan scan, Page page, long startNanos, long nowNanos) {
    OptionalLong leasedAt =
        scan.end().isEmpty() ? OptionalLong.of(startNanos) : scan.leasedAtNanos();
    if (leasedAt.isEmpty()) {
      return page;
    }
    boolean hasLapsed = nowNanos - leasedAt.getAsLong() >= duration.toNanos();
    boolean foundNothing = scan.end().isEmpty() && page.next().equals(scan.from());
    OptionalLong next = isRenewable && !hasLapsed ? OptionalLong.of(startNanos) : leasedAt;
    return new Page(
        page.entries(),
        page.later(),
        page.more()
            .map(it -> new Scan(it.from(), it.end(), it.domain(), it.atStart(), next))
            .or(() -> Optional.of(page.later()).filter(any -> hasLapsed && !foundNothing)));
  }
}
