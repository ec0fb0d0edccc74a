package dev.ringo.testkit.damage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Sends requests to one node, without retries. Bodies have one character per byte. */
record NodeClient(HttpClient http, String url, String token) {

  /** The timeout of the nodes' requests. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final ObjectMapper JSON = new ObjectMapper();

  HttpResponse<String> send(String method, String path, String body) throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .header("Ringo-Command", path.endsWith("/scrub") ? "scrub" : "s3")
            .header("Authorization", "Bearer " + token)
            .method(method, BodyPublishers.ofString(body, ISO_8859_1));
    try {
      return http.sendAsync(request.build(), BodyHandlers.ofString(ISO_8859_1))
          .orTimeout(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          .join();
    } catch (CompletionException e) {
      throw new IOException(e.getCause());
    }
  }

  HttpResponse<String> ok(String method, String path, String body) throws IOException {
    HttpResponse<String> reply = send(method, path, body);
    assertThat(reply.statusCode()).as("%s: %.300s", reply, reply.body()).isBetween(200, 299);
    return reply;
  }

  JsonNode json(String path) throws IOException {
    return JSON.readTree(send("GET", path, "").body());
  }
}
