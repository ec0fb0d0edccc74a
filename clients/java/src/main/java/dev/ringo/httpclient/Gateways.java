package dev.ringo.httpclient;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;

/** The nodes of a cluster: sends each request to one of them, and to the next if it fails. */
final class Gateways {

  private static final Duration DISCOVERY_PAUSE = Duration.ofMinutes(1);
  private static final Duration DISCOVERY_LIMIT = Duration.ofSeconds(5);
  private static final Duration LONGEST_GATEWAY_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final long FIRST_PAUSE = 50;
  private static final long LONGEST_PAUSE = 1000;

  private final GatewayTransport transport;
  private final Settings settings;
  private final List<URI> given;
  private final GatewaySelector selector;
  private final AtomicReference<Instant> nextDiscovery = new AtomicReference<>(Instant.MIN);

  /** Reads what is wanted of a reply. A failure may lead to another attempt. */
  interface Reading<T> {
    T of(GatewayResponse reply) throws IOException;
  }

  Gateways(Settings settings) {
    this.settings = settings;
    // Whoever names an authority expects that the token is encrypted.
    String scheme = settings.authority().isPresent() ? "https" : "http";
    given = settings.addresses().stream().map(address -> Addresses.of(address, scheme)).toList();
    selector = new GatewaySelector(given);
    transport = new GatewayTransport(settings.authority().map(Addresses::trusting), CONNECT_TIMEOUT);
  }

  /** Makes attempts until one succeeds, fails for good, or the time is up. */
  <T> T call(GatewayRequest request, Duration limit, Reading<T> reading) throws ReadException {
    long end = System.nanoTime() + limit.toNanos();
    boolean isSurelyNotDone = true;
    for (long pause = FIRST_PAUSE; ; pause = Math.min(LONGEST_PAUSE, 2 * pause)) {
      long left = Math.max(1, (end - System.nanoTime()) / 1_000_000);
      // A node that is silent must not use up the time of the others.
      boolean hasOthers = selector.hasAlternatives() && request.canRepeat();
      URI address = selector.current();
      try {
        Duration part = Duration.ofMillis(hasOthers ? (left + 1) / 2 : left);
        GatewayResponse reply = open(address, request, part, end);
        reply.isSurelyFirst = isSurelyNotDone;
        T found = read(reply, reading);
        discover(address);
        return found;
      } catch (ReadException failed) {
        isSurelyNotDone &= failed.isSurelyNotDone;
        boolean isRedirect = selector.follow(failed.redirect);
        if (!isRedirect && failed.isOfNode()) {
          // The next call has to go on elsewhere, too, if this call cannot be repeated.
          selector.reportFailure(address);
        }
        long wait =
            Math.max(
                failed.retryAfter.toMillis(),
                ThreadLocalRandom.current().nextLong(pause / 2, pause));
        boolean canRepeat = request.canRepeat() || failed.isSurelyNotDone;
        left = (end - System.nanoTime()) / 1_000_000;
        if (!(isRedirect || failed.failure().isPassing()) || !canRepeat || wait + pause >= left) {
          throw isSurelyNotDone == failed.isSurelyNotDone ? failed : failed.afterUnknown();
        }
        sleep(wait);
      } catch (IOException unreadable) {
        throw ReadException.unexpected(unreadable);
      }
    }
  }

  /**
   * Reads a reply, and closes it if it is not read to its end, as its connection would stay open.
   */
  private static <T> T read(GatewayResponse reply, Reading<T> reading) throws IOException {
    try {
      return reading.of(reply);
    } catch (IOException | RuntimeException failed) {
      reply.close();
      throw failed;
    }
  }

  /**
   * Sends a request.
   *
   * @param limit for the head of the reply, and for each of its parts
   * @param end of the time for the whole reply, in nanoseconds
   */
  private GatewayResponse open(URI address, GatewayRequest request, Duration limit, long end) throws IOException {
    // The gateway answers before the client gives up.
    long ofGateway = Math.min(limit.toMillis() * 9 / 10 + 1, LONGEST_GATEWAY_TIMEOUT.toMillis());
    GatewayRequest timed = request.with("timeout", Long.toString(ofGateway));
    GatewayRequest authorized =
        settings
            .token()
            .map(String::strip)
            .filter(token -> !token.isEmpty())
            .map(timed::withToken)
            .orElse(timed);
    GatewayResponse reply =
        send(address, authorized, limit).within(new TimeBudget(limit, OptionalLong.of(end)));
    int status = reply.status;
    if (status >= 300 && status < 400) {
      reply.close();
      throw redirected(address, reply.headers.firstValue("Location").orElse("another address"));
    }
    boolean isWithoutDomain =
        request.method().equals("GET")
            && reply.headers.firstValue("Ringo-Result").orElse("").equals("no-such-domain");
    if (status >= 400 || isWithoutDomain) {
      throw ReadException.of(status, reply.headers, reply.readAllBytes());
    }
    return reply;
  }

  private GatewayResponse send(URI address, GatewayRequest request, Duration timeout)
      throws ReadException {
    OptionalLong deadline = OptionalLong.of(System.nanoTime() + timeout.toNanos());
    try {
      return transport.send(address, request, new TimeBudget(timeout, deadline));
    } catch (TransportException e) {
      throw explain(address, e);
    } catch (IOException e) {
      String code = Thread.currentThread().isInterrupted() ? "interrupted" : "connection-lost";
      throw new ReadException(code, "The upload was aborted: " + e.getMessage(), false);
    }
  }

  private static ReadException explain(URI address, TransportException error) {
    boolean notSent = !error.mayHaveBeenSent();
    return switch (error.kind()) {
      case INTERRUPTED ->
          new ReadException("interrupted", "Interrupted while waiting for a response", notSent);
      case UNKNOWN_HOST, UNREACHABLE -> noConnection(address);
      case TIMEOUT ->
          notSent
              ? noConnection(address)
              : new ReadException(
                  "timeout",
                  address + " did not respond in time. Raise the timeout, or check cluster health",
                  false);
      case UNTRUSTED, PLAINTEXT ->
          new ReadException(
              "untrusted",
              ("The TLS handshake with %s failed (%s). If its certificate is not trusted, pass the"
                      + " nodes' ca.crt to withAuthority")
                  .formatted(address, error.getMessage()),
              notSent);
      case TLS, NO_RESPONSE, CONNECTION_LOST ->
          new ReadException(
              "connection-lost",
              "The connection to %s was lost (%s)".formatted(address, error.getMessage()),
              notSent);
    };
  }

  private static ReadException noConnection(URI address) {
    return new ReadException(
        "no-connection",
        "No connection to " + address + ". Is a node running there, and is this its HTTP port?",
        true);
  }

  private static ReadException redirected(URI from, String to) {
    ReadException failed =
        new ReadException(
            "redirected",
            from
                + " redirects requests to "
                + to
                + ". If that address belongs to your cluster, add it to the client's addresses",
            true);
    failed.redirect = to;
    return failed;
  }

  /** Learns the other nodes, if they are reached as this node is: by their names, at one port. */
  private void discover(URI address) {
    Instant now = Instant.now();
    Instant next = nextDiscovery.get();
    if (now.isBefore(next) || !nextDiscovery.compareAndSet(next, now.plus(DISCOVERY_PAUSE))) {
      return;
    }
    ForkJoinPool.commonPool()
        .execute(
            () -> {
              try {
                long end = System.nanoTime() + DISCOVERY_LIMIT.toNanos();
                GatewayRequest request = GatewayRequest.of("GET", "/mon/ring/nodes");
                GatewayResponse reply = open(address, request, DISCOVERY_LIMIT, end);
                List<URI> found =
                    Addresses.ofNodes(address, (List<?>) Json.parse(reply.readAllBytes()));
                if (!found.isEmpty()) {
                  selector.update(found, given);
                }
              } catch (IOException failed) {
                // The addresses that are known still serve. The next attempt is made in a minute.
              }
            });
  }

  static void sleep(long millis) throws ReadException {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ReadException(
          "interrupted", "The thread was interrupted between two attempts", false);
    }
  }
}
