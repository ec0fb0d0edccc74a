package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.catalog.Catalog;
import dev.ringo.entity.ChunkOwner.LookAfter;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.ExternalValue;
import dev.ringo.format.Frame;
import dev.ringo.replica.CopyReader;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replica.ValueNodes;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.Appender;
import dev.ringo.replication.HandIn;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.PutStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.retention.DomainRules;
import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests of an owner's {@link HandIn} to other nodes and chunks. */
final class ReturnedCopies implements HandIn.Effects {

  private static final Logger LOG = LoggerFactory.getLogger(ReturnedCopies.class);

  /** The pause if a page arrives before the owner knows its newest entries. */
  private static final Duration SOON = Duration.ofMillis(500);

  private static final int MOST_NAMED = 5;

  /** The timeout for one value. A pull without progress ends much earlier. */
  private static final Duration VALUE_TIMEOUT = Duration.ofMinutes(5);

  /**
   * The timeout of a request, in units of {@code ringo.replication.resend-after}. It is long
   * because a copy has to read its disk first.
   */
  private static final int RESENDS_WAITED = 30;

  private final ChunkContext chunk;
  private final ChunkId id;
  private final Owners owners;
  private final HandIn handIn;
  private final ActorRef<CopyReader.Fetched> onPage;
  private final ActorRef<PutReply> onMoved;

  /**
   * Large values on their way to a chunk, ahead of their entries.
   *
   * @param left names of the values that most copies cannot get
   */
  private record Values(
      long request, long number, ReplicaId from, Deque<ExternalValue> waiting, Set<String> left) {}

  private Optional<ActorRef<ValueTransfer.Command>> transfer = Optional.empty();

  ReturnedCopies(ChunkContext chunk, Appender appender) {
    this.chunk = chunk;
    this.id = chunk.info().id();
    this.owners = Owners.get(chunk.actor().getSystem());
    this.onPage = chunk.onAnswer(CopyReader.Fetched.class, this::handedIn);
    this.onMoved = chunk.onAnswer(PutReply.class, this::moved);
    long timeout = chunk.settings().resendAfter().multipliedBy(RESENDS_WAITED).toNanos();
    long firstRequest = ThreadLocalRandom.current().nextLong();
    this.handIn =
        new HandIn(chunk.info(), chunk.ownership(), appender, firstRequest, timeout, this);
  }

  /** Whether the copy that a node reports may be dropped. */
  boolean mayDrop(LookAfter call) {
    return handIn.mayDrop(call.replica(), call.promised(), call.log(), call.forced());
  }

  boolean isBusy() {
    return handIn.isBusy();
  }

  private void handedIn(CopyReader.Fetched page) {
    if (chunk.isKnown()) {
      unlessDamaged(() -> handIn.fetched(page.request(), page.batches()));
    } else {
      handIn.rest(SOON.toNanos());
    }
  }

  /** Runs a step. If a damaged copy here cannot tell what is stored, a later report retries it. */
  private void unlessDamaged(Runnable step) {
    try {
      step.run();
    } catch (DamagedEntryException e) {
      LOG.debug("{} cannot merge from a returned replica yet: {}", id, e.getMessage());
    }
  }

  private void brought(Values values) {
    Set<String> left = values.left();
    if (!left.isEmpty()) {
      chunk
          .actor()
          .getLog()
          .error(
              "{} large values that node {} returned with, in its replica of {}, cannot be"
            + " transferred to a majority of the replicas: {}. Their entries are kept there and"
            + " will be retried",
              left.size(),
              values.from().node(),
              id,
              left.stream().limit(MOST_NAMED).toList());
    }
    unlessDamaged(() -> handIn.brought(values.request(), left));
  }

  /** Takes the answer of another chunk. */
  private void moved(PutReply reply) {
    handIn.answered(reply.request(), reply.statuses());
  }

  /** Stops the transfer of values, as the ownership is over. */
  void close() {
    transfer.ifPresent(chunk.actor()::stop);
    transfer = Optional.empty();
  }

  @Override
  public long now() {
    return System.nanoTime();
  }

  /**
   * Whether the owner's node has a copy in force, or the returned copy itself: a node has only one
   * copy of a chunk.
   */
  @Override
  public boolean canTell(ReplicaId returned) {
    return copyHere().isPresent() || chunk.self().id().equals(returned.node());
  }

  /** Returns this node's copy, if it is in force and has all committed entries. */
  private Optional<PublishedCopy> copyHere() {
    Ownership ownership = chunk.ownership();
    return chunk
        .local()
        .copyOf(id)
        .filter(copy -> ownership.holding(ownership.committed()).contains(copy.replica()));
  }

  /**
   * Searches this node's copy for the entry. Without a copy here, the entry is stored twice, which
   * is better than not at all.
   */
  boolean isStored(Frame entry) {
    return copyHere()
        .filter(here -> here.stored().holds(entry.key(), entry.id(), here.log().last()))
        .isPresent();
  }

  @Override
  public boolean fetch(long request, ReplicaId copy, long from, long to) {
    return chunk.ask(copy, new CopyReader.Fetch(copy, id, from, to, 0, request, onPage));
  }

  @Override
  public long chunkAfter(long number) {
    DomainRules rules = Catalog.get(chunk.actor().getSystem()).rules(chunk.info().domain());
    return rules.live(number + 1, Long.MAX_VALUE).findFirst().orElseThrow();
  }

  @Override
  public void put(long request, long number, byte[] entries) {
    ChunkId to = ChunkId.of(number, chunk.info().domain());
    owners.tell(new PutBatch(request, to, false, Origin.COPY, entries, onMoved));
  }

  @Override
  public void bring(long request, long number, ReplicaId from, List<ExternalValue> values) {
    bring(new Values(request, number, from, new ArrayDeque<>(values), new HashSet<>()));
  }

  /** Brings the values one by one. */
  private void bring(Values values) {
    if (values.waiting().isEmpty()) {
      brought(values);
      return;
    }
    ExternalValue next = values.waiting().removeFirst();
    ValueTransfer.Task task =
        new ValueTransfer.Task(
            chunk.info().domain(),
            values.number(),
            next,
            values.from().node(),
            Optional.of(id).filter(here -> values.number() != chunk.info().number()),
            false,
            System.nanoTime() + VALUE_TIMEOUT.toNanos());
    ActorRef<OwnerMessage> self = chunk.actor().getSelf();
    transfer =
        Optional.of(
            chunk
                .actor()
                .spawnAnonymous(
                    ValueTransfer.create(
                        owners::tell,
                        ValueNodes.of(chunk.view()),
                        task,
                        outcome ->
                            self.tell(
                                new ChunkOwner.Answered(
                                    () -> transferred(values, next, outcome))))));
  }

  private void transferred(Values values, ExternalValue value, Optional<PutStatus> outcome) {
    // Empty if the ownership is over.
    if (transfer.isPresent()) {
      if (!outcome.equals(Optional.of(PutStatus.STORED))) {
        values.left().add(value.name());
      }
      bring(values);
    }
  }
}
