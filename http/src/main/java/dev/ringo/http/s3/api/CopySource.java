package dev.ringo.http.s3.api;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.format.Digests;
import dev.ringo.http.exchange.BlobDownload;
import dev.ringo.http.exchange.ByteRange;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.ContentStream;
import dev.ringo.http.s3.exchange.CopyHeader;
import dev.ringo.http.s3.exchange.S3Body;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.exchange.SpooledContent;
import dev.ringo.model.ReadException;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.Versioning;
import dev.ringo.request.object.StoredObject;
import dev.ringo.ring.DomainName;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The version that a copy reads.
 *
 * @param isCurrent whether the request names no version
 */
record CopySource(
    Bucket bucket, String key, boolean isCurrent, StoredObject object, Caller caller) {

  static final String HEADER = CopyHeader.NAME;

  /** Finds a request's source, if the caller may read it and it meets the conditions. */
  static CompletionStage<CopySource> find(ObjectStore store, S3Request request) {
    CopyHeader names =
        CopyHeader.of(request)
            .orElseThrow(
                () ->
                    Arguments.invalid(
                        HEADER + " must have the form BUCKET/KEY, in URL-encoded UTF-8."));
    DomainName domain = S3Request.domainOf(names.bucket());
    String key = names.key();
    S3Request read =
        request.at(names.bucket(), key).asOperation("GetObject", names.version().isPresent());
    read.require(Permission.READ);
    Arguments.checkKey(key);
    Optional<VersionId> id = names.version().map(Arguments::parseVersion);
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
                                bucket,
                                key,
                                id.isEmpty(),
                                checked(request, found, id),
                                request.caller())));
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
    ContentStream content = stream(context, range, algorithm);
    return SpooledContent.receive(
        new Uploads(context),
        content.bytes(),
        OptionalLong.of(range.length()),
        target,
        upload -> {
          ContentStream.Verified digests = content.verify().get();
          return consumer.apply(
              new S3Body.Payload(upload, range.length(), digests.md5(), digests.checksum()));
        });
  }

  /** Streams a range, and computes its checksum if an algorithm is given. */
  ContentStream stream(
      GatewayContext context, ByteRange range, Optional<ChecksumAlgorithm> algorithm) {
    MessageDigest md5 = Digests.md5();
    Optional<MessageDigest> checksum = algorithm.map(ChecksumAlgorithm::newDigest);
    Source<ByteString, ?> bytes =
        BlobDownload.of(context, object.value(), range)
            .mapError(Throwable.class, failure -> S3Exception.of(ReadException.failureOf(failure)))
            .map(
                data -> {
                  caller.charge(data.size());
                  data.getByteBuffers().forEach(md5::update);
                  checksum.ifPresent(sum -> data.getByteBuffers().forEach(sum::update));
                  return data;
                });
    return new ContentStream(
        bytes,
        () ->
            new ContentStream.Verified(
                md5.digest(),
                algorithm.map(name -> Checksum.of(name, checksum.orElseThrow().digest()))));
  }
}
