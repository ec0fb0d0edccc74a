package dev.ringo.http.s3.signing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.checksums.DefaultChecksumAlgorithm;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/** Signs requests with the AWS SDK, as an implementation that is independent of ours. */
public record SdkSigner(String keyId, String secret, Optional<String> sessionToken) {

  public SdkSigner(String keyId, String secret) {
    this(keyId, secret, Optional.empty());
  }

  public enum Mode {
    HASHED,
    SIGNED_CHUNKS,
    SIGNED_TRAILER,
    UNSIGNED_TRAILER,
    PRESIGNED
  }

  /** A request as it is sent, with one character for each byte. */
  public record Signed(String head, String body) {
    public byte[] bytes() {
      return (head + body).getBytes(ISO_8859_1);
    }
  }

  /** Signs a request with headers of the form {@code Name: value}. A URL is valid for an hour. */
  public Signed sign(Mode mode, String method, String target, String body, String... headers) {
    return sign("s3", mode, method, target, body, headers);
  }

  /** Signs a form for STS. */
  public Signed signForSts(String form) {
    return sign("sts", Mode.HASHED, "POST", "/", form);
  }

  private Signed sign(
      String service, Mode mode, String method, String target, String body, String... headers) {
    AwsCredentialsIdentity identity =
        sessionToken
            .<AwsCredentialsIdentity>map(
                it -> AwsSessionCredentialsIdentity.create(keyId, secret, it))
            .orElse(AwsCredentialsIdentity.create(keyId, secret));
    SdkHttpRequest.Builder request =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.fromValue(method))
            .uri(URI.create("https://" + (target.startsWith("/") ? "localhost" : "") + target))
            .putHeader("Content-Length", Integer.toString(body.length()));
    Stream.of(headers)
        .map(header -> header.split(": ", 2))
        .forEach(parts -> request.appendHeader(parts[0], parts[1]));
    var signing =
        SignRequest.builder(identity)
            .request(request.build())
            .payload(ContentStreamProvider.fromByteArray(body.getBytes(ISO_8859_1)))
            .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
            .putProperty(AwsV4HttpSigner.REGION_NAME, "eu-north-1")
            .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
            .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
            .putProperty(
                AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED,
                mode != Mode.UNSIGNED_TRAILER && mode != Mode.PRESIGNED)
            .putProperty(
                AwsV4HttpSigner.CHUNK_ENCODING_ENABLED,
                mode != Mode.HASHED && mode != Mode.PRESIGNED);
    if (mode == Mode.SIGNED_TRAILER || mode == Mode.UNSIGNED_TRAILER) {
      signing.putProperty(AwsV4HttpSigner.CHECKSUM_ALGORITHM, DefaultChecksumAlgorithm.CRC32C);
    } else if (mode == Mode.PRESIGNED) {
      if (body.isEmpty()) {
        signing.request(request.removeHeader("Content-Length").build());
      }
      signing
          .putProperty(AwsV4HttpSigner.AUTH_LOCATION, AwsV4HttpSigner.AuthLocation.QUERY_STRING)
          .putProperty(AwsV4HttpSigner.EXPIRATION_DURATION, Duration.ofHours(1));
    }
    return render(AwsV4HttpSigner.create().sign(signing.build()));
  }

  private static Signed render(SignedRequest signed) {
    SdkHttpRequest request = signed.request();
    String query = request.encodedQueryParameters().map(text -> "?" + text).orElse("");
    StringBuilder head =
        new StringBuilder(request.method() + " " + request.encodedPath() + query + " HTTP/1.1\r\n");
    request.forEachHeader(
        (name, values) -> values.forEach(value -> head.append(name + ": " + value + "\r\n")));
    try (InputStream body = signed.payload().orElseThrow().newStream()) {
      return new Signed(head + "\r\n", new String(body.readAllBytes(), ISO_8859_1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
