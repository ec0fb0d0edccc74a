package dev.ringo.model;

import dev.ringo.ring.DomainName;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * Fails a stream of values or entries, so that a partial result is not mistaken for a complete one.
 * Other requests return a failed result instead.
 */
public final class ReadException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final Failure.Reason reason;

  public ReadException(Failure failure) {
    super(failure.message());
    reason = failure.reason();
  }

  public Failure failure() {
    return new Failure(reason, getMessage());
  }

  /** Returns the internal name of a domain or table, or throws if the lookup timed out. */
  public static DomainName nameOrThrow(Optional<DomainName> internalName) {
    return internalName.orElseThrow(() -> new ReadException(Failure.NAME_LOOKUP_TIMEOUT));
  }

  public static Failure failureOf(Throwable thrown) {
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    return cause instanceof ReadException failed
        ? failed.failure()
        : new Failure(Failure.Reason.UNAVAILABLE, cause.toString());
  }
}
