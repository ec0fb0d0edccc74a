package dev.ringo.httpclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.httpclient.TransportException.Kind;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.DefaultConnectionReuseStrategy;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.message.MessageSupport;
import org.apache.hc.core5.http.protocol.HttpCoreContext;

/**
 * An HTTP/1.1 connection, on Apache HttpCore. One thread uses it at a time; any thread may close
 * it.
 */
final class GatewayConnection implements AutoCloseable {

  private static final int BUFFER_BYTES = 1 << 16;
  private static final Http1Config CONFIG =
      Http1Config.custom()
          .setBufferSize(BUFFER_BYTES)
          .setChunkSizeHint(BUFFER_BYTES)
          .setMaxLineLength(BUFFER_BYTES)
          .setMaxHeaderCount(200)
          .build();

  private final URI address;

  /** The TCP socket. Unlike a TLS socket, it can be closed while a write is blocked. */
  private final Socket socket;

  private final DefaultBHttpClientConnection http =
      new DefaultBHttpClientConnection(CONFIG, null, UTF_8.newEncoder());
  private volatile boolean timedOut;
  private boolean keepAlive;

  private GatewayConnection(URI address, Socket socket) {
    this.address = address;
    this.socket = socket;
  }

  /** Opens a TCP connection, tunneled through the JVM's proxy if one is configured. */
  static GatewayConnection connect(URI address, Duration timeout) throws TransportException {
    ProxySelector proxies = ProxySelector.getDefault();
    Proxy proxy = proxies == null ? Proxy.NO_PROXY : proxies.select(address).get(0);
    try {
      // Only the socket of a channel responds to interrupts.
      Socket socket =
          proxy.type() == Proxy.Type.DIRECT ? SocketChannel.open().socket() : new Socket(proxy);
      try {
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(address.getHost(), port(address)), millis(timeout));
        return new GatewayConnection(address, socket);
      } catch (IOException | RuntimeException e) {
        socket.close();
        throw e;
      }
    } catch (IOException e) {
      throw new TransportException(TransportException.classify(e, Kind.UNREACHABLE), false, e);
    }
  }

  private static int port(URI address) {
    int standard = address.getScheme().equals("https") ? 443 : 80;
    return address.getPort() < 0 ? standard : address.getPort();
  }

  /** Converts to a socket timeout, where 0 would mean infinity. */
  private static int millis(Duration timeout) {
    return (int) Math.max(1, Math.min(Integer.MAX_VALUE, timeout.toMillis()));
  }

  URI address() {
    return address;
  }

  /** Prepares a new connection for requests, with a TLS handshake if the address requires it. */
  void start(Optional<SSLContext> trust, Duration timeout) throws TransportException {
    try {
      setReadTimeout(timeout);
      http.bind(address.getScheme().equals("https") ? handshake(trust) : socket);
    } catch (IOException e) {
      close();
      throw new TransportException(TransportException.classify(e, Kind.TLS), false, e);
    }
  }

  private Socket handshake(Optional<SSLContext> trust) throws IOException {
    SSLSocketFactory factory =
        trust
            .map(SSLContext::getSocketFactory)
            .orElseGet(() -> (SSLSocketFactory) SSLSocketFactory.getDefault());
    String host = address.getHost().replace("[", "").replace("]", "");
    SSLSocket tls = (SSLSocket) factory.createSocket(socket, host, port(address), true);
    SSLParameters parameters = tls.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    tls.setSSLParameters(parameters);
    tls.startHandshake();
    return tls;
  }

  /** Sends a request and receives the head of its response. The timeout is per read or write. */
  ClassicHttpResponse exchange(GatewayRequest request, Duration timeout) throws IOException {
    ClassicHttpRequest message = messageOf(request);
    try {
      send(message, request.body(), timeout);
    } catch (TransportException broken) {
      // A gateway rejects a large body without reading it, and then closes the connection.
      ClassicHttpResponse early = receive(message, timeout);
      keepAlive = false;
      if (early.getCode() < 400 && !early.containsHeader("Ringo-Result")) {
        throw broken;
      }
      return early;
    }
    return receive(message, timeout);
  }

  private ClassicHttpRequest messageOf(GatewayRequest request) {
    String target = URI.create(request.target()).toASCIIString();
    ClassicHttpRequest message = new BasicClassicHttpRequest(request.method(), null, null, target);
    String port = address.getPort() < 0 ? "" : ":" + address.getPort();
    message.addHeader("Host", address.getHost() + port);
    request.headers().forEach(message::addHeader);
    long length = request.body().length();
    if (length < 0) {
      message.addHeader("Transfer-Encoding", "chunked");
    } else if (length > 0 || !request.isReadOnly()) {
      message.addHeader("Content-Length", length);
    }
    return message;
  }

  private void send(ClassicHttpRequest message, RequestBody body, Duration timeout)
      throws IOException {
    Upload upload = new Upload(body, timeout);
    try {
      http.sendRequestHeader(message);
      if (body.length() != 0 || message.containsHeader("Content-Length")) {
        message.setEntity(new EntityTemplate(body.length(), null, null, upload::writeTo));
        http.sendRequestEntity(message);
      }
      http.flush();
    } catch (IOException e) {
      throw upload.sourceFailed ? e : failure(e);
    } catch (HttpException e) {
      throw failure(e);
    } finally {
      upload.stopTimer();
    }
  }

  private ClassicHttpResponse receive(ClassicHttpRequest request, Duration timeout)
      throws TransportException {
    try {
      setReadTimeout(timeout);
      ClassicHttpResponse response = http.receiveResponseHeader();
      while (response.getCode() < 200) {
        response = http.receiveResponseHeader();
      }
      if (MessageSupport.canResponseHaveBody(request.getMethod(), response)) {
        http.receiveResponseEntity(response);
        requireFraming(response);
      }
      keepAlive =
          DefaultConnectionReuseStrategy.INSTANCE.keepAlive(
              request, response, HttpCoreContext.create());
      return response;
    } catch (IOException | HttpException e) {
      throw failure(e);
    }
  }

  /**
   * Rejects a successful response whose body only the end of the connection delimits, because it
   * may be truncated. HttpCore also reports a connection that closes within the headers this way.
   */
  private static void requireFraming(ClassicHttpResponse response) throws IOException {
    HttpEntity body = response.getEntity();
    if (response.getCode() < 300 && body.getContentLength() < 0 && !body.isChunked()) {
      throw new IOException("the response has neither a length nor chunked encoding");
    }
  }

  /** Classifies an error that occurred after sending began. */
  TransportException failure(Exception error) {
    Kind kind = timedOut ? Kind.TIMEOUT : TransportException.classify(error, Kind.CONNECTION_LOST);
    return new TransportException(kind, true, error);
  }

  void setReadTimeout(Duration timeout) throws IOException {
    socket.setSoTimeout(millis(timeout));
  }

  /** Closes the connection after a timeout, unless the returned timer is cancelled. */
  private Future<?> abortAfter(Duration timeout) {
    return ClientTimer.schedule(
        timeout,
        () -> {
          timedOut = true;
          close();
        });
  }

  /** Whether the last response allows another request. */
  boolean isKeepAlive() {
    return keepAlive;
  }

  /** Whether the gateway has closed this idle connection. */
  boolean isStale() {
    SocketChannel channel = socket.getChannel();
    try {
      if (channel == null) {
        return http.isStale();
      }
      // HttpCore's own check would add a millisecond to each request.
      channel.configureBlocking(false);
      int read = channel.read(ByteBuffer.allocate(1));
      channel.configureBlocking(true);
      return read != 0;
    } catch (IOException e) {
      return true;
    }
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is released regardless.
    }
  }

  /** Enforces the declared length of a body, and a write timeout, which sockets do not have. */
  private final class Upload extends OutputStream {

    private final RequestBody body;
    private final Duration timeout;
    private OutputStream out;
    private Future<?> timer = CompletableFuture.completedFuture(null);
    private long written;
    private boolean networkFailed;
    private boolean sourceFailed;

    Upload(RequestBody body, Duration timeout) {
      this.body = body;
      this.timeout = timeout;
    }

    void writeTo(OutputStream content) throws IOException {
      out = content;
      try {
        int bufferBytes =
            body.length() < 0 ? BUFFER_BYTES : (int) Math.min(BUFFER_BYTES, body.length() + 1);
        OutputStream buffered = new BufferedOutputStream(this, bufferBytes);
        body.writer().writeTo(buffered);
        buffered.flush();
        if (written < body.length()) {
          throw new IOException("the value is shorter than its declared length");
        }
      } catch (IOException | RuntimeException | Error e) {
        sourceFailed = !networkFailed;
        if (sourceFailed) {
          // Otherwise HttpCore would send the final chunk, and the partial body would be stored.
          GatewayConnection.this.close();
        }
        throw e;
      } finally {
        // Covers the bytes that HttpCore has yet to flush.
        timer = abortAfter(timeout);
      }
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      written += length;
      if (body.length() >= 0 && written > body.length()) {
        throw new IOException("the value is longer than its declared length");
      }
      for (int remaining = length; remaining > 0; remaining -= BUFFER_BYTES) {
        timer = abortAfter(timeout);
        try {
          out.write(bytes, offset + length - remaining, Math.min(BUFFER_BYTES, remaining));
        } catch (IOException e) {
          networkFailed = true;
          throw e;
        } finally {
          stopTimer();
        }
      }
    }

    void stopTimer() {
      timer.cancel(false);
    }
  }
}
