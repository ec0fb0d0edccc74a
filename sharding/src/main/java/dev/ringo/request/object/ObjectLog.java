package dev.ringo.request.object;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.format.Digests;
import dev.ringo.format.EntryHead;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.format.TimeSpan;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.lookup.ChunkRange;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.model.KeysResult;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.ReadException;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.monitoring.Quotas;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.ObjectException;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.Versioning;
import dev.ringo.objects.search.DomainIndex;
import dev.ringo.objects.search.EntryFilter;
import dev.ringo.objects.search.EntrySummary;
import dev.ringo.objects.search.Folders;
import dev.ringo.objects.search.KeyHistory;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.LiveEntry;
import dev.ringo.objects.search.Match;
import dev.ringo.objects.search.Positions;
import dev.ringo.replica.read.KeyPage;
import dev.ringo.request.Deadlines;
import dev.ringo.request.EventTimes;
import dev.ringo.request.Paged;
import dev.ringo.request.RequestSender;
import dev.ringo.request.read.KeyIndexes;
import dev.ringo.request.read.ReadRequest;
import dev.ringo.request.read.Reads;
import dev.ringo.request.scan.LostEntries;
import dev.ringo.request.scan.ScanRequests;
import dev.ringo.request.write.ConditionalPuts;
import dev.ringo.request.write.Precondition;
import dev.ringo.request.write.PutChecks;
import dev.ringo.request.write.Puts;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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

  public static final Failure TOO_MANY_DELETED_KEYS =
      new Failure(
          Failure.Reason.TIMEOUT,
          "timed out skipping the keys of deleted objects: list a longer prefix, or try again once they are compacted");

  /** Number of keys whose histories are searched at once. */
  private static final int PARALLELISM = 32;

  private static final int PARTS_PER_PAGE = 64;

  private final KeyIndexes indexes;
  private final ActorSystem<?> system;
  private final ClusterView view;
  private final NodeRpc rpc;
  private final Catalog catalog;
  private final Reads reads;
  private final ScanRequests scans;
  private final Puts puts;
  private final Quotas quotas;
  private final GetOptions options;
  private final Optional<Instant> unlockedAt;

  public ObjectLog(
      ActorSystem<?> system,
      ClusterView view,
      NodeRpc rpc,
      Catalog catalog,
      Reads reads,
      ScanRequests scans,
      Puts puts,
      Quotas quotas,
      GetOptions options) {
    this(system, view, rpc, catalog, reads, scans, puts, quotas, options, Optional.empty());
  }

  private ObjectLog(
      ActorSystem<?> system,
      ClusterView view,
      NodeRpc rpc,
      Catalog catalog,
      Reads reads,
      ScanRequests scans,
      Puts puts,
      Quotas quotas,
      GetOptions options,
      Optional<Instant> unlockedAt) {
    this.unlockedAt = unlockedAt;
    this.system = system;
    this.view = view;
    this.rpc = rpc;
    this.catalog = catalog;
    this.reads = reads;
    this.scans = scans;
    this.puts = puts;
    this.quotas = quotas;
    this.options = options.raw();
    this.indexes = new KeyIndexes(reads, system.executionContext(), this.options);
  }

  /** Returns a log with a timeout for each read and append. */
  public ObjectLog within(Duration timeout) {
    return with(GetOptions.within(timeout));
  }

  public ObjectLog with(GetOptions other) {
    return new ObjectLog(system, view, rpc, catalog, reads, scans, puts, quotas, other, unlockedAt);
  }

  /**
   * Returns a log for entries that may destroy versions. Its appends fail with {@link
   * Failure.Reason#BUSY} if the owner finds the key held, or the domain locked beyond a time that
   * has been reached.
   */
  public ObjectLog destructive(Instant reached) {
    return new ObjectLog(
        system, view, rpc, catalog, reads, scans, puts, quotas, options, Optional.of(reached));
  }

  public PartReader parts(Value.Multipart object) {
    return new PartReader(reads, view, this, object);
  }

  /** See {@link KeyIndexes#index}. */
  public DomainIndex index(DomainName domain) {
    return indexes.index(domain);
  }

  /** See {@link KeyIndexes#consistently}. */
  public <T> CompletionStage<T> consistently(Supplier<CompletionStage<T>> searches) {
    return indexes.consistently(searches);
  }

  /** See {@link KeyIndexes#query}. */
  public <T> CompletionStage<T> query(
      DomainName domain, byte[] key, Function<KeyHistory, CompletionStage<T>> query) {
    return indexes.query(domain, key, query);
  }

  /** Returns the options of raw reads. */
  public GetOptions options() {
    return options;
  }

  /** Describes a value of a raw read. Computes the entity tag of a native one. */
  public static ObjectEntry entryOf(Value value) {
    Supplier<byte[]> md5 =
        () ->
            value
                .blobLocation()
                .map(blob -> blob.value().md5())
                .orElseGet(() -> Digests.md5().digest(value.bytes()));
    Attributes attributes = Attributes.of(value.metadata()).withNativeEtag(md5);
    return new ObjectEntry(
        value.entry(), value.chunkNumber(), value.length(), value.metadata(), attributes);
  }

  /** Whether all replicas reply that the entry at a position is damaged. */
  public CompletionStage<Boolean> isLost(DomainName domain, ScanCursor position) {
    return new LostEntries(rpc, scans.scans().chunks(), catalog.states())
        .positionAfter(domain, position, options.timeout())
        .thenApply(Optional::isPresent);
  }

  /**
   * Returns a page of the bucket with a user-visible name, without delaying compaction. Omits the
   * removals that a concurrent lock has left without effect.
   */
  public CompletionStage<ScanResult> changes(DomainName name, Scan scan, int max) {
    return scans.unrecordedEntries(name, scan, max, options, new EffectiveChanges(this, catalog));
  }

  /** Returns the heads of some entries from a position on, without delaying compaction. */
  public CompletionStage<ScanResult> heads(DomainName domain, ScanCursor from, int max) {
    return scans.unrecordedHeads(domain, Scan.of(from), max, options.skippingExpired());
  }

  /** Like {@link #heads}, for the entries that have arrived since a time. */
  public CompletionStage<ScanResult> headsSince(
      DomainName domain, Scan scan, Instant time, int max) {
    GetOptions since = EventTimes.ignore(options.since(time), view.formatVersion());
    return scans.unrecordedHeads(domain, scan, max, since.skippingExpired());
  }

  /** Returns the keys of some of the first entries of a chunk, without delaying compaction. */
  public CompletionStage<List<byte[]>> firstKeys(DomainName domain, long chunk, int max) {
    return heads(domain, new ScanCursor(chunk, 1), max)
        .thenApply(
            result ->
                ((ScanResult.Page) FailedResult.orThrow(result))
                    .entries().stream().map(ScanResult.Entry::key).toList());
  }

  /** Returns the last entry of a key. */
  public CompletionStage<Optional<Value>> newest(DomainName domain, byte[] key) {
    return page(() -> reads.get(domain, key, Mode.NEWEST, options))
        .thenApply(page -> page.values().stream().findFirst());
  }

  /** Returns the entry of a key with an id. */
  public CompletionStage<Optional<Value>> find(DomainName domain, byte[] key, EntryId id) {
    return page(() -> reads.getVersion(domain, key, id, options))
        .thenApply(page -> page.values().stream().findFirst());
  }

  /** Describes the entry of a key with an id, even if its value is damaged. */
  public CompletionStage<Optional<ObjectEntry>> findEntry(
      DomainName domain, byte[] key, EntryId id) {
    List<ObjectEntry> heads = new ArrayList<>();
    return ReadException.unlessDamaged(
        find(domain, key, id).thenApply(found -> found.map(ObjectLog::entryOf)),
        () ->
            index(domain)
                .forEach(
                    KeySearch.all(key, EntryFilter.ANY, Positions.ALL, KeySearch.Detail.HEAD),
                    head -> {
                      if (head.summary().id() == id.value()) {
                        heads.add(head.entry());
                      }
                    })
                .thenApply(done -> heads.stream().findFirst()));
  }

  private CompletionStage<ValuesResult.Found<Value>> page(ValuesResult.Cursor cursor) {
    return Deadlines.retry(remaining -> cursor.next(), deadline())
        .thenApply(result -> (ValuesResult.Found<Value>) FailedResult.orThrow(result));
  }

  /** Reads the attributes of the live entries that a query selects. */
  public CompletionStage<List<ObjectVersion>> versions(
      DomainName domain, byte[] key, Function<KeyHistory, CompletionStage<List<LiveEntry>>> query) {
    return query(domain, key, history -> query.apply(history).thenCompose(index(domain)::describe))
        .thenApply(all -> all.stream().map(DomainIndex.Described::version).toList());
  }

  /** Streams the live versions of a key in pages, from the oldest to the newest. */
  public Source<List<ObjectVersion>, NotUsed> allVersions(DomainName domain, byte[] key) {
    return Paged.all(() -> versionsIn(domain, key, Positions.ALL));
  }

  private CompletionStage<Paged<List<ObjectVersion>>> versionsIn(
      DomainName domain, byte[] key, Positions range) {
    int size = VersionRemovals.MAX_VERSIONS;
    return query(
            domain,
            key,
            history ->
                history
                    .versions(TimeSpan.ALWAYS, range, KeySearch.Order.OLDEST_FIRST, size)
                    .thenCompose(index(domain)::describe))
        .thenApply(
            page ->
                new Paged<>(
                    page.stream().map(DomainIndex.Described::version).toList(),
                    page.size() < size
                        ? Optional.empty()
                        : Optional.of(
                            () ->
                                versionsIn(
                                    domain,
                                    key,
                                    range.from(page.get(size - 1).head().position() + 1)))));
  }

  /**
   * Reads the attributes of a live version, by default the current one. It may be a delete marker.
   */
  public CompletionStage<Optional<ObjectVersion>> describe(
      DomainName domain, byte[] key, Optional<VersionId> id) {
    return query(domain, key, history -> history.read(id))
        .thenApply(found -> found.map(DomainIndex.Described::version));
  }

  /** Passes the heads of a key's entries that belong to an upload to a consumer, in log order. */
  public CompletionStage<Void> forEachOfUpload(
      DomainName domain, byte[] key, EntryId upload, Consumer<Match> consumer) {
    EntryFilter filter = new EntryFilter.OfUploads(new long[] {upload.value()}, true);
    return index(domain)
        .forEach(
            new KeySearch(
                key,
                filter,
                Positions.ALL,
                KeySearch.Order.OLDEST_FIRST,
                PARTS_PER_PAGE,
                KeySearch.Detail.HEAD),
            consumer);
  }

  /** Passes the summaries of a key's entries that a filter selects to a consumer, in log order. */
  public CompletionStage<Void> forEachSummary(
      DomainName domain, byte[] key, EntryFilter filter, Consumer<EntrySummary> consumer) {
    return index(domain)
        .forEach(
            KeySearch.all(key, filter, Positions.ALL, KeySearch.Detail.SUMMARY),
            match -> consumer.accept(match.summary()));
  }

  /**
   * Returns a page of keys, which includes all that have a live version, and may include others.
   */
  public CompletionStage<KeyPage> keys(DomainName domain, byte[] prefix, byte[] after, int max) {
    return keys(domain, Folders.none(prefix), after, max);
  }

  /** Like the listing of a prefix, with only the first keys of each folder. */
  public CompletionStage<KeyPage> keys(DomainName domain, Folders folders, byte[] after, int max) {
    return Deadlines.retry(
            remaining -> reads.keys(domain, folders, after, max, options, Reads.View.raw()),
            deadline())
        .thenApply(result -> ((KeysResult.Keys) FailedResult.orThrow(result)).page());
  }

  /**
   * Returns the first keys with a prefix whose current version passes a test, at most {@code max}.
   */
  public CompletionStage<KeyPage> liveKeys(
      DomainName domain, byte[] prefix, int max, Predicate<EntrySummary> test) {
    return keys(domain, prefix, new byte[0], max)
        .thenCompose(raw -> liveKeys(domain, Folders.none(prefix), raw, max, test));
  }

  /** Filters a page of {@link #keys}, and further ones while no key is left. */
  CompletionStage<KeyPage> liveKeys(
      DomainName domain, Folders folders, KeyPage raw, int max, Predicate<EntrySummary> test) {
    long deadline = deadline();
    LiveKeys<LiveKey> walk = walk(domain, folders, new byte[0], test);
    return walk.take(raw).thenCompose(live -> firstOf(walk, live, max, deadline));
  }

  private static CompletionStage<KeyPage> firstOf(
      LiveKeys<LiveKey> walk, List<LiveKey> live, int max, long deadline) {
    if (!live.isEmpty() || !walk.hasMore()) {
      return completedFuture(
          new KeyPage(
              live.stream().limit(max).map(it -> it.current().key()).toList(),
              walk.hasMore() || live.size() > max));
    } else if (deadline - System.nanoTime() <= 0) {
      throw new ReadException(TOO_MANY_DELETED_KEYS);
    }
    return walk.next(max).thenCompose(next -> firstOf(walk, next, max, deadline));
  }

  /** Starts a walk over the keys whose current version passes a test. */
  public LiveKeys<LiveKey> walk(
      DomainName domain, Folders folders, byte[] after, Predicate<EntrySummary> test) {
    return new LiveKeys<>(
        folders,
        after,
        (some, last, max) -> keys(domain, some, last, max),
        keys -> liveAmong(domain, keys, test),
        live -> live.current().key());
  }

  /** A key that has a live version, and the newest one. */
  public record LiveKey(KeyHistory history, LiveEntry current) {}

  /** Returns those of some distinct, ascending keys whose current version passes a test. */
  public CompletionStage<List<LiveKey>> liveAmong(
      DomainName domain, List<byte[]> keys, Predicate<EntrySummary> test) {
    Function<KeyHistory, CompletionStage<List<LiveKey>>> ifLive =
        history ->
            history
                .current()
                .thenApply(
                    current ->
                        current
                            .filter(it -> test.test(it.creation().summary()))
                            .map(it -> List.of(new LiveKey(history, it)))
                            .orElse(List.of()));
    return consistently(
        () ->
            index(domain)
                .histories(keys, Long.MAX_VALUE)
                .thenCompose(
                    all -> each(all.stream().filter(it -> !it.rulesOut(test)).toList(), ifLive)));
  }

  /**
   * Runs a query on the histories of distinct, ascending keys up to a position, and joins the
   * results.
   */
  public <T> CompletionStage<List<T>> queryEach(
      DomainName domain,
      List<byte[]> keys,
      long upTo,
      Function<KeyHistory, CompletionStage<List<T>>> query) {
    return consistently(
        () -> index(domain).histories(keys, upTo).thenCompose(all -> each(all, query)));
  }

  private <T> CompletionStage<List<T>> each(
      List<KeyHistory> histories, Function<KeyHistory, CompletionStage<List<T>>> query) {
    return Source.from(histories)
        .mapAsync(PARALLELISM, query::apply)
        .mapConcat(some -> some)
        .runWith(Sink.seq(), system);
  }

  /** Returns a key's current version, which may be a delete marker. */
  public CompletionStage<Optional<StoredObject>> current(Bucket bucket, byte[] key) {
    return newest(bucket.name(), key).thenCompose(newest -> current(bucket, key, newest));
  }

  /** The last entry usually decides, however many precede it. */
  public CompletionStage<Optional<StoredObject>> current(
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
        : read(bucket.name(), key, Optional.empty());
  }

  /**
   * Returns a live version, by default the current one, even if its value is damaged. So the
   * content of the result must not be used.
   */
  public CompletionStage<Optional<StoredObject>> head(
      Bucket bucket, byte[] key, Optional<VersionId> id) {
    return ReadException.unlessDamaged(
        id.isPresent() ? read(bucket.name(), key, id) : current(bucket, key),
        () ->
            query(bucket.name(), key, history -> history.read(id))
                .thenApply(
                    found ->
                        found.map(
                            it ->
                                new StoredObject(
                                    it.version(),
                                    Value.of(
                                        it.head().scan(), bucket.name(), it.head().chunk())))));
  }

  /** Returns a live version of a key, which may be a delete marker. */
  public CompletionStage<Optional<StoredObject>> version(
      DomainName domain, byte[] key, VersionId id) {
    return read(domain, key, Optional.of(id));
  }

  private CompletionStage<Optional<StoredObject>> read(
      DomainName domain, byte[] key, Optional<VersionId> id) {
    return query(
        domain,
        key,
        history ->
            history
                .read(id)
                .thenCompose(
                    found ->
                        values(domain, key, found.stream().toList())
                            .thenApply(
                                values ->
                                    found.map(
                                        it -> new StoredObject(it.version(), values.get(0))))));
  }

  /** Reads the values of a key's versions. Small ones have come with their heads. */
  public CompletionStage<List<Value>> values(
      DomainName domain, byte[] key, List<DomainIndex.Described> versions) {
    return RequestSender.all(versions.stream().map(it -> valueAt(domain, key, it.head())).toList());
  }

  /** Reads by position, which any replica can do. Only one searches an open chunk. */
  private CompletionStage<Value> valueAt(DomainName domain, byte[] key, Match head) {
    if (EntryHead.omittedBytes(head.scan()) == 0) {
      return completedFuture(Value.of(head.scan(), domain, head.chunk()));
    }
    long index = Positions.indexOf(head.position());
    int bytes = head.frames().length + EntryHead.omittedBytes(head.scan());
    ChunkRange entry = new ChunkRange(head.chunk(), head.chunk(), index, index, bytes);
    ReadRequest template = ReadRequest.ofKey(domain, key, Mode.FIRST, options.atAnyTime());
    return page(() -> reads.next(template, List.of(entry), Optional.empty()))
        .thenApply(
            found ->
                found.values().stream()
                    .filter(it -> it.entry().value() == head.summary().id())
                    .findAny()
                    .orElseThrow(DomainIndex.EntryGoneException::new));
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
   * Appends the entry without content that a function derives from a version, by default the
   * current one, atomically.
   *
   * @param decision returns the entry's attributes, or nothing to append none, or throws. It runs
   *     at least twice before an append, and must return equal results for equal versions
   * @return the version on which the decision was made
   */
  public CompletionStage<Optional<ObjectVersion>> decide(
      DomainName domain,
      byte[] key,
      Optional<VersionId> id,
      Function<Optional<ObjectVersion>, Optional<Attributes>> decision) {
    return decide(domain, key, id, decision, deadline());
  }

  private CompletionStage<Optional<ObjectVersion>> decide(
      DomainName domain,
      byte[] key,
      Optional<VersionId> id,
      Function<Optional<ObjectVersion>, Optional<Attributes>> decision,
      long deadline) {
    return describe(domain, key, id)
        .thenCompose(
            version -> {
              Optional<Attributes> entry = decision.apply(version);
              if (entry.isEmpty()) {
                return completedFuture(version);
              }
              checkDeadline(deadline);
              Precondition isUnchanged =
                  () ->
                      describe(domain, key, id).thenApply(now -> decision.apply(now).equals(entry));
              return tryAppend(
                      domain, key, Content.EMPTY, entry.get().applyTo(Metadata.NONE), isUnchanged)
                  .thenCompose(
                      stored ->
                          stored.isPresent()
                              ? completedFuture(version)
                              : decide(domain, key, id, decision, deadline));
            });
  }

  /** Returns the remover of a key's versions. */
  public VersionRemovals removals(DomainName domain, byte[] key) {
    return new VersionRemovals(this, view, domain, key);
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
    try {
      checkLimits(domain, metadata);
    } catch (ObjectException refused) {
      discard(content);
      return failedFuture(refused);
    }

    PutOptions put =
        PutOptions.within(options.timeout().plusSeconds(content.length() / MIN_BYTES_PER_SECOND))
            .withMetadata(metadata);
    PutChecks checks = new PutChecks(precondition, unlockedAt);
    return content
        .file()
        .map(file -> puts.deleteAfter(puts.put(domain, key, file, put, checks), file))
        .or(() -> content.original().map(blob -> puts.copy(domain, key, blob, put, checks)))
        .orElseGet(() -> puts.put(domain, key, content.bytes(), put, checks));
  }

  /** Whether a stored value of this length can be appended as {@link Content#copyOf its copy}. */
  public boolean canCopy(long length) {
    return puts.canCopy(length);
  }

  /** Throws if an entry's metadata is too large, or it adds data to a bucket at its quota. */
  public void checkLimits(DomainName domain, Metadata metadata) {
    if (metadata.size() > MAX_METADATA_BYTES / MAX_JSON_EXPANSION
        && MetadataCodec.toFrame(metadata).length > MAX_METADATA_BYTES) {
      throw new ObjectException(
          ObjectException.Reason.TOO_LARGE,
          "metadata and tags are limited to " + MAX_METADATA_BYTES + " bytes of JSON");
    } else if (Attributes.of(metadata).kind().addsData()) {
      checkQuota(domain);
    }
  }

  public boolean isAtQuota(DomainName domain) {
    return quotas.reached(domain).isPresent();
  }

  /** Throws an {@link ObjectException} if a bucket has reached its quota. */
  public void checkQuota(DomainName domain) {
    Optional<String> refusal = quotas.refusal(domain);
    if (refusal.isPresent()) {
      throw new ObjectException(ObjectException.Reason.QUOTA_EXCEEDED, refusal.get());
    }
  }

  /** Deletes the file of content that will not be appended, in the background. */
  public void discard(Content content) {
    content.file().ifPresent(puts::discard);
  }

  private static EntryId idOf(PutResult result) {
    return ((PutResult.Stored) FailedResult.orThrow(result)).entry();
  }

  long deadline() {
    return System.nanoTime() + options.timeout().toNanos();
  }

  private static void checkDeadline(long deadline) {
    if (deadline - System.nanoTime() <= 0) {
      throw new ReadException(Failure.busy("key"));
    }
  }
}
