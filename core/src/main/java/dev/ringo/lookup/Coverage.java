package dev.ringo.lookup;

import java.util.BitSet;
import java.util.Optional;

/** The chunks of one domain for which a node's index gives complete results. Immutable. */
public final class Coverage {

  /** The coverage of a node that has not replied yet. */
  public static final Coverage UNKNOWN = new Coverage(0, new BitSet(), new BitSet());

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

  /** The sets of a coverage in a message. */
  public record Sets(Bitmap chunks, Bitmap incomplete) {}

  /**
   * A coverage in a reply.
   *
   * @param sets empty if the caller has this version
   */
  public record Update(long version, Optional<Sets> sets) {

    /**
     * Returns the coverage; empty if the sets were omitted and {@code known} is another version.
     */
    public Optional<Coverage> applyTo(Coverage known) {
      return version == known.version
          ? Optional.of(known)
          : sets.map(sent -> new Coverage(version, sent.chunks.toBits(), sent.incomplete.toBits()));
    }
  }

  private final long version;
  private final BitSet chunks;
  private final BitSet incomplete;

  /**
   * Creates a coverage. The sets are not copied, and must never change.
   *
   * @param version identifies the sets among all that the node ever has for the domain; not 0
   * @param incomplete the covered chunks that had a forced recovery, so that a forgotten replica
   *     may have more entries
   */
  public Coverage(long version, BitSet chunks, BitSet incomplete) {
    this.version = version;
    this.chunks = chunks;
    this.incomplete = incomplete;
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

  BitSet incomplete() {
    return incomplete;
  }

  /** Describes this coverage to a caller that has cached a version. */
  public Update updateFrom(long knownVersion) {
    return new Update(
        version,
        knownVersion == version
            ? Optional.empty()
            : Optional.of(new Sets(Bitmap.of(chunks), Bitmap.of(incomplete))));
  }
}
