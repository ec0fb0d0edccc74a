package dev.ringo.spark;

import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.streaming.OffsetSeqLog;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * When a write or a stream's batch began. No row of it was stored earlier.
 *
 * @param isOfEarlierRun whether a restarted stream is replaying the batch
 */
record FirstAttempt(Instant time, boolean isOfEarlierRun) implements Serializable {

  /** How long a task relies on an idempotency key: ten minutes, less a margin. */
  static final Duration DEDUPLICATION_WINDOW = Duration.ofMinutes(9);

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
    OffsetSeqLog log = new OffsetSeqLog(SparkSession.active(), checkpoint + "/offsets");
    // Spark logs a batch before it runs it.
    long millis = log.getLatest().get()._2().metadata().get().batchTimestampMs();
    return new FirstAttempt(Instant.ofEpochMilli(millis), millis < runStarted.toEpochMilli());
  }

  /** Whether the current task is a repetition, and its first idempotency keys may have expired. */
  boolean isRepeatedLate() {
    return isRepeated() && Instant.now().isAfter(time.plus(DEDUPLICATION_WINDOW));
  }

  /** Whether an earlier attempt at the current task may have stored rows. */
  boolean isRepeated() {
    TaskContext task = TaskContext.get();
    boolean isRetry = task != null && (task.attemptNumber() > 0 || task.stageAttemptNumber() > 0);
    return isOfEarlierRun || isRetry;
  }
}
