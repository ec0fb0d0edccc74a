package dev.ringo.http.s3.signing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.util.ByteString;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Malformed form policies and V2 signatures get a client's error. */
final class WebSignaturesTest {

  @Test
  void formPolicies() {
    Mutations.fuzz(
        "{'expiration':'2999-01-01T00:00:00Z','conditions':[{'bucket':'b'},['starts-with','$key','k'],['content-length-range',0,9]]}"
            .replace('\'', '"'),
        json -> {
          FormPolicy policy =
              new FormPolicy(
                  Map.of(
                      "bucket",
                      "b",
                      "key",
                      "k",
                      "policy",
                      Base64.getEncoder().encodeToString(json.getBytes(UTF_8))));
          policy.checkTime(Instant.EPOCH);
          assertThat(policy.check().min()).isNotNegative();
          assertThat(json).contains("bucket", "key");
        });
  }

  private static FormPolicy.Lengths lengths(String range) {
    String json = "{\"conditions\":[[\"content-length-range\"," + range + "]]}";
    return new FormPolicy(
            Map.of("policy", Base64.getEncoder().encodeToString(json.getBytes(UTF_8))))
        .check();
  }

  @Test
  void aLengthRangeTakesAnyNumberAndIsNeverWidened() {
    assertThat(lengths("0.0,1.048576E7")).isEqualTo(new FormPolicy.Lengths(0, 10 << 20));
    assertThat(lengths("0.1,9.9")).isEqualTo(new FormPolicy.Lengths(1, 9));
    for (String huge : List.of("9223372036854775807", "18446744073709551616", "1e999")) {
      assertThat(lengths("\"1\"," + huge)).isEqualTo(new FormPolicy.Lengths(1, Long.MAX_VALUE));
    }
    for (String wrong : List.of("-1", "true", "null", "\"\"", "\"NaN\"", "[]")) {
      assertThatThrownBy(() -> lengths(wrong + ",9")).hasMessageContaining("non-negative");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Tue, 01 Jan 2030 12:00:00 GMT",
        "Tue, 01 Jan 2030 12:00:00 UTC",
        "Tue, 1 Jan 2030 13:00:00 +0100",
        "20300101T120000Z",
        "2030-01-01T12:00:00.000Z"
      })
  void version2TakesTheDatesThatClientsSend(String date) {
    Instant noon = Instant.parse("2030-01-01T12:00:00Z");
    for (String header : List.of("Date", "X-Amz-Date")) {
      String head =
          "GET / HTTP/1.1\r\nAuthorization: AWS a:b\r\n" + header + ": " + date + "\r\n\r\n";
      Signature signature = Signature.in(RequestHead.parse(head), List.of()).orElseThrow();
      signature.checkTime(noon);
      assertThatThrownBy(() -> signature.checkTime(noon.plusSeconds(901)))
          .hasMessageContaining("15 minutes");
    }
  }

  @Test
  void presignedUrls() {
    Mutations.fuzz(
        "b/k?AWSAccessKeyId=a&Expires=5&Signature=c%3D&versionId=1&x-amz-acl=private",
        target ->
            Signature.in(RequestHead.parse("GET /" + target + " HTTP/1.1\r\n\r\n"), List.of())
                .ifPresent(
                    it -> {
                      it.checkTime(Instant.EPOCH);
                      assertThat(it.isMadeWith("secret")).isFalse();
                    }));
  }

  @Test
  void aFormIsParsedAlikeHoweverItArrivesAndNothingPilesUp() {
    ByteString form =
        ByteString.fromString(
            "--b\r\nContent-Disposition: form-data; filename=\"a; name=x\"; name=file\r\n\r\n\r\n--a\r\n\r\n--b--");
    for (int size = 1; size <= form.size(); size++) {
      FormParser parser = new FormParser("multipart/form-data; boundary=b");
      StringBuilder seen = new StringBuilder();
      for (int from = 0; from < form.size(); from += size) {
        parser
            .parse(form.slice(from, from + size))
            .forEach(
                it ->
                    seen.append(
                        it.start()
                            .map(part -> part.name() + "|" + part.fileName())
                            .orElse(it.bytes().utf8String())));
      }
      parser.finish();
      assertThat(seen).hasToString("file|a; name=x\r\n--a\r\n--|");
    }
    assertThatThrownBy(
            () ->
                new FormParser(";boundary=b")
                    .parse(ByteString.fromString("--b" + "\r\nA: b".repeat(1000))))
        .hasMessageContaining("exceed");
  }
}
