package dev.ringo.journal;

import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files whose last write failed, because the disk is full, read-only, or broken, and whether a
 * write is stalled. Logs when a file begins to fail, and when it can be written again. Changed by
 * one thread, read by any.
 */
final class WriteFailures {

  private static final Logger LOG = LoggerFactory.getLogger(WriteFailures.class);

  /** Longer than a write to any healthy disk takes. */
  private static final Duration STALL_THRESHOLD = Duration.ofSeconds(10);

  private final Map<String, String> current = new ConcurrentHashMap<>();

  /** When the writes in flight began; empty if there are none. */
  private volatile OptionalLong startNanos = OptionalLong.empty();

  void begin(long nanos) {
    startNanos = OptionalLong.of(nanos);
  }

  void end() {
    startNanos = OptionalLong.empty();
  }

  void recordFailure(String file, Throwable cause) {
    String before = current.put(file, file + " could not be written: " + cause);
    if (before == null) {
      LOG.error("{}: writes to it are not acknowledged", current.get(file));
    }
  }

  void recordSuccess(String file) {
    if (!current.isEmpty() && current.remove(file) != null) {
      LOG.info("{} can be written again", file);
    }
  }

  /** Returns the first problem, and the number of other files; empty if there is none. */
  Optional<String> current(long nanos) {
    OptionalLong begun = startNanos;
    long seconds = begun.isEmpty() ? 0 : TimeUnit.NANOSECONDS.toSeconds(nanos - begun.getAsLong());
    if (seconds >= STALL_THRESHOLD.toSeconds()) {
      return Optional.of("the disk is stalled: a write has been in progress for " + seconds + " s");
    }
    Iterator<String> messages = current.values().iterator();
    if (!messages.hasNext()) {
      return Optional.empty();
    }
    String first = messages.next();
    int others = current.size() - 1;
    return Optional.of(others > 0 ? first + " (and " + others + " other files)" : first);
  }
}
