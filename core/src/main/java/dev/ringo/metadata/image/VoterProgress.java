package dev.ringo.metadata.image;

/**
 * How much of its Raft state a voter has saved. Other members use it to detect a rollback.
 *
 * @param process the id of the process that runs the voter
 * @param writesAtStart the number of writes that this process found on disk
 * @param writes the number of durable writes by all processes so far
 */
public record VoterProgress(VoterId id, long process, long writesAtStart, long writes) {

  /** Whether the voter has never taken part in Raft. */
  public boolean isUnused() {
    return writes == 0;
  }

  /** Whether this process lacks writes that another one has made as the same voter. */
  public boolean lacksWritesOf(VoterProgress other) {
    return id.equals(other.id) && process != other.process && writesAtStart < other.writes;
  }
}
