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
 * write does not end. Logs when a file begins to fail, and when it can be written again. Changed by
 * one thread, read by any.
 */
final class WriteFailures {

  private static final Logger LOG = LoggerFactory.getLogger(WriteFailures.class);

  /** Longer than any disk takes that works. */
  private static final Duration STANDSTILL = Duration.ofSeconds(10);

  private final Map<String, String> now = new ConcurrentHashMap<>();

  /** When the writes under way began; empty if there are none. */
  private volatile OptionalLong begunNanos = OptionalLong.empty();

  void begin(long nanos) {
    begunNanos = OptionalLong.of(nanos);
  }

  void end() {
    begunNanos = OptionalLong.empty();
  }

  void failed(String file, Throwable cause) {
    String before = now.put(file, file + " could not be written: " + cause);
    if (before == null) {
      LOG.error("{}: writes to it are not acknowledged", now.get(file));
    }
  }

  void succeeded(String file) {
    if (!now.isEmpty() && now.remove(file) != null) {
      LOG.info("{} can be written again", file);
    }
  }

  /** Returns the first problem, and the number of other files; empty if there is none. */
  Optional<String> now(long nanos) {
    OptionalLong begun = begunNanos;
    long seconds = begun.isEmpty() ? 0 : TimeUnit.NANOSECONDS.toSeconds(nanos - begun.getAsLong());
    if (seconds >= STANDSTILL.toSeconds()) {
      return Optional.of("the disk is stalled: a write has been in progress for " + seconds + " s");
    }
    Iterator<String> sentences = now.values().iterator();
    if (!sentences.hasNext()) {
      return Optional.empty();
    }
    String first = sentences.next();
    int others = now.size() - 1;
    return Optional.of(others > 0 ? first + " (and " + others + " other files)" : first);
  }
}
