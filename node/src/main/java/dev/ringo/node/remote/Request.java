package dev.ringo.node.remote;

import dev.ringo.format.Metadata;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.http.exchange.Call;
import dev.ringo.httpclient.GatewayRequest;
import dev.ringo.httpclient.GatewayResponse;
import dev.ringo.httpclient.GatewayTransport;
import dev.ringo.httpclient.ReadException;
import dev.ringo.httpclient.RequestBody;
import dev.ringo.httpclient.TransportException;
import dev.ringo.httpclient.TransportException.Kind;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.failure.ExitCode;
import java.io.BufferedReader;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;

/**
 * One request of a command, sent with the Java client's {@link GatewayTransport}. Translates
 * network failures and error responses into {@link CommandFailure}s.
 */
public final class Request {

  /** Exceeds the maximum timeout that a gateway accepts. */
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(70);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_ERROR_BYTES = 4096;
  private static final int UPLOAD_BUFFER_BYTES = 1 << 16;

  /** A command warns once, however many requests it sends. */
  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private final GatewayTransport transport;
  private final URI base;
  private final boolean isForS3;
  private GatewayRequest request;
  private Duration idleTimeout = IDLE_TIMEOUT;
  private Runnable onBroken = () -> {};
  private Optional<GatewayResponse> response = Optional.empty();
  private LongConsumer onUpload = bytes -> {};
  private LongConsumer onDownload = bytes -> {};
  private boolean sent;
  private boolean unreachable;
  private boolean outcomeUnknown;

  Request(GatewayTransport transport, String method, URI base, String path) {
    this.transport = transport;
    this.base = base;
    isForS3 = path.startsWith(Call.S3 + "/");
    request = GatewayRequest.of(method, path);
  }

  /** Creates a transport that trusts the given CAs, or else those of the JDK. */
  static GatewayTransport transport(Optional<SSLContext> trust) {
    return new GatewayTransport(trust, CONNECT_TIMEOUT);
  }

  public Request with(String header, String value) {
    try {
      request = request.withHeader(header, value);
      return this;
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(e.getMessage());
    }
  }

  /** Sets the header without which a gateway refuses a command, as a web page could send it. */
  public Request asCommand(String name) {
    return with("Ringo-Command", name);
  }

  /** Sets the metadata of the value that the request puts. */
  public Request with(Metadata metadata) {
    return metadata.equals(Metadata.NONE)
        ? this
        : with("Ringo-Metadata", MetadataCodec.toBase64(metadata));
  }

  /** Sets a function that receives the number of bytes in each sent part of a file or stream. */
  public Request onUpload(LongConsumer meter) {
    onUpload = meter;
    return this;
  }

  /** Sets a function that receives the number of bytes in each block read from the response. */
  public Request onDownload(LongConsumer meter) {
    onDownload = meter;
    return this;
  }

  /** Sets a function to call when the connection fails. */
  Request onConnectionFailure(Runnable report) {
    onBroken = report;
    return this;
  }

  /** Sets the maximum time without progress. */
  public Request within(Duration timeout) {
    idleTimeout = timeout;
    return this;
  }

  public Request send(byte[] body) {
    return send(body.length, out -> out.write(body));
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
      return send(length, out -> upload(body, out));
    } catch (IOException e) {
      throw explain(e);
    }
  }

  /** Sends a body and waits for the response headers. The length is -1 if it is unknown. */
  public Request send(long length, RequestBody.Writer body) {
    sent = true;
    try {
      GatewayResponse received =
          transport.send(base, request.withBody(new RequestBody(length, body)), idleTimeout);
      if (!isForS3 && received.header("x-amz-request-id").isPresent()) {
        received.close();
        throw CommandFailure.usage(
            base + " is an S3 port: commands need a node's HTTP port, which is 15000 by default");
      }
      response = Optional.of(received);
      outcomeUnknown = received.header("Ringo-Result").orElse("").equals("unknown");
      return this;
    } catch (IOException e) {
      throw explain(e);
    }
  }

  private void upload(InputStream body, OutputStream out) throws IOException {
    byte[] buffer = new byte[UPLOAD_BUFFER_BYTES];
    for (int read = body.read(buffer); read >= 0; read = body.read(buffer)) {
      out.write(buffer, 0, read);
      onUpload.accept(read);
    }
  }

  /** Returns the response, after sending the request without a body if it has not been sent. */
  private GatewayResponse response() {
    if (!sent) {
      send(new byte[0]);
    }
    return response.orElseThrow(() -> new IllegalStateException(request + " has already failed"));
  }

  /** Sets a key of a table. An unknown outcome is a temporary failure, as a retry is safe. */
  public String set(UnaryOperator<Request> send) {
    try {
      return send.apply(with("Content-Type", "application/octet-stream")).text();
    } catch (CommandFailure e) {
      throw isUnknown() ? CommandFailure.temporary(e.getMessage()) : e;
    }
  }

  /** Like {@link #set}, with a condition. Returns whether the condition held. */
  public boolean setIf(String header, String condition, byte[] value) {
    return with(header, condition).trySet(it -> it.send(value));
  }

  /** Like {@link #set}, and returns whether the condition of the request held. */
  public boolean trySet(UnaryOperator<Request> send) {
    return CommandFailure.emptyIf(
            failure -> failure.exitCode() == ExitCode.CONFLICT, () -> set(send))
        .isPresent();
  }

  /** Sets the version that a table's key must have; 0 for no value. */
  public Request ifVersion(long version) {
    return version == 0 ? with("If-None-Match", "*") : with("If-Match", "\"" + version + "\"");
  }

  /** Returns the version of a table's key in the response to a write; 0 for no value. */
  public long version() {
    return response().header("ETag").map(tag -> Long.valueOf(tag.replaceAll("\\D", ""))).orElse(0L);
  }

  /**
   * Fails if the gateway has ignored the time to live of a successful put, as one of 0.3.0 does.
   */
  public void requireTermsApplied() {
    if (header("Ringo-Terms") == null) {
      throw CommandFailure.failed(
          "the key was set, but will not expire: that needs release 0.4.0 on all nodes, and %s runs an older one"
              .formatted(base));
    }
  }

  /** Returns the body of a successful response. */
  public InputStream body() {
    if (response().status() / 100 != 2) {
      throw refused();
    }
    if (header("Ringo-Stale") != null && !HAS_WARNED.getAndSet(true)) {
      System.err.println(
          "warning: the node cannot reach a majority, so this may be incomplete or out of date");
    }
    return new Body(response());
  }

  /** A response body whose read errors are {@link CommandFailure}s. */
  private final class Body extends FilterInputStream {

    Body(InputStream from) {
      super(from);
    }

    @Override
    public int read() {
      try {
        return in.read();
      } catch (IOException e) {
        throw explain(e);
      }
    }

    @Override
    public int read(byte[] to, int offset, int length) {
      try {
        int read = in.read(to, offset, length);
        onDownload.accept(Math.max(0, read));
        return read;
      } catch (IOException e) {
        throw explain(e);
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

  /** Returns the results of a batch, which has an error status if it has stored nothing. */
  public BufferedReader batchResults() {
    return "application/x-ndjson".equals(header("Content-Type"))
        ? new BufferedReader(new InputStreamReader(new Body(response()), StandardCharsets.UTF_8))
        : lines();
  }

  /** Reads the response as a record. See {@link Reply#as}. */
  public <T> T as(Class<T> type) {
    return Reply.as(text(), type);
  }

  /** Like {@link #as}, and keeps the JSON. */
  public <T> Answer<T> answer(Class<T> type) {
    return Answer.of(text(), type);
  }

  /** Like {@link #rows}, and keeps the JSON of each. */
  public <T> List<Answer<T>> answers(Class<T> type) {
    return Reply.elements(text()).stream().map(it -> Answer.of(it, type)).toList();
  }

  /** Like {@link #list(String, Class, LineReader)}, and keeps the JSON of each line. */
  public <T> String answers(String label, Class<T> type, Answer.Reader<T> each) throws IOException {
    return jsonLines(label, line -> each.read(Answer.of(line, type)));
  }

  public <T> List<Answer<T>> answers(String label, Class<T> type) {
    List<Answer<T>> lines = new ArrayList<>();
    try {
      answers(label, type, lines::add);
    } catch (IOException e) {
      throw explain(e);
    }
    return lines;
  }

  /** Reads a JSON array of records. */
  public <T> List<T> rows(Class<T[]> type) {
    return List.of(as(type));
  }

  @FunctionalInterface
  public interface LineReader<T> {
    void read(T line) throws IOException;
  }

  /**
   * Reads a list of JSON lines, and returns its trailer for {@link Reply#as}. Fails unless the
   * trailer marks the list as complete.
   */
  public <T> String list(String label, Class<T> type, LineReader<T> each) throws IOException {
    return jsonLines(label, line -> each.read(Reply.as(line, type)));
  }

  /** Like {@link #list(String, Class, LineReader)}, but passes the lines on unchanged. */
  public String jsonLines(String label, LineReader<String> each) throws IOException {
    try (BufferedReader lines = lines()) {
      String line = lines.readLine();
      while (line != null && Reply.as(line, Reply.End.class).end().isEmpty()) {
        each.read(line);
        line = lines.readLine();
      }
      Reply.requireEnd("list of " + label, line == null ? "" : line);
      return line;
    }
  }

  public <T> List<T> list(String label, Class<T> type) {
    return answers(label, type).stream().map(Answer::value).toList();
  }

  /** Returns a response header, or null if it is missing. */
  public String header(String name) {
    return response().header(name).orElse(null);
  }

  /** Returns a response header that has a date. */
  public Optional<Instant> time(String name) {
    return response()
        .header(name)
        .map(it -> DateTimeFormatter.RFC_1123_DATE_TIME.parse(it, Instant::from));
  }

  /** Whether the status is not 404. Discards the body of a 404 response. */
  public boolean isFound() {
    boolean found = response().status() != 404;
    if (!found) {
      response().close();
    }
    return found;
  }

  /** Whether the request failed because nothing listens at the gateway's address. */
  public boolean isRefused() {
    return unreachable;
  }

  /** Whether the request may have taken effect although it failed. */
  public boolean isUnknown() {
    return outcomeUnknown;
  }

  private CommandFailure refused() {
    int status = response().status();
    String text;
    try (InputStream body = response()) {
      text = new String(body.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      return explain(e);
    }
    if (status / 100 == 3 && header("Location") != null) {
      return CommandFailure.failed(
          "%s redirects to %s; pass that gateway with --url".formatted(base, header("Location")));
    }
    String result = String.valueOf(header("Ringo-Result"));
    String code = result.startsWith(Reply.NO_SUCH) ? result : Reply.code(text);
    String detail = Reply.message(text);
    String message = detail.isEmpty() ? "the gateway answered with status " + status : detail;
    return Reply.failure(code, message, status == 408 || status == 503);
  }

  /** Records an I/O error, and returns the failure to report. */
  private CommandFailure explain(IOException error) {
    if (error instanceof TransportException failure) {
      onBroken.run();
      outcomeUnknown = failure.mayHaveBeenSent();
      unreachable = failure.kind() == Kind.UNREACHABLE || failure.kind() == Kind.UNKNOWN_HOST;
      if (failure.isCertificateOutOfDate()) {
        return CommandFailure.failed(
            "the certificate of "
                + base
                + " has expired: replace it, or check this machine's clock");
      } else if (failure.isChainInvalid()) {
        return CommandFailure.failed(
            ("the certificate of %s is not trusted: pass the cluster's CA certificate,"
                    + " ca.crt, with --ca FILE or RINGO_CA")
                .formatted(base));
      }
      return describe(failure.kind(), failure.getMessage());
    }
    outcomeUnknown = true;
    if (error instanceof ReadException failure) {
      onBroken.run();
      Kind kind =
          switch (failure.failure().code()) {
            case "timeout" -> Kind.TIMEOUT;
            case "interrupted" -> Kind.INTERRUPTED;
            default -> Kind.CONNECTION_LOST;
          };
      return describe(kind, "its response was truncated");
    }
    return CommandFailure.temporary("the upload was aborted: " + CommandFailure.reason(error));
  }

  private CommandFailure describe(Kind kind, String reason) {
    String lost = "the connection to %s was lost: %s".formatted(base, reason);
    String noTls = "TLS handshake failed with %s: %s".formatted(base, reason);
    return switch (kind) {
      case UNREACHABLE ->
          CommandFailure.temporary(
              ("cannot connect to %s (%s); if this node is down, select another with --url or"
                      + " RINGO_URL; if you have no cluster yet, run 'ringo start-nodes data --nodes 3'")
                  .formatted(base, reason));
      case UNKNOWN_HOST -> CommandFailure.failed("--url " + base + ": unknown host");
      case PLAINTEXT ->
          CommandFailure.failed(base + " does not use TLS: use http:// instead of https://");
      case UNTRUSTED -> CommandFailure.failed(noTls);
      case TLS -> CommandFailure.temporary(noTls);
      case TIMEOUT -> CommandFailure.temporary(base + " did not respond in time");
      // A gateway that uses TLS closes plaintext connections without a response.
      case NO_RESPONSE ->
          CommandFailure.temporary(
              lost
                  + (base.getScheme().equals("http")
                      ? ". If the gateway uses TLS, use https://"
                      : ""));
      case CONNECTION_LOST -> CommandFailure.temporary(lost);
      case INTERRUPTED -> CommandFailure.failed("interrupted");
    };
  }
}
