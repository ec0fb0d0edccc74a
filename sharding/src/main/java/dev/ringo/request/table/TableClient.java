package dev.ringo.request.table;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import dev.ringo.entity.OwnerSettings;
import dev.ringo.format.TableTerms;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.FormatVersion;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.model.CreateTableResult;
import dev.ringo.model.CreateTableResult.TableNotCreated;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.FetchResult;
import dev.ringo.model.FetchResult.NotFetched;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ReadException;
import dev.ringo.model.TableOptions;
import dev.ringo.model.TimeToLive;
import dev.ringo.model.UpdateResult;
import dev.ringo.model.ValueLimits;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.NotWritten;
import dev.ringo.model.WriteResult.UnknownWrite;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.read.KeyPage;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.read.TablePage;
import dev.ringo.replica.read.TableReadRequest;
import dev.ringo.replica.read.TableScanRequest;
import dev.ringo.replica.read.TableValues;
import dev.ringo.replica.read.TableWatchReply;
import dev.ringo.replica.read.TableWatchRequest;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaId;
import dev.ringo.request.Batcher;
import dev.ringo.request.DomainInfos;
import dev.ringo.request.KeyRead;
import dev.ringo.request.Messenger;
import dev.ringo.request.NewNames;
import dev.ringo.request.PendingRequest;
import dev.ringo.request.PendingWrite;
import dev.ringo.request.PolicyGate;
import dev.ringo.request.Refusals;
import dev.ringo.request.RequestSender;
import dev.ringo.request.SingleRequest;
import dev.ringo.retention.Decision;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.Selection;
import dev.ringo.storage.log.WatchPosition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The client for all tables of one actor system. */
public final class TableClient {

  private static final byte[] EMPTY = {};

  /** The key of a batcher, which sends requests in batches. */
  private record BatcherKey(ChunkId chunk, Class<? extends Batcher<?, ?>> kind) {}

  private interface BatcherFactory<T, P extends PendingRequest<T>> {
    Batcher<T, P> open(DomainName table, ChunkId chunk, Messenger messenger);
  }

  /** The batcher and the results of one kind of write. */
  private record WriteKind<T>(
      Class<? extends Batcher<T, PendingWrite<T>>> batcher,
      BatcherFactory<T, PendingWrite<T>> factory,
      Class<?> written,
      Function<Failure, T> refused,
      Function<String, T> unknown) {}

  private static final WriteKind<WriteResult> WRITES =
      new WriteKind<>(
          TableWriteBatcher.class,
          TableWriteBatcher::new,
          Written.class,
          NotWritten::new,
          UnknownWrite::new);

  private static final WriteKind<UpdateResult<Long>> INCREMENTS =
      new WriteKind<>(
          IncrementBatcher.class,
          IncrementBatcher::new,
          UpdateResult.Updated.class,
          UpdateResult.NotUpdated::new,
          UpdateResult.UnknownUpdate::new);

  private static final Failure NOT_UPGRADED = Refusals.of(Decision.TTL_UNSUPPORTED);

  private final ClusterView view;
  private final NodeRpc rpc;
  private final LocalReplicaInventory local;
  private final Catalog catalog;
  private final RequestSender requests;
  private final int maxValue;
  private final int replicas;
  private final int partitions;
  private final ActorSystem<?> system;
  private final KnownTables tables;
  private final DefaultTtls defaults;
  private final PolicyGate gate;
  private final ObjLongConsumer<FetchResult<byte[]>> countGet;
  private final KeyUpdates updates = new KeyUpdates(this);

  public TableClient(
      ActorSystem<?> system,
      ClusterView view,
      NodeRpc rpc,
      Catalog catalog,
      LocalReplicaInventory local,
      RequestSender requests,
      PolicyGate gate,
      DomainInfos infos) {
    this.system = system;
    Config ringo = system.settings().config().getConfig("ringo");
    this.view = view;
    this.rpc = rpc;
    this.local = local;
    this.catalog = catalog;
    this.requests = requests;
    tables = new KnownTables(requests, catalog, infos);
    defaults = new DefaultTtls(catalog);
    this.gate = gate;
    countGet =
        requests.getRecorder(
            true, found -> found instanceof Present<byte[]> present ? present.value().length : 0);
    maxValue = ValueLimits.from(ringo).inline();
    replicas = OwnerSettings.defaultReplicas(ringo);
    partitions = ringo.getInt("table.partitions");
  }

  public CompletionStage<CreateTableResult> create(DomainName name, TableOptions options) {
    int partitionCount = options.partitions().orElseGet(this::defaultPartitions);
    int replicationFactor = options.replicas().orElse(replicas);
    long deadline = deadline(options.timeout());
    int nrepl = ChunkInfo.nreplOf(replicationFactor);
    Optional<Duration> ttl = options.defaultTimeToLive();
    Predicate<DomainImage> isSame =
        other ->
            other.first().equals(ChunkInfo.ofTable(other.name(), 0, nrepl, partitionCount))
                && other.policy().bucket().defaultTtl().equals(ttl);
    Function<DomainName, TableCreation> creation =
        internalName ->
            new TableCreation(
                requests,
                catalog,
                rpc,
                internalName,
                partitionCount,
                replicationFactor,
                ttl,
                deadline);
    return requests.admit(
        requests.checkNew(name).or(() -> ttl.flatMap(any -> DefaultTtls.checkName(name))),
        TableNotCreated::new,
        () ->
            NewNames.withNewName(
                catalog,
                name,
                isSame,
                deadline,
                TableNotCreated::new,
                creation.andThen(TableCreation::begin)));
  }

  /** Returns the default number of partitions, which lets each node own one. */
  private int defaultPartitions() {
    int nodes = view.membership().ring().nodes().size();
    return Math.min(TableOptions.MAX_PARTITIONS, Math.max(partitions, nodes));
  }

  KnownTables tables() {
    return tables;
  }

  /**
   * Returns a page of a partition, from its owner or from the replica that returned the previous
   * page. Fails with a {@link ReadException}.
   *
   * @param maxBytes 0 to only count the keys
   */
  CompletionStage<TablePage> page(
      Partitions table,
      int partition,
      boolean keysOnly,
      int maxBytes,
      Optional<TablePage> previous,
      GetOptions options) {
    ChunkId chunk = table.chunks().get(partition);
    Duration timeout = options.timeout();
    long scanId = previous.map(TablePage::scan).orElse(0L);
    int from = previous.map(TablePage::next).orElse(0);
    if (requests.isInMinority()) {
      return this.<TablePage>askOwnReplica(
              chunk,
              options,
              (own, replyTo) ->
                  new TableScanRequest(
                      Optional.of(own.replica()),
                      chunk,
                      scanId,
                      from,
                      keysOnly,
                      maxBytes,
                      own.everCommitted(),
                      0,
                      replyTo))
          .thenApply(this::requireOk);
    }
    SingleRequest.Message message =
        (requestId, messenger) -> {
          Optional<ReplicaId> replica = previous.flatMap(TablePage::replica);
          TableScanRequest scan =
              new TableScanRequest(
                  replica,
                  chunk,
                  scanId,
                  from,
                  keysOnly,
                  maxBytes,
                  0,
                  requestId,
                  messenger.replyTo());
          replica.ifPresentOrElse(
              reading -> messenger.toReplicas(reading.node(), scan), () -> messenger.toOwner(scan));
        };
    return requests.admit(
        Optional.empty(),
        refused -> {
          throw new ReadException(refused);
        },
        () ->
            requests
                .<TablePage>ask(
                    deadline(timeout),
                    message,
                    page ->
                        previous.isPresent()
                            || page.status() == ReadStatus.BUSY
                            || tables.isFinal(page.status(), table.table()))
                .thenApply(this::requireOk));
  }

  /** Reads in a minority; empty unless the options allow that, and this node has the partition. */
  private <R> CompletionStage<Optional<R>> askOwnReplica(
      ChunkId chunk,
      GetOptions options,
      BiFunction<PublishedReplica, ActorRef<R>, ReplicaReader.Command> request) {
    return local
        .ofTable(chunk)
        .filter(own -> options.allowsStale() && own.everCommitted() > 0)
        .map(
            own ->
                rpc.<ReplicaReader.Command, R>askLocal(
                    ReplicaReader.NAME, replyTo -> request.apply(own, replyTo), options.timeout()))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
  }

  private TablePage requireOk(Optional<TablePage> page) {
    if (page.isEmpty()) {
      throw requests.failed(Reason.TIMEOUT, "timed out waiting for the partition");
    }
    return switch (page.get().status()) {
      case OK -> page.get();
      case BUSY ->
          throw requests.failed(Reason.BUSY, "too many scans are in progress: try again later");
      case NO_SUCH_DOMAIN, UNRECOVERABLE -> throw tables.failed(page.get().status());
      case NO_REPLICA, UNAVAILABLE, DAMAGED, LOST, UNSORTED ->
          throw requests.failed(
              Reason.UNAVAILABLE,
              "the replica being read is gone, or too much of it was overwritten: restart the"
                  + " scan");
    };
  }

  /** Returns keys in order, or fails with a {@link ReadException}. */
  public CompletionStage<KeyPage> keys(
      DomainName table, Selection selection, int max, GetOptions options) {
    Duration timeout = options.timeout();
    return tables
        .newest(table, timeout)
        .thenCompose(
            known ->
                RequestSender.all(
                    known.chunks().stream()
                        .map(chunk -> keys(known, chunk, selection, max, options))
                        .toList()))
        .thenApply(pages -> KeyPage.merged(pages, selection.folders(), max));
  }

  private CompletionStage<KeyPage> keys(
      Partitions table, ChunkId chunk, Selection selection, int max, GetOptions options) {
    CompletionStage<Optional<ReadReply>> asked =
        requests.isInMinority()
            ? askOwnReplica(
                chunk,
                options,
                (own, replyTo) ->
                    ReplicaReader.Read.first(
                            chunk, selection, max, table.bytesPerPartition(), 0, replyTo)
                        .forReplica(own.replica(), own.everCommitted(), 0))
            : requests.<ReadReply>ask(
                deadline(options.timeout()),
                (requestId, messenger) ->
                    messenger.toOwner(
                        ReplicaReader.Read.first(
                            chunk,
                            selection,
                            max,
                            table.bytesPerPartition(),
                            requestId,
                            messenger.replyTo())),
                reply -> tables.isFinal(reply.status(), table.table()));
    return asked.thenApply(
        response -> {
          ReadReply reply =
              response.orElseThrow(
                  () -> requests.failed(Reason.TIMEOUT, "timed out waiting for a partition"));
          if (!tables.isFinal(reply.status(), table.table())) {
            throw new ReadException(Failure.NO_MAJORITY);
          } else if (reply.status() != ReadStatus.OK) {
            throw tables.failed(reply.status());
          }
          return KeyPage.of(reply);
        });
  }

  /** Returns the next changes of a partition; empty if it does not respond in time. */
  CompletionStage<Optional<TableWatchReply>> watch(
      Partitions table,
      int partition,
      WatchPosition from,
      Optional<byte[]> key,
      boolean longPoll,
      Duration timeout) {
    return requests.ask(
        deadline(timeout),
        (requestId, messenger) ->
            messenger.toOwner(
                new TableWatchRequest(
                    Optional.empty(),
                    table.chunks().get(partition),
                    from,
                    key,
                    key.isPresent() ? LocalLog.MAX_READ_BYTES : table.bytesPerPartition(),
                    longPoll,
                    0,
                    requestId,
                    messenger.replyTo())),
        reply -> tables.isFinal(reply.status(), table.table()));
  }

  /** Sets a key that does not expire, or deletes it, if the condition holds. */
  public CompletionStage<WriteResult> write(
      DomainName table, byte[] key, Optional<byte[]> value, long condition, Duration timeout) {
    return write(table, KeyWrite.set(key, value, condition, TimeToLive.Rule.NONE), timeout);
  }

  public CompletionStage<WriteResult> write(DomainName table, KeyWrite write, Duration timeout) {
    return write(table, write, timeout, WRITES);
  }

  public CompletionStage<UpdateResult<Long>> increment(
      DomainName table, byte[] key, long addend, TimeToLive ttl, Duration timeout) {
    return write(table, KeyWrite.increment(key, addend, ttl), timeout, INCREMENTS);
  }

  private <T> CompletionStage<T> write(
      DomainName table, KeyWrite write, Duration timeout, WriteKind<T> kind) {
    long deadline = deadline(timeout);
    Function<Optional<Failure>, CompletionStage<T>> send =
        refusal -> {
          // The gate has made sure that the policy and the format version are current. The default
          // is read only once the table is found, because it may be created in between.
          return requests.admit(
              write.bytes(),
              refusal.or(() -> write.terms(Duration.ZERO).flatMap(any -> checkFormat())),
              kind.refused(),
              () ->
                  send(
                      table,
                      () ->
                          new PendingWrite<>(
                              kind.unknown(),
                              requests.newId(),
                              write.flags(),
                              write
                                  .terms(defaultTtl(table))
                                  .map(TableTerms::metadataFrame)
                                  .orElse(EMPTY),
                              write.key(),
                              write.value().orElse(EMPTY),
                              0,
                              write.condition(),
                              deadline),
                      write.key(),
                      deadline,
                      kind.batcher(),
                      kind.factory(),
                      kind.refused()),
              requests.putRecorder(kind.written(), write.bytes()));
        };
    Optional<Failure> rejection = requests.check(write.key()).or(() -> checkValue(write.value()));
    return rejection.isPresent()
        ? send.apply(rejection)
        : gate.writeTable(catalog.current(table), write.bytes(), timeout, send);
  }

  /** Returns the time to live of a put that gives none; zero if such keys do not expire. */
  Duration defaultTtl(DomainName table) {
    return defaults.known(table).orElse(Duration.ZERO);
  }

  public DefaultTtls defaults() {
    return defaults;
  }

  private Optional<Failure> checkFormat() {
    return Optional.of(NOT_UPGRADED)
        .filter(any -> view.formatVersion() < FormatVersion.RELEASE_0_4);
  }

  public CompletionStage<FetchResult<byte[]>> fetch(
      DomainName table, byte[] key, GetOptions options) {
    long deadline = deadline(options.timeout());
    Optional<Failure> rejection = requests.check(key);
    return rejection.isPresent()
        ? fetch(table, key, options, deadline, rejection)
        : gate.readTable(
            catalog.current(table),
            options,
            refusal -> fetch(table, key, options, deadline, refusal));
  }

  private CompletionStage<FetchResult<byte[]>> fetch(
      DomainName table,
      byte[] key,
      GetOptions options,
      long deadline,
      Optional<Failure> rejection) {
    if (rejection.filter(Failure.NO_MAJORITY::equals).isPresent()) {
      return requests.admit(
          key.length,
          Optional.empty(),
          NotFetched::new,
          () -> fetchInMinority(table, key, options),
          countGet);
    }
    boolean fromAnyReplica = options.read() == GetOptions.Read.ANY;
    Optional<FetchResult<byte[]>> localResult =
        fromAnyReplica && rejection.isEmpty() ? readLocal(table, key) : Optional.empty();
    if (localResult.isPresent()) {
      // Not timed, as it waits for nothing.
      countGet.accept(localResult.get(), 0);
      return CompletableFuture.completedFuture(localResult.get());
    }
    return requests.admit(
        key.length,
        rejection,
        NotFetched::new,
        () ->
            send(
                table,
                () -> new KeyRead<>(key, deadline),
                key,
                deadline,
                fromAnyReplica ? AnyReadBatcher.class : ReadBatcher.class,
                fromAnyReplica ? AnyReadBatcher::new : ReadBatcher::new,
                NotFetched::new),
        countGet);
  }

  private CompletionStage<FetchResult<byte[]>> fetchInMinority(
      DomainName table, byte[] key, GetOptions options) {
    return tables
        .partitionsOf(table, options.timeout())
        .thenCompose(
            known ->
                this.<TableValues>askOwnReplica(
                        known.chunkOf(key),
                        options,
                        (own, replyTo) ->
                            TableReadRequest.now(0, own.info().id(), List.of(key), replyTo)
                                .forReplica(own.replica(), own.everCommitted()))
                    .thenApply(
                        reply ->
                            reply
                                .filter(it -> it.status() == ReadStatus.OK)
                                .map(
                                    it ->
                                        ReadBatcher.resultOf(
                                            known.versions().of(it.values().get(0))))))
        .exceptionally(unknownTable -> Optional.empty())
        .thenApply(
            found ->
                found
                    .filter(Present.class::isInstance)
                    .orElse(new NotFetched<>(Failure.NO_MAJORITY)));
  }

  /** Reads this node's own replica, if it has one. */
  private Optional<FetchResult<byte[]>> readLocal(DomainName table, byte[] key) {
    Optional<Partitions> known = tables.known(table);
    Optional<ChunkId> chunk = known.map(partitions -> partitions.chunkOf(key));
    return chunk
        .flatMap(local::ofTable)
        .filter(replica -> replica.canServeWithoutOwner(catalog.states()))
        .map(
            replica ->
                new TableReadRequest(
                        Optional.empty(), chunk.get(), List.of(key), Integer.MAX_VALUE, 0, 0, null)
                    .execute(replica))
        .filter(reply -> reply.status() == ReadStatus.OK)
        .map(reply -> ReadBatcher.resultOf(known.get().versions().of(reply.values().get(0))));
  }

  /** Sends a request to the partition of its key; resends it if the table was deleted meanwhile. */
  private <T, P extends PendingRequest<T>> CompletionStage<T> send(
      DomainName table,
      Supplier<P> request,
      byte[] key,
      long deadlineNanos,
      Class<? extends Batcher<T, P>> kind,
      BatcherFactory<T, P> factory,
      Function<Failure, T> refused) {
    return tables
        .partitionsOf(table, Duration.ofNanos(deadlineNanos - System.nanoTime()))
        .thenCompose(
            found -> {
              ChunkId chunk = found.chunkOf(key);
              return requests
                  .add(
                      new BatcherKey(chunk, kind),
                      messenger -> factory.open(found.table(), chunk, messenger),
                      request.get())
                  .thenCompose(
                      result ->
                          FailedResult.isNoSuchDomain(result) && catalog.isDeleted(found.table())
                              ? send(table, request, key, deadlineNanos, kind, factory, refused)
                              : CompletableFuture.completedFuture(result));
            })
        .exceptionally(failure -> refused.apply(ReadException.failureOf(failure)));
  }

  public KeyUpdates updates() {
    return updates;
  }

  public Executor executor() {
    return system.executionContext();
  }

  public ActorSystem<?> system() {
    return system;
  }

  private Optional<Failure> checkValue(Optional<byte[]> value) {
    return value
        .filter(present -> present.length > maxValue)
        .map(
            present ->
                new Failure(
                    Reason.INVALID,
                    ("a value in a table may have at most %d bytes (ringo.value.inline-max, without a"
                            + " disk ringo.value.max), not %d")
                        .formatted(maxValue, present.length)));
  }

  private static long deadline(Duration timeout) {
    return System.nanoTime() + timeout.toNanos();
  }

  RequestSender requests() {
    return requests;
  }
}
