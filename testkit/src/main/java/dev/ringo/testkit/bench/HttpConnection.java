package dev.ringo.testkit.bench;

import dev.ringo.testkit.harness.Access;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** A persistent HTTP/1.1 connection. The client is minimal so that it is not the bottleneck. */
final class HttpConnection implements Closeable {

  record Response(int status, byte[] body) {

    String text() {
      return new String(body, StandardCharsets.UTF_8);
    }
  }

  private static final int BUFFER = 16 * 1024;
  private static final int CONNECT_MILLIS = 5_000;
  private static final int READ_TIMEOUT_MILLIS = 70_000;

  private final Socket socket;
  private final String host;
  private final Optional<RequestSigner> signer;
  private final String commonHeaders;
  private final InputStream in;
  private final OutputStream out;
  private final StringBuilder line = new StringBuilder();
  private boolean isClosing;

  HttpConnection(URI url, Optional<Access> access, Optional<RequestSigner> signer)
      throws IOException {
    this.host = url.getAuthority();
    this.signer = signer;
    String authorization =
        access.map(client -> "Authorization: " + client.authorization() + "\r\n").orElse("");
    this.commonHeaders = " HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n" + authorization;
    this.socket =
        access.isPresent() ? access.get().trust().getSocketFactory().createSocket() : new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(READ_TIMEOUT_MILLIS);
      socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), CONNECT_MILLIS);
      this.in = new BufferedInputStream(socket.getInputStream(), BUFFER);
      this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  Response get(String path) throws IOException {
    return send("GET", path, "", new byte[0]);
  }

  Response post(String path, byte[] body) throws IOException {
    return send("POST", path, "Content-Length: " + body.length + "\r\n", body);
  }

  Response put(String path, byte[] body) throws IOException {
    return send("PUT", path, "Content-Length: " + body.length + "\r\n", body);
  }

  /** Whether the server closes the connection. */
  boolean isClosing() {
    return isClosing;
  }

  private Response send(String method, String path, String header, byte[] body) throws IOException {
    String signature = signer.map(it -> it.headers(method, host, path)).orElse("");
    String head = method + " " + path + commonHeaders + signature + header + "\r\n";
    out.write(head.getBytes(StandardCharsets.ISO_8859_1));
    out.write(body);
    out.flush();
    int status = Integer.parseInt(line().substring(9, 12));
    int length = 0;
    for (String next = line(); !next.isEmpty(); next = line()) {
      String lower = next.toLowerCase(Locale.ROOT);
      if (lower.startsWith("content-length:")) {
        length = Integer.parseInt(lower.substring(15).strip());
      } else if (lower.startsWith("transfer-encoding:")) {
        throw new IOException("the response has no Content-Length");
      } else if (lower.startsWith("connection:")) {
        isClosing = lower.contains("close");
      }
    }
    byte[] responseBody = new byte[length];
    if (in.readNBytes(responseBody, 0, length) < length) {
      throw new EOFException("the response is truncated");
    }
    return new Response(status, responseBody);
  }

  private String line() throws IOException {
    line.setLength(0);
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the connection was closed");
      }
      if (next != '\r') {
        line.append((char) next);
      }
    }
    return line.toString();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
