package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.reply.ReplyJson;
import dev.ringo.http.reply.RollbackReply;
import dev.ringo.http.reply.RollbackReply.Action;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Rollbacks of buckets on a running node. */
@Tag("system")
@ResourceLock(RealNode.SHARED)
final class RollbackTest {

  private final RealNode node = RealNode.shared();

  static String versioning(String status) {
    return "<VersioningConfiguration><Status>" + status + "</Status></VersioningConfiguration>";
  }

  /** Returns the current epoch second, once it has passed. */
  static long endSecond(RealNode node) {
    long second = Instant.now().getEpochSecond();
    node.eventually(() -> assertThat(Instant.now().getEpochSecond()).isGreaterThan(second));
    return second;
  }

  private Reply send(String method, String target, String body, String... headers) {
    String[] all =
        Stream.concat(Stream.of("Ringo-Command: s3"), Stream.of(headers)).toArray(String[]::new);
    return node.send(method, "/mon/s3/" + target, body, all);
  }

  private Reply s3(String method, String target, String body, String... headers) {
    Reply reply = send(method, target, body, headers);
    assertThat(reply.status()).as(reply::text).isBetween(200, 299);
    return reply;
  }

  private void createVersioned(String bucket) {
    s3("PUT", bucket, "");
    s3("PUT", bucket + "?versioning", versioning("Enabled"));
  }

  private String put(String object, String content, String... headers) {
    return s3("PUT", object, content, headers).header("x-amz-version-id").orElse("null");
  }

  private RollbackReply page(String method, String target, Optional<String> token)
      throws IOException {
    String next = token.map(it -> "&continuation-token=" + it).orElse("");
    return ReplyJson.read(s3(method, target + next, "").text(), RollbackReply.class);
  }

  private Map<String, Action> rollBack(String method, String target, Optional<String> from)
      throws IOException {
    Map<String, Action> actions = new TreeMap<>();
    Optional<String> token = from;
    do {
      RollbackReply page = page(method, target, token);
      page.keys().forEach(it -> assertThat(actions.put(it.key(), it.action())).isNull());
      token = page.next();
    } while (token.isPresent());
    return actions;
  }

  private Map<String, Action> rollBack(String method, String target) throws IOException {
    return rollBack(method, target, Optional.empty());
  }

  @Test
  void deletedAndOverwrittenObjectsComeBackOnceDespiteAnInterruption() throws IOException {
    createVersioned("undo-many");
    IntStream.range(0, 810).parallel().forEach(i -> put("undo-many/" + i, "then " + i));
    String rollback = "undo-many?rollback&to=" + endSecond(node);
    IntStream.range(0, 500).parallel().forEach(i -> s3("DELETE", "undo-many/" + i, ""));
    IntStream.range(500, 800).parallel().forEach(i -> put("undo-many/" + i, "accident"));

    assertThat(rollBack("GET", rollback).values()).hasSize(800).containsOnly(Action.RESTORE);
    assertThat(send("GET", "undo-many/0", "").status()).isEqualTo(404);

    RollbackReply first = page("POST", rollback, Optional.empty());
    put("undo-many/799", "meanwhile");
    assertThat(rollBack("GET", rollback, first.next())).containsEntry("799", Action.FAILED);
    assertThat(rollBack("POST", rollback).values())
        .hasSize(800 - first.keys().size())
        .containsOnly(Action.RESTORE);
    IntStream.range(0, 810)
        .parallel()
        .forEach(i -> assertThat(s3("GET", "undo-many/" + i, "").text()).isEqualTo("then " + i));
    assertThat(rollBack("POST", rollback)).isEmpty();
  }

  @Test
  void eachKeyOfThePrefixGetsItsContentHeadersAndTagsOfThatTime() throws IOException {
    String odd = "in/a b+%\n&é";
    s3("PUT", "undo-all", "");
    put("undo-all/in/null", "then");
    s3("PUT", "undo-all?versioning", versioning("Enabled"));
    put("undo-all/in/meta?content-type=text/x", "same", "x-amz-meta-a: 1");
    put("undo-all/in/tags", "same", "x-amz-tagging: a=1");
    put("undo-all/in/deleted", "old");
    s3("DELETE", "undo-all/in/deleted", "");
    put("undo-all/in/unmarked", "old");
    String marker =
        s3("DELETE", "undo-all/in/unmarked", "").header("x-amz-version-id").orElseThrow();
    String rollback = "undo-all?rollback&prefix=in/&to=" + Instant.ofEpochSecond(endSecond(node));
    for (String key : new String[] {"in/null", "in/meta", "in/deleted", odd, "out"}) {
      put("undo-all/" + PercentEncoding.encode(key), "same");
    }
    put("undo-all/in/imported", "late", "x-amz-ringo-modified: 1000");
    s3("DELETE", "undo-all/in/tags?tagging", "");
    s3("DELETE", "undo-all/in/unmarked?versionId=" + marker, "");

    assertThat(rollBack("POST", rollback))
        .isEqualTo(
            Map.of(
                "in/null",
                Action.RESTORE,
                "in/meta",
                Action.RESTORE,
                "in/tags",
                Action.RESTORE,
                "in/deleted",
                Action.DELETE,
                "in/unmarked",
                Action.DELETE,
                "in/imported",
                Action.DELETE,
                odd,
                Action.DELETE));
    assertThat(s3("GET", "undo-all/in/null", "").text()).isEqualTo("then");
    assertThat(s3("GET", "undo-all/in/null?versionId=null", "").text()).isEqualTo("then");
    assertThat(s3("GET", "undo-all/in/meta", "").header("x-amz-meta-a")).contains("1");
    assertThat(s3("GET", "undo-all/in/meta", "").header("content-type")).contains("text/x");
    assertThat(s3("GET", "undo-all/in/tags?tagging", "").text()).contains("<Value>1<");
    assertThat(send("GET", "undo-all/in/deleted", "").status()).isEqualTo(404);
    assertThat(rollBack("POST", rollback)).isEmpty();
  }

  @Test
  void aKeyWhoseVersionIsGoneIsNamedAndLeftAlone() throws IOException {
    s3("PUT", "undo-lost", "");
    put("undo-lost/overwritten", "then");
    s3("PUT", "undo-lost?versioning", versioning("Enabled"));
    put("undo-lost/removed", "older");
    put("undo-lost/erased", "older");
    put("undo-lost/whole", "then");
    String removed = put("undo-lost/removed", "then");
    String erased = put("undo-lost/erased", "then");
    String only = put("undo-lost/only", "then");
    String rollback = "undo-lost?rollback&to=" + endSecond(node);
    s3("DELETE", "undo-lost/removed?versionId=" + removed, "");
    s3("DELETE", "undo-lost/only?versionId=" + only, "");
    node.send("DELETE", "/mon/versions/undo-lost/erased?version=" + erased, "");
    s3("PUT", "undo-lost?versioning", versioning("Suspended"));
    put("undo-lost/overwritten", "now");
    assertThat(send("GET", rollback, "").text()).contains("InvalidBucketState");
    s3("PUT", "undo-lost?versioning", versioning("Enabled"));
    assertThat(page("GET", rollback, Optional.empty()).warning()).isEmpty();
    node.send("DELETE", "/mon/data/undo-lost/whole", "");
    put("undo-lost/whole", "now");
    String versions = s3("GET", "undo-lost?versions", "").text();

    assertThat(rollBack("POST", rollback))
        .containsOnlyKeys("overwritten", "removed", "erased", "only", "whole")
        .allSatisfy((key, action) -> assertThat(action).isEqualTo(Action.LOST));
    assertThat(page("GET", rollback, Optional.empty()).warning()).isPresent();
    assertThat(s3("GET", "undo-lost?versions", "").text()).isEqualTo(versions);
  }

  @Test
  void aBadTimeOrTokenAndABucketWithoutVersioningAreRefused() {
    createVersioned("undo-bad");
    s3("PUT", "undo-plain", "");
    long now = Instant.now().getEpochSecond();
    assertThat(send("POST", "undo-plain?rollback&to=" + now, "").status()).isEqualTo(409);
    assertThat(
            Stream.of(
                "2020-01-01T00:00:00",
                "2020-01-01T00:00:00Z",
                "yesterday",
                Long.toString(now + 3600),
                now + "&continuation-token=MDox"))
        .allSatisfy(
            to ->
                assertThat(send("POST", "undo-bad?rollback&to=" + to, "").status()).isEqualTo(400));
  }
}
