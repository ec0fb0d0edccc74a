package dev.ringo.testkit.chaos;

import dev.ringo.httpclient.GatewayRequest;
import dev.ringo.httpclient.GatewayResponse;
import dev.ringo.httpclient.GatewayTransport;
import dev.ringo.httpclient.RequestBody;
import dev.ringo.testkit.bench.RequestSigner;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/**
 * Puts, overwrites, deletes and gets objects through the S3 API. There is one client, so it knows
 * what each get must return. A write with an unknown outcome may take effect at any time, so its
 * key is not written again.
 */
final class S3Workload extends Workload {

  private enum Outcome {
    WRITTEN,
    UNKNOWN,
    CHECKED,
    UNANSWERED
  }

  /** The numbers of a key's last acknowledged write and its last attempted one. */
  private record Expected(int acknowledged, int attempted) {}

  private record Reply(int status, String body) {}

  /** In place of a write's number: the key has no object. */
  private static final int ABSENT = 0;

  private static final String BUCKET = "chaos-bucket";
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(2);
  private static final int WRITABLE_KEYS = 200;
  private static final int WRITES_PER_KEY = 5;
  private static final int DELETE_ONE_IN = 5;
  private static final int BLOB_ONE_IN = 200;
  private static final int BLOB_BYTES = 300_000;
  private static final int INLINE_BYTES = 300;
  private static final int MAX_VIOLATIONS = 20;

  private final Supplier<Optional<URI>> endpoints;
  private final GatewayTransport transport = new GatewayTransport(Optional.empty(), TIMEOUT);
  private final RequestSigner signer = new RequestSigner("chaos", "tokens-are-off");

  /** Indexed by key. */
  private final List<Expected> objects = new ArrayList<>();

  private final List<String> violations = new CopyOnWriteArrayList<>();
  private int writes;

  S3Workload(ChaosOptions options, Supplier<Optional<URI>> endpoints) {
    super(options);
    this.endpoints = endpoints;
  }

  @Override
  void start() {
    Awaitility.await("the bucket")
        .atMost(SETUP_TIMEOUT)
        .until(
            () ->
                send("PUT", "", "")
                    .filter(
                        reply ->
                            reply.status() == 200
                                || reply.body().contains("BucketAlreadyOwnedByYou"))
                    .isPresent());
    gaps.begin(List.of(BUCKET));
    run(1, client -> this::step);
  }

  private void step() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    if (writes++ % WRITES_PER_KEY == 0) {
      objects.add(new Expected(ABSENT, ABSENT));
    }
    int key = random.nextInt(Math.max(0, objects.size() - WRITABLE_KEYS), objects.size());
    write(key, random.nextInt(DELETE_ONE_IN) == 0 ? ABSENT : writes);
    boolean isAnswered = checkGet(random.nextBoolean() ? key : random.nextInt(objects.size()));
    count(isAnswered ? Outcome.CHECKED : Outcome.UNANSWERED);
  }

  private void write(int key, int number) {
    Expected before = objects.get(key);
    if (before.acknowledged() != before.attempted() || number == before.acknowledged()) {
      return;
    }
    boolean isAcknowledged =
        send(number == ABSENT ? "DELETE" : "PUT", "/" + key, valueOf(number).orElse(""))
            .filter(reply -> reply.status() / 100 == 2)
            .isPresent();
    objects.set(key, new Expected(isAcknowledged ? number : before.acknowledged(), number));
    count(isAcknowledged ? Outcome.WRITTEN : Outcome.UNKNOWN);
    if (isAcknowledged) {
      gaps.acknowledged(BUCKET);
    }
  }

  private static Optional<String> valueOf(int number) {
    String label = number + " ";
    int bytes = number % BLOB_ONE_IN == 0 ? BLOB_BYTES : INLINE_BYTES;
    return number == ABSENT ? Optional.empty() : Optional.of(label.repeat(bytes / label.length()));
  }

  /** Gets an object and checks the reply. Returns false if there is none. */
  private boolean checkGet(int key) {
    Optional<Reply> reply =
        send("GET", "/" + key, "").filter(one -> one.status() == 200 || one.status() == 404);
    if (reply.isEmpty()) {
      return false;
    }
    Optional<String> value = reply.filter(one -> one.status() == 200).map(Reply::body);
    Expected expected = objects.get(key);
    if (!value.equals(valueOf(expected.acknowledged()))
        && !value.equals(valueOf(expected.attempted()))
        && violations.size() < MAX_VIOLATIONS) {
      violations.add(
          "object %d at %s: %s, but got %d %.100s"
              .formatted(key, Instant.now(), expected, reply.get().status(), reply.get().body()));
    }
    return true;
  }

  /** Sends a request once, to a random node. */
  private Optional<Reply> send(String method, String suffix, String content) {
    return endpoints.get().flatMap(endpoint -> send(endpoint, method, suffix, content));
  }

  private Optional<Reply> send(URI endpoint, String method, String suffix, String content) {
    String path = "/" + BUCKET + suffix;
    byte[] body = content.getBytes(StandardCharsets.US_ASCII);
    GatewayRequest request = GatewayRequest.of(method, path);
    if (method.equals("PUT")) {
      request = request.withBody(RequestBody.of(body));
    }
    for (String line :
        signer.headers(method, endpoint.getAuthority(), path, body).lines().toList()) {
      String[] header = line.split(": ?", 2);
      request = request.withHeader(header[0], header[1]);
    }
    try (GatewayResponse response = transport.send(endpoint, request, TIMEOUT)) {
      return Optional.of(
          new Reply(
              response.status(), new String(response.readAllBytes(), StandardCharsets.ISO_8859_1)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  @Override
  Findings check() {
    Map<String, String> unavailable = new TreeMap<>();
    firstUnanswered(objects.size(), this::checkGet)
        .ifPresent(key -> unavailable.put(BUCKET, "object " + key));
    if (countOf(Outcome.WRITTEN) == 0) {
      violations.add("no write was acknowledged");
    }
    String report = violations.isEmpty() ? "all guarantees held" : String.join("; ", violations);
    return findings("bucket", unavailable, report, violations.isEmpty());
  }

  @Override
  public String toString() {
    return String.format(
        "S3: %,d writes acknowledged, %,d unknown; %,d gets checked, %,d without an answer; %d violations",
        countOf(Outcome.WRITTEN),
        countOf(Outcome.UNKNOWN),
        countOf(Outcome.CHECKED),
        countOf(Outcome.UNANSWERED),
        violations.size());
  }
}
