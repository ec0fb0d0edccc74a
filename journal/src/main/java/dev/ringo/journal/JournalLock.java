package dev.ringo.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * An exclusive lock on a directory or lock file, both across processes and within one. It is held
 * until it is closed or the process exits.
 */
public record JournalLock(Path file, FileChannel channel) implements AutoCloseable {

  private static final String FILE = "lock";

  /**
   * The files that this process has locked. It would lose a lock if it closed another channel of
   * the file.
   */
  private static final Set<Path> HELD = new HashSet<>();

  /** Tries to lock a directory; empty if this or another process already holds the lock. */
  public static Optional<JournalLock> tryAcquire(Path directory) throws IOException {
    return tryAcquireFile(directory.resolve(FILE));
  }

  /** Tries to lock a file, creating it if necessary. */
  public static Optional<JournalLock> tryAcquireFile(Path path) throws IOException {
    Path file = real(path);
    synchronized (HELD) {
      if (HELD.contains(file)) {
        return Optional.empty();
      }
      FileChannel channel =
          FileChannel.open(
              file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
      if (channel.tryLock() == null) {
        channel.close();
        return Optional.empty();
      }
      HELD.add(file);
      return Optional.of(new JournalLock(file, channel));
    }
  }

  private static Path real(Path file) throws IOException {
    return file.toAbsolutePath().getParent().toRealPath().resolve(file.getFileName());
  }

  public static boolean isHeld(Path directory) throws IOException {
    Path file = real(directory.resolve(FILE));
    synchronized (HELD) {
      if (HELD.contains(file) || !Files.exists(file)) {
        return HELD.contains(file);
      }
      // Shared, so that other processes may check at the same time.
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
        return channel.tryLock(0, Long.MAX_VALUE, true) == null;
      }
    }
  }

  @Override
  public void close() {
    synchronized (HELD) {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        HELD.remove(file);
      }
    }
  }
}
