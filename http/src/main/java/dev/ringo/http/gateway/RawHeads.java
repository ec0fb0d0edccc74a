package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.HttpRequest;
import akka.util.ByteString;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Carries the request heads of one connection past Akka HTTP's parser, which normalizes targets and
 * headers that a signature covers. The parser gets a substitute with only the headers for framing.
 * Heads and requests stay in step, because a request that the parser rejects ends the connection.
 */
final class RawHeads {

  /** The head as it was sent, with one character for each byte. */
  static final AttributeKey<String> ATTRIBUTE = AttributeKey.create("raw-head", String.class);

  private static final List<String> FRAMING =
      List.of("content-length:", "transfer-encoding:", "connection:", "expect:");
  private static final Pattern EMPTY_BODY =
      Pattern.compile("(?i)\ncontent-length:[ \t]*0+[ \t]*\r\n");
  private static final String VERSION = " HTTP/1.1\r\n";

  /**
   * Fits the largest head and the network reads that the parser takes ahead. It is reached only if
   * a client keeps sending requests that a closing connection discards.
   */
  private static final int MAX_QUEUED_BYTES = 384 * 1024;

  private final AtomicInteger queuedBytes = new AtomicInteger();
  private final Queue<String> heads = new ConcurrentLinkedQueue<>();

  /** Keeps a head for its request, and returns the substitute for the parser. */
  ByteString replace(ByteString bytes) {
    if (queuedBytes.addAndGet(bytes.size()) > MAX_QUEUED_BYTES) {
      throw new IllegalStateException("too many unread requests on a connection");
    }
    String head = bytes.decodeString(ISO_8859_1);
    heads.add(head);
    return ByteString.fromString(substitute(head), ISO_8859_1);
  }

  /** Gives the next request its head. */
  HttpRequest attach(HttpRequest request) {
    String head = heads.remove();
    queuedBytes.addAndGet(-head.length());
    return request.addAttribute(ATTRIBUTE, head);
  }

  private static String substitute(String head) {
    int line = head.indexOf('\n') + 1;
    String version = head.substring(line - VERSION.length(), line);
    // Only HEAD affects how a reply is rendered.
    String method = head.startsWith("HEAD ") ? "HEAD" : "PUT";
    StringBuilder kept =
        new StringBuilder(method).append(" /").append(version).append("Host: s3\r\n");
    boolean expects = false;
    while (line < head.length()) {
      int next = head.indexOf('\n', line) + 1;
      for (String name : FRAMING) {
        if (head.regionMatches(true, line, name, 0, name.length())) {
          kept.append(head, line, next);
          expects |= name.equals("expect:");
        }
      }
      line = next;
    }
    if (expects && method.equals("PUT") && version.equals(VERSION)) {
      // Akka HTTP sends "100 Continue" for an empty body only if it is chunked. Without it, boto3
      // misreads the next reply on the connection.
      Matcher empty = EMPTY_BODY.matcher(kept);
      if (empty.find()) {
        return empty.replaceFirst("\nTransfer-Encoding: chunked\r\n") + "\r\n0\r\n\r\n";
      }
    }
    return kept.append("\r\n").toString();
  }
}
