package dev.ringo.http.exchange;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;

/** A permission on domains and tables. */
public enum Permission {
  @JsonProperty("READ")
  READ,

  /** Permission to add values to domains. */
  @JsonProperty("APPEND")
  APPEND,

  /** Permission to append, and to set and delete keys of tables. */
  @JsonProperty("WRITE")
  WRITE,

  /**
   * All permissions, including creating domains and tables. If granted for all names, also cluster
   * administration.
   */
  @JsonProperty("ADMIN")
  ADMIN;

  public boolean includes(Permission other) {
    return this == other || this == ADMIN || (this == WRITE && other == APPEND);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
