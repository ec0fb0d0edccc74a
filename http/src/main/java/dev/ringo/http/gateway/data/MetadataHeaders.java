package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.VerbatimHeader;
import dev.ringo.model.Codec;
import dev.ringo.model.CodecException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Converts between a value's metadata and HTTP headers. */
final class MetadataHeaders {

  private static final String EXACT = "Ringo-Metadata";
  private static final String TYPE = "Content-Type";
  private static final String ENCODING = "Content-Encoding";
  private static final String DISPOSITION = "Content-Disposition";
  private static final String USER_PREFIX = "Ringo-Meta-";

  /** The types that clients fill in if the user names none. */
  private static final Set<String> DEFAULT_TYPES =
      Set.of("", "none/none", "application/octet-stream", "application/x-www-form-urlencoded");

  private static final Pattern TO_ESCAPE = Pattern.compile("[^ -$&-~]+|^ | $");

  private MetadataHeaders() {}

  /** Reads the metadata of a put, and refuses the call if it is invalid. */
  static Metadata of(Call put) {
    try {
      Optional<String> exact = put.header(EXACT);
      if (exact.isPresent()) {
        return MetadataCodec.fromBase64(exact.get());
      }
      Optional<String> type = typeOf(put);
      Optional<String> encoding =
          put.header(ENCODING).filter(it -> !it.isEmpty() && !it.equalsIgnoreCase("identity"));
      Optional<String> disposition = put.header(DISPOSITION).filter(it -> !it.isEmpty());
      Map<String, String> user = userOf(put);
      return type.isPresent() || encoding.isPresent() || disposition.isPresent() || !user.isEmpty()
          ? new Metadata(type, encoding, disposition, user)
          : Metadata.NONE;
    } catch (IllegalArgumentException e) {
      put.parameters().refuse(ErrorCode.BAD_METADATA, "Invalid metadata: " + e.getMessage() + ".");
      return Metadata.NONE;
    }
  }

  private static Optional<String> typeOf(Call put) {
    return DEFAULT_TYPES.contains(put.mediaType()) ? Optional.empty() : put.header(TYPE);
  }

  private static Map<String, String> userOf(Call put) {
    Map<String, String> user = new HashMap<>();
    for (HttpHeader header : put.request().getHeaders()) {
      if (header.name().regionMatches(true, 0, USER_PREFIX, 0, USER_PREFIX.length())) {
        String name = header.lowercaseName().substring(USER_PREFIX.length());
        user.merge(name, decode(header), (first, second) -> first + ", " + second);
      }
    }
    return user;
  }

  private static String decode(HttpHeader header) {
    try {
      return Codec.utf8().decode(PercentEncoding.decodeText(header.value()));
    } catch (IllegalArgumentException | CodecException e) {
      throw new IllegalArgumentException(
          header.name() + " must be percent-encoded UTF-8; write a literal '%' as %25", e);
    }
  }

  /** Returns the headers of a reply whose entity has no content type. */
  static List<HttpHeader> of(Metadata metadata) {
    List<HttpHeader> headers = new ArrayList<>();
    headers.add(new VerbatimHeader(TYPE, ContentSandbox.typeOf(metadata)));
    metadata.encoding().ifPresent(value -> headers.add(RawHeader.create(ENCODING, value)));
    metadata.disposition().ifPresent(value -> headers.add(RawHeader.create(DISPOSITION, value)));
    metadata
        .user()
        .forEach((name, value) -> headers.add(RawHeader.create(USER_PREFIX + name, encode(value))));
    return headers;
  }

  private static String encode(String value) {
    return TO_ESCAPE.matcher(value).replaceAll(match -> PercentEncoding.encode(match.group()));
  }
}
