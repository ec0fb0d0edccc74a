package dev.ringo.http.s3.exchange;

import dev.ringo.format.CrcPolynomial;
import dev.ringo.format.Digests;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Locale;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** The algorithms of {@code x-amz-checksum-*}, by their names in S3. */
public enum ChecksumAlgorithm {
  CRC32(0xedb88320L),
  CRC32C(0x82f63b78L),
  CRC64NVME(Crc64Nvme.POLYNOMIAL),
  SHA1(0),
  SHA256(0);

  /** The bit-reversed polynomial of a CRC, or 0. */
  private final long polynomial;

  private final String header = "x-amz-checksum-" + name().toLowerCase(Locale.ROOT);

  ChecksumAlgorithm(long polynomial) {
    this.polynomial = polynomial;
  }

  /** Returns the algorithm with a name in any case, or throws NotImplemented. */
  public static ChecksumAlgorithm named(String name) {
    for (ChecksumAlgorithm algorithm : values()) {
      if (algorithm.name().equalsIgnoreCase(name)) {
        return algorithm;
      }
    }
    throw S3Error.NOT_IMPLEMENTED.exception(
        "The checksum algorithm must be one of " + Arrays.toString(values()) + ".");
  }

  public String header() {
    return header;
  }

  public boolean isCrc() {
    return polynomial != 0;
  }

  /** Returns a new digest. That of a CRC is big-endian. */
  public MessageDigest newDigest() {
    return switch (this) {
      case CRC32 -> new CrcDigest(name(), new CRC32(), Integer.BYTES);
      case CRC32C -> new CrcDigest(name(), new CRC32C(), Integer.BYTES);
      case CRC64NVME -> new CrcDigest(name(), new Crc64Nvme(), Long.BYTES);
      case SHA1 -> sha1();
      case SHA256 -> Digests.sha256();
    };
  }

  private static MessageDigest sha1() {
    try {
      return MessageDigest.getInstance("SHA-1");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the CRC of two concatenated parts from their CRCs and the second's length in bytes. */
  public byte[] combine(byte[] first, byte[] second, long secondLength) {
    if (!isCrc()) {
      throw new IllegalStateException(this + " is not a CRC");
    }
    long crc =
        new CrcPolynomial(polynomial, first.length * Byte.SIZE)
            .combine(
                new BigInteger(1, first).longValue(),
                new BigInteger(1, second).longValue(),
                secondLength);
    return bigEndian(crc, first.length);
  }

  private static byte[] bigEndian(long crc, int length) {
    byte[] all = ByteBuffer.allocate(Long.BYTES).putLong(crc).array();
    return Arrays.copyOfRange(all, Long.BYTES - length, Long.BYTES);
  }

  private static final class CrcDigest extends MessageDigest {
    private final java.util.zip.Checksum crc;
    private final int length;

    CrcDigest(String name, java.util.zip.Checksum crc, int length) {
      super(name);
      this.crc = crc;
      this.length = length;
    }

    @Override
    protected void engineUpdate(byte input) {
      crc.update(input);
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int count) {
      crc.update(input, offset, count);
    }

    @Override
    protected int engineGetDigestLength() {
      return length;
    }

    @Override
    protected byte[] engineDigest() {
      byte[] digest = bigEndian(crc.getValue(), length);
      crc.reset();
      return digest;
    }

    @Override
    protected void engineReset() {
      crc.reset();
    }
  }
}
