package dev.ringo.testkit.history;

/**
 * A violated guarantee.
 *
 * @param description a description with the values and times involved
 */
public record Violation(Kind kind, String key, String description) {

  /** The kinds of violations. */
  public enum Kind {
    /** A later get misses an acknowledged put. */
    LOST,
    /** A later get misses a value that an earlier one returned. */
    VANISHED,
    /** A get returns a value twice. */
    DOUBLED,
    /** A put follows one that began only after the first was acknowledged. */
    REORDERED,
    /** Two gets return the values of a key in orders that cannot both be right. */
    CONTRADICTION,
    /** A get returns a value that was never put under this key. */
    FROM_NOWHERE,
    /** A get returns only a part of a value. */
    BROKEN,
    /** A get returns a value whose put was reported as not stored. */
    NOT_STORED_BUT_SHOWN,
    /** No order of the operations on a register explains their answers. */
    NOT_LINEARIZABLE
  }

  @Override
  public String toString() {
    return kind + ", key " + ReportText.quoted(key) + ": " + description;
  }
}
