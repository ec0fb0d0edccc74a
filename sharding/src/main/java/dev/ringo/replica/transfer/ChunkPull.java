package dev.ringo.replica.transfer;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.journal.StagedEvents;
import dev.ringo.replica.blob.BlobHost;
import dev.ringo.replica.blob.LocalBlobs;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.StorageLimit;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.IncomingLog;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.DataTransport;
import dev.ringo.storage.log.PersistedEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Pulls the log of a closed chunk into a staged file, and its blobs into their own files. No method
 * blocks. Only {@link #discard} may be called while a step is running.
 */
public final class ChunkPull {
  /** Includes the time in the node's queue of pulls. */
  private static final Duration BLOB_TIMEOUT = Duration.ofMinutes(5);

  /** A blob, and a copy of the frame with its entry's key and id. */
  private record Blob(BlobRef value, Frame entry) {}

  private final ActorSystem<?> system;
  private final StorageLimit limit;
  private final LocalBlobs localBlobs;
  private final ChunkInfo info;
  private final ErasedKeys erased;
  private final IncomingLog log;
  private final FetchPipeline fetches;
  private final StagedEvents file;

  /** The blobs that the entries so far refer to. They count toward the size limit of a chunk. */
  private final Queue<Blob> blobs = new ConcurrentLinkedQueue<>();

  /** The blobs that a later step has to pull. */
  private final Queue<Blob> pendingBlobs = new ArrayDeque<>();

  private long stagedBytes;
  private volatile boolean isDiscarded;

  public ChunkPull(
      DataTransport transport,
      ErasedKeys erased,
      StorageLimit limit,
      LocalBlobs localBlobs,
      ChunkInfo info,
      Protocol.Transfer transfer) {
    this.system = transport.system();
    this.limit = limit;
    this.localBlobs = localBlobs;
    this.info = info;
    this.erased = erased;
    this.log = new IncomingLog(transfer);
    this.fetches = new FetchPipeline(transport, info.id(), log);
    this.file = new StagedEvents(system, info.id().directoryName());
  }

  /**
   * Pulls about {@code stepBytes} of entries and blobs, and syncs the file after the last one.
   * Completes with the bytes that this node stores of them.
   */
  public CompletionStage<Long> step(List<Source> sources, long stepBytes) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return pull(sources, stepBytes);
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        },
        BlobHost.PULLING);
  }

  private long pull(List<Source> sources, long stepBytes) throws IOException {
    long bytes = 0;
    while (!isComplete() && bytes < stepBytes) {
      checkMayContinue();
      bytes +=
          pendingBlobs.isEmpty()
              ? pullEntries(sources, stepBytes - bytes)
              : pullBlobs(pendingBlobs, sources, stepBytes - bytes);
    }
    if (isComplete()) {
      // The orphan cleaner may have deleted the first blobs of a very slow transfer.
      bytes += pullBlobs(new ArrayDeque<>(blobs), sources, Long.MAX_VALUE);
      file.sync();
    }
    return bytes;
  }

  private long pullEntries(List<Source> sources, long maxBytes) throws IOException {
    Appended fetched = fetches.next(sources, maxBytes);
    List<Batch> batches = erased.without(info, fetched.batches());
    pendingBlobs.addAll(blobsIn(batches));
    file.append(new PersistedEvent(new Appended(fetched.keep(), batches)));
    long bytes = Batch.sizeOf(batches);
    stagedBytes += bytes;
    return bytes;
  }

  private void checkMayContinue() throws IOException {
    if (isDiscarded) {
      throw new IOException("the transfer was cancelled");
    }
    if (!limit.hasCapacityForEntries(log.last())) {
      throw new IOException("the node's disk or replica memory is full");
    }
  }

  private List<Blob> blobsIn(List<Batch> batches) {
    List<Blob> found = new ArrayList<>();
    for (Batch batch : batches) {
      for (EntryScan scan = new EntryScan(batch.bytes(), 0); scan.next(); ) {
        if (scan.isBlob()) {
          Frame entry = Frame.at(scan.frame().toByteArray(), 0);
          found.add(new Blob(scan.blobRef().orElseThrow(), entry));
        }
      }
    }
    blobs.addAll(found);
    return found;
  }

  /** Takes blobs from the queue until the missing ones reach a size, and returns their size. */
  private long pullBlobs(Queue<Blob> needed, List<Source> sources, long maxBytes)
      throws IOException {
    List<NodeId> nodes = sources.stream().map(source -> source.replica().node()).toList();
    Deque<CompletableFuture<BlobHost.Pulled>> inFlight = new ArrayDeque<>();
    long bytes = 0;
    while (!needed.isEmpty() && bytes < maxBytes) {
      Blob blob = needed.remove();
      if (inFlight.size() == BlobHost.PULLS_PER_REPLICA) {
        awaitBlob(inFlight.remove());
      }
      checkMayContinue();
      if (!localBlobs.holds(info.id(), blob.value())) {
        inFlight.add(requestBlob(blob, nodes));
        bytes += localBlobs.storedBytes(info.id(), blob.value());
      }
    }
    while (!inFlight.isEmpty()) {
      awaitBlob(inFlight.remove());
    }
    return bytes;
  }

  private CompletableFuture<BlobHost.Pulled> requestBlob(Blob blob, List<NodeId> nodes) {
    return AskPattern.<BlobHost.Command, BlobHost.Pulled>ask(
            localBlobs.host(),
            replyTo ->
                new BlobHost.Pull(info.id(), List.of(), blob.value(), nodes, false, true, replyTo),
            BLOB_TIMEOUT,
            system.scheduler())
        // A pull cannot be cancelled, so it may outlast an erasure of its entry.
        .whenCompleteAsync((pulled, failure) -> deleteIfErased(blob), BlobHost.PULLING)
        .toCompletableFuture();
  }

  private static void awaitBlob(CompletableFuture<BlobHost.Pulled> pull) throws IOException {
    // The actor system may terminate, which cancels its timers.
    BlobHost.Pulled pulled = pull.orTimeout(BLOB_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    if (pulled.outcome() != BlobHost.Outcome.COMPLETE) {
      throw new IOException("could not pull " + pulled.name() + ": " + pulled.outcome());
    }
  }

  private void deleteIfErased(Blob blob) {
    if (erased.isErased(info, blob.entry())) {
      localBlobs.files().delete(info.id(), blob.value().name());
    }
  }

  public boolean isComplete() {
    return log.isComplete() && pendingBlobs.isEmpty();
  }

  /** Returns the size of the entries in the staged file, without their blobs. */
  public long stagedBytes() {
    return stagedBytes;
  }

  /** See {@link StagedEvents#install}. */
  public CompletionStage<Void> install() {
    return file.install();
  }

  /**
   * Deletes the staged file and the blobs of erased entries. Keeps the other blobs, which the
   * appends will need. May be repeated.
   */
  public CompletionStage<Void> discard() {
    isDiscarded = true;
    return file.discard().thenRunAsync(() -> blobs.forEach(this::deleteIfErased), BlobHost.PULLING);
  }
}
