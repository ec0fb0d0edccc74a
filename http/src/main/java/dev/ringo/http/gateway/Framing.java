package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import dev.ringo.http.exchange.ErrorCode;
import java.util.Arrays;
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

  /** The reasons to reject a request. */
  enum Fault {
    LINE_END(400, "Request lines must end with CR LF."),
    REQUEST_LINE(
        400,
        "A request must begin with a method, a target and HTTP/1.1, separated by single"
            + " spaces. If this is HTTPS or HTTP/2: this port speaks plain HTTP/1.1."),
    HEADER(
        400,
        "A header must be one line with a name, a colon and a value without control characters."),
    HOST(400, "A request must have exactly one Host header, with a name or address and a port."),
    TARGET(400, "The request target must be in ASCII. Percent-encode other bytes and '#'."),
    BODY(400, "A HEAD request must not have a body."),
    LENGTH(400, "Content-Length must be a single integer."),
    ENCODING(
        400,
        "The only supported Transfer-Encoding is chunked: once, over HTTP/1.1, and"
            + " without Content-Length."),
    CHUNK(400, "A chunk must begin with its size in hex digits and CR LF, and end with CR LF."),
    TOO_LONG(431, "The request line and headers must not exceed " + MAX_HEAD_BYTES + " bytes."),
    TOO_SLOW(408, "The request's headers did not arrive within ringo.http.head-timeout.");

    private final int status;
    private final String message;

    Fault(int status, String message) {
      this.status = status;
      this.message = message;
    }

    HttpResponse reply() {
      return ErrorCode.UNREADABLE.reply(StatusCodes.get(status), message);
    }
  }

  private enum Line {
    REQUEST_LINE,
    HEADERS,
    CHUNK_SIZE,
    CHUNK_END,
    TRAILERS
  }

  /** An observer of the valid parts of requests. */
  interface Listener {
    void onHead(RawHead head);

    /** Gets at least one byte of a body, as a range of the bytes being read. */
    void onData(int from, int to, boolean isChunked);

    void onChunkedBodyEnd();
  }

  private static final int MAX_HEAD_BYTES = 128 * 1024;
  private static final int USUAL_HEAD_BYTES = 1024;

  private static final Set<String> VERSIONS = Set.of(" HTTP/1.0", " HTTP/1.1");
  private static final Pattern LENGTH = Pattern.compile("[ \t]*(\\d{1,18})[ \t]*");
  private static final Pattern CHUNKED = Pattern.compile("(?i)[ \t]*chunked[ \t]*");
  private static final Pattern CLOSE = Pattern.compile("(?i)(^|[ \t,])close([ \t,]|$)");
  private static final Pattern KEEP_ALIVE = Pattern.compile("(?i)(^|[ \t,])keep-alive([ \t,]|$)");
  private static final byte[] NO_TEXT = {};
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

  /** The received part of a head, or of a line in a body. A large array is not kept. */
  private byte[] text = NO_TEXT;

  private int textLength;
  private int lineStart;
  private int trailerLines;

  private boolean isVersion10;
  private boolean hasHost;
  private boolean isChunked;
  private boolean asksToClose;
  private boolean asksToKeepAlive;
  private boolean expectsContinue;
  private long length = -1;
  private Fault fault;

  /** Returns the first fault. Nothing is read after it. */
  Optional<Fault> fault() {
    return Optional.ofNullable(fault);
  }

  /** Whether the next byte, or the fault, is in the body of a request whose head was accepted. */
  boolean isInBody() {
    return data > 0 || (next != Line.REQUEST_LINE && next != Line.HEADERS);
  }

  /** Returns the number of received bytes of an incomplete head or line. */
  int incompleteBytes() {
    return textLength;
  }

  /** Reads up to the end of a request, a fault or the bytes, and returns the index after it. */
  int read(byte[] bytes, int from, Listener listener) {
    int offset = from;
    while (offset < bytes.length && fault == null) {
      if (data > 0) {
        int part = (int) Math.min(data, bytes.length - offset);
        listener.onData(offset, offset + part, next == Line.CHUNK_END);
        data -= part;
        offset += part;
      } else {
        offset = readLine(bytes, offset, listener);
      }
      if (textLength == 0 && !isInBody()) {
        break;
      }
    }
    return offset;
  }

  /** Reads up to the end of a line or of the bytes, and returns the index after it. */
  private int readLine(byte[] bytes, int from, Listener listener) {
    // Another protocol may send no line end.
    if (next == Line.REQUEST_LINE && textLength == 0 && !isToken(bytes[from])) {
      fault = Fault.REQUEST_LINE;
      return from;
    }
    int end = from;
    while (end < bytes.length - 1 && bytes[end] != '\n') {
      end++;
    }
    int size = textLength + end + 1 - from;
    if (size > MAX_HEAD_BYTES) {
      fault = Fault.TOO_LONG;
      return from;
    } else if (size > text.length) {
      text = Arrays.copyOf(text, Math.max(size, Math.max(USUAL_HEAD_BYTES, 2 * textLength)));
    }
    System.arraycopy(bytes, from, text, textLength, size - textLength);
    textLength = size;
    if (bytes[end] == '\n') {
      endLine(listener);
    }
    return end + 1;
  }

  private void endLine(Listener listener) {
    int end = textLength - 2;
    Line line = next;
    if (end < lineStart || text[end] != '\r') {
      fault = Fault.LINE_END;
    } else if (line == Line.HEADERS && end == lineStart) {
      endHead(listener);
    } else {
      switch (line) {
        case REQUEST_LINE -> checkRequestLine(text, 0, end);
        case HEADERS -> checkHeader(text, lineStart, end);
        case CHUNK_SIZE -> checkChunkSize(text, 0, end);
        case CHUNK_END -> require(end == 0, Fault.CHUNK, Line.CHUNK_SIZE);
        case TRAILERS -> checkTrailer(text, end, listener);
      }
    }
    if (fault == null && next != Line.HEADERS) {
      textLength = 0;
      text = text.length > USUAL_HEAD_BYTES ? NO_TEXT : text;
    }
    lineStart = textLength;
  }

  private void checkTrailer(byte[] bytes, int end, Listener listener) {
    if (end == 0) {
      endRequest();
      listener.onChunkedBodyEnd();
    } else if (++trailerLines > MAX_TRAILER_LINES) {
      fault = Fault.TOO_LONG;
    } else {
      checkHeader(bytes, 0, end);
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
    int colon = endOfToken(bytes, from, end);
    boolean isValid = colon > from && colon < end && bytes[colon] == ':';
    for (int i = colon + 1; i < end && isValid; i++) {
      isValid = isText(bytes[i]);
    }
    if (!isValid) {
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
    } else if (isNamed("connection", bytes, from, colon)) {
      String options = text(bytes, colon + 1, end);
      asksToClose |= CLOSE.matcher(options).find();
      asksToKeepAlive |= isVersion10 && KEEP_ALIVE.matcher(options).find();
    } else if (isNamed("expect", bytes, from, colon)) {
      expectsContinue |= text(bytes, colon + 1, end).trim().equalsIgnoreCase("100-continue");
    }
  }

  private void endHead(Listener listener) {
    RawHead head =
        new RawHead(
            text(text, 0, textLength),
            isVersion10,
            isChunked ? RawHead.CHUNKED : Math.max(length, 0),
            asksToClose || (isVersion10 && !asksToKeepAlive),
            expectsContinue);
    if (head.isHead() && head.length() != 0) {
      fault = Fault.BODY;
      return;
    } else if (isChunked) {
      next = Line.CHUNK_SIZE;
    } else {
      data = head.length();
      endRequest();
    }
    listener.onHead(head);
  }

  private void endRequest() {
    next = Line.REQUEST_LINE;
    length = -1;
    trailerLines = 0;
    isChunked = false;
    hasHost = false;
    asksToClose = false;
    asksToKeepAlive = false;
    expectsContinue = false;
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
