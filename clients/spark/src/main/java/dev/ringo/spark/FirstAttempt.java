package dev.ringo.spark;

import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.TaskContext;

/**
 * When a write or a stream's batch began. No row of it was stored earlier.
 *
 * @param isOfEarlierRun whether a restarted stream is replaying the batch
 */
record FirstAttempt(Instant time, boolean isOfEarlierRun) implements Serializable {

  /** How long a task relies on an idempotency key: ten minutes, less a margin. */
  static final Duration DEDUPLICATION_WINDOW = Duration.ofMinutes(9);

  private static final Pattern BATCH_TIME = Pattern.compile("\"batchTimestampMs\":(\\d+)");

  static FirstAttempt now() {
    return new FirstAttempt(Instant.now(), false);
  }

  /** Returns the checkpoint directory of a stream that can be restarted. Runs on the driver. */
  static Optional<String> checkpointOf(CaseInsensitiveStringMap options) {
    String root = SparkSession.active().conf().get("spark.sql.streaming.checkpointLocation", null);
    return Optional.ofNullable(options.get("checkpointLocation"))
        .or(
            () ->
                Optional.ofNullable(options.get("queryName"))
                    .filter(name -> root != null)
                    .map(name -> root + "/" + name));
  }

  /**
   * Reads the time of a stream's current batch from Spark's offset log, because Spark does not tell
   * a sink that it replays a batch. Runs on the driver.
   */
  static FirstAttempt ofBatch(String checkpoint, Instant runStarted) {
    Path log = new Path(checkpoint, "offsets");
    try {
      FileSystem files = log.getFileSystem(SparkSession.active().sessionState().newHadoopConf());
      Path newest =
          Stream.of(files.listStatus(log, file -> file.getName().matches("\\d+")))
              .map(FileStatus::getPath)
              .max(Comparator.comparingLong(file -> Long.parseLong(file.getName())))
              .orElseThrow(() -> new IOException("it is empty"));
      try (InputStream in = files.open(newest)) {
        Matcher time = BATCH_TIME.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        if (!time.find()) {
          throw new IOException("it has no batchTimestampMs");
        }
        long millis = Long.parseLong(time.group(1));
        return new FirstAttempt(Instant.ofEpochMilli(millis), millis < runStarted.toEpochMilli());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the time of the batch from " + log, e);
    }
  }

  /** Whether the current task is a repetition, and its first idempotency keys may have expired. */
  boolean isRepeatedLate() {
    TaskContext task = TaskContext.get();
    boolean isRetry = task != null && (task.attemptNumber() > 0 || task.stageAttemptNumber() > 0);
    return (isOfEarlierRun || isRetry) && Instant.now().isAfter(time.plus(DEDUPLICATION_WINDOW));
  }
}
