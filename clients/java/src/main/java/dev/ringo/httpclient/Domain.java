package dev.ringo.httpclient;

import dev.ringo.httpclient.CreateResult.AlreadyExists;
import dev.ringo.httpclient.CreateResult.CreateFailed;
import dev.ringo.httpclient.CreateResult.Created;
import dev.ringo.httpclient.DeleteResult.Deleted;
import dev.ringo.httpclient.DeleteResult.NotDeleted;
import dev.ringo.httpclient.DeleteResult.UnknownDeletion;
import dev.ringo.httpclient.PutResult.NotStored;
import dev.ringo.httpclient.PutResult.Stored;
import dev.ringo.httpclient.PutResult.Unknown;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest.BodyPublisher;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A named, append-only collection of keys and values. */
public final class Domain<K, V> {

  private static final long MIN_BYTES_PER_SECOND = 512 * 1024;
  private static final Duration UNKNOWN_LENGTH = Duration.ofMinutes(1);

  /** The gateway sends a heartbeat every few seconds while idle. */
  static final Duration IDLE_TIMEOUT = Duration.ofSeconds(15);

  /** A time after that of all entries, in seconds since 1970. */
  private static final String AFTER_ALL = "4294967295";

  private final Gateways gateways;
  private final Settings settings;
  private final String path;
  private final Codec<K> keys;
  private final Codec<V> values;
  private final boolean areKeysUnused;

  /** Parameters of all reads of values. */
  private final Map<String, String> reads;

  /** An entry of a domain. {@code next} is the cursor from which to resume after it. */
  public record Entry<K, V>(K key, V value, String id, Instant time, String next) {}

  /** A value to put, with its key. */
  public record Item<K, V>(K key, V value) {}

  Domain(Gateways gateways, Settings settings, byte[] name, Codec<K> keys, Codec<V> values) {
    this(
        gateways,
        settings,
        "/mon/data/" + GatewayRequest.segment(name),
        keys,
        values,
        Map.of(),
        false);
  }

  private Domain(
      Gateways gateways,
      Settings settings,
      String path,
      Codec<K> keys,
      Codec<V> values,
      Map<String, String> reads,
      boolean areKeysUnused) {
    this.gateways = gateways;
    this.settings = settings;
    this.path = path;
    this.keys = keys;
    this.values = values;
    this.reads = reads;
    this.areKeysUnused = areKeysUnused;
  }

  /**
   * Returns a view whose puts declare that no earlier put with their idempotency keys can have been
   * stored, so they do not wait for unavailable chunks. Repeating a put with an unknown outcome
   * through this view can store it twice.
   */
  public Domain<K, V> withUnusedKeys() {
    return new Domain<>(gateways, settings, path, keys, values, reads, true);
  }

  /** Returns a view of the values that were put at or after a time, with one-second resolution. */
  public Domain<K, V> since(Instant time) {
    return withReads("since", seconds(time));
  }

  /** Returns a view of the values that were put before a time, with one-second resolution. */
  public Domain<K, V> until(Instant time) {
    return withReads("until", seconds(time));
  }

  /**
   * Returns a view that reads from the nearest replica. It is faster, but may miss the newest
   * values.
   */
  public Domain<K, V> fromAnyReplica() {
    return withReads("read", "any");
  }

  /**
   * Returns a view whose scans continue after entries that expired before they were read, instead
   * of failing with the code {@code expired}.
   */
  public Domain<K, V> skippingExpired() {
    return withReads("skip-expired", "");
  }

  /**
   * Returns a view that ignores entries which only missing nodes may have. A key's first value may
   * then be wrong, and a scan passes such entries for good.
   */
  public Domain<K, V> allowingPartial() {
    return withReads("partial", "");
  }

  private static String seconds(Instant time) {
    return Long.toString(time.plusNanos(999_999_999).getEpochSecond());
  }

  private Domain<K, V> withReads(String name, String value) {
    Map<String, String> more = new HashMap<>(reads);
    more.put(name, value);
    return new Domain<>(gateways, settings, path, keys, values, more, areKeysUnused);
  }

  private GatewayRequest read(String target) {
    GatewayRequest request = GatewayRequest.of("GET", target);
    for (Map.Entry<String, String> parameter : reads.entrySet()) {
      request = request.with(parameter.getKey(), parameter.getValue());
    }
    return request;
  }

  /** Creates the domain with the cluster's default number of replicas. */
  public CreateResult create() {
    return create(GatewayRequest.of("POST", path).with("create", ""));
  }

  /**
   * Creates the domain.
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
      sendWrite(request, Duration.ZERO);
      return new Created();
    } catch (ReadException failed) {
      return failed.failure().code().equals("domain-exists")
          ? new AlreadyExists()
          : new CreateFailed(failed.failure());
    }
  }

  /** Permanently deletes the domain and all of its values. */
  public DeleteResult delete() {
    return delete(gateways, path, settings.writeTimeout());
  }

  static DeleteResult delete(Gateways gateways, String path, Duration timeout) {
    try {
      gateways.call(
          GatewayRequest.of("DELETE", path).once(), timeout, GatewayResponse::readAllBytes);
      return new Deleted();
    } catch (ReadException failed) {
      return failed.hadNoEffect
          ? new NotDeleted(failed.failure())
          : new UnknownDeletion(failed.failure());
    }
  }

  /** Adds a value under a key, exactly once. */
  public PutResult put(K key, V value) {
    return putBody(key, RequestBody.of(values.encode(value)), Optional.empty());
  }

  /**
   * Adds a value, unless a put with the same idempotency key has added it in the last ten minutes.
   */
  public PutResult put(K key, V value, String idempotencyKey) {
    return putBody(key, RequestBody.of(values.encode(value)), Optional.of(idempotencyKey));
  }

  /**
   * Adds a large value without holding it in memory, such as {@code BodyPublishers.ofFile(path)}.
   *
   * @param body is read again for each attempt
   */
  public PutResult putLarge(K key, BodyPublisher body) {
    // A pipe has the length 0 until it is read.
    long length = body.contentLength() > 0 ? body.contentLength() : RequestBody.UNKNOWN_LENGTH;
    Duration timeout = settings.writeTimeout().plus(uploadTime(length));
    RequestBody content = new RequestBody(length, new PublisherWriter(body, timeout));
    return putBody(key, content, Optional.empty());
  }

  private static Duration uploadTime(long length) {
    return length < 0 ? UNKNOWN_LENGTH : Duration.ofSeconds(length / MIN_BYTES_PER_SECOND);
  }

  private PutResult putBody(K key, RequestBody body, Optional<String> givenKey) {
    String idempotencyKey = givenKey.orElseGet(() -> UUID.randomUUID().toString());
    // The clients in other languages cannot send such a key, so none of them accepts it.
    if (idempotencyKey.chars().anyMatch(character -> character > '~')) {
      throw new IllegalArgumentException(
          "Idempotency-Key must contain only ASCII characters, not " + idempotencyKey);
    }
    GatewayRequest request =
        GatewayRequest.of("POST", pathOf(key))
            .withHeader("Idempotency-Key", idempotencyKey)
            .withHeader(
                GatewayRequest.UNUSED_KEY, String.valueOf(areKeysUnused || givenKey.isEmpty()))
            .withBody(body);
    Duration more = uploadTime(body.length());
    try {
      return new Stored((String) sendWrite(request, more).get(3));
    } catch (ReadException failed) {
      return failed.hadNoEffect
          ? new NotStored(failed.failure())
          : new Unknown(failed.failure(), idempotencyKey);
    }
  }

  /** Adds many values of up to 1 MiB each in batches. Results are in the order of the items. */
  public List<PutResult> putAll(List<Item<K, V>> items) {
    Batches batches = new Batches(gateways, path, settings.writeTimeout());
    for (Item<K, V> item : items) {
      batches.add(keys.encode(item.key()), values.encode(item.value()));
    }
    return batches.results();
  }

  /**
   * Adds many values of up to 1 MiB, each unless a put with the same idempotency key has added it
   * in the last ten minutes.
   *
   * @param idempotencyKeys one for each item
   */
  public List<PutResult> putAll(List<Item<K, V>> items, List<String> idempotencyKeys) {
    if (items.size() != idempotencyKeys.size()) {
      throw new IllegalArgumentException(
          "%d items need as many idempotency keys, not %d"
              .formatted(items.size(), idempotencyKeys.size()));
    }
    Batches batches =
        new Batches(gateways, path, settings.writeTimeout()).withUnusedKeys(areKeysUnused);
    for (int i = 0; i < items.size(); i++) {
      Item<K, V> item = items.get(i);
      batches.add(keys.encode(item.key()), values.encode(item.value()), idempotencyKeys.get(i));
    }
    return batches.results();
  }

  /** All values of a key. */
  public ValuesResult<V> get(K key) {
    try {
      GatewayRequest request = read(pathOf(key));
      return gateways.call(request, settings.readTimeout(), this::valuesIn);
    } catch (ReadException failed) {
      return new ValuesResult.Failed<>(failed.failure());
    }
  }

  private ValuesResult<V> valuesIn(GatewayResponse reply) throws IOException {
    try {
      return new ValuesResult.Found<>(
          new ValueListDecoder(reply).readAll().stream().map(values::decode).toList(),
          reply.header("Ringo-Incomplete").map(reason -> new Failure("incomplete", reason)));
    } catch (EOFException e) {
      throw ReadException.truncated();
    }
  }

  /** The first value of a key, which never changes. */
  public ValueResult<V> getOne(K key) {
    GatewayRequest request = read(pathOf(key)).with("single", "");
    return valueOf(() -> gateways.call(request, settings.readTimeout(), this::single));
  }

  private ValueResult<V> single(GatewayResponse reply) throws IOException {
    return new ValueResult.Found<>(values.decode(reply.readAllBytes()), 0);
  }

  interface ValueCall<V> {
    ValueResult<V> call() throws ReadException;
  }

  static <V> ValueResult<V> valueOf(ValueCall<V> call) {
    try {
      return call.call();
    } catch (ReadException failed) {
      return failed.failure().code().equals("no-such-key")
          ? new ValueResult.Missing<>()
          : new ValueResult.Failed<>(failed.failure());
    }
  }

  /**
   * Streams the first value of a key, for large values. The stream resumes after a lost connection.
   */
  public InputStream open(K key) throws ReadException {
    return new ValueStream(gateways, read(pathOf(key)).with("single", ""), settings);
  }

  /** All keys in the order of their bytes. Close the stream if you do not read it to its end. */
  public Stream<K> keys() throws ReadException {
    return keys(gateways, settings, read(path), "", "", keys);
  }

  /** The keys that begin with a prefix. */
  public Stream<K> keys(K prefix) throws ReadException {
    return keys(
        gateways, settings, read(path), GatewayRequest.quote(keys.encode(prefix)), "", keys);
  }

  /** The keys that begin with a prefix and come after a key. */
  public Stream<K> keys(K prefix, K after) throws ReadException {
    String last = "after=" + GatewayRequest.quote(keys.encode(after));
    return keys(
        gateways, settings, read(path), GatewayRequest.quote(keys.encode(prefix)), last, keys);
  }

  static <K> Stream<K> keys(
      Gateways gateways,
      Settings settings,
      GatewayRequest read,
      String prefix,
      String after,
      Codec<K> keys)
      throws ReadException {
    GatewayRequest request = read.with("keys", "").withQuoted("prefix=" + prefix);
    Duration timeout = settings.readTimeout();
    Listing.Cursor cursor = line -> "after=" + line.get("path");
    return Listing.open(
        gateways, request, after, timeout, timeout, cursor, line -> keyOf(line, keys));
  }

  static <K> K keyOf(Map<?, ?> line, Codec<K> keys) {
    return keys.decode(GatewayRequest.unquote(line.get("path")));
  }

  /** All entries in the order of their puts. Close the stream if you do not read it to its end. */
  public Stream<Entry<K, V>> entries() throws ReadException {
    return entries("0:1");
  }

  /** Returns the entries from a cursor, which is the {@code next} of another entry. */
  public Stream<Entry<K, V>> entries(String from) throws ReadException {
    return entries(from, read(path), settings.readTimeout());
  }

  /**
   * Returns the cursor after the newest entry.
   *
   * @param from an earlier cursor; the closer it is, the less is scanned
   */
  public String end(String from) throws ReadException {
    GatewayRequest request =
        GatewayRequest.of("GET", path)
            .withQuoted("from=" + from)
            .with("since", AFTER_ALL)
            .with("skip-expired", "")
            .with("partial", "")
            .withHeader("Accept", "application/x-ndjson");
    return gateways.call(
        request,
        settings.readTimeout(),
        reply -> {
          while (true) {
            byte[] text = reply.readUntil('\n');
            Map<?, ?> line = text.length == 0 ? Map.of() : Json.object(text);
            if (line.isEmpty()) {
              throw ReadException.truncated();
            } else if (Boolean.FALSE.equals(line.get("end"))) {
              throw ReadException.of(reply.status, reply.headers, text);
            } else if (line.containsKey("end")) {
              reply.readAllBytes();
              return (String) line.get("next");
            }
          }
        });
  }

  /**
   * Streams the entries from a cursor, then new ones as they arrive, until the stream is closed.
   */
  public Stream<Entry<K, V>> follow(String from) throws ReadException {
    return entries(from, read(path).with("follow", ""), IDLE_TIMEOUT);
  }

  private Stream<Entry<K, V>> entries(String from, GatewayRequest request, Duration idleTimeout)
      throws ReadException {
    return Listing.open(
            gateways,
            request.withHeader("Accept", "application/x-ndjson"),
            "from=" + from,
            settings.readTimeout(),
            idleTimeout,
            line -> "from=" + line.get("next"),
            line -> line)
        .filter(line -> line.containsKey("path"))
        .map(
            line ->
                new Entry<>(
                    keyOf(line, keys),
                    valueOf(line, values),
                    (String) line.get("id"),
                    Instant.ofEpochSecond((Long) line.get("time")),
                    (String) line.get("next")));
  }

  static <V> V valueOf(Map<?, ?> line, Codec<V> values) {
    return values.decode(Base64.getDecoder().decode((String) line.get("value")));
  }

  private String pathOf(K key) {
    return path + "/" + GatewayRequest.segment(keys.encode(key));
  }

  /** Sends a write and returns its reply, {@code ["ok", …]}. */
  private List<?> sendWrite(GatewayRequest request, Duration more) throws ReadException {
    return gateways.call(
        request,
        settings.writeTimeout().plus(more),
        reply -> {
          byte[] text = reply.readAllBytes();
          if (Json.parse(text) instanceof List<?> answer && answer.get(0).equals("ok")) {
            return answer;
          }
          throw ReadException.of(reply.status, reply.headers, text);
        });
  }
}
