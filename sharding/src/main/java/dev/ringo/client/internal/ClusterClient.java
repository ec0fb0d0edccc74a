package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import com.typesafe.config.Config;
import dev.ringo.client.Codec;
import dev.ringo.client.Table;
import dev.ringo.entity.CreateChunk.CreateReply;
import dev.ringo.entity.CreateChunk.CreateStatus;
import dev.ringo.entity.HandOver;
import dev.ringo.entity.OwnerSettings;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.lookup.ChunkRange;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.view.Connectivity;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult;
import dev.ringo.model.CreateResult.AlreadyExists;
import dev.ringo.model.CreateResult.CreateFailed;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.EraseResult;
import dev.ringo.model.ErasureReport;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.GetOptions;
import dev.ringo.model.KeysResult;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.ReadException;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.model.ScanResult.ScanFailed;
import dev.ringo.model.Value;
import dev.ringo.model.ValueLimits;
import dev.ringo.model.ValueResult;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.Version;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.DefaultRetention;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.Matches;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.blob.BlobNodes;
import dev.ringo.replica.blob.BlobReader;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.request.KnownChunks;
import dev.ringo.request.Paged;
import dev.ringo.request.PolicyGate;
import dev.ringo.request.RequestSender;
import dev.ringo.request.RequestsByName;
import dev.ringo.request.admin.DomainChanges;
import dev.ringo.request.admin.Erasures;
import dev.ringo.request.admin.StatusClient;
import dev.ringo.request.object.NativeView;
import dev.ringo.request.object.PartReader;
import dev.ringo.request.read.ChunkReads;
import dev.ringo.request.read.Gets;
import dev.ringo.request.read.MinorityReads;
import dev.ringo.request.read.NodeLookups;
import dev.ringo.request.read.ReadRequest;
import dev.ringo.request.read.ReplyBudget;
import dev.ringo.request.read.SealedReads;
import dev.ringo.request.scan.LostEntries;
import dev.ringo.request.scan.RecentScans;
import dev.ringo.request.scan.Scans;
import dev.ringo.request.table.TableClient;
import dev.ringo.request.write.ConditionalPuts;
import dev.ringo.request.write.Puts;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.IncomingBlob;
import dev.ringo.storage.blob.SpooledBlob;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.Selection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/**
 * The client of an actor system: checks requests, limits how many are in flight, and sends them.
 */
public final class ClusterClient extends StatusClient implements Extension {

  private static final ExtensionId<ClusterClient> ID = new OnePerSystem<>(ClusterClient::new);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private static final Failure HAS_ATTRIBUTES =
      new Failure(
          Reason.INVALID, "only the S3 API and restores can write the metadata field 'object'");

  private static final Failure WAS_DELETED =
      new Failure(Reason.NO_SUCH_DOMAIN, "the domain was deleted while it was read");

  private final LocalReplicaInventory local;
  private final int replicas;
  private final long maxReplyBytes;

  /** Maximum bytes that one get needs: the largest inline value, its key and its frames. */
  private final int maxBytesPerGet;

  private final KnownChunks chunks;
  private final RequestsByName byName;
  private final RequestSender requests;
  private final PolicyGate gate;
  private final Puts puts;
  private final Gets gets;
  private final MinorityReads minority;
  private final Scans scans;
  private final BlobReader valueReader;
  private final TableClient tables;
  private final Erasures erasures;
  private final AtomicLong replyBytes = new AtomicLong();

  private ClusterClient(ActorSystem<?> system) {
    super(system);
    Config ringo = system.settings().config().getConfig("ringo");
    local = LocalReplicaInventory.get(system);
    replicas = OwnerSettings.defaultReplicas(ringo);
    maxReplyBytes = ringo.getBytes("client.max-reply-bytes");
    ValueLimits limits = ValueLimits.from(ringo);
    maxBytesPerGet = limits.inline() + 2 * Frame.MAX_KEY_BYTES + Metadata.MAX_FRAME_BYTES;
    chunks = new KnownChunks(catalog::find, catalog::policy, ErasedKeys.start(system)::isErased);
    byName = new RequestsByName(catalog, chunks);
    requests = RequestSender.get(system);
    gate = new PolicyGate(catalog, view, requests);
    system.getWhenTerminated().thenRun(gate::onTerminated);
    puts = new Puts(system, chunks, limits, new ConditionalPuts(this));
    minority = new MinorityReads(system, chunks);
    ChunkReads reads = new ChunkReads(system, chunks, minority);
    SealedReads sealed =
        new SealedReads(new NodeLookups(system, chunks), reads, system.executionContext());
    gets = new Gets(chunks, reads, sealed, this);
    scans = new Scans(chunks, reads, view, catalog.states());
    valueReader = new BlobReader(system, BlobNodes.of(view));
    tables = TableClient.get(system);
    erasures = new Erasures(this);
  }

  public static ClusterClient get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  @Override
  public CompletionStage<Boolean> awaitNodes(Duration timeout) {
    return awaitNodes(System.nanoTime() + timeout.toNanos());
  }

  private CompletionStage<Boolean> awaitNodes(long deadlineNanos) {
    boolean hasNodes = !view.membership().ring().isEmpty();
    return hasNodes || deadlineNanos - System.nanoTime() <= 0
        ? completedFuture(hasNodes)
        : view.after(POLL_INTERVAL, () -> awaitNodes(deadlineNanos));
  }

  @Override
  public CompletionStage<Boolean> isReady(Duration timeout) {
    return Connectivity.get(system).awaitMajority(timeout);
  }

  @Override
  public CompletionStage<CreateResult> create(DomainName visibleName, CreateOptions options) {
    long deadline = System.nanoTime() + options.timeout().toNanos();
    return requests.admit(
        requests.checkNew(visibleName),
        CreateFailed::new,
        () ->
            DomainChanges.withNewName(
                catalog,
                visibleName,
                other -> hasOptions(other, options),
                deadline,
                CreateFailed::new,
                internalName -> createAs(internalName, options, deadline)));
  }

  private boolean hasOptions(DomainImage domain, CreateOptions options) {
    return domain.first().equals(firstChunk(domain.name(), options, domain.first().creation()))
        && domain.policy().equals(RetentionPolicy.NONE.with(options.policy()));
  }

  private ChunkInfo firstChunk(DomainName domain, CreateOptions options, long creation) {
    int nrepl = ChunkInfo.nreplOf(options.replicas().orElse(replicas));
    return new ChunkInfo(domain, 0, nrepl, options.keycache(), options.noindex(), creation);
  }

  private CompletionStage<CreateResult> createAs(
      DomainName domain, CreateOptions options, long deadline) {
    ChunkInfo info = firstChunk(domain, options, ThreadLocalRandom.current().nextLong());
    return new DomainChanges(this, catalog)
        .create(
            info,
            options.policy(),
            deadline,
            () -> requests.create(info, deadline).thenApply(reply -> resultOf(info, reply)));
  }

  private CreateResult resultOf(ChunkInfo info, Optional<CreateReply> response) {
    if (response.isEmpty()) {
      return new CreateFailed(requests.createTimeout());
    }
    CreateReply reply = response.get();
    if (reply.status() == CreateStatus.CREATED) {
      return new Created(reply.owner(), info.id(), reply.replicas(), info.replicationFactor());
    }
    return reply.existing().filter(ChunkInfo::isTable).isPresent()
        ? new CreateFailed(new Failure(Reason.OTHER_KIND, "a table has this name"))
        : new AlreadyExists();
  }

  @Override
  public CompletionStage<ChunkInfo> newestChunk(DomainName domain, Duration timeout) {
    return catalog
        .resolveName(domain, timeout)
        .thenApply(ReadException::nameOrThrow)
        .thenCompose(
            internalName ->
                catalog.isAbsent(internalName)
                    ? CompletableFuture.failedStage(new ReadException(Failure.NO_SUCH_DOMAIN))
                    : tables.infoOf(
                        ChunkId.of(chunks.of(internalName) - 1, internalName), timeout));
  }

  @Override
  protected CompletionStage<Optional<ScanCursor>> skipLostEntry(
      DomainName domain, ScanCursor from, Duration timeout) {
    return new LostEntries(view, chunks, catalog.states())
        .positionAfter(catalog.current(domain), from, timeout);
  }

  @Override
  public <K, V> Table<K, V> table(DomainName name, Codec<K> keys, Codec<V> values) {
    return tables.table(name, keys, values);
  }

  @Override
  public CompletionStage<PutResult> put(
      DomainName domain, byte[] key, byte[] value, PutOptions options) {
    return byName.send(
        domain,
        options.timeout(),
        PutResult.NotStored::new,
        internalName ->
            putNative(
                internalName,
                key.length + Math.min(value.length, limits().inline()),
                options,
                checked -> puts.put(internalName, key, value, checked, Optional.empty())));
  }

  @Override
  public CompletionStage<PutResult> put(
      DomainName domain, byte[] key, SpooledBlob value, PutOptions options) {
    return puts.deleteAfter(
        byName.send(
            domain,
            options.timeout(),
            PutResult.NotStored::new,
            internalName ->
                putNative(
                    internalName,
                    0,
                    options,
                    checked -> puts.put(internalName, key, value, checked, Optional.empty()))),
        value);
  }

  private CompletionStage<PutResult> putNative(
      DomainName domain,
      int bytes,
      PutOptions options,
      Function<PutOptions, CompletionStage<PutResult>> put) {
    return gate.put(domain, bytes, options, remaining -> putUnderPolicy(domain, remaining, put));
  }

  /**
   * Refuses forged attributes, which could remove versions. An entry that is restored to a bucket
   * records its id, because it may get a new one while other entries refer to the old one.
   */
  private CompletionStage<PutResult> putUnderPolicy(
      DomainName domain, PutOptions options, Function<PutOptions, CompletionStage<PutResult>> put) {
    Metadata metadata = options.metadata();
    boolean hasAttributes = !metadata.attributes().isEmpty();
    if (options.id().isPresent() && (hasAttributes || catalog.policy(domain).marksBucket())) {
      return put.apply(
          options.withMetadata(
              Attributes.of(metadata).restoredFrom(options.id().get()).applyTo(metadata)));
    }
    return hasAttributes
        ? completedFuture(new PutResult.NotStored(HAS_ATTRIBUTES))
        : put.apply(withDefaultRetention(domain, options));
  }

  private PutOptions withDefaultRetention(DomainName domain, PutOptions options) {
    RetentionPolicy policy = catalog.policy(domain);
    return policy.hasObjectLock()
        ? options.withMetadata(DefaultRetention.apply(policy, options.metadata()))
        : options;
  }

  @Override
  public IncomingBlob receive(DomainName domain) throws IOException {
    return puts.receive(catalog.current(domain));
  }

  @Override
  public ValueLimits limits() {
    return puts.limits();
  }

  @Override
  public Source<ByteString, NotUsed> stream(Value value, long from, long to) {
    if (value.multipart().isPresent()) {
      return new PartReader(this, value.multipart().get()).stream(from, to);
    }
    return value
        .blobLocation()
        .map(
            location ->
                valueReader.stream(
                    location.chunk(),
                    location.value(),
                    holders(location.chunk()),
                    node ->
                        local
                            .replicaOf(location.chunk())
                            .filter(own -> own.replica().node().equals(node))
                            .isPresent(),
                    from,
                    to))
        .orElseGet(
            () ->
                Source.single(
                    ByteString.fromArrayUnsafe(value.bytes(), (int) from, (int) (to - from))));
  }

  /**
   * Returns this node if it has a replica, and otherwise the reachable in-sync ones in random
   * order.
   */
  private List<NodeId> holders(ChunkId chunk) {
    Optional<PublishedReplica> own = local.replicaOf(chunk);
    if (own.isPresent()) {
      return List.of(own.get().replica().node());
    }
    List<NodeId> nodes = new ArrayList<>();
    catalog
        .states()
        .find(chunk)
        .ifPresent(state -> state.inSync().forEach(it -> nodes.add(it.node())));
    nodes.retainAll(view.membership().reachable());
    Collections.shuffle(nodes, ThreadLocalRandom.current());
    return nodes;
  }

  @Override
  public CompletionStage<ValueResult<byte[]>> bytes(Value value, GetOptions options) {
    if (value.isInline()) {
      return completedFuture(new ValueResult.Found<>(value.bytes()));
    }
    if (value.length() > maxReplyBytes) {
      return completedFuture(
          failed(
              Reason.INVALID,
              "a value of "
                  + value.length()
                  + " bytes is longer than ringo.client.max-reply-bytes: use RingoClient.stream"));
    }
    int length = (int) value.length();
    ReplyBudget budget = new ReplyBudget(replyBytes, maxReplyBytes, length, options.timeout());
    if (!budget.growTo(length)) {
      return completedFuture(new ValueResult.Failed<>(ReplyBudget.EXHAUSTED));
    }
    ByteBuffer bytes = ByteBuffer.allocate(length);
    return stream(value, 0, length)
        .completionTimeout(options.timeout())
        .runForeach(part -> bytes.put(part.asByteBuffer()), system)
        // A separate stage, because the last stage does not run if the caller cancels it.
        .whenComplete((read, failure) -> budget.release())
        .handle(
            (read, wrapped) -> {
              Throwable failure =
                  wrapped instanceof CompletionException ? wrapped.getCause() : wrapped;
              if (failure == null) {
                return new ValueResult.Found<>(bytes.array());
              }
              return failure instanceof TimeoutException
                  ? failed(Reason.TIMEOUT, "timed out reading the value")
                  : failed(Reason.UNAVAILABLE, "no reachable node has the value: " + failure);
            });
  }

  private static ValueResult<byte[]> failed(Reason reason, String message) {
    return new ValueResult.Failed<>(new Failure(reason, message));
  }

  @Override
  public CompletionStage<ValuesResult<Value>> get(
      DomainName domain, byte[] key, GetOptions options) {
    return getByName(domain, key, Mode.ALL, options);
  }

  @Override
  public CompletionStage<ValuesResult<Value>> getOne(
      DomainName domain, byte[] key, GetOptions options) {
    return getByName(domain, key, Mode.FIRST, options);
  }

  @Override
  public CompletionStage<ValuesResult<Value>> getLatest(
      DomainName domain, byte[] key, GetOptions options) {
    return getByName(domain, key, Mode.NEWEST, options);
  }

  @Override
  public CompletionStage<ValuesResult<Value>> getVersion(
      DomainName domain, byte[] key, EntryId id, GetOptions options) {
    return minority.values(
        Mode.FIRST,
        options,
        () -> lookUp(domain, options, internalName -> findVersion(internalName, key, id, options)));
  }

  /** Runs a read with the domain's current internal name and policy. */
  private <T> CompletionStage<ValuesResult<T>> lookUp(
      DomainName visibleName,
      GetOptions options,
      Function<DomainName, CompletionStage<ValuesResult<T>>> read) {
    return byName.send(
        visibleName,
        options.timeout(),
        ValuesResult.Failed::new,
        internalName ->
            gate.lookUp(
                internalName, options, ValuesResult.Failed::new, () -> read.apply(internalName)));
  }

  private CompletionStage<ValuesResult<Value>> findVersion(
      DomainName internalName, byte[] key, EntryId id, GetOptions options) {
    return options.isRaw()
            || !catalog.policy(internalName).marksBucket()
            || requests.checkRead(key).isPresent()
        ? super.getVersion(internalName, key, id, options)
        : new NativeView(this, internalName, options).version(key, id);
  }

  /** A get can still list the known values of a key in a minority, which a search cannot. */
  @Override
  public Source<Version, NotUsed> versions(
      DomainName domain, byte[] key, Optional<EntryId> after, GetOptions options) {
    return Paged.all(
            () ->
                confirmName(domain, options).thenApply(name -> new Paged<>(name, Optional.empty())))
        .flatMapConcat(internalName -> versionsIn(internalName, key, after, options));
  }

  /** Returns the current internal name, or fails with a {@link ReadException}. */
  private CompletionStage<DomainName> confirmName(DomainName visibleName, GetOptions options) {
    return lookUp(
            visibleName,
            options,
            any -> completedFuture(new ValuesResult.Found<>(List.of(), Optional.empty())))
        .thenApply(FailedResult::orThrow)
        .thenApply(confirmed -> catalog.current(visibleName));
  }

  private Source<Version, NotUsed> versionsIn(
      DomainName internalName, byte[] key, Optional<EntryId> after, GetOptions options) {
    boolean isIndexed =
        catalog
            .find(internalName)
            .map(CatalogEntry::firstChunk)
            .filter(it -> !it.isTable() && !it.noindex())
            .isPresent();
    return isIndexed && !options.isRaw() && !isInMinority() && requests.check(key).isEmpty()
        ? new NativeView(this, internalName, options).versions(key, after)
        : super.versions(internalName, key, after, options);
  }

  private CompletionStage<ValuesResult<Value>> getByName(
      DomainName domain, byte[] key, Mode mode, GetOptions options) {
    return minority.values(mode, options, () -> findByName(domain, key, mode, options));
  }

  private CompletionStage<ValuesResult<Value>> findByName(
      DomainName domain, byte[] key, Mode mode, GetOptions options) {
    return byName.send(
        domain,
        options.timeout(),
        ValuesResult.Failed::new,
        internalName ->
            gate.<ValuesResult<Value>>lookUp(
                    internalName,
                    options,
                    ValuesResult.Failed::new,
                    () -> get(internalName, key, mode, options))
                .thenCompose(
                    raw ->
                        options.isRaw()
                            ? completedFuture(raw)
                            : new NativeView(this, internalName, options).values(key, mode, raw)));
  }

  public Puts puts() {
    return puts;
  }

  public SealedReads sealedReads() {
    return gets.sealed();
  }

  private CompletionStage<ValuesResult<Value>> get(
      DomainName domain, byte[] key, Mode mode, GetOptions options) {
    return read(
        requests.checkRead(key).or(() -> chunks.checkIsDomain(domain)),
        Gets.FIRST_BYTES,
        options,
        ValuesResult.Failed::new,
        budget -> gets.get(domain, key, mode, options, budget),
        requests.getRecorder(true, ClusterClient::bytesOf));
  }

  /** See {@link Gets#search}. */
  public CompletionStage<ValuesResult<Matches>> search(
      DomainName domain, List<KeySearch> searches, int maxBytes, GetOptions options) {
    return byName.send(
        domain,
        options.timeout(),
        ValuesResult.Failed::new,
        internalName ->
            read(
                requests.checkRead().or(() -> chunks.checkIsDomain(internalName)),
                maxBytes,
                options,
                ValuesResult.Failed::new,
                budget -> gets.search(internalName, searches, maxBytes, options, budget),
                (outcome, nanos) -> {}));
  }

  /** See {@link Gets#probe}. */
  public CompletionStage<Gets.Probe> probe(DomainName internalName, byte[] key, Duration timeout) {
    ReplyBudget budget = new ReplyBudget(replyBytes, maxReplyBytes, maxBytesPerGet, timeout);
    if (!budget.growTo(Gets.FIRST_BYTES)) {
      return CompletableFuture.failedStage(new ReadException(RequestSender.BUSY));
    }
    return completedFuture(GetOptions.within(timeout))
        .thenCompose(options -> gets.probe(internalName, key, options, budget))
        .whenComplete((outcome, error) -> budget.release());
  }

  /** Returns the parameters of a domain, or fails with a {@link ReadException}. */
  public CompletionStage<ChunkInfo> infoOf(DomainName internalName, Duration timeout) {
    Optional<CatalogEntry> listed = catalog.find(internalName);
    return listed.isPresent()
        ? completedFuture(listed.get().firstChunk())
        : newestChunk(internalName, timeout);
  }

  /** Gets the next values of an earlier get. */
  public CompletionStage<ValuesResult<Value>> next(
      ReadRequest template, List<ChunkRange> remaining, Optional<Failure> incomplete) {
    return read(
        Optional.empty(),
        LocalLog.MAX_READ_BYTES,
        template.options(),
        ValuesResult.Failed::new,
        budget -> gets.next(template, remaining, incomplete, budget),
        requests.getRecorder(false, ClusterClient::bytesOf));
  }

  private static long bytesOf(ValuesResult<Value> result) {
    long bytes = 0;
    for (Value value : ((ValuesResult.Found<Value>) result).values()) {
      bytes += value.length();
    }
    return bytes;
  }

  @Override
  public CompletionStage<EraseResult> erase(DomainName domain, byte[] key, Duration timeout) {
    return erasures.erase(domain, key, timeout);
  }

  @Override
  public CompletionStage<EraseResult> eraseVersion(
      DomainName domain, byte[] key, EntryId version, Duration timeout) {
    return erasures.eraseVersion(domain, key, version, timeout);
  }

  @Override
  public CompletionStage<List<ErasureReport>> erasures(Duration timeout) {
    return erasures.list(timeout);
  }

  @Override
  public CompletionStage<KeysResult> keys(
      DomainName domain, byte[] prefix, byte[] after, int max, GetOptions options) {
    return byName.send(
        domain,
        options.timeout(),
        KeysResult.SearchFailed::new,
        internalName ->
            gate.lookUp(
                internalName,
                options,
                KeysResult.SearchFailed::new,
                () ->
                    options.isRaw()
                        ? keys(internalName, Selection.keys(prefix, after), max, options)
                        : liveKeys(internalName, prefix, after, max, options)));
  }

  private CompletionStage<KeysResult> liveKeys(
      DomainName domain, byte[] prefix, byte[] after, int max, GetOptions options) {

    return keys(domain, Selection.keys(prefix, after), max, options)
        .thenCompose(raw -> new NativeView(this, domain, options).keys(prefix, raw, max));
  }

  private CompletionStage<KeysResult> keys(
      DomainName domain, Selection selection, int max, GetOptions options) {
    return read(
        requests.checkRead().or(() -> chunks.checkIsDomain(domain)),
        Gets.KEY_BYTES,
        options,
        KeysResult.SearchFailed::new,
        budget -> gets.keys(domain, selection, max, options, budget),
        (outcome, nanos) -> {});
  }

  @Override
  public CompletionStage<ScanResult> entries(
      DomainName domain, Scan scan, int max, GetOptions options) {
    return minority.entries(() -> scanByName(domain, scan, max, options));
  }

  private CompletionStage<ScanResult> scanByName(
      DomainName domain, Scan scan, int max, GetOptions options) {
    long startNanos = System.nanoTime();
    return byName.send(
        domain,
        options.timeout(),
        ScanFailed::new,
        internalName ->
            gate.<ScanResult>scan(
                    internalName,
                    options,
                    ScanFailed::new,
                    () -> page(internalName, scan, max, options, false))
                .thenCompose(
                    raw ->
                        options.isRaw()
                            ? completedFuture(raw)
                            : new NativeView(this, internalName, options).entries(scan, raw))
                .thenApply(
                    result ->
                        catalog.policy(internalName).marksBucket()
                                && result instanceof ScanResult.Page page
                            ? RecentScans.get(system)
                                .lease()
                                .apply(scan, page, startNanos, System.nanoTime())
                            : result));
  }

  public CompletionStage<ScanResult> page(
      DomainName domain, Scan scan, int max, GetOptions options, boolean isForCompaction) {
    Selection selection =
        isForCompaction ? Selection.heads(options.times()) : Selection.all(options.times());
    return read(
        requests
            .checkRead()
            .or(() -> chunks.checkIsDomain(domain))
            .or(() -> scan.domain().filter(read -> !read.equals(domain)).map(read -> WAS_DELETED)),
        LocalLog.MAX_READ_BYTES,
        options,
        ScanFailed::new,
        budget ->
            scans
                .page(domain, scan, selection, max, options, budget)
                .whenComplete(
                    (page, failure) -> {
                      if (!isForCompaction && catalog.policy(domain).marksBucket()) {
                        RecentScans.get(system).onPage(domain, scan, page);
                      }
                    }),
        (outcome, nanos) -> {});
  }

  private <T> CompletionStage<T> read(
      Optional<Failure> rejection,
      int firstBytes,
      GetOptions options,
      Function<Failure, T> refused,
      Function<ReplyBudget, CompletionStage<T>> start,
      ObjLongConsumer<T> load) {
    ReplyBudget budget =
        new ReplyBudget(replyBytes, maxReplyBytes, maxBytesPerGet, options.timeout());
    Optional<Failure> failure =
        rejection.isPresent() || budget.growTo(firstBytes)
            ? rejection
            : Optional.of(RequestSender.BUSY);
    return requests
        .admit(0, failure, refused, () -> start.apply(budget), load)
        .thenApply(outcome -> minority.explain(outcome, refused))
        .whenComplete((outcome, error) -> budget.release());
  }

  @Override
  public void leave() {
    HandOver.get(system).leave();
  }
}
