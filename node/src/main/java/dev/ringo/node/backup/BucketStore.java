package dev.ringo.node.backup;

import dev.ringo.format.Digests;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.remote.Retries;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Backups in a bucket of S3 or of a compatible service. Requests are signed (SigV4). */
final class BucketStore implements Store {

  static final String SCHEME = "s3://";

  /** SHA-256 of an empty body. */
  private static final String NOTHING =
      "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

  private static final String ALGORITHM = "AWS4-HMAC-SHA256";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final Pattern KEY = Pattern.compile("<Key>[^<]*/([^</]+)</Key>");
  private static final Pattern MORE =
      Pattern.compile("<NextContinuationToken>([^<]+)</NextContinuationToken>");
  private static final int SILENCE_MILLIS = (int) Duration.ofSeconds(60).toMillis();
  private static final Duration RENEWAL = Duration.ofSeconds(10);
  private static final int MOST_ERROR_BYTES = 1000;
  private static final String COPY = "copy";

  /** The environment, with the variables that the tools of AWS use. */
  private final Map<String, String> environment;

  private final URI endpoint;
  private final String region;
  private final String bucket;

  /** The beginning of all names in the bucket. */
  private final String prefix;

  private Optional<Path> incoming = Optional.empty();

  /** The name of the file that was opened last, and is still in the local directory. */
  private String copied = "";

  private Optional<Lease> lease = Optional.empty();

  /** Opens {@code s3://BUCKET/PREFIX} at an endpoint, by default the one of AWS. */
  BucketStore(String target, Optional<URI> endpoint, Map<String, String> environment) {
    this.environment = environment;
    this.region = environment.getOrDefault("AWS_REGION", "us-east-1");
    this.endpoint = endpoint.orElseGet(() -> URI.create("https://s3." + region + ".amazonaws.com"));
    String[] parts = target.substring(SCHEME.length()).split("/+", 2);
    this.bucket = parts[0];
    String below = parts.length < 2 ? "" : parts[1];
    this.prefix = below.isEmpty() || below.endsWith("/") ? below : below + "/";
  }

  @Override
  public void lock() throws IOException {
    lease = Optional.of(new Lease(this, RENEWAL));
  }

  @Override
  public Path incoming() throws IOException {
    if (incoming.isEmpty()) {
      incoming = Optional.of(Files.createTempDirectory("ringo-backup"));
    }
    return incoming.get();
  }

  @Override
  public void add(Path file, String name) throws IOException {
    // The file's name ends with its digest, which the service checks.
    String digest = name.substring(name.length() - NOTHING.length());
    lease.ifPresent(Lease::check);
    repeat(
        "PUT", prefix + name, Map.of(), digest, Optional.of(file), OutputStream::nullOutputStream);
  }

  @Override
  public List<String> list(String folder) throws IOException {
    List<String> names = new ArrayList<>();
    Map<String, String> query = new TreeMap<>();
    query.put("list-type", "2");
    query.put("prefix", prefix + folder + "/");
    while (true) {
      String page =
          repeat("GET", "", query, NOTHING, Optional.empty(), ByteArrayOutputStream::new)
              .toString(StandardCharsets.UTF_8);
      KEY.matcher(page).results().forEach(key -> names.add(folder + "/" + key.group(1)));
      Matcher more = MORE.matcher(page);
      if (!more.find()) {
        Collections.sort(names);
        return names;
      }
      query.put("continuation-token", more.group(1));
    }
  }

  /** Copies the file first, as a service ends connections on which nothing is read for long. */
  @Override
  public InputStream open(String name) throws IOException {
    Path copy = incoming().resolve(COPY);
    if (!copied.equals(name)) {
      copied = "";
      Files.deleteIfExists(copy);
      repeat(
          "GET",
          prefix + name,
          Map.of(),
          NOTHING,
          Optional.empty(),
          () -> Files.newOutputStream(copy));
      copied = name;
    }
    return Files.newInputStream(copy);
  }

  @Override
  public void delete(String name) throws IOException {
    lease.ifPresent(Lease::check);
    repeat(
        "DELETE",
        prefix + name,
        Map.of(),
        NOTHING,
        Optional.empty(),
        OutputStream::nullOutputStream);
  }

  /** Repeats a request until its whole answer is in an output, which is a new one each time. */
  private <T extends OutputStream> T repeat(
      String method,
      String key,
      Map<String, String> query,
      String digest,
      Optional<Path> body,
      Retries.Attempt<T, IOException> output)
      throws IOException {
    return new Retries()
        .repeat(
            () -> {
              try (T to = output.get()) {
                send(method, key, query, digest, body, to);
                return to;
              }
            });
  }

  private void send(
      String method,
      String key,
      Map<String, String> query,
      String digest,
      Optional<Path> body,
      OutputStream answer)
      throws IOException {
    String path =
        Stream.of((bucket + "/" + key).split("/"))
            .map(PercentEncoding::encode)
            .collect(Collectors.joining("/", "/", ""));
    String parameters =
        query.entrySet().stream()
            .map(one -> one.getKey() + "=" + PercentEncoding.encode(one.getValue()))
            .collect(Collectors.joining("&"));
    URI uri = endpoint.resolve(path + (parameters.isEmpty() ? "" : "?" + parameters));
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    connection.setRequestMethod(method);
    connection.setConnectTimeout(SILENCE_MILLIS);
    connection.setReadTimeout(SILENCE_MILLIS);
    sign(connection, String.join("\n", method, path, parameters), digest);
    int status;
    try {
      if (body.isPresent()) {
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(Files.size(body.get()));
        try (OutputStream out = connection.getOutputStream()) {
          Files.copy(body.get(), out);
        }
      }
      status = connection.getResponseCode();
      if (status / 100 == 2) {
        try (InputStream in = connection.getInputStream()) {
          // The JDK takes the end of a broken connection for that of the answer.
          if (in.transferTo(answer) < connection.getContentLengthLong()) {
            throw new EOFException("its answer broke off");
          }
          return;
        }
      }
    } catch (IOException e) {
      throw CommandFailure.temporary(endpoint + " does not answer: " + e);
    }
    String why = endpoint + " answered with status " + status;
    try (InputStream error = connection.getErrorStream()) {
      why +=
          error == null
              ? ""
              : ": " + new String(error.readNBytes(MOST_ERROR_BYTES), StandardCharsets.UTF_8);
    }
    if (status == HttpURLConnection.HTTP_NOT_FOUND && !key.isEmpty()) {
      throw new NoSuchFileException(key);
    }
    throw status / 100 == 5 ? CommandFailure.temporary(why) : CommandFailure.failed(why);
  }

  /** Signs a request, given as method, path and query, as AWS documents it (SigV4). */
  private void sign(HttpURLConnection connection, String request, String digest) {
    Map<String, String> headers = new TreeMap<>();
    String time = TIME.format(Instant.now());
    headers.put("host", connection.getURL().getAuthority());
    headers.put("x-amz-content-sha256", digest);
    headers.put("x-amz-date", time);
    Optional.ofNullable(environment.get("AWS_SESSION_TOKEN"))
        .ifPresent(token -> headers.put("x-amz-security-token", token));
    String names = String.join(";", headers.keySet());
    String lines =
        headers.entrySet().stream()
            .map(header -> header.getKey() + ":" + header.getValue() + "\n")
            .collect(Collectors.joining());
    String canonical = String.join("\n", request, lines, names, digest);
    String day = time.substring(0, 8);
    String scope = String.join("/", day, region, "s3", "aws4_request");
    String text = String.join("\n", ALGORITHM, time, scope, sha256(canonical));
    byte[] key = ("AWS4" + secret("AWS_SECRET_ACCESS_KEY")).getBytes(StandardCharsets.UTF_8);
    for (String part : List.of(day, region, "s3", "aws4_request", text)) {
      key = hmac(key, part);
    }
    headers.remove("host");
    headers.forEach(connection::setRequestProperty);
    connection.setRequestProperty(
        "Authorization",
        "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(
                ALGORITHM,
                secret("AWS_ACCESS_KEY_ID"),
                scope,
                names,
                HexFormat.of().formatHex(key)));
  }

  private String secret(String variable) {
    return Optional.ofNullable(environment.get(variable))
        .orElseThrow(() -> CommandFailure.usage("set " + variable + " for s3://"));
  }

  private static String sha256(String text) {
    byte[] digest = Digests.sha256().digest(text.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().formatHex(digest);
  }

  private static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() throws IOException {
    if (lease.isPresent()) {
      lease.get().close();
    }
    if (incoming.isPresent()) {
      Files.deleteIfExists(incoming.get().resolve(COPY));
      Files.deleteIfExists(incoming.get());
    }
  }
}
