package dev.ringo.spark;

import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.catalog.TableProvider;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The data source {@code ringo}, whose first attempt at each partition is lost after it has stored
 * its rows, before Spark learns of it.
 */
public final class LosingSource implements TableProvider {

  /** The partitions of which an attempt was lost. */
  static final Set<Integer> LOST = ConcurrentHashMap.newKeySet();

  /** Spark creates the source by reflection. */
  public LosingSource() {}

  @Override
  public StructType inferSchema(CaseInsensitiveStringMap options) {
    return RingoSource.COLUMNS;
  }

  @Override
  public Table getTable(
      StructType schema, Transform[] partitioning, Map<String, String> properties) {
    return new LosingTable(new CaseInsensitiveStringMap(properties));
  }

  private record LosingTable(CaseInsensitiveStringMap options) implements SupportsWrite {

    @Override
    public String name() {
      return "losing";
    }

    @Override
    @SuppressWarnings("deprecation")
    public StructType schema() {
      return RingoSource.COLUMNS;
    }

    @Override
    public Set<TableCapability> capabilities() {
      return Set.of(TableCapability.BATCH_WRITE, TableCapability.ACCEPT_ANY_SCHEMA);
    }

    @Override
    public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
      LosingWrite write =
          new LosingWrite(DomainWrite.of(Gateways.of(options), info, Instant.now()));
      return new WriteBuilder() {
        @Override
        public Write build() {
          return write;
        }
      };
    }
  }

  private record LosingWrite(DomainWrite write) implements Write, BatchWrite {

    @Override
    public BatchWrite toBatch() {
      return this;
    }

    @Override
    public boolean useCommitCoordinator() {
      return write.useCommitCoordinator();
    }

    @Override
    public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
      DataWriterFactory writers = write.createBatchWriterFactory(info);
      return (partition, task) ->
          new LosingWriter(writers.createWriter(partition, task), partition);
    }

    @Override
    public void commit(WriterCommitMessage[] messages) {
      write.commit(messages);
    }

    @Override
    public void abort(WriterCommitMessage[] messages) {
      write.abort(messages);
    }
  }

  private record LosingWriter(DataWriter<InternalRow> writer, int partition)
      implements DataWriter<InternalRow> {

    @Override
    public void write(InternalRow row) throws IOException {
      writer.write(row);
    }

    @Override
    public WriterCommitMessage commit() throws IOException {
      WriterCommitMessage message = writer.commit();
      if (LOST.add(partition)) {
        throw new IOException("this attempt is lost");
      }
      return message;
    }

    @Override
    public void abort() throws IOException {
      writer.abort();
    }

    @Override
    public void close() throws IOException {
      writer.close();
    }
  }
}
