package dev.ringo.metadata.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Writes to another storage in the background, in order and with group commit. A replacement
 * discards the queued frames, so snapshots bound the queue. Thread-safe.
 */
public final class AsyncLogStorage implements LogStorage {
  private final LogStorage file;
  private final Executor disk;
  private final Object fileLock = new Object();
  private final List<byte[]> queued = new ArrayList<>();
  private Optional<Supplier<List<byte[]>>> replacement = Optional.empty();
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
  public void replace(List<byte[]> frames) {
    replaceLazily(() -> frames);
  }

  @Override
  public synchronized void replaceLazily(Supplier<List<byte[]>> frames) {
    queued.clear();
    replacement = Optional.of(frames);
    enqueue(List.of());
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
    Optional<Supplier<List<byte[]>>> first = replacement;
    long end = accepted;
    CompletableFuture<Void> done = lastBatch;
    queued.clear();
    replacement = Optional.empty();
    isScheduled = false;
    return () -> {
      if (end > durable) {
        first.ifPresentOrElse(
            it -> file.replace(Stream.concat(it.get().stream(), frames.stream()).toList()),
            () -> file.appendAll(frames));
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
