package dev.ringo.http.s3.api;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.bucket.ListQuery;
import dev.ringo.bucket.MultipartUploads;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.bucket.UploadIndex;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.Upload;
import dev.ringo.objects.UploadedPart;
import dev.ringo.objects.VersionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Serves ListMultipartUploads and ListParts. */
record UploadListings(ObjectStore store, ByteBudget replies) {

  private static final int MAX_UPLOADS = 1000;

  CompletionStage<HttpResponse> uploads(S3Request request, Bucket bucket) {
    KeyEncoding encoding = KeyEncoding.of(request);
    int max = Arguments.pageSize(request, "max-uploads", MAX_UPLOADS);
    Optional<VersionId> id =
        request
            .parameter("upload-id-marker")
            .filter(text -> !text.isEmpty())
            .map(
                text ->
                    Upload.parseId(text)
                        .orElseThrow(() -> Arguments.invalid("upload-id-marker is not valid.")))
            .map(VersionId::new);
    ListQuery query =
        new ListQuery(
            request.parameter("prefix").orElse(""),
            request.parameter("delimiter").orElse(""),
            new ListQuery.Marker(request.parameter("key-marker").orElse(""), id),
            max + 1);
    XmlWriter xml =
        XmlWriter.document("ListMultipartUploadsResult")
            .add("Bucket", request.bucket())
            .add("Prefix", encoding.encode(query.prefix()))
            .add("Delimiter", request.parameter("delimiter").map(encoding::encode))
            .add("KeyMarker", encoding.encode(query.after().key()))
            .add("UploadIdMarker", id)
            .add("MaxUploads", max)
            .add("EncodingType", request.parameter("encoding-type"));
    return store
        .uploads(bucket)
        .index()
        .list(query)
        .thenApply(rows -> page(xml, rows, max, encoding));
  }

  private HttpResponse page(
      XmlWriter xml, List<UploadIndex.Row> found, int max, KeyEncoding encoding) {
    List<UploadIndex.Row> rows = found.stream().limit(max).toList();
    xml.add("IsTruncated", max > 0 && found.size() > max);
    if (!rows.isEmpty()) {
      UploadIndex.Row last = rows.get(rows.size() - 1);
      xml.add("NextKeyMarker", encoding.encode(last.name()))
          .add(
              "NextUploadIdMarker", last.upload().map(upload -> upload.id().toString()).orElse(""));
    }
    for (Upload upload : rows.stream().flatMap(row -> row.upload().stream()).toList()) {
      xml.start("Upload").add("Key", encoding.encode(upload.key()));
      describe(xml, upload).add("Initiated", upload.initiated()).end();
    }
    rows.stream()
        .filter(row -> row.upload().isEmpty())
        .forEach(
            row -> xml.start("CommonPrefixes").add("Prefix", encoding.encode(row.name())).end());
    return S3Replies.xml(xml, replies);
  }

  CompletionStage<HttpResponse> parts(S3Request request, Bucket bucket) {
    PartPage page = PartPage.of(request::parameter);
    MultipartUploads uploads = store.uploads(bucket);
    return MultipartRequests.find(uploads, request, Permission.READ)
        .thenCompose(
            upload ->
                uploads.parts(upload).thenApply(parts -> parts(request, upload, parts, page)));
  }

  private HttpResponse parts(
      S3Request request, Upload upload, List<UploadedPart> parts, PartPage page) {
    XmlWriter xml = describe(MultipartRequests.document("ListPartsResult", request), upload);
    for (UploadedPart part : page.select(parts, UploadedPart::number, xml)) {
      xml.start("Part")
          .add("PartNumber", part.number())
          .add("Size", part.size())
          .add("ETag", S3Replies.quoted(part.etag()))
          .add("LastModified", part.lastModified());
      ObjectChecksum.writeOfPart(xml, ObjectChecksum.of(part.attributes())).end();
    }
    return S3Replies.xml(xml, replies);
  }

  private static XmlWriter describe(XmlWriter xml, Upload upload) {
    xml.add("UploadId", upload.id()).add("StorageClass", ObjectHeaders.STORAGE_CLASS);
    xml.start("Initiator").add("ID", S3Replies.OWNER).add("DisplayName", S3Replies.OWNER).end();
    UploadChecksum.of(upload).ifPresent(mode -> mode.write(xml));
    return S3Replies.addOwner(xml);
  }
}
