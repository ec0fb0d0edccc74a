package dev.ringo.entity;

import dev.ringo.entity.Acknowledgements.Condition;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.replica.OwnerMessage.Request;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.ReplicaHost.QuarantineReplica;
import dev.ringo.replica.ReplicaReader;
import dev.ringo.replica.ReplicaReader.Read;
import dev.ringo.replica.ReplicaReader.ReadStatus;
import dev.ringo.replica.TableReadRequest;
import dev.ringo.replica.TableRequest;
import dev.ringo.replica.TableWatchRequest;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.ReplicaId;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * The service of a table's partition. A read waits until the replicas have confirmed the ownership,
 * and is then answered by one of them.
 */
final class OwnedTable implements ChunkService {

  private final ChunkContext chunk;
  private final Ownership ownership;
  private final TableAppender appender;
  private final Acknowledgements reads;
  private final Acknowledgements watchers;

  /** Whether a superseded table with other partitions may have had this partition's id. */
  private final boolean mayHaveTwin;

  OwnedTable(ChunkContext chunk) {
    this.chunk = chunk;
    this.ownership = chunk.ownership();
    this.appender = new TableAppender(chunk);
    this.reads = new Acknowledgements(chunk);
    this.mayHaveTwin = chunk.info().number() == 0 && chunk.view().known().forgetVersion() != 0;
    this.watchers = new Acknowledgements(chunk);
  }

  @Override
  public boolean isReadyForPuts() {
    return true;
  }

  @Override
  public boolean isWaiting() {
    return reads.size() > 0 || appender.isWaiting();
  }

  @Override
  public boolean serve(Request request) {
    if (mayHaveTwin && hasForeignKey(request)) {
      request.refuse(ReadStatus.UNAVAILABLE, chunk.self());
    } else if (request instanceof TableWrite write) {
      appender.write(write);
    } else if (request instanceof TableWatchRequest watch && watch.waits()) {
      watch(watch);
    } else if (request instanceof TableRequest read) {
      reads.addRead(read, () -> serveRead(read));
    } else if (request instanceof Read keys && keys.isKeyListing()) {
      reads.addRead(
          keys, () -> forward(keys, (replica, upTo) -> keys.forReplica(replica, upTo, 0)));
    } else {
      return false;
    }
    return true;
  }

  /** Whether the sender has assigned a key to this partition that belongs to another one. */
  private boolean hasForeignKey(Request request) {
    IntStream.Builder crcs = IntStream.builder();
    if (request instanceof TableWrite write) {
      for (EntryScan scan = new EntryScan(write.entries(), 0); scan.next(); ) {
        crcs.add(scan.frame().keyCrc());
      }
    } else if (request instanceof TableReadRequest read) {
      read.keys().forEach(key -> crcs.add(Frame.crcOf(key)));
    } else if (request instanceof TableWatchRequest watch) {
      watch.key().ifPresent(key -> crcs.add(Frame.crcOf(key)));
    }
    return crcs.build().anyMatch(crc -> chunk.info().partitionOf(crc) != chunk.info().number());
  }

  /**
   * Waits for changes. If too many watchers are waiting, the request is dropped and the watcher
   * retries.
   */
  private void watch(TableWatchRequest watch) {
    watchers.expireOld();
    if (watchers.size() < chunk.settings().maxPending()) {
      Condition nextChange = new Condition(watch.from().nextChangeIndex(), false, 0);
      watchers.add(watch.replyTo(), watch.request(), nextChange, () -> forward(watch));
    }
  }

  @Override
  public void onConfirmed(long round) {
    reads.confirmed(round);
    appender.confirmed(round);
  }

  @Override
  public void onCommitted() {
    appender.committed();
    watchers.reply();
  }

  @Override
  public void tick() {
    reads.expireOld();
    appender.tick();
  }

  /**
   * Divergent logs of a table cannot be merged. A replica from the other side is quarantined, so
   * that no takeover elects it and its node can hold a replica of this log.
   */
  @Override
  public boolean mayDrop(ChunkOwner.Reconcile ask) {
    ReplicaId replica = ask.replica();
    boolean mayDrop =
        ownership.mayDrop(replica, ask.promised(), ask.log(), ask.forced(), () -> false);
    if (ownership.isDivergent(replica, ask.log(), ask.forced())) {
      boolean isSuperseded = !ownership.isConflictingCreation(replica, ask.log());
      QuarantineReplica.Conflict conflict =
          new QuarantineReplica.Conflict(replica, chunk.info(), ownership.epoch(), isSuperseded);
      chunk
          .view()
          .tell(
              replica.node(),
              ReplicaHost.NAME,
              new QuarantineReplica(ask.chunk(), Optional.of(conflict)));
    }
    return mayDrop;
  }

  /**
   * Answers a read: immediately from a replica on this node, as the values of keys are in memory.
   */
  private void serveRead(TableRequest request) {
    long upTo = ownership.committed();
    Optional<PublishedReplica> local = chunk.localTable(upTo);
    if (request instanceof TableReadRequest read && local.isPresent()) {
      PublishedReplica replica = local.get();
      chunk
          .transport()
          .tell(read.replyTo(), read.forReplica(replica.replica(), upTo).execute(replica));
    } else {
      forward(request);
    }
  }

  /** Passes a request to a replica with all committed entries, if possible the one on this node. */
  private void forward(TableRequest request) {
    forward(request, request::forReplica);
  }

  private void forward(Request request, BiFunction<ReplicaId, Long, ReplicaReader.Command> by) {
    long upTo = ownership.committed();
    chunk
        .localTable(upTo)
        .map(PublishedReplica::replica)
        .or(() -> chunk.anyHolder(upTo))
        .ifPresentOrElse(
            replica -> chunk.ask(replica, by.apply(replica, upTo)),
            () -> request.refuse(ReadStatus.UNAVAILABLE, chunk.self()));
  }
}
