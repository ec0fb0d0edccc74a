package dev.ringo.httpclient;

import dev.ringo.httpclient.TransportException.Kind;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The low-level client: sends one attempt of any request to one gateway, on the calling thread. Use
 * it for endpoints that {@link Ringo} does not cover, or to apply your own retry policy.
 *
 * <pre>{@code
 * GatewayTransport transport = new GatewayTransport(Optional.empty(), Duration.ofSeconds(2));
 * GatewayRequest request = GatewayRequest.of("GET", "/mon/ring/health");
 * try (GatewayResponse response = transport.send(gateway, request, Duration.ofSeconds(10))) {
 *   response.transferTo(System.out);
 * }
 * }</pre>
 *
 * <p>It follows no redirects and never resends a write. A GET or HEAD is resent only if a pooled
 * connection turns out to be closed. It is thread-safe and need not be closed: idle connections
 * expire.
 */
public final class GatewayTransport {

  private final Optional<SSLContext> trust;
  private final Duration connectTimeout;
  private final ConnectionPool pool = new ConnectionPool();

  /**
   * Creates a transport with its own connection pool.
   *
   * @param trust verifies the certificates of {@code https} gateways; empty for the JVM's default.
   *     Host names are always verified
   * @param connectTimeout maximum time to establish a TCP connection
   */
  public GatewayTransport(Optional<SSLContext> trust, Duration connectTimeout) {
    this.trust = trust;
    this.connectTimeout = connectTimeout;
  }

  /**
   * Sends a request, and returns when the response headers have arrived, whatever the status.
   *
   * @param gateway {@code http://HOST:PORT} or {@code https://HOST:PORT}
   * @param idleTimeout maximum time without progress while sending or receiving, including the
   *     response body. A transfer that makes progress may take longer
   * @return the response, which the caller must close or read to its end
   * @throws TransportException if no response arrives
   * @throws IOException if the writer of the request body fails
   */
  public GatewayResponse send(URI gateway, GatewayRequest request, Duration idleTimeout)
      throws IOException {
    Optional<GatewayConnection> pooled = pool.acquire(gateway);
    if (pooled.isPresent()) {
      try {
        return exchange(pooled.get(), request, idleTimeout);
      } catch (TransportException e) {
        boolean wasClosed = e.kind() == Kind.NO_RESPONSE || e.kind() == Kind.CONNECTION_LOST;
        if (!wasClosed || !request.isReadOnly() || !request.canRepeat()) {
          throw e;
        }
      }
    }
    GatewayConnection connection =
        GatewayConnection.connect(gateway, Collections.min(List.of(connectTimeout, idleTimeout)));
    connection.start(trust, idleTimeout);
    return exchange(connection, request, idleTimeout);
  }

  private GatewayResponse exchange(
      GatewayConnection connection, GatewayRequest request, Duration idleTimeout)
      throws IOException {
    try {
      return new GatewayResponse(
          connection.exchange(request, idleTimeout), connection, pool, idleTimeout);
    } catch (IOException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }
}
