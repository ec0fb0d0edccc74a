package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Frame;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.entity.Acknowledgements.Goal;
import dev.ringo.entity.AskForNodes.CopiesOn;
import dev.ringo.replica.CopyReader;
import dev.ringo.replica.CopyReader.Read;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replica.OwnerMessage.Request;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replication.Appender;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.KnownEntries;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.PutStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The service of a domain's chunk. A put waits until the copies have its entries. A get waits until
 * the copies have confirmed the ownership, and is then answered by one of them.
 */
final class OwnedDomain implements ChunkService, Appender.Chunk {

  private final ChunkContext chunk;
  private final ChunkInfo info;
  private final Ownership ownership;
  private final Acknowledgements puts;
  private final Acknowledgements reads;
  private final Sealing sealing;
  private final Appender appender;
  private final ReturnedCopies returned;
  private final ErasedKeys erasedKeys;
  private final EarlierIdempotencyKeys earlierKeys;

  /** This chunk's share of the idempotency keys on the node. */
  private long keys;

  OwnedDomain(ChunkContext chunk) {
    this.chunk = chunk;
    this.info = chunk.info();
    this.ownership = chunk.ownership();
    this.puts = new Acknowledgements(chunk);
    this.reads = new Acknowledgements(chunk);
    this.sealing = new Sealing(chunk);
    this.appender =
        new Appender(ownership, info.number() == 0, chunk.settings().known().keySeconds(), this);
    this.returned = new ReturnedCopies(chunk, appender);
    this.erasedKeys = ErasedKeys.get(chunk.actor().getSystem());
    this.earlierKeys = new EarlierIdempotencyKeys(chunk);
  }

  @Override
  public void serving() {
    // After a start, a copy does not know yet what is committed.
    chunk
        .local()
        .copyOf(info.id())
        .ifPresent(
            copy -> copy.stored().sortKeys(Math.min(ownership.committed(), copy.log().last())));
    if (info.number() > 0 && !ownership.isSealed()) {
      ActorRef<OwnerMessage> self = chunk.actor().getSelf();
      earlierKeys
          .read()
          .thenAccept(keys -> self.tell(new ChunkOwner.Answered(() -> appender.earlierKeys(keys))));
    }
  }

  @Override
  public boolean isReadyForPuts() {
    return chunk.isKnown() && !sealing.awaitsNext();
  }

  @Override
  public boolean serve(Request request) {
    if (request instanceof PutBatch put) {
      put(put);
    } else if (request instanceof Read get && get.upTo() > 0) {
      read(get, get.upTo());
    } else if (request instanceof Read get) {
      reads.addRead(get, () -> read(get, ownership.committed()));
    } else if (request instanceof AskForNodes ask) {
      ask.replyTo().tell(nodes(ask));
    } else {
      return false;
    }
    return true;
  }

  private void put(PutBatch put) {
    Appender.Outcome outcome;
    try {
      outcome = appender.put(put.entries(), put.origin());
    } catch (DamagedEntryException e) {
      put.replyTo().tell(PutReply.of(put, chunk.self(), PutStatus.DAMAGED));
      return;
    }
    countKeys(appender.keys());
    PutReply reply =
        new PutReply(
            put.request(),
            chunk.self(),
            outcome.statuses(),
            outcome.ids(),
            outcome.horizonSeconds(),
            sealing.chunks());
    if (!Arrays.asList(outcome.statuses()).contains(PutStatus.STORED)) {
      put.replyTo().tell(reply);
    } else {
      puts.add(
          put.replyTo(),
          put.request(),
          new Goal(outcome.reached(), put.all(), 0),
          () -> chunk.transport().tell(put.replyTo(), reply));
    }
  }

  private void countKeys(long now) {
    chunk.limits().keys().addAndGet(now - keys);
    keys = now;
  }

  @Override
  public long otherKeys() {
    return chunk.limits().keys().get() - keys;
  }

  private void read(Read get, long upTo) {
    // An answer that ends before the seal does not report later chunks.
    long chunks = ownership.isAllUpTo(upTo) ? sealing.chunks() : info.number() + 1;
    List<ReplicaId> inReach = chunk.holders(upTo);
    Optional<PublishedCopy> here =
        chunk
            .local()
            .inMemory(info.id())
            .filter(copy -> !get.isOfKeys() && inReach.contains(copy.replica()));
    if (here.isPresent()) {
      Read read = get.by(here.get().replica(), upTo, chunks);
      chunk.transport().tell(get.replyTo(), CopyReader.answer(here.get(), read, erasedKeys));
    } else if (inReach.isEmpty()) {
      get.refuse(ReadStatus.UNAVAILABLE, chunk.self());
    } else {
      Optional<ReplicaId> intactHere =
          chunk
              .local()
              .copyOf(info.id())
              .filter(copy -> copy.entries().damagedPlaces() == 0)
              .map(PublishedCopy::replica);
      ReplicaId best = nearest(inReach, intactHere);
      chunk.ask(best, get.by(best, upTo, chunks));
    }
  }

  /**
   * Returns the copy on this node if it is intact, otherwise a random one: the requested entry may
   * be damaged in any of them.
   */
  static ReplicaId nearest(List<ReplicaId> holders, Optional<ReplicaId> intactHere) {
    return intactHere
        .filter(holders::contains)
        .orElseGet(() -> holders.get(ThreadLocalRandom.current().nextInt(holders.size())));
  }

  @Override
  public KnownEntries known() {
    return chunk.known().get();
  }

  @Override
  public PutStatus room(int bytes) {
    if (!ownership.hasRoom()) {
      return PutStatus.FULL;
    }
    return chunk.isBusy(bytes, puts.size()) ? PutStatus.BUSY : PutStatus.STORED;
  }

  @Override
  public void appended(long bytes) {
    sealing.appended(bytes);
  }

  @Override
  public long now() {
    return KnownEntriesLoader.elapsedSeconds();
  }

  @Override
  public long erasedUpTo(Frame entry) {
    return erasedKeys.upTo(info, entry);
  }

  @Override
  public boolean isStored(Frame entry) {
    return returned.isStored(entry);
  }

  /** Returns the nodes of the copies in force, or a refusal while no chunk takes puts. */
  private CopiesOn nodes(AskForNodes ask) {
    List<NodeId> nodes = ownership.copies().members().stream().map(ReplicaId::node).toList();
    return sealing.awaitsNext()
        ? new CopiesOn(ask.request(), Optional.of(PutStatus.UNAVAILABLE), List.of(), 0)
        : new CopiesOn(ask.request(), Optional.empty(), nodes, sealing.chunks());
  }

  @Override
  public void advance() {
    sealing.advance();
  }

  @Override
  public void end() {
    ownership.seal();
    sealing.advance();
  }

  @Override
  public boolean isWaiting() {
    return puts.size() > 0 || reads.size() > 0 || sealing.awaitsNext() || returned.isBusy();
  }

  @Override
  public void committed() {
    puts.answer();
  }

  @Override
  public void confirmed(long round) {
    reads.confirmed(round);
  }

  @Override
  public void tick() {
    puts.forgetOld();
    reads.forgetOld();
    if (chunk.known().isLoaded()) {
      countKeys(appender.keys());
    }
  }

  @Override
  public boolean mayDrop(ChunkOwner.LookAfter ask) {
    return returned.mayDrop(ask);
  }

  @Override
  public void close() {
    returned.close();
    earlierKeys.stop();
    countKeys(0);
  }
}
