package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.catalog.Catalog;
import dev.ringo.entity.ChunkOwner.Reconcile;
import dev.ringo.format.BlobRef;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Frame;
import dev.ringo.replica.BlobNodes;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaReader;
import dev.ringo.replication.Appender;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.DivergentLogMerge;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.PutStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.retention.RetentionPolicy;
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

/** Sends the requests of an owner's {@link DivergentLogMerge} to other nodes and chunks. */
final class ReturnedReplicas implements DivergentLogMerge.Effects {

  private static final Logger LOG = LoggerFactory.getLogger(ReturnedReplicas.class);

  /** Backoff if a page arrives before the deduplication window is loaded. */
  private static final Duration BACKOFF = Duration.ofMillis(500);

  private static final int MAX_NAMED = 5;

  /** The timeout for one value. A pull without progress ends much earlier. */
  private static final Duration BLOB_TIMEOUT = Duration.ofMinutes(5);

  /**
   * The timeout of a request, in units of {@code ringo.replication.resend-after}. It is long
   * because a replica has to read its disk first.
   */
  private static final int TIMEOUT_RESEND_INTERVALS = 30;

  private final ChunkContext chunk;
  private final ChunkId id;
  private final Owners owners;
  private final DivergentLogMerge merge;
  private final ActorRef<ReplicaReader.Fetched> onPage;
  private final ActorRef<PutReply> putReplyAdapter;

  /**
   * Blobs being transferred to a chunk ahead of their entries.
   *
   * @param failed names of the blobs that did not reach a majority of the replicas
   */
  private record BlobBatch(
      long request, long number, ReplicaId from, Deque<BlobRef> waiting, Set<String> failed) {}

  private Optional<ActorRef<BlobTransfer.Command>> transfer = Optional.empty();

  ReturnedReplicas(ChunkContext chunk, Appender appender) {
    this.chunk = chunk;
    this.id = chunk.info().id();
    this.owners = Owners.get(chunk.actor().getSystem());
    this.onPage = chunk.onReply(ReplicaReader.Fetched.class, this::mergePage);
    this.putReplyAdapter = chunk.onReply(PutReply.class, this::onPutReply);
    long timeout = chunk.settings().resendAfter().multipliedBy(TIMEOUT_RESEND_INTERVALS).toNanos();
    long firstRequest = ThreadLocalRandom.current().nextLong();
    this.merge =
        new DivergentLogMerge(
            chunk.info(), chunk.ownership(), appender, firstRequest, timeout, this);
  }

  /** Whether the replica that a node reports may be dropped. */
  boolean mayDrop(Reconcile report) {

    boolean mayDrop =
        merge.mayDrop(report.replica(), report.promised(), report.log(), report.forced());
    if (mayDrop && !chunk.ownership().isContained(report.log(), report.forced())) {
      LOG.warn(
          "Merged the divergent log of {} into chunk {} of {}",
          report.replica(),
          chunk.info().number(),
          chunk.info().domain());
    }
    return mayDrop;
  }

  boolean isBusy() {
    return merge.isBusy();
  }

  private void mergePage(ReplicaReader.Fetched page) {
    if (chunk.ensureWindowLoaded()) {
      unlessDamaged(() -> merge.onFetched(page.request(), page.batches()));
    } else {
      merge.pauseFor(BACKOFF.toNanos());
    }
  }

  /**
   * Runs a merge step. If corruption in the local replica prevents deduplication, a later report
   * retries the step.
   */
  private void unlessDamaged(Runnable step) {
    try {
      step.run();
    } catch (DamagedEntryException e) {
      LOG.debug("{} cannot merge from a returned replica yet: {}", id, e.getMessage());
    }
  }

  private void onBlobsTransferred(BlobBatch blobs) {
    Set<String> failed = blobs.failed();
    if (!failed.isEmpty()) {
      chunk
          .actor()
          .getLog()
          .error(
              "{} large values that node {} returned with, in its replica of {}, cannot be"
                  + " transferred to a majority of the replicas: {}. Their entries are kept there and"
                  + " will be retried",
              failed.size(),
              blobs.from().node(),
              id,
              failed.stream().limit(MAX_NAMED).toList());
    }
    unlessDamaged(() -> merge.onBlobsTransferred(blobs.request(), failed));
  }

  /** Handles another chunk's reply. */
  private void onPutReply(PutReply reply) {
    merge.onPutReply(reply.request(), reply.statuses());
  }

  /** Stops the blob transfer when the ownership ends. */
  void close() {
    transfer.ifPresent(chunk.actor()::stop);
    transfer = Optional.empty();
  }

  @Override
  public long now() {
    return System.nanoTime();
  }

  /**
   * Whether the owner's node has a member of the current replica set, or the returned replica
   * itself: a node has only one replica of a chunk.
   */
  @Override
  public boolean canDeduplicate(ReplicaId returned) {
    return localReplica().isPresent() || chunk.self().id().equals(returned.node());
  }

  /**
   * Returns this node's replica, if it is in the current replica set and has all committed entries.
   */
  private Optional<PublishedReplica> localReplica() {
    Ownership ownership = chunk.ownership();
    return chunk
        .local()
        .replicaOf(id)
        .filter(replica -> ownership.holding(ownership.committed()).contains(replica.replica()));
  }

  /**
   * Searches this node's replica for the entry. Without a replica here, the entry is stored twice,
   * which is better than not at all.
   */
  boolean isStored(Frame entry) {
    return localReplica()
        .filter(local -> local.stored().holds(entry.key(), entry.id(), local.log().last()))
        .isPresent();
  }

  @Override
  public boolean fetch(long request, ReplicaId replica, long from, long to) {
    return chunk.ask(replica, new ReplicaReader.Fetch(replica, id, from, to, 0, request, onPage));
  }

  @Override
  public long chunkAfter(long number) {
    RetentionPolicy policy = Catalog.get(chunk.actor().getSystem()).policy(chunk.info().domain());
    return policy.live(number + 1, Long.MAX_VALUE).findFirst().orElseThrow();
  }

  @Override
  public void put(long request, long number, byte[] entries) {
    ChunkId to = ChunkId.of(number, chunk.info().domain());
    owners.tell(new PutBatch(request, to, false, Origin.REPLICA, entries, putReplyAdapter));
  }

  @Override
  public void transferBlobs(long request, long number, ReplicaId from, List<BlobRef> blobs) {
    transferNext(new BlobBatch(request, number, from, new ArrayDeque<>(blobs), new HashSet<>()));
  }

  /** Transfers the blobs one by one. */
  private void transferNext(BlobBatch blobs) {
    if (blobs.waiting().isEmpty()) {
      onBlobsTransferred(blobs);
      return;
    }
    BlobRef next = blobs.waiting().removeFirst();
    BlobTransfer.Task task =
        new BlobTransfer.Task(
            chunk.info().domain(),
            blobs.number(),
            next,
            blobs.from().node(),
            Optional.of(id).filter(local -> blobs.number() != chunk.info().number()),
            false,
            System.nanoTime() + BLOB_TIMEOUT.toNanos());
    ActorRef<OwnerMessage> self = chunk.actor().getSelf();
    transfer =
        Optional.of(
            chunk
                .actor()
                .spawnAnonymous(
                    BlobTransfer.create(
                        owners::tell,
                        BlobNodes.of(chunk.view()),
                        task,
                        outcome ->
                            self.tell(
                                new ChunkOwner.Callback(
                                    () -> onTransferred(blobs, next, outcome))))));
  }

  private void onTransferred(BlobBatch blobs, BlobRef value, Optional<PutStatus> outcome) {
    // Empty if the ownership is over.
    if (transfer.isPresent()) {
      if (!outcome.equals(Optional.of(PutStatus.STORED))) {
        blobs.failed().add(value.name());
      }
      transferNext(blobs);
    }
  }
}
