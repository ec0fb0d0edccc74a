package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.client.Failure;
import dev.ringo.client.Failure.Reason;
import dev.ringo.client.GetOptions;
import dev.ringo.client.Scan;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.ScanResult;
import dev.ringo.client.ScanResult.Page;
import dev.ringo.client.ScanResult.ScanFailed;
import dev.ringo.client.internal.ChunkRead.Failed;
import dev.ringo.client.internal.ChunkRead.Scanned;
import dev.ringo.cluster.ClusterView;
import dev.ringo.format.TimeSpan;
import dev.ringo.replica.ReplicaBounds.TimeQuery;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.Selection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Scans domains chunk by chunk. A scan first asks the owner where the last chunk ends, and returns
 * the entries that were acknowledged by then. Sealed chunks are read from closed replicas, and the
 * last one through its owner. A scan by time skips the sealed chunks outside its span.
 */
record Scans(KnownChunks chunks, ChunkReads reads, ClusterView view) {

  private record ScanContext(
      DomainName domain, Scan scan, int max, GetOptions options, ReplyBudget budget) {

    ReadRequest of(long chunk, long from, long upTo) {
      Selection selection = Selection.all(options.times());
      return new ReadRequest(
          domain, chunk, selection, from, upTo, max, LocalLog.MAX_READ_BYTES, true, options);
    }

    ScanContext atStartOf(long chunk) {
      return new ScanContext(
          domain, new Scan(new ScanCursor(chunk, 1), scan.end()), max, options, budget);
    }

    Page page(List<ScanResult.Entry> entries, ScanCursor next, Optional<ScanCursor> scanEnd) {
      Optional<DomainName> internalName = Optional.of(domain);
      return new Page(
          entries,
          new Scan(next, Optional.empty(), internalName),
          scanEnd.map(end -> new Scan(next, Optional.of(end), internalName)));
    }
  }

  /** Returns the next page, with at most {@code max} entries. */
  CompletionStage<ScanResult> page(
      DomainName domain, Scan scan, int max, GetOptions options, ReplyBudget budget) {
    ScanCursor from = chunks.live(domain, scan.from());
    ScanContext context = new ScanContext(domain, new Scan(from, scan.end()), max, options, budget);
    return scan.end()
        .map(end -> seekAndRead(context, end))
        .orElseGet(() -> readToEndOf(context, chunks.of(domain) - 1));
  }

  /** Finds the end of the domain first, in this chunk or a later one. */
  private CompletionStage<ScanResult> readToEndOf(ScanContext context, long chunk) {
    return reads
        .read(context.of(chunk, Long.MAX_VALUE, 0), false, context.budget())
        .thenCompose(
            outcome -> {
              if (outcome instanceof Failed failed) {
                return completedFuture(new ScanFailed(failed.failure()));
              }
              Scanned last = (Scanned) outcome;
              chunks.learn(context.domain(), last.chunks());
              return last.chunks() > chunk + 1
                  ? readToEndOf(context, last.chunks() - 1)
                  : seekAndRead(context, new ScanCursor(chunk, last.upTo() + 1));
            });
  }

  private CompletionStage<ScanResult> seekAndRead(ScanContext context, ScanCursor end) {
    ScanCursor from = context.scan().from();
    TimeSpan span = context.options().times();
    if (span.equals(TimeSpan.ALWAYS) || from.index() > 1 || from.chunk() >= end.chunk()) {
      return read(context, end);
    }
    TimeQuery query = new TimeQuery(context.domain(), span, from.chunk(), end.chunk());
    return TimeSeek.firstToRead(view, query, context.budget().deadlineNanos())
        .thenCompose(first -> read(context.atStartOf(first), end));
  }

  private CompletionStage<ScanResult> read(ScanContext context, ScanCursor end) {
    ScanCursor from = context.scan().from();
    boolean isEndLive = !chunks.isExpired(context.domain(), end.chunk());
    if (isEndLive
        && from.compareTo(end) > 0
        && context.options().read() == GetOptions.Read.CONFIRMED) {
      String message = "the domain ends at " + end + ", before " + from;
      return completedFuture(new ScanFailed(new Failure(Reason.INVALID, message)));
    }
    if (from.compareTo(end) >= 0) {
      return completedFuture(context.page(List.of(), from, Optional.empty()));
    }
    boolean isLast = from.chunk() == end.chunk();
    boolean isSealed = from.chunk() < chunks.of(context.domain()) - 1;
    return reads
        .read(
            context.of(from.chunk(), from.index(), isLast ? end.index() - 1 : 0),
            isSealed,
            context.budget())
        .thenApply(
            outcome ->
                outcome instanceof Failed failed
                    ? new ScanFailed(failed.failure())
                    : page(context, (Scanned) outcome, end));
  }

  private static ScanResult page(ScanContext context, Scanned scanned, ScanCursor end) {
    ScanCursor from = context.scan().from();
    boolean hasMoreInChunk = scanned.next() > 0;
    boolean isConfirmed = context.options().read() == GetOptions.Read.CONFIRMED;
    // The requested end may be after the domain's end.
    boolean isOpen = scanned.chunks() <= from.chunk() + 1;
    boolean isLast = isOpen || from.chunk() == end.chunk();
    if (!isLast && from.index() > scanned.upTo() + 1 && isConfirmed) {
      String message = "its chunk ends at " + scanned.upTo() + ", before " + from;
      return new ScanFailed(new Failure(Reason.INVALID, message));
    }
    ScanCursor next =
        hasMoreInChunk || isLast
            ? new ScanCursor(
                from.chunk(),
                hasMoreInChunk ? scanned.next() : Math.max(from.index(), scanned.upTo() + 1))
            : new ScanCursor(from.chunk() + 1, 1);
    // A single replica, read with {@code ANY}, may end earlier.
    boolean isAtEnd = isLast && !hasMoreInChunk;
    return context.page(
        scanned.entries(),
        next,
        isAtEnd || next.compareTo(end) >= 0 ? Optional.empty() : Optional.of(end));
  }
}
