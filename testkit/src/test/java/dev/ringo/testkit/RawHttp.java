package dev.ringo.testkit;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.TimeUnit;

/** Plain HTTP requests, as {@code curl} sends them, for tests of the gateway's exact replies. */
final class RawHttp {

  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private RawHttp() {}

  static HttpResponse<String> send(LocalNode node, String method, String target, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(node.gateway().resolve(target))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    return CLIENT
        .sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .orTimeout(2, TimeUnit.MINUTES)
        .join();
  }

  static String get(LocalNode node, String target) {
    return send(node, "GET", target, "").body();
  }
}
