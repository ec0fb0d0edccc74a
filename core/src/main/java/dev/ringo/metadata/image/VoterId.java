package dev.ringo.metadata.image;

/**
 * The random identity of one Raft state. A node that loses or discards this state never uses its id
 * again.
 */
public record VoterId(long value) {
  @Override
  public String toString() {
    return Long.toHexString(value);
  }
}
