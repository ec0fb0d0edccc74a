package dev.ringo.bucket;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.format.EntryId;
import dev.ringo.format.file.Erasure;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.ReadException;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.search.DomainIndex;
import dev.ringo.objects.search.EntryFilter;
import dev.ringo.objects.search.KeyChanges;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.Positions;
import dev.ringo.request.object.ObjectLog;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Finds the keys of a bucket that have changed since a time, and the version that each had then. It
 * scans the log, because a listing omits the keys whose versions are all gone, and would visit the
 * unchanged ones. A key is reported at its last change, so a scan has it once.
 */
public final class ChangedKeys {

  /** The number of entries in a page. */
  private static final int PAGE_SIZE = 500;

  private static final int PARALLELISM = 16;

  /** Why a key cannot be given its state of that time, or only in part. */
  public enum Loss {
    /** The version of that time is known, and no longer exists. */
    VERSION,
    /** A version that may have been the current one was removed or erased, and has left the log. */
    REMOVED_HISTORY,
    /** A null version may have been the current one, and been overwritten and compacted. */
    OVERWRITTEN_HISTORY,
    /** The key has no entry of that time, but may have had one in an expired chunk. */
    EXPIRED_HISTORY,
    /** The version exists, but the tags that it had then may have been compacted. */
    TAGS
  }

  /**
   * A changed key. Its versions are empty where it is missing or a delete marker is current.
   *
   * @param isWrittenMeanwhile whether it has changed again since the scan began
   * @param next where the scan continues after this key
   */
  public record Key(
      byte[] key,
      Optional<ObjectVersion> then,
      Optional<ObjectVersion> now,
      Optional<Loss> loss,
      boolean isWrittenMeanwhile,
      Scan next) {}

  /** Some changed keys, perhaps none, and the rest of the scan. */
  public record Page(List<Key> keys, Optional<Scan> next) {}

  private final ActorSystem<?> system;
  private final ObjectLog log;
  private final Bucket bucket;
  private final long second;
  private final CatalogEntry domain;

  /** The erasures since that time, by the hashes of their keys. */
  private final Map<String, List<Erasure>> erasures;

  ChangedKeys(ActorSystem<?> system, Catalog catalog, ObjectLog log, Bucket bucket, Instant time) {
    this.system = system;
    this.log = log;
    this.bucket = bucket;
    this.second = time.getEpochSecond();
    this.domain =
        catalog.find(bucket.name()).orElseThrow(() -> new ReadException(Failure.NO_SUCH_DOMAIN));
    this.erasures =
        catalog
            .erasures()
            .allOf(bucket.name())
            .filter(it -> it.timeMillis() / 1000 > second)
            .collect(Collectors.groupingBy(Erasure::keyHash));
  }

  /** Whether keys may have vanished without an entry, so that no scan can name them. */
  public boolean mayOmitKeys() {
    // In a bucket, the erasure of a version begins with an entry that removes it.
    return bucket.policy().first() > 0
        || erasures.values().stream()
            .flatMap(List::stream)
            .anyMatch(it -> bucket.isNative() || !it.isOfOneEntry());
  }

  /** Reads the next page of a scan, and describes its keys that have a prefix. */
  public CompletionStage<Page> page(Scan scan, byte[] prefix) {
    return log.headsSince(bucket.name(), scan, Instant.ofEpochSecond(second + 1), PAGE_SIZE)
        .thenApply(result -> (ScanResult.Page) FailedResult.orThrow(result))
        .thenCompose(
            page -> {
              ScanCursor end = page.more().flatMap(Scan::end).orElse(page.next());
              return Source.from(page.entries())
                  .filter(it -> isChange(it, prefix))
                  .mapAsync(PARALLELISM, it -> log.consistently(() -> describe(it, end)))
                  .mapConcat(found -> found.stream().toList())
                  .runWith(Sink.seq(), system)
                  .thenApply(keys -> new Page(keys, page.more()));
            });
  }

  private static boolean isChange(ScanResult.Entry entry, byte[] prefix) {
    byte[] key = entry.key();
    return Arrays.equals(key, 0, Math.min(key.length, prefix.length), prefix, 0, prefix.length)
        && switch (Attributes.of(entry.value().metadata()).kind()) {
          case PART, UPLOAD, ABORT -> false;
          case VALUE, MANIFEST, MARKER, REMOVAL, DELETION, UPDATE -> true;
        };
  }

  /** Describes the key of an entry, if the entry is its last change before the end. */
  private CompletionStage<Optional<Key>> describe(ScanResult.Entry entry, ScanCursor end) {
    byte[] key = entry.key();
    KeyChanges changes = new KeyChanges(second, Positions.of(end.chunk(), end.index()));
    Optional<EntryId> id = Optional.of(entry.value().entry());
    return log.index(bucket.name())
        .forEach(
            KeySearch.all(key, EntryFilter.ANY, Positions.ALL, KeySearch.Detail.SUMMARY),
            match -> changes.add(match.position(), match.summary()))
        .thenCompose(
            done ->
                changes.last().equals(id)
                    ? describe(key, changes, new Scan(entry.next(), Optional.of(end)))
                        .thenApply(Optional::of)
                    : completedFuture(Optional.empty()));
  }

  private CompletionStage<Key> describe(byte[] key, KeyChanges changes, Scan next) {
    changes.addErasures(erasures.getOrDefault(Erasure.hash(domain.creation(), key), List.of()));
    long openChunk = Math.max(domain.chunks() - 1, next.end().orElseThrow().chunk());
    return versionAt(key, changes.position())
        .thenCompose(
            then ->
                lossOf(key, then, changes, openChunk)
                    .thenCombine(
                        log.describe(bucket.name(), key, Optional.empty()),
                        (loss, now) ->
                            new Key(
                                key,
                                withContent(then),
                                withContent(now),
                                loss,
                                changes.continuesAfterEnd(),
                                next)));
  }

  private static Optional<ObjectVersion> withContent(Optional<ObjectVersion> version) {
    return version.filter(it -> !it.isDeleteMarker());
  }

  private CompletionStage<Optional<ObjectVersion>> versionAt(byte[] key, long position) {
    if (position == 0) {
      return completedFuture(Optional.empty());
    }
    return log.index(bucket.name())
        .histories(List.of(key), position)
        .thenCompose(only -> only.get(0).read(Optional.empty()))
        .thenApply(found -> found.map(DomainIndex.Described::version));
  }

  private CompletionStage<Optional<Loss>> lossOf(
      byte[] key, Optional<ObjectVersion> then, KeyChanges changes, long openChunk) {
    // Only sealed chunks are compacted.
    boolean mayBeCompacted = then.map(it -> it.entry().chunk()).orElse(0L) < openChunk;
    if (changes.lacksVersionSince(then.map(it -> it.stored().getEpochSecond()).orElse(0L))) {
      return completedFuture(Optional.of(Loss.REMOVED_HISTORY));
    } else if (mayBeCompacted && changes.hasEndedNullVersion()) {
      return completedFuture(Optional.of(Loss.OVERWRITTEN_HISTORY));
    } else if (then.isEmpty() && bucket.policy().first() > 0) {
      return completedFuture(Optional.of(Loss.EXPIRED_HISTORY));
    } else if (withContent(then).isEmpty()) {
      return completedFuture(Optional.empty());
    }
    return log.describe(bucket.name(), key, then.map(it -> new VersionId(it.entry().origin())))
        .thenApply(
            live ->
                live.isEmpty()
                    ? Optional.of(Loss.VERSION)
                    : Optional.of(Loss.TAGS)
                        .filter(any -> mayBeCompacted && changes.hasReplacedTags()));
  }
}
