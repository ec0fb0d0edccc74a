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
 * Reads that the client confirms itself in one round trip: they find every entry that was
 * acknowledged before. If that fails, the client asks the owner, which knows where the replicas
 * are.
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

  /** The number of the request that is being confirmed; 0 if there is none. */
  private long confirming;

  private ConfirmedRead read;
  private List<byte[]> keys = List.of();

  /** The reply of the owner's node; null until it arrives. */
  private OwnedReadReply answer;

  private final Set<ReplicaId> asked = new LinkedHashSet<>();

  private Duration replyTimeout = FIRST_TIMEOUT;
  private long byOwnerUntilNanos = System.nanoTime();

  protected ConfirmedReadBatcher(ChunkId chunk, boolean isTable, Messenger messenger) {
    super(messenger);
    this.chunk = chunk;
    this.isTable = isTable;
    this.read = new ConfirmedRead(isTable);
  }

  protected final ChunkId chunk() {
    return chunk;
  }

  /** Returns how many values of each key are wanted; empty for a table, where a key has one. */
  protected OptionalInt maxValues() {
    return OptionalInt.empty();
  }

  /** Completes the reads with a confirmed reply. */
  protected abstract void confirmed(OwnedReadReply found);

  /** Asks the owner for the values of keys. */
  protected abstract void askOwner(long number, List<byte[]> wanted);

  /** Handles a reply of the owner. */
  protected void answered(Reply reply) {}

  @Override
  protected final Duration replyTimeout(Duration usual) {
    return confirming == 0 || usual.compareTo(replyTimeout) < 0 ? usual : replyTimeout;
  }

  @Override
  protected final void send(long number, List<KeyRead<T>> reads) {
    List<byte[]> wanted = new ArrayList<>(reads.size());
    reads.forEach(one -> wanted.add(one.key()));
    ask(number, wanted);
  }

  /** Requests the values of keys; a repeated call means that no reply came in time. */
  protected void ask(long request, List<byte[]> wanted) {
    if (confirming == request) {
      onTimeout();
    } else if (System.nanoTime() - byOwnerUntilNanos < 0) {
      askOwner(request, wanted);
    } else {
      confirming = request;
      read = new ConfirmedRead(isTable);
      keys = wanted;
      asked.clear();
      messenger()
          .toOwnersNode(
              new OwnedReadRequest(chunk, keys, request, messenger().replyTo(), maxValues()));
      confirmBy(others.subList(0, neededOf(others.size())));
    }
  }

  /** Returns how many other replicas must confirm, besides the one on the owner's node. */
  private int neededOf(int replicas) {
    return isTable ? (replicas + 1) / 2 : replicas;
  }

  private void confirmBy(List<ReplicaId> some) {
    for (ReplicaId replica : some) {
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
    if (read.basis().isEmpty() || !confirmByOthersThan(unresponsive)) {
      fallBackToOwner();
    }
  }

  /**
   * Asks the replicas not asked yet, and moves useless ones to the end; false if none were left.
   */
  private boolean confirmByOthersThan(List<ReplicaId> useless) {
    List<ReplicaId> order = new ArrayList<>(others);
    order.removeAll(useless);
    order.addAll(useless);
    others = order;
    List<ReplicaId> rest = others.stream().filter(replica -> !asked.contains(replica)).toList();
    confirmBy(rest);
    return !rest.isEmpty();
  }

  private void fallBackToOwner() {
    long request = confirming;
    byOwnerUntilNanos = System.nanoTime() + OWNER_FALLBACK_PERIOD.toNanos();
    List<byte[]> wanted = end();
    askOwner(request, wanted);
  }

  /** Ends the confirmation, and returns the keys of its request. */
  private List<byte[]> end() {
    List<byte[]> wanted = keys;
    confirming = 0;
    keys = List.of();
    answer = null;
    return wanted;
  }

  @Override
  public final void received(Reply reply) {
    if (reply instanceof OwnedReadReply values) {
      ownersNodeAnswered(values);
    } else if (reply instanceof EpochConfirmed confirmation) {
      epochConfirmed(confirmation);
    } else {
      answered(reply);
    }
  }

  private void ownersNodeAnswered(OwnedReadReply reply) {
    if (reply.request() != confirming || read.basis().isPresent()) {
      return;
    }
    // A deleted domain's name may belong to a table now, and the reverse.
    boolean isOfKind = reply instanceof OwnedValues == isTable;
    if (!isOfKind || reply.basis().isEmpty()) {
      fallBackToOwner();
      return;
    }
    ConfirmedRead.ReadBasis standing = reply.basis().get();
    answer = reply;
    read.onReply(standing);
    List<ReplicaId> members = new ArrayList<>(standing.replicas().members());
    members.remove(standing.replica());
    if (others.size() != members.size() || !others.containsAll(members)) {
      // Spreads the load over all replicas.
      Collections.shuffle(members);
      others = members;
      asked.clear();
      confirmBy(others.subList(0, neededOf(others.size())));
    }
    settle();
  }

  private void epochConfirmed(EpochConfirmed reply) {
    if (reply.confirmed().round() == confirming) {
      read.confirmed(reply.replica(), reply.confirmed().promised());
      settle();
    }
  }

  private void settle() {
    switch (read.state()) {
      case CONFIRMED -> {
        OwnedReadReply found = answer;
        replyTimeout = FIRST_TIMEOUT;
        end();
        confirmed(found);
      }
      case SUPERSEDED -> fallBackToOwner();
      case WAITING -> {
        List<ReplicaId> behind = new ArrayList<>(asked);
        behind.removeIf(replica -> !read.isBehind(replica));
        if (!behind.isEmpty()) {
          confirmByOthersThan(behind);
        }
      }
    }
  }
}
