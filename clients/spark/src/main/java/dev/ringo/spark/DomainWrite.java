package dev.ringo.spark;

import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;

/** Writes a query's rows to a domain exactly once. See {@link StagedRows} for task retries. */
record DomainWrite(Gateways gateways, StructType columns, String query)
    implements Write, BatchWrite, StreamingWrite, DataWriterFactory, StreamingDataWriterFactory {

  private static final Set<String> NAMES = Set.of("key", "value");

  static DomainWrite of(Gateways gateways, LogicalWriteInfo info) {
    StructType columns = info.schema();
    boolean isValid =
        columns.length() == NAMES.size()
            && Set.of(columns.fieldNames()).equals(NAMES)
            && Stream.of(columns.fields()).allMatch(field -> isText(field.dataType()));
    if (!isValid) {
      throw new IllegalArgumentException(
          "a domain takes the columns key and value, of text or bytes, not "
              + columns.toDDL()
              + ": choose them with select");
    }
    return new DomainWrite(gateways, columns, info.queryId());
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

  @Override
  public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
    return this;
  }

  @Override
  public StreamingDataWriterFactory createStreamingWriterFactory(PhysicalWriteInfo info) {
    return this;
  }

  @Override
  public DataWriter<InternalRow> createWriter(int partition, long task) {
    return createWriter(partition, task, 0);
  }

  @Override
  public DataWriter<InternalRow> createWriter(int partition, long task, long epoch) {
    return new StagedRows(gateways, columns, query + "/" + epoch + "/" + partition);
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
