package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.http.exchange.ByteRange;
import dev.ringo.http.exchange.FailedDownloads;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.exchange.VerbatimHeader;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Operation;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.model.Value;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.request.object.StoredObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Serves GetObject, HeadObject and GetObjectAttributes. */
record ObjectReads(GatewayContext context, ObjectStore store) {

  private static final HttpHeader ACCEPT_RANGES = RawHeader.create("Accept-Ranges", "bytes");
  private static final List<String> ATTRIBUTES =
      List.of("ETag", "Checksum", "ObjectParts", "StorageClass", "ObjectSize");

  /**
   * Returns the version that a request names, without its content. Fails if it is missing or a
   * delete marker.
   */
  static CompletionStage<StoredObject> find(ObjectStore store, S3Request request, Bucket bucket) {
    return require(
        request,
        store
            .log()
            .head(
                bucket,
                request.key().getBytes(StandardCharsets.UTF_8),
                Arguments.version(request)));
  }

  private static CompletionStage<StoredObject> require(
      S3Request request, CompletionStage<Optional<StoredObject>> read) {
    Optional<VersionId> id = Arguments.version(request);
    return read.thenApply(
        found -> {
          StoredObject object =
              found.orElseThrow(() -> notFound(id).withHeader(S3Replies.DELETE_MARKER, "false"));
          if (object.version().isDeleteMarker()) {
            S3Exception error =
                id.isEmpty()
                    ? noSuchKey()
                    : S3Error.METHOD_NOT_ALLOWED
                        .exception("The version is a delete marker.")
                        .withHeader("Allow", "DELETE");
            throw error
                .withHeader(S3Replies.DELETE_MARKER, "true")
                .withHeader(S3Replies.VERSION_ID, object.version().id().toString());
          }
          return object;
        });
  }

  static S3Exception notFound(Optional<VersionId> id) {
    return id.isEmpty()
        ? noSuchKey()
        : S3Error.NO_SUCH_VERSION.exception("The key has no such version.");
  }

  static S3Exception noSuchKey() {
    return S3Error.NO_SUCH_KEY.exception("The key does not exist.");
  }

  CompletionStage<HttpResponse> get(S3Request request, Bucket bucket) {
    return (request.method().equals("HEAD")
            ? find(store, request, bucket)
            : require(request, store.get(bucket, request.key(), Arguments.version(request))))
        .thenCompose(
            object ->
                new ObjectParts(context, object)
                    .select(request)
                    .thenApply(
                        part ->
                            reply(request, object, part)
                                .addHeaders(expiration(request, bucket, object.version()))
                                .addHeaders(S3Replies.version(bucket, object.version().id()))
                                .addAttribute(
                                    S3Operation.READ_ENTRY, object.version().entry().origin())))
        .thenCompose(
            reply ->
                FailedDownloads.check(
                    reply,
                    failure -> {
                      throw S3Exception.of(failure);
                    }));
  }

  private static List<HttpHeader> expiration(
      S3Request request, Bucket bucket, ObjectVersion version) {
    return request.parameter("versionId").isPresent()
        ? List.of()
        : ObjectHeaders.expiration(
            bucket, request.key(), version.attributes(), version.size(), version.lastModified());
  }

  private HttpResponse reply(
      S3Request request, StoredObject object, Optional<ObjectParts.Selected> part) {
    ObjectVersion version = object.version();
    List<HttpHeader> headers = new ArrayList<>(ObjectHeaders.forCaches(request, version));
    if (Conditions.isNotModified(request, "", version)) {
      return S3Replies.OK.withStatus(StatusCodes.NOT_MODIFIED).addHeaders(headers);
    }
    headers.addAll(ObjectHeaders.forContent(request, version));
    headers.add(ACCEPT_RANGES);
    if (part.isPresent()) {
      return partReply(request, object, part.get()).addHeaders(headers);
    }
    Optional<ByteRange> range = rangeOf(request, version);
    if (range.isPresent()) {
      headers.add(RawHeader.create("Content-Range", range.get().contentRange(version.size())));
    } else if (wantsChecksum(request)) {
      headers.addAll(ObjectChecksum.headers(ObjectChecksum.of(version.attributes())));
    }
    return content(request, object.value(), range.orElse(new ByteRange(0, version.size())))
        .withStatus(range.isPresent() ? StatusCodes.PARTIAL_CONTENT : StatusCodes.OK)
        .addHeaders(headers);
  }

  private HttpResponse partReply(
      S3Request request, StoredObject object, ObjectParts.Selected part) {
    List<HttpHeader> checksum = wantsChecksum(request) ? part.checksum() : List.of();
    HttpResponse reply =
        content(request, object.value(), part.range())
            .addHeader(RawHeader.create("x-amz-mp-parts-count", Integer.toString(part.count())))
            .addHeaders(checksum);
    // Content-Range cannot describe an empty part.
    return part.range().isEmpty()
        ? reply
        : reply
            .withStatus(StatusCodes.PARTIAL_CONTENT)
            .addHeader(
                RawHeader.create(
                    "Content-Range", part.range().contentRange(object.version().size())));
  }

  private static boolean wantsChecksum(S3Request request) {
    Optional<String> mode = request.header("x-amz-checksum-mode");
    if (!mode.orElse("ENABLED").equalsIgnoreCase("ENABLED")) {
      throw Arguments.invalid("x-amz-checksum-mode must be ENABLED.");
    }
    return mode.isPresent();
  }

  private static Optional<ByteRange> rangeOf(S3Request request, ObjectVersion version) {
    Optional<ByteRange> range =
        request
            .header("range")
            .filter(any -> Conditions.allowsRange(request, version))
            .flatMap(text -> ByteRange.parse(text, version.size()));
    if (range.isPresent() && range.get().isEmpty()) {
      throw S3Error.INVALID_RANGE
          .exception("The object has " + version.size() + " bytes.")
          .withHeader("Content-Range", "bytes */" + version.size());
    }
    return range;
  }

  private HttpResponse content(S3Request request, Value value, ByteRange range) {
    if (request.method().equals("HEAD")) {
      return S3Replies.OK.addHeader(
          new VerbatimHeader("Content-Length", Long.toString(range.length())));
    } else if (range.isEmpty()) {
      return S3Replies.OK;
    }
    HttpResponse reply = StreamedReply.ofValue(ContentTypes.NO_CONTENT_TYPE, value, range, context);
    if (reply.status().isFailure()) {
      throw S3Exception.of(Refusal.TOO_MANY_REPLIES);
    }
    return reply;
  }

  CompletionStage<HttpResponse> attributes(S3Request request, Bucket bucket) {
    List<String> wanted =
        Stream.of(request.header("x-amz-object-attributes").orElse("").split(",", -1))
            .map(String::strip)
            .toList();
    if (!ATTRIBUTES.containsAll(wanted)) {
      throw Arguments.invalid("x-amz-object-attributes must list some of " + ATTRIBUTES + ".");
    }
    return find(store, request, bucket)
        .thenCompose(
            object -> {
              ObjectVersion version = object.version();
              XmlWriter xml = attributesOf(version, wanted);
              CompletionStage<XmlWriter> all =
                  wanted.contains("ObjectParts")
                      ? new ObjectParts(context, object).write(request, xml)
                      : completedFuture(xml);
              return all.thenApply(
                  document ->
                      S3Replies.xml(document)
                          .addHeader(ObjectHeaders.lastModified(version))
                          .addHeaders(S3Replies.version(bucket, version.id())));
            });
  }

  private static XmlWriter attributesOf(ObjectVersion version, List<String> wanted) {
    XmlWriter xml = XmlWriter.document("GetObjectAttributesResponse");
    if (wanted.contains("ETag")) {
      xml.add("ETag", version.etag());
    }
    if (wanted.contains("Checksum")) {
      ObjectChecksum.of(version.attributes())
          .ifPresent(checksum -> ObjectChecksum.write(xml.start("Checksum"), checksum).end());
    }
    if (wanted.contains("StorageClass")) {
      xml.add("StorageClass", ObjectHeaders.STORAGE_CLASS);
    }
    if (wanted.contains("ObjectSize")) {
      xml.add("ObjectSize", version.size());
    }
    return xml;
  }
}
