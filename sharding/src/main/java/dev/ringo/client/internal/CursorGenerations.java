package dev.ringo.client.internal;

import dev.ringo.client.Failure;
import dev.ringo.client.Scan;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.ScanResult;
import dev.ringo.retention.RetentionPolicy;
import java.util.Arrays;
import java.util.Optional;

/**
 * Translates between log positions and the cursors that readers get. Each log that was replaced in
 * or before a chunk adds a billion to the indexes of its cursors, so that older cursors can be
 * rejected, as Kafka does with leader epochs (KIP-320). The start of a chunk is always index 1.
 */
final class CursorGenerations {

  private static final long STEP = 1_000_000_000;

  private final RetentionPolicy policy;
  private final long[] divergences;

  CursorGenerations(RetentionPolicy policy) {
    this.policy = policy;
    this.divergences = policy.divergences().sorted().toArray();
  }

  private long generationOf(long chunk) {
    return Arrays.stream(divergences).filter(diverged -> diverged <= chunk).count();
  }

  /** Fails if a cursor may belong to a log that was replaced. Expiry has a failure of its own. */
  Optional<Failure> check(ScanCursor cursor) {
    if (cursor.index() == 1
        || cursor.index() / STEP >= generationOf(cursor.chunk())
        || policy.isExpired(cursor.chunk())) {
      return Optional.empty();
    }
    String message =
        "nodes that had continued separately have reunited, so a reader at %s may have missed"
            + " entries: read again from %s, and skip the ids that you have seen";
    ScanCursor start = KnownChunks.live(policy, new ScanCursor(divergences[0], 1));
    return Optional.of(new Failure(Failure.Reason.INVALID, message.formatted(cursor, start)));
  }

  static ScanCursor toPosition(ScanCursor cursor) {
    return new ScanCursor(cursor.chunk(), Math.max(1, cursor.index() % STEP));
  }

  static Scan toPositions(Scan scan) {
    Optional<ScanCursor> end = scan.end().map(CursorGenerations::toPosition);
    return new Scan(toPosition(scan.from()), end, scan.domain(), scan.atStart());
  }

  ScanCursor toCursor(ScanCursor position) {
    return toCursor(position, 0);
  }

  private ScanCursor toCursor(ScanCursor position, long minGeneration) {
    long generation = Math.max(minGeneration, generationOf(position.chunk()));
    return position.index() == 1
        ? position
        : new ScanCursor(position.chunk(), generation * STEP + position.index());
  }

  /** Translates the result of a read from a cursor, which may be newer than this node's policy. */
  ScanResult toCursors(ScanResult result, ScanCursor from) {
    long min = from.index() / STEP;
    if ((divergences.length == 0 && min == 0) || !(result instanceof ScanResult.Page page)) {
      return result;
    }
    return new ScanResult.Page(
        page.entries().stream()
            .map(it -> new ScanResult.Entry(it.key(), it.value(), toCursor(it.next(), min)))
            .toList(),
        toCursors(page.later(), min),
        page.more().map(more -> toCursors(more, min)));
  }

  private Scan toCursors(Scan scan, long min) {
    Optional<ScanCursor> end = scan.end().map(position -> toCursor(position, min));
    return new Scan(toCursor(scan.from(), min), end, scan.domain(), scan.atStart());
  }
}
