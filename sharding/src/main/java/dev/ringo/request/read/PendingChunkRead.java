package dev.ringo.request.read;

import dev.ringo.cluster.Membership;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.ScanCursor;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replication.ReplicaId;
import dev.ringo.request.KnownChunks;
import dev.ringo.request.Messenger;
import dev.ringo.request.SingleRequest;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.Reply;
import dev.ringo.storage.log.Selection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A read of one chunk. It goes to the owner, whose reply is complete, or to the nodes one by one if
 * any replica (or any closed replica) may serve it. If no node has such a replica, it falls back to
 * the owner, which also reports whether the domain exists.
 */
final class PendingChunkRead extends SingleRequest<ChunkRead> {

  /**
   * Number of nodes asked for a closed replica before the owner, which closes the chunk if needed.
   */
  private static final int NODES_BEFORE_OWNER = 3;

  static final Failure UNSORTED =
      new Failure(Reason.BUSY, "the keys are being sorted for their first search: try again later");

  private final KnownChunks chunks;
  private final ReplyBudget budget;

  /** The nodes whose replicas may answer; none if only the owner may. */
  private List<NodeId> nodes;

  /**
   * Whether only a closed replica may answer, because others may be missing acknowledged entries.
   */
  private final boolean requiresClosed;

  /** The chunk's replicas, in the order in which they are tried. */
  private List<ReplicaId> replicas = List.of();

  private boolean hasSkipped;
  private ReadRequest read;
  private boolean isResentImmediately;

  /** Whether a replica reported that the first requested entry is corrupt. */
  private boolean isDamaged;

  /** Whether the last reply said that the replica is still sorting its keys. */
  private boolean isUnsorted;

  /** Number of nodes in a row without such a replica; once all have none, the owner is asked. */
  private int withoutReplica;

  private boolean isAnswered = true;
  private int sent;
  private int next;

  private boolean wasSentToOwner;

  /** Whether the owner's last reply said that it has no replica to read. */
  private boolean isWithoutReplicas;

  /** Null before the read is sent. */
  private Messenger messenger;

  private PendingChunkRead(
      ReadRequest read,
      List<NodeId> nodes,
      boolean requiresClosed,
      KnownChunks chunks,
      ReplyBudget budget) {
    super(budget.deadlineNanos());
    this.read = read;
    this.nodes = nodes;
    this.requiresClosed = requiresClosed;
    this.chunks = chunks;
    this.budget = budget;
  }

  /** Creates a read that only the owner may answer. */
  static PendingChunkRead ofOwner(ReadRequest read, KnownChunks chunks, ReplyBudget budget) {
    return new PendingChunkRead(read, List.of(), false, chunks, budget);
  }

  /**
   * Creates a read that replicas may answer: on reachable nodes first, in the chunk's ring order.
   */
  static PendingChunkRead ofReplicas(
      Membership membership,
      ReadRequest read,
      boolean requiresClosed,
      KnownChunks chunks,
      ReplyBudget budget) {
    List<NodeId> nodes =
        membership.ring().placement(read.chunk(), membership.ring().nodes().size()).stream()
            .sorted(Comparator.comparing(node -> !membership.reachable().contains(node)))
            .toList();
    return new PendingChunkRead(read, nodes, requiresClosed, chunks, budget);
  }

  /** Tries these replicas first, in this order. */
  PendingChunkRead preferring(List<ReplicaId> order) {
    replicas = order;
    if (!nodes.isEmpty()) {
      nodes =
          Stream.concat(order.stream().map(ReplicaId::node), nodes.stream()).distinct().toList();
    }
    return this;
  }

  /** Moves the first replica behind the others, because it is late. */
  PendingChunkRead skippingFirst() {
    List<ReplicaId> order = new ArrayList<>(replicas);
    Collections.rotate(order, -1);
    hasSkipped = true;
    return preferring(order);
  }

  boolean hasSecondReplica() {
    return replicas.size() > 1;
  }

  @Override
  protected void send(long requestId, Messenger sender) {
    messenger = sender;
    if (!isAnswered) {
      withoutReplica = 0;
      // A node that was removed meanwhile would keep every round from ending.
      nodes = nodes.stream().filter(sender.membership().ring().nodes()::contains).toList();
    }
    isAnswered = false;
    sent++;
    boolean shouldAskOwner = requiresClosed && sent % (NODES_BEFORE_OWNER + 1) == 0;
    ReplicaReader.Read message = read.toMessage(requestId, messenger.replyTo());
    wasSentToOwner = shouldAskOwner || withoutReplica >= nodes.size();
    if (wasSentToOwner) {

      isResentImmediately = false;
      messenger.toOwner(
          preference(message).map(it -> message.forReplica(it, message.upTo(), 0)).orElse(message));
    } else {
      messenger.toReplicas(nodes.get(next++ % nodes.size()), message);
    }
  }

  /** Returns the replica that the owner should choose; empty to leave that to the owner. */
  private Optional<ReplicaId> preference(ReplicaReader.Read message) {
    if (replicas.isEmpty() || !nodes.isEmpty()) {
      return Optional.empty();
    }
    boolean isFirstSearch = next == 0 && !hasSkipped && message.needsSortedKeys();
    boolean needsLastResort = isDamaged || sent > replicas.size();
    return Optional.of(replicas.get(next++ % replicas.size()))
        .filter(it -> !isFirstSearch)
        .filter(it -> needsLastResort || messenger.membership().isResponsive(it.node()));
  }

  @Override
  protected boolean isResentImmediately() {
    return isResentImmediately;
  }

  @Override
  protected Optional<ChunkRead> outcomeOf(Reply response) {
    ReadReply reply = (ReadReply) response;
    isResentImmediately = false;
    if (wasSentToOwner) {
      isWithoutReplicas = reply.status() == ReplicaReader.ReadStatus.NO_REPLICA;
    }

    isUnsorted = reply.status() == ReplicaReader.ReadStatus.UNSORTED;
    return switch (reply.status()) {
      case OK -> found(reply);
      // Clients learn of later chunks only when these exist.
      case NO_SUCH_DOMAIN -> read.number() > 0 ? ifRemoved() : failed(Failure.NO_SUCH_DOMAIN);
      case BUSY -> failed(Failure.busy("domain"));
      case NO_REPLICA -> noReplica();
      case UNRECOVERABLE ->
          read.options().allowsPartial()
              ? Optional.of(ChunkRead.unknown(read, chunks.of(read.domain())))
              : failed(Failure.UNRECOVERABLE);
      case UNAVAILABLE, UNSORTED -> Optional.empty();
      case LOST -> failed(damage());
      case DAMAGED -> {
        // Another replica may have the entry, and this replica may be repaired in time.
        isDamaged = true;
        yield Optional.empty();
      }
    };
  }

  private static Optional<ChunkRead> failed(Failure failure) {
    return Optional.of(new ChunkRead.Failed(failure));
  }

  private Optional<ChunkRead> found(ReadReply reply) {
    boolean hasItsEntry = read.isForOneEntry() && !reply.frames().isEmpty();
    if (requiresClosed && !hasItsEntry && reply.chunks() <= read.number() + 1) {
      return Optional.empty();
    }
    Optional<ReadRequest> larger = read.enlargedFor(reply, budget);
    if (larger.isEmpty()) {
      return ChunkRead.of(read, reply, false, chunks.erasedIn(read.domain()));
    } else if (!budget.growTo(larger.get().maxBytes())) {
      return failed(ReplyBudget.EXHAUSTED);
    }
    read = larger.get();
    // Stays with the replica that has answered.
    next = Math.max(0, next - 1);
    isResentImmediately = true;
    return Optional.empty();
  }

  /** Returns the outcome if there is no replica; empty unless the chunk is deleted or expired. */
  private Optional<ChunkRead> ifRemoved() {
    if (messenger.isDeleted(read.domain())) {
      return failed(Failure.NO_SUCH_DOMAIN);
    }
    return chunks.isExpired(read.domain(), read.number())
        ? Optional.of(ChunkRead.empty(read, chunks.of(read.domain())))
        : Optional.empty();
  }

  private Optional<ChunkRead> noReplica() {
    isAnswered = true;
    if (withoutReplica < nodes.size()) {
      withoutReplica += wasSentToOwner ? 0 : 1;
      isResentImmediately = true;
      return Optional.empty();
    }
    // Starts over until the deadline, because a node may just be starting.
    withoutReplica = 0;
    return ifRemoved().or(this::ifSkipped);
  }

  private Optional<ChunkRead> ifSkipped() {
    return read.options().allowsPartial() && isOffline()
        ? Optional.of(ChunkRead.unknown(read, chunks.of(read.domain())))
        : Optional.empty();
  }

  private boolean isOffline() {
    return messenger != null && messenger.isOffline(read.chunk());
  }

  @Override
  protected ChunkRead timedOut() {
    if (isUnsorted) {
      return new ChunkRead.Failed(UNSORTED);
    }
    if (isDamaged
        && (read.selection().isScan() || read.selection().kind() == Selection.Kind.SEARCHES)) {
      return new ChunkRead.Failed(damage());
    }
    return new ChunkRead.Failed(
        isWithoutReplicas || isOffline()
            ? Failure.NO_REPLICA
            : new Failure(
                Reason.TIMEOUT, "timed out waiting for the owner and the in-sync replicas"));
  }

  private Failure damage() {
    return read.selection().isScan()
        ? new Failure(
            Reason.DAMAGED,
            "no reachable replica can read the entry at %s: resume from %s to skip it"
                .formatted(
                    new ScanCursor(read.number(), read.from()),
                    new ScanCursor(read.number(), read.from() + 1)))
        : Failure.KEY_DAMAGED;
  }
}
