package dev.ringo.spark;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.distributions.Distribution;
import org.apache.spark.sql.connector.distributions.Distributions;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.RequiresDistributionAndOrdering;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;

/** Writes a query's rows to a domain exactly once. See {@link StagedRows} for task retries. */
record DomainWrite(LogicalWriteInfo query, Gateways gateways, Instant runStarted)
    implements RequiresDistributionAndOrdering, BatchWrite, StreamingWrite {

  private static final Set<List<String>> SORTED_NAMES =
      Set.of(List.of("key", "value"), List.of("key", "metadata", "value"));

  static DomainWrite of(Gateways gateways, LogicalWriteInfo info, Instant runStarted) {
    StructType columns = info.schema();
    boolean isValid =
        SORTED_NAMES.contains(Stream.of(columns.fieldNames()).sorted().toList())
            && Stream.of(columns.fields()).allMatch(field -> isText(field.dataType()));
    if (!isValid) {
      throw new IllegalArgumentException(
          "a domain takes the columns key and value, and optionally metadata, of text or bytes, not "
              + columns.toDDL()
              + ": choose them with select");
    }
    return new DomainWrite(info, gateways, runStarted);
  }

  private static boolean isText(DataType type) {
    return type instanceof StringType || type instanceof BinaryType;
  }

  @Override
  public BatchWrite toBatch() {
    return this;
  }

  @Override
  public StreamingWrite toStreaming() {
    return this;
  }

  /** Needs no coordinator, which would end the whole query if a task fails while it commits. */
  @Override
  public boolean useCommitCoordinator() {
    return false;
  }

  /** Sends equal rows to one task, so that their numbers do not depend on the partitioning. */
  @Override
  public Distribution requiredDistribution() {
    return Distributions.clustered(new Expression[] {Expressions.column("key")});
  }

  @Override
  public SortOrder[] requiredOrdering() {
    return new SortOrder[0];
  }

  @Override
  public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
    return writers(FirstAttempt.now());
  }

  @Override
  public StreamingDataWriterFactory createStreamingWriterFactory(PhysicalWriteInfo info) {
    return writers(
        FirstAttempt.checkpointOf(query.options())
            .map(checkpoint -> FirstAttempt.ofBatch(checkpoint, runStarted))
            .orElseGet(FirstAttempt::now));
  }

  private TaskWriters writers(FirstAttempt first) {
    TaskWriters.Duplicates duplicates = TaskWriters.Duplicates.of(query.options());
    return new TaskWriters(gateways, query.schema(), query.queryId(), duplicates, first);
  }

  /** Omits the options, which may contain a token. */
  @Override
  public String toString() {
    return "write to " + gateways;
  }

  @Override
  public void commit(WriterCommitMessage[] messages) {}

  @Override
  public void commit(long epoch, WriterCommitMessage[] messages) {}

  /** Keeps what committed tasks have stored, since a domain is append-only. */
  @Override
  public void abort(WriterCommitMessage[] messages) {}

  @Override
  public void abort(long epoch, WriterCommitMessage[] messages) {}
}
