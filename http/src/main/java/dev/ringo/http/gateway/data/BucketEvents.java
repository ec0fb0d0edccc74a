package dev.ringo.http.gateway.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.NotUsed;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.StreamTcpException;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Replies;
import dev.ringo.model.GetOptions;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult.Entry;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.ObjectEvent;
import dev.ringo.objects.search.Positions;
import dev.ringo.request.object.ObjectLog;
import dev.ringo.request.scan.Scans;
import dev.ringo.ring.DomainName;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Follows the log of a bucket, and writes each event as a line {@code {"Records":[record]}}. */
public final class BucketEvents implements DomainRead.Format {

  /** A record can be much larger than its entry, so a page is encoded piece by piece. */
  private static final int ENTRIES_PER_PIECE = 16;

  private static final ByteString NO_RECORDS = Replies.line(Map.of("Records", List.of()));

  private enum Protocol {
    /** Has cursors, and URL-encoded keys as webhooks expect them. */
    NATIVE,
    /** Has plain keys, and neither cursors nor error messages. */
    MINIO
  }

  private final DomainName bucket;
  private final EventFilter filter;
  private final Protocol protocol;

  private BucketEvents(DomainName bucket, EventFilter filter, Protocol protocol) {
    this.bucket = bucket;
    this.filter = filter;
    this.protocol = protocol;
  }

  /** Serves MinIO's ListenBucketNotification, from now on. Errors are {@link Refusal} replies. */
  public static CompletionStage<HttpResponse> listen(
      Bucket bucket, Map<String, String> parameters, GatewayContext context) {
    EventFilter filter = EventFilter.of(parameters);
    if (filter.names().isEmpty()) {
      String message = "events must match one of " + ObjectEvent.NAMES + ".";
      return CompletableFuture.completedFuture(new Refusal(ErrorCode.INVALID, message).reply());
    }
    return new BucketEvents(bucket.name().baseName(), filter, Protocol.MINIO)
        .read(Scans.END, GetOptions.within(context.timeouts().get()), context)
        .respond(failure -> new Refusal(Failures.code(failure), failure.message()).reply());
  }

  /** Serves {@code ?events} of the native API, from a cursor or from now on. */
  static Operation follow(Call call, DomainName bucket, GatewayContext context) {
    Parameters parameters = call.parameters();
    parameters.allowOnly(List.of("events", "from", "timeout", "partial", "skip-expired"));
    DomainRead read =
        new BucketEvents(bucket, EventFilter.ALL, Protocol.NATIVE)
            .read(
                parameters.flag("from") ? parameters.from() : Scans.END,
                call.getOptions(),
                context);
    return () -> read.respond(Failures::coded);
  }

  private DomainRead read(ScanCursor from, GetOptions options, GatewayContext context) {
    ObjectLog log = context.objects().log().with(options);
    DomainRead.Scanner scanner = (scan, max) -> log.changes(bucket, scan, max);
    return new DomainRead(
        new DomainRead.Query(scanner, this, Scan.of(from), Long.MAX_VALUE, true), context);
  }

  @Override
  public ContentType contentType() {
    return Replies.JSON_LINES;
  }

  /** A stream whose filter drops all entries must not fall silent. */
  @Override
  public boolean hasPagePositions() {
    return true;
  }

  @Override
  public Source<ByteString, NotUsed> encode(
      List<Entry> entries, Map<String, Object> position, GatewayContext context) {
    if (protocol == Protocol.MINIO && position.containsKey("end")) {
      // After an orderly end, clients would reconnect without reporting the gap.
      return Source.failed(new StreamTcpException("the events ended: " + position.get("message")));
    }
    Source<ByteString, NotUsed> lines =
        Source.from(entries)
            .grouped(ENTRIES_PER_PIECE)
            .map(some -> Replies.linesOf(some.stream().flatMap(entry -> lineOf(entry).stream())))
            .filter(ByteString::nonEmpty);
    return position.isEmpty()
        ? lines
        : lines.concat(
            Source.single(protocol == Protocol.MINIO ? NO_RECORDS : Replies.line(position)));
  }

  /** Omits keys that are not UTF-8, as listings do. */
  private Optional<Map<String, Object>> lineOf(Entry entry) {
    String key = new String(entry.key(), UTF_8);
    if (!filter.selectsKey(key) || !Arrays.equals(entry.key(), key.getBytes(UTF_8))) {
      return Optional.empty();
    }
    String shown = protocol == Protocol.MINIO ? key : URLEncoder.encode(key, UTF_8);
    long position = Positions.of(entry.next().chunk(), entry.next().index() - 1);
    return ObjectEvent.of(ObjectLog.entryOf(entry.value()))
        .filter(event -> filter.names().contains(event.name()))
        .map(event -> List.of(event.toRecord(bucket.toString(), shown, position)))
        .map(
            records ->
                protocol == Protocol.MINIO
                    ? Replies.object("Records", records)
                    : Replies.object("Records", records, "next", entry.next().toString()));
  }
}
