package dev.ringo.testkit.bench;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import akka.util.ByteString;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.ValueDigest;
import dev.ringo.format.file.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The least that stores values with Ringo's checksums and three synced copies: three files that
 * only grow, with group commit, and an index in memory. It has no recovery. Thread-safe.
 */
final class FloorStore implements Closeable {

  /** A value's offset in each file, and its checksums. */
  record Stored(long offset, BlobRef checksums) {}

  private final List<FileChannel> copies = new ArrayList<>();
  private final AtomicLong end = new AtomicLong();
  private final Map<String, Stored> index = new ConcurrentHashMap<>();
  private final ExecutorService syncer = Executors.newSingleThreadExecutor();

  /** The sync that has not begun yet, or null; guarded by this. */
  private CompletableFuture<Void> nextSync;

  FloorStore(Path directory) throws IOException {
    for (int copy = 0; copy < Processes.NODES; copy++) {
      copies.add(FileChannel.open(directory.resolve("copy-" + copy), CREATE_NEW, READ, WRITE));
    }
  }

  /** Reserves space for a value of this many bytes. */
  Put begin(long length) {
    return new Put(end.getAndAdd(length));
  }

  Optional<Stored> find(String key) {
    return Optional.ofNullable(index.get(key));
  }

  /** Reads a block from the first copy. Fails if its CRC is wrong. */
  byte[] read(Stored value, int block) throws IOException {
    BlobRef checksums = value.checksums();
    byte[] bytes =
        Disk.read(
            copies.get(0), value.offset() + checksums.startOf(block), checksums.lengthOf(block));
    if (!checksums.matchesBlock(block, bytes)) {
      throw new IOException("block " + block + " is damaged");
    }
    return bytes;
  }

  private synchronized CompletionStage<Void> sync() {
    if (nextSync == null) {
      nextSync = CompletableFuture.runAsync(this::force, syncer);
    }
    return nextSync;
  }

  private void force() {
    synchronized (this) {
      nextSync = null;
    }
    try {
      for (FileChannel copy : copies) {
        copy.force(false);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    syncer.shutdown();
    for (FileChannel copy : copies) {
      copy.close();
    }
  }

  /** A value that is being written. Not thread-safe. */
  final class Put {
    private final long offset;
    private final ValueDigest digest = new ValueDigest();

    private Put(long offset) {
      this.offset = offset;
    }

    Put add(ByteString part) throws IOException {
      ByteBuffer bytes = ByteBuffer.wrap(part.toArrayUnsafe());
      for (FileChannel copy : copies) {
        Disk.writeAll(copy, offset + digest.length(), bytes.duplicate());
      }
      digest.add(bytes);
      return this;
    }

    /** Makes the value visible once all copies are synced. */
    CompletionStage<Void> commit(String key) {
      Stored value = new Stored(offset, digest.describe(new EntryId(offset)));
      return sync().thenRun(() -> index.put(key, value));
    }
  }
}
