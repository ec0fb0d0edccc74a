package dev.ringo.node.bulk;

import dev.ringo.journal.JournalLock;
import dev.ringo.node.cli.CommandFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The lock of a file that only one command at a time may use. */
record CommandLock(JournalLock lock) implements AutoCloseable {

  /**
   * Takes the lock, whose own file is beside the given one.
   *
   * @param what the command, for the message if another one has the lock
   */
  static CommandLock acquire(Path file, String what) throws IOException {
    Path lockFile = file.resolveSibling(file.getFileName() + ".lock");
    while (true) {
      JournalLock lock =
          JournalLock.tryAcquireFile(lockFile)
              .orElseThrow(() -> CommandFailure.failed("another " + what + " is in progress"));
      if (isAt(lockFile, lock.channel())) {
        return new CommandLock(lock);
      }
      lock.close();
    }
  }

  /** Whether a file is still at its path, and was not deleted after it was opened. */
  static boolean isAt(Path lockFile, FileChannel file) throws IOException {
    try {
      return Files.size(lockFile) == file.size();
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      // Still locked, as it may be the file of another command afterwards.
      Files.deleteIfExists(lock.file());
      // Its size tells it from a new file, for a command that has opened it already.
      lock.channel().write(ByteBuffer.allocate(1));
    }
  }
}
