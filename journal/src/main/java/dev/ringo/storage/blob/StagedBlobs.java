package dev.ringo.storage.blob;

import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The uploads whose blocks other nodes push here while they receive them. This is a cache: any
 * block or upload may be dropped, because the pull that adopts the file fetches what is missing.
 * Thread-safe.
 */
public final class StagedBlobs {
  /** Maximum number of uploads, each of which has an open file. */
  public static final int MAX_UPLOADS = 256;

  /** Maximum number of blocks that wait in memory for the disk. */
  public static final int MAX_QUEUED_BLOCKS = 64;

  /** How long a pull waits for the queued blocks of its upload. */
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

  private static final class Upload {
    final StagedBlob file;

    /** The last queued write. Writes are chained, so that an upload takes one thread at most. */
    volatile CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);

    volatile boolean isIdle;

    Upload(StagedBlob file) {
      this.file = file;
    }
  }

  private final Supplier<StagedBlob> newFile;
  private final Map<EntryId, Upload> uploads = new ConcurrentHashMap<>();
  private final Semaphore queueSlots = new Semaphore(MAX_QUEUED_BLOCKS);

  StagedBlobs(Supplier<StagedBlob> newFile) {
    this.newFile = newFile;
  }

  /** Queues a block without blocking. The stage completes once it is written or dropped. */
  public synchronized CompletionStage<Void> write(
      EntryId id, int block, byte[] bytes, Executor disk) {
    if ((uploads.size() >= MAX_UPLOADS && !uploads.containsKey(id)) || !queueSlots.tryAcquire()) {
      return CompletableFuture.completedFuture(null);
    }
    Upload upload = uploads.computeIfAbsent(id, first -> new Upload(newFile.get()));
    CompletableFuture<Void> written =
        upload
            .lastWrite
            .thenRunAsync(() -> upload.file.write(block, bytes), disk)
            .whenComplete((done, failure) -> queueSlots.release());
    upload.lastWrite = written;
    upload.isIdle = false;
    return written;
  }

  /** Returns the staged blocks of a blob as the partial file for {@code file}. Blocks. */
  Optional<PartFile> adopt(Path file, BlobRef blob) {
    Upload upload = uploads.remove(blob.uploadId());
    if (upload == null) {
      return Optional.empty();
    }
    upload
        .lastWrite
        .exceptionally(failure -> null)
        .completeOnTimeout(null, WRITE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    return upload.file.adopt(file, blob);
  }

  /** Deletes an upload's file on the executor, unless a pull has adopted it. */
  public void discard(EntryId id, Executor disk) {
    Upload upload = uploads.get(id);
    if (upload != null) {
      disk.execute(
          () -> {
            upload.file.delete();
            uploads.remove(id, upload);
          });
    }
  }

  /** Discards the uploads that have received no block since the previous call. */
  public void discardIdle(Executor disk) {
    uploads.forEach(
        (id, upload) -> {
          if (upload.isIdle) {
            discard(id, disk);
          }
          upload.isIdle = true;
        });
  }

  void discardAll() {
    uploads.keySet().forEach(id -> discard(id, Runnable::run));
  }

  public boolean isEmpty() {
    return uploads.isEmpty();
  }
}
