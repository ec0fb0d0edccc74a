package dev.ringo.ring;

/**
 * The chunks of a domain, or partitions of a table, from {@code first} to {@code last} inclusive.
 */
public record ChunkSpan(long first, long last) {

  public static final ChunkSpan ALL = new ChunkSpan(0, Long.MAX_VALUE);

  public ChunkSpan {
    if (first < 0 || last < first) {
      throw new IllegalArgumentException("invalid range of chunks: " + first + " to " + last);
    }
  }

  public boolean contains(long number) {
    return first <= number && number <= last;
  }
}
