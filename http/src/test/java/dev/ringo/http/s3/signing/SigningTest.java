package dev.ringo.http.s3.signing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.util.ByteString;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.signing.SdkSigner.Mode;
import dev.ringo.http.s3.signing.SdkSigner.Signed;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests of the AWS SDK's signer, intact and fuzzed. */
final class SigningTest {

  private static final SdkSigner SIGNER = new SdkSigner("key", "secret");
  private static final String BODY = "hello\r\n0\r\n\r\nworld";
  private static final String NOISE = "0123456789abcfABF%/;:=&?+,-. \t\r\né";

  private final Random random = new Random(58);

  private static S3Request authenticate(String text) {
    RequestHead head = RequestHead.parse(text);
    SignatureV4 signature = SignatureV4.of(head);
    signature.checkTime(Instant.now());
    if (!signature.isMadeWith(SIGNER.secret())) {
      throw S3Error.SIGNATURE_DOES_NOT_MATCH.exception("");
    }
    return head.toRequest(List.of("localhost", "s3.localhost"), Caller.UNRESTRICTED, null);
  }

  /** Verifies a body that arrives in pieces of random sizes. */
  private String receive(String text, String body) {
    RequestHead head = RequestHead.parse(text);
    BodyVerifier verifier =
        new BodyVerifier(
            head.effectiveHeaders(),
            Optional.empty(),
            () -> Optional.of(SignatureV4.of(head).chain(SIGNER.secret())));
    ByteArrayOutputStream decoded = new ByteArrayOutputStream();
    ByteString rest = ByteString.fromString(body, ISO_8859_1);
    while (!rest.isEmpty()) {
      int size = 1 + random.nextInt(100);
      decoded.writeBytes(verifier.decode(rest.take(size)).toArray());
      rest = rest.drop(size);
    }
    verifier.verify(new Uploads.Upload(decoded.toByteArray(), Optional.empty()));
    return decoded.toString(ISO_8859_1);
  }

  private String mutate(String text) {
    int at = random.nextInt(text.length());
    char noise = NOISE.charAt(random.nextInt(NOISE.length()));
    return text.substring(0, at)
        + switch (random.nextInt(4)) {
          case 0 -> noise + text.substring(at);
          case 1 -> noise + text.substring(at + 1);
          case 2 -> text.substring(random.nextInt(text.length()));
          default -> "";
        };
  }

  private static void assertFails(S3Error error, Runnable step) {
    assertThatThrownBy(step::run)
        .isInstanceOfSatisfying(S3Exception.class, e -> assertThat(e.error()).isEqualTo(error));
  }

  @ParameterizedTest
  @EnumSource
  void keysAndBodiesArriveUnchanged(Mode mode) {
    for (String body : List.of("", BODY, BODY.repeat(20_000))) {
      String key = "/a//../b +%~*é😀/";
      Signed signed =
          SIGNER.sign(
              mode,
              "PUT",
              "/b/" + PercentEncoding.encode(key).replace("%2F", "/") + "?a-b=.&a=%20%2B&c",
              body,
              "x-amz-meta-a: 1   2",
              "x-amz-meta-a: 3");
      S3Request request = authenticate(signed.head());
      assertThat(request.key()).isEqualTo(key);
      assertThat(request.parameters()).isEqualTo(Map.of("a-b", ".", "a", " +", "c", ""));
      assertThat(request.headers())
          .containsEntry("x-amz-meta-a", "1   2,3")
          .doesNotContainKey("content-encoding");
      assertThat(authenticate(signed.head().replaceFirst("~", "%7e")).key()).isEqualTo(key);
      assertThat(receive(signed.head(), signed.body())).isEqualTo(body);
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "PRESIGNED")
  @Tag("system")
  void aFuzzedBodyIsRefusedOrMeansTheSame(Mode mode) {
    Signed signed = SIGNER.sign(mode, "PUT", "/b/k", BODY);
    int refused = 0;
    for (int i = 0; i < 2000; i++) {
      String body = mutate(signed.body());
      try {
        assertThat(receive(signed.head(), body)).as("%s", body).isEqualTo(BODY);
      } catch (S3Exception e) {
        refused++;
      }
    }
    assertThat(refused).isBetween(1800, 1999);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("system")
  void aFuzzedHeadIsRefusedOrMeansTheSame(Mode mode) {
    Signed signed = SIGNER.sign(mode, "PUT", "/b/k%20?versionId=1", BODY, "x-amz-meta-a: b");
    S3Request original = authenticate(signed.head());
    // Framing has validated everything but the target and the values.
    List<MatchResult> fields =
        Pattern.compile("(?<=^PUT )\\S+|(?<=: ).+").matcher(signed.head()).results().toList();
    int refused = 0;
    for (int i = 0; i < 2000; i++) {
      var field = fields.get(random.nextInt(fields.size()));
      String head =
          new StringBuilder(signed.head())
              .replace(field.start(), field.end(), mutate(field.group()).replaceAll("[\r\n]", "x"))
              .toString();
      try {
        // With tokens off, the claims about a body are read whatever the signature is.
        receive(head, signed.body());
        assertThat(authenticate(head)).as("%s", head).isEqualTo(original);
      } catch (S3Exception e) {
        refused++;
      }
    }
    assertThat(refused).isBetween(1500, 1999);
  }

  @Test
  void everySignatureInABodyIsVerified() {
    Signed signed = SIGNER.sign(Mode.SIGNED_TRAILER, "PUT", "/b/k", BODY);
    assertThat(Pattern.compile("\\p{XDigit}{64}").matcher(signed.body()).results())
        .hasSize(3)
        .allSatisfy(
            signature ->
                assertFails(
                    S3Error.SIGNATURE_DOES_NOT_MATCH,
                    () ->
                        receive(
                            signed.head(),
                            signed.body().replace(signature.group(), "0".repeat(64)))));
  }

  @ParameterizedTest
  @CsvSource({
    "Content-MD5: 1B2M2Y8AsgTpgAmY7PhCfg==, BAD_DIGEST",
    "Content-MD5: AAAA, INVALID_DIGEST",
    "x-amz-checksum-crc64nvme: AAAAAAAAAAA=, BAD_DIGEST",
    "x-amz-decoded-content-length: 1, INCOMPLETE_BODY",
    "x-amz-decoded-content-length: 99, INCOMPLETE_BODY",
    "x-amz-trailer: x-amz-checksum-crc32, INVALID_REQUEST",
    "x-amz-sdk-checksum-algorithm: MD4, NOT_IMPLEMENTED"
  })
  void aWrongClaimIsRefused(String header, S3Error error) {
    assertFails(error, () -> receive("PUT /b/k HTTP/1.1\r\n" + header + "\r\n\r\n", BODY));
  }

  @Test
  void aPresignedUrlCannotBeExtended() {
    String head = SIGNER.sign(Mode.PRESIGNED, "PUT", "/b/k", "").head();
    assertFails(
        S3Error.ACCESS_DENIED,
        () -> authenticate(head.replaceFirst("\r\n", "\r\nx-amz-copy-source: b/secret\r\n")));
    assertFails(
        S3Error.SIGNATURE_DOES_NOT_MATCH,
        () -> authenticate(head.replace("?", "?x-amz-copy-source=b/secret&")));
    assertFails(
        S3Error.SIGNATURE_DOES_NOT_MATCH, () -> authenticate(head.replace("PUT", "DELETE")));
    assertFails(
        S3Error.AUTHORIZATION_QUERY_PARAMETERS_ERROR,
        () -> authenticate(head.replace("SignedHeaders=", "SignedHeaders=host%3B")));
  }

  @ParameterizedTest
  @CsvSource({
    "PRESIGNED, 50, 61, ACCESS_DENIED",
    "PRESIGNED, -10, -20, ACCESS_DENIED",
    "HASHED, 10, 16, REQUEST_TIME_TOO_SKEWED",
    "HASHED, -10, -20, REQUEST_TIME_TOO_SKEWED"
  })
  void aSignatureIsValidForALimitedTime(
      Mode mode, long validMinutes, long invalidMinutes, S3Error error) {
    SignatureV4 signature =
        SignatureV4.of(RequestHead.parse(SIGNER.sign(mode, "GET", "/b/k", "").head()));
    signature.checkTime(Instant.now().plusSeconds(60 * validMinutes));
    assertFails(error, () -> signature.checkTime(Instant.now().plusSeconds(60 * invalidMinutes)));
  }

  @ParameterizedTest
  @CsvSource({
    "a.b.localhost:9000/c/d, a.b, c/d",
    "a.s3.localhost/c, a, c",
    "s3.localhost/c/d, c, d",
    "[::1]:9000/c/, c, ''",
    "notlocalhost/c//, c, /"
  })
  void theBucketIsInTheHostOrInThePath(String url, String bucket, String key) {
    S3Request request = authenticate(SIGNER.sign(Mode.HASHED, "GET", url, "").head());
    assertThat(List.of(request.bucket(), request.key())).containsExactly(bucket, key);
  }
}
