package dev.ringo.throttle;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides which of a member's late reads also go to a second replica: the hedged requests of Dean
 * and Barroso, "The Tail at Scale" (2013). A token bucket limits them to a burst plus a tenth of
 * all reads, so that they do not double an overload. Thread-safe.
 */
public final class HedgeBudget {
  private static final int READS_PER_HEDGE = 10;
  private static final int MAX_TOKENS = 100 * READS_PER_HEDGE;

  private final ActorSystem<?> system;
  private final Duration delay;
  private final AtomicInteger tokens = new AtomicInteger(MAX_TOKENS);

  public HedgeBudget(ActorSystem<?> system) {
    this.system = system;
    this.delay = system.settings().config().getDuration("ringo.client.hedge-after");
  }

  /** Counts a read that has just begun. Runs its hedge if it is late and the budget allows. */
  public void ifLate(CompletableFuture<?> read, Runnable hedge) {
    ifLate(read, false, hedge);
  }

  /** Runs the hedge at once if the read is a part of one that has been granted its hedge. */
  public void ifLate(CompletableFuture<?> read, boolean isGranted, Runnable hedge) {
    if (!isGranted) {
      countRead();
      unlessDone(read, delay, () -> spend(hedge));
    } else if (!read.isDone()) {
      hedge.run();
    }
  }

  /** Like {@link #ifLate}, and also acts on a timeout. Takes one timer unless the read is late. */
  public void watch(
      CompletableFuture<?> read, Runnable hedge, Duration timeout, Runnable onTimeout) {
    countRead();
    if (delay.compareTo(timeout) >= 0) {
      unlessDone(read, timeout, onTimeout);
      return;
    }
    unlessDone(
        read,
        delay,
        () -> {
          unlessDone(read, timeout.minus(delay), onTimeout);
          spend(hedge);
        });
  }

  private void countRead() {
    tokens.updateAndGet(n -> Math.min(n + 1, MAX_TOKENS));
  }

  /** Runs an action after a time, unless a read completes first. */
  public void unlessDone(CompletableFuture<?> read, Duration time, Runnable action) {
    if (read.isDone()) {
      return;
    }
    try {
      Cancellable timer = system.scheduler().scheduleOnce(time, action, system.executionContext());
      var unused = read.whenComplete((result, failure) -> timer.cancel());
    } catch (IllegalStateException terminated) {
      // The read reports that the actor system has terminated.
    }
  }

  private void spend(Runnable hedge) {
    int before = tokens.getAndUpdate(n -> n < READS_PER_HEDGE ? n : n - READS_PER_HEDGE);
    if (before >= READS_PER_HEDGE) {
      hedge.run();
    }
  }
}
