package dev.ringo.node.cli.remote;

import dev.ringo.node.cli.CommandFailure;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The retries after temporary failures, until a minute has passed without progress. */
public final class Retries {

  public static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** Time after which the user learns why the command waits. */
  private static final Duration SILENCE = Duration.ofSeconds(10);

  private final Duration limit;
  private final Duration forBusy;
  private final Duration silence;
  private final PrintStream notices;
  private Optional<Long> failingSince = Optional.empty();
  private AtomicBoolean hasSaid = new AtomicBoolean();

  public Retries() {
    this(LIMIT, LIMIT);
  }

  /** Sets other time limits, the second for the failures of a busy cluster. */
  public Retries(Duration limit, Duration forBusy) {
    this(limit, forBusy, SILENCE, System.err);
  }

  Retries(Duration limit, Duration forBusy, Duration silence, PrintStream notices) {
    this.silence = silence;
    this.notices = notices;
    this.limit = limit;
    this.forBusy = forBusy;
  }

  /** Returns retries for one of several parallel requests, of which only one says why it waits. */
  public Retries inParallel() {
    Retries own = new Retries(limit, forBusy, silence, notices);
    own.hasSaid = hasSaid;
    return own;
  }

  @FunctionalInterface
  public interface Attempt<T, E extends Exception> {
    T get() throws E;
  }

  /** Repeats an operation until it succeeds, or fails for good. */
  public <T, E extends Exception> T repeat(Attempt<T, E> attempt) throws E {
    while (true) {
      try {
        T result = attempt.get();
        worked();
        return result;
      } catch (CommandFailure e) {
        pauseAfter(e);
      }
    }
  }

  public void worked() {
    if (failingSince.isPresent()) {
      hasSaid.set(false);
    }
    failingSince = Optional.empty();
  }

  /** Waits before the next attempt. Throws the failure if another attempt is of no use. */
  public void pauseAfter(CommandFailure failure) {
    long now = System.nanoTime();
    long since = failingSince.orElse(now);
    Duration waited = Duration.ofNanos(now - since);
    Duration most = failure.isBusy() ? forBusy : limit;
    if (!failure.isTemporary() || waited.compareTo(most) > 0) {
      throw failure;
    }
    if (waited.compareTo(silence) >= 0 && !hasSaid.getAndSet(true)) {
      notices.printf(
          "ringo: retrying for up to %d s: %s%n", most.toSeconds(), failure.getMessage());
    }
    failingSince = Optional.of(since);
    pause(PAUSE.toNanos());
  }

  /** Sleeps. Fails if the command is interrupted. */
  public static void pause(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CommandFailure.failed("interrupted");
    }
  }
}
