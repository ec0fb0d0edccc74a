package dev.ringo.format;

/** Thrown when an entry has an invalid magic number, length or CRC. */
public final class DamagedEntryException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final long index;

  public DamagedEntryException(long offset, String reason) {
    super("damaged entry at byte " + offset + ": " + reason);
    index = 0;
  }

  /** Attributes damage to the entry at an index of a log. */
  public DamagedEntryException(DamagedEntryException cause, long index) {
    super(cause.getMessage(), cause);
    this.index = index;
  }

  /** Returns the index of the entry in its log; 0 if it is unknown. */
  public long index() {
    return index;
  }
}
