package dev.ringo.spark;

import dev.ringo.httpclient.Domain;
import dev.ringo.httpclient.ReadException;
import dev.ringo.spark.DomainScan.PartOfDomain;
import java.io.UncheckedIOException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.connector.read.streaming.Offset;

/** A stream of a domain's entries, in batches that end with the newest acknowledged entry. */
final class DomainStream implements MicroBatchStream {

  private final Gateways gateways;
  private final AllowedGaps gaps;
  private final PartitionReaderFactory readers;
  private Position first;
  private final Domain<byte[], byte[]> domain;
  private Position newest;

  /**
   * Begins at a position, unless Spark's checkpoint has a later one.
   *
   * @param readers convert entries to rows
   */
  DomainStream(
      Gateways gateways, AllowedGaps gaps, PartitionReaderFactory readers, Position first) {
    this.gateways = gateways;
    this.gaps = gaps;
    this.readers = readers;
    this.first = first;
    this.domain = gaps.applyTo(gateways.open());
    this.newest = first;
  }

  @Override
  public Offset initialOffset() {
    if (first.equals(new Position(0, 1))) {
      first = oldest();
    }
    return first.offset();
  }

  /** Returns the position of the oldest entry, so that what has expired so far is not a gap. */
  private Position oldest() {
    if (newest.equals(first)) {
      latestOffset();
    }
    try (Stream<Domain.Entry<byte[], byte[]>> entries = domain.entries()) {
      return entries
          .findFirst()
          .map(entry -> Position.parse(entry.next()))
          .map(next -> new Position(next.chunk(), next.index() - 1))
          .filter(position -> position.compareTo(newest) < 0)
          .orElse(newest);
    } catch (ReadException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Offset latestOffset() {
    try {
      newest = Position.parse(domain.end(newest.toString()));
      return newest.offset();
    } catch (ReadException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Offset deserializeOffset(String json) {
    return Position.parse(json).offset();
  }

  /** Creates one input partition per chunk. */
  @Override
  public InputPartition[] planInputPartitions(Offset start, Offset end) {
    Position from = Position.parse(start.json());
    Position to = Position.parse(end.json());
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
                    gaps,
                    chunk == from.chunk() ? from : new Position(chunk, 1),
                    chunk == to.chunk() ? to : new Position(chunk + 1, 1)))
        // If only the tags differ, the read has the gateway check the first.
        .filter(part -> !part.from().equals(part.end()))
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
