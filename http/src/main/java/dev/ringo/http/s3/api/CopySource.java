package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RequestEntity;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.client.internal.Content;
import dev.ringo.client.internal.StoredObject;
import dev.ringo.http.exchange.ByteRange;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.S3Body;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.Versioning;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.SpooledBlob;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The version that a copy reads.
 *
 * @param isCurrent whether the request names no version
 */
record CopySource(Bucket bucket, String key, boolean isCurrent, StoredObject object) {

  static final String HEADER = "x-amz-copy-source";

  private static final Pattern PATH = Pattern.compile("/?([^/]+)/(.+)", Pattern.DOTALL);

  /** Finds a request's source, if the caller may read it and it meets the conditions. */
  static CompletionStage<CopySource> find(ObjectStore store, S3Request request) {
    String[] fields = request.header(HEADER).orElseThrow().split("\\?versionId=", 2);
    Matcher path = PATH.matcher(Arguments.decode(HEADER, fields[0]));
    if (!path.matches()) {
      throw Arguments.invalid(HEADER + " must have the form BUCKET/KEY.");
    }
    DomainName domain = S3Request.domainOf(path.group(1));
    request.require(Permission.READ, domain);
    String key = path.group(2);
    Arguments.checkKey(key);
    Optional<VersionId> id = Stream.of(fields).skip(1).findFirst().map(Arguments::parseVersion);
    return store
        .buckets()
        .find(domain)
        .thenCompose(
            bucket ->
                store
                    .get(bucket, key, id)
                    .thenApply(
                        found ->
                            new CopySource(
                                bucket, key, id.isEmpty(), checked(request, found, id))));
  }

  private static StoredObject checked(
      S3Request request, Optional<StoredObject> found, Optional<VersionId> id) {
    StoredObject object = found.orElseThrow(() -> ObjectReads.notFound(id));
    if (object.version().isDeleteMarker()) {
      throw id.isEmpty()
          ? ObjectReads.noSuchKey()
          : S3Error.INVALID_REQUEST.exception("A delete marker cannot be copied.");
    } else if (Conditions.isNotModified(request, HEADER + "-", object.version())) {
      throw Conditions.failed();
    }
    return object;
  }

  ObjectVersion version() {
    return object.version();
  }

  /** Returns the reply's header for this version, if its bucket has versioning. */
  List<HttpHeader> headers() {
    return bucket.versioning() == Versioning.OFF
        ? List.of()
        : List.of(RawHeader.create(HEADER + "-version-id", version().id().toString()));
  }

  /** Receives a range like the body of an upload to a domain, within the same limits. */
  CompletionStage<HttpResponse> receive(
      GatewayContext context,
      ByteRange range,
      DomainName target,
      Optional<ChecksumAlgorithm> algorithm,
      Function<S3Body.Payload, CompletionStage<HttpResponse>> consumer) {
    long max = context.client().limits().max();
    if (range.length() > max) {
      throw S3Error.ENTITY_TOO_LARGE.exception(
          "One request can copy at most " + max + " bytes. Copy the object in smaller parts.");
    }
    RequestEntity entity =
        range.isEmpty()
            ? HttpEntities.EMPTY
            : HttpEntities.create(
                ContentTypes.APPLICATION_OCTET_STREAM,
                range.length(),
                context.client().stream(object.value(), range.from(), range.to()));
    Optional<MessageDigest> digest = algorithm.map(ChecksumAlgorithm::newDigest);
    Uploads.Coding digesting =
        new Uploads.Coding(
            OptionalLong.of(range.length()),
            bytes -> {
              digest.ifPresent(sum -> bytes.getByteBuffers().forEach(sum::update));
              return bytes;
            });
    Uploads.Store store =
        upload -> {
          byte[] md5 = HexFormat.of().parseHex(new Content(upload.bytes(), upload.file()).md5());
          Optional<Checksum> checksum =
              algorithm.map(name -> Checksum.of(name, digest.orElseThrow().digest()));
          return completedFuture(new S3Body.Payload(upload, range.length(), md5, checksum))
              .thenCompose(consumer)
              .whenComplete(
                  (reply, failure) -> {
                    if (failure != null) {
                      upload.file().ifPresent(SpooledBlob::delete);
                    }
                  });
        };
    return new Uploads(context)
        .receive(HttpRequest.PUT("/").withEntity(entity), digesting, target, store)
        .thenApply(CopySource::checkComplete);
  }

  /** A source that ends early is the cluster's fault, unlike a request body that does. */
  private static HttpResponse checkComplete(HttpResponse reply) {
    if (reply
        .getAttribute(Refusal.ATTRIBUTE)
        .filter(Set.of(Refusal.TRUNCATED, Refusal.TOO_SLOW)::contains)
        .isPresent()) {
      throw S3Error.SERVICE_UNAVAILABLE.exception("The source could not be read. Try again.");
    }
    return reply;
  }
}
