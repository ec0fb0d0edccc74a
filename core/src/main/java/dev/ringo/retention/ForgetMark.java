package dev.ringo.retention;

import java.time.Instant;
import java.util.List;

/**
 * Records how much of a bucket forgotten nodes may know. If they still run, they can lock its
 * versions and complete its uploads.
 *
 * @param forgetVersion see {@code KnownNodes.forgetVersion}
 */
public record ForgetMark(long forgetVersion) {

  private String chunksRule() {
    return "forget " + forgetVersion;
  }

  private String timeRule() {
    return chunksRule() + " at";
  }

  /** Returns the changes that set the mark; none if no node was ever forgotten. */
  public List<PolicyChange> set(long chunks, Instant now) {
    return forgetVersion == 0
        ? List.of()
        : List.of(
            new PolicyChange(chunksRule(), chunks),
            new PolicyChange(timeRule(), now.getEpochSecond()));
  }

  public boolean isMissingIn(RetentionPolicy policy) {
    return forgetVersion != 0 && policy.value(timeRule()) == 0;
  }

  /** Whether the forgotten nodes may know a chunk. */
  public boolean covers(long chunk, RetentionPolicy policy) {
    return isMissingIn(policy) || chunk < policy.value(chunksRule());
  }

  /** Returns when the mark was set. */
  public Instant timeIn(RetentionPolicy policy) {
    return Instant.ofEpochSecond(policy.value(timeRule()));
  }
}
