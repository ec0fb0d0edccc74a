package dev.ringo.http.s3.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.bucket.ChangedKeys;
import dev.ringo.bucket.ChangedKeys.Loss;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.reply.RollbackReply;
import dev.ringo.http.reply.RollbackReply.Action;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.exchange.SpooledContent;
import dev.ringo.model.Failure;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.Versioning;
import dev.ringo.objects.WriteOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Serves one page of a rollback, which makes keys read as they did at a time by adding copies of
 * old versions and delete markers. A GET only says what a POST would do.
 */
record RollbackRequests(GatewayContext context, ObjectStore store) {

  /** The number of keys that are written at once. */
  private static final int PARALLELISM = 16;

  /** After this time, a page starts no further key, so that its client sees progress. */
  private static final Duration PAGE_TIME = Duration.ofSeconds(5);

  private static final String WRITTEN_MEANWHILE = "it was written during the rollback";

  CompletionStage<HttpResponse> serve(S3Request request, Bucket bucket) {
    String prefix = request.parameter("prefix").orElse("");
    // The route of a POST has checked only the permission to write.
    request.at(request.bucket(), prefix).require(Permission.READ);
    if (bucket.policy().isStandby()) {
      throw S3Exception.of(Failure.STANDBY);
    } else if (bucket.versioning() != Versioning.ENABLED) {
      throw S3Error.INVALID_BUCKET_STATE.exception(
          "A rollback needs versioning to be enabled, because it must keep what it replaces.");
    }
    ChangedKeys changed = store.changedSince(bucket, timeOf(request, bucket));
    Optional<String> warning =
        Optional.of(
                "The bucket has had an erasure since then, or expires its values."
                    + " Keys that have vanished that way cannot be named or restored.")
            .filter(any -> changed.mayOmitKeys());
    return changed
        .page(scanOf(request), prefix.getBytes(UTF_8))
        .thenApply(
            page ->
                SlowReply.afterSpaces(
                    ContentTypes.APPLICATION_JSON,
                    rollBack(request, bucket, page, warning).thenApply(Replies::jsonOf)));
  }

  private Instant timeOf(S3Request request, Bucket bucket) {
    Instant time =
        request
            .parameter("to")
            .flatMap(Parameters::parseTime)
            .orElseThrow(() -> Arguments.invalid("to must be " + Parameters.TIME_FORMAT + "."));
    if (time.getEpochSecond() > context.clock().now().getEpochSecond()) {
      throw Arguments.invalid("The time is in the future. Check its date and its zone.");
    } else if (time.isBefore(bucket.created())) {
      throw Arguments.invalid(
          "The bucket was only created at %s. Imported versions count from their arrival."
              .formatted(bucket.created()));
    }
    return time;
  }

  private static Scan scanOf(S3Request request) {
    Optional<byte[]> token = Arguments.continuation(request);
    if (token.isEmpty()) {
      return Scan.of(ScanCursor.START);
    }
    List<ScanCursor> range =
        Arrays.stream(new String(token.get(), UTF_8).split(" ", -1))
            .map(it -> ScanCursor.parse(it).orElseThrow(Arguments::invalidToken))
            .toList();
    if (range.size() != 2) {
      throw Arguments.invalidToken();
    }
    return new Scan(range.get(0), Optional.of(range.get(1)));
  }

  private static String tokenOf(Scan scan) {
    return Arguments.tokenAfter((scan.from() + " " + scan.end().orElseThrow()).getBytes(UTF_8));
  }

  private CompletionStage<RollbackReply> rollBack(
      S3Request request, Bucket bucket, ChangedKeys.Page page, Optional<String> warning) {
    List<ChangedKeys.Key> due = page.keys().stream().filter(it -> !readsRight(it)).toList();
    long deadline = System.nanoTime() + PAGE_TIME.toNanos();
    return Source.from(due)
        .takeWhile(any -> deadline - System.nanoTime() > 0, true)
        .mapAsyncUnordered(PARALLELISM, key -> rollBack(request, bucket, key))
        .runWith(Sink.seq(), context.materializer())
        .thenApply(
            done -> {
              Optional<Scan> next =
                  done.size() < due.size()
                      ? Optional.of(due.get(done.size() - 1).next())
                      : page.next();
              return new RollbackReply(done, next.map(RollbackRequests::tokenOf), warning);
            });
  }

  private static boolean readsRight(ChangedKeys.Key key) {
    return key.loss().filter(it -> it != Loss.VERSION && it != Loss.TAGS).isEmpty()
        && key.then().map(ObjectVersion::size).equals(key.now().map(ObjectVersion::size))
        && key.then()
            .map(RollbackRequests::metadataOf)
            .equals(key.now().map(RollbackRequests::metadataOf));
  }

  /**
   * Returns the headers, tags and digests of a version. Its copy keeps the ETag and the checksum
   * even if it has other parts, so that a later rollback recognizes it.
   */
  private static Metadata metadataOf(ObjectVersion version) {
    Metadata tagged =
        ObjectHeaders.withTags(ObjectHeaders.metadataOf(version), version.attributes().tags());
    return ObjectChecksum.addTo(
            Attributes.of(tagged).withEtag(version.etag()), ObjectChecksum.of(version.attributes()))
        .applyTo(tagged);
  }

  private CompletionStage<RollbackReply.Key> rollBack(
      S3Request request, Bucket bucket, ChangedKeys.Key key) {
    String name = new String(key.key(), UTF_8);
    Optional<String> loss = key.loss().map(RollbackRequests::describe);
    if (key.loss().filter(it -> it != Loss.TAGS).isPresent()) {
      return completedFuture(outcome(key, Action.LOST, loss));
    } else if (key.isWrittenMeanwhile()) {
      return completedFuture(outcome(key, Action.FAILED, Optional.of(WRITTEN_MEANWHILE)));
    } else if (name.isEmpty() || !Arrays.equals(name.getBytes(UTF_8), key.key())) {
      return completedFuture(outcome(key, Action.FAILED, Optional.of("S3 has no such key")));
    }
    return completedFuture(request.at(request.bucket(), name))
        .thenCompose(it -> it.isRead() ? completedFuture(null) : write(it, bucket, key))
        .thenApply(
            done -> outcome(key, key.then().isPresent() ? Action.RESTORE : Action.DELETE, loss))
        .exceptionallyCompose(S3Failures::rethrow)
        .exceptionally(
            failure ->
                outcome(
                    key,
                    Action.FAILED,
                    Optional.of(S3Exception.of(failure, "for a rollback").getMessage())));
  }

  private static String describe(Loss loss) {
    return switch (loss) {
      case VERSION -> "its version of that time was deleted permanently, expired or overwritten";
      case REMOVED_HISTORY -> "a version that it may have had then was erased or deleted for good";
      case OVERWRITTEN_HISTORY -> "it was written without versioning since, so its past is unknown";
      case EXPIRED_HISTORY -> "a version that it may have had then has expired";
      case TAGS -> "check its tags: those of that time may have been compacted";
    };
  }

  private static RollbackReply.Key outcome(
      ChangedKeys.Key key, Action action, Optional<String> message) {
    return new RollbackReply.Key(
        new String(key.key(), UTF_8),
        PercentEncoding.encode(key.key()),
        action,
        key.then().map(ObjectVersion::size).filter(any -> action == Action.RESTORE),
        message);
  }

  private CompletionStage<?> write(S3Request request, Bucket bucket, ChangedKeys.Key key) {
    // Without the right to destroy, nothing is replaced if versioning is suspended meanwhile.
    WriteOptions ifUnchanged =
        WriteOptions.DEFAULT
            .withMayDestroy(false)
            .withCondition(
                current -> {
                  if (!current
                      .map(it -> it.entry().id())
                      .equals(key.now().map(it -> it.entry().id()))) {
                    throw S3Error.PRECONDITION_FAILED.exception(WRITTEN_MEANWHILE);
                  }
                });
    if (key.then().isEmpty()) {
      request.asOperation("DeleteObject", false).require(Permission.WRITE);
      return store.delete(bucket, request.key(), Optional.empty(), ifUnchanged);
    }
    request.asOperation("GetObject", true).require(Permission.READ);
    request.asOperation("CopyObject", false).require(Permission.APPEND);
    NewObject copy =
        new NewObject(bucket, request.key(), metadataOf(key.then().get()), ifUnchanged);
    store.log().checkLimits(bucket.name(), copy.metadata());
    // Unlike "null", the id of its entry names no other version.
    Optional<VersionId> id = key.then().map(it -> new VersionId(it.entry().origin()));
    return store
        .get(bucket, request.key(), id)
        .thenApply(found -> found.orElseThrow(() -> ObjectReads.notFound(id)))
        .thenApply(found -> new CopySource(bucket, request.key(), false, found, request.caller()))
        .thenCompose(it -> new ObjectWrites(context, store).copy(it, copy, Optional.empty()))
        .thenApply(SpooledContent::unlessRefused);
  }
}
