package dev.ringo.client.internal;

import dev.ringo.client.Failure.Reason;
import dev.ringo.client.Failure;
import dev.ringo.client.ScanCursor;
import dev.ringo.cluster.Membership;
import dev.ringo.replica.CopyReader.ReadReply;
import dev.ringo.replica.CopyReader;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.Reply;
import dev.ringo.storage.log.Selection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A read of one chunk: through the owner, whose answer misses nothing, or from one node after the
 * other if any copy may answer, or any closed copy. If no node has such a copy, the owner answers,
 * or says whether the domain exists.
 */
final class PendingChunkRead extends SingleRequest<ChunkRead> {

  /** Number of nodes asked for a closed copy before the owner, which closes the chunk if needed. */
  private static final int NODES_BEFORE_OWNER = 3;

  private static final Failure UNSORTED =
      new Failure(
          Reason.BUSY,
          "the keys are being sorted for their first search: try again later");

  private final KnownChunks chunks;
  private final ReplyBudget budget;

  /** The nodes whose copies may answer; none if only the owner may. */
  private final List<NodeId> nodes;

  /** Whether only a closed copy may answer, because others may lack acknowledged entries. */
  private final boolean wantsClosed;

  private ReadRequest read;
  private boolean isResentAtOnce;

  /** Whether a copy answered that the first wanted entry is damaged. */
  private boolean isDamaged;

  /** Whether the last reply said that the copy still sorts its keys. */
  private boolean isUnsorted;

  /** Number of nodes in a row without such a copy; once all have none, the owner is asked. */
  private int withoutCopy;

  private boolean isAnswered = true;
  private int sent;
  private int next;

  /** Whether the owner's last reply said that no node has a copy. */
  private boolean isWithoutCopies;

  /** Null before the read is sent. */
  private Messenger messenger;

  private PendingChunkRead(
      ReadRequest read,
      List<NodeId> nodes,
      boolean wantsClosed,
      KnownChunks chunks,
      ReplyBudget budget) {
    super(budget.deadlineNanos());
    this.read = read;
    this.nodes = nodes;
    this.wantsClosed = wantsClosed;
    this.chunks = chunks;
    this.budget = budget;
  }

  /** Creates a read that only the owner may answer. */
  static PendingChunkRead ofOwner(ReadRequest read, KnownChunks chunks, ReplyBudget budget) {
    return new PendingChunkRead(read, List.of(), false, chunks, budget);
  }

  /** Creates a read that copies may answer: on reachable nodes first, in the chunk's ring order. */
  static PendingChunkRead ofCopies(
      Membership membership,
      ReadRequest read,
      boolean wantsClosed,
      KnownChunks chunks,
      ReplyBudget budget) {
    return new PendingChunkRead(
        read, inOrder(membership, read, false), wantsClosed, chunks, budget);
  }

  /** Creates a read of closed copies that asks the chunk's first node after all reachable ones. */
  static PendingChunkRead ofOtherCopies(
      Membership membership, ReadRequest read, KnownChunks chunks, ReplyBudget budget) {
    return new PendingChunkRead(read, inOrder(membership, read, true), true, chunks, budget);
  }

  private static List<NodeId> inOrder(
      Membership membership, ReadRequest read, boolean isFirstLate) {
    List<NodeId> nodes =
        membership.ring().placement(read.chunk(), membership.ring().nodes().size());
    return nodes.stream()
        .sorted(
            Comparator.<NodeId, Boolean>comparing(node -> !membership.reachable().contains(node))
                .thenComparing(node -> isFirstLate && node.equals(nodes.get(0))))
        .toList();
  }

  @Override
  protected void send(long number, Messenger sender) {
    messenger = sender;
    if (!isAnswered) {
      withoutCopy = 0;
    }
    isAnswered = false;
    sent++;
    boolean isOwnersTurn = wantsClosed && sent % (NODES_BEFORE_OWNER + 1) == 0;
    CopyReader.Read message = read.asked(number, messenger.replyTo());
    if (isOwnersTurn || withoutCopy >= nodes.size()) {
      messenger.toOwner(message);
    } else {
      messenger.toCopies(nodes.get(next++ % nodes.size()), message);
    }
  }

  @Override
  protected boolean isResentAtOnce() {
    return isResentAtOnce;
  }

  @Override
  protected Optional<ChunkRead> outcomeOf(Reply answer) {
    ReadReply reply = (ReadReply) answer;
    isResentAtOnce = false;
    isWithoutCopies = false;
    isUnsorted = reply.status() == CopyReader.ReadStatus.UNSORTED;
    return switch (reply.status()) {
      case OK -> found(reply);
      // Clients learn of later chunks only when these exist.
      case NO_SUCH_DOMAIN -> read.number() > 0 ? nowhere() : failed(Failure.NO_SUCH_DOMAIN);
      case BUSY -> failed(Failure.busy("domain"));
      case NO_COPY -> noCopy();
      case UNAVAILABLE, UNSORTED -> Optional.empty();
      case DAMAGED -> {
        // Another copy may have the entry, and this copy may be repaired in time.
        isDamaged = true;
        yield Optional.empty();
      }
    };
  }

  private static Optional<ChunkRead> failed(Failure failure) {
    return Optional.of(new ChunkRead.Failed(failure));
  }

  private Optional<ChunkRead> found(ReadReply reply) {
    if (wantsClosed && reply.chunks() <= read.number() + 1) {
      return Optional.empty();
    }
    boolean isTooLarge = reply.frames().isEmpty() && reply.next() > 0;
    if (!isTooLarge || !read.takesLarge() || read.maxBytes() >= ReplyBudget.LONGEST) {
      return ChunkRead.of(read, reply);
    }
    int bytes = read.maxBytes() < budget.most() ? budget.most() : ReplyBudget.LONGEST;
    if (!budget.growTo(bytes)) {
      return failed(ReplyBudget.EXHAUSTED);
    }
    read = read.goingOn(reply.next(), reply.upTo()).withMaxBytes(bytes);
    isResentAtOnce = true;
    return Optional.empty();
  }

  /** Returns the outcome if there is no copy; empty unless the chunk is deleted or expired. */
  private Optional<ChunkRead> nowhere() {
    if (messenger.isDeleted(read.domain())) {
      return failed(Failure.NO_SUCH_DOMAIN);
    }
    return chunks.isExpired(read.domain(), read.number())
        ? Optional.of(ChunkRead.nothing(read, chunks.of(read.domain())))
        : Optional.empty();
  }

  private Optional<ChunkRead> noCopy() {
    if (nodes.isEmpty()) {
      // A missing copy may return, or the copy that the owner asked may have restarted.
      isWithoutCopies = true;
      return nowhere();
    }
    isAnswered = true;
    withoutCopy++;
    isResentAtOnce = withoutCopy <= nodes.size();
    return isResentAtOnce ? Optional.empty() : nowhere().or(() -> failed(Failure.NO_COPY));
  }

  @Override
  protected ChunkRead timedOut() {
    if (isUnsorted) {
      return new ChunkRead.Failed(UNSORTED);
    }
    if (isDamaged && read.wanted().kind() == Selection.Kind.ALL) {
      ScanCursor place = new ScanCursor(read.number(), read.from());
      ScanCursor behind = new ScanCursor(read.number(), read.from() + 1);
      return new ChunkRead.Failed(
          new Failure(
              Reason.DAMAGED,
              "no reachable replica can read the entry at %s: resume from %s to skip it"
                  .formatted(place, behind)));
    }
    return new ChunkRead.Failed(
        isWithoutCopies
            ? Failure.NO_COPY
            : new Failure(
                Reason.TIMEOUT, "timed out waiting for the owner and a majority of the replicas"));
  }
}
