package dev.ringo.journal;

import dev.ringo.format.DamagedEntryException;
import java.io.IOException;

/** Thrown when events have been lost to file corruption. The message gives the location. */
public final class LostEventsException extends IOException {

  private static final long serialVersionUID = 1L;

  LostEventsException(String message) {
    super(message);
  }

  /** Whether a failure was caused by corrupt or lost data rather than an I/O error. */
  public static boolean isDamage(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LostEventsException || cause instanceof DamagedEntryException) {
        return true;
      }
    }
    return false;
  }
}
