package dev.ringo.journal;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.FieldReader;
import dev.ringo.format.FieldWriter;
import dev.ringo.format.Frame;
import dev.ringo.format.Placeholder;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.FrameReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The erasure of entries in a data file. An intent file lists their ranges until all of them are
 * overwritten, so that the next start completes what a crash interrupts.
 *
 * <pre>
 *   find ──> write the list of ranges ──> overwrite each entry ──> delete the list
 * </pre>
 */
final class Erasure {

  static final String NAME = "erasing";

  private static final Logger LOG = LoggerFactory.getLogger(Erasure.class);
  private static final int NONE = -1;

  private Erasure() {}

  /** Finds the user entries to erase, including those truncated from the log. */
  static List<ErasedRange> find(Path data, long end, ErasureFilter filter) throws IOException {
    List<ErasedRange> found = new ArrayList<>();
    try (FileChannel file = FileChannel.open(data, StandardOpenOption.READ)) {
      FrameReader frames = new FrameReader(file, 0, end);
      long metadataStart = NONE;
      long intactEnd = 0;
      boolean followsValueMetadata = false;
      while (frames.next()) {
        checkDamage(file, intactEnd, frames.start(), filter);
        if (followsValueMetadata && frames.skippedDamage() && isOfErasedEntry(frames, filter)) {
          filter.onUnerasableDamage();
        }
        followsValueMetadata = frames.frame().has(Frame.VALUE_METADATA);
        intactEnd = frames.end();
        long start =
            metadataStart == NONE || frames.skippedDamage() ? frames.start() : metadataStart;
        Frame frame = frames.frame();
        metadataStart = frame.endsEntry() ? NONE : start;
        if (frame.endsEntry() && !frame.has(Frame.SKIP) && filter.isErased(frame)) {
          found.add(ErasedRange.of(start, Disk.read(file, start, (int) (frames.end() - start))));
        }
      }
      checkDamage(file, intactEnd, end, filter);
    }
    return found;
  }

  private static boolean isOfErasedEntry(FrameReader frames, ErasureFilter filter) {
    Frame frame = frames.frame();
    return frame.has(Frame.SKIP) ? frame.has(Frame.ERASED) : filter.isErased(frame);
  }

  /** Reports the bytes between two intact frames, unless they belong to frames that may stay. */
  private static void checkDamage(FileChannel file, long from, long to, ErasureFilter filter)
      throws IOException {
    for (long at = from; at < to; ) {
      long length =
          to - at < Frame.OVERHEAD ? -1 : Frame.lengthAt(Disk.read(file, at, Frame.OVERHEAD), 0);
      if (length < 0
          || length > to - at
          || !mayStay(new Frame(Disk.read(file, at, Math.toIntExact(length)), 0), filter)) {
        filter.onUnerasableDamage();
        return;
      }
      at += length;
    }
  }

  private static boolean mayStay(Frame damaged, ErasureFilter filter) {
    try {
      return damaged.has(Frame.SKIP)
          ? !damaged.has(Frame.VALUE_METADATA)
          : damaged.key().length > 0 && !filter.isErased(damaged);
    } catch (DamagedEntryException e) {
      return false;
    }
  }

  /**
   * Overwrites entries, after those that an earlier erasure could not overwrite.
   *
   * @param id of the data file
   */
  static void run(Path data, long id, List<ErasedRange> ranges) throws IOException {
    complete(data, id);
    writeIntentFile(data, id, ranges);
    complete(data, id);
  }

  static void writeIntentFile(Path data, long id, List<ErasedRange> ranges) throws IOException {
    byte[] intent =
        FieldWriter.encode(
            out -> {
              out.int64(id);
              out.int32(ranges.size());
              for (ErasedRange erased : ranges) {
                out.int64(erased.offset());
                out.int32(erased.length());
                out.bytes(erased.hash());
              }
            });
    byte[] frame = Frame.control(Frame.ERASED, intent);
    Disk.replace(data.resolveSibling(NAME), frame);
  }

  /** Overwrites the entries in the intent file, if there is one for this data file. */
  static void complete(Path data, long id) throws IOException {
    Path intent = data.resolveSibling(NAME);
    if (Files.notExists(intent)) {
      return;
    }
    FieldReader in = read(intent).orElse(null);
    if (in != null && in.int64() == id) {
      try (FileChannel file = FileChannel.open(data, StandardOpenOption.WRITE)) {
        for (int left = in.int32(); left > 0; left--) {
          long offset = in.int64();
          int length = in.int32();
          byte[] hash = in.bytes();
          if (offset + length <= file.size()) {
            Disk.writeAll(file, offset, ByteBuffer.wrap(Placeholder.padded(hash, length)));
          }
        }
        file.force(false);
      }
    }
    Files.delete(intent);
    Disk.forceDirectory(intent.toAbsolutePath().getParent());
  }

  /**
   * Reads an intent file; empty if it is damaged. Its erasure did not complete, so it will be
   * repeated.
   */
  private static Optional<FieldReader> read(Path intent) throws IOException {
    try {
      return Optional.of(new FieldReader(Frame.at(Files.readAllBytes(intent), 0).value()));
    } catch (DamagedEntryException e) {
      LOG.warn("{} is damaged, and is deleted: {}", intent, e.getMessage());
      return Optional.empty();
    }
  }
}
