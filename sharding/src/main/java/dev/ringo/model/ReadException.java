package dev.ringo.model;

import dev.ringo.ring.DomainName;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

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

  /** Returns the result of a read or, if it has met a damaged value, of one that needs no value. */
  public static <T> CompletionStage<T> unlessDamaged(
      CompletionStage<T> read, Supplier<CompletionStage<T>> withoutValues) {
    return read.exceptionallyCompose(
        thrown ->
            failureOf(thrown).equals(Failure.KEY_DAMAGED)
                ? withoutValues.get()
                : CompletableFuture.failedStage(thrown));
  }
}
