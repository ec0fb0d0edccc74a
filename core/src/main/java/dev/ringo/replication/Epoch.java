package dev.ringo.replication;

/**
 * Identifies an ownership, like a term in Raft. Claimants that take the same number differ in
 * {@code claimant}, a random number, so all epochs are ordered and no two ownerships share one.
 */
public record Epoch(long number, long claimant) implements Comparable<Epoch> {

  /** An epoch below every claimed one. */
  public static final Epoch NONE = new Epoch(0, 0);

  public Epoch next(long newClaimant) {
    return new Epoch(number + 1, newClaimant);
  }

  @Override
  public int compareTo(Epoch other) {
    int byNumber = Long.compare(number, other.number);
    return byNumber != 0 ? byNumber : Long.compareUnsigned(claimant, other.claimant);
  }

  @Override
  public String toString() {
    return number + "." + Long.toHexString(claimant);
  }
}
