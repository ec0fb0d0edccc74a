package dev.ringo.testkit.torture;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A request on its own connection, and its outcome. */
final class Exchange {

  static final String CLOSED = "closed";
  static final String LEFT = "left";

  private static final int TIMEOUT_MILLIS = 20_000;
  private static final int MAX_REPLY_BYTES = 256 * 1024;
  private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(50);

  /** The status of a reply, or {@link #CLOSED} or {@link #LEFT}, and the received body. */
  record Outcome(String status, String body) {

    /** Returns the reason if the reply is not allowed for a request. */
    Optional<String> fault(Malformed request) {
      boolean isRight =
          switch (request.allowed()) {
            case REFUSAL -> isRefusal();
            case BROKEN_BATCH ->
                isRefusal() || (status.equals("200") && !body.contains("{\"end\":true"));
            case ANSWER -> isRefusal() || status.matches("[23]..");
          };
      return isRight
          ? Optional.empty()
          : Optional.of(status + " to " + request + " -> " + body.lines().findFirst().orElse(""));
    }

    private boolean isRefusal() {
      return status.equals(CLOSED) || status.equals(LEFT) || status.matches("4..");
    }
  }

  private final InetSocketAddress gateway;

  Exchange(InetSocketAddress gateway) {
    this.gateway = gateway;
  }

  Outcome send(Malformed request) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(gateway, TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      boolean isTaken = write(socket, request);
      switch (request.ending()) {
        case LEAVE -> {
          return new Outcome(LEFT, "");
        }
        case RESET -> {
          socket.setSoLinger(true, 0);
          return new Outcome(LEFT, "");
        }
        case HALF_CLOSE -> {
          if (isTaken) {
            socket.shutdownOutput();
          }
        }
        case STAY -> {}
      }
      return read(socket.getInputStream());
    }
  }

  /** Whether the whole request was sent. A reply may come earlier and end the connection. */
  private static boolean write(Socket socket, Malformed request) {
    try {
      OutputStream out = socket.getOutputStream();
      for (int i = 0; i < request.pieces().size(); i++) {
        if (i > 0) {
          LockSupport.parkNanos(PAUSE);
        }
        out.write(request.pieces().get(i));
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static Outcome read(InputStream socket) {
    InputStream in = new BufferedInputStream(socket);
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    String status = CLOSED;
    try {
      String line = line(in);
      status = line.startsWith("HTTP/1.") ? line.split(" ", 3)[1] : "not HTTP: " + line;
      int length = 0;
      boolean isChunked = false;
      for (String header = line(in); !header.isEmpty(); header = line(in)) {
        String lower = header.toLowerCase(Locale.ROOT);
        if (lower.startsWith("content-length:")) {
          length = Integer.parseInt(lower.substring(15).strip());
        }
        isChunked |= lower.equals("transfer-encoding: chunked");
      }
      if (!isChunked) {
        body.write(in.readNBytes(Math.min(length, MAX_REPLY_BYTES)));
      }
      while (isChunked && body.size() < MAX_REPLY_BYTES) {
        int size = Integer.parseInt(line(in), 16);
        body.write(in.readNBytes(size));
        line(in);
        isChunked = size > 0;
      }
    } catch (SocketTimeoutException e) {
      status = "no end of the reply in " + TIMEOUT_MILLIS + " ms, after " + status;
    } catch (IOException e) {
      // The connection was closed, before the reply or in the middle of it.
    }
    return new Outcome(status, body.toString(StandardCharsets.ISO_8859_1));
  }

  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new IOException("the connection ended");
      }
      if (next != '\r') {
        line.write(next);
      }
    }
    return line.toString(StandardCharsets.ISO_8859_1);
  }
}
