package dev.ringo.spark;

import dev.ringo.httpclient.Metadata;
import dev.ringo.reader.Entry;
import dev.ringo.reader.Part;
import dev.ringo.spark.DomainScan.PartOfDomain;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.unsafe.types.UTF8String;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts entries to rows in Spark tasks. */
record RowReaders(String[] columns, boolean ignoresMissing) implements PartitionReaderFactory {

  private static final Logger LOG = LoggerFactory.getLogger(RowReaders.class);
  private static final long MICROS = 1_000_000;

  @Override
  public PartitionReader<InternalRow> createReader(InputPartition partition) {
    return new RowReader(((PartOfDomain) partition).part());
  }

  private static Function<Entry, Object> column(String name) {
    return switch (name) {
      case "key" -> Entry::key;
      case "value" -> Entry::value;
      case "id" -> entry -> UTF8String.fromString(entry.id());
      case "time" -> entry -> entry.time().getEpochSecond() * MICROS;
      case "metadata" -> entry -> jsonOf(entry.metadata());
      default -> throw new IllegalArgumentException("no column " + name);
    };
  }

  private static UTF8String jsonOf(Map<String, Object> metadata) {
    return UTF8String.fromString(Metadata.fromMap(metadata).toJson());
  }

  private final class RowReader implements PartitionReader<InternalRow> {

    private final Stream<Entry> entries;
    private final Iterator<Entry> iterator;
    private final Function<Entry, Object>[] fields;
    private InternalRow row;

    @SuppressWarnings({"unchecked", "rawtypes"})
    RowReader(Part part) {
      entries = ignoresMissing ? part.entries(LOG::warn) : part.entries();
      iterator = entries.iterator();
      fields = Stream.of(columns).map(RowReaders::column).toArray(Function[]::new);
    }

    @Override
    public boolean next() {
      while (iterator.hasNext()) {
        try {
          row = rowOf(iterator.next());
          return true;
        } catch (UncheckedIOException e) {
          // Only a blob read fails here, and the iterator has already moved past its entry.
          if (!ignoresMissing) {
            throw e;
          }
          LOG.warn(e.getMessage());
        }
      }
      return false;
    }

    private InternalRow rowOf(Entry entry) {
      Object[] values = new Object[fields.length];
      for (int i = 0; i < values.length; i++) {
        values[i] = fields[i].apply(entry);
      }
      return new GenericInternalRow(values);
    }

    @Override
    public InternalRow get() {
      return row;
    }

    @Override
    public void close() {
      entries.close();
    }
  }
}
