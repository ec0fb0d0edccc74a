package dev.ringo.ring;

import com.fasterxml.jackson.annotation.JsonProperty;

/** The id of a node: its first token on the ring. Written as 32 lower-case hex digits. */
public record NodeId(@JsonProperty("position") RingPosition position)
    implements Comparable<NodeId> {

  /** Parses 32 hex digits; throws an {@link IllegalArgumentException} for other text. */
  public static NodeId parse(String hex) {
    return new NodeId(RingPosition.parse(hex));
  }

  public static NodeId random() {
    return new NodeId(RingPosition.random());
  }

  @Override
  public int compareTo(NodeId other) {
    return position.compareTo(other.position);
  }

  @Override
  public String toString() {
    return position.toString();
  }
}
