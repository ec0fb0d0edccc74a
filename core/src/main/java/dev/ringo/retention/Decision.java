package dev.ringo.retention;

/** The outcome of deleting a domain or table, or of changing or reading its retention policy. */
public enum Decision {
  DONE,
  NO_SUCH_DOMAIN,

  /** The name is that of a table and not of a domain, or the other way around. */
  OTHER_KIND,

  /** A lock forbids the change. */
  LOCKED,

  /** A legal hold forbids the change. */
  HELD,

  /** The total size of the domain's current and former held keys exceeds the limit. */
  TOO_MANY_HOLDS,

  /** No majority of the nodes answered, and nothing was changed. */
  UNAVAILABLE,

  /** No majority of the nodes confirmed the change, which may have taken effect or still will. */
  UNKNOWN
}
