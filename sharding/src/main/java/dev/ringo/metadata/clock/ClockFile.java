package dev.ringo.metadata.clock;

import dev.ringo.format.file.CheckedFile;
import dev.ringo.retention.ExpectedTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a node's {@link ExpectedTime} across restarts, in the file {@code clock}. Thread-safe. */
final class ClockFile {

  private static final Logger LOG = LoggerFactory.getLogger(ClockFile.class);
  private static final Duration SAVE_INTERVAL = Duration.ofMinutes(10);

  private record Saved(ExpectedTime time, boolean allowsDowntime) {
    boolean isCloseTo(Saved other) {
      return allowsDowntime == other.allowsDowntime
          && time.confirmations() == other.time.confirmations()
          && time.originMillis() == other.time.originMillis()
          && Math.abs(time.millis() - other.time.millis()) < SAVE_INTERVAL.toMillis();
    }
  }

  private final Path file;
  private final Duration maxDowntime;
  private final Executor disk;
  private final AtomicReference<Saved> pending = new AtomicReference<>();
  private volatile Optional<Saved> written = Optional.empty();

  ClockFile(Path directory, Duration maxDowntime, Executor disk) {
    this.file = directory.resolve("clock");
    this.maxDowntime = maxDowntime;
    this.disk = disk;
  }

  /**
   * Reads the file; empty on a new node. Blocks. A node that stopped with an untrusted clock gets
   * no allowance for its downtime, so that a restart does not confirm the time.
   */
  Optional<ExpectedTime> load() {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    long downtime = maxDowntime.plus(SAVE_INTERVAL).toMillis();
    try {
      String[] fields = CheckedFile.read(file).split(" ", -1);
      return Optional.of(
          new ExpectedTime(
              Long.parseLong(fields[0]),
              Long.parseLong(fields[1]),
              Boolean.parseBoolean(fields[2]) ? downtime : 0,
              Long.parseLong(fields[3]),
              Long.parseLong(fields[1]),
              Long.parseLong(fields[4])));
    } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
      LOG.warn("{} is unreadable, so another node or an operator must confirm the time", file, e);
      return Optional.of(new ExpectedTime(0, 0, downtime, 0, 0, Long.MAX_VALUE));
    }
  }

  /** Writes the file in the background, unless it is recent enough. */
  void save(ExpectedTime time, boolean allowsDowntime) {
    Saved next = new Saved(time, allowsDowntime);
    if (written.filter(next::isCloseTo).isEmpty() && pending.getAndSet(next) == null) {
      disk.execute(this::write);
    }
  }

  /** Writes the file even if it is recent, so that only the actual downtime is unmeasured. */
  CompletionStage<Void> flush(ExpectedTime time, boolean allowsDowntime) {
    pending.set(new Saved(time, allowsDowntime));
    return CompletableFuture.runAsync(this::write, disk);
  }

  private synchronized void write() {
    Saved next = pending.getAndSet(null);
    if (next == null) {
      return;
    }
    ExpectedTime time = next.time();
    try {
      CheckedFile.replace(
          file,
          "%s %s %s %s %s"
              .formatted(
                  time.confirmations(),
                  time.millis(),
                  next.allowsDowntime(),
                  time.unmeasuredMillis(),
                  time.originMillis()));
      written = Optional.of(next);
    } catch (IOException e) {
      // Health reports disk errors. An outdated file only makes the next start more cautious.
      LOG.debug("{} cannot be written: {}", file, e.toString());
    }
  }
}
