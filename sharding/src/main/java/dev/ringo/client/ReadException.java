package dev.ringo.client;

import dev.ringo.ring.DomainName;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * The failure of a stream of values or entries, so that a part is not taken for the whole. Other
 * requests return a failed result instead, which a stream cannot.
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

  /** Returns the name under which a domain or table is kept, or throws if no node told it. */
  public static DomainName nameOrThrow(Optional<DomainName> kept) {
    return kept.orElseThrow(() -> new ReadException(Failure.NAME_LOOKUP_TIMEOUT));
  }

  public static Failure failureOf(Throwable thrown) {
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    return cause instanceof ReadException failed
        ? failed.failure()
        : new Failure(Failure.Reason.UNAVAILABLE, cause.toString());
  }
}
