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
