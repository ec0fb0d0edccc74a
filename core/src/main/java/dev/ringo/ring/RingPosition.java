package dev.ringo.ring;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.ringo.format.Digests;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** A point of the ring: an unsigned 128-bit number. */
public record RingPosition(@JsonProperty("high") long high, @JsonProperty("low") long low)
    implements Comparable<RingPosition> {

  private static final int HEX_DIGITS = 32;

  /** Parses 32 hex digits of either case; throws an {@link IllegalArgumentException} otherwise. */
  public static RingPosition parse(String hex) {
    if (hex.length() != HEX_DIGITS || !hex.chars().allMatch(HexFormat::isHexDigit)) {
      throw new IllegalArgumentException("'" + hex + "' is not an id: expected 32 hex digits");
    }
    return new RingPosition(
        HexFormat.fromHexDigitsToLong(hex, 0, 16), HexFormat.fromHexDigitsToLong(hex, 16, 32));
  }

  /** Returns the MD5 digest (RFC 1321) of bytes as a position. Security does not depend on it. */
  public static RingPosition md5(byte[] bytes) {
    ByteBuffer digest = ByteBuffer.wrap(Digests.md5().digest(bytes));
    return new RingPosition(digest.getLong(), digest.getLong());
  }

  /** Returns the position before this one; empty for the first one. */
  public Optional<RingPosition> previous() {
    return high == 0 && low == 0
        ? Optional.empty()
        : Optional.of(new RingPosition(low == 0 ? high - 1 : high, low - 1));
  }

  static RingPosition random() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return new RingPosition(random.nextLong(), random.nextLong());
  }

  @Override
  public int compareTo(RingPosition other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  /** Returns 32 lower-case hex digits. */
  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(high) + hex.toHexDigits(low);
  }
}
