package dev.ringo.objects;

/** A request that the state of a bucket or an object does not allow. It has changed nothing. */
public final class ObjectException extends RuntimeException {

  private static final long serialVersionUID = 1;

  /** Why the request was refused. */
  public enum Reason {
    NO_SUCH_KEY,
    NO_SUCH_VERSION,
    NO_SUCH_UPLOAD,
    /** A part does not exist, or is not the one that the caller expects. */
    INVALID_PART,
    PART_TOO_SMALL,
    /** The version is a delete marker, and the request needs content. */
    DELETE_MARKER,
    PRECONDITION_FAILED,
    /** A lock, a legal hold or the caller's rights forbid the change. */
    DENIED,
    /** The name is that of a table or a {@code noindex} domain, or the configuration forbids it. */
    INVALID_BUCKET_STATE,
    BUCKET_NOT_EMPTY,
    QUOTA_EXCEEDED,
    /** Metadata, tags or the versions of a key exceed a limit. */
    TOO_LARGE
  }

  private final Reason reason;

  public ObjectException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
