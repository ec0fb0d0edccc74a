package dev.ringo.format;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The head of an entry: the entry without its value, if that is inline and larger than 4 KiB. The
 * last frame then has the flag {@link Frame#OMITTED}. Heads are read and sent, but never stored.
 */
public final class EntryHead {

  private static final int MAX_VALUE_BYTES = 4096;

  private static final int SHA256_BYTES = 32;

  private EntryHead() {}

  /** Whether a head omits the value of a frame. Needs only the frame's header. */
  public static boolean omitsValue(Frame frame) {
    return frame.endsEntry() && frame.valueLength() > MAX_VALUE_BYTES;
  }

  /**
   * Returns a scan whose next entry is a head without its value. Fails if the key is damaged.
   *
   * @param bytes hold the entry from {@code start} to the end of the key in the frame at {@code
   *     lastFrame}
   */
  public static EntryScan of(byte[] bytes, int start, int lastFrame) {
    Frame whole = new Frame(bytes, lastFrame);
    byte[] length = ByteBuffer.allocate(Integer.BYTES).putInt(whole.valueLength()).array();
    byte[] frame = Frame.encode(whole.id(), whole.flags() | Frame.OMITTED, whole.key(), length);
    return new EntryScan(
        ByteBuffer.allocate(lastFrame - start + frame.length)
            .put(bytes, start, lastFrame - start)
            .put(frame)
            .array(),
        0);
  }

  /**
   * Returns the metadata frame with the digests that listings show; no bytes if heads have the
   * value.
   *
   * @param withMd5 false if the entry has its entity tag in its attributes
   */
  public static byte[] digestFrame(byte[] value, boolean withMd5) {
    if (value.length <= MAX_VALUE_BYTES) {
      return new byte[0];
    }
    byte[] md5 = withMd5 ? Digests.md5().digest(value) : new byte[0];
    return Frame.control(
        Frame.METADATA | Frame.DIGEST,
        ByteBuffer.allocate(SHA256_BYTES + md5.length)
            .put(Digests.sha256().digest(value))
            .put(md5)
            .array());
  }

  /** The {@link Hole} of a small value has lost its digests, so they are empty. */
  private static byte[] digests(EntryScan head) {
    return head.digestFrame().map(Frame::value).orElseGet(() -> new byte[0]);
  }

  /** Returns the SHA-256 of a value, whether it is present, omitted or a blob. */
  public static byte[] sha256(EntryScan head) {
    if (head.frame().has(Frame.OMITTED)) {
      byte[] both = digests(head);
      return Arrays.copyOf(both, Math.min(SHA256_BYTES, both.length));
    }
    return head.blobRef()
        .map(BlobRef::sha256)
        .orElseGet(() -> Digests.sha256().digest(head.frame().value()));
  }

  /** Returns the size of the value that a head lacks; 0 if it is the whole entry. */
  public static int omittedBytes(EntryScan head) {
    return head.frame().has(Frame.OMITTED) ? ByteBuffer.wrap(head.frame().value()).getInt() : 0;
  }

  /** Returns the size of the value in bytes, whether it is present, omitted or a blob. */
  public static long valueLength(EntryScan head) {
    return head.blobRef()
        .map(BlobRef::length)
        .orElseGet(
            () ->
                (long)
                    (head.frame().has(Frame.OMITTED)
                        ? omittedBytes(head)
                        : head.frame().valueLength()));
  }

  /** Returns the MD5 of a native value, whether it is present, omitted or a blob. */
  public static byte[] md5(EntryScan head) {
    if (head.frame().has(Frame.OMITTED)) {
      byte[] both = digests(head);
      return Arrays.copyOfRange(both, Math.min(SHA256_BYTES, both.length), both.length);
    }
    return head.blobRef()
        .map(BlobRef::md5)
        .orElseGet(() -> Digests.md5().digest(head.frame().value()));
  }
}
