package dev.ringo.client.internal;

import dev.ringo.client.Scan;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.ScanResult;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.client.internal.ChunkRead.Failed;
import dev.ringo.client.internal.ChunkRead.Scanned;
import dev.ringo.client.ScanResult.Page;
import dev.ringo.client.ScanResult.ScanFailed;
import dev.ringo.storage.log.CopyLog;
import dev.ringo.storage.log.Selection;
import dev.ringo.client.Failure;
import dev.ringo.client.Failure.Reason;
import dev.ringo.client.GetOptions;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The scans of domains, chunk by chunk. A scan first asks the owner where the last chunk ends, and
 * returns the entries that were acknowledged by then. Sealed chunks are read from closed copies,
 * and the last one through its owner.
 */
record Scans(KnownChunks chunks, ChunkReads reads) {

  private record Walk(
      DomainName domain, Scan scan, int most, GetOptions options, ReplyBudget budget) {

    ReadRequest of(long chunk, long from, long upTo) {
      Selection wanted = Selection.all(options.times());
      return new ReadRequest(
          domain, chunk, wanted, from, upTo, most, CopyLog.MAX_READ_BYTES, true, options);
    }

    Page page(List<ScanResult.Entry> entries, ScanCursor next, Optional<ScanCursor> rest) {
      Optional<DomainName> here = Optional.of(domain);
      return new Page(
          entries,
          new Scan(next, Optional.empty(), here),
          rest.map(end -> new Scan(next, Optional.of(end), here)));
    }
  }

  /** Returns the next page, with at most {@code most} entries. */
  CompletionStage<ScanResult> page(
      DomainName domain, Scan scan, int most, GetOptions options, ReplyBudget budget) {
    ScanCursor from = chunks.live(domain, scan.from());
    Walk walk = new Walk(domain, new Scan(from, scan.end()), most, options, budget);
    return scan.end()
        .map(end -> read(walk, end))
        .orElseGet(() -> readToEndOf(walk, chunks.of(domain) - 1));
  }

  /** Finds the end of the domain first, in this chunk or a later one. */
  private CompletionStage<ScanResult> readToEndOf(Walk walk, long chunk) {
    return reads
        .read(walk.of(chunk, Long.MAX_VALUE, 0), false, walk.budget())
        .thenCompose(
            outcome -> {
              if (outcome instanceof Failed failed) {
                return completedFuture(new ScanFailed(failed.failure()));
              }
              Scanned last = (Scanned) outcome;
              chunks.learn(walk.domain(), last.chunks());
              return last.chunks() > chunk + 1
                  ? readToEndOf(walk, last.chunks() - 1)
                  : read(walk, new ScanCursor(chunk, last.upTo() + 1));
            });
  }

  private CompletionStage<ScanResult> read(Walk walk, ScanCursor end) {
    ScanCursor from = walk.scan().from();
    boolean isEndThere = !chunks.isExpired(walk.domain(), end.chunk());
    if (isEndThere
        && from.compareTo(end) > 0
        && walk.options().read() == GetOptions.Read.CONFIRMED) {
      String message = "the domain ends at " + end + ", before " + from;
      return completedFuture(new ScanFailed(new Failure(Reason.INVALID, message)));
    }
    if (from.compareTo(end) >= 0) {
      return completedFuture(walk.page(List.of(), from, Optional.empty()));
    }
    boolean isLast = from.chunk() == end.chunk();
    boolean isSealed = from.chunk() < chunks.of(walk.domain()) - 1;
    return reads
        .read(
            walk.of(from.chunk(), from.index(), isLast ? end.index() - 1 : 0),
            isSealed,
            walk.budget())
        .thenApply(
            outcome ->
                outcome instanceof Failed failed
                    ? new ScanFailed(failed.failure())
                    : page(walk, (Scanned) outcome, end));
  }

  private static ScanResult page(Walk walk, Scanned some, ScanCursor end) {
    ScanCursor from = walk.scan().from();
    boolean isChunkLeft = some.next() > 0;
    boolean isConfirmed = walk.options().read() == GetOptions.Read.CONFIRMED;
    // The requested end may be after the domain's end.
    boolean isOpen = some.chunks() <= from.chunk() + 1;
    boolean isLast = isOpen || from.chunk() == end.chunk();
    if (!isLast && from.index() > some.upTo() + 1 && isConfirmed) {
      String message = "its chunk ends at " + some.upTo() + ", before " + from;
      return new ScanFailed(new Failure(Reason.INVALID, message));
    }
    ScanCursor next =
        isChunkLeft || isLast
            ? new ScanCursor(
                from.chunk(), isChunkLeft ? some.next() : Math.max(from.index(), some.upTo() + 1))
            : new ScanCursor(from.chunk() + 1, 1);
    // A single copy, read with {@code ANY}, may end earlier.
    boolean isAtEnd = isLast && !isChunkLeft;
    return walk.page(
        some.entries(),
        next,
        isAtEnd || next.compareTo(end) >= 0 ? Optional.empty() : Optional.of(end));
  }
}
