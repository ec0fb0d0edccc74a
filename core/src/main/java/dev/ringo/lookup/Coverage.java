package dev.ringo.lookup;

import java.util.BitSet;
import java.util.Optional;

/** The chunks of one domain for which a node's index gives complete results. Immutable. */
public final class Coverage {

  /** The coverage of a node that has not replied yet. */
  public static final Coverage UNKNOWN = new Coverage(0, new BitSet());

  /**
   * A set of chunks in a message: one bit per chunk from its lowest to its highest member.
   *
   * @param skippedWords the number of leading 64-bit words that are zero, and omitted
   */
  public record Bitmap(int skippedWords, long[] words) {

    private static Bitmap of(BitSet chunks) {
      int skipped = Math.max(0, chunks.nextSetBit(0)) / Long.SIZE;
      return new Bitmap(skipped, chunks.get(skipped * Long.SIZE, chunks.length()).toLongArray());
    }

    private BitSet toBits() {
      long[] all = new long[skippedWords + words.length];
      System.arraycopy(words, 0, all, skippedWords, words.length);
      return BitSet.valueOf(all);
    }
  }

  /**
   * A coverage in a reply.
   *
   * @param chunks empty if the caller has this version
   */
  public record Update(long version, Optional<Bitmap> chunks) {

    /**
     * Returns the coverage; empty if the chunks were omitted and {@code known} is another version.
     */
    public Optional<Coverage> applyTo(Coverage known) {
      return version == known.version
          ? Optional.of(known)
          : chunks.map(sent -> new Coverage(version, sent.toBits()));
    }
  }

  private final long version;
  private final BitSet chunks;

  /**
   * Creates a coverage. The set is not copied, and must never change.
   *
   * @param version identifies the set among all that the node ever has for the domain; not 0
   */
  public Coverage(long version, BitSet chunks) {
    this.version = version;
    this.chunks = chunks;
  }

  public long version() {
    return version;
  }

  public boolean contains(long chunk) {
    return chunks.get(Math.toIntExact(chunk));
  }

  BitSet chunks() {
    return chunks;
  }

  /** Describes this coverage to a caller that has cached a version. */
  public Update updateFrom(long knownVersion) {
    return new Update(
        version, knownVersion == version ? Optional.empty() : Optional.of(Bitmap.of(chunks)));
  }
}
