package dev.ringo.replica;

import dev.ringo.replication.Batch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The limit for the memory of a node's copies, and for its disk. From {@code maxBytes} on the store
 * is full, and owners take no more puts. Entries that they have accepted already still find room,
 * up to an eighth more; in a takeover, which gets wait for too, up to a quarter more. Likewise,
 * they may use a half and three quarters of the disk's reserve. Thread-safe.
 */
public final class StorageLimit {

  /** Approximate memory of an event in the journal in memory, besides its bytes. */
  private static final int BATCH_OVERHEAD = 400;

  /** Approximate memory of an entry in the index, and in the state of the owner. */
  private static final int ENTRY_OVERHEAD = 64;

  private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

  private final long maxBytes;
  private final boolean entriesOnDisk;
  private final Optional<Path> disk;
  private final long keptFree;
  private final PartialCopies partial;
  private final AtomicLong stored = new AtomicLong();

  /** The free bytes of the disk, and the time of the next look at it. */
  private volatile long free;

  private volatile long lookNanos;

  /**
   * @param entriesOnDisk whether the entries are on disk, so that only their index takes memory
   */
  public StorageLimit(long maxBytes, boolean entriesOnDisk) {
    this(maxBytes, entriesOnDisk, Optional.empty(), 0);
  }

  /**
   * @param disk a directory on the disk
   * @param keptFree bytes of the disk that the node needs to restart and to serve its data
   */
  public StorageLimit(long maxBytes, boolean entriesOnDisk, Optional<Path> disk, long keptFree) {
    this.maxBytes = maxBytes;
    this.entriesOnDisk = entriesOnDisk;
    this.disk = disk;
    this.keptFree = keptFree;
    this.partial = new PartialCopies(maxBytes / 4);
    this.free = disk.map(StorageLimit::look).orElse(Long.MAX_VALUE);
    this.lookNanos = System.nanoTime() + LOOK_AGAIN.toNanos();
  }

  /** Returns an estimate of the memory that batches take. */
  long sizeOf(List<Batch> batches) {
    long size = 0;
    for (Batch batch : batches) {
      size += sizeOf(batch);
    }
    return size;
  }

  private long sizeOf(Batch batch) {
    long index = (long) ENTRY_OVERHEAD * batch.count();
    return entriesOnDisk ? index : index + batch.bytes().length + BATCH_OVERHEAD;
  }

  public long maxBytes() {
    return maxBytes;
  }

  /** Returns the number of entries whose index fits into the memory. */
  public long mostEntries() {
    return maxBytes / ENTRY_OVERHEAD;
  }

  /** Returns the bytes of the disk that are kept free of values. */
  public long keptFree() {
    return keptFree;
  }

  public long stored() {
    return stored.get();
  }

  PartialCopies partial() {
    return partial;
  }

  boolean isFull() {
    return fullness().isPresent();
  }

  /** Returns why the store takes no more puts; empty if it takes them. */
  public Optional<String> fullness() {
    if (stored.get() >= maxBytes) {
      return Optional.of("its memory for replicas is full: see ringo.memory.max-bytes");
    }
    return free() < keptFree
        ? Optional.of("its disk is full: see ringo.store.min-free-space")
        : Optional.empty();
  }

  boolean hasRoomFor(long bytes) {
    return stored.get() + bytes <= maxBytes + maxBytes / 8 && free() >= keptFree / 2;
  }

  boolean hasRoomInTakeoverFor(long bytes) {
    return stored.get() + bytes <= maxBytes + maxBytes / 4 && free() >= keptFree / 4;
  }

  void add(long bytes) {
    stored.addAndGet(bytes);
  }

  private long free() {
    if (disk.isPresent() && System.nanoTime() - lookNanos >= 0) {
      long next = System.nanoTime() + LOOK_AGAIN.toNanos();
      free = look(disk.get());
      lookNanos = next;
    }
    return free;
  }

  /** Returns the free bytes. If they are unknown, only a write shows that the disk is full. */
  private static long look(Path directory) {
    try {
      return Files.getFileStore(directory).getUsableSpace();
    } catch (IOException e) {
      return Long.MAX_VALUE;
    }
  }
}
