package dev.ringo.proof;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.ringo.format.Digests;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * The root of the {@link MerkleTree} over the first entries of a chunk, chained to the chunks
 * before it.
 *
 * @param chunk its number in the domain, from 0
 * @param root 32 bytes in hex
 * @param before the {@link #chained} hash of the chunk before; 32 zeros for the first chunk, and
 *     for a chunk after an expired one whose root is not known any more
 */
public record ChunkRoot(
    @JsonProperty("chunk") long chunk,
    @JsonProperty("entries") long entries,
    @JsonProperty("root") String root,
    @JsonProperty("before") String before) {

  public static final String NONE = Hex.of(new byte[MerkleTree.HASH_BYTES]);

  /** Fails with an {@link IllegalArgumentException} if a field is malformed. */
  public ChunkRoot {
    Hex.hash("root", root);
    Hex.hash("before", before);
    if (chunk < 0 || entries < 1) {
      throw new IllegalArgumentException("'chunk' must be at least 0 and 'entries' at least 1");
    }
  }

  public static ChunkRoot of(long chunk, long entries, byte[] root, String before) {
    return new ChunkRoot(chunk, entries, Hex.of(root), before);
  }

  /**
   * Returns the hash over this chunk and all before it, which the next chunk has as {@code before}.
   */
  public String chained() {
    MessageDigest digest = Digests.sha256();
    digest.update(Hex.hash("before", before));
    digest.update(ByteBuffer.allocate(Long.BYTES).putLong(entries).array());
    return Hex.of(digest.digest(Hex.hash("root", root)));
  }
}
