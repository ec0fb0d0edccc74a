package dev.ringo.http.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.AccessRecord.Deletion;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.reply.ReplyJson;
import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/**
 * Logs the requests of one connection. It watches the rendered replies, because Akka HTTP answers
 * unparsable requests itself. There, each head and each chunk begins a new piece. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class ConnectionLog {

  private static final int MAX_NAME_BYTES = 4096;
  private static final String LENGTH = "\r\nContent-Length: ";
  private static final ByteString LAST_CHUNK = ByteString.fromString("0\r\n\r\n");

  private final AccessLog log;
  private final InetAddress peer;
  private final Queue<Exchange> unanswered = new ArrayDeque<>();
  private boolean isClosed;

  public ConnectionLog(AccessLog log, Channel connection) {
    this.log = log;
    this.peer = ((InetSocketAddress) connection.remoteAddress()).getAddress();
    connection.closeFuture().addListener(closed -> onClosed());
  }

  /** Returns the next request with its {@link AccessRecord}. */
  public synchronized HttpRequest onRequest(HttpRequest request) {
    if (!log.isOn()) {
      return request;
    }
    Exchange exchange = new Exchange();
    exchange.isHead = request.method().equals(HttpMethods.HEAD);
    if (request.entity() instanceof HttpEntity.Strict body) {
      exchange.access.bytesIn = body.getData().size();
    }
    unanswered.add(exchange);
    if (isClosed) {
      onClosed();
    }
    return request.addAttribute(AccessRecord.ATTRIBUTE, exchange.access);
  }

  /** Counts the next piece of the output, and returns it. */
  public synchronized ByteString onOutput(ByteString piece) {
    if (log.isOn() && !isClosed && piece.nonEmpty()) {
      if (unanswered.isEmpty()) {
        unanswered.add(new Exchange());
        unanswered
            .element()
            .access
            .reply
            .complete(HttpResponse.create().addAttribute(AccessRecord.ERROR, "unreadable"));
      }
      if (unanswered.element().endsWith(piece)) {
        unanswered.remove().end(false);
      }
    }
    return piece;
  }

  private synchronized void onClosed() {
    isClosed = true;
    unanswered.forEach(exchange -> exchange.end(!exchange.endsAtClose));
    unanswered.clear();
  }

  private static String encode(byte[] name) {
    return name == null || name.length == 0
        ? null
        : PercentEncoding.encode(Arrays.copyOf(name, Math.min(name.length, MAX_NAME_BYTES)))
            .replace("%2F", "/");
  }

  private static String encode(String name) {
    return name == null ? null : encode(name.getBytes(UTF_8));
  }

  private static Deletion encode(Deletion it) {
    return new Deletion(encode(it.key()), it.version().map(ConnectionLog::encode), it.error());
  }

  private final class Exchange {
    private final AccessRecord access = new AccessRecord();
    private final Instant time = Instant.now();
    private final long begin = System.nanoTime();
    private boolean isHead;
    private boolean isChunked;
    private boolean endsAtClose;
    private int status;
    private long length = Long.MAX_VALUE;
    private long sent;

    /** Counts a piece, and returns whether it is the reply's last (RFC 9112, section 6.3). */
    boolean endsWith(ByteString piece) {
      ByteString body = status < 200 ? afterHead(piece) : piece;
      sent += body.size();
      return isChunked ? body.equals(LAST_CHUNK) : sent >= length;
    }

    private ByteString afterHead(ByteString piece) {
      String text = piece.decodeString(ISO_8859_1);
      String head = text.substring(0, text.indexOf("\r\n\r\n") + 4);
      status = Integer.parseInt(head.split(" ", 3)[1]);
      int at = head.lastIndexOf(LENGTH);
      if (status >= 200 && (isHead || status == 204 || status == 304)) {
        length = 0;
      } else if (at >= 0) {
        length = Long.parseLong(head.substring(at + LENGTH.length(), head.indexOf('\r', at + 1)));
      } else if (status >= 200) {
        isChunked = head.contains("\r\nTransfer-Encoding: chunked");
        endsAtClose = !isChunked;
      }
      return piece.drop(head.length());
    }

    /** Waits for the outcome, so that a client cannot hide a deletion by disconnecting. */
    void end(boolean isAborted) {
      access.reply.thenAccept(reply -> log.add(format(reply, isAborted)));
    }

    private String format(HttpResponse reply, boolean isAborted) {
      InetAddress client = log.proxies.client(peer, Objects.toString(access.forwardedFor, ""));
      Map<String, Object> line = new LinkedHashMap<>();
      line.put("time", time.toString());
      line.put("request_id", access.id);
      line.put("client", NetUtil.toAddressString(client));
      line.put("token", access.token);
      line.put("claimed_token", access.claimedToken);
      line.put("method", encode(access.method));
      line.put("operation", access.operation);
      line.put("bucket", encode(access.bucket));
      line.put("key", log.hasKeys ? encode(access.key) : null);
      line.put("version", encode(access.version));
      line.put("status", status < 200 ? reply.status().intValue() : status);
      line.put("error", reply.getAttribute(AccessRecord.ERROR).orElse(null));
      line.put("aborted", isAborted ? true : null);
      line.put("bytes_in", access.bytesIn);
      line.put("bytes_out", sent);
      line.put("duration_us", (System.nanoTime() - begin) / 1000);
      var batch = reply.getAttribute(AccessRecord.DELETIONS).filter(any -> log.hasKeys);
      batch.ifPresent(
          it -> line.put("objects", it.objects().stream().map(ConnectionLog::encode).toList()));
      line.values().removeIf(Objects::isNull);
      return new String(ReplyJson.write(line), UTF_8);
    }
  }
}
