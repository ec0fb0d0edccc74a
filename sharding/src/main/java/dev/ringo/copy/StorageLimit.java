package dev.ringo.copy;

import dev.ringo.replication.Batch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The limit for the memory of a node's copies, and for its disk. From {@code maxBytes} on the store
 * is full, and owners take no more puts. Entries that they have accepted already still find room,
 * up to an eighth more; in a takeover, which gets wait for too, up to a quarter more. Thread-safe.
 */
public final class StorageLimit {

  /** Approximate memory of an event in the journal in memory, besides its bytes. */
  private static final int BATCH_OVERHEAD = 400;

  /** Approximate memory of an entry in the index, and in the state of the owner. */
  private static final int ENTRY_OVERHEAD = 64;

  private final long maxBytes;
  private final boolean entriesOnDisk;
  private final Optional<DiskReserve> disk;
  private final AtomicLong stored = new AtomicLong();

  /**
   * @param entriesOnDisk whether the entries are on disk, so that only their index takes memory
   */
  public StorageLimit(long maxBytes, boolean entriesOnDisk) {
    this(maxBytes, entriesOnDisk, Optional.empty());
  }

  public StorageLimit(long maxBytes, boolean entriesOnDisk, Optional<DiskReserve> disk) {
    this.maxBytes = maxBytes;
    this.entriesOnDisk = entriesOnDisk;
    this.disk = disk;
  }

  /** Returns an estimate of the memory that batches take. */
  long sizeOf(List<Batch> batches) {
    return batches.stream().mapToLong(this::sizeOf).sum();
  }

  private long sizeOf(Batch batch) {
    long index = (long) ENTRY_OVERHEAD * batch.count();
    return entriesOnDisk ? index : index + batch.bytes().length + BATCH_OVERHEAD;
  }

  public long maxBytes() {
    return maxBytes;
  }

  /** Returns the bytes of the disk that are kept free of values. */
  public long keptFree() {
    return disk.map(DiskReserve::bytes).orElse(0L);
  }

  public long stored() {
    return stored.get();
  }

  boolean isFull() {
    return fullness().isPresent();
  }

  /** Returns why the store takes no more puts; empty if it takes them. */
  public Optional<String> fullness() {
    if (stored.get() >= maxBytes) {
      return Optional.of("its memory for copies is full: see ringo.memory.max-bytes");
    }
    return disk.filter(DiskReserve::isReached)
        .map(full -> "its disk is full: see ringo.store.keep-free");
  }

  boolean hasRoomFor(long bytes) {
    return stored.get() + bytes <= maxBytes + maxBytes / 8
        && disk.filter(DiskReserve::isHalfUsed).isEmpty();
  }

  boolean hasRoomInTakeoverFor(long bytes) {
    return stored.get() + bytes <= maxBytes + maxBytes / 4
        && disk.filter(DiskReserve::isMostlyUsed).isEmpty();
  }

  void add(long bytes) {
    stored.addAndGet(bytes);
  }
}
