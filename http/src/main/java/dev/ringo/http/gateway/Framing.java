package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Strict reader of the framing of a connection's requests: where each head and each body ends (RFC
 * 9112). Akka HTTP also accepts framing that other servers read differently, so that a proxy in
 * front of the gateway could mistake part of a body for a request, or the reverse (request
 * smuggling).
 *
 * <pre>
 *   REQUEST_LINE --> HEADERS --> a body with a length --> REQUEST_LINE
 *                    HEADERS --> CHUNK_SIZE --> a chunk --> CHUNK_END --> CHUNK_SIZE
 *                                CHUNK_SIZE --size 0--> TRAILERS --> REQUEST_LINE
 * </pre>
 *
 * Not thread-safe.
 */
final class Framing {

  /**
   * The reasons to reject a request. Names must be shorter than Akka HTTP's maximum method length.
   */
  enum Fault {
    LINE_END(400, "Request lines must end with CR LF."),
    REQUEST_LINE(
        400,
        "A request must begin with a method, a target and HTTP/1.1, separated by single"
            + " spaces. If this is HTTPS or HTTP/2: this port speaks plain HTTP/1.1."),
    HEADER(
        400,
        "A header must be one line with a name, a colon and a UTF-8 value without control"
            + " characters."),
    HOST(400, "A request must have exactly one Host header."),
    LENGTH(400, "Content-Length must be a single integer."),
    ENCODING(
        400,
        "The only supported Transfer-Encoding is chunked: once, over HTTP/1.1, and"
            + " without Content-Length."),
    CHUNK(400, "A chunk must begin with its size in hex digits and CR LF, and end with CR LF."),
    TOO_LONG(431, "The request line and headers must not exceed " + MAX_HEAD_BYTES + " bytes."),
    BUSY(503, "This node has no memory left for large request headers. Try again.");

    final int status;
    final String message;

    Fault(int status, String message) {
      this.status = status;
      this.message = message;
    }
  }

  private enum Line {
    REQUEST_LINE,
    HEADERS,
    CHUNK_SIZE,
    CHUNK_END,
    TRAILERS
  }

  /** An observer of the valid parts of requests, as ranges of the bytes being read. */
  interface Listener {
    Listener NONE = new Listener() {};

    /** Gets a head, whose start is negative if it is in earlier bytes. */
    default void onHead(int from, int to) {}

    /** Gets at least one byte of a body. */
    default void onData(int from, int to, boolean isChunked) {}

    default void onChunkedBodyEnd() {}
  }

  private static final int MAX_HEAD_BYTES = 128 * 1024;

  private static final Set<String> VERSIONS = Set.of(" HTTP/1.0", " HTTP/1.1");
  private static final Pattern LENGTH = Pattern.compile("[ \t]*(\\d{1,18})[ \t]*");
  private static final Pattern CHUNKED = Pattern.compile("(?i)[ \t]*chunked[ \t]*");
  private static final int VERSION_LENGTH = " HTTP/1.1".length();
  private static final int MAX_SIZE_DIGITS = 15;
  private static final int MAX_EXTENSION_BYTES = 256;
  private static final int MAX_TRAILER_LINES = 128;

  private static final boolean[] IS_TOKEN = new boolean[256];

  static {
    "!#$%&'*+-.^_`|~".chars().forEach(c -> IS_TOKEN[c] = true);
    for (int c = 0; c < IS_TOKEN.length; c++) {
      IS_TOKEN[c] |= c < 0x80 && Character.isLetterOrDigit(c);
    }
  }

  private Line next = Line.REQUEST_LINE;

  /** Remaining bytes of the current body or chunk. */
  private long data;

  /** The received part of an incomplete line. */
  private final ByteArrayOutputStream partialLine = new ByteArrayOutputStream(0);

  private int unchecked;
  private int trailerLines;

  /** Bytes of the complete lines of the last head. */
  private int head;

  private boolean isVersion10;
  private boolean hasHost;
  private boolean isChunked;
  private long length = -1;
  private Fault fault;

  /** Returns the first fault. Nothing is read after it. */
  Optional<Fault> fault() {
    return Optional.ofNullable(fault);
  }

  /** Whether the fault is in a body, after a head that was accepted. */
  boolean isInBody() {
    return data > 0 || (next != Line.REQUEST_LINE && next != Line.HEADERS);
  }

  /** Returns the size of the current head, which stays in memory until its request has arrived. */
  int headBytes() {
    boolean isBetween = next == Line.REQUEST_LINE && data == 0;
    return partialLine.size() + (isBetween ? 0 : head);
  }

  /**
   * Reads bytes, and returns how many of them may go to the parser: those up to the end of the last
   * complete head, or of the last complete line or piece of data in a body.
   */
  int read(byte[] bytes) {
    return read(bytes, Listener.NONE);
  }

  int read(byte[] bytes, Listener listener) {
    int passed = 0;
    int offset = 0;
    while (offset < bytes.length && fault == null) {
      if (data > 0) {
        int part = (int) Math.min(data, bytes.length - offset);
        listener.onData(offset, offset + part, next == Line.CHUNK_END);
        data -= part;
        offset += part;
        passed = offset;
      } else {
        Line before = next;
        offset = readLine(bytes, offset);
        if (fault == null && partialLine.size() == 0 && next != Line.HEADERS) {
          passed = offset;
          if (before == Line.HEADERS) {
            listener.onHead(offset - head, offset);
          } else if (before == Line.TRAILERS && next == Line.REQUEST_LINE) {
            listener.onChunkedBodyEnd();
          }
        }
      }
    }
    unchecked = bytes.length - passed + (passed == 0 ? unchecked : 0);
    if (fault == null && unchecked > MAX_HEAD_BYTES) {
      fault = Fault.TOO_LONG;
    }
    return passed;
  }

  /** Reads up to the end of a line or of the bytes, and returns the index after it. */
  private int readLine(byte[] bytes, int from) {
    // Another protocol may send no line end.
    if (next == Line.REQUEST_LINE && partialLine.size() == 0 && !isToken(bytes[from])) {
      fault = Fault.REQUEST_LINE;
      return from;
    }
    int end = from;
    while (end < bytes.length && bytes[end] != '\n') {
      end++;
    }
    if (end == bytes.length) {
      partialLine.write(bytes, from, end - from);
      return end;
    }
    if (partialLine.size() == 0) {
      check(bytes, from, end);
    } else {
      partialLine.write(bytes, from, end - from);
      byte[] line = partialLine.toByteArray();
      partialLine.reset();
      check(line, 0, line.length);
    }
    return end + 1;
  }

  private void check(byte[] bytes, int from, int lineFeed) {
    int end = lineFeed - 1;
    if (end < from || bytes[end] != '\r') {
      fault = Fault.LINE_END;
      return;
    }
    if (next == Line.REQUEST_LINE || next == Line.HEADERS) {
      head = (next == Line.REQUEST_LINE ? 0 : head) + lineFeed + 1 - from;
    }
    switch (next) {
      case REQUEST_LINE -> checkRequestLine(bytes, from, end);
      case HEADERS -> checkHeader(bytes, from, end);
      case CHUNK_SIZE -> checkChunkSize(bytes, from, end);
      case CHUNK_END -> require(from == end, Fault.CHUNK, Line.CHUNK_SIZE);
      case TRAILERS -> checkTrailer(bytes, from, end);
    }
  }

  private void checkTrailer(byte[] bytes, int from, int end) {
    trailerLines = from == end ? 0 : trailerLines + 1;
    if (trailerLines > MAX_TRAILER_LINES) {
      fault = Fault.TOO_LONG;
    } else {
      checkHeader(bytes, from, end);
    }
  }

  private void require(boolean isValid, Fault onFailure, Line then) {
    if (isValid) {
      next = then;
    } else {
      fault = onFailure;
    }
  }

  private void checkRequestLine(byte[] bytes, int from, int end) {
    int method = endOfToken(bytes, from, end);
    int target = method + 1;
    int version = end - VERSION_LENGTH;
    boolean isValid =
        target < version && bytes[method] == ' ' && VERSIONS.contains(text(bytes, version, end));
    for (int i = target; i < version && isValid; i++) {
      isValid = bytes[i] != ' ' && isText(bytes[i]) && bytes[i] != '\t';
    }
    isVersion10 = isValid && bytes[end - 1] == '0';
    require(isValid, Fault.REQUEST_LINE, Line.HEADERS);
  }

  private void checkHeader(byte[] bytes, int from, int end) {
    if (from == end) {
      endHeaders();
      return;
    }
    int colon = endOfToken(bytes, from, end);
    boolean isValid = colon > from && colon < end && bytes[colon] == ':';
    for (int i = colon + 1; i < end && isValid; i++) {
      isValid = isText(bytes[i]);
    }
    if (!isValid || hidesLineEnd(bytes, from, end)) {
      fault = Fault.HEADER;
    } else if (isNamed("host", bytes, from, colon)) {
      fault = hasHost ? Fault.HOST : null;
      hasHost = true;
    } else if (isNamed("content-length", bytes, from, colon)) {
      var value = LENGTH.matcher(text(bytes, colon + 1, end));
      if (isChunked) {
        fault = Fault.ENCODING;
      } else if (length >= 0 || !value.matches()) {
        fault = Fault.LENGTH;
      } else {
        length = Long.parseLong(value.group(1));
      }
    } else if (isNamed("transfer-encoding", bytes, from, colon)) {
      boolean isAllowed = !isChunked && length < 0 && !isVersion10;
      isChunked = isAllowed && CHUNKED.matcher(text(bytes, colon + 1, end)).matches();
      fault = isChunked ? null : Fault.ENCODING;
    }
  }

  /**
   * Whether a line ends with the first bytes of a longer UTF-8 character, as Latin-1 text may. Akka
   * HTTP takes CR LF for the rest of the character, and reads the next line as part of this line.
   */
  private static boolean hidesLineEnd(byte[] bytes, int from, int end) {
    return (bytes[end - 1] & 0xff) >= 0xe0 || (end - from > 1 && (bytes[end - 2] & 0xff) >= 0xf0);
  }

  private void endHeaders() {
    boolean hasChunks = isChunked && next == Line.HEADERS;
    if (!hasChunks) {
      data = Math.max(length, 0);
      length = -1;
      isChunked = false;
      hasHost = false;
    }
    next = hasChunks ? Line.CHUNK_SIZE : Line.REQUEST_LINE;
  }

  private void checkChunkSize(byte[] bytes, int from, int end) {
    int digits = from;
    while (digits < end && Character.digit(bytes[digits], 16) >= 0) {
      digits++;
    }
    boolean isValid = digits > from && digits - from <= MAX_SIZE_DIGITS;
    isValid &= digits == end || (bytes[digits] == ';' && end - digits <= MAX_EXTENSION_BYTES);
    for (int i = digits; i < end && isValid; i++) {
      isValid = isText(bytes[i]);
    }
    data = isValid ? Long.parseLong(text(bytes, from, digits), 16) : 0;
    require(isValid, Fault.CHUNK, data == 0 ? Line.TRAILERS : Line.CHUNK_END);
  }

  /** Compares a token with a name in lower case. */
  private static boolean isNamed(String name, byte[] bytes, int from, int to) {
    boolean isSame = to - from == name.length();
    for (int i = 0; i < name.length() && isSame; i++) {
      isSame = (bytes[from + i] | 0x20) == name.charAt(i);
    }
    return isSame;
  }

  private static int endOfToken(byte[] bytes, int from, int end) {
    int offset = from;
    while (offset < end && isToken(bytes[offset])) {
      offset++;
    }
    return offset;
  }

  private static boolean isToken(byte b) {
    return IS_TOKEN[b & 0xff];
  }

  /**
   * Whether a byte is allowed in text: a tab or any non-control character, including non-ASCII
   * bytes.
   */
  private static boolean isText(byte b) {
    return b < 0 || (b >= ' ' && b != 0x7f) || b == '\t';
  }

  private static String text(byte[] bytes, int from, int to) {
    return new String(bytes, from, to - from, ISO_8859_1);
  }
}
