package dev.ringo.format.file;

import dev.ringo.format.Frame;
import dev.ringo.format.Hole;
import dev.ringo.format.codec.FrameDecoder;
import dev.ringo.format.codec.FrameDecoder.Corrupt;
import dev.ringo.format.codec.FrameDecoder.Incomplete;
import dev.ringo.format.codec.FrameDecoder.Intact;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.ObjIntConsumer;

/**
 * A reader of the intact frames in a part of a file, which skips damage. A damaged frame with an
 * intact header is skipped as a whole, so that frames in its value are not mistaken for frames of
 * the file. Not thread-safe.
 *
 * <pre>
 *   while (reader.next()) { ... reader.frame() ... reader.start() ... }
 * </pre>
 */
public final class FrameReader {

  private static final int WINDOW_BYTES = 256 * 1024;

  private final FileChannel channel;
  private final long to;
  private final Disk.Fallback fallback;

  /** Some bytes of the file, from {@code windowOffset} on. */
  private byte[] window;

  private long windowOffset;
  private int windowLength;

  private Frame frame;
  private long start;
  private long end;
  private boolean damaged;

  /** Creates a reader of the range from {@code from}, inclusive, to {@code to}, exclusive. */
  public FrameReader(FileChannel channel, long from, long to) {
    this(channel, from, to, Disk.retry(channel));
  }

  /** Creates a reader that takes the ranges with unreadable sectors from a fallback. */
  public FrameReader(FileChannel channel, long from, long to, Disk.Fallback fallback) {
    this.fallback = fallback;
    this.channel = channel;
    this.to = to;
    end = from;
    window = new byte[(int) Math.max(0, Math.min(WINDOW_BYTES, to - from))];
    windowOffset = from;
  }

  /** Moves to the next intact frame; false if there are no more. */
  public boolean next() throws IOException {
    damaged = false;
    start = end;
    while (to - start >= Frame.OVERHEAD) {
      FrameDecoder.Result result = decodeAt(start);
      if (result instanceof Intact intact) {
        frame = intact.frame();
        end = start + frame.length();
        return true;
      }
      damaged = true;
      if (result instanceof Corrupt corrupt) {
        end = start + corrupt.length();
        start = end;
      } else {
        start = nextMagic(start + 1);
      }
    }
    damaged |= start < to;
    frame = null;
    return false;
  }

  /**
   * Passes the next frame, as an array and an index, if it is intact or ends a {@link Hole}.
   * Otherwise returns false, and does not move.
   */
  public boolean nextOrHole(ObjIntConsumer<byte[]> consumer) throws IOException {
    FrameDecoder.Result result = decodeAt(end);
    int at = (int) (end - windowOffset);
    Frame next = new Frame(window, at);
    boolean isFound =
        result instanceof Intact
            || (result instanceof Corrupt && Hole.isPossibleIn(next) && next.hasIntactKey());
    if (isFound) {
      consumer.accept(window, at);
      end += next.length();
    }
    return isFound;
  }

  /** Decodes a frame, which remains incomplete if it would extend past the end of the range. */
  private FrameDecoder.Result decodeAt(long offset) throws IOException {
    long maxLength = Math.min(to - offset, Integer.MAX_VALUE - WINDOW_BYTES);
    FrameDecoder.Result result = new Incomplete(Frame.OVERHEAD);
    while (result instanceof Incomplete more && more.required() <= maxLength) {
      load(offset, (int) more.required());
      int inWindow = (int) (offset - windowOffset);
      result = FrameDecoder.decode(window, inWindow, windowLength - inWindow);
    }
    return result;
  }

  /** Returns the next offset where a frame may begin, or the end. */
  private long nextMagic(long from) throws IOException {
    long offset = from;
    while (to - offset >= Frame.OVERHEAD) {
      load(offset, Frame.OVERHEAD);
      int last = windowLength - Frame.MAGIC_BYTES;
      for (int i = (int) (offset - windowOffset); i <= last; i++) {
        if (Frame.hasMagicAt(window, i)) {
          return windowOffset + i;
        }
      }
      offset = windowOffset + last + 1;
    }
    return to;
  }

  /** Reads some bytes of the file into the window. */
  private void load(long offset, int length) throws IOException {
    if (offset >= windowOffset && offset + length <= windowOffset + windowLength) {
      return;
    }
    if (length > window.length) {
      window = new byte[length];
    }
    int bytesToRead = (int) Math.min(window.length, to - offset);
    ByteBuffer buffer = ByteBuffer.wrap(window, 0, bytesToRead);
    while (buffer.hasRemaining()) {
      if (read(buffer, offset + buffer.position()) < 0) {
        throw new EOFException("the file ends at byte " + (offset + buffer.position()));
      }
    }
    windowOffset = offset;
    windowLength = bytesToRead;
  }

  private int read(ByteBuffer buffer, long offset) throws IOException {
    try {
      return channel.read(buffer, offset);
    } catch (IOException e) {
      if (!Disk.isDeviceError(e)) {
        throw e;
      }
      byte[] bytes = fallback.read(offset, buffer.remaining());
      buffer.put(bytes);
      return bytes.length == 0 ? -1 : bytes.length;
    }
  }

  /** Returns the frame, which is valid until the next call of {@link #next}. */
  public Frame frame() {
    return frame;
  }

  public long start() {
    return start;
  }

  public long end() {
    return end;
  }

  /** Whether damage was skipped before this frame, or before the end. */
  public boolean skippedDamage() {
    return damaged;
  }
}
