package dev.ringo.testkit.harness;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.httpclient.GatewayRequest;
import dev.ringo.httpclient.GatewayResponse;
import dev.ringo.httpclient.GatewayTransport;
import dev.ringo.httpclient.ReadException;
import dev.ringo.httpclient.RequestBody;
import dev.ringo.httpclient.TransportException;
import dev.ringo.httpclient.ValueListDecoder;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A client that puts and gets in a domain over HTTP. Retries through other gateways until the
 * outcome is definite, and records each operation in a history. Not thread-safe; clients can share
 * a history.
 */
public final class GatewayClient {

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  /** Shorter than the client's own timeout, so that the gateway can report the outcome of a put. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(1);

  /**
   * Longer than other attempts: a new cluster is slow, and a retry would find that the domain
   * already exists.
   */
  private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(40);

  private static final long BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final Pattern OWNER = Pattern.compile("ringo-(\\p{XDigit}{32})@");
  private static final GatewayTransport PLAIN =
      new GatewayTransport(Optional.empty(), CONNECT_TIMEOUT);

  private final Supplier<List<URI>> gateways;
  private final String domain;
  private final DomainHistory history;
  private final Duration timeout;
  private final Optional<Access> access;
  private final GatewayTransport transport;
  private int next = ThreadLocalRandom.current().nextInt(1_000);

  /** Creates a client. Each attempt asks for the gateways, and each operation has a timeout. */
  public GatewayClient(
      Supplier<List<URI>> gateways, String domain, DomainHistory history, Duration timeout) {
    this(gateways, domain, history, timeout, Optional.empty());
  }

  private GatewayClient(
      Supplier<List<URI>> gateways,
      String domain,
      DomainHistory history,
      Duration timeout,
      Optional<Access> access) {
    this.access = access;
    this.transport =
        access
            .map(client -> new GatewayTransport(Optional.of(client.trust()), CONNECT_TIMEOUT))
            .orElse(PLAIN);
    this.gateways = gateways;
    this.domain = domain;
    this.history = history;
    this.timeout = timeout;
  }

  /** Returns a client that uses all running nodes. */
  public static GatewayClient of(
      ProcessHarness cluster, String domain, DomainHistory history, Duration timeout) {
    return new GatewayClient(
        () -> cluster.nodes().stream().map(ProcessNode::gateway).toList(),
        domain,
        history,
        timeout,
        cluster.access());
  }

  public Optional<NodeId> create() {
    return create("");
  }

  /**
   * Creates the domain with parameters such as {@code nrepl=2}. Returns the owner's node, or empty
   * if an earlier attempt had created the domain.
   */
  public Optional<NodeId> create(String parameters) {
    long deadline = deadline();
    String last = "no gateway";
    while (System.nanoTime() < deadline) {
      try (GatewayResponse response =
          send(request("POST", "", "create&" + parameters), CREATE_TIMEOUT)) {
        last = text(response);
        if (response.status() == 200) {
          return OWNER
              .matcher(last)
              .results()
              .findFirst()
              .map(owner -> NodeId.parse(owner.group(1)));
        }
      } catch (IOException e) {
        last = e.toString();
      }
      nextGateway();
    }
    throw new IllegalStateException("no domain within " + timeout + ", last: " + last);
  }

  /** Puts a value, which must be unique in the history, exactly once. */
  public Outcome put(String key, String value) {
    DomainHistory.PendingPut put = history.put(historyKey(key), value);
    Outcome outcome = putWithin(deadline(), key, value);
    switch (outcome) {
      case STORED -> put.stored();
      case NOT_STORED -> put.notStored();
      case UNKNOWN -> put.unknown();
    }
    return outcome;
  }

  private Outcome putWithin(long deadline, String key, String value) {
    GatewayRequest request =
        request("POST", "/" + encode(key), "")
            .withHeader("Idempotency-Key", UUID.randomUUID().toString())
            .withBody(RequestBody.of(value.getBytes(StandardCharsets.ISO_8859_1)));
    boolean definitelyNotStored = true;
    while (System.nanoTime() < deadline) {
      GatewayRequest attempt =
          request.withHeader(GatewayRequest.UNUSED_KEY, String.valueOf(definitelyNotStored));
      try (GatewayResponse response = send(attempt, ATTEMPT_TIMEOUT)) {
        String body = text(response);
        if (response.status() == 200 && body.startsWith("[\"ok\"")) {
          return Outcome.STORED;
        }
        definitelyNotStored &= isRefused(response);
      } catch (ConnectException e) {
        // The request was not sent.
      } catch (TransportException e) {
        definitelyNotStored &= !e.mayHaveBeenSent();
      } catch (IOException e) {
        definitelyNotStored = false;
      }
      nextGateway();
    }
    return definitelyNotStored ? Outcome.NOT_STORED : Outcome.UNKNOWN;
  }

  private static boolean isRefused(GatewayResponse response) {
    String result = response.header("Ringo-Result").orElse("unknown");
    return result.equals("not-stored") || result.equals("no-such-domain");
  }

  /** Returns all values of a key. If they cannot be read, returns empty and records nothing. */
  public Optional<List<String>> get(String key) {
    return retry(
        () -> {
          DomainHistory.PendingGet get = history.get(historyKey(key));
          Optional<List<String>> values = tryToGet(key, "");
          values.ifPresent(get::returned);
          return values;
        });
  }

  /** Gets a key without recording it, with parameters such as {@code read=any}. */
  public Optional<List<String>> peek(String key, String parameters) {
    return retry(() -> tryToGet(key, parameters));
  }

  private <T> Optional<T> retry(Supplier<Optional<T>> attempt) {
    long deadline = deadline();
    Optional<T> result = Optional.empty();
    while (result.isEmpty() && System.nanoTime() < deadline) {
      result = attempt.get();
      if (result.isEmpty()) {
        nextGateway();
      }
    }
    return result;
  }

  private Optional<List<String>> tryToGet(String key, String parameters) {
    try (GatewayResponse response =
        send(request("GET", "/" + encode(key), parameters), ATTEMPT_TIMEOUT)) {
      boolean isComplete =
          response.status() == 200 && response.header("Ringo-Incomplete").isEmpty();
      return isComplete ? decodeValues(response.readAllBytes()) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Decodes a complete response body. Returns empty if the gateway could not read all values. A
   * malformed body becomes a value that was never put, so that the history check reports it.
   */
  static Optional<List<String>> decodeValues(byte[] body) {
    try {
      List<byte[]> values = new ValueListDecoder(new ByteArrayInputStream(body)).readAll();
      return Optional.of(values.stream().map(GatewayClient::latin1).toList());
    } catch (ReadException e) {
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(List.of("malformed response: " + latin1(body)));
    }
  }

  private String historyKey(String key) {
    return domain + "/" + key;
  }

  private long deadline() {
    return System.nanoTime() + timeout.toNanos();
  }

  private void nextGateway() {
    next++;
    LockSupport.parkNanos(BACKOFF_NANOS);
  }

  private GatewayRequest request(String method, String key, String parameters) {
    GatewayRequest request =
        GatewayRequest.of(method, "/mon/data/" + encode(domain) + key + "?" + parameters);
    return access.map(Access::token).map(request::withToken).orElse(request);
  }

  /** Makes a single attempt at the current gateway. */
  private GatewayResponse send(GatewayRequest request, Duration gatewayTimeout) throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new IllegalStateException("interrupted");
    }
    List<URI> known = gateways.get();
    if (known.isEmpty()) {
      throw new ConnectException("there is no gateway");
    }
    URI gateway = known.get(next % known.size());
    GatewayRequest timed = request.with("timeout", Long.toString(gatewayTimeout.toMillis()));
    return transport.send(gateway, timed, gatewayTimeout.plus(TIMEOUT_MARGIN));
  }

  private static String encode(String name) {
    return PercentEncoding.encode(name.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static String text(GatewayResponse response) throws IOException {
    return latin1(response.readAllBytes());
  }

  private static String latin1(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
