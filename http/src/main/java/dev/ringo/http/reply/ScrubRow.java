package dev.ringo.http.reply;

import java.util.List;
import java.util.Optional;

/** The progress of a node in the reply of {@code /mon/ring/scrub}. */
public record ScrubRow(
    String node,
    long replicas,
    long left,
    long bytes,
    long damaged,
    long repaired,
    long differing,
    List<Unfound> unfound) {
  /**
   * A value that no reachable replica can repair.
   *
   * @param key percent-encoded
   * @param version empty for a part of a multipart upload
   */
  public record Unfound(String domain, String key, Optional<String> version) {}
}
