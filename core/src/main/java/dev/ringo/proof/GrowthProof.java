package dev.ringo.proof;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * A consistency proof that a domain has only been appended to since an earlier state.
 *
 * @param earlier the end of the log in that state
 * @param path the proof of {@link MerkleTree#consistency} in the chunk of the earlier state, in hex
 * @param closed all chunks that were closed since, in order; the first is that of the earlier state
 */
public record GrowthProof(
    @JsonProperty("signed") SignedState signed,
    @JsonProperty("earlier") ChunkRoot earlier,
    @JsonProperty("path") List<String> path,
    @JsonProperty("closed") List<ChunkRoot> closed) {

  /** Creates the proof from an earlier state to the signed one. */
  public static GrowthProof of(
      SignedState signed, ChunkRoot earlier, List<byte[]> path, List<ChunkRoot> closed) {
    return new GrowthProof(signed, earlier, Hex.of(path), closed);
  }

  /** Whether the later state has all entries of the earlier one. */
  @JsonIgnore
  public boolean isValid() {
    ChunkRoot now = signed.state().log();
    ChunkRoot same = closed.isEmpty() ? now : closed.get(0);
    return same.chunk() == earlier.chunk()
        && same.before().equals(earlier.before())
        && MerkleTree.isConsistent(
            earlier.entries(),
            Hex.hash("root", earlier.root()),
            same.entries(),
            Hex.hash("root", same.root()),
            Hex.hashes(path))
        && areChained(now);
  }

  private boolean areChained(ChunkRoot now) {
    for (int i = 0; i < closed.size(); i++) {
      ChunkRoot next = i + 1 < closed.size() ? closed.get(i + 1) : now;
      if (next.chunk() != closed.get(i).chunk() + 1
          || !next.before().equals(closed.get(i).chained())) {
        return false;
      }
    }
    return true;
  }
}
