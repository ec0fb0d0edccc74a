package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.format.Digests;
import dev.ringo.http.exchange.EntityTag;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.reply.ReplicaTotal;
import dev.ringo.http.reply.ReplyJson.Fields;
import dev.ringo.model.CreateTableResult;
import dev.ringo.model.CreateTableResult.TableCreated;
import dev.ringo.model.CreateTableResult.TableExists;
import dev.ringo.model.CreateTableResult.TableNotCreated;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.SizeResult;
import dev.ringo.model.SizeResult.NotCounted;
import dev.ringo.model.SizeResult.Size;
import dev.ringo.model.TableItem;
import dev.ringo.model.UpdateResult;
import dev.ringo.model.ValueResult;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.Conflict;
import dev.ringo.model.WriteResult.NotWritten;
import dev.ringo.model.WriteResult.UnknownWrite;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

final class TableReplies {

  private TableReplies() {}

  static HttpResponse set(WriteResult result) {
    HttpResponse reply = deleted(result);
    return result instanceof Written written ? withTag(reply, written.version()) : reply;
  }

  static HttpResponse deleted(WriteResult result) {
    if (result instanceof Written written) {
      return Replies.ok(Map.of("version", written.version()));
    } else if (result instanceof Conflict conflict) {
      return conflict(conflict.version());
    } else if (result instanceof NotWritten not) {
      return Replies.notStored(Failures.ofTable(not.failure()));
    }
    UnknownWrite unknown = (UnknownWrite) result;
    return Replies.unknown(
        ErrorCode.OUTCOME_UNKNOWN.reply(
            "The write may have been applied, or may still be applied later ("
                + unknown.message()
                + "). Read the key before retrying."));
  }

  static HttpResponse incremented(UpdateResult<Long> result) {
    if (result instanceof UpdateResult.Updated<Long> sum) {
      return withTag(
          Replies.ok(Replies.object("version", sum.version(), "value", sum.value())),
          sum.version());
    } else if (result instanceof UpdateResult.NotUpdated<Long> not) {
      return Replies.notStored(Failures.ofTable(not.failure()));
    }
    return Replies.unknown(
        ErrorCode.OUTCOME_UNKNOWN.reply(
            "The increment may have been counted, or may still be counted later ("
                + ((UpdateResult.UnknownUpdate<Long>) result).message()
                + "). If you repeat it, it may count twice."));
  }

  static HttpResponse defaultTtl(ValueResult<Duration> result, boolean isChange) {
    if (result instanceof ValueResult.Failed<Duration> failed) {
      HttpResponse reply = Failures.ofTable(failed.failure());
      return isChange && failed.failure().reason() == Reason.TIMEOUT
          ? Replies.unknown(reply)
          : reply;
    }
    return Replies.ok(Replies.object("ttl", result.orThrow().map(Duration::toSeconds)));
  }

  private static HttpResponse conflict(long version) {
    String message =
        version == 0
            ? "The key has no value: set it with If-None-Match: *."
            : "The key has version "
                + version
                + ". Read it again and retry the write with the current version.";
    HttpResponse reply =
        Replies.notStored(ErrorCode.VERSION_CONFLICT.reply(message, Map.of("version", version)));
    return version == 0 ? reply : withTag(reply, version);
  }

  private static HttpResponse withTag(HttpResponse reply, long version) {
    return reply.addHeader(RawHeader.create("ETag", EntityTag.of(version, false)));
  }

  static HttpResponse created(DomainName table, CreateTableResult result) {
    if (result instanceof TableCreated created) {
      Map<String, Object> body = Replies.object("table", table.toString());
      body.putAll(shape(created.partitions(), created.replicas()));
      return Replies.json(StatusCodes.CREATED, body);
    } else if (result instanceof TableExists existing) {
      return ErrorCode.TABLE_EXISTS.reply(
          "The table already exists.", shape(existing.partitions(), existing.replicas()));
    }
    Failure failure = ((TableNotCreated) result).failure();
    HttpResponse reply = Failures.ofTable(failure);
    return failure.reason() == Reason.TIMEOUT ? Replies.unknown(reply) : reply;
  }

  private static Map<String, Object> shape(int partitions, int replicas) {
    Map<String, Object> shape = Replies.object("partitions", partitions);
    shape.putAll(replicas(replicas));
    return shape;
  }

  static Map<String, Object> replicas(int replicas) {
    return Map.of("replicas", new ReplicaTotal(replicas));
  }

  static Fields entry(TableItem<byte[], byte[]> item) {
    return Replies.keyOf(item.key()).and(value(item.version(), item.deadline(), item.value()));
  }

  /**
   * Returns the fields of an entry in a table's listing. {@code listed} tells an import that an end
   * line must follow, because a listing that is cut off would otherwise equal an export.
   */
  static Fields listed(TableItem<byte[], byte[]> item) {
    return entry(item).and(json -> json.writeBooleanField("listed", true));
  }

  /** Returns the fields of an entry with a digest in place of its value. */
  static Fields version(TableItem<byte[], byte[]> item) {
    String sha256 = HexFormat.of().formatHex(Digests.sha256().digest(item.value()));
    return Replies.keyOf(item.key())
        .and(head(item.version(), item.deadline(), item.value()))
        .and(json -> json.writeStringField("sha256", sha256));
  }

  private static Fields head(long version, Optional<Instant> deadline, byte[] value) {
    return json -> {
      json.writeNumberField("version", version);
      if (deadline.isPresent()) {
        json.writeStringField("deadline", TimesToLive.format(deadline.get()));
      }
      json.writeNumberField("size", value.length);
    };
  }

  /** Returns the fields for a value. The JDK encodes base64 several times faster than Jackson. */
  static Fields value(long version, Optional<Instant> deadline, byte[] bytes) {
    return json -> {
      head(version, deadline, bytes).writeTo(json);
      json.writeFieldName("value");
      byte[] base64 = Base64.getEncoder().encode(bytes);
      json.writeRawUTF8String(base64, 0, base64.length);
    };
  }

  static HttpResponse counted(SizeResult result) {
    return result instanceof NotCounted not
        ? Failures.ofTable(not.failure())
        : Replies.ok(Map.of("size", ((Size) result).keys()));
  }
}
