package dev.ringo.storage.blob;

import dev.ringo.format.file.Disk;
import dev.ringo.format.file.FileAccess;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** A spooled blob that is opened at most once for all blocks that replicas pull. Thread-safe. */
final class OpenSpool {
  private final FileAccess access;
  private final Path file;
  private FileChannel channel;
  private boolean isClosed;

  OpenSpool(FileAccess access, Path file) {
    this.access = access;
    this.file = file;
  }

  /** Reads a range; empty if the file is closed, deleted or too short. */
  Optional<byte[]> read(long from, int length) throws IOException {
    try {
      return Optional.of(Disk.read(channel(), from, length)).filter(read -> read.length == length);
    } catch (ClosedChannelException | NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private synchronized FileChannel channel() throws IOException {
    if (isClosed) {
      throw new ClosedChannelException();
    } else if (channel == null) {
      channel = access.open(file, StandardOpenOption.READ);
    }
    return channel;
  }

  synchronized void close() {
    isClosed = true;
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      // The file was only read, so nothing is lost.
    }
  }
}
