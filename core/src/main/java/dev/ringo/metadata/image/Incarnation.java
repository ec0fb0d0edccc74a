package dev.ringo.metadata.image;

import java.util.List;
import java.util.stream.Stream;

/**
 * Identifies one history of a cluster. A recovery without a majority of the voters starts another.
 *
 * @param founders the first voter of the cluster, followed by that of each recovery
 */
public record Incarnation(List<VoterId> founders) {

  /** The incarnation of a member without a log. All others succeed it. */
  public static final Incarnation NONE = new Incarnation(List.of());

  public Incarnation {
    founders = List.copyOf(founders);
  }

  public Incarnation next(VoterId founder) {
    return new Incarnation(Stream.concat(founders.stream(), Stream.of(founder)).toList());
  }

  /** Returns what all incarnations of a cluster have in common. This must not be {@link #NONE}. */
  public String clusterId() {
    return founders.get(0).toString();
  }

  /** Returns the first voter of this incarnation, which must not be {@link #NONE}. */
  public VoterId founder() {
    return founders.get(founders.size() - 1);
  }

  /** Whether this is the other incarnation, or was recovered from it in any number of steps. */
  public boolean continues(Incarnation other) {
    return founders.size() >= other.founders.size()
        && founders.subList(0, other.founders.size()).equals(other.founders);
  }
}
