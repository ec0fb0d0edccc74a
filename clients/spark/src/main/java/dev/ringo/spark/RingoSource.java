package dev.ringo.spark;

import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.catalog.TableProvider;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.sources.DataSourceRegister;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The data source {@code ringo}: a domain, read from the files of nodes or from a backup. Streams
 * and writes go to the nodes over HTTP.
 *
 * <pre>
 *   spark.read().format("ringo").option("domain", "events").load("data")
 *   spark.readStream().format("ringo").option("domain", "events").option("url", url).load()
 * </pre>
 */
public final class RingoSource implements TableProvider, DataSourceRegister {

  static final StructType COLUMNS =
      new StructType()
          .add("key", DataTypes.BinaryType, false)
          .add("value", DataTypes.BinaryType, false)
          .add("id", DataTypes.StringType, false)
          .add("time", DataTypes.TimestampType, false)
          .add("metadata", DataTypes.StringType, true);

  /** Instantiated by Spark. */
  public RingoSource() {}

  @Override
  public String shortName() {
    return "ringo";
  }

  @Override
  public StructType inferSchema(CaseInsensitiveStringMap options) {
    return COLUMNS;
  }

  @Override
  public Table getTable(
      StructType schema, Transform[] partitioning, Map<String, String> properties) {
    CaseInsensitiveStringMap options = new CaseInsensitiveStringMap(properties);
    return new DomainTable(
        ReadOptions.required(options, "domain", "events"), options, Instant.now());
  }

  private record DomainTable(String name, CaseInsensitiveStringMap options, Instant opened)
      implements SupportsRead, SupportsWrite {

    @Override
    @SuppressWarnings("deprecation")
    public StructType schema() {
      return COLUMNS;
    }

    @Override
    public Set<TableCapability> capabilities() {
      return Set.of(
          TableCapability.BATCH_READ,
          TableCapability.MICRO_BATCH_READ,
          TableCapability.BATCH_WRITE,
          TableCapability.STREAMING_WRITE,
          // A write takes only key, value and metadata, which DomainWrite checks.
          TableCapability.ACCEPT_ANY_SCHEMA);
    }

    @Override
    public ScanBuilder newScanBuilder(CaseInsensitiveStringMap unused) {
      return new DomainScan(options);
    }

    @Override
    public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
      DomainWrite write = DomainWrite.of(Gateways.of(options), info, opened);
      return new WriteBuilder() {
        @Override
        public Write build() {
          return write;
        }
      };
    }
  }
}
