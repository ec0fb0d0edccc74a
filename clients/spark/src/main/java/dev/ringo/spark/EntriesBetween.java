package dev.ringo.spark;

import dev.ringo.httpclient.Domain;
import dev.ringo.httpclient.ReadException;
import dev.ringo.reader.Entry;
import dev.ringo.reader.Part;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The acknowledged entries between two positions of a domain, read over HTTP. */
record EntriesBetween(Gateways gateways, AllowedGaps gaps, Position from, Position end)
    implements Part {

  @Override
  public Stream<Entry> entries(Consumer<String> missing) {
    try {
      return gaps.applyTo(gateways.open())
          .entries(from.toString())
          .takeWhile(entry -> Position.parse(entry.next()).compareTo(end) <= 0)
          .map(ReadEntry::new);
    } catch (ReadException e) {
      throw new UncheckedIOException(e);
    }
  }

  private record ReadEntry(Domain.Entry<byte[], byte[]> read) implements Entry {

    @Override
    public String id() {
      return read.id();
    }

    @Override
    public Instant time() {
      return read.time();
    }

    @Override
    public byte[] key() {
      return read.key();
    }

    @Override
    public byte[] value() {
      return read.value();
    }

    @Override
    public Map<String, Object> metadata() {
      return read.metadata().toMap();
    }
  }
}
