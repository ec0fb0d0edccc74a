package dev.ringo.http.reply;

/** The progress of a node in the reply of {@code /mon/ring/scrub}. */
public record ScrubRow(
    String node,
    long replicas,
    long left,
    long bytes,
    long damaged,
    long repaired,
    long differing) {}
