package dev.ringo.http.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpProtocols;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.util.ByteString;
import java.security.SecureRandom;

/**
 * Replies with a short body in one chunk (RFC 9112, section 7.1), which clients of the Erlang
 * gateway expect. Akka HTTP runs a stream for each chunked reply, which is a fifth of the cost of a
 * get. So it renders this one with a length and a marker header, and a later stage removes both.
 */
public final class SingleChunkReplies {

  private static final AttributeKey<Boolean> ATTRIBUTE =
      AttributeKey.create("chunk", Boolean.class);

  /** Name of the first header of such a reply. No value can contain it, as it is random. */
  private static final String MARK = "Ringo-" + Long.toHexString(new SecureRandom().nextLong());

  private static final HttpHeader MARK_HEADER = RawHeader.create(MARK, "");
  private static final String STATUS = "HTTP/1.1 200 OK\r\n";
  private static final String MARKED = STATUS + MARK + ": \r\n";
  private static final ByteString CHUNKED =
      ByteString.fromString(STATUS + "Transfer-Encoding: chunked\r\n");
  private static final String LENGTH = "Content-Length: ";
  private static final ByteString LAST = ByteString.fromString("\r\n0\r\n\r\n");

  private SingleChunkReplies() {}

  /** Returns a reply with a body of at least one byte. */
  public static HttpResponse reply(ContentType type, ByteString body) {
    return HttpResponse.create()
        .addAttribute(ATTRIBUTE, true)
        .withEntity(HttpEntities.create(type, body));
  }

  /**
   * Frames the body of such a reply, if the client supports chunked encoding; returns others as
   * they are.
   */
  public static HttpResponse frame(HttpRequest request, HttpResponse reply) {
    if (reply.getAttribute(ATTRIBUTE).isEmpty() || request.protocol() != HttpProtocols.HTTP_1_1) {
      return reply;
    }
    ByteString body = ((HttpEntity.Strict) reply.entity()).getData();
    ByteString size = ByteString.fromString(Integer.toHexString(body.size()) + "\r\n");
    return HttpResponse.create()
        .addHeader(MARK_HEADER)
        .addHeaders(reply.getHeaders())
        .withEntity(reply.entity().getContentType(), size.concat(body).concat(LAST));
  }

  /** Corrects the head of such a reply in the bytes that Akka HTTP rendered. */
  public static ByteString rewriteHead(ByteString bytes) {
    if (!bytes.take(MARKED.length()).decodeString(ISO_8859_1).equals(MARKED)) {
      return bytes;
    }
    String head = bytes.decodeString(ISO_8859_1);
    int length = head.indexOf(LENGTH);
    return CHUNKED
        .concat(bytes.slice(MARKED.length(), length))
        .concat(bytes.drop(head.indexOf("\r\n", length) + 2));
  }
}
