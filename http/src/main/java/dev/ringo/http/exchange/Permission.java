package dev.ringo.http.exchange;

import dev.ringo.metadata.image.Token;
import java.util.List;
import java.util.Locale;

/** A permission on domains and tables. */
public enum Permission {
  READ,

  /** Permission to add values to domains. */
  APPEND,

  /** Permission to append, and to set and delete keys of tables. */
  WRITE,

  /**
   * All permissions, including creating domains and tables. If granted for all names, also cluster
   * administration.
   */
  ADMIN;

  public boolean includes(Permission other) {
    return this == other || this == ADMIN || (this == WRITE && other == APPEND);
  }

  /** Returns the names for which exactly this permission was granted. */
  public List<String> namesIn(Token.Rights rights) {
    return switch (this) {
      case READ -> rights.read();
      case APPEND -> rights.append();
      case WRITE -> rights.write();
      case ADMIN -> rights.admin();
    };
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
