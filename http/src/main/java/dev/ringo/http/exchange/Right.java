package dev.ringo.http.exchange;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;

/** A right on domains and tables. */
public enum Right {
  @JsonProperty("READ")
  READ,

  /** The right to add values to domains. */
  @JsonProperty("APPEND")
  APPEND,

  /** The right to append, and to set and delete keys of tables. */
  @JsonProperty("WRITE")
  WRITE,

  /** All rights, also to create domains and tables. For all names: also to run the cluster. */
  @JsonProperty("ADMIN")
  ADMIN;

  public boolean includes(Right other) {
    return this == other || this == ADMIN || (this == WRITE && other == APPEND);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
