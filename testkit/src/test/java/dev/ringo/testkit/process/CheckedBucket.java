package dev.ringo.testkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A bucket, and the objects that it must have. One thread may write while another checks. */
final class CheckedBucket {
  private static final String LARGE = "l".repeat(300_000);
  private static final String IF_ABSENT = "If-None-Match: *";

  private final RetryingClient client;
  private final String path;
  private final List<String> parts;
  private final Map<String, String> objects = new ConcurrentHashMap<>();
  private final Set<String> loadKeys = ConcurrentHashMap.newKeySet();

  /** The target of the unfinished multipart upload. */
  private String upload;

  private String firstPart;

  /** Creates a bucket whose multipart uploads have the given parts. */
  CheckedBucket(RetryingClient client, String name, List<String> parts) {
    this.client = client;
    this.path = "/" + name;
    this.parts = parts;
    client.ok("PUT", path, "");
  }

  /** Fills a chunk, overwrites and deletes its objects in the next one, and begins an upload. */
  void prepare(String round) {
    put(round + "-overwritten", "old");
    client.ok("PUT", path + "/deleted", round);
    put(round + "-large", round + LARGE);
    String target = path + "/" + round + "-multipart";
    upload =
        target
            + "?uploadId="
            + elements("UploadId", client.ok("POST", target + "?uploads", "").body()).get(0);
    firstPart = uploadPart(1);
    put(round + "-overwritten", "new");
    client.ok("DELETE", path + "/deleted", "");
  }

  /** Adds an object that later listings must have. */
  void putAnother() {
    String key = "load-" + loadKeys.size();
    client.ok("PUT", path + "/" + key, key);
    loadKeys.add(key);
  }

  /** Returns once a get, a listing and a put have succeeded. */
  void awaitService(String round) {
    assertThat(client.get(path + "/" + round + "-overwritten")).isEqualTo("new");
    checkListing();
    put(round + "-resumed", round);
  }

  /** Makes conditional puts, and completes the upload. */
  void checkWrites(String round) {
    assertThat(client.send("PUT", path + "/" + round + "-large", "refused", IF_ABSENT).statusCode())
        .isEqualTo(412);
    // A retry finds the object of an attempt that timed out.
    assertThat(client.send("PUT", path + "/" + round + "-absent", LARGE, IF_ABSENT).statusCode())
        .isIn(200, 412);
    objects.put(round + "-absent", LARGE);

    String rest =
        IntStream.rangeClosed(2, parts.size())
            .mapToObj(this::uploadPart)
            .collect(Collectors.joining());
    client.ok(
        "POST",
        upload,
        "<CompleteMultipartUpload>" + firstPart + rest + "</CompleteMultipartUpload>");
    objects.put(round + "-multipart", String.join("", parts));
  }

  void checkReads() {
    objects.forEach(
        (key, value) ->
            assertThat(client.get(path + "/" + key).equals(value)).as("%s/%s", path, key).isTrue());
    for (String key : List.of("/deleted", "/never-put")) {
      assertThat(client.send("GET", path + key, "").statusCode()).as(path + key).isEqualTo(404);
    }
    checkListing();
  }

  private void checkListing() {
    Set<String> acknowledged = new HashSet<>(loadKeys);
    acknowledged.addAll(objects.keySet());
    assertThat(listKeys())
        .as(path)
        .doesNotHaveDuplicates()
        .containsAll(acknowledged)
        .doesNotContain("deleted");
  }

  /** Follows the pages, because one that had to wait for a failover ends early. */
  private List<String> listKeys() {
    List<String> keys = new ArrayList<>();
    String query = "?list-type=2";
    while (true) {
      String page = client.get(path + query);
      keys.addAll(elements("Key", page));
      if (elements("IsTruncated", page).equals(List.of("false"))) {
        return keys;
      }
      query =
          "?list-type=2&continuation-token="
              + URLEncoder.encode(elements("NextContinuationToken", page).get(0), UTF_8);
    }
  }

  private void put(String key, String value) {
    client.ok("PUT", path + "/" + key, value);
    objects.put(key, value);
  }

  private String uploadPart(int number) {
    HttpResponse<String> reply =
        client.ok("PUT", upload + "&partNumber=" + number, parts.get(number - 1));
    return "<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>"
        .formatted(number, reply.headers().firstValue("ETag").orElseThrow());
  }

  private static List<String> elements(String name, String xml) {
    return Pattern.compile("<" + name + ">(.*?)<")
        .matcher(xml)
        .results()
        .map(it -> it.group(1))
        .toList();
  }
}
