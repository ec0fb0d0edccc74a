package dev.ringo.http.s3.api;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.http.exchange.VerbatimHeader;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Lets browsers open objects, but gives each page an origin of its own, even if a proxy serves the
 * console under the same name.
 */
final class ObjectSandbox {

  private static final String POLICY = "Content-Security-Policy";
  private static final List<HttpHeader> PAGE =
      List.of(
          RawHeader.create(
              POLICY,
              "sandbox allow-scripts allow-forms allow-modals allow-popups allow-downloads"));

  /** The browsers' own viewers do not work in a sandbox. */
  private static final List<HttpHeader> VIEWER =
      List.of(
          RawHeader.create(POLICY, "script-src 'none'"),
          RawHeader.create("X-Content-Type-Options", "nosniff"));

  private static final Pattern VIEWED =
      Pattern.compile("(?i)(application/(pdf|ogg)|(audio|video)/[-\\w.]+)(;[^,]*)?");

  private ObjectSandbox() {}

  static List<HttpHeader> headersFor(String type) {
    return VIEWED.matcher(type).matches() ? VIEWER : PAGE;
  }

  /** The parts of x-mixed-replace could bring their own policy. */
  static HttpHeader safeType(HttpHeader type) {
    return type.value().toLowerCase(Locale.ROOT).contains("x-mixed-replace")
        ? new VerbatimHeader(type.name(), "application/octet-stream")
        : type;
  }
}
