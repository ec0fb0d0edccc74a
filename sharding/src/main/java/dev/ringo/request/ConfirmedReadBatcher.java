package dev.ringo.request;

import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.replica.read.OwnedReadReply;
import dev.ringo.replica.read.OwnedReadRequest;
import dev.ringo.replica.read.OwnedReadRequest.OwnedValues;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.read.ReplicaReader.EpochConfirmed;
import dev.ringo.replication.ConfirmedRead;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol.Confirm;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Batches linearizable reads, which the client confirms itself in one round trip. If that fails,
 * the client asks the owner, which excludes replicas that do not answer.
 *
 * <pre>
 *   ask ──> the owner's node: the values          ──all agree──> confirmed
 *       └─> in-sync replicas: still that epoch? ──no, or late──> ask the owner
 * </pre>
 */
public abstract class ConfirmedReadBatcher<T> extends Batcher<T, KeyRead<T>> {

  /** Time after which the owner is asked. It doubles until a read is confirmed, for slow links. */
  protected static final Duration FIRST_TIMEOUT = Duration.ofMillis(100);

  private static final Duration MAX_TIMEOUT = Duration.ofMillis(800);

  /** Time for which all reads go to the owner after a failed confirmation. */
  private static final Duration OWNER_FALLBACK_PERIOD = Duration.ofSeconds(1);

  private final ChunkId chunk;
  private final boolean isTable;

  /** The in-sync replicas of the last reply, without the one on the owner's node. */
  private List<ReplicaId> others = List.of();

  /** The id of the request that is being confirmed; 0 if there is none. */
  private long confirming;

  private ConfirmedRead read = new ConfirmedRead();
  private List<byte[]> keys = List.of();

  /** The reply of the owner's node; null until it arrives. */
  private OwnedReadReply ownerReply;

  private Duration replyTimeout = FIRST_TIMEOUT;
  private long fallbackUntilNanos = System.nanoTime();

  protected ConfirmedReadBatcher(ChunkId chunk, boolean isTable, Messenger messenger) {
    super(messenger);
    this.chunk = chunk;
    this.isTable = isTable;
  }

  protected final ChunkId chunk() {
    return chunk;
  }

  /** Returns the request to the owner's node. */
  protected OwnedReadRequest requestFor(long requestId, List<byte[]> requestedKeys) {
    return new OwnedReadRequest(
        chunk, requestedKeys, requestId, messenger().replyTo(), Mode.NEWEST);
  }

  /** Completes the reads with a confirmed reply. */
  protected abstract void onConfirmed(OwnedReadReply found);

  /** Asks the owner for the values of keys. */
  protected abstract void askOwner(long requestId, List<byte[]> requestedKeys);

  /** Handles a reply of the owner. */
  protected void onOwnerReply(Reply reply) {}

  @Override
  protected Duration replyTimeout(Duration defaultTimeout) {
    return confirming == 0 || defaultTimeout.compareTo(replyTimeout) < 0
        ? defaultTimeout
        : replyTimeout;
  }

  @Override
  protected final void send(long requestId, List<KeyRead<T>> reads) {
    List<byte[]> requestedKeys = new ArrayList<>(reads.size());
    reads.forEach(one -> requestedKeys.add(one.key()));
    ask(requestId, requestedKeys);
  }

  /** Requests the values of keys; a repeated call means that no reply came in time. */
  protected void ask(long request, List<byte[]> requestedKeys) {
    if (confirming == request) {
      onTimeout();
    } else if (System.nanoTime() - fallbackUntilNanos < 0) {
      askOwner(request, requestedKeys);
    } else {
      confirming = request;
      read = new ConfirmedRead();
      keys = requestedKeys;

      messenger().toOwnersNode(requestFor(request, keys));
      requestConfirmation(others);
    }
  }

  private void requestConfirmation(List<ReplicaId> targets) {
    for (ReplicaId replica : targets) {

      Confirm confirm = new Confirm(Epoch.NONE, confirming);
      messenger()
          .toReplicas(
              replica.node(),
              new ReplicaReader.ConfirmEpoch(replica, chunk, confirm, messenger().replyTo()));
    }
  }

  private void onTimeout() {
    if (replyTimeout.compareTo(MAX_TIMEOUT) < 0) {
      replyTimeout = replyTimeout.multipliedBy(2);
    }
    fallBackToOwner();
  }

  private void fallBackToOwner() {
    long request = confirming;
    fallbackUntilNanos = System.nanoTime() + OWNER_FALLBACK_PERIOD.toNanos();
    List<byte[]> requestedKeys = finishConfirmation();
    askOwner(request, requestedKeys);
  }

  /** Ends the confirmation, and returns the keys of its request. */
  private List<byte[]> finishConfirmation() {
    List<byte[]> requestedKeys = keys;
    confirming = 0;
    keys = List.of();
    ownerReply = null;
    return requestedKeys;
  }

  @Override
  public final void onReply(Reply reply) {
    if (reply instanceof OwnedReadReply values) {
      onOwnerNodeReply(values);
    } else if (reply instanceof EpochConfirmed confirmation) {
      onEpochConfirmed(confirmation);
    } else {
      onOwnerReply(reply);
    }
  }

  private void onOwnerNodeReply(OwnedReadReply reply) {
    if (reply.request() != confirming || read.basis().isPresent()) {
      return;
    }
    // A deleted domain's name may belong to a table now, and the reverse.
    boolean isExpectedKind = reply instanceof OwnedValues == isTable;
    if (!isExpectedKind || reply.basis().isEmpty()) {
      fallBackToOwner();
      return;
    }
    ConfirmedRead.ReadBasis basis = reply.basis().get();
    ownerReply = reply;
    read.onReply(basis);
    List<ReplicaId> asked = others;
    others = new ArrayList<>(basis.replicas());
    others.remove(basis.replica());
    if (!others.equals(asked)) {
      requestConfirmation(others.stream().filter(replica -> !asked.contains(replica)).toList());
    }
    advance();
  }

  private void onEpochConfirmed(EpochConfirmed reply) {
    if (reply.confirmed().round() == confirming) {
      read.onConfirmed(reply.replica(), reply.confirmed().promised());
      advance();
    }
  }

  private void advance() {
    switch (read.state()) {
      case CONFIRMED -> {
        OwnedReadReply found = ownerReply;
        replyTimeout = FIRST_TIMEOUT;
        finishConfirmation();
        onConfirmed(found);
      }
      case SUPERSEDED -> fallBackToOwner();
      case WAITING -> {
        if (ownerReply != null && !others.stream().allMatch(this::isWorthWaitingFor)) {
          fallBackToOwner();
        }
      }
    }
  }

  private boolean isWorthWaitingFor(ReplicaId replica) {
    return messenger().membership().isResponsive(replica.node()) && !read.hasDeclined(replica);
  }
}
