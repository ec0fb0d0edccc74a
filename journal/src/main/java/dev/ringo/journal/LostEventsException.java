package dev.ringo.journal;

import dev.ringo.format.DamagedEntryException;
import java.io.IOException;

/** The failure to read a file from which events are lost to damage; the message says where. */
public final class LostEventsException extends IOException {

  private static final long serialVersionUID = 1L;

  LostEventsException(String message) {
    super(message);
  }

  /** Whether damaged or lost data caused a failure, and not a disk that cannot be read. */
  public static boolean isDamage(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LostEventsException || cause instanceof DamagedEntryException) {
        return true;
      }
    }
    return false;
  }
}
