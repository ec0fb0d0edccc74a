package dev.ringo.testkit.bench;

import dev.ringo.testkit.harness.Access;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** A persistent connection with a minimal client for HTTP/1.1, so that the server is measured. */
final class HttpConnection implements Closeable {

  record Answer(int status, byte[] body) {

    String text() {
      return new String(body, StandardCharsets.UTF_8);
    }
  }

  private static final int BUFFER = 16 * 1024;
  private static final int CONNECT_MILLIS = 5_000;
  private static final int ANSWER_MILLIS = 70_000;

  private final Socket socket;
  private final String common;

  /** Reads each byte as one character. A stream would take a lock for each byte of a line. */
  private final BufferedReader in;

  private final OutputStream out;

  private boolean ended;

  HttpConnection(URI url, Optional<Access> access) throws IOException {
    String authorization =
        access.map(client -> "Authorization: " + client.authorization() + "\r\n").orElse("");
    this.common = " HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n" + authorization;
    this.socket =
        access.isPresent() ? access.get().trust().getSocketFactory().createSocket() : new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(ANSWER_MILLIS);
      socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), CONNECT_MILLIS);
      this.in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1), BUFFER);
      this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  Answer get(String path) throws IOException {
    return ask("GET", path, "", new byte[0]);
  }

  Answer post(String path, byte[] body) throws IOException {
    return ask("POST", path, "Content-Length: " + body.length + "\r\n", body);
  }

  /** Whether the server closes the connection. */
  boolean ended() {
    return ended;
  }

  private Answer ask(String method, String path, String header, byte[] body) throws IOException {
    String head = method + " " + path + common + header + "\r\n";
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
        throw new IOException("an answer without its length");
      } else if (lower.startsWith("connection:")) {
        ended = lower.contains("close");
      }
    }
    char[] answer = new char[length];
    for (int read = 0, more; read < length; read += more) {
      more = in.read(answer, read, length - read);
      if (more < 0) {
        throw new EOFException("the answer ended early");
      }
    }
    return new Answer(status, new String(answer).getBytes(StandardCharsets.ISO_8859_1));
  }

  private String line() throws IOException {
    String line = in.readLine();
    if (line == null) {
      throw new EOFException("the connection ended");
    }
    return line;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
