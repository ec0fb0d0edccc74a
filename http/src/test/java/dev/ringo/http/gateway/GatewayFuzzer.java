package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * The target of Jazzer ({@code scripts/fuzz}): sends a {@link FuzzInput} to a node with tokens.
 * Fails on a 500, a logged error, a missing reply, a long error, memory that stays charged, or CPU
 * time or allocation out of proportion to the bytes. It measures all threads of the JVM.
 */
public final class GatewayFuzzer implements AutoCloseable {

  private static final String ADMIN = "s".repeat(32);
  private static final int RUNS_PER_NODE = 20_000;
  private static final int RUNS_PER_REPAIR = 200;
  private static final int RUNS_PER_LEAK_CHECK = 4_000;
  private static final Duration MAX_SILENCE = Duration.ofSeconds(70);
  private static final int MAX_ERROR_BYTES = 8 * 1024;
  private static final Pattern REPLY = Pattern.compile("HTTP/1\\.1 (\\d{3}) [\\w ]+\r\n");
  private static final Pattern ERROR_LENGTH =
      Pattern.compile("\\AHTTP/1\\.1 [45]\\d\\d (?:[^\r]*+\r\n)*?Content-Length: (\\d{1,9})\r\n");
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** CPU time in nanoseconds, and allocated bytes. */
  private record Cost(long nanos, long bytes) {
    Cost plus(long times, Cost other) {
      return new Cost(nanos + times * other.nanos, bytes + times * other.bytes);
    }

    boolean isWithin(Cost limit) {
      return nanos <= limit.nanos && bytes <= limit.bytes;
    }
  }

  private static final Cost PER_INPUT = new Cost(50_000_000, 4 << 20);
  private static final Cost PER_REPLY = new Cost(3_000_000, 200_000);
  private static final Cost PER_BYTE = new Cost(1_000, 100);

  /** Ten bytes of a batch can be a whole put. */
  private static final Cost PER_AUTHENTICATED_BYTE = new Cost(20_000, 2_000);

  private static GatewayFuzzer current;

  private final Queue<String> errors = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> errorLog = errorLog();
  private final Map<String, String> names = new HashMap<>();
  private final ExecutorService sender = Executors.newSingleThreadExecutor();
  private final FakeIssuer issuer = new FakeIssuer();
  private final Path directory;
  private final RealNode node;
  private final FuzzInput.Credentials credentials;
  private int runs;

  GatewayFuzzer() throws IOException {
    directory = Files.createTempDirectory("ringo-fuzz");
    node =
        RealNode.with(
            """
            ringo.http { s3.port = 0, tokens = on, admin-token-file = "%s" }
            ringo.http { access-log = "%s", access-log-keys = on, trusted-proxies = ["127.0.0.1"] }
            ringo.http { access-log-max-file-size = 10 MiB, access-log-max-rotated-files = 1 }
            ringo.http.heartbeat-interval = 200 ms
            ringo.http.oidc { issuers = ["%s"], console { client-id = ringo, url = "https://ringo/" } }
            """
                .formatted(
                    Files.writeString(directory.resolve("token"), ADMIN),
                    directory.resolve("log"),
                    issuer.url()));
    node.eventually(() -> assertThat(node.send("GET", "/ready", "").status()).isEqualTo(200));
    JsonNode token =
        new ObjectMapper()
            .readTree(
                admin("POST", "/mon/tokens/fuzzer?s3&admin=bucket,locked,domain,table", "").text());
    credentials =
        new FuzzInput.Credentials(
            "fuzzer", token.get("secret_access_key").asText(), token.get("token").asText());
    admin(
        "POST",
        "/mon/tokens/fuzzer?trust&audience=ringo&claim=sub&value=ada&issuer=" + issuer.url(),
        "");
    repair();
    rootLogger().addAppender(errorLog);
  }

  /** Called by Jazzer. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    if (current != null && current.runs >= RUNS_PER_NODE) {
      fuzzerTearDown();
    }
    if (current == null) {
      current = new GatewayFuzzer();
    }
    current.check(input);
    if (++current.runs % RUNS_PER_REPAIR == 0) {
      current.repair();
    }
    if (current.runs % RUNS_PER_LEAK_CHECK == 0) {
      current.awaitReleased();
    }
  }

  /** Called by Jazzer. */
  public static void fuzzerTearDown() throws IOException {
    if (current != null) {
      current.close();
      current = null;
    }
  }

  /** Creates again what inputs may have deleted. */
  void repair() {
    names.put("jwt", issuer.sign(issuer.claims()));
    admin("POST", "/mon/data/domain?create", "");
    admin("POST", "/mon/data/domain/key", "value");
    admin("POST", "/mon/table/table?create", "");
    admin("PUT", "/mon/s3/bucket", "");
    admin("PUT", "/mon/s3/locked", "", "x-amz-bucket-object-lock-enabled: true");
    admin("PUT", "/mon/s3/bucket/key", "value");
    admin("PUT", "/mon/s3/locked/key", "value")
        .header("x-amz-version-id")
        .ifPresent(id -> names.put("version", id));
    Matcher upload =
        Pattern.compile("<UploadId>(.*)</UploadId>")
            .matcher(admin("POST", "/mon/s3/bucket/parts?uploads", "").text());
    if (upload.find()) {
      names.put("upload", upload.group(1));
      admin("PUT", "/mon/s3/bucket/parts?partNumber=1&uploadId=" + upload.group(1), "part");
    }
  }

  private Reply admin(String method, String target, String body, String... headers) {
    Stream<String> own = Stream.of("Authorization: Bearer " + ADMIN, "Ringo-Command: s3");
    return node.send(
        method, target, body, Stream.concat(own, Stream.of(headers)).toArray(String[]::new));
  }

  /** Sends an input, and returns the replies. */
  String check(byte[] bytes) throws IOException {
    FuzzInput input = FuzzInput.of(bytes);
    byte[] request = input.toBytes(credentials, names);
    // Loading classes and background work do not repeat.
    for (int attempt = 1; ; attempt++) {
      Cost before = costSoFar();
      String replies = exchange(input, request);
      Cost cost = costSoFar().plus(-1, before);
      Matcher error = ERROR_LENGTH.matcher(replies);
      assertThat(replies.contains("HTTP/1.1 500 Internal")).as("500, logged %s", errors).isFalse();
      assertThat(errors.poll()).as("logged error").isNull();
      assertThat(error.find() ? Integer.parseInt(error.group(1)) : 0).isLessThan(MAX_ERROR_BYTES);
      Cost limit =
          PER_INPUT
              .plus(REPLY.matcher(replies).results().count(), PER_REPLY)
              .plus(
                  request.length + (input.hasCredentials() ? replies.length() : 0),
                  input.hasCredentials() ? PER_AUTHENTICATED_BYTE : PER_BYTE);
      if (cost.isWithin(limit)) {
        return replies;
      }
      assertThat(attempt).as("%s bytes: %s exceeds %s", request.length, cost, limit).isLessThan(5);
    }
  }

  private static Cost costSoFar() {
    long own = Thread.currentThread().getId();
    long[] ids = LongStream.of(THREADS.getAllThreadIds()).filter(id -> id != own).toArray();
    return new Cost(
        LongStream.of(THREADS.getThreadCpuTime(ids)).sum(),
        LongStream.of(THREADS.getThreadAllocatedBytes(ids)).sum());
  }

  /** Reads until the node closes the connection, or an endless reply pauses. */
  private String exchange(FuzzInput input, byte[] request) throws IOException {
    ByteArrayOutputStream replies = new ByteArrayOutputStream();
    try (Socket socket = new Socket()) {
      socket.connect(input.has("s3") ? node.s3Address() : node.address());
      socket.setTcpNoDelay(true);
      socket.setSoLinger(true, 0);
      socket.setSoTimeout(50);
      sender.execute(() -> send(socket, request, input.has("pieces")));
      byte[] buffer = new byte[16 * 1024];
      long deadline = System.nanoTime() + MAX_SILENCE.toNanos();
      for (int count = 0; count >= 0; ) {
        try {
          count = socket.getInputStream().read(buffer);
          replies.write(buffer, 0, Math.max(count, 0));
        } catch (SocketTimeoutException e) {
          String text = replies.toString(ISO_8859_1);
          if (text.contains("Transfer-Encoding: chunked") || text.contains("Connection: close")) {
            break;
          }
          assertThat(deadline - System.nanoTime()).as("no end after %.1000s", text).isPositive();
        }
      }
    } catch (SocketException e) {
      // The node resets a connection whose input it has not read.
    }
    return replies.toString(ISO_8859_1);
  }

  private static void send(Socket socket, byte[] request, boolean inPieces) {
    try {
      OutputStream out = socket.getOutputStream();
      int sent = 0;
      for (int size = 1; inPieces && size < 40 && sent + size < request.length; sent += size++) {
        out.write(request, sent, size);
      }
      out.write(request, sent, request.length - sent);
      socket.shutdownOutput();
    } catch (IOException e) {
      // The node has refused the rest.
    }
  }

  void awaitReleased() {
    node.eventually(
        () -> {
          assertThat(node.connections().count()).as("connections").isZero();
          assertThat(node.connections().bufferedBytes()).as("buffers").isZero();
          assertThat(node.budgets.uploads().used()).as("uploads").isZero();
          assertThat(node.budgets.replies().used()).as("replies").isZero();
          assertThat(node.budgets.watches().used()).as("watches").isZero();
        });
  }

  private AppenderBase<ILoggingEvent> errorLog() {
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getLevel() == Level.ERROR) {
              errors.add(
                  event.getFormattedMessage()
                      + ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
          }
        };
    appender.start();
    return appender;
  }

  private static Logger rootLogger() {
    return (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  }

  @Override
  public void close() throws IOException {
    rootLogger().detachAppender(errorLog);
    sender.shutdown();
    node.close();
    issuer.close();
    try (Stream<Path> files = Files.list(directory)) {
      files.forEach(GatewayFuzzer::delete);
    }
    delete(directory);
  }

  private static void delete(Path path) {
    try {
      Files.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
