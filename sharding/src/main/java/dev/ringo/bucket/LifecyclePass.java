package dev.ringo.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Source;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.format.TimeSpan;
import dev.ringo.metadata.clock.TrustedTime;
import dev.ringo.model.Failure;
import dev.ringo.model.ReadException;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.Lifecycle;
import dev.ringo.objects.ObjectException;
import dev.ringo.objects.ObjectLock;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.Upload;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.WriteOptions;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.Positions;
import dev.ringo.request.object.Content;
import dev.ringo.request.object.ObjectLog;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Applies lifecycle rules to a bucket once, a page at a time. The listing only proposes: each
 * deletion is conditional on the versions that made it due. Not thread-safe; blocks.
 */
final class LifecyclePass {

  private static final int PAGE_SIZE = 250;

  /** The number of keys whose versions are deleted at once. */
  private static final int PARALLELISM = 16;

  /**
   * What the listing has shown of a key.
   *
   * @param replaced the time of the oldest version so far
   * @param noncurrent the number of noncurrent versions with content so far
   * @param keepsNoncurrent whether any noncurrent version so far is not due
   */
  private record Seen(
      String key,
      ObjectVersion current,
      Instant replaced,
      long noncurrent,
      boolean keepsNoncurrent) {}

  private final ActorSystem<?> system;
  private final ObjectStore store;
  private final Lifecycle lifecycle;
  private final TrustedTime started;
  private final Deque<String> prefixes;
  private boolean hasMoreUploads;

  /** The pass leaves the keys up to this one to the next pass. */
  private ListQuery.Marker first = ListQuery.Marker.START;

  private ListQuery.Marker position = ListQuery.Marker.START;
  private Optional<Seen> lastOfPage = Optional.empty();

  /** The listed versions of the last second. A listing repeats them if its marker was compacted. */
  private final Set<EntryId> repeatable = new HashSet<>();

  LifecyclePass(
      ActorSystem<?> system, ObjectStore store, Lifecycle lifecycle, TrustedTime started) {
    this.system = system;
    this.store = store;
    this.lifecycle = lifecycle;
    this.started = started;
    this.prefixes = new ArrayDeque<>(lifecycle.prefixes());
    this.hasMoreUploads = lifecycle.rules().stream().anyMatch(it -> it.uploadDays() > 0);
  }

  /** Begins after an early key of a chunk, if one can be read. Call it before the first page. */
  void skipToKeyIn(Bucket bucket, long chunk) {
    if (!prefixes.isEmpty()) {
      first =
          await(
                  store
                      .log()
                      .firstKeys(bucket.name(), chunk, PAGE_SIZE)
                      .exceptionally(unreadable -> List.of()))
              .stream()
              .filter(key -> Arrays.equals(new String(key, UTF_8).getBytes(UTF_8), key))
              .findFirst()
              .map(key -> ListQuery.Marker.after(new String(key, UTF_8)))
              .orElse(first);
      position = first;
    }
  }

  boolean isDone() {
    return prefixes.isEmpty() && !hasMoreUploads;
  }

  boolean applies(Lifecycle rules) {
    return rules.rules().equals(lifecycle.rules());
  }

  /**
   * Whether another pass has to begin: at midnight, with and without the delay, and when a
   * confirmation has ended the delay.
   */
  boolean isOutdated(TrustedTime now) {
    return isDone()
        && (!first.equals(ListQuery.Marker.START)
            || !isSameDay(now.clock(), started.clock())
            || !isSameDay(now.reached(), started.reached())
            || !now.resumed().equals(started.resumed()));
  }

  private boolean isSameDay(Instant first, Instant second) {
    return lifecycle.midnightAfter(first).equals(lifecycle.midnightAfter(second));
  }

  /** Handles the next page. After an exception, the next call repeats it. */
  void advance(Bucket bucket, TrustedTime now) {
    if (prefixes.isEmpty()) {
      abortUploads(bucket, now);
    } else {
      expireVersions(bucket, now);
    }
  }

  private void abortUploads(Bucket bucket, TrustedTime now) {
    MultipartUploads uploads = store.uploads(bucket);
    List<UploadIndex.Row> page =
        await(uploads.index().list(new ListQuery("", "", position, PAGE_SIZE)));
    for (UploadIndex.Row row : page) {
      Upload upload = row.upload().orElseThrow();
      if (isDue(rules -> rules.ofUpload(upload), now)) {
        await(uploads.abort(upload.key(), upload.id()));
      }
      position = new ListQuery.Marker(upload.key(), Optional.of(new VersionId(upload.id())));
    }
    hasMoreUploads = page.size() == PAGE_SIZE;
  }

  private void expireVersions(Bucket bucket, TrustedTime now) {
    ObjectPage page =
        await(
            store.listVersions(bucket, new ListQuery(prefixes.element(), "", position, PAGE_SIZE)));
    Map<String, Seen> keys = new HashMap<>();
    Map<String, List<ObjectVersion>> due = new HashMap<>();
    lastOfPage.ifPresent(it -> keys.put(it.key(), it));
    Optional<Seen> last = lastOfPage;
    for (ObjectPage.Item item : page.items()) {
      String key = item.key();
      ObjectVersion version = item.version();
      Seen newer = keys.get(key);
      if (newer != null && repeatable.contains(version.entry().origin())) {
        continue;
      } else if (item.isLatest()) {
        keys.put(key, new Seen(key, version, version.lastModified(), 0, false));
      } else if (newer != null) {
        boolean isDue =
            isDue(
                rules -> rules.ofNoncurrent(key, version, newer.replaced(), newer.noncurrent()),
                now);
        if (isDue) {
          due.computeIfAbsent(key, any -> new ArrayList<>()).add(version);
        }
        keys.put(
            key,
            new Seen(
                key,
                newer.current(),
                version.lastModified(),
                newer.noncurrent() + (version.isDeleteMarker() ? 0 : 1),
                newer.keepsNoncurrent() || !isDue));
      }
      last = Optional.ofNullable(keys.get(key));
    }
    await(
        Source.from(List.copyOf(keys.values()))
            .mapAsyncUnordered(
                PARALLELISM,
                key -> expire(bucket, key, due.getOrDefault(key.key(), List.of()), now))
            .run(system));
    position = page.next().orElse(prefixes.size() > 1 ? first : ListQuery.Marker.START);
    lastOfPage = position.version().isPresent() ? last : Optional.empty();
    page.items().forEach(it -> repeatable.add(it.version().entry().origin()));
    repeatable.removeIf(
        id ->
            position.version().isEmpty()
                || id.seconds() != position.version().get().entry().seconds());
    if (page.next().isEmpty()) {
      prefixes.remove();
    }
  }

  private boolean isDue(Function<Lifecycle, Optional<Lifecycle.Expiry>> expiry, TrustedTime now) {
    return expiry
        .apply(lifecycle.delayedBy(now::delaySince))
        .filter(it -> !it.time().isAfter(now.clock()))
        .isPresent();
  }

  private CompletionStage<Done> expire(
      Bucket bucket, Seen key, List<ObjectVersion> noncurrent, TrustedTime now) {
    CompletionStage<Done> removed = completedFuture(Done.done());
    for (ObjectVersion version : noncurrent) {
      removed = removed.thenCompose(done -> unlessRefused(remove(bucket, key, version)));
    }
    if (!isDue(rules -> rules.ofCurrent(key.key(), key.current()), now)) {
      return removed;
    } else if (key.current().isDeleteMarker()) {
      return key.keepsNoncurrent()
          ? removed
          : removed.thenCompose(done -> unlessRefused(remove(bucket, key, key.current())));
    }
    WriteOptions ifUnchanged =
        WriteOptions.DEFAULT.withCondition(current -> require(isSame(current, key.current())));
    return removed.thenCompose(
        done -> unlessRefused(store.delete(bucket, key.key(), Optional.empty(), ifUnchanged)));
  }

  /** Removes a version, unless the key has another current version by now, or would get one. */
  private CompletionStage<?> remove(Bucket bucket, Seen seen, ObjectVersion version) {
    ObjectLog log = store.log();
    byte[] key = seen.key().getBytes(UTF_8);
    return store
        .remover(bucket, seen.key(), true)
        .thenCompose(
            remover -> {
              remover.checkRemoval(Optional.of(version));
              return remover
                  .destructiveLog()
                  .appendIf(
                      bucket.name(),
                      key,
                      Content.EMPTY,
                      Attributes.removalOf(version).applyTo(Metadata.NONE),
                      () ->
                          log.versions(
                                  bucket.name(),
                                  key,
                                  history ->
                                      history.versions(
                                          TimeSpan.ALWAYS,
                                          Positions.ALL,
                                          KeySearch.Order.NEWEST_FIRST,
                                          2))
                              .thenAcceptBoth(
                                  log.describe(bucket.name(), key, Optional.of(version.id())),
                                  (newest, target) -> {
                                    require(
                                        isSame(newest.stream().findFirst(), seen.current())
                                            && isSame(target, version));
                                    require(newest.size() == 1 || !version.equals(seen.current()));
                                  }));
            });
  }

  private static boolean isSame(Optional<ObjectVersion> found, ObjectVersion listed) {
    return found
        .filter(
            it ->
                it.entry().id().equals(listed.entry().id())
                    && it.attributes().tags().equals(listed.attributes().tags())
                    && ObjectLock.of(it).equals(ObjectLock.of(listed)))
        .isPresent();
  }

  private static void require(boolean isUnchanged) {
    if (!isUnchanged) {
      throw new ObjectException(
          ObjectException.Reason.PRECONDITION_FAILED, "the key has changed since it was listed");
    }
  }

  /** A version that is locked, has changed or is being written waits for the next pass. */
  private static CompletionStage<Done> unlessRefused(CompletionStage<?> deletion) {
    return deletion
        .thenApply(any -> Done.done())
        .exceptionallyCompose(
            thrown ->
                thrown.getCause() instanceof ObjectException
                        || (thrown.getCause() instanceof ReadException failed
                            && failed.failure().reason() == Failure.Reason.BUSY)
                    ? completedFuture(Done.done())
                    : failedFuture(thrown));
  }

  private static <T> T await(CompletionStage<T> request) {
    return request.toCompletableFuture().join();
  }
}
