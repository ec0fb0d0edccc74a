package dev.ringo.metadata.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Writes to another storage in the background, in order and with group commit. A replacement
 * discards the queued frames, so snapshots bound the queue. Thread-safe.
 */
public final class AsyncLogStorage implements LogStorage {
  private final LogStorage file;
  private final Executor disk;
  private final Object fileLock = new Object();
  private final List<byte[]> queued = new ArrayList<>();
  private boolean isReplacement;
  private boolean isScheduled;
  private volatile CompletableFuture<Void> lastBatch = CompletableFuture.completedFuture(null);
  private long accepted;
  private volatile long durable;
  private volatile Optional<RuntimeException> failure = Optional.empty();

  /**
   * Creates the storage. A task of {@code disk} throws if its write fails, and so do all later
   * calls.
   */
  public AsyncLogStorage(LogStorage file, Executor disk) {
    this.file = file;
    this.disk = disk;
  }

  @Override
  public List<byte[]> read() {
    synchronized (fileLock) {
      sync();
      return file.read();
    }
  }

  @Override
  public synchronized void append(byte[] frame) {
    enqueue(List.of(frame));
  }

  @Override
  public synchronized void replace(List<byte[]> frames) {
    queued.clear();
    isReplacement = true;
    enqueue(frames);
  }

  private void enqueue(List<byte[]> frames) {
    throwIfFailed();
    queued.addAll(frames);
    accepted++;
    if (!isScheduled) {
      isScheduled = true;
      lastBatch = new CompletableFuture<>();
      disk.execute(this::sync);
    }
  }

  @Override
  public synchronized long pending() {
    return accepted - durable;
  }

  @Override
  public CompletionStage<Void> whenDurable() {
    return lastBatch;
  }

  @Override
  public void sync() {
    synchronized (fileLock) {
      throwIfFailed();
      try {
        takeBatch().run();
      } catch (RuntimeException e) {
        failure = Optional.of(e);
        throw e;
      }
    }
  }

  private synchronized Runnable takeBatch() {
    List<byte[]> frames = List.copyOf(queued);
    Consumer<List<byte[]>> write = isReplacement ? file::replace : file::appendAll;
    long end = accepted;
    CompletableFuture<Void> done = lastBatch;
    queued.clear();
    isReplacement = false;
    isScheduled = false;
    return () -> {
      if (end > durable) {
        write.accept(frames);
        durable = end;
        done.complete(null);
      }
    };
  }

  private void throwIfFailed() {
    if (failure.isPresent()) {
      throw failure.get();
    }
  }
}
