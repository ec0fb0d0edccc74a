package dev.ringo.membership;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.ringo.ring.NodeId;
import java.util.Comparator;

/**
 * A store that votes on the members of the cluster.
 *
 * @param store id of the node's directory, or of its memory. A node that lost its votes gets a new
 *     id
 */
public record Voter(@JsonProperty("node") NodeId node, @JsonProperty("store") long store)
    implements Comparable<Voter> {

  private static final Comparator<Voter> ORDER =
      Comparator.comparing(Voter::node).thenComparingLong(Voter::store);

  @Override
  public int compareTo(Voter other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return node + "/" + Long.toHexString(store);
  }
}
