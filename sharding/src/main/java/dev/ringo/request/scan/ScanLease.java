package dev.ringo.request.scan;

import dev.ringo.model.Failure;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanResult;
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

  /** Bounds a scan that is slower than the writers of its bucket. */
  static final int MAX_EXTENSIONS = 10;

  private static final Failure TOO_SLOW =
      new Failure(
          Failure.Reason.INVALID,
          "the scan keeps falling behind the writes to its bucket, and compaction may have removed objects before it read their replacements: read faster, or follow the bucket");

  /** Sets the continuation of a page that was requested and completed at the given times. */
  ScanResult apply(Scan scan, Page page, long startNanos, long nowNanos) {
    if (scan.extensions() > MAX_EXTENSIONS) {
      return new ScanResult.ScanFailed(TOO_SLOW);
    }
    OptionalLong leasedAt =
        scan.end().isEmpty() ? OptionalLong.of(startNanos) : scan.leasedAtNanos();
    if (leasedAt.isEmpty()) {
      return page;
    }
    boolean hasLapsed = nowNanos - leasedAt.getAsLong() >= duration.toNanos();
    boolean foundNothing = scan.end().isEmpty() && page.next().compareTo(scan.from()) == 0;
    OptionalLong next = isRenewable && !hasLapsed ? OptionalLong.of(startNanos) : leasedAt;
    return new Page(
        page.entries(),
        page.later(),
        page.more()
            .map(it -> withLease(it, next, scan.extensions()))
            .or(
                () ->
                    Optional.of(page.later())
                        .filter(any -> hasLapsed && !foundNothing)
                        .map(it -> withLease(it, OptionalLong.empty(), scan.extensions() + 1))));
  }

  private static Scan withLease(Scan scan, OptionalLong leasedAt, int extensions) {
    return new Scan(scan.from(), scan.end(), scan.domain(), scan.atStart(), leasedAt, extensions);
  }
}
