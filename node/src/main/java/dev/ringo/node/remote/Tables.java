package dev.ringo.node.remote;

import dev.ringo.format.Digests;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.reply.ReplicaTotal;
import dev.ringo.node.entries.Entry;
import dev.ringo.node.failure.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The calls with which long jobs read and write a table. Each of them is safe to repeat. */
public record Tables(Cluster cluster) {

  /** An entry as the gateway lists it, with its key percent-encoded and its value in base64. */
  public record Line(String path, long version, String value, Optional<String> deadline) {
    public byte[] bytes() {
      return Base64.getDecoder().decode(value);
    }
  }

  /** An entry with the SHA-256 of its value. */
  public record Version(byte[] key, long version, byte[] sha256, Optional<Instant> deadline) {
    public static Version of(Entry entry, byte[] value) {
      return new Version(
          entry.key(), entry.id().value(), Digests.sha256().digest(value), entry.deadline());
    }
  }

  /** A gateway of 0.3.0 ignores the parameter that asks for digests, and sends the values. */
  private record VersionLine(
      String path,
      long version,
      Optional<String> sha256,
      Optional<String> value,
      Optional<String> deadline) {
    Version toVersion() {
      byte[] digest =
          sha256.isPresent()
              ? HexFormat.of().parseHex(sha256.get())
              : Digests.sha256().digest(Base64.getDecoder().decode(value.orElseThrow()));
      return new Version(
          PercentEncoding.decodeText(path), version, digest, deadline.map(Instant::parse));
    }
  }

  private record Size(long size) {}

  private record Key(String path) {}

  /**
   * Creates a table, and returns false if it exists.
   *
   * @param replicas empty for the cluster's default
   * @param ttl the default time to live of its keys, in seconds
   */
  public boolean create(
      Name table, long partitions, Optional<ReplicaTotal> replicas, Optional<Long> ttl) {
    Query query =
        new Query("create")
            .withAny("replicas", replicas)
            .with("partitions", partitions)
            .withAny("ttl", ttl);
    return cluster
        .retrying(
            "the creation of " + table,
            () ->
                CommandFailure.emptyIf(
                    failure -> failure.code().equals("table-exists"),
                    () -> cluster.post(Paths.TABLES + table + query).text()))
        .isPresent();
  }

  /** Returns the number of entries. */
  public long size(Name table) {
    return cluster.retrying(
        "the size of " + table,
        () -> cluster.get(Paths.TABLES + table + "?size").as(Size.class).size());
  }

  /** Returns all entries of a table that fits into memory. */
  public List<Line> entries(Name table) {
    return cluster.retrying(
        "the entries of " + table,
        () -> cluster.get(Paths.TABLES + table).list("entries", Line.class));
  }

  /** Returns the percent-encoded keys with a prefix, which must be few; none without the table. */
  public List<String> keys(Name table, String prefix) {
    String path = Paths.TABLES + table + new Query("keys").with("prefix", prefix);
    return CommandFailure.emptyIf(
            CommandFailure::isNotFound,
            () ->
                cluster.retrying(
                    "the keys of " + table, () -> cluster.get(path).list("keys", Key.class)))
        .orElse(List.of())
        .stream()
        .map(Key::path)
        .toList();
  }

  /** Lists the entries without their values. After a failure, the caller starts again. */
  public void versions(Name table, Request.LineReader<Version> each) throws IOException {
    cluster
        .get(Paths.TABLES + table + "?versions")
        .list("entries", VersionLine.class, line -> each.read(line.toVersion()));
  }

  /** Returns the value of a key; empty if it has none. */
  public Optional<byte[]> get(Name table, Name key) throws IOException {
    return cluster.retrying(
        "a key of " + table,
        () -> {
          try (InputStream value = cluster.get(pathOf(table, key)).body()) {
            return Optional.of(value.readAllBytes());
          } catch (CommandFailure e) {
            if (e.code().equals("no-such-key")) {
              return Optional.<byte[]>empty();
            }
            throw e;
          }
        });
  }

  public void put(Name table, Name key, byte[] value) {
    cluster.retrying(
        "a write to " + table,
        () -> cluster.request("PUT", pathOf(table, key)).set(it -> it.send(value)));
  }

  /** Sets a key unless it has a value, and returns whether it had none. */
  public boolean putIfAbsent(Name table, Name key, byte[] value) {
    return putIf("If-None-Match", "*", table, key, value);
  }

  /** Sets a key if it has a version, and returns whether it had. */
  public boolean putIfVersion(Name table, Name key, long version, byte[] value) {
    return putIf("If-Match", "\"" + version + "\"", table, key, value);
  }

  private boolean putIf(String header, String condition, Name table, Name key, byte[] value) {
    return cluster.retrying(
        "a write to " + table,
        () -> cluster.request("PUT", pathOf(table, key)).setIf(header, condition, value));
  }

  public void delete(Name table, Name key) {
    cluster.retrying(
        "a deletion in " + table, () -> cluster.request("DELETE", pathOf(table, key)).text());
  }

  private static String pathOf(Name table, Name key) {
    return Paths.TABLES + table + "/" + key;
  }
}
