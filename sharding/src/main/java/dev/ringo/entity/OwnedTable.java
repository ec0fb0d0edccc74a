package dev.ringo.entity;

import dev.ringo.entity.Acknowledgements.Goal;
import dev.ringo.replica.CopyReader;
import dev.ringo.replica.CopyReader.Read;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.replica.OwnerMessage.Request;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replica.TableReadRequest;
import dev.ringo.replica.TableRequest;
import dev.ringo.replica.TableWatchRequest;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.ReplicaHost.PutAside;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The service of a table's partition. A read waits until the copies have confirmed the ownership,
 * and is then answered by one of them.
 */
final class OwnedTable implements ChunkService {

  private final ChunkContext chunk;
  private final Ownership ownership;
  private final TableAppender appender;
  private final Acknowledgements reads;
  private final Acknowledgements watchers;

  OwnedTable(ChunkContext chunk) {
    this.chunk = chunk;
    this.ownership = chunk.ownership();
    this.appender = new TableAppender(chunk);
    this.reads = new Acknowledgements(chunk);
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
    if (request instanceof TableWrite write) {
      appender.write(write);
    } else if (request instanceof TableWatchRequest watch && watch.waits()) {
      watch(watch);
    } else if (request instanceof TableRequest read) {
      reads.addRead(read, () -> answer(read));
    } else if (request instanceof Read keys && keys.isOfKeys()) {
      reads.addRead(keys, () -> pass(keys, (copy, upTo) -> keys.by(copy, upTo, 0)));
    } else {
      return false;
    }
    return true;
  }

  /** Waits for news. Without room, the request is dropped; the watcher will ask again. */
  private void watch(TableWatchRequest watch) {
    watchers.forgetOld();
    if (watchers.size() < chunk.settings().maxPending()) {
      Goal news = new Goal(watch.from().nextNews(), false, 0);
      watchers.add(watch.replyTo(), watch.request(), news, () -> pass(watch));
    }
  }

  @Override
  public void confirmed(long round) {
    reads.confirmed(round);
    appender.confirmed(round);
  }

  @Override
  public void committed() {
    appender.committed();
    watchers.answer();
  }

  @Override
  public void tick() {
    reads.forgetOld();
    appender.tick();
  }

  /**
   * Hands in nothing: two parts of a table that both went on alone cannot be merged. A copy of the
   * other part is put aside, so that no takeover elects it and its node can take a copy of this
   * log.
   */
  @Override
  public boolean mayDrop(ChunkOwner.LookAfter ask) {
    ReplicaId copy = ask.replica();
    boolean mayDrop = ownership.mayDrop(copy, ask.promised(), ask.log(), ask.forced(), () -> false);
    if (ownership.isRival(copy, ask.log())) {
      PutAside.Rival rival = new PutAside.Rival(copy, chunk.info(), ownership.epoch());
      chunk
          .view()
          .tell(copy.node(), ReplicaHost.NAME, new PutAside(ask.chunk(), Optional.of(rival)));
    }
    return mayDrop;
  }

  /** Answers a read: at once from a copy on this node, as the values of keys are in memory. */
  private void answer(TableRequest request) {
    long upTo = ownership.committed();
    Optional<PublishedCopy> here = chunk.tableHere(upTo);
    if (request instanceof TableReadRequest read && here.isPresent()) {
      PublishedCopy copy = here.get();
      chunk.transport().tell(read.replyTo(), read.by(copy.replica(), upTo).answer(copy));
    } else {
      pass(request);
    }
  }

  /** Passes a request to a copy with all committed entries, if possible the one on this node. */
  private void pass(TableRequest request) {
    pass(request, request::by);
  }

  private void pass(Request request, BiFunction<ReplicaId, Long, CopyReader.Command> by) {
    long upTo = ownership.committed();
    chunk
        .tableHere(upTo)
        .map(PublishedCopy::replica)
        .or(() -> chunk.anyHolder(upTo))
        .ifPresentOrElse(
            copy -> chunk.ask(copy, by.apply(copy, upTo)),
            () -> request.refuse(ReadStatus.UNAVAILABLE, chunk.self()));
  }
}
