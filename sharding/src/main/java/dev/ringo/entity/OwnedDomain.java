package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.cluster.Membership;
import dev.ringo.entity.Acknowledgements.Condition;
import dev.ringo.entity.GetReplicaNodes.ReplicaNodes;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.metadata.Catalog;
import dev.ringo.objects.NativeValues;
import dev.ringo.replica.ReserveRule;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replica.read.OwnerMessage.Request;
import dev.ringo.replica.read.ReplicaReader.Read;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StorageLimit;
import dev.ringo.replication.Appender;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.DeduplicationWindow;
import dev.ringo.replication.IdempotencyKeyIndex;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.PutStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.DataTransport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The service of a domain's chunk. A put waits until the replicas have its entries. A get waits
 * until the replicas have confirmed the ownership, and is then answered by one of them.
 */
final class OwnedDomain implements ChunkService, Appender.Chunk {

  /** How long puts with unused idempotency keys wait for the keys of earlier chunks. */
  private static final Duration EARLIER_KEYS_TIMEOUT = Duration.ofSeconds(1);

  private final ChunkContext chunk;
  private final Catalog catalog;
  private final DataTransport transport;
  private final ChunkInfo info;
  private final Ownership ownership;
  private final Acknowledgements puts;
  private final Acknowledgements reads;
  private final Sealing sealing;
  private final Appender appender;
  private final ErasedKeys erasedKeys;
  private final FenceGate gate;

  /** Whether the appender waits for the idempotency keys of earlier chunks. */
  private boolean needsEarlierKeys;

  /** The load of these keys; null before its start and after its end. */
  private EarlierIdempotencyKeys.Load earlierKeys;

  /** This chunk's share of the idempotency keys on the node. */
  private long keys;

  private long servingSinceNanos;

  OwnedDomain(
      ChunkContext chunk,
      DataTransport transport,
      Catalog catalog,
      Consumer<OwnerMessage.ForChunk> otherOwners) {
    this.chunk = chunk;
    this.catalog = catalog;
    this.transport = transport;
    this.info = chunk.info();
    this.ownership = chunk.ownership();
    this.puts = new Acknowledgements(chunk);
    this.reads = new Acknowledgements(chunk);
    this.appender =
        new Appender(
            ownership, info.number() == 0, chunk.settings().deduplication().keySeconds(), this);
    this.sealing = new Sealing(chunk, catalog, otherOwners, appender);
    this.gate = new FenceGate(chunk, catalog);

    this.erasedKeys = chunk.local().erased();
  }

  @Override
  public void onServing() {
    // After a start, a replica does not know yet what is committed.
    chunk
        .local()
        .replicaOf(info.id())
        .ifPresent(
            replica ->
                replica.stored().sortKeys(Math.min(ownership.committed(), replica.log().last())));
    servingSinceNanos = System.nanoTime();
    needsEarlierKeys = info.number() > 0 && !ownership.isSealed();
    loadEarlierKeys();
  }

  /** Starts the load once the node has capacity for keys, and takes its result once it has one. */
  private void loadEarlierKeys() {
    NodeLimits limits = chunk.limits();
    if (needsEarlierKeys && earlierKeys == null && limits.hasCapacityForKeys(chunk.settings())) {
      earlierKeys = limits.earlierKeys().before(info, EarlierIdempotencyKeys.Handover.NONE);
      // Only wakes the entity: the load may outlive this ownership, and must not keep its memory.
      ActorRef<OwnerMessage> self = chunk.actor().getSelf();
      earlierKeys.result().thenRun(() -> self.tell(new ChunkOwner.Callback(() -> {})));
    }
    if (earlierKeys != null) {
      earlierKeys.keys().ifPresent(this::onEarlierKeys);
    }
  }

  private void onEarlierKeys(List<IdempotencyKeyIndex> indexes) {
    appender.earlierKeys(indexes);
    needsEarlierKeys = false;
    earlierKeys = null;
  }

  @Override
  public void beforePut() {
    sealing.beforePut();
  }

  @Override
  public boolean isReadyForPuts() {
    return chunk.ensureWindowLoaded()
        && !sealing.awaitsNext()
        && gate.ensureOpen()
        && chunk.local().limit().filter(StorageLimit::awaitsSeals).isEmpty();
  }

  @Override
  public boolean areEarlierKeysOverdue() {
    return needsEarlierKeys
        && System.nanoTime() - servingSinceNanos > EARLIER_KEYS_TIMEOUT.toNanos();
  }

  @Override
  public boolean serve(Request request) {
    if (request instanceof PutRequest put) {
      put(put);
    } else if (request instanceof Read get && get.upTo() > 0) {
      read(get, get.upTo());
    } else if (request instanceof Read get) {
      reads.addRead(get, () -> readConfirmed(get));
    } else if (request instanceof GetReplicaNodes ask) {
      // It begins the put of a large value.
      beforePut();
      transport.tell(ask.replyTo(), nodes(ask));
    } else if (request instanceof EnforceFence fence) {
      enforce(fence);
    } else if (request instanceof SealChunk ask) {
      seal();
      ask.replyTo().tell(new SealChunk.Sealed(ask.request(), sealing.chunks() > info.number() + 1));
    } else {
      return false;
    }
    return true;
  }

  private void put(PutRequest request) {
    PutBatch put = request.batch();
    if (put.origin() == Appender.Origin.MIRROR && !catalog.policy(info.domain()).isStandby()) {
      put.replyTo().tell(PutReply.of(put, chunk.self(), PutStatus.CONFLICT));
      return;
    }
    loadEarlierKeys();
    Appender.Outcome outcome;
    try {
      outcome = append(request);
    } catch (DamagedEntryException e) {
      chunk.actor().getLog().warn("A put to {} is refused: {}", info.id(), e.getMessage());
      put.replyTo().tell(PutReply.of(put, chunk.self(), PutStatus.DAMAGED));
      return;
    }
    countKeys(appender.keys());
    PutReply reply = PutReply.of(put, chunk.self(), outcome, info.number(), sealing.chunks());
    if (outcome.maxIndex() == 0) {
      put.replyTo().tell(reply);
    } else {
      puts.add(
          put.replyTo(),
          put.request(),
          new Condition(outcome.maxIndex(), put.all(), 0),
          () -> transport.tell(put.replyTo(), reply));
    }
  }

  private Appender.Outcome append(PutRequest request) {
    PutBatch put = request.batch();
    if (put.origin() == Appender.Origin.MIRROR) {
      return appender.appendAfter(request.conditions().get(0).orElseThrow().index(), put.entries());
    }
    return appender.put(
        put.entries(),
        put.origin(),
        request.conditions(),
        entry -> request.unlockedAt().filter(time -> gate.protects(entry.key(), time)).isPresent());
  }

  /** An owner that starts after the confirmation reads the fence from the catalog. */
  private void enforce(EnforceFence fence) {

    long chunks = sealing.chunks();
    Runnable reply = () -> fence.replyTo().tell(new EnforceFence.Enforced(fence.request(), chunks));
    if (chunks > info.number() + 1) {
      reply.run();
    } else if (ownership.isSealed() || sealing.isListed()) {
      fence.refuse(ReadStatus.UNAVAILABLE, chunk.self());
    } else {
      Condition drained = new Condition(ownership.log().last(), false, 0);
      reads.addRead(fence, () -> puts.add(fence.replyTo(), fence.request(), drained, reply));
    }
  }

  @Override
  public long refusedUpTo() {
    return gate.refusedUpTo();
  }

  private void countKeys(long now) {
    chunk.limits().keys().addAndGet(now - keys);
    keys = now;
  }

  @Override
  public long otherKeys() {
    return chunk.limits().keys().get() - keys;
  }

  /**
   * Reads all committed entries. The next chunk accepts puts before this log records it, so between
   * the seal and that record, the metadata log has to say whether it exists.
   */
  private void readConfirmed(Read get) {
    if (!ownership.isSealCommitted() || ownership.isClosed()) {
      read(get, ownership.committed());
      return;
    }
    ActorRef<OwnerMessage> self = chunk.actor().getSelf();
    catalog
        .sync()
        .thenAccept(
            hasQuorum -> self.tell(new ChunkOwner.Callback(() -> readSealed(get, hasQuorum))));
  }

  private void readSealed(Read get, boolean isCatalogCurrent) {
    if (sealing.isListed()) {
      read(get, ownership.committed(), info.number() + 2);
    } else if (isCatalogCurrent) {
      read(get, ownership.committed());
    } else {
      get.refuse(ReadStatus.UNAVAILABLE, chunk.self());
    }
  }

  private void read(Read get, long upTo) {
    // A reply that ends before the seal does not report later chunks.
    read(get, upTo, ownership.isAllUpTo(upTo) ? sealing.chunks() : info.number() + 1);
  }

  private void read(Read get, long upTo, long chunks) {
    List<ReplicaId> reachable = chunk.holders(upTo);
    if (reachable.isEmpty()) {
      get.refuse(ReadStatus.UNAVAILABLE, chunk.self());
    } else {
      Membership members = chunk.view().membership();
      Optional<ReplicaId> intactLocal =
          chunk
              .local()
              .replicaOf(info.id())
              .filter(replica -> get.needsSortedKeys() && replica.entries().damageCount() == 0)
              .map(PublishedReplica::replica)
              .filter(own -> members.isResponsive(own.node()));
      // Only the replica on the owner's node sorts its keys in advance.
      ReplicaId best = choose(members, reachable, get.replica().or(() -> intactLocal));
      chunk.ask(best, get.forReplica(best, upTo, chunks));
    }
  }

  /**
   * Returns the preferred replica if it is a holder. A random one spreads the load, and lets
   * retries avoid damage.
   */
  static ReplicaId choose(
      Membership members, List<ReplicaId> holders, Optional<ReplicaId> preferred) {
    return preferred.filter(holders::contains).or(() -> members.anyOf(holders)).orElseThrow();
  }

  @Override
  public DeduplicationWindow deduplicationWindow() {
    return chunk.deduplication().get();
  }

  @Override
  public PutStatus admission(int bytes) {
    return ownership.hasCapacity() ? admissionByLoad(bytes) : PutStatus.FULL;
  }

  @Override
  public PutStatus admissionToReserve(EntryScan entry) {
    return ownership.hasCapacityForDeletions() && ReserveRule.admits(info, entry)
        ? admissionByLoad(entry.end() - entry.start())
        : PutStatus.FULL;
  }

  @Override
  public List<Integer> equivalentContentHashes(EntryScan entry) {
    return NativeValues.contentHashesOf(entry);
  }

  private PutStatus admissionByLoad(int bytes) {
    return chunk.isBusy(bytes, puts.size()) ? PutStatus.BUSY : PutStatus.STORED;
  }

  @Override
  public void onAppended(long bytes) {
    sealing.appended(bytes);
  }

  @Override
  public long now() {
    return DeduplicationWindowLoader.elapsedSeconds();
  }

  @Override
  public long erasedUpTo(Frame entry) {
    return erasedKeys.upTo(info, entry);
  }

  /**
   * Returns the nodes of the in-sync replicas, except retired ones, or a refusal while no chunk
   * accepts puts.
   */
  private ReplicaNodes nodes(GetReplicaNodes ask) {
    List<NodeId> nodes =
        ownership.state().inSync().stream()
            .filter(it -> it.isIn(chunk.view().membership().stores()))
            .map(ReplicaId::node)
            .toList();
    return sealing.awaitsNext()
        ? new ReplicaNodes(ask.request(), Optional.of(PutStatus.UNAVAILABLE), List.of(), 0)
        : new ReplicaNodes(ask.request(), Optional.empty(), nodes, sealing.chunks());
  }

  @Override
  public void advance() {
    loadEarlierKeys();
    sealing.advance();
  }

  @Override
  public void seal() {
    sealing.seal();
  }

  @Override
  public void beforeEviction() {
    sealing.sealIfCostlyToReload();
  }

  @Override
  public boolean isWaiting() {
    return puts.size() > 0 || reads.size() > 0 || sealing.isInProgress();
  }

  @Override
  public void onCommitted() {
    puts.reply();
  }

  @Override
  public void onConfirmed(long round) {
    reads.confirmed(round);
  }

  @Override
  public void tick() {
    puts.expireOld();
    reads.expireOld();
    // An old chunk skips unresponsive ones. It still tries first, because after a restart, restored
    // entries make a new chunk look old.
    if (earlierKeys != null && chunk.deduplication().isOld()) {
      earlierKeys.partialIfStalled().ifPresent(this::onEarlierKeys);
    }
    if (chunk.deduplication().isLoaded()) {
      countKeys(appender.keys());
    }
    if (ownership.isSealed()) {
      chunk.limits().owners().remove(chunk.actor().getSelf());
    } else if (chunk.deduplication().isLoaded()) {
      long ids = Math.min(ownership.log().last(), chunk.settings().deduplication().entries());
      boolean areCounted = chunk.local().replicaOf(chunk.id()).isPresent();
      chunk.limits().owners().touch(chunk.actor().getSelf(), areCounted ? 0 : ids);
    }
  }

  @Override
  public void close() {
    countKeys(0);
    chunk.limits().owners().remove(chunk.actor().getSelf());
  }
}
