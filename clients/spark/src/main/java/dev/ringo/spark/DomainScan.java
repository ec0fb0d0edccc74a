package dev.ringo.spark;

import dev.ringo.reader.DomainReader;
import dev.ringo.reader.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownFilters;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.sources.Filter;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Plans a read: applies column pruning and time filters, and creates one input partition per part.
 */
final class DomainScan
    implements SupportsPushDownFilters, SupportsPushDownRequiredColumns, Scan, Batch {

  /** A part of the domain for one task. */
  record PartOfDomain(Part part) implements InputPartition {}

  private final CaseInsensitiveStringMap given;
  private StructType columns = RingoSource.COLUMNS;
  private TimeRange times = TimeRange.ALWAYS;
  private Filter[] pushed = {};

  DomainScan(CaseInsensitiveStringMap options) {
    given = options;
  }

  @Override
  public Filter[] pushFilters(Filter[] filters) {
    List<Filter> taken = new ArrayList<>();
    List<Filter> left = new ArrayList<>();
    for (Filter filter : filters) {
      times
          .and(filter)
          .ifPresentOrElse(
              narrower -> {
                times = narrower;
                taken.add(filter);
              },
              () -> left.add(filter));
    }
    pushed = taken.toArray(Filter[]::new);
    return left.toArray(Filter[]::new);
  }

  @Override
  public Filter[] pushedFilters() {
    return pushed.clone();
  }

  @Override
  public void pruneColumns(StructType wanted) {
    columns = wanted;
  }

  @Override
  public Scan build() {
    return this;
  }

  @Override
  public StructType readSchema() {
    return columns;
  }

  @Override
  public String description() {
    if (!given.containsKey("path")) {
      return "ringo domain " + given.get("domain");
    }
    ReadOptions options = ReadOptions.of(given);
    String all = "ringo domain %s in %s".formatted(options.domain(), options.paths());
    return times.equals(TimeRange.ALWAYS) ? all : all + ", " + times;
  }

  @Override
  public Batch toBatch() {
    ReadOptions.of(given);
    return this;
  }

  @Override
  public MicroBatchStream toMicroBatchStream(String checkpoint) {
    if (isCurrentOnly()) {
      throw new IllegalArgumentException(
          "a stream cannot take back replaced objects: remove the option current, or use spark.read");
    }
    Position first = Position.parse(given.getOrDefault("from", "0:1"));
    return new DomainStream(
        Gateways.of(given),
        AllowedGaps.of(given),
        new RowReaders(columns.fieldNames(), false),
        first);
  }

  @Override
  public InputPartition[] planInputPartitions() {
    ReadOptions options = ReadOptions.of(given);
    try {
      DomainReader all = DomainReader.open(options.domain(), options.directories());
      DomainReader reader = isCurrentOnly() ? all.current() : all;
      DomainReader wanted =
          times.equals(TimeRange.ALWAYS) ? reader : reader.between(times.since(), times.until());
      return wanted.parts().stream().map(PartOfDomain::new).toArray(InputPartition[]::new);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return new RowReaders(columns.fieldNames(), ReadOptions.of(given).ignoresMissing());
  }

  private boolean isCurrentOnly() {
    return given.getBoolean("current", false);
  }
}
