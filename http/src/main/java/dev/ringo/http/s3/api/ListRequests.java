package dev.ringo.http.s3.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.bucket.ListQuery;
import dev.ringo.bucket.ObjectPage;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.reply.DeletedVersionsReply;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.model.Codec;
import dev.ringo.model.CodecException;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Lists the objects and versions of a bucket. */
record ListRequests(ObjectStore store, ByteBudget replies) {

  private static final int MAX_KEYS = 1000;

  CompletionStage<HttpResponse> objects(S3Request request, Bucket bucket) {
    KeyEncoding encoding = KeyEncoding.of(request);
    ListQuery query =
        queryOf(request, ListQuery.Marker.after(request.parameter("marker").orElse("")));
    return store
        .list(bucket, query)
        .thenApply(
            page -> {
              XmlWriter xml =
                  start("ListBucketResult", request, query, page)
                      .add("Marker", encoding.encode(query.after().key()))
                      .add("NextMarker", page.next().map(next -> encoding.encode(next.key())));
              page.items()
                  .forEach(
                      item ->
                          S3Replies.addOwner(addFields(xml.start("Contents"), item, encoding))
                              .end());
              return finish(xml, page, encoding);
            });
  }

  /** Lists the first of a key's ended versions that an erasure would remove from the disks. */
  CompletionStage<HttpResponse> deleted(S3Request request, Bucket bucket) {
    byte[] key = request.key().getBytes(StandardCharsets.UTF_8);
    return store
        .log()
        .query(bucket.name(), key, history -> history.ended(1, MAX_KEYS + 1))
        .thenApply(ended -> Replies.ok(DeletedVersionsReply.of(ended, MAX_KEYS)));
  }

  CompletionStage<HttpResponse> objectsV2(S3Request request, Bucket bucket) {
    if (!request.parameter("list-type").equals(Optional.of("2"))) {
      throw Arguments.invalid("list-type must be 2.");
    }
    KeyEncoding encoding = KeyEncoding.of(request);
    boolean hasOwner = Arguments.flag("fetch-owner", request.parameter("fetch-owner"));
    boolean hasHeads = ImportHeaders.wantsHeads(request);
    Optional<String> startAfter = request.parameter("start-after");
    String after =
        Arguments.continuation(request).map(ListRequests::keyInToken).orElse(startAfter.orElse(""));
    ListQuery query = queryOf(request, ListQuery.Marker.after(after));
    return store
        .list(bucket, query)
        .thenApply(
            page -> {
              XmlWriter xml =
                  start("ListBucketResult", request, query, page)
                      .add("KeyCount", page.items().size() + page.commonPrefixes().size())
                      .add("StartAfter", startAfter.map(encoding::encode))
                      .add("ContinuationToken", request.parameter("continuation-token"))
                      .add(
                          "NextContinuationToken",
                          page.next()
                              .map(next -> Arguments.tokenAfter(next.key().getBytes(UTF_8))));
              for (ObjectPage.Item item : page.items()) {
                addFields(xml.start("Contents"), item, encoding);
                if (hasHeads) {
                  ImportHeaders.addHead(xml, request, item.version());
                }
                if (hasOwner) {
                  S3Replies.addOwner(xml);
                }
                xml.end();
              }
              return finish(xml, page, encoding);
            });
  }

  private static String keyInToken(byte[] name) {
    try {
      return Codec.utf8().decode(name);
    } catch (CodecException e) {
      throw Arguments.invalidToken();
    }
  }

  CompletionStage<HttpResponse> versions(S3Request request, Bucket bucket) {
    KeyEncoding encoding = KeyEncoding.of(request);
    boolean hasHeads = ImportHeaders.wantsHeads(request);
    String key = request.parameter("key-marker").orElse("");
    String version = request.parameter("version-id-marker").orElse("");
    if (key.isEmpty() && !version.isEmpty()) {
      throw Arguments.invalid("version-id-marker requires key-marker.");
    }
    ListQuery query =
        queryOf(
            request,
            new ListQuery.Marker(
                key,
                Optional.of(version).filter(id -> !id.isEmpty()).map(Arguments::parseVersion)));
    return store
        .listVersions(bucket, query)
        .thenApply(
            page -> {
              XmlWriter xml =
                  start("ListVersionsResult", request, query, page)
                      .add("KeyMarker", encoding.encode(key))
                      .add("VersionIdMarker", version);
              page.next()
                  .ifPresent(
                      next ->
                          xml.add("NextKeyMarker", encoding.encode(next.key()))
                              .add(
                                  "NextVersionIdMarker",
                                  next.version().map(VersionId::toString).orElse("")));
              for (ObjectPage.Item item : page.items()) {
                xml.start(item.version().isDeleteMarker() ? "DeleteMarker" : "Version");
                addFields(xml, item, encoding)
                    .add("VersionId", item.version().id())
                    .add("IsLatest", item.isLatest());
                if (hasHeads && !item.version().isDeleteMarker()) {
                  ImportHeaders.addHead(xml, request, item.version());
                }
                S3Replies.addOwner(xml).end();
              }
              return finish(xml, page, encoding);
            });
  }

  private static ListQuery queryOf(S3Request request, ListQuery.Marker after) {
    return new ListQuery(
        request.parameter("prefix").orElse(""),
        request.parameter("delimiter").orElse(""),
        after,
        Arguments.pageSize(request, "max-keys", MAX_KEYS));
  }

  private static XmlWriter start(String root, S3Request request, ListQuery query, ObjectPage page) {
    KeyEncoding encoding = KeyEncoding.of(request);
    return XmlWriter.document(root)
        .add("Name", request.bucket())
        .add("Prefix", encoding.encode(query.prefix()))
        .add(
            "Delimiter",
            Optional.of(query.delimiter()).filter(text -> !text.isEmpty()).map(encoding::encode))
        .add("MaxKeys", query.max())
        .add("EncodingType", request.parameter("encoding-type"))
        .add("IsTruncated", page.next().isPresent());
  }

  private static XmlWriter addFields(XmlWriter xml, ObjectPage.Item item, KeyEncoding encoding) {
    ObjectVersion version = item.version();
    xml.add("Key", encoding.encode(item.key())).add("LastModified", version.lastModified());
    return version.isDeleteMarker()
        ? xml
        : xml.add("ETag", S3Replies.quoted(version.etag()))
            .add("Size", version.size())
            .add("StorageClass", ObjectHeaders.STORAGE_CLASS);
  }

  private HttpResponse finish(XmlWriter xml, ObjectPage page, KeyEncoding encoding) {
    page.commonPrefixes()
        .forEach(
            prefix -> xml.start("CommonPrefixes").add("Prefix", encoding.encode(prefix)).end());
    return S3Replies.xml(xml, replies);
  }
}
