package dev.ringo.http.s3.signing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import akka.util.ByteString;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits {@code multipart/form-data} (RFC 7578) into its parts as it arrives. It runs before
 * authentication, and keeps at most 4 KiB; Akka HTTP's parser buffers a preamble without limit.
 * Throws S3 errors. Not thread-safe.
 */
final class FormParser {

  /** The name of a field, and that of its file or an empty string. */
  record Part(String name, String fileName) {}

  /** The start of a part or of the epilogue, or else some bytes of the current one. */
  record Event(Optional<Part> start, ByteString bytes) {}

  private static final int MAX_HEADER_BYTES = 4096;
  private static final String HEADER_END = "\r\n\r\n";
  private static final Pattern BOUNDARY =
      Pattern.compile("(?i);\\s*+boundary=\"?([ -~&&[^\";]]{1,70}+)(\"|;|$)");
  private static final Pattern DISPOSITION =
      Pattern.compile("(?i)\r\ncontent-disposition:([^\r\n]*)");
  private static final Pattern PARAMETER =
      Pattern.compile(";\\s*+([\\w*]++)=(?:\"(.*?)(?<!\\\\)\"|([^;\\s]*+))");

  private enum State {
    CONTENT,
    HEADER,
    EPILOGUE
  }

  private final String delimiter;
  private State state = State.CONTENT;

  /** With one character for each byte. The first delimiter needs no line break of its own. */
  private String pending = "\r\n";

  FormParser(String contentType) {
    Matcher boundary = BOUNDARY.matcher(contentType);
    if (!boundary.find()) {
      throw malformed("The Content-Type has no valid boundary.");
    }
    delimiter = "\r\n--" + boundary.group(1);
  }

  List<Event> parse(ByteString bytes) {
    List<Event> events = new ArrayList<>();
    String input = pending + bytes.decodeString(ISO_8859_1);
    int offset = 0;
    for (int before = -1; offset > before; ) {
      before = offset;
      offset =
          state == State.HEADER
              ? parseHeader(input, offset, events)
              : parseContent(input, offset, events);
    }
    pending = input.substring(offset);
    return events;
  }

  private int parseContent(String input, int from, List<Event> events) {
    int found = state == State.EPILOGUE ? -1 : input.indexOf(delimiter, from);
    int end = found >= 0 ? found : Math.max(from, input.length() - delimiter.length());
    if (end > from) {
      events.add(
          new Event(
              Optional.empty(), ByteString.fromString(input.substring(from, end), ISO_8859_1)));
    }
    if (found < 0) {
      return end;
    }
    state = State.HEADER;
    return end + delimiter.length();
  }

  private int parseHeader(String input, int from, List<Event> events) {
    if (input.startsWith("--", from)) {
      state = State.EPILOGUE;
      events.add(new Event(Optional.of(new Part("--", "")), ByteString.emptyByteString()));
      return from + 2;
    }
    int end = input.indexOf(HEADER_END, from);
    if ((end < 0 ? input.length() : end) - from > MAX_HEADER_BYTES) {
      throw malformed("The headers of a part exceed " + MAX_HEADER_BYTES + " bytes.");
    } else if (end < 0) {
      return from;
    }
    events.add(
        new Event(
            Optional.of(partIn(new String(input.substring(from, end).getBytes(ISO_8859_1), UTF_8))),
            ByteString.emptyByteString()));
    state = State.CONTENT;
    return end + HEADER_END.length();
  }

  private static Part partIn(String header) {
    Map<String, String> parameters = new HashMap<>();
    Matcher disposition = DISPOSITION.matcher(header);
    if (header.startsWith("\r\n") && disposition.find()) {
      PARAMETER
          .matcher(disposition.group(1))
          .results()
          .forEach(
              it ->
                  parameters.putIfAbsent(
                      it.group(1).toLowerCase(Locale.ROOT),
                      it.group(2) == null ? it.group(3) : it.group(2).replace("\\\"", "\"")));
    }
    if (!parameters.containsKey("name")) {
      throw malformed("A part needs a Content-Disposition with a name.");
    }
    return new Part(parameters.get("name"), parameters.getOrDefault("filename", ""));
  }

  /** Throws unless the form has ended with its last delimiter. */
  void finish() {
    if (state != State.EPILOGUE) {
      throw malformed("The form ends before its last boundary.");
    }
  }

  static S3Exception malformed(String message) {
    return S3Error.MALFORMED_POST_REQUEST.exception(message);
  }
}
