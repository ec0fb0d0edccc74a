package dev.ringo.storage.blob;

import dev.ringo.format.BlobRef;
import dev.ringo.format.Frame;
import dev.ringo.format.file.FileAccess;
import dev.ringo.format.file.SpaceUse;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The blocks of one upload that another node has pushed so far, in an open file. Thread-safe. */
final class StagedBlob {
  private static final Logger LOG = LoggerFactory.getLogger(StagedBlob.class);

  private record Written(int length, int crc) {}

  private final BlobFiles files;
  private final FileAccess access;
  private final Path path;
  private final Map<Long, Written> byOffset = new HashMap<>();

  /** Null before the first write, and once the file is deleted or adopted. */
  private BlockWriter writer;

  private boolean isClosed;

  StagedBlob(BlobFiles files, FileAccess access) {
    this.files = files;
    this.access = access;
    path = files.newIncomingPart();
  }

  /** Writes a block. A failure deletes the file, since a failed sync may have lost any block. */
  synchronized void write(int block, byte[] bytes) {
    if (isClosed || block < 0 || bytes.length > BlobRef.BLOCK_BYTES) {
      return;
    }
    try {
      files.checkSpaceFor(SpaceUse.PUT, bytes.length);
      if (writer == null) {
        writer =
            new BlockWriter(
                access.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
      }
      long offset = (long) block * BlobRef.BLOCK_BYTES;
      writer.write(offset, bytes);
      byOffset.put(offset, new Written(bytes.length, Frame.crcOf(bytes)));
    } catch (IOException e) {
      LOG.warn("could not write an upload to {}: {}", path, e.toString());
      delete();
    }
  }

  /**
   * Turns the file into the partial file of a blob, in which only blocks with the blob's checksums
   * count. Deletes it if that fails, or if an earlier pull has left a partial file.
   */
  synchronized Optional<PartFile> adopt(Path file, BlobRef blob) {
    try {
      Path part = BlobFiles.partOf(file);
      if (writer == null || Files.exists(part)) {
        return Optional.empty();
      }
      PartFile.createDirectoryOf(file);
      Files.move(path, part, StandardCopyOption.ATOMIC_MOVE);
      PartFile adopted = PartFile.resume(file, blob, writer, validBlocks(blob));
      writer = null;
      return Optional.of(adopted);
    } catch (IOException e) {
      LOG.warn("could not move {} to {}: {}", path, file.getParent(), e.toString());
      return Optional.empty();
    } finally {
      delete();
    }
  }

  private BitSet validBlocks(BlobRef blob) {
    BitSet valid = new BitSet();
    for (int block = 0; block < blob.blockCount(); block++) {
      Written found = byOffset.get(blob.startOf(block));
      valid.set(block, found != null && blob.matchesBlock(block, found.length(), found.crc()));
    }
    return valid;
  }

  /** Deletes the file unless it was adopted. Later blocks are ignored. */
  synchronized void delete() {
    isClosed = true;
    if (writer != null) {
      FileChannel channel = writer.channel();
      writer = null;
      try (channel) {
        Files.deleteIfExists(path);
      } catch (IOException e) {
        LOG.warn("could not delete {}: {}", path, e.toString());
      }
    }
  }
}
