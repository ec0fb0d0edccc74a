package dev.ringo.objects;

import java.time.Instant;

/** The time before which a version cannot be removed. */
public record Retention(Mode mode, Instant until) {
  /** Who may shorten a retention. The names are those of S3, and are stored on disk. */
  public enum Mode {
    /** An administrator, on explicit request. */
    GOVERNANCE,
    /** Nobody. */
    COMPLIANCE
  }

  boolean isExtendedBy(Retention next) {
    return mode == next.mode && !next.until.isBefore(until);
  }

  /** Returns a retention that keeps the promises of both. */
  Retention strictest(Retention other) {
    return new Retention(
        mode == Mode.COMPLIANCE ? mode : other.mode,
        until.isAfter(other.until) ? until : other.until);
  }
}
