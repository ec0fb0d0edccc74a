package dev.ringo.request.object;

import dev.ringo.metadata.clock.ClusterClock;
import dev.ringo.model.Failure;
import dev.ringo.model.ReadException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The time against which retentions are checked. */
public record LockTime(Optional<Instant> reached) implements Supplier<Instant> {
  private static final Failure UNKNOWN =
      new Failure(
          Failure.Reason.UNAVAILABLE,
          "cannot tell whether the retention has ended: check the nodes and their clocks");

  /** Waits up to three seconds for a majority of the clocks. Never fails. */
  public static CompletionStage<LockTime> read(ClusterClock clock, Duration timeout) {
    return clock.awaitReached(timeout).thenApply(LockTime::new);
  }

  /** Returns the time, or throws a {@link ReadException} if the clocks cannot be trusted. */
  @Override
  public Instant get() {
    return reached.orElseThrow(() -> new ReadException(UNKNOWN));
  }
}
