package dev.ringo.http.exchange;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The tag of a value for caches (RFC 9110): the id of its entry, or its version in a table. */
public final class EntityTag {

  /** Limits the digits to those that fit into a long. */
  private static final Pattern VERSION = Pattern.compile("\"([1-9][0-9]{0,17})(-json)?\"");

  private static final String MATCH = "If-Match";
  private static final String NONE_MATCH = "If-None-Match";

  private static final HttpHeader NO_CACHE = RawHeader.create("Cache-Control", "no-cache");
  private static final HttpHeader VARY = RawHeader.create("Vary", "Accept");

  private EntityTag() {}

  /** Returns the ETag of a value. The binary and JSON representations have different tags. */
  public static String of(Object version, boolean json) {
    return "\"" + version + (json ? "-json" : "") + "\"";
  }

  public static HttpResponse addTo(HttpResponse reply, String tag) {
    return reply.addHeader(RawHeader.create("ETag", tag)).addHeader(NO_CACHE).addHeader(VARY);
  }

  /** Whether the client already has the value with a tag. */
  public static boolean isKnown(Call call, String tag) {
    return call.header(NONE_MATCH).stream()
        .flatMap(tags -> Arrays.stream(tags.split(",", -1)))
        .map(known -> known.strip().replaceFirst("^W/", ""))
        .anyMatch(known -> known.equals("*") || known.equals(tag));
  }

  /** Whether a write requires that its key has no value. */
  public static boolean requiresAbsence(Call call) {
    return call.header(NONE_MATCH).equals(Optional.of("*"));
  }

  /** Refuses the conditions that a write to a domain would otherwise ignore. */
  public static void checkDomainWrite(Call call, boolean isSinglePut) {
    if (call.header(MATCH).isPresent()
        || call.header("If-Unmodified-Since").isPresent()
        || (call.header(NONE_MATCH).isPresent() && !(isSinglePut && requiresAbsence(call)))) {
      call.parameters()
          .refuse(
              ErrorCode.BAD_CONDITION,
              "The only condition on a domain is " + NONE_MATCH + ": * in a put of one value.");
    }
  }

  /**
   * Returns the version that a write requires: 0 for a key without a value, empty for any version.
   * Refuses unknown conditions, as the write must not happen without them.
   */
  public static OptionalLong condition(Call call, boolean mayBeNew) {
    Optional<String> match = call.header(MATCH);
    Optional<String> noneMatch = call.header(NONE_MATCH);
    if (match.isEmpty() && noneMatch.isEmpty()) {
      return OptionalLong.empty();
    }
    if (match.isEmpty() && mayBeNew && noneMatch.get().equals("*")) {
      return OptionalLong.of(0);
    }
    Matcher version = VERSION.matcher(match.orElse(""));
    if (noneMatch.isEmpty() && version.matches()) {
      return OptionalLong.of(Long.parseLong(version.group(1)));
    }
    call.parameters()
        .refuse(
            ErrorCode.BAD_CONDITION,
            "A write accepts one condition: "
                + MATCH
                + " with a version from an ETag, such as \"17\""
                + (mayBeNew ? ", or " + NONE_MATCH + ": * for a key without a value." : "."));
    return OptionalLong.empty();
  }
}
