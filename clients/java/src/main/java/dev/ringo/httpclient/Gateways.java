package dev.ringo.httpclient;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpTimeoutException;
import java.security.InvalidAlgorithmParameterException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** The nodes of a cluster: sends each request to one of them, and to the next if it fails. */
final class Gateways {

  private static final Duration DISCOVERY_PAUSE = Duration.ofMinutes(1);
  private static final Duration DISCOVERY_LIMIT = Duration.ofSeconds(5);
  private static final Duration LONGEST_GATEWAY_TIMEOUT = Duration.ofMinutes(1);
  private static final long FIRST_PAUSE = 50;
  private static final long LONGEST_PAUSE = 1000;

  private final HttpClient http;
  private final Settings settings;
  private final List<URI> given;
  private volatile List<URI> addresses;
  private volatile URI current;
  private final AtomicReference<Instant> nextDiscovery = new AtomicReference<>(Instant.MIN);

  /** Reads what is wanted of a reply. A failure may lead to another attempt. */
  interface Reading<T> {
    T of(Reply reply) throws IOException;
  }

  Gateways(Settings settings) {
    this.settings = settings;
    // Whoever names an authority expects that the token is encrypted.
    String scheme = settings.authority().isPresent() ? "https" : "http";
    given = settings.addresses().stream().map(address -> Addresses.of(address, scheme)).toList();
    addresses = given;
    current = given.get(0);
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    settings.authority().ifPresent(file -> builder.sslContext(Addresses.trusting(file)));
    http = builder.build();
  }

  /** Makes attempts until one succeeds, fails for good, or the time is up. */
  <T> T call(Request request, Duration limit, Reading<T> reading) throws ReadException {
    long end = System.nanoTime() + limit.toNanos();
    boolean isSurelyNotDone = true;
    for (long pause = FIRST_PAUSE; ; pause = Math.min(LONGEST_PAUSE, 2 * pause)) {
      long left = Math.max(1, (end - System.nanoTime()) / 1_000_000);
      // A node that is silent must not use up the time of the others.
      boolean hasOthers = addresses.size() > 1 && request.canRepeat();
      URI address = current;
      try {
        Duration part = Duration.ofMillis(hasOthers ? (left + 1) / 2 : left);
        Reply reply = open(address, request, part, end);
        reply.isSurelyFirst = isSurelyNotDone;
        T found = read(reply, reading);
        discover(address);
        return found;
      } catch (ReadException failed) {
        isSurelyNotDone &= failed.isSurelyNotDone;
        boolean isRedirect = follow(failed.redirect);
        if (!isRedirect && failed.isOfNode()) {
          // The next call has to go on elsewhere, too, if this call cannot be repeated.
          goOnAfter(address);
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
  private static <T> T read(Reply reply, Reading<T> reading) throws IOException {
    try {
      return reading.of(reply);
    } catch (IOException | RuntimeException failed) {
      reply.close();
      throw failed;
    }
  }

  /** Goes on to the next address, unless another call has done so. */
  private synchronized void goOnAfter(URI address) {
    List<URI> all = addresses;
    if (current.equals(address)) {
      current = all.get((all.indexOf(address) + 1) % all.size());
    }
  }

  /**
   * Goes on with the address that a redirect names, if it is known: a token must not go elsewhere.
   */
  private boolean follow(String redirect) {
    for (URI address : addresses) {
      if (Addresses.isAt(redirect, address)) {
        current = address;
        return true;
      }
    }
    return false;
  }

  /**
   * Sends a request.
   *
   * @param limit for the head of the reply, and for each of its parts
   * @param end of the time for the whole reply, in nanoseconds
   */
  private Reply open(URI address, Request request, Duration limit, long end) throws IOException {
    // The gateway answers before the client gives up.
    long ofGateway = Math.min(limit.toMillis() * 9 / 10 + 1, LONGEST_GATEWAY_TIMEOUT.toMillis());
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(
                URI.create(address + request.with("timeout", Long.toString(ofGateway)).target()))
            .method(request.method(), request.body())
            .timeout(limit);
    settings
        .token()
        .map(String::strip)
        .filter(token -> !token.isEmpty())
        .ifPresent(token -> builder.header("Authorization", "Bearer " + token));
    request.headers().forEach(builder::header);
    Reply reply = send(address, builder.build(), info -> new Reply(info, limit, end));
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

  private Reply send(URI address, HttpRequest request, BodyHandler<Reply> reply)
      throws IOException {
    try {
      return http.send(request, reply).body();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ReadException("interrupted", "The thread was interrupted while waiting for the response", false);
    } catch (ConnectException | HttpConnectTimeoutException failed) {
      throw new ReadException(
          "no-connection",
          "No connection to " + address + ". Is a node running there, and is this its HTTP port?",
          true);
    } catch (HttpTimeoutException late) {
      throw new ReadException(
          "timeout",
          address + " did not respond in time. Increase the timeout, or check the cluster's health",
          false);
    } catch (IOException failed) {
      if (isUntrusted(failed)) {
        throw new ReadException(
            "untrusted",
            "No encrypted connection to "
                + address
                + " ("
                + failed.getMessage()
                + "). If its certificate is not trusted, give the nodes' ca.crt with withAuthority",
            true);
      }
      String why = failed instanceof SSLException ? " (" + failed.getMessage() + ")" : "";
      throw new ReadException(
          "connection-lost",
          "The connection to " + address + " was lost before the response" + why,
          false);
    }
  }

  /**
   * Whether the node's certificate was refused, or the node does not encrypt. Other failures of TLS
   * may pass, and may come after the request was sent.
   */
  private static boolean isUntrusted(IOException failed) {
    return Stream.<Throwable>iterate(failed, Objects::nonNull, Throwable::getCause)
        .anyMatch(
            cause ->
                cause instanceof CertificateException
                    // The list of authorities is empty.
                    || cause instanceof InvalidAlgorithmParameterException
                    || String.valueOf(cause.getMessage()).contains("recognized SSL message"));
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
                Request request = Request.of("GET", "/mon/ring/nodes");
                Reply reply = open(address, request, DISCOVERY_LIMIT, end);
                List<URI> found =
                    Addresses.ofNodes(address, (List<?>) Json.parse(reply.readAllBytes()));
                if (!found.isEmpty()) {
                  addresses = Addresses.inOrder(current, found, given);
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
