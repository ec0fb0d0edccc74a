package dev.ringo.format;

/** Thrown when an entry has an invalid magic number, length or CRC. */
public final class DamagedEntryException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public DamagedEntryException(long offset, String reason) {
    super("damaged entry at byte " + offset + ": " + reason);
  }
}
