package dev.ringo.format.backup;

import dev.ringo.format.Digests;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** The encryption of files of any length by AES-256-GCM, in blocks. Each file has its own key. */
public final class Encryption {

  static final byte[] MAGIC = "RINGOGCM".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b};
  private static final int BUFFER_BYTES = 1 << 17;
  private static final int SALT_BYTES = 32;
  private static final int BLOCK_BYTES = 1 << 16;
  private static final int TAG_BYTES = 16;
  private static final int LEAST_KEY_BYTES = 32;

  /** The source of the key for an encrypted file. */
  @FunctionalInterface
  public interface Key {
    Encryption get() throws IOException;
  }

  private final byte[] secret;

  private Encryption(byte[] secret) {
    this.secret = secret;
  }

  /**
   * Reads the key file, without white space at its end.
   *
   * @throws IOException if it cannot be read or is too short for a key, with a message for users
   */
  public static Encryption with(Path keyFile) throws IOException {
    String text;
    try {
      text = Files.readString(keyFile, StandardCharsets.ISO_8859_1).stripTrailing();
    } catch (IOException e) {
      throw new IOException("the key file " + keyFile + " cannot be read: " + e, e);
    }
    if (text.length() < LEAST_KEY_BYTES) {
      throw new IOException(
          "the key file %s has fewer than %d bytes; 'openssl rand -hex 32 > %1$s' makes one"
              .formatted(keyFile, LEAST_KEY_BYTES));
    }
    return new Encryption(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /**
   * Reads a file of a backup, decrypted and decompressed.
   *
   * @param key is called only if the file is encrypted
   */
  public static InputStream decoded(InputStream file, Key key) throws IOException {
    InputStream in = new BufferedInputStream(file, BUFFER_BYTES);
    if (begins(in, MAGIC)) {
      in.skipNBytes(MAGIC.length);
      in = new BufferedInputStream(key.get().decrypting(in), BUFFER_BYTES);
    }
    return begins(in, GZIP_MAGIC)
        ? new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES), BUFFER_BYTES)
        : in;
  }

  /**
   * Reads a list of a backup like {@link #decoded}, but fails before its first byte if it is not
   * intact: a part of a list would be taken for the whole.
   *
   * @param name ends with the SHA-256 of the file's bytes
   */
  public static InputStream list(String name, InputStream file, Key key) throws IOException {
    byte[] bytes = file.readAllBytes();
    if (!name.endsWith(HexFormat.of().formatHex(Digests.sha256().digest(bytes)))) {
      throw new IOException(name + " is damaged; only this backup is affected");
    }
    return decoded(new ByteArrayInputStream(bytes), key);
  }

  /**
   * Returns a file that is encrypted. A reader with a key takes no other file, as anybody who can
   * write to the target could have made it.
   *
   * @throws IOException if the file is not encrypted
   */
  public static InputStream required(String name, InputStream file) throws IOException {
    InputStream in = new BufferedInputStream(file);
    if (!begins(in, MAGIC)) {
      throw new IOException(name + " is not encrypted: if you trust it, read it without a key");
    }
    return in;
  }

  private static boolean begins(InputStream in, byte[] magic) throws IOException {
    in.mark(magic.length);
    boolean isSame = Arrays.equals(in.readNBytes(magic.length), magic);
    in.reset();
    return isSame;
  }

  /** The blocks of a file, each with its number and whether it is the last one. */
  private final class Blocks {

    private final SecretKeySpec key;
    private final Cipher cipher;
    private long number;

    Blocks(byte[] salt) throws IOException {
      try {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret, "HmacSHA256"));
        key = new SecretKeySpec(mac.doFinal(salt), "AES");
        cipher = Cipher.getInstance("AES/GCM/NoPadding");
      } catch (GeneralSecurityException e) {
        throw new IOException(e);
      }
    }

    byte[] next(int mode, byte[] block, int length, boolean isLast) throws IOException {
      byte[] nonce = ByteBuffer.allocate(12).putInt(isLast ? 1 : 0).putLong(number++).array();
      try {
        cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * TAG_BYTES, nonce));
        return cipher.doFinal(block, 0, length);
      } catch (AEADBadTagException e) {
        throw new IOException("wrong key, or the file is damaged", e);
      } catch (GeneralSecurityException e) {
        throw new IOException(e);
      }
    }
  }

  /** Returns a stream that encrypts, and must be closed to write the last block. */
  public OutputStream encrypting(OutputStream to) throws IOException {
    byte[] salt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    to.write(MAGIC);
    to.write(salt);
    Blocks blocks = new Blocks(salt);
    return new FilterOutputStream(to) {
      private final byte[] block = new byte[BLOCK_BYTES];
      private int used;

      @Override
      public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int at = offset; at < offset + length; ) {
          if (used == BLOCK_BYTES) {
            to.write(blocks.next(Cipher.ENCRYPT_MODE, block, used, false));
            used = 0;
          }
          int some = Math.min(BLOCK_BYTES - used, offset + length - at);
          System.arraycopy(bytes, at, block, used, some);
          used += some;
          at += some;
        }
      }

      @Override
      public void flush() {
        // A block is written when it is full.
      }

      @Override
      public void close() throws IOException {
        try (to) {
          to.write(blocks.next(Cipher.ENCRYPT_MODE, block, used, true));
        }
      }
    };
  }

  /** Returns the decrypted contents of a file, given from after {@link #MAGIC}. */
  InputStream decrypting(InputStream from) throws IOException {
    Blocks blocks = new Blocks(from.readNBytes(SALT_BYTES));
    return new InputStream() {
      private byte[] following = from.readNBytes(BLOCK_BYTES + TAG_BYTES);
      private ByteBuffer block = ByteBuffer.allocate(0);
      private boolean isEnded;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] to, int offset, int length) throws IOException {
        while (!block.hasRemaining() && !isEnded) {
          byte[] next = following;
          following = from.readNBytes(BLOCK_BYTES + TAG_BYTES);
          isEnded = following.length == 0;
          block = ByteBuffer.wrap(blocks.next(Cipher.DECRYPT_MODE, next, next.length, isEnded));
        }
        if (!block.hasRemaining()) {
          return length == 0 ? 0 : -1;
        }
        int some = Math.min(length, block.remaining());
        block.get(to, offset, some);
        return some;
      }

      @Override
      public int available() {
        return block.remaining();
      }

      @Override
      public void close() throws IOException {
        from.close();
      }
    };
  }
}
