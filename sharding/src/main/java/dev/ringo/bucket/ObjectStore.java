package dev.ringo.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import dev.ringo.format.Metadata;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.clock.ClusterClock;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ReadException;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectException;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.Versioning;
import dev.ringo.objects.WriteOptions;
import dev.ringo.request.admin.DomainChanges;
import dev.ringo.request.admin.Fences;
import dev.ringo.request.object.Content;
import dev.ringo.request.object.LockTime;
import dev.ringo.request.object.ObjectLog;
import dev.ringo.request.object.StoredObject;
import dev.ringo.request.object.VersionRemovals;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The objects of buckets. Reads and listings include every write that was acknowledged before they
 * began. Cheap to create, and thread-safe.
 *
 * <p>Stages fail with an {@link ObjectException} if a rule refuses the request, and with a {@link
 * ReadException} if the bucket does not exist or the cluster cannot answer. After {@link
 * Failure.Reason#TIMEOUT}, a write may have taken effect.
 *
 * <p>A bucket at its quota records only what takes something away, or ends an upload. A request
 * that finds nothing to take away succeeds without an entry, so repeating it cannot add any.
 */
public final class ObjectStore {

  /**
   * The result of a deletion.
   *
   * @param version the removed version or the new delete marker; empty if there is neither
   */
  public record Deleted(Optional<VersionId> version, boolean isDeleteMarker) {}

  /** A request to remove a version for good. */
  public record Removal(VersionId version, WriteOptions options) {}

  private final ActorSystem<?> system;
  private final ClusterClock clock;
  private final Catalog catalog;
  private final DomainChanges domains;
  private final Fences fences;
  private final ObjectLog log;
  private final Buckets buckets;

  /** Creates a store with options for its reads. If they allow stale results, it must not write. */
  public ObjectStore(
      ActorSystem<?> system,
      ClusterClock clock,
      Catalog catalog,
      DomainChanges domains,
      Fences fences,
      ObjectLog log) {
    this.domains = domains;
    this.fences = fences;
    this.system = system;
    this.clock = clock;
    this.catalog = catalog;
    this.log = log;
    this.buckets = new Buckets(clock, catalog, domains, fences.domains(), log);
  }

  /** Returns a store with a timeout for each of the reads and appends of an operation. */
  public ObjectStore within(Duration timeout) {
    return with(GetOptions.within(timeout));
  }

  /** Returns a store whose reads have other options. */
  public ObjectStore with(GetOptions options) {
    return new ObjectStore(system, clock, catalog, domains, fences, log.with(options));
  }

  public Buckets buckets() {
    return buckets;
  }

  public MultipartUploads uploads(Bucket bucket) {
    return new MultipartUploads(system, this, bucket);
  }

  /** Prepares a search for the keys that have changed after the second of a time. */
  public ChangedKeys changedSince(Bucket bucket, Instant time) {
    return new ChangedKeys(system, catalog, log, bucket, time);
  }

  public ObjectLocks locks() {
    return new ObjectLocks(clock, this);
  }

  /**
   * Deletes a bucket that has no versions and no delete markers. A concurrent put through any API
   * is either refused or prevents the deletion. For storage nodes only.
   */
  public CompletionStage<Void> deleteBucket(Bucket bucket) {
    // The first check keeps a bucket that is in use from being fenced or marked.
    return hasVersions(bucket)
        .thenCompose(
            isInUse ->
                isInUse
                    ? completedFuture(false)
                    : buckets.forWrite(bucket).thenCompose(this::deleteIfEmpty))
        .thenAccept(
            isDeleted -> {
              if (!isDeleted) {
                throw new ObjectException(
                    ObjectException.Reason.BUCKET_NOT_EMPTY,
                    "the bucket has objects, versions or delete markers");
              }
            });
  }

  private CompletionStage<Boolean> deleteIfEmpty(Bucket bucket) {
    // The versioning state may have changed before the fence closed.
    return fences.deleteIfEmpty(
        bucket.name(),
        log.options().timeout(),
        () -> buckets.forWrite(bucket).thenCompose(this::hasVersions).thenApply(has -> !has));
  }

  public ObjectLog log() {
    return log;
  }

  /** Returns a version, by default the current one. It may be a delete marker. Reads no blob. */
  public CompletionStage<Optional<StoredObject>> get(
      Bucket bucket, String key, Optional<VersionId> version) {
    byte[] name = key.getBytes(UTF_8);
    return version.isPresent()
        ? log.version(bucket.name(), name, version.get())
        : log.current(bucket, name);
  }

  /**
   * Stores a version, and deletes the content's file.
   *
   * @param metadata may have attributes, such as tags. The entity tag defaults to the MD5
   */
  public CompletionStage<VersionId> put(
      Bucket bucket, String key, Content content, Metadata metadata, WriteOptions options) {
    return put(bucket, key, content, metadata, options, Optional.empty());
  }

  /** Stores a version, with a further check as in {@link ObjectLog#appendIf}. */
  public CompletionStage<VersionId> put(
      Bucket bucket,
      String key,
      Content content,
      Metadata metadata,
      WriteOptions options,
      Optional<Supplier<CompletionStage<?>>> check) {
    Attributes given = Attributes.of(metadata);
    Attributes attributes =
        given.withKind(given.kind()).withEtag(given.etag().orElseGet(content::md5));
    return writer(bucket, key, options)
        .whenComplete(
            (writer, failure) -> {
              if (failure != null) {
                log.discard(content);
              }
            })
        .thenCompose(writer -> writer.addVersion(content, metadata, attributes, check));
  }

  /**
   * Removes a version for good, or else deletes the object as the bucket's versioning state
   * demands. Succeeds if there is nothing to delete.
   */
  public CompletionStage<Deleted> delete(
      Bucket bucket, String key, Optional<VersionId> version, WriteOptions options) {
    if (version.isPresent()) {
      return remove(bucket, key, List.of(new Removal(version.get(), options))).get(0);
    }
    return writer(bucket, key, options)
        .thenCompose(
            writer -> {
              if (writer.bucket().versioning() == Versioning.OFF) {
                refuseWhileUnconfirmed();
                return writer
                    .deleteUnversioned()
                    .thenApply(any -> new Deleted(Optional.empty(), false));
              } else if (!log.isAtQuota(bucket.name())) {
                return addMarker(writer, Attributes.NONE);
              }
              return writer
                  .checkCurrent()
                  .thenCompose(
                      current ->
                          current.isPresent()
                              ? addMarker(writer, Attributes.NONE)
                              : completedFuture(new Deleted(Optional.empty(), false)));
            });
  }

  /** Adds a delete marker with further attributes to a bucket that has versioning. */
  public CompletionStage<Deleted> addMarker(
      Bucket bucket, String key, Attributes attributes, WriteOptions options) {
    return writer(bucket, key, options)
        .whenComplete((writer, failure) -> log.checkQuota(bucket.name()))
        .thenCompose(writer -> addMarker(writer, attributes));
  }

  private static CompletionStage<Deleted> addMarker(ObjectWriter writer, Attributes attributes) {
    return writer
        .addVersion(
            Content.EMPTY, Metadata.NONE, attributes.withKind(EntryKind.MARKER), Optional.empty())
        .thenApply(marker -> new Deleted(Optional.of(marker), true));
  }

  /**
   * Removes up to {@link VersionRemovals#MAX_VERSIONS} versions of a key at once. Each has its own
   * outcome.
   */
  public List<CompletionStage<Deleted>> remove(Bucket bucket, String key, List<Removal> removals) {
    if (removals.isEmpty()) {
      return List.of();
    }
    CompletionStage<List<CompletionStage<Optional<ObjectVersion>>>> started =
        remover(bucket, key, removals.stream().anyMatch(it -> it.options().mayDestroy()))
            .thenApply(
                writer ->
                    writer
                        .destructiveLog()
                        .removals(writer.bucket().name(), writer.key())
                        .remove(
                            removals.stream()
                                .map(
                                    it ->
                                        new VersionRemovals.Removal(
                                            it.version(), writer.with(it.options())::checkRemoval))
                                .toList()));
    return IntStream.range(0, removals.size())
        .mapToObj(
            i ->
                started
                    .thenCompose(all -> all.get(i))
                    .thenApply(
                        removed ->
                            new Deleted(
                                Optional.of(removals.get(i).version()),
                                removed.filter(ObjectVersion::isDeleteMarker).isPresent())))
        .toList();
  }

  /** Returns a writer that can check removals. */
  CompletionStage<ObjectWriter> remover(Bucket bucket, String key, boolean mayDestroy) {
    return (mayDestroy ? buckets.forRemoval(bucket) : completedFuture(bucket))
        .thenCompose(ready -> writer(ready, key, WriteOptions.DEFAULT.withMayDestroy(mayDestroy)))
        .whenComplete((writer, failure) -> refuseWhileUnconfirmed())
        .thenCompose(this::withLockTime);
  }

  private void refuseWhileUnconfirmed() {
    if (catalog.isRecoveryUnconfirmed()) {
      throw new ReadException(Failure.REMOVAL_PAUSED);
    }
  }

  /** Fails if a condition, a lock or the caller's rights forbid a put now. The put checks again. */
  public CompletionStage<?> checkPut(Bucket bucket, String key, WriteOptions options) {
    return writer(bucket, key, options).thenCompose(ObjectWriter::checkVersion);
  }

  private CompletionStage<ObjectWriter> writer(Bucket bucket, String key, WriteOptions options) {
    return buckets
        .forWrite(bucket)
        .thenCompose(
            current ->
                timeFor(current)
                    .thenApply(
                        now -> new ObjectWriter(log, current, key.getBytes(UTF_8), options, now)));
  }

  /** A bucket that was restored under another name has retentions, but no object lock. */
  private CompletionStage<ObjectWriter> withLockTime(ObjectWriter writer) {
    Duration wait =
        writer.bucket().policy().hasObjectLock() ? log.options().timeout() : Duration.ZERO;
    return LockTime.read(clock, wait)
        .thenApply(
            now ->
                new ObjectWriter(
                    log,
                    writer.bucket(),
                    writer.key(),
                    writer.options(),
                    now.reached().or(writer::now)));
  }

  /** Only a domain with a lock needs the clocks of the other nodes. */
  private CompletionStage<Optional<Instant>> timeFor(Bucket bucket) {
    return bucket.policy().lockEnd().equals(Instant.EPOCH)
        ? completedFuture(Optional.empty())
        : catalog.timeFor(bucket.name(), log.options().timeout());
  }

  /** Replaces all tags of a version, by default the current one. */
  public CompletionStage<VersionId> setTags(
      Bucket bucket, String key, Optional<VersionId> version, Map<String, String> tags) {
    return update(bucket, key, version, any -> Attributes.NONE.withTags(tags));
  }

  /**
   * Changes attributes of a version with content, by default the current one, atomically.
   *
   * @param change returns the attributes to set, or throws; see {@link ObjectLog#decide}
   */
  public CompletionStage<VersionId> update(
      Bucket bucket,
      String key,
      Optional<VersionId> version,
      Function<ObjectVersion, Attributes> change) {
    Function<Optional<ObjectVersion>, Optional<Attributes>> decision =
        found -> {
          ObjectVersion target = ObjectVersion.require(found, version);
          Attributes update = change.apply(target).asUpdateOf(target);
          if (log.isAtQuota(bucket.name())) {
            Set<Object> after = target.updatedBy(update).tagsAndLocks();
            if (!target.tagsAndLocks().containsAll(after)) {
              log.checkQuota(bucket.name());
            } else if (target.tagsAndLocks().equals(after)) {
              return Optional.empty();
            }
          }
          return Optional.of(update);
        };
    return buckets
        .forWrite(bucket)
        .thenCompose(current -> log.decide(current.name(), key.getBytes(UTF_8), version, decision))
        .thenApply(updated -> updated.orElseThrow().id());
  }

  /** Lists the current versions that are not delete markers. Omits keys that are not UTF-8. */
  public CompletionStage<ObjectPage> list(Bucket bucket, ListQuery query) {
    return log.consistently(() -> new ObjectListing(log, bucket, query, false).page());
  }

  /** Like {@link #list}, for all versions and delete markers, the newest of each key first. */
  public CompletionStage<ObjectPage> listVersions(Bucket bucket, ListQuery query) {
    return log.consistently(() -> new ObjectListing(log, bucket, query, true).page());
  }

  /** Whether any key has a version or a delete marker, including keys that listings omit. */
  public CompletionStage<Boolean> hasVersions(Bucket bucket) {
    return log.liveKeys(bucket.name(), new byte[0], 1, any -> true)
        .thenApply(page -> !page.keys().isEmpty());
  }
}
