package dev.ringo.format;

/**
 * The polynomial of a reflected CRC.
 *
 * @param coefficients the highest of the {@code width} bits is the coefficient of x^0
 * @param width 32 or 64
 */
public record CrcPolynomial(long coefficients, int width) {

  /**
   * Returns the CRC of A followed by B: that of A times x^(8 * bytes of B), plus that of B (Kadatch
   * and Jenkins, "Everything we know about CRC but afraid to forget", 2010). CRCs are unsigned.
   */
  public long combine(long first, long second, long secondBytes) {
    long shifted = first;
    long power = 1L << (width - 1 - Byte.SIZE);
    for (long exponent = secondBytes; exponent > 0; exponent /= 2) {
      if (exponent % 2 == 1) {
        shifted = multiply(shifted, power);
      }
      power = multiply(power, power);
    }
    return shifted ^ second;
  }

  /** Multiplies modulo the polynomial, by Horner's rule. */
  private long multiply(long a, long b) {
    long product = 0;
    for (int bit = 0; bit < width; bit++) {
      product = (product >>> 1) ^ ((product & 1) * coefficients) ^ (((a >>> bit) & 1) * b);
    }
    return product;
  }
}
