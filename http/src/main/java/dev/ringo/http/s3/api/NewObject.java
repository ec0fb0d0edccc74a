package dev.ringo.http.s3.api;

import dev.ringo.format.Metadata;
import dev.ringo.http.s3.exchange.ContentStream;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.WriteOptions;

/** What a put or a copy is to store, apart from the content. */
record NewObject(Bucket bucket, String key, Metadata metadata, WriteOptions options) {

  /** Adds the ETag and the checksum of the content. */
  static Attributes withDigests(Attributes attributes, ContentStream.Verified digests) {
    return ObjectChecksum.addTo(
        attributes.withEtag(attributes.etag().orElse(digests.etag())), digests.checksum());
  }
}
