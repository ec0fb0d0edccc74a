package dev.ringo.http.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import dev.ringo.format.Frame;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.AccessRecord.Deletion;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.reply.ReplyJson;
import dev.ringo.ring.DomainName;
import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * Logs the requests of one connection. It watches the rendered replies, to see where each ends.
 * There, each head and each chunk begins a new piece. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class ConnectionLog {

  /** Anybody can send a request that fails, so its names are cut. */
  private static final int MAX_BYTES_IF_FAILED = 128;

  /** Valid methods and versions are shorter. */
  private static final int MAX_WORD_BYTES = 40;

  /** The objects of a batch deletion are spread over lines with about this many bytes of names. */
  private static final int MAX_OBJECTS_BYTES = 8 * 1024;

  private static final int USUAL_HEAD_BYTES = 1024;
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
    if (!unanswered.isEmpty() && piece.nonEmpty() && unanswered.element().endsWith(piece)) {
      unanswered.remove().end(false);
    }
    return piece;
  }

  private synchronized void onClosed() {
    isClosed = true;
    unanswered.forEach(exchange -> exchange.end(!exchange.endsAtClose));
    unanswered.clear();
  }

  private static String encode(byte[] name, int maxBytes) {
    if (name == null || name.length == 0) {
      return null;
    }
    byte[] kept = Arrays.copyOf(name, Math.min(name.length, maxBytes));
    // No encoded name has an asterisk.
    return PercentEncoding.encode(kept).replace("%2F", "/") + (name.length > maxBytes ? "*" : "");
  }

  private static String encode(String name, int maxBytes) {
    return name == null ? null : encode(name.getBytes(UTF_8), maxBytes);
  }

  private static int maxBytes(boolean hasFailed) {
    return hasFailed ? MAX_BYTES_IF_FAILED : Frame.MAX_KEY_BYTES;
  }

  /** Returns the objects for each line of a request. */
  private List<Optional<List<Deletion>>> objectsOf(HttpResponse reply) {
    Optional<AccessRecord.Deletions> all = reply.getAttribute(AccessRecord.DELETIONS);
    if (all.isEmpty() || !log.hasKeys) {
      return List.of(Optional.empty());
    }
    List<List<Deletion>> lines = new ArrayList<>();
    int bytes = MAX_OBJECTS_BYTES;
    for (Deletion it : all.get().objects()) {
      String key = encode(it.key(), maxBytes(it.error().isPresent()));
      int size = key.length() + 2 * MAX_WORD_BYTES;
      if (bytes + size > MAX_OBJECTS_BYTES) {
        lines.add(new ArrayList<>());
        bytes = 0;
      }
      bytes += size;
      Optional<String> version = it.version().map(id -> encode(id, MAX_WORD_BYTES));
      lines.get(lines.size() - 1).add(new Deletion(key, version, it.error()));
    }
    return lines.stream().map(Optional::of).toList();
  }

  /** The fields of {@code docs/operations/monitor.md#log-requests}. Null ones are omitted. */
  private record Line(
      @JsonSerialize(using = ToStringSerializer.class) Instant time,
      String requestId,
      String client,
      String token,
      String subject,
      String session,
      String claimedToken,
      String method,
      String operation,
      String bucket,
      String key,
      String version,
      String sourceBucket,
      String sourceKey,
      String sourceVersion,
      int status,
      Optional<String> error,
      Boolean aborted,
      long bytesIn,
      long bytesOut,
      long durationUs,
      Optional<List<Deletion>> objects) {
    private static final int FIXED_BYTES = 256;

    int estimatedBytes() {
      return objects.isPresent() || sourceBucket != null
          ? toJson().length()
          : FIXED_BYTES + lengthOf(method) + lengthOf(bucket) + lengthOf(key) + lengthOf(version);
    }

    private static int lengthOf(String field) {
      return field == null ? 0 : field.length();
    }

    String toJson() {
      return new String(ReplyJson.write(this), UTF_8);
    }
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
      // The piece may include a large body.
      String start = piece.take(USUAL_HEAD_BYTES).decodeString(ISO_8859_1);
      String text = start.contains("\r\n\r\n") ? start : piece.decodeString(ISO_8859_1);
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
      access.reply.thenAccept(
          reply -> AccessRecord.errorOf(reply).thenAccept(error -> add(reply, error, isAborted)));
    }

    private void add(HttpResponse reply, Optional<String> error, boolean isAborted) {
      for (Optional<List<Deletion>> objects : objectsOf(reply)) {
        Line line = toLine(reply, error, isAborted, objects);
        log.add(line.estimatedBytes(), line::toJson);
      }
    }

    private Line toLine(
        HttpResponse reply,
        Optional<String> error,
        boolean isAborted,
        Optional<List<Deletion>> objects) {
      int max = maxBytes(reply.status().isFailure());
      return new Line(
          time,
          access.id,
          NetUtil.toAddressString(
              access.forwardedFor == null ? peer : log.proxies.client(peer, access.forwardedFor)),
          access.token,
          access.subject,
          access.session,
          access.claimedToken,
          encode(access.method, MAX_WORD_BYTES),
          access.operation,
          encode(access.bucket, Math.min(max, DomainName.MAX_BYTES)),
          log.hasKeys ? encode(access.key, max) : null,
          encode(access.version, MAX_WORD_BYTES),
          encode(access.sourceBucket, max),
          log.hasKeys ? encode(access.sourceKey, max) : null,
          encode(access.sourceVersion, MAX_WORD_BYTES),
          status < 200 ? reply.status().intValue() : status,
          error,
          isAborted ? true : null,
          access.bytesIn,
          sent,
          (System.nanoTime() - begin) / 1000,
          objects);
    }
  }
}
