package dev.ringo.client.internal;

import java.time.Duration;
import dev.ringo.client.Failure;
import java.util.concurrent.CompletionStage;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.client.ReadException;
import java.util.Optional;
import java.util.function.Supplier;
import akka.actor.typed.ActorSystem;
import java.time.Instant;
/** The time against which retentions are checked. */
public record LockTime(Optional<Instant> reached) implements Supplier<Instant> {
private static final Failure UNKNOWN = new Failure(Failure.Reason.UNAVAILABLE, "cannot tell whether the retention has ended: check the nodes and their clocks");

/** Waits up to three seconds for a majority of the clocks. Never fails. */
public static CompletionStage<LockTime> read(ActorSystem<?> system, Duration timeout) {
return ClusterClock.get(system).awaitReached(timeout).thenApply(LockTime::new);
}

/** Returns the time, or throws a {@link ReadException} if the clocks cannot be trusted. */
@Override
public Instant get() {
return reached.orElseThrow(() -> new ReadException(UNKNOWN));
}
}
