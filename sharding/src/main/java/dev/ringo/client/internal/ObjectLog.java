package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.actor.typed.ActorSystem;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure;
import dev.ringo.client.GetOptions;
import dev.ringo.client.PutOptions;
import dev.ringo.client.PutResult;
import dev.ringo.client.ReadException;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.Value;
import dev.ringo.client.ValuesResult;
import dev.ringo.format.Digests;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.format.TimeSpan;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.lookup.ChunkRange;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.ObjectException;
import dev.ringo.objects.ObjectHistory;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.Versioning;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.Selection;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads and appends the entries of buckets as they are stored. Domains are given by their internal
 * names. Stages fail with a {@link ReadException} if the cluster cannot answer completely; after
 * {@link Failure.Reason#TIMEOUT}, an entry may have been stored. Thread-safe.
 */
public final class ObjectLog {

  /** Leaves room in the frame for the origin that a restore adds. */
  private static final int MAX_METADATA_BYTES = Metadata.MAX_FRAME_BYTES - 128;

  /** JSON takes at most this many times {@link Metadata#size}, with short names or escapes. */
  private static final int MAX_JSON_EXPANSION = 8;

  /** The timeout of an append grows by the time to replicate its content at this rate. */
  private static final int MIN_BYTES_PER_SECOND = 1 << 20;

  private final ClusterClient client;
  private final GetOptions options;

  ObjectLog(ClusterClient client, GetOptions options) {
    this.client = client;
    this.options = options.raw();
  }

  /** Returns a log with a timeout for each read and append. */
  public static ObjectLog of(ActorSystem<?> system, Duration timeout) {
    return new ObjectLog(ClusterClient.get(system), GetOptions.within(timeout));
  }

  /** Returns the options of raw reads. */
  public GetOptions options() {
    return options;
  }

  /** Returns a log that reads with other options, such as a time span. */
  public ObjectLog with(GetOptions newOptions) {
    return new ObjectLog(client, newOptions);
  }

  /** Returns the parameters of a domain or table, from its owner if the catalog lacks them. */
  public CompletionStage<ChunkInfo> info(DomainName domain) {
    return client.infoOf(domain, options.timeout());
  }

  /** Describes a value of a raw read. Computes the entity tag of a native one. */
  public static ObjectEntry entryOf(Value value) {
    Attributes attributes = Attributes.of(value.metadata());
    if (attributes.isNative()) {
      byte[] md5 =
          value
              .blobLocation()
              .map(blob -> blob.value().md5())
              .orElseGet(() -> Digests.md5().digest(value.bytes()));
      attributes = attributes.withEtag(HexFormat.of().formatHex(md5));
    }
    return new ObjectEntry(
        value.entry(), value.chunkNumber(), value.length(), value.metadata(), attributes);
  }

  /** Returns the last entry of a key. */
  public CompletionStage<Optional<Value>> newest(DomainName domain, byte[] key) {
    return page(() -> client.getLatest(domain, key, options))
        .thenApply(page -> page.values().stream().findFirst());
  }

  /** Returns the entry of a key with an id. */
  public CompletionStage<Optional<Value>> find(DomainName domain, byte[] key, EntryId id) {
    return page(() -> client.getVersion(domain, key, id, options))
        .thenApply(page -> page.values().stream().findFirst());
  }

  /** Passes all entries of a key to a consumer, in log order. Holds one page at a time. */
  public CompletionStage<Void> forEach(DomainName domain, byte[] key, Consumer<Value> consumer) {
    return forEach(() -> client.get(domain, key, options), consumer);
  }

  private CompletionStage<Void> forEach(ValuesResult.Cursor cursor, Consumer<Value> consumer) {
    return page(cursor)
        .thenCompose(
            page -> {
              if (page.incomplete().isPresent()) {
                throw new ReadException(page.incomplete().get());
              }
              page.values().forEach(consumer);
              return page.more().isPresent()
                  ? forEach(page.more().get(), consumer)
                  : completedFuture(null);
            });
  }

  private CompletionStage<ValuesResult.Found<Value>> page(ValuesResult.Cursor cursor) {
    return DomainReader.retry(remaining -> cursor.next(), deadline())
        .thenApply(result -> (ValuesResult.Found<Value>) FailedResult.orThrow(result));
  }

  /** Reads and folds all entries of a key. */
  public CompletionStage<ObjectHistory> history(DomainName domain, byte[] key) {
    ObjectHistory history = new ObjectHistory();
    return forEach(domain, key, value -> history.add(entryOf(value))).thenApply(done -> history);
  }

  /** Folds the entries before the end of a scan; all of them if that is the start of a chunk. */
  CompletionStage<ObjectHistory> historyBefore(DomainName domain, byte[] key, ScanCursor end) {
    if (end.index() == 1) {
      return history(domain, key);
    }
    ChunkRange last = new ChunkRange(end.chunk(), end.chunk(), 1, end.index() - 1, 0);
    List<ChunkRange> ranges =
        end.chunk() == 0 ? List.of(last) : List.of(ChunkRange.sealed(0, end.chunk() - 1), last);
    Selection selection = Selection.ofKey(key, options.times());
    ReadRequest template =
        new ReadRequest(
            domain, 0, selection, 1, 0, Integer.MAX_VALUE, Gets.FIRST_BYTES, false, options);
    ObjectHistory history = new ObjectHistory();
    return forEach(
            () -> client.next(template, ranges, Optional.empty()),
            value -> history.add(entryOf(value)))
        .thenApply(done -> history);
  }

  /** Returns the newest live version that was put in a time span. */
  CompletionStage<Optional<StoredObject>> newestIn(DomainName domain, byte[] key, TimeSpan span) {
    Predicate<ObjectVersion> isInSpan = version -> span.contains(version.entry().id());
    return select(
        domain,
        key,
        history -> history.versions().stream().filter(isInSpan).findFirst(),
        deadline());
  }

  /** Returns a key's current version, which may be a delete marker. */
  public CompletionStage<Optional<StoredObject>> current(Bucket bucket, byte[] key) {
    return newest(bucket.name(), key).thenCompose(newest -> current(bucket, key, newest));
  }

  /** The last entry usually decides, however many precede it. */
  CompletionStage<Optional<StoredObject>> current(
      Bucket bucket, byte[] key, Optional<Value> newest) {
    if (newest.isEmpty()) {
      return completedFuture(Optional.empty());
    }
    ObjectEntry entry = entryOf(newest.get());
    if (entry.kind().isVersion()) {
      return completedFuture(Optional.of(new StoredObject(new ObjectVersion(entry), newest.get())));
    }
    return entry.kind() == EntryKind.DELETION && bucket.versioning() == Versioning.OFF
        ? completedFuture(Optional.empty())
        : select(bucket.name(), key, ObjectHistory::current, deadline());
  }

  /** Returns a live version of a key, which may be a delete marker. */
  public CompletionStage<Optional<StoredObject>> version(
      DomainName domain, byte[] key, VersionId id) {
    return select(domain, key, history -> history.find(id), deadline());
  }

  /**
   * A history has no values, so the version is read again. If it is gone by then, so is the
   * history.
   */
  private CompletionStage<Optional<StoredObject>> select(
      DomainName domain,
      byte[] key,
      Function<ObjectHistory, Optional<ObjectVersion>> choice,
      long deadline) {
    checkDeadline(deadline);
    return history(domain, key)
        .thenApply(choice)
        .thenCompose(
            version -> {
              if (version.isEmpty()) {
                return completedFuture(Optional.empty());
              }
              return find(domain, key, version.get().entry().id())
                  .thenApply(value -> value.map(it -> new StoredObject(version.get(), it)))
                  .thenCompose(
                      found ->
                          found.isPresent()
                              ? completedFuture(found)
                              : select(domain, key, choice, deadline));
            });
  }

  /** Appends an entry, and deletes the content's file. The domain must be marked as a bucket. */
  public CompletionStage<EntryId> append(
      DomainName domain, byte[] key, Content content, Metadata metadata) {
    return put(domain, key, content, metadata, Optional.empty()).thenApply(ObjectLog::idOf);
  }

  /**
   * Like {@link #append}, but only if a check passes and the key gets no other entry in between.
   *
   * @param check reads the key before each attempt. If it fails, the append fails in the same way
   */
  public CompletionStage<EntryId> appendIf(
      DomainName domain,
      byte[] key,
      Content content,
      Metadata metadata,
      Supplier<? extends CompletionStage<?>> check) {
    return tryAppend(domain, key, content, metadata, () -> check.get().thenApply(any -> true))
        .thenApply(Optional::orElseThrow);
  }

  /**
   * Appends the entry without content that a function derives from a key's history, atomically.
   *
   * @param decision returns the entry's attributes, or nothing to append none, or throws. It runs
   *     at least twice before an append, and must return equal results for equal histories
   * @return the history on which the decision was made
   */
  public CompletionStage<ObjectHistory> decide(
      DomainName domain, byte[] key, Function<ObjectHistory, Optional<Attributes>> decision) {
    long deadline = deadline();
    return history(domain, key)
        .thenCompose(history -> decide(domain, key, decision, history, deadline));
  }

  private CompletionStage<ObjectHistory> decide(
      DomainName domain,
      byte[] key,
      Function<ObjectHistory, Optional<Attributes>> decision,
      ObjectHistory history,
      long deadline) {
    Optional<Attributes> entry = decision.apply(history);
    if (entry.isEmpty()) {
      return completedFuture(history);
    }
    checkDeadline(deadline);
    AtomicReference<ObjectHistory> last = new AtomicReference<>();
    Precondition isUnchanged =
        () ->
            history(domain, key)
                .thenApply(
                    now -> {
                      last.set(now);
                      return decision.apply(now).equals(entry);
                    });
    return tryAppend(domain, key, Content.EMPTY, entry.get().applyTo(Metadata.NONE), isUnchanged)
        .thenCompose(
            id ->
                id.isPresent()
                    ? completedFuture(last.get())
                    : decide(domain, key, decision, last.get(), deadline));
  }

  /** Returns nothing if the precondition is not met, and passes on its failure. */
  private CompletionStage<Optional<EntryId>> tryAppend(
      DomainName domain,
      byte[] key,
      Content content,
      Metadata metadata,
      Precondition precondition) {
    AtomicReference<Throwable> refusal = new AtomicReference<>();
    Precondition recording =
        () ->
            completedFuture(precondition)
                .thenCompose(Precondition::isMet)
                .exceptionally(
                    thrown -> {
                      refusal.set(thrown);
                      return false;
                    });
    return put(domain, key, content, metadata, Optional.of(recording))
        .thenCompose(
            result -> {
              if (!result.equals(ConditionalPuts.KEY_EXISTS)) {
                return completedFuture(Optional.of(idOf(result)));
              }
              return refusal.get() == null
                  ? completedFuture(Optional.empty())
                  : failedFuture(refusal.get());
            });
  }

  private CompletionStage<PutResult> put(
      DomainName domain,
      byte[] key,
      Content content,
      Metadata metadata,
      Optional<Precondition> precondition) {
    if (metadata.size() > MAX_METADATA_BYTES / MAX_JSON_EXPANSION
        && MetadataCodec.toFrame(metadata).length > MAX_METADATA_BYTES) {
      discard(content);
      return failedFuture(
          new ObjectException(
              ObjectException.Reason.TOO_LARGE,
              "metadata and tags are limited to " + MAX_METADATA_BYTES + " bytes of JSON"));
    }
    Puts puts = client.puts();
    PutOptions put =
        PutOptions.within(options.timeout().plusSeconds(content.length() / MIN_BYTES_PER_SECOND))
            .withMetadata(metadata);
    return content
        .file()
        .map(file -> puts.deleteAfter(puts.put(domain, key, file, put, precondition), file))
        .orElseGet(() -> puts.put(domain, key, content.bytes(), put, precondition));
  }

  /** Deletes the file of content that will not be appended, in the background. */
  public void discard(Content content) {
    content.file().ifPresent(client.puts()::discard);
  }

  private static EntryId idOf(PutResult result) {
    return ((PutResult.Stored) FailedResult.orThrow(result)).entry();
  }

  private long deadline() {
    return System.nanoTime() + options.timeout().toNanos();
  }

  private static void checkDeadline(long deadline) {
    if (deadline - System.nanoTime() <= 0) {
      throw new ReadException(Failure.busy("key"));
    }
  }
}
