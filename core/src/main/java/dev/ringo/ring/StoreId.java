package dev.ringo.ring;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;

/**
 * Identifies the contents of one node's disk or memory.
 *
 * @param store id of the node's directory, or of its memory. A node that lost them gets a new id
 */
public record StoreId(@JsonProperty("node") NodeId node, @JsonProperty("store") long store)
    implements Comparable<StoreId> {

  private static final Comparator<StoreId> ORDER =
      Comparator.comparing(StoreId::node).thenComparingLong(StoreId::store);

  @Override
  public int compareTo(StoreId other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return node + "/" + Long.toHexString(store);
  }
}
