package dev.ringo.http.s3.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.model.Codec;
import dev.ringo.model.CodecException;
import dev.ringo.objects.UploadedPart;
import dev.ringo.objects.VersionId;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses the arguments that several operations have. Invalid ones throw an S3 error. */
final class Arguments {

  /** Maximum size of a configuration or tag set in a request body, in bytes. */
  static final int MAX_DOCUMENT_BYTES = 64 * 1024;

  static final int MAX_KEY_BYTES = 1024;
  private static final Pattern COUNT = Pattern.compile("[0-9]{1,10}");

  private Arguments() {}

  static void checkKey(String key) {
    if (key.getBytes(UTF_8).length > MAX_KEY_BYTES) {
      throw S3Error.KEY_TOO_LONG.exception("A key has at most " + MAX_KEY_BYTES + " bytes.");
    }
  }

  static Optional<VersionId> version(S3Request request) {
    return request.parameter("versionId").map(Arguments::parseVersion);
  }

  static VersionId parseVersion(String text) {
    return VersionId.parse(text).orElseThrow(() -> invalid("The version id is not valid."));
  }

  /** Returns a page size from 0, which is capped at its default {@code max}. */
  static int pageSize(S3Request request, String name, int max) {
    return count(name, request.parameter(name).orElse(Integer.toString(max)), max);
  }

  static int partNumber(String text) {
    int number = count("A part number", text, Integer.MAX_VALUE);
    if (number < 1 || number > UploadedPart.MAX_NUMBER) {
      throw invalid("A part number must be from 1 to " + UploadedPart.MAX_NUMBER + ".");
    }
    return number;
  }

  /** Parses a number from 0, and caps it. */
  static int count(String name, String text, int max) {
    if (!COUNT.matcher(text).matches()) {
      throw invalid(name + " must be a non-negative integer.");
    }
    return (int) Math.min(max, Long.parseLong(text));
  }

  /** Parses a boolean, which is false by default. */
  static boolean flag(String name, Optional<String> value) {
    return switch (value.orElse("false").strip().toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw invalid(name + " must be true or false.");
    };
  }

  /** Returns the continuation token of a listing that continues after a name. */
  static String tokenAfter(byte[] name) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(name);
  }

  /** Returns the name in the request's continuation token. */
  static Optional<byte[]> continuation(S3Request request) {
    try {
      return request
          .parameter("continuation-token")
          .filter(token -> !token.isEmpty())
          .map(Base64.getUrlDecoder()::decode);
    } catch (IllegalArgumentException e) {
      throw invalidToken();
    }
  }

  static S3Exception invalidToken() {
    return invalid("The continuation token is not valid.");
  }

  /** Decodes percent-encoded UTF-8, in which a plus sign stands for itself. */
  static String decode(String name, String encoded) {
    try {
      return Codec.utf8().decode(PercentEncoding.decodeText(encoded));
    } catch (IllegalArgumentException | CodecException e) {
      throw invalid(name + " must be URL-encoded UTF-8.");
    }
  }

  static S3Exception invalid(String message) {
    return S3Error.INVALID_ARGUMENT.exception(message);
  }
}
