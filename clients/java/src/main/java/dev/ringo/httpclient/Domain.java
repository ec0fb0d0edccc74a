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
import java.nio.charset.StandardCharsets;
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

  private static final String DOMAINS = "/mon/data/";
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

  /**
   * An entry of a domain.
   *
   * @param next the cursor from which to resume after it
   */
  public record Entry<K, V>(
      K key, V value, String id, Instant time, String next, Metadata metadata) {}

  /**
   * A value to put, with its key.
   *
   * @param time see {@link PutOptions#withTime}
   */
  public record Item<K, V>(K key, V value, Metadata metadata, Optional<Instant> time) {
    public Item(K key, V value, Metadata metadata) {
      this(key, value, metadata, Optional.empty());
    }

    public Item<K, V> withTime(Instant event) {
      return new Item<>(key, value, metadata, Optional.of(event));
    }

    public Item(K key, V value) {
      this(key, value, Metadata.NONE);
    }
  }

  /** A value with its id, time and metadata. */
  public record Versioned<V>(V value, Version version) {}

  /** A key, or the common prefix of a folder's keys, which ends with the delimiter. */
  public record KeyOrFolder<K>(K name, boolean isFolder) {}

  Domain(Gateways gateways, Settings settings, byte[] name, Codec<K> keys, Codec<V> values) {
    this(gateways, settings, DOMAINS + GatewayRequest.segment(name), keys, values, Map.of(), false);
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

  /** Returns a view of the values from a time on, with one-second resolution. */
  public Domain<K, V> since(Instant time) {
    return withReads("since", seconds(time));
  }

  /** Returns a view of the values from before a time, with one-second resolution. */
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
    return GatewayRequest.of("GET", target).withAll(reads);
  }

  /** Creates the domain with the cluster's default number of replicas. */
  public CreateResult create() {
    return create(CreateOptions.DEFAULT);
  }

  /**
   * Creates the domain.
   *
   * @param replicas the total number of replicas, 1 to 100
   */
  public CreateResult create(int replicas) {
    return create(CreateOptions.DEFAULT.withReplicas(replicas));
  }

  /**
   * Creates the domain with its whole retention policy, or not at all. The policy of a domain that
   * already exists is not changed.
   */
  public CreateResult create(CreateOptions options) {
    try {
      gateways.call(
          GatewayRequest.of("POST", path).with("create", "").withAll(options.parameters()),
          settings.writeTimeout(),
          Domain::acknowledgement);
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

  /**
   * Adds a value under a key, exactly once. In a bucket without versioning, it replaces the value.
   */
  public PutResult put(K key, V value) {
    return put(key, value, PutOptions.DEFAULT);
  }

  /**
   * Adds a value, unless a put with the same idempotency key has added it in the last ten minutes.
   */
  public PutResult put(K key, V value, String idempotencyKey) {
    return put(key, value, PutOptions.DEFAULT.withIdempotencyKey(idempotencyKey));
  }

  /** Adds a value with metadata or a condition. Repeat an unknown put with the same options. */
  public PutResult put(K key, V value, PutOptions options) {
    return putBody(key, RequestBody.of(values.encode(value)), options);
  }

  /**
   * Adds a value only if the key has none. Of concurrent calls exactly one succeeds, and the others
   * fail with the code {@code key-exists}.
   */
  public PutResult putIfAbsent(K key, V value) {
    return put(key, value, PutOptions.DEFAULT.ifAbsent());
  }

  /**
   * Adds a large value without holding it in memory, such as {@code BodyPublishers.ofFile(path)}.
   *
   * @param body is read again for each attempt if its length is known. Otherwise it may be a stream
   *     that cannot begin again, so the put is not retried once it has been read
   */
  public PutResult putLarge(K key, BodyPublisher body) {
    return putLarge(key, body, PutOptions.DEFAULT);
  }

  /** Adds a large value with metadata, a condition or an idempotency key. */
  public PutResult putLarge(K key, BodyPublisher body, PutOptions options) {
    // A pipe has the length 0 until it is read.
    long length = body.contentLength() > 0 ? body.contentLength() : RequestBody.UNKNOWN_LENGTH;
    Duration timeout = settings.writeTimeout().plus(uploadTime(length));
    PublisherWriter writer = new PublisherWriter(body, timeout);
    RequestBody content =
        length < 0 ? RequestBody.ofStream(writer) : new RequestBody(length, writer);
    return putBody(key, content, options);
  }

  private static Duration uploadTime(long length) {
    return length < 0 ? UNKNOWN_LENGTH : Duration.ofSeconds(length / MIN_BYTES_PER_SECOND);
  }

  private PutResult putBody(K key, RequestBody body, PutOptions options) {
    Optional<String> givenKey = options.idempotencyKey();
    String idempotencyKey = givenKey.orElseGet(() -> UUID.randomUUID().toString());
    // The clients in other languages cannot send such a key, so none of them accepts it.
    if (idempotencyKey.chars().anyMatch(character -> character > '~')) {
      throw new IllegalArgumentException(
          "Idempotency-Key must contain only ASCII characters, not " + idempotencyKey);
    }
    GatewayRequest request =
        putRequest(key, options)
            .withHeader("Idempotency-Key", idempotencyKey)
            .withHeader(
                GatewayRequest.UNUSED_KEY, String.valueOf(areKeysUnused || givenKey.isEmpty()))
            .withBody(body);
    Duration timeout = settings.writeTimeout().plus(uploadTime(body.length()));
    try {
      return new Stored((String) gateways.call(request, timeout, Domain::acknowledgement).get(3));
    } catch (ReadException failed) {
      return failed.hadNoEffect
          ? new NotStored(failed.failure())
          : new Unknown(failed.failure(), idempotencyKey);
    }
  }

  private GatewayRequest putRequest(K key, PutOptions options) {
    Map<String, Object> fields = options.metadata().toMapOfPut(options.time());
    boolean isPlain = fields.isEmpty() && !options.isIfAbsent();
    GatewayRequest request = GatewayRequest.of("POST", isPlain ? pathOf(key) : versionsPathOf(key));
    if (!fields.isEmpty()) {
      byte[] json = Json.text(fields).getBytes(StandardCharsets.UTF_8);
      request = request.withHeader("Ringo-Metadata", Base64.getEncoder().encodeToString(json));
    }
    return options.isIfAbsent() ? request.withHeader("If-None-Match", "*") : request;
  }

  /** Adds many values of up to 1 MiB each in batches. Results are in the order of the items. */
  public List<PutResult> putAll(List<Item<K, V>> items) {
    Batches batches = new Batches(gateways, path, settings.writeTimeout());
    boolean needsLines =
        items.stream().anyMatch(item -> !item.metadata().isEmpty() || item.time().isPresent());
    for (Item<K, V> item : items) {
      byte[] key = keys.encode(item.key());
      byte[] value = values.encode(item.value());
      if (needsLines) {
        batches.addLine(key, value, item.metadata(), item.time(), Optional.empty());
      } else {
        batches.add(key, value);
      }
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
      batches.addLine(
          keys.encode(item.key()),
          values.encode(item.value()),
          item.metadata(),
          item.time(),
          Optional.of(idempotencyKeys.get(i)));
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

  /** The current value of a key: its newest one. A deleted S3 object has none. */
  public ValueResult<V> getOne(K key) {
    return getBytes(readLatest(key));
  }

  /** The oldest value of a key, also behind a delete marker. */
  public ValueResult<V> getFirst(K key) {
    return getBytes(read(pathOf(key)).with("single", ""));
  }

  private GatewayRequest readLatest(K key) {
    return read(pathOf(key)).with("latest", "").with("raw", "");
  }

  private ValueResult<V> getBytes(GatewayRequest request) {
    return valueOf(() -> gateways.call(request, settings.readTimeout(), this::single));
  }

  private ValueResult<V> single(GatewayResponse reply) throws IOException {
    return new ValueResult.Found<>(values.decode(reply.readAllBytes()), 0);
  }

  /** Returns the newest value of a key, with its metadata. */
  public ValueResult<Versioned<V>> getLatest(K key) {
    return versioned(read(pathOf(key)).with("latest", ""));
  }

  /** Returns the value with a {@link Version#id}, with its metadata. */
  public ValueResult<Versioned<V>> getVersion(K key, String id) {
    return versioned(read(pathOf(key)).with("version", id));
  }

  private ValueResult<Versioned<V>> versioned(GatewayRequest request) {
    GatewayRequest json = request.withHeader("Accept", "application/json");
    return valueOf(() -> gateways.call(json, settings.readTimeout(), this::versionedIn));
  }

  private ValueResult<Versioned<V>> versionedIn(GatewayResponse reply) throws IOException {
    Map<?, ?> fields = Json.object(reply.readAllBytes());
    return new ValueResult.Found<>(new Versioned<>(valueOf(fields, values), Version.of(fields)), 0);
  }

  /**
   * Lists the versions of a key without their bytes, oldest first. Close the stream if you do not
   * read it to its end.
   */
  public Stream<Version> versions(K key) throws ReadException {
    GatewayRequest request =
        read(pathOf(key)).with("versions", "").withHeader("Accept", "application/x-ndjson");
    return lines(request, "", line -> "after=" + line.get("id")).map(Version::of);
  }

  /** Erases all values of a key from all nodes. Needs the admin permission. */
  public EraseResult erase(K key) {
    // A repetition would also erase the values that were put in between.
    return sendErasure(GatewayRequest.of("DELETE", pathOf(key)).once());
  }

  /** Erases the value with a {@link Version#id} from all nodes. Needs the admin permission. */
  public EraseResult eraseVersion(K key, String id) {
    return sendErasure(GatewayRequest.of("DELETE", versionsPathOf(key)).with("version", id));
  }

  private EraseResult sendErasure(GatewayRequest request) {
    try {
      return gateways.call(
          request,
          settings.readTimeout(),
          reply ->
              new EraseResult.Erased(
                  (Long) Json.object(reply.readAllBytes()).get("values"), reply.status == 200));
    } catch (ReadException failed) {
      return failed.hadNoEffect
          ? new EraseResult.NotErased(failed.failure())
          : new EraseResult.UnknownErasure(failed.failure());
    }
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

  /** Streams the current value of a key, for large values, as {@link #openLatest} does. */
  public InputStream open(K key) throws ReadException {
    return openLatest(key);
  }

  /** Streams the oldest value of a key. The stream resumes after a lost connection. */
  public InputStream openFirst(K key) throws ReadException {
    return new ValueStream(gateways, read(pathOf(key)).with("single", ""), settings);
  }

  /**
   * Streams the newest value of a key. If a newer one is put before the stream resumes, it fails
   * with the code {@code value-changed}.
   */
  public InputStream openLatest(K key) throws ReadException {
    return new ValueStream(gateways, readLatest(key), settings);
  }

  /** Streams the value with a {@link Version#id}, as {@link #openFirst} does. */
  public InputStream openVersion(K key, String id) throws ReadException {
    return new ValueStream(gateways, read(pathOf(key)).with("version", id), settings);
  }

  /**
   * Lists the keys with a prefix, and groups those that contain the delimiter after it into
   * folders. Close the stream if you do not read it to its end.
   */
  public Stream<KeyOrFolder<K>> list(K prefix, K delimiter) throws ReadException {
    return listFrom(prefix, delimiter, "");
  }

  /** Continues {@link #list(Object, Object)} after a key or folder. */
  public Stream<KeyOrFolder<K>> list(K prefix, K delimiter, K after) throws ReadException {
    return listFrom(prefix, delimiter, "after=" + GatewayRequest.quote(keys.encode(after)));
  }

  private Stream<KeyOrFolder<K>> listFrom(K prefix, K delimiter, String cursor)
      throws ReadException {
    GatewayRequest request =
        read(path)
            .with("keys", "")
            .withQuoted("prefix=" + GatewayRequest.quote(keys.encode(prefix)))
            .withQuoted("delimiter=" + GatewayRequest.segment(keys.encode(delimiter)));
    return lines(request, cursor, line -> "after=" + line.get("path"))
        .map(line -> new KeyOrFolder<>(keyOf(line, keys), (Boolean) line.get("folder")));
  }

  private Stream<Map<?, ?>> lines(GatewayRequest request, String from, Listing.Cursor cursor)
      throws ReadException {
    Duration timeout = settings.readTimeout();
    return Listing.open(gateways, request, from, timeout, timeout, cursor, line -> line);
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
            .withHeader("Accept", "application/x-ndjson");
    return gateways.call(
        reads.containsKey("partial") ? request.with("partial", "") : request,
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
                    (String) line.get("next"),
                    Metadata.in(line)));
  }

  static <V> V valueOf(Map<?, ?> line, Codec<V> values) {
    return values.decode(Base64.getDecoder().decode((String) line.get("value")));
  }

  private String pathOf(K key) {
    return path + "/" + GatewayRequest.segment(keys.encode(key));
  }

  private String versionsPathOf(K key) {
    return "/mon/versions/" + pathOf(key).substring(DOMAINS.length());
  }

  /** Reads the reply to a write, {@code ["ok", …]}. */
  private static List<?> acknowledgement(GatewayResponse reply) throws IOException {
    byte[] text = reply.readAllBytes();
    if (Json.parse(text) instanceof List<?> answer && answer.get(0).equals("ok")) {
      return answer;
    }
    throw ReadException.of(reply.status, reply.headers, text);
  }
}
