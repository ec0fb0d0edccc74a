package dev.ringo.replica.transfer;

import dev.ringo.replica.read.ReplicaReader.Fetch;
import dev.ringo.replica.read.ReplicaReader.Fetched;
import dev.ringo.replication.Batch;
import dev.ringo.replication.IncomingLog;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.DataTransport;
import dev.ringo.storage.log.LocalLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Fetches a log in order, with several requests in flight. It stays with one source, whose disk
 * then reads sequentially, and fails over to the next one at the first entry that is damaged or
 * does not arrive.
 *
 * <p>A request names a range of indexes, and its reply is limited in bytes. So ranges are sized by
 * the entries of the previous replies, and what a reply omits is requested again. Not thread-safe.
 */
public final class FetchPipeline {
  /** Number of consecutive ranges in flight. As many more may wait behind an incomplete reply. */
  static final int WINDOW = 8;

  /** Leaves room for entries that are larger than expected. */
  private static final int RANGE_BYTES = LocalLog.MAX_READ_BYTES * 7 / 8;

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

  private record Range(long last, CompletableFuture<List<Batch>> batches) {}

  private final DataTransport transport;
  private final ChunkId chunk;
  private final IncomingLog log;

  /** By first index. */
  private final NavigableMap<Long, Range> inFlight = new TreeMap<>();

  private int failovers;

  /** The moving average of the entry size in bytes; 0 before the first reply. */
  private long entryBytes;

  FetchPipeline(DataTransport transport, ChunkId chunk, IncomingLog log) {
    this.transport = transport;
    this.chunk = chunk;
    this.log = log;
  }

  /**
   * Waits for the next entries of an incomplete log, and returns them verified.
   *
   * @param readAheadBytes approximate limit for the bytes in flight
   * @throws IOException if no source supplies them
   */
  Appended next(List<Source> sources, long readAheadBytes) throws IOException {
    long window = Math.min(WINDOW, 1 + readAheadBytes / LocalLog.MAX_READ_BYTES);
    for (int attempt = 0; attempt < sources.size(); attempt++) {
      fill(sources.get(failovers % sources.size()), window);
      List<Batch> batches = inFlight.remove(log.next()).batches().join();
      Optional<Appended> event = log.accept(batches);
      if (event.isPresent()) {
        long average = Batch.sizeOf(batches) / (log.next() - batches.get(0).first());
        entryBytes = entryBytes == 0 ? average : (entryBytes + average) / 2;
        return event.get();
      }
      inFlight.clear();
      failovers++;
    }
    throw new IOException(
        "requests for entry " + log.next() + " timed out or returned no valid entry");
  }

  /** Requests those of the next ranges that are not in flight. */
  private void fill(Source source, long window) {
    long count = entryBytes == 0 ? log.last() : Math.max(1, RANGE_BYTES / entryBytes);
    long from = log.next();
    for (int i = 0; i < window && from <= log.last() && inFlight.size() < 2 * WINDOW; i++) {
      if (!inFlight.containsKey(from)) {
        long end = Objects.requireNonNullElse(inFlight.higherKey(from), log.last() + 1);
        inFlight.put(from, request(source, from, Math.min(from + count, end) - 1));
      }
      from = inFlight.get(from).last() + 1;
    }
  }

  private Range request(Source source, long from, long last) {
    return new Range(
        last,
        transport
            .<Fetch, Fetched>ask(
                source.reader(),
                replyTo -> new Fetch(source.replica(), chunk, from, last, replyTo),
                REPLY_TIMEOUT)
            .<List<Batch>>handleAsync(
                (reply, failure) -> failure == null ? reply.batches() : List.of(), Runnable::run)
            .toCompletableFuture()
            // The actor system may terminate, which cancels its timers.
            .completeOnTimeout(List.of(), 2 * REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
  }
}
