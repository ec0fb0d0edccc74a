package dev.ringo.journal;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.file.Disk;
import java.io.IOException;

/** Thrown when events have been lost to file corruption. The message gives the location. */
public final class LostEventsException extends IOException {

  private static final long serialVersionUID = 1L;

  LostEventsException(String message) {
    super(message);
  }

  /**
   * Whether a failure was caused by corrupt or lost data, or by an unreadable sector. Other I/O
   * errors, such as a lack of file descriptors, say nothing about the file.
   */
  public static boolean isDamage(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LostEventsException
          || cause instanceof DamagedEntryException
          || Disk.isDeviceError(cause)) {
        return true;
      }
    }
    return false;
  }
}
