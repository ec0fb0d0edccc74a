package dev.ringo.http.s3.api;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.s3.exchange.S3Request;
import java.util.Optional;

/** How a listing writes keys and prefixes. */
enum KeyEncoding {
  NONE,
  URL;

  static KeyEncoding of(S3Request request) {
    Optional<String> type = request.parameter("encoding-type");
    if (!type.orElse("url").equals("url")) {
      throw Arguments.invalid("encoding-type must be url.");
    }
    return type.isPresent() ? URL : NONE;
  }

  String encode(String key) {
    return this == URL ? PercentEncoding.encode(key).replace("%2F", "/") : key;
  }
}
