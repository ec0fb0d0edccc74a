package dev.ringo.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.metadata.clock.ClusterClock;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.DefaultRetention;
import dev.ringo.objects.ObjectException;
import dev.ringo.objects.ObjectLock;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.Retention;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.Versioning;
import dev.ringo.request.object.LockTime;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Configures object lock, and locks versions. Stages fail as those of {@link ObjectStore} do. */
public final class ObjectLocks {
  private final ClusterClock clock;
  private final ObjectStore store;

  ObjectLocks(ClusterClock clock, ObjectStore store) {
    this.clock = clock;
    this.store = store;
  }

  /** Enables object lock for good, and sets or removes the default retention. */
  public CompletionStage<Bucket> configure(Bucket bucket, Optional<DefaultRetention> rule) {
    List<PolicyChange> changes =
        List.of(PolicyChange.OBJECT_LOCK, Bucket.ALLOW_REMOVALS, DefaultRetention.change(rule));
    if (bucket.versioning() != Versioning.ENABLED) {
      return refuse("object lock needs versioning: enable it first");
    } else if (bucket.policy().check(changes) == Decision.OBJECT_LOCK) {
      return refuse("object lock excludes expiry: turn off the domain's keep and keep-size first");
    }
    return store.buckets().change(bucket, changes);
  }

  /** Returns the lock of a version, by default the current one. */
  public CompletionStage<ObjectLock> get(Bucket bucket, String key, Optional<VersionId> version) {
    return store
        .log()
        .describe(bucket.name(), key.getBytes(UTF_8), version)
        .thenApply(found -> ObjectLock.of(ObjectVersion.require(found, version)));
  }

  /** Sets or removes the retention of a version, by default the current one. */
  public CompletionStage<VersionId> setRetention(
      Bucket bucket,
      String key,
      Optional<VersionId> version,
      Optional<Retention> retention,
      boolean bypassesGovernance) {
    return LockTime.read(clock, store.log().options().timeout())
        .thenCompose(
            now ->
                change(
                    bucket,
                    key,
                    version,
                    lock -> lock.withRetention(retention, now, bypassesGovernance)));
  }

  /** Places or releases the legal hold of a version, by default the current one. */
  public CompletionStage<VersionId> setLegalHold(
      Bucket bucket, String key, Optional<VersionId> version, boolean isOn) {
    return change(bucket, key, version, lock -> lock.withLegalHold(isOn));
  }

  private CompletionStage<VersionId> change(
      Bucket bucket, String key, Optional<VersionId> version, UnaryOperator<ObjectLock> change) {
    return bucket.policy().hasObjectLock()
        ? store.update(
            bucket, key, version, it -> change.apply(ObjectLock.of(it)).applyTo(Attributes.NONE))
        : refuse("the bucket has no object lock");
  }

  private static <T> CompletionStage<T> refuse(String message) {
    return CompletableFuture.failedFuture(
        new ObjectException(ObjectException.Reason.INVALID_BUCKET_STATE, message));
  }
}
