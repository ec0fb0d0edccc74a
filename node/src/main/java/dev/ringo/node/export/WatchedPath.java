package dev.ringo.node.export;

import dev.ringo.node.remote.Pause;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Opens a file below a root by its path, and proves that no directory on the way was a link at that
 * moment. A second look at the path is not enough, as the link may be gone again. But replacing a
 * directory advances the change time (ctime) of its parent, which users cannot set.
 */
record WatchedPath(Path root, Path file) {

  private static final int MAX_ATTEMPTS = 5;

  /** Upper bounds on a step of a file system's clock, with and without fractions of a second. */
  private static final Duration FINE_TICK = Duration.ofMillis(20);

  private static final Duration COARSE_TICK = Duration.ofSeconds(2);

  interface Opener {
    SeekableByteChannel open() throws IOException;
  }

  private record Parent(Path directory, Instant changed) {
    boolean isUnchanged() throws IOException {
      return changeTimeOf(directory).equals(changed);
    }
  }

  /** Fails if there is a link on the way, or if its directories keep changing. */
  SeekableByteChannel open(Opener opener) throws IOException {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      Optional<SeekableByteChannel> opened = tryToOpen(opener);
      if (opened.isPresent()) {
        return opened.get();
      }
    }
    throw new IOException("the directories above " + file + " keep changing");
  }

  private Optional<SeekableByteChannel> tryToOpen(Opener opener) throws IOException {
    List<Parent> deepestFirst = new ArrayList<>();
    for (Path parent = root; !parent.equals(file.getParent()); ) {
      deepestFirst.add(0, new Parent(parent, settledChangeTimeOf(parent)));
      parent = parent.resolve(file.getName(parent.getNameCount()));
      if (!Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException(file + " changed while it was read");
      }
    }
    SeekableByteChannel channel = opener.open();
    boolean isProven = false;
    try {
      // Each directory is reached through those above it, so these are checked after it.
      for (Parent parent : deepestFirst) {
        if (!parent.isUnchanged()) {
          return Optional.empty();
        }
      }
      isProven = true;
      return Optional.of(channel);
    } finally {
      if (!isProven) {
        channel.close();
      }
    }
  }

  /** Waits until the clock has left a recent time, because a change in the same tick keeps it. */
  private static Instant settledChangeTimeOf(Path directory) throws IOException {
    Instant changed = changeTimeOf(directory);
    boolean isWholeSecond = changed.equals(changed.truncatedTo(ChronoUnit.SECONDS));
    Duration tick = isWholeSecond ? COARSE_TICK : FINE_TICK;
    if (Duration.between(changed, Instant.now()).abs().compareTo(tick) < 0) {
      Pause.forNanos(tick.toNanos());
    }
    return changed;
  }

  private static Instant changeTimeOf(Path directory) throws IOException {
    LinkOption noLinks = LinkOption.NOFOLLOW_LINKS;
    FileTime time =
        directory.getFileSystem().supportedFileAttributeViews().contains("unix")
            ? (FileTime) Files.getAttribute(directory, "unix:ctime", noLinks)
            : Files.readAttributes(directory, BasicFileAttributes.class, noLinks)
                .lastModifiedTime();
    return time.toInstant();
  }
}
