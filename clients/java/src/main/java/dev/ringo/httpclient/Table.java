package dev.ringo.httpclient;

import dev.ringo.httpclient.CreateResult.AlreadyExists;
import dev.ringo.httpclient.CreateResult.CreateFailed;
import dev.ringo.httpclient.CreateResult.Created;
import dev.ringo.httpclient.TableChange.CaughtUp;
import dev.ringo.httpclient.TableChange.Deleted;
import dev.ringo.httpclient.TableChange.Put;
import dev.ringo.httpclient.TableChange.Reset;
import dev.ringo.httpclient.WriteResult.Conflict;
import dev.ringo.httpclient.WriteResult.NotWritten;
import dev.ringo.httpclient.WriteResult.UnknownWrite;
import dev.ringo.httpclient.WriteResult.Written;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** A mutable map. Operations on a key are linearizable. */
public final class Table<K, V> {

  /** The cursor at which a watch starts with the table's current contents. */
  public static final String START = "start";

  private final Gateways gateways;
  private final Settings settings;
  private final String path;
  private final Codec<K> keys;
  private final Codec<V> values;

  /** A key with its value and version. */
  public record Item<K, V>(K key, V value, long version) {}

  Table(Gateways gateways, Settings settings, byte[] name, Codec<K> keys, Codec<V> values) {
    this.gateways = gateways;
    this.settings = settings;
    this.keys = keys;
    this.values = values;
    path = "/mon/table/" + GatewayRequest.segment(name);
  }

  /** Creates the table with the cluster's default number of replicas. */
  public CreateResult create() {
    return create(GatewayRequest.of("POST", path).with("create", ""));
  }

  /**
   * Creates the table.
   *
   * @param replicas the total number of replicas, 1 to 100
   */
  public CreateResult create(int replicas) {
    return create(
        GatewayRequest.of("POST", path)
            .with("create", "")
            .with("replicas", Integer.toString(replicas)));
  }

  private CreateResult create(GatewayRequest request) {
    try {
      gateways.call(request, settings.writeTimeout(), GatewayResponse::readAllBytes);
      return new Created();
    } catch (ReadException failed) {
      return failed.failure().code().equals("table-exists")
          ? new AlreadyExists()
          : new CreateFailed(failed.failure());
    }
  }

  /** Permanently deletes the table and all its keys. */
  public DeleteResult drop() {
    return Domain.delete(gateways, path, settings.writeTimeout());
  }

  /** The value of a key with its version. */
  public ValueResult<V> get(K key) {
    return get(GatewayRequest.of("GET", pathOf(key)));
  }

  /** Reads a key from the nearest replica. This is faster, but the value may be stale. */
  public ValueResult<V> getFromAnyReplica(K key) {
    return get(GatewayRequest.of("GET", pathOf(key)).with("read", "any"));
  }

  private ValueResult<V> get(GatewayRequest request) {
    return Domain.valueOf(() -> gateways.call(request, settings.readTimeout(), this::versioned));
  }

  private ValueResult<V> versioned(GatewayResponse reply) throws IOException {
    String version = reply.headers.firstValue("ETag").orElse("").replace("\"", "");
    return new ValueResult.Found<>(values.decode(reply.readAllBytes()), Long.parseLong(version));
  }

  /** Sets a key unconditionally. */
  public WriteResult put(K key, V value) {
    return write(withValue(GatewayRequest.of("PUT", pathOf(key)), value));
  }

  /**
   * Sets a key if it has the given version.
   *
   * @param version 0 if the key must have no value
   */
  public WriteResult putIf(long version, K key, V value) {
    GatewayRequest request = withValue(GatewayRequest.of("PUT", pathOf(key)), value);
    return write(
        version == 0
            ? request.withHeader("If-None-Match", "*")
            : request.withHeader("If-Match", "\"" + version + "\""));
  }

  public WriteResult delete(K key) {
    return write(GatewayRequest.of("DELETE", pathOf(key)));
  }

  /** Deletes a key if it has the given version. */
  public WriteResult deleteIf(long version, K key) {
    return write(
        GatewayRequest.of("DELETE", pathOf(key)).withHeader("If-Match", "\"" + version + "\""));
  }

  private GatewayRequest withValue(GatewayRequest request, V value) {
    return request.withBody(RequestBody.of(values.encode(value)));
  }

  /**
   * Retries a write only if it definitely had no effect, since the key may have changed in the
   * meantime.
   */
  private WriteResult write(GatewayRequest request) {
    try {
      return new Written(
          gateways.call(
              request.once(),
              settings.writeTimeout(),
              reply -> (Long) Json.object(reply.readAllBytes()).get("version")));
    } catch (ReadException failed) {
      if (failed.failure().code().equals("version-conflict")) {
        return new Conflict(failed.version);
      }
      return failed.hadNoEffect
          ? new NotWritten(failed.failure())
          : new UnknownWrite(failed.failure());
    }
  }

  /** Streams all keys and values, unordered. A failed stream cannot be resumed. */
  public Stream<Item<K, V>> entries() throws ReadException {
    return Listing.open(
        gateways,
        GatewayRequest.of("GET", path),
        "",
        settings.readTimeout(),
        settings.readTimeout(),
        null,
        line ->
            new Item<>(
                Domain.keyOf(line, keys),
                Domain.valueOf(line, values),
                (Long) line.get("version")));
  }

  /** The keys that begin with a prefix, in the order of their bytes. */
  public Stream<K> keys(K prefix) throws ReadException {
    String quoted = GatewayRequest.quote(keys.encode(prefix));
    return Domain.keys(gateways, settings, GatewayRequest.of("GET", path), quoted, "", keys);
  }

  /**
   * Streams changes as they happen, until the stream is closed.
   *
   * @param from {@link #START}, or the {@code next} of a change
   */
  public Stream<TableChange<K, V>> watch(String from) throws ReadException {
    return watchAt(path, from);
  }

  /** The changes of a key after a version. Version 0 begins with the current value. */
  public Stream<TableChange<K, V>> watch(K key, long version) throws ReadException {
    return watchAt(pathOf(key), Long.toString(version));
  }

  private Stream<TableChange<K, V>> watchAt(String watched, String from) throws ReadException {
    return Listing.open(
        gateways,
        GatewayRequest.of("GET", watched)
            .with("watch", "")
            .withHeader("Accept", "text/event-stream"),
        "from=" + from,
        settings.readTimeout(),
        Domain.IDLE_TIMEOUT,
        event -> "from=" + event.get("next"),
        this::change);
  }

  private TableChange<K, V> change(Map<?, ?> event) {
    String next = (String) event.get("next");
    return switch ((String) event.get("event")) {
      case "put" ->
          new Put<>(
              Domain.keyOf(event, keys),
              Domain.valueOf(event, values),
              (Long) event.get("version"),
              next);
      case "delete" -> new Deleted<>(Domain.keyOf(event, keys), (Long) event.get("version"), next);
      case "reset" -> {
        long partition = (Long) event.get("partition");
        long partitions = (Long) event.get("partitions");
        yield new Reset<>(key -> crc(keys.encode(key)) % partitions == partition, next);
      }
      default -> new CaughtUp<>(next);
    };
  }

  private static long crc(byte[] bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes);
    return crc.getValue();
  }

  private String pathOf(K key) {
    return path + "/" + GatewayRequest.segment(keys.encode(key));
  }
}
