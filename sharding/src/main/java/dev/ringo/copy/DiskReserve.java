package dev.ringo.copy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The part of a disk that a node keeps free of values, as it needs room to restart and to serve its
 * data. Thread-safe.
 */
public final class DiskReserve {

  private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

  private final Path directory;
  private final long bytes;
  private volatile long free;
  private volatile long lookNanos;

  public DiskReserve(Path directory, long bytes) {
    this.directory = directory;
    this.bytes = bytes;
    this.free = look();
    this.lookNanos = System.nanoTime() + LOOK_AGAIN.toNanos();
  }

  long bytes() {
    return bytes;
  }

  /** Whether the disk is so full that owners should take no more puts. */
  boolean isReached() {
    return free() < bytes;
  }

  /** Whether there is no room even for entries that owners have accepted already. */
  boolean isHalfUsed() {
    return free() < bytes / 2;
  }

  /** Whether there is no room even for entries that a new owner needs in order to serve. */
  boolean isMostlyUsed() {
    return free() < bytes / 4;
  }

  private long free() {
    long now = System.nanoTime();
    if (now - lookNanos >= 0) {
      free = look();
      lookNanos = now + LOOK_AGAIN.toNanos();
    }
    return free;
  }

  /** Returns the free bytes. If they are unknown, only a write shows that the disk is full. */
  private long look() {
    try {
      return Files.getFileStore(directory).getUsableSpace();
    } catch (IOException e) {
      return Long.MAX_VALUE;
    }
  }
}
