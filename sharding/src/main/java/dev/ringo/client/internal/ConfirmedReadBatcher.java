package dev.ringo.client.internal;

import dev.ringo.replica.OwnedReadReply;
import dev.ringo.replica.OwnedReadRequest;
import dev.ringo.replica.OwnedReadRequest.OwnedValues;
import dev.ringo.replica.ReplicaReader;
import dev.ringo.replica.ReplicaReader.EpochConfirmed;
import dev.ringo.replication.ConfirmedRead;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol.Confirm;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Batches linearizable reads, which the client confirms itself in one round trip. If that fails,
 * the client asks the owner, which knows where the replicas are.
 *
 * <pre>
 *   ask ──> the owner's node: the values          ──all agree──> confirmed
 *       └─> enough other replicas: still that epoch? ──no, or late──────> ask the owner
 * </pre>
 */
abstract class ConfirmedReadBatcher<T> extends Batcher<T, KeyRead<T>> {

  /** Initial time after which another replica is asked in place of an unresponsive one. */
  private static final Duration FIRST_TIMEOUT = Duration.ofMillis(100);

  private static final Duration MAX_TIMEOUT = Duration.ofSeconds(10);

  /** Time for which all reads go to the owner after a failed confirmation. */
  private static final Duration OWNER_FALLBACK_PERIOD = Duration.ofSeconds(1);

  private final ChunkId chunk;
  private final boolean isTable;

  /** The replicas on other nodes, with slow and outdated ones at the end. */
  private List<ReplicaId> others = List.of();

  /** The id of the request that is being confirmed; 0 if there is none. */
  private long confirming;

  private ConfirmedRead read;
  private List<byte[]> keys = List.of();

  /** The reply of the owner's node; null until it arrives. */
  private OwnedReadReply ownerReply;

  private final Set<ReplicaId> asked = new LinkedHashSet<>();

  private Duration replyTimeout = FIRST_TIMEOUT;
  private long fallbackUntilNanos = System.nanoTime();

  protected ConfirmedReadBatcher(ChunkId chunk, boolean isTable, Messenger messenger) {
    super(messenger);
    this.chunk = chunk;
    this.isTable = isTable;
    this.read = new ConfirmedRead(isTable);
  }

  protected final ChunkId chunk() {
    return chunk;
  }

  /** Returns the maximum number of values per key; empty for a table, where a key has only one. */
  protected OptionalInt maxValues() {
    return OptionalInt.empty();
  }

  /** Completes the reads with a confirmed reply. */
  protected abstract void onConfirmed(OwnedReadReply found);

  /** Asks the owner for the values of keys. */
  protected abstract void askOwner(long requestId, List<byte[]> requestedKeys);

  /** Handles a reply of the owner. */
  protected void onOwnerReply(Reply reply) {}

  @Override
  protected final Duration replyTimeout(Duration defaultTimeout) {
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
      read = new ConfirmedRead(isTable);
      keys = requestedKeys;
      asked.clear();
      messenger()
          .toOwnersNode(
              new OwnedReadRequest(chunk, keys, request, messenger().replyTo(), maxValues()));
      requestConfirmation(others.subList(0, confirmationsNeeded(others.size())));
    }
  }

  /** Returns how many other replicas must confirm, besides the one on the owner's node. */
  private int confirmationsNeeded(int replicas) {
    return isTable ? (replicas + 1) / 2 : replicas;
  }

  private void requestConfirmation(List<ReplicaId> targets) {
    for (ReplicaId replica : targets) {
      asked.add(replica);
      Confirm confirm = new Confirm(Epoch.NONE, confirming);
      messenger()
          .toReplicas(
              replica.node(),
              new ReplicaReader.ConfirmEpoch(replica, chunk, confirm, messenger().replyTo()));
    }
  }

  private void onTimeout() {
    // A late reply still counts, so waiting longer is better than more requests.
    if (replyTimeout.compareTo(MAX_TIMEOUT) < 0) {
      replyTimeout = replyTimeout.multipliedBy(2);
    }
    List<ReplicaId> unresponsive =
        asked.stream().filter(replica -> !read.isFollowing(replica)).toList();
    if (read.basis().isEmpty() || !tryOtherReplicas(unresponsive)) {
      fallBackToOwner();
    }
  }

  /**
   * Asks the replicas not yet asked, and moves the given ones to the end. Returns false if all were
   * already asked.
   */
  private boolean tryOtherReplicas(List<ReplicaId> demoted) {
    List<ReplicaId> order = new ArrayList<>(others);
    order.removeAll(demoted);
    order.addAll(demoted);
    others = order;
    List<ReplicaId> remaining =
        others.stream().filter(replica -> !asked.contains(replica)).toList();
    requestConfirmation(remaining);
    return !remaining.isEmpty();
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
    List<ReplicaId> members = new ArrayList<>(basis.replicas().members());
    members.remove(basis.replica());
    if (others.size() != members.size() || !others.containsAll(members)) {
      // Spreads the load over all replicas.
      Collections.shuffle(members);
      others = members;
      asked.clear();
      requestConfirmation(others.subList(0, confirmationsNeeded(others.size())));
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
        List<ReplicaId> lagging = new ArrayList<>(asked);
        lagging.removeIf(replica -> !read.isBehind(replica));
        if (!lagging.isEmpty()) {
          tryOtherReplicas(lagging);
        }
      }
    }
  }
}
