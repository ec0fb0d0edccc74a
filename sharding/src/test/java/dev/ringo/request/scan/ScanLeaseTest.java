package dev.ringo.request.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.model.ScanResult.Page;
import dev.ringo.retention.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class ScanLeaseTest {
  private static final ScanLease NODE = new ScanLease(Duration.ofNanos(10), true);
  private static final ScanLease CLIENT = new ScanLease(Duration.ofNanos(10), false);
  private static final ScanCursor END = new ScanCursor(0, 99);
  private static final Scan ALL = Scan.of(ScanCursor.START);
  private static final Scan EXTENDED =
      new Scan(
          END, Optional.empty(), Optional.empty(), RetentionPolicy.NONE, OptionalLong.empty(), 1);
  private static final Page LAST = new Page(List.of(), Scan.of(END), Optional.empty());

  /** Reads a page at each time, and returns what follows the last one. */
  private static Optional<Scan> read(ScanLease lease, Scan first, long... times) {
    Optional<Scan> scan = Optional.of(first);
    for (int i = 0; i < times.length; i++) {
      ScanCursor next = new ScanCursor(0, i + 2);
      Page page = new Page(List.of(), Scan.of(next), Optional.of(new Scan(next, Optional.of(END))));
      scan =
          ((Page)
                  lease.apply(
                      scan.orElseThrow(), i + 1 < times.length ? page : LAST, times[i], times[i]))
              .more();
    }
    return scan;
  }

  @Test
  void aScanContinuesPastItsEndOnlyAfterAPause() {
    assertThat(read(NODE, ALL, 0, 9, 18, 27)).isEmpty();
    assertThat(read(NODE, ALL, 0, 10, 11, 12)).contains(EXTENDED);
  }

  @Test
  void aMemberWithoutReplicasCannotRenewTheLease() {
    assertThat(read(CLIENT, ALL, 0, 9)).isEmpty();
    assertThat(read(CLIENT, ALL, 0, 9, 18)).contains(EXTENDED);
  }

  @Test
  void aScanStopsAtARequestedEndAndWhenNothingIsNew() {
    assertThat(read(NODE, new Scan(ScanCursor.START, Optional.of(END)), 0, 50)).isEmpty();
    assertThat(((Page) NODE.apply(Scan.of(END), LAST, 0, 50)).more()).isEmpty();
  }

  @Test
  void aScanThatKeepsFallingBehindFailsUnlessItFollows() {
    Scan scan = ALL;
    for (int i = 0; i <= ScanLease.MAX_EXTENSIONS; i++) {
      scan = read(CLIENT, scan, 0, 10).orElseThrow();
    }
    assertThat(CLIENT.apply(scan, LAST, 0, 0)).isInstanceOf(ScanResult.ScanFailed.class);
    assertThat(((Page) CLIENT.apply(ALL, LAST, 0, 10)).moreFor(true)).isEmpty();
  }
}
