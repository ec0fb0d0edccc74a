package dev.ringo.http.gateway;

import akka.util.ByteString;

/**
 * The head of a request whose lines and framing are valid. Akka HTTP never sees it, because its
 * parser normalizes what a signature covers, caches headers for each connection, and takes seconds
 * for some. It gets a {@link #substitute} instead.
 *
 * @param text as it was sent, with one character for each byte
 * @param length of the body in bytes, or {@link #CHUNKED}
 * @param isLast whether the client wants the connection closed after the reply
 */
record RawHead(
    String text, boolean isVersion10, long length, boolean isLast, boolean expectsContinue) {

  static final long CHUNKED = -1;

  /** Stands for a head with a fault. */
  static final RawHead UNREADABLE = new RawHead("", false, 0, true, false);

  /** The memory of a parsed header or parameter in bytes, besides its text. */
  private static final int FIELD_BYTES = 192;

  /** Neither port parses more headers and parameters. */
  private static final int MAX_FIELDS = 512;

  boolean isHead() {
    return text.startsWith("HEAD ");
  }

  /**
   * Returns a head with the same framing. Apart from the length, none of it comes from the client.
   *
   * @param confirmsEmptyBody whether an empty body gets "100 Continue" too, which Akka HTTP sends
   *     only if it is chunked. Without it, boto3 misreads the next reply on the connection
   */
  ByteString substitute(boolean confirmsEmptyBody) {
    boolean isEmptyChunked =
        confirmsEmptyBody && expectsContinue && length == 0 && !isVersion10 && !isHead();
    // Only HEAD affects how a reply is rendered.
    StringBuilder head = new StringBuilder(96).append(isHead() ? "HEAD" : "PUT");
    head.append(isVersion10 ? " / HTTP/1.0" : " / HTTP/1.1").append("\r\nHost: ringo\r\n");
    if (length == CHUNKED || isEmptyChunked) {
      head.append("Transfer-Encoding: chunked\r\n");
    } else if (length > 0) {
      head.append("Content-Length: ").append(length).append("\r\n");
    }
    if (isLast != isVersion10) {
      head.append(isLast ? "Connection: close\r\n" : "Connection: keep-alive\r\n");
    }
    if (expectsContinue) {
      head.append("Expect: 100-continue\r\n");
    }
    return ByteString.fromString(head.append(isEmptyChunked ? "\r\n0\r\n\r\n" : "\r\n").toString());
  }

  /** Returns the memory of the head and its parsed copies in bytes. */
  int memory() {
    return 3 * text.length() + FIELD_BYTES * Math.min(MAX_FIELDS, 1 + count('\n') + count('&'));
  }

  private int count(char separator) {
    int count = 0;
    for (int at = text.indexOf(separator); at >= 0; at = text.indexOf(separator, at + 1)) {
      count++;
    }
    return count;
  }

  /** Omits the text, which may contain credentials. */
  @Override
  public String toString() {
    return "RawHead";
  }
}
