package dev.ringo.format.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts the legacy {@code RINGOGCM} format of existing backups, as specified in {@code
 * docs/backup-format.md}. This format is no longer written.
 */
final class LegacyDecryptingStream extends InputStream {

  private static final int SALT_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int SEGMENT_BYTES = (1 << 16) + TAG_BYTES;

  private final InputStream in;
  private final SecretKeySpec key;
  private final Cipher cipher;

  /** Read ahead, because the nonce of a segment depends on whether another one follows. */
  private byte[] nextSegment;

  private ByteBuffer plaintext = ByteBuffer.allocate(0);
  private long segmentNumber;
  private boolean isLast;

  /** Starts decrypting a file that is positioned after its magic bytes. */
  LegacyDecryptingStream(InputStream in, byte[] secret) throws IOException {
    this.in = in;
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(secret, "HmacSHA256"));
      key = new SecretKeySpec(mac.doFinal(in.readNBytes(SALT_BYTES)), "AES");
      cipher = Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
    nextSegment = in.readNBytes(SEGMENT_BYTES);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    while (!plaintext.hasRemaining() && !isLast) {
      decryptSegment();
    }
    if (!plaintext.hasRemaining()) {
      return length == 0 ? 0 : -1;
    }
    int count = Math.min(length, plaintext.remaining());
    plaintext.get(buffer, offset, count);
    return count;
  }

  private void decryptSegment() throws IOException {
    byte[] segment = nextSegment;
    if (segment.length < TAG_BYTES) {
      throw new IOException("the file is truncated");
    }
    nextSegment = in.readNBytes(SEGMENT_BYTES);
    isLast = nextSegment.length == 0;
    byte[] nonce =
        ByteBuffer.allocate(NONCE_BYTES).putInt(isLast ? 1 : 0).putLong(segmentNumber++).array();
    try {
      cipher.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(Byte.SIZE * TAG_BYTES, nonce));
      plaintext = ByteBuffer.wrap(cipher.doFinal(segment));
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  @Override
  public int available() {
    return plaintext.remaining();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
