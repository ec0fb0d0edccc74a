package dev.ringo.spark;

import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** Creates the writers of one write or batch in Spark's tasks. */
record TaskWriters(
    Gateways gateways, StructType columns, String query, Duplicates duplicates, FirstAttempt first)
    implements DataWriterFactory, StreamingDataWriterFactory {

  /** What a late repetition of a task does with a row that the domain already has. */
  enum Duplicates {
    FAIL,
    SKIP,
    STORE;

    static Duplicates of(CaseInsensitiveStringMap options) {
      String name = options.getOrDefault("duplicates", "fail");
      return Stream.of(values())
          .filter(policy -> policy.name().equalsIgnoreCase(name))
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "the option duplicates must be fail, skip or store, not " + name));
    }
  }

  @Override
  public DataWriter<InternalRow> createWriter(int partition, long task) {
    return createWriter(partition, task, 0);
  }

  @Override
  public DataWriter<InternalRow> createWriter(int partition, long task, long epoch) {
    return new StagedRows(this, query + "/" + epoch);
  }
}
