package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.HttpRequest;
import akka.util.ByteString;
import akka.util.ByteStringBuilder;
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

  /** Returns the rewriter for bytes of which {@link Framing} has read some before. */
  Rewriter rewriter(ByteString bytes, int readBefore) {
    return new Rewriter(bytes, readBefore);
  }

  /**
   * Builds the parser's input from one network read. Each piece of a chunked body becomes a chunk:
   * Akka HTTP buffers whole chunks and limits them to 1 MiB, which those of S3 clients exceed.
   */
  final class Rewriter implements Framing.Listener {

    private final ByteStringBuilder output = new ByteStringBuilder();
    private final ByteString bytes;
    private final int origin;

    private Rewriter(ByteString bytes, int origin) {
      this.bytes = bytes;
      this.origin = origin;
    }

    @Override
    public void onHead(int from, int to) {
      if (queuedBytes.addAndGet(to - from) > MAX_QUEUED_BYTES) {
        throw new IllegalStateException("too many unread requests on a connection");
      }
      String head = bytes.slice(origin + from, origin + to).decodeString(ISO_8859_1);
      heads.add(head);
      write(substitute(head));
    }

    @Override
    public void onData(int from, int to, boolean isChunked) {
      ByteString data = bytes.slice(origin + from, origin + to);
      if (isChunked) {
        write(Integer.toHexString(data.size()) + "\r\n");
        output.putBytes(data.toArrayUnsafe());
        write("\r\n");
      } else {
        output.append(data);
      }
    }

    @Override
    public void onChunkedBodyEnd() {
      write("0\r\n\r\n");
    }

    private void write(String text) {
      output.putBytes(text.getBytes(ISO_8859_1));
    }

    ByteString result() {
      return output.result();
    }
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
