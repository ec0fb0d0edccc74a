package dev.ringo.http.s3.api;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.bucket.MultipartUploads;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.ByteRange;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.ContentStream;
import dev.ringo.http.s3.exchange.S3Body;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.Upload;
import dev.ringo.objects.WriteOptions;
import dev.ringo.request.object.Content;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the requests that change a multipart upload. */
record MultipartRequests(GatewayContext context, ObjectStore store) {

  static final String COPY_RANGE = "x-amz-copy-source-range";

  private static final Pattern RANGE = Pattern.compile("bytes=([0-9]{1,18})-([0-9]{1,18})");

  /** Returns the open upload that a request names; see {@link Initiator#check}. */
  static CompletionStage<Upload> find(
      MultipartUploads uploads, S3Request request, Permission ofOthers) {
    return uploads
        .index()
        .require(request.key(), idIn(request))
        .thenApply(upload -> Initiator.check(request, upload, ofOthers));
  }

  private static EntryId idIn(S3Request request) {
    return request.parameter("uploadId").flatMap(Upload::parseId).orElseThrow(Upload::notFound);
  }

  CompletionStage<HttpResponse> create(S3Request request, Bucket bucket) {
    Metadata metadata = ObjectHeaders.ofNewObject(request, bucket);
    Optional<UploadChecksum> checksum = UploadChecksum.requestedBy(request);
    Attributes attributes = Initiator.addTo(Attributes.of(metadata), request);
    return store
        .uploads(bucket)
        .create(
            request.key(),
            checksum.map(mode -> mode.addTo(attributes)).orElse(attributes).applyTo(metadata))
        .thenApply(
            id ->
                S3Replies.xml(
                        document("InitiateMultipartUploadResult", request).add("UploadId", id))
                    .addHeaders(checksum.map(UploadChecksum::headers).orElse(List.of())));
  }

  static XmlWriter document(String root, S3Request request) {
    return XmlWriter.document(root).add("Bucket", request.bucket()).add("Key", request.key());
  }

  CompletionStage<HttpResponse> putPart(S3Request request, Bucket bucket) {
    int number = Arguments.partNumber(request.parameter("partNumber").orElse(""));
    Segments.checkRequestSize(request.body().maxLength());
    return find(store.uploads(bucket), request, Permission.WRITE)
        .thenCompose(
            upload ->
                Segments.areNeeded(context, request.body().maxLength())
                    ? SplitWrite.ofPart(
                            store.uploads(bucket),
                            upload,
                            number,
                            SplitWrite.cutter(
                                context, bucket.name(), request.body().stream(algorithmOf(upload))))
                        .thenApply(MultipartRequests::stored)
                    : request
                        .body()
                        .object(
                            bucket.name(),
                            algorithmOf(upload),
                            payload ->
                                write(bucket, upload, number, payload)
                                    .thenApply(MultipartRequests::stored)));
  }

  private static HttpResponse stored(ContentStream.Verified part) {
    return S3Replies.OK
        .addHeader(S3Replies.etag(part.etag()))
        .addHeaders(part.checksum().map(Checksum::header).stream().toList());
  }

  CompletionStage<HttpResponse> copyPart(S3Request request, Bucket bucket) {
    return find(store.uploads(bucket), request, Permission.WRITE)
        .thenCompose(upload -> copyPart(request, bucket, upload));
  }

  private CompletionStage<HttpResponse> copyPart(S3Request request, Bucket bucket, Upload upload) {
    int number = Arguments.partNumber(request.parameter("partNumber").orElse(""));
    return CopySource.find(store, request)
        .thenCompose(
            source ->
                SlowReply.ofCopy(
                        copyRange(
                            source,
                            rangeOf(request, source.version().size()),
                            bucket,
                            upload,
                            number),
                        context.materializer())
                    .thenApply(reply -> reply.addHeaders(source.headers())));
  }

  private CompletionStage<HttpResponse> copyRange(
      CopySource source, ByteRange range, Bucket bucket, Upload upload, int number) {
    Segments.checkRequestSize(range.length());
    return new CopyContent(context, source, range, algorithmOf(upload), false)
        .store(
            bucket.name(),
            (content, digests) ->
                write(bucket, upload, number, content, digests)
                    .thenApply(MultipartRequests::copied),
            cutter ->
                SplitWrite.ofPart(store.uploads(bucket), upload, number, cutter)
                    .thenApply(MultipartRequests::copied));
  }

  private static ByteRange rangeOf(S3Request request, long size) {
    if (request.header(COPY_RANGE).isEmpty()) {
      return new ByteRange(0, size);
    }
    Matcher bounds = RANGE.matcher(request.header(COPY_RANGE).get());
    if (!bounds.matches()) {
      throw Arguments.invalid(COPY_RANGE + " must have the form bytes=FIRST-LAST.");
    }
    long first = Long.parseLong(bounds.group(1));
    long last = Long.parseLong(bounds.group(2));
    if (first > last || last >= size) {
      throw S3Error.INVALID_RANGE.exception(
          "The range is not within the source's " + size + " bytes.");
    }
    return new ByteRange(first, last + 1);
  }

  private static HttpResponse copied(ContentStream.Verified part) {
    XmlWriter xml =
        XmlWriter.document("CopyPartResult")
            .add("ETag", S3Replies.quoted(part.etag()))
            .add("LastModified", Instant.now());
    return S3Replies.xml(ObjectChecksum.writeOfPart(xml, part.checksum()));
  }

  private static Optional<ChecksumAlgorithm> algorithmOf(Upload upload) {
    return UploadChecksum.of(upload).map(UploadChecksum::algorithm);
  }

  private CompletionStage<ContentStream.Verified> write(
      Bucket bucket, Upload upload, int number, S3Body.Payload payload) {
    Content content = new Content(payload.upload().bytes(), payload.upload().file());
    return write(
        bucket,
        upload,
        number,
        content,
        new ContentStream.Verified(payload.md5(), payload.checksum()));
  }

  private CompletionStage<ContentStream.Verified> write(
      Bucket bucket, Upload upload, int number, Content content, ContentStream.Verified digests) {
    return store
        .uploads(bucket)
        .putPart(upload, number, content, ObjectChecksum.addTo(Attributes.NONE, digests.checksum()))
        .thenApply(etag -> digests);
  }

  CompletionStage<HttpResponse> complete(S3Request request, Bucket bucket) {
    EntryId id = idIn(request);
    WriteOptions options = Conditions.ofWrite(request);
    CompletableFuture<Void> allowed = new CompletableFuture<>();
    CompletionStage<HttpResponse> reply =
        request
            .body()
            .partList(
                Completion.MAX_BYTES,
                body -> {
                  Completion completion = new Completion(request, body);
                  checkCompletion(request, bucket, options).thenRun(() -> allowed.complete(null));
                  return store
                      .uploads(bucket)
                      .complete(request.key(), id, completion.etags(), completion, options)
                      .thenApply(
                          object -> {
                            // An earlier request may have completed the upload.
                            completion.verify(object.attributes());
                            return completed(request, object);
                          });
                });
    // The reply must not begin while the body arrives, whose memory stays reserved until the end.
    // After a failed check it awaits the result, which is a success if the request is a repetition.
    return CompletableFuture.anyOf(allowed, reply.toCompletableFuture())
        .thenCompose(any -> SlowReply.ofCompletion(reply, context.materializer()));
  }

  /** Checks the rights and the conditions of a completion, without reading its parts. */
  private CompletionStage<?> checkCompletion(
      S3Request request, Bucket bucket, WriteOptions options) {
    CompletionStage<?> put = store.checkPut(bucket, request.key(), options);
    return request.may(Permission.WRITE)
        ? put
        : put.thenCompose(any -> find(store.uploads(bucket), request, Permission.WRITE));
  }

  private static HttpResponse completed(S3Request request, MultipartUploads.Completed object) {
    XmlWriter xml =
        document("CompleteMultipartUploadResult", request)
            .add("Location", KeyEncoding.URL.encode("/" + request.bucket() + "/" + request.key()))
            .add("ETag", object.attributes().etag().map(S3Replies::quoted));
    ObjectChecksum.of(object.attributes()).ifPresent(sum -> ObjectChecksum.write(xml, sum));
    return S3Replies.xml(xml).addHeaders(S3Replies.newVersion(object.version()));
  }

  CompletionStage<HttpResponse> abort(S3Request request, Bucket bucket) {
    MultipartUploads uploads = store.uploads(bucket);
    return find(uploads, request, Permission.WRITE)
        .thenCompose(upload -> uploads.abort(upload.key(), upload.id()))
        .thenApply(
            wasOpen -> {
              if (!wasOpen) {
                throw Upload.notFound();
              }
              return S3Replies.NO_CONTENT;
            });
  }
}
