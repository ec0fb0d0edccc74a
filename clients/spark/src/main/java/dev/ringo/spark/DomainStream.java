package dev.ringo.spark;

import dev.ringo.httpclient.Domain;
import dev.ringo.httpclient.ReadException;
import dev.ringo.spark.DomainScan.PartOfDomain;
import java.io.UncheckedIOException;
import java.util.stream.LongStream;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.connector.read.streaming.Offset;

/** A stream of a domain's entries, in batches that end with the newest acknowledged entry. */
final class DomainStream implements MicroBatchStream {

  private final Gateways gateways;
  private final PartitionReaderFactory readers;
  private final Place first;
  private final Domain<byte[], byte[]> domain;
  private Place newest;

  /**
   * Begins at a place, unless Spark's checkpoint has a later one.
   *
   * @param readers make rows of the entries
   */
  DomainStream(Gateways gateways, PartitionReaderFactory readers, Place first) {
    this.gateways = gateways;
    this.readers = readers;
    this.first = first;
    this.domain = gateways.open();
    this.newest = first;
  }

  @Override
  public Offset initialOffset() {
    return first.offset();
  }

  @Override
  public Offset latestOffset() {
    try {
      newest = Place.parse(domain.end(newest.toString()));
      return newest.offset();
    } catch (ReadException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Offset deserializeOffset(String json) {
    return Place.parse(json).offset();
  }

  /** Makes a partition of the entries of each chunk. */
  @Override
  public InputPartition[] planInputPartitions(Offset start, Offset end) {
    Place from = Place.parse(start.json());
    Place to = Place.parse(end.json());
    if (from.compareTo(to) > 0) {
      throw new IllegalStateException(
          ("%s ends at %s, before the checkpoint at %s: it was created again, or has lost entries."
                  + " Start the query with a new checkpointLocation")
              .formatted(gateways.domain(), to, from));
    }
    return LongStream.rangeClosed(from.chunk(), to.chunk())
        .mapToObj(
            chunk ->
                new EntriesBetween(
                    gateways,
                    chunk == from.chunk() ? from : new Place(chunk, 1),
                    chunk == to.chunk() ? to : new Place(chunk + 1, 1)))
        .filter(part -> part.from().compareTo(part.end()) < 0)
        .map(PartOfDomain::new)
        .toArray(InputPartition[]::new);
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return readers;
  }

  @Override
  public void commit(Offset end) {}

  @Override
  public void stop() {}
}
