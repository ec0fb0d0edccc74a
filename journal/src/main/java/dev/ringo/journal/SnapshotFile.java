package dev.ringo.journal;

import dev.ringo.format.FieldReader;
import dev.ringo.format.FieldWriter;
import dev.ringo.format.Frame;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.FrameReader;
import dev.ringo.format.file.Serialized;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * The file of a snapshot. Writing or reading a snapshot in parts needs memory for only one part in
 * addition to the snapshot itself.
 *
 * <pre>
 *   description and snapshot
 *   description | part | part | ... | end
 * </pre>
 */
final class SnapshotFile {

  private static final int WITH_METADATA = 1;
  private static final int IN_PARTS = 2;

  record Contents(Optional<Object> metadata, Object snapshot) {}

  private SnapshotFile() {}

  /** Writes and syncs a file. */
  static void write(Path file, EventConverter events, Contents contents) throws IOException {
    Optional<Iterator<byte[]>> parts = events.parts(contents.snapshot());
    Optional<Serialized> metadata =
        contents.metadata().isPresent()
            ? Optional.of(events.serialize(contents.metadata().get()))
            : Optional.empty();
    Serialized stored =
        parts.isPresent()
            ? events.serialize(contents.snapshot(), new byte[0])
            : events.serialize(contents.snapshot());
    byte[] head =
        FieldWriter.encode(
            out -> {
              int withMetadata = metadata.isPresent() ? WITH_METADATA : 0;
              out.int32(withMetadata | (parts.isPresent() ? IN_PARTS : 0));
              metadata.ifPresent(some -> some.writeTo(out));
              stored.writeLastTo(out);
            });
    Disk.replace(
        file,
        out -> {
          long end = append(out, 0, head);
          if (parts.isPresent()) {
            while (parts.get().hasNext()) {
              end = append(out, end, parts.get().next());
            }
            append(out, end, new byte[0]);
          }
        });
  }

  private static long append(FileChannel out, long offset, byte[] value) throws IOException {
    byte[] frame = Frame.control(Frame.SNAPSHOT, value);
    Disk.writeAll(out, offset, ByteBuffer.wrap(frame));
    return offset + frame.length;
  }

  /** Reads a file; fails with a {@link LostEventsException} if it is damaged. */
  static Contents read(Path file, EventConverter events) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      FrameReader frames = new FrameReader(channel, 0, channel.size());
      FieldReader in = new FieldReader(next(file, frames));
      int flags = in.int32();
      Optional<Object> metadata =
          (flags & WITH_METADATA) != 0
              ? Optional.of(events.read(Serialized.read(in)))
              : Optional.empty();
      Serialized stored = Serialized.readLast(in);
      boolean isInParts = (flags & IN_PARTS) != 0;
      return new Contents(
          metadata, isInParts ? events.join(stored, new Parts(file, frames)) : events.read(stored));
    } catch (BufferUnderflowException e) {
      throw damaged(file);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Like {@link #read}, for a snapshot in parts whose serializer is known. */
  static Object readParts(Path file, PartSerializer serializer) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      FrameReader frames = new FrameReader(channel, 0, channel.size());
      FieldReader in = new FieldReader(next(file, frames));
      if ((in.int32() & WITH_METADATA) != 0) {
        Serialized.read(in);
      }
      return serializer.join(new Parts(file, frames), Serialized.readLast(in).manifest());
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Whether a file with intact frames has all of them. It may have been cut between two. */
  static boolean isComplete(Path file, FileChannel channel) throws IOException {
    FrameReader frames = new FrameReader(channel, 0, channel.size());
    try {
      boolean hasParts = (new FieldReader(next(file, frames)).int32() & IN_PARTS) != 0;
      while (hasParts) {
        hasParts = next(file, frames).length > 0;
      }
      return true;
    } catch (LostEventsException e) {
      return false;
    }
  }

  private static byte[] next(Path file, FrameReader frames) throws IOException {
    if (!frames.next() || frames.skippedDamage() || !frames.frame().has(Frame.SNAPSHOT)) {
      throw damaged(file);
    }
    return frames.frame().value();
  }

  private static LostEventsException damaged(Path file) {
    return new LostEventsException(file + " is damaged");
  }

  private static final class Parts implements Iterator<byte[]> {

    private final Path file;
    private final FrameReader frames;

    /** The next part; null before it is read, empty at the end. */
    private byte[] next;

    Parts(Path file, FrameReader frames) {
      this.file = file;
      this.frames = frames;
    }

    @Override
    public boolean hasNext() {
      if (next == null) {
        try {
          next = SnapshotFile.next(file, frames);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      return next.length > 0;
    }

    @Override
    public byte[] next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      byte[] part = next;
      next = null;
      return part;
    }
  }
}
