package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Lets browsers display values with their stored types, but never run them in this origin. */
final class ContentSandbox {

  private static final String DISPLAY_ONLY =
      "default-src 'none'; img-src data:; media-src 'self'; style-src 'unsafe-inline';"
          + " frame-ancestors 'none'";
  private static final List<HttpHeader> SANDBOX = headers(DISPLAY_ONLY + "; sandbox");

  /** PDF viewers have an origin of their own, and some do not start in a sandbox. */
  private static final List<HttpHeader> PDF = headers(DISPLAY_ONLY + "; object-src 'self'");

  private static final Pattern CODE = Pattern.compile("script|style|xslt|.*worker|.*worklet");

  private ContentSandbox() {}

  private static List<HttpHeader> headers(String policy) {
    return List.of(
        RawHeader.create("Content-Security-Policy", policy),
        RawHeader.create("X-Content-Type-Options", "nosniff"),
        RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"));
  }

  static List<HttpHeader> headersFor(Metadata metadata) {
    // An exact match, because browsers use the last of several types.
    return metadata.type().equals(Optional.of("application/pdf")) ? PDF : SANDBOX;
  }

  /** Returns the type to serve. The parts of x-mixed-replace could bring their own policy. */
  static String typeOf(Metadata metadata) {
    return metadata
        .type()
        .filter(type -> !type.toLowerCase(Locale.ROOT).contains("x-mixed-replace"))
        .orElse("application/octet-stream");
  }

  /** Refuses to serve a value as code, which the console's policy would trust as its own. */
  static void refuseCode(Call get) {
    if (get.header("Sec-Fetch-Dest").filter(CODE.asMatchPredicate()).isPresent()) {
      get.parameters()
          .refuse(ErrorCode.CROSS_SITE, "A web page cannot load a value as a script or style.");
    }
  }
}
