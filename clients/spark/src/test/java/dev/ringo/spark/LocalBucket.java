package dev.ringo.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Writes to a bucket of a node without tokens, which accepts any well-formed signature. */
record LocalBucket(int port, String name) {

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  static LocalBucket create(int port, String name) throws Exception {
    LocalBucket bucket = new LocalBucket(port, name);
    bucket.send("PUT", "", "");
    return bucket;
  }

  void put(String key, String value) throws Exception {
    send("PUT", key, value);
  }

  void delete(String key) throws Exception {
    send("DELETE", key, "");
  }

  /** Stores a multipart object. */
  void upload(String key, String... parts) throws Exception {
    String upload =
        key + "?uploadId=" + send("POST", key + "?uploads", "").body().split("</?UploadId>", 3)[1];
    StringBuilder list = new StringBuilder();
    for (int number = 1; number <= parts.length; number++) {
      HttpResponse<String> part = send("PUT", upload + "&partNumber=" + number, parts[number - 1]);
      list.append(
          "<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>"
              .formatted(number, part.headers().firstValue("ETag").orElseThrow()));
    }
    send("POST", upload, "<CompleteMultipartUpload>" + list + "</CompleteMultipartUpload>");
  }

  private HttpResponse<String> send(String method, String target, String body) throws Exception {
    String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + name + "/" + target))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .timeout(LocalNodes.GENEROUS)
            .header("x-amz-date", time)
            .header("x-amz-content-sha256", "UNSIGNED-PAYLOAD")
            .header(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=any/"
                    + time.substring(0, 8)
                    + "/any/s3/aws4_request,"
                    + "SignedHeaders=host;x-amz-content-sha256;x-amz-date,Signature=0")
            .build();
    HttpResponse<String> reply = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(reply.statusCode()).as(reply.body()).isBetween(200, 299);
    return reply;
  }
}
