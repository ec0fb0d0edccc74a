package dev.ringo.storage.blob;

import dev.ringo.format.file.FileAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Group commit for directories: all callers that arrive during a sync share the next one.
 * Thread-safe.
 */
final class DirectorySyncs {
  private final FileAccess access;

  /** The directories that have callers; guarded by itself. */
  private final Map<Path, Group> groups = new HashMap<>();

  DirectorySyncs(FileAccess access) {
    this.access = access;
  }

  /** Returns once a sync that began after this call has succeeded. */
  void sync(Path directory) throws IOException {
    Group group;
    synchronized (groups) {
      group = groups.computeIfAbsent(directory, first -> new Group());
      group.callers++;
    }
    try {
      group.sync(directory);
    } finally {
      synchronized (groups) {
        if (--group.callers == 0) {
          groups.remove(directory);
        }
      }
    }
  }

  private final class Group {
    /** Fair, so that a caller whose sync is done does not wait for a later one. */
    private final Lock lock = new ReentrantLock(true);

    private final AtomicLong requested = new AtomicLong();
    private long syncedUpTo;
    private long failedUpTo;
    private IOException failure;
    private int callers;

    void sync(Path directory) throws IOException {
      long request = requested.incrementAndGet();
      lock.lock();
      try {
        if (request <= failedUpTo) {
          throw new IOException(failure.getMessage(), failure);
        } else if (request > syncedUpTo) {
          force(directory);
        }
      } finally {
        lock.unlock();
      }
    }

    private void force(Path directory) throws IOException {
      long covered = requested.get();
      try {
        access.forceDirectory(directory);
        syncedUpTo = covered;
      } catch (IOException e) {
        // The kernel reports an error once, so a retry could succeed without writing anything.
        failedUpTo = requested.get();
        failure = e;
        throw e;
      }
    }
  }
}
