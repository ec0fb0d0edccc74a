package dev.ringo.format.file;

import dev.ringo.format.BlobRef;
import dev.ringo.format.DamagedEntryException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * The file of a blob in a replica's directory, read without the replica's node, which may be
 * running.
 */
public final class StoredBlob {

  private final FileAccess access;
  private final Path file;
  private final BlobRef blob;

  /** Finds the file that an entry of the replica in a directory names. It may not exist. */
  public StoredBlob(Path directory, BlobRef blob) {
    this(new FileAccess(), directory, blob);
  }

  public StoredBlob(FileAccess access, Path directory, BlobRef blob) {
    this.access = access;
    this.file = directory.resolve(blob.name());
    this.blob = blob;
  }

  /** Returns the same blob in the directory of another replica. */
  public StoredBlob in(Path directory) {
    return new StoredBlob(access, directory, blob);
  }

  /**
   * Reads the whole blob, and returns a message about its damage; empty if it is intact. A part
   * that the disk cannot read is damage too.
   */
  public Optional<String> damage() throws IOException {
    try (FileChannel channel = access.open(file, StandardOpenOption.READ)) {
      for (int block = 0; block < blob.blockCount(); block++) {
        Optional<String> problem = damage(channel, block);
        if (problem.isPresent()) {
          return problem;
        }
      }
      return channel.size() == blob.length()
          ? Optional.empty()
          : Optional.of(blob.name() + " is longer than " + blob.length() + " bytes");
    } catch (NoSuchFileException e) {
      return Optional.of(blob.name() + " is missing");
    }
  }

  private Optional<String> damage(FileChannel channel, int block) throws ClosedChannelException {
    long from = blob.startOf(block);
    int length = blob.lengthOf(block);
    String message =
        "%s is damaged between bytes %d and %d".formatted(blob.name(), from, from + length);
    try {
      return blob.matchesBlock(block, Disk.read(channel, from, length))
          ? Optional.empty()
          : Optional.of(message);
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      return Optional.of(message + ": " + e);
    }
  }

  public InputStream open() throws IOException {
    return Files.newInputStream(file);
  }

  /** Returns all bytes of the blob. Fails if they are damaged or missing. */
  public byte[] bytes() {
    try {
      Optional<String> problem = damage();
      if (problem.isPresent()) {
        throw new DamagedEntryException(0, problem.get());
      }
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String name() {
    return blob.name();
  }

  public long length() {
    return blob.length();
  }
}
