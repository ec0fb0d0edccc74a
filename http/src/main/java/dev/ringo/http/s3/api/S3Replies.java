package dev.ringo.http.s3.api;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.util.ByteString;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.Versioning;
import java.util.List;

/** The parts that the replies of several operations have. */
final class S3Replies {

  static final HttpResponse OK = HttpResponse.create();
  static final HttpResponse NO_CONTENT = OK.withStatus(StatusCodes.NO_CONTENT);
  static final String VERSION_ID = "x-amz-version-id";
  static final String DELETE_MARKER = "x-amz-delete-marker";

  /** The owner of all buckets and objects, as tokens have permissions but own nothing. */
  static final String OWNER = "ringo";

  static final ContentType XML = ContentTypes.parse("application/xml");

  private S3Replies() {}

  static HttpResponse xml(XmlWriter document) {
    return OK.withEntity(XML, document.toBytes());
  }

  /** Returns a document that may be large, and counts towards a budget until it is sent. */
  static HttpResponse xml(XmlWriter document, ByteBudget budget) {
    ByteString body = ByteString.fromArrayUnsafe(document.toBytes());
    return StreamedReply.inMemory(XML, body, body.size(), budget);
  }

  static XmlWriter addOwner(XmlWriter xml) {
    return xml.start("Owner").add("ID", OWNER).add("DisplayName", OWNER).end();
  }

  static String quoted(String etag) {
    return "\"" + etag + "\"";
  }

  static HttpHeader etag(String etag) {
    return RawHeader.create("ETag", quoted(etag));
  }

  /** Returns the header for a new version, unless it is the null version. */
  static List<HttpHeader> newVersion(VersionId id) {
    return id.isNull() ? List.of() : List.of(RawHeader.create(VERSION_ID, id.toString()));
  }

  /** Returns the header for an existing version, unless the bucket never had versioning. */
  static List<HttpHeader> version(Bucket bucket, VersionId id) {
    return bucket.versioning() == Versioning.OFF
        ? List.of()
        : List.of(RawHeader.create(VERSION_ID, id.toString()));
  }
}
