package dev.ringo.node.cli.remote;

import dev.ringo.node.cli.CommandFailure;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;

/**
 * A request to a gateway, and its answer. Errors are {@link CommandFailure}s. Uses {@link
 * HttpURLConnection}, which loads in a fraction of the time of java.net.http.
 */
public final class Request {

  private static final String BROKE_OFF = "its response was truncated";

  /** Longest wait for an answer, above the longest timeout that a gateway accepts. */
  private static final Duration TIMEOUT = Duration.ofSeconds(70);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final int MOST_ERROR_BYTES = 4096;
  private static final int CHUNK_BYTES = 1 << 16;

  private final URI base;
  private final Optional<String> token;
  final HttpURLConnection connection;
  private boolean isSent;
  private Runnable onBroken = () -> {};

  Request(String method, URI base, String path, Optional<String> token) {
    this.base = base;
    this.token = token;
    try {
      connection = (HttpURLConnection) URI.create(base + path).toURL().openConnection();
      connection.setRequestMethod(method);
      connection.setDoOutput(!method.equals("GET") && !method.equals("HEAD"));
      connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
      connection.setReadTimeout((int) TIMEOUT.toMillis());
      if (connection instanceof HttpsURLConnection encrypted) {
        encrypted.setSSLSocketFactory(ClosableTlsSockets.DEFAULT);
      }
      token.ifPresent(secret -> with("Authorization", "Bearer " + secret));
    } catch (IOException e) {
      throw explain(e);
    }
  }

  public Request with(String header, String value) {
    try {
      connection.setRequestProperty(header, value);
      return this;
    } catch (IllegalArgumentException e) {
      // Its message has the value, which may be a token.
      throw CommandFailure.usage(header + " must be a single line of text");
    }
  }

  /** Trusts the certificate authorities of a factory instead of those of the JDK. */
  Request trusting(SSLSocketFactory connections) {
    if (connection instanceof HttpsURLConnection encrypted) {
      encrypted.setSSLSocketFactory(ClosableTlsSockets.of(connections));
    }
    return this;
  }

  /** Sets a function to call when the connection fails. */
  Request whenBroken(Runnable report) {
    onBroken = report;
    return this;
  }

  public Request within(Duration silence) {
    connection.setReadTimeout((int) silence.toMillis());
    return this;
  }

  public Request send(byte[] body) {
    return send(new ByteArrayInputStream(body), body.length);
  }

  public Request send(Path file) {
    if (Files.isDirectory(file)) {
      throw CommandFailure.usage(file + " is a directory: 'ringo import' puts its files");
    }
    try {
      long length = Files.size(file);
      // A pipe has the length 0 until it is read.
      return send(Files.newInputStream(file), length == 0 ? -1 : length);
    } catch (IOException e) {
      throw CommandFailure.failed(CommandFailure.reason(e));
    }
  }

  /** Sends a body. Its length is -1 if it is unknown. */
  public Request send(InputStream body, long length) {
    try (body) {
      return send(length, body::transferTo);
    } catch (IOException e) {
      throw explain(e);
    }
  }

  /** A function that writes a body while the body is sent. */
  @FunctionalInterface
  public interface Writer {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Sends a body. Its length is -1 if it is unknown. */
  public Request send(long length, Writer body) {
    isSent = true;
    // The streaming mode also keeps the JDK from resending a request.
    if (length >= 0) {
      connection.setFixedLengthStreamingMode(length);
    } else {
      connection.setChunkedStreamingMode(CHUNK_BYTES);
    }
    try {
      OutputStream to = new BufferedOutputStream(new LimitedOutput(connection), CHUNK_BYTES);
      try {
        body.writeTo(to);
        to.close();
      } catch (SocketTimeoutException e) {
        throw e;
      } catch (IOException e) {
        // A gateway may refuse a large value before all of it has arrived.
        text();
        throw e;
      } catch (RuntimeException e) {
        // The gateway would wait for the rest of the body.
        connection.disconnect();
        throw e;
      }
      return this;
    } catch (IOException e) {
      throw explain(e);
    }
  }

  /** Sets a key of a table. An unknown outcome is a temporary failure, as a retry is safe. */
  public void set(Supplier<Request> send) {
    with("Content-Type", "application/octet-stream");
    try {
      send.get().text();
    } catch (CommandFailure e) {
      throw isUnknown() ? CommandFailure.temporary(e.getMessage()) : e;
    }
  }

  public InputStream body() {
    if (connection.getDoOutput() && !isSent) {
      send(new byte[0]);
    }
    try {
      if (connection.getResponseCode() / 100 != 2) {
        throw refused();
      }
      return new Body(connection.getInputStream());
    } catch (IOException e) {
      throw explain(e);
    }
  }

  /** The body of an answer, whose read errors are {@link CommandFailure}s. */
  private final class Body extends FilterInputStream {

    /** The number of bytes that are still to come; negative if the answer does not say it. */
    private long left =
        connection.getRequestMethod().equals("HEAD") ? 0 : connection.getContentLengthLong();

    Body(InputStream from) {
      super(from);
    }

    /** Returns 0, as the JDK would copy all bytes that have arrived once more otherwise. */
    @Override
    public int available() {
      return 0;
    }

    @Override
    public int read() {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] to, int offset, int length) {
      try {
        int read = in.read(to, offset, length);
        left -= Math.max(0, read);
        if (read < 0 && left > 0) {
          // JDK 17 takes the end of a broken connection for that of the answer.
          throw new EOFException(BROKE_OFF);
        }
        return read;
      } catch (IOException e) {
        // JDK 25 reports it, with a plain IOException.
        throw explain("Premature EOF".equals(e.getMessage()) ? new EOFException(BROKE_OFF) : e);
      }
    }
  }

  public String text() {
    try (InputStream body = body()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw explain(e);
    }
  }

  public BufferedReader lines() {
    return new BufferedReader(new InputStreamReader(body(), StandardCharsets.UTF_8));
  }

  @FunctionalInterface
  public interface Line {
    void read(Map<?, ?> fields) throws IOException;
  }

  /**
   * Reads a list with a JSON object a line, and returns the last line. Fails unless this marks the
   * list as complete.
   */
  public Map<?, ?> list(String what, Line each) throws IOException {
    try (BufferedReader lines = lines()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        Map<?, ?> fields = Reply.map(line);
        if (!fields.containsKey("end")) {
          each.read(fields);
        } else {
          return Reply.requireEnd("list of " + what, line);
        }
      }
    }
    return Reply.requireEnd("list of " + what, "");
  }

  public List<Map<?, ?>> list(String what) {
    List<Map<?, ?>> lines = new ArrayList<>();
    try {
      list(what, lines::add);
    } catch (IOException e) {
      throw explain(e);
    }
    return lines;
  }

  public Map<?, ?> map() {
    return Reply.map(text());
  }

  public List<Map<?, ?>> rows() {
    return Reply.rows(text());
  }

  /** Returns a header of the answer, or null if it is missing. */
  public String header(String name) {
    return connection.getHeaderField(name);
  }

  boolean isFound() {
    try {
      return connection.getResponseCode() != HttpURLConnection.HTTP_NOT_FOUND;
    } catch (IOException e) {
      throw explain(e);
    }
  }

  /** Whether nothing listens at the gateway's address. */
  boolean isRefused() {
    try {
      connection.getResponseCode();
      return false;
    } catch (IOException e) {
      return e instanceof ConnectException
          || e instanceof NoRouteToHostException
          || e instanceof UnknownHostException;
    }
  }

  /** Whether the gateway may have carried out the request although no answer confirms that. */
  public boolean isUnknown() {
    try {
      return isSent
          && (connection.getResponseCode() < 0 || "unknown".equals(header("Ringo-Result")));
    } catch (ConnectException e) {
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  private CommandFailure refused() throws IOException {
    int status = connection.getResponseCode();
    if (status == HttpURLConnection.HTTP_UNAUTHORIZED && connection.getDoOutput()) {
      // The JDK drops the body of this reply if the request had one. A GET returns the same error.
      Request again = new Request("GET", base, "/mon/ring/leave", token);
      if (connection instanceof HttpsURLConnection encrypted) {
        again.trusting(encrypted.getSSLSocketFactory());
      }
      return again.refused();
    }
    String text;
    try (InputStream body = connection.getErrorStream()) {
      byte[] read = body == null ? new byte[0] : body.readNBytes(MOST_ERROR_BYTES);
      text = new String(read, StandardCharsets.UTF_8).strip();
    }
    String result = String.valueOf(header("Ringo-Result"));
    String code = result.startsWith(Reply.NO_SUCH) ? result : Reply.code(text);
    String words = Reply.message(text);
    String message = words.isEmpty() ? "the gateway answered with status " + status : words;
    boolean mayPass =
        status == HttpURLConnection.HTTP_CLIENT_TIMEOUT
            || status == HttpURLConnection.HTTP_UNAVAILABLE;
    return Reply.failure(code, message, mayPass);
  }

  /** Returns the failure for an error of the connection. */
  private CommandFailure explain(IOException failure) {
    onBroken.run();
    if (failure instanceof ConnectException) {
      return CommandFailure.temporary(
          ("no gateway answers at %s (%s); 'ringo start-nodes --in-memory 3' starts three nodes,"
                  + " --url names another gateway")
              .formatted(base, failure.getMessage()));
    }
    if (failure instanceof UnknownHostException) {
      return CommandFailure.failed("--url " + base + ": there is no such host");
    }
    if (failure instanceof SSLException) {
      return explainTls(failure);
    }
    return CommandFailure.temporary(
        failure instanceof SocketTimeoutException
            ? base + " did not answer in time"
            : "the connection to %s broke: %s%s"
                .formatted(
                    base,
                    failure.getMessage(),
                    isEndAtOnce(failure) ? ". Does it encrypt? Then use https://" : ""));
  }

  /** Whether the connection ended before any answer, as at a gateway that uses TLS. */
  private boolean isEndAtOnce(IOException failure) {
    return "http".equals(base.getScheme())
        && String.valueOf(failure.getMessage()).startsWith("Unexpected end of file");
  }

  /** A failure of TLS may pass, as when a node stops, unless a certificate was refused. */
  private CommandFailure explainTls(IOException failure) {
    String why = String.valueOf(failure.getMessage());
    if (why.contains("Unsupported or unrecognized SSL message")) {
      return CommandFailure.failed(base + " does not encrypt: use http:// instead of https://");
    }
    if (why.contains("PKIX path") || why.contains("another authority")) {
      return CommandFailure.failed(
          ("the certificate of %s is not trusted: name the file with the certificate authority of"
                  + " the nodes, ca.crt, with --ca FILE or RINGO_CA")
              .formatted(base));
    }
    String message = "no encrypted connection to %s: %s".formatted(base, why);
    boolean isRefused =
        Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
            .anyMatch(CertificateException.class::isInstance);
    return isRefused ? CommandFailure.failed(message) : CommandFailure.temporary(message);
  }
}
