package dev.ringo.node.s3;

import java.net.HttpURLConnection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectLockConfiguration;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.Tag;

/** A bucket with its client. Methods throw the SDK's exceptions. */
record RemoteBucket(S3Client s3, String name) {

  /** Returns a setting; empty if the bucket or its store has none. */
  static <T> Optional<T> ifSet(Supplier<T> request) {
    try {
      return Optional.ofNullable(request.get());
    } catch (S3Exception e) {
      if (e.statusCode() == HttpURLConnection.HTTP_NOT_FOUND
          || e.statusCode() == HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
        return Optional.empty();
      }
      throw e;
    }
  }

  Optional<BucketVersioningStatus> versioning() {
    return ifSet(() -> s3.getBucketVersioning(it -> it.bucket(name)).status());
  }

  void setVersioning(BucketVersioningStatus status) {
    s3.putBucketVersioning(
        it -> it.bucket(name).versioningConfiguration(versioning -> versioning.status(status)));
  }

  Optional<ObjectLockConfiguration> objectLock() {
    return ifSet(
            () -> s3.getObjectLockConfiguration(it -> it.bucket(name)).objectLockConfiguration())
        .filter(it -> it.objectLockEnabled() != null);
  }

  void setObjectLock(ObjectLockConfiguration lock) {
    s3.putObjectLockConfiguration(it -> it.bucket(name).objectLockConfiguration(lock));
  }

  HeadObjectResponse head(ListedVersion version) {
    return s3.headObject(
        it ->
            it.bucket(name)
                .key(version.key())
                .versionId(version.idParameter())
                .ifMatch(version.quotedEtag()));
  }

  Set<Tag> tags(ListedVersion version) {
    return Set.copyOf(
        ifSet(
                () ->
                    s3.getObjectTagging(
                            it ->
                                it.bucket(name).key(version.key()).versionId(version.idParameter()))
                        .tagSet())
            .orElse(List.of()));
  }
}
