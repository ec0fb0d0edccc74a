package dev.ringo.cluster;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.LookupRequest.Query;
import dev.ringo.rpc.ControlMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Whether any domain may be a bucket. A member rules that out only while every node has promised to
 * notify it before that node marks a bucket. Once it has seen an S3 port or a bucket, or got such a
 * notice, it assumes buckets until it stops. Members are given by their Akka uids. Thread-safe.
 */
public final class BucketPresence {

  /** Asks a node for its {@link Promise}. Repeated until that or a {@link Notice} arrives. */
  record Query(long uid, ActorRef<Object> replyTo) implements ControlMessage {}

  /** States that a node knows no bucket, and will send a {@link Notice} when that changes. */
  record Promise(long uid) implements ControlMessage {}

  /** Tells a member that the cluster may have a bucket. Repeated until it is acknowledged. */
  record Notice(ActorRef<Object> replyTo) implements ControlMessage {}

  record Acknowledged(long uid) implements ControlMessage {}

  private final long selfUid;
  private final Runnable requestUpdate;

  /** The members that rely on this node's promise. */
  private final Map<Long, ActorRef<Object>> dependents = new HashMap<>();

  /** The queries that wait for the catalog, by member. */
  private final Map<Long, Query> deferred = new HashMap<>();

  private final CompletableFuture<Boolean> announced = new CompletableFuture<>();
  private final Set<Long> promised = new HashSet<>();
  private final Set<Long> awaited = new HashSet<>();
  private Set<Long> members = Set.of();
  private boolean isCatalogLoaded;
  private volatile boolean isAssumed;
  private volatile boolean isRuledOut;

  BucketPresence(long selfUid, Runnable requestUpdate) {
    this.selfUid = selfUid;
    this.requestUpdate = requestUpdate;
  }

  public boolean isPossible() {
    return isAssumed || !isRuledOut;
  }

  /** Makes {@link #isPossible} true for good on this member. */
  public synchronized void assume() {
    if (!isAssumed) {
      isAssumed = true;
      requestUpdate.run();
    }
  }

  /** Allows promises. Any bucket that this node has stored must have been {@link #assume}d. */
  public synchronized void onCatalogLoaded() {
    isCatalogLoaded = true;
    requestUpdate.run();
  }

  /** Completes with true when no member rules out buckets. For storage nodes only. */
  public CompletableFuture<Boolean> announce() {
    assume();
    return announced.copy();
  }

  /** Handles a message of this class; returns false for others. */
  synchronized boolean handle(Object message, ActorRef<Object> self) {
    if (message instanceof Query query) {
      answer(query, self);
    } else if (message instanceof Promise promise) {
      if (awaited.remove(promise.uid())) {
        promised.add(promise.uid());
        isRuledOut = awaited.isEmpty();
      }
    } else if (message instanceof Notice notice) {
      assume();
      notice.replyTo().tell(new Acknowledged(selfUid));
    } else if (message instanceof Acknowledged reply) {
      if (dependents.remove(reply.uid()) != null && dependents.isEmpty()) {
        requestUpdate.run();
      }
    } else {
      return false;
    }
    return true;
  }

  private void answer(Query query, ActorRef<Object> self) {
    if (isAssumed) {
      query.replyTo().tell(new Notice(self));
    } else if (!isCatalogLoaded) {
      deferred.put(query.uid(), query);
    } else if (members.contains(query.uid())) {
      dependents.put(query.uid(), query.replyTo());
      query.replyTo().tell(new Promise(selfUid));
    }
  }

  /**
   * Sends the notices that are due, and returns the nodes that are due a {@link Query}.
   *
   * @param nodes the members that store replicas
   */
  synchronized Set<Long> update(Set<Long> allMembers, Set<Long> nodes, ActorRef<Object> self) {
    members = allMembers;
    dependents.keySet().retainAll(members);
    if (isCatalogLoaded || isAssumed) {
      deferred.values().forEach(query -> answer(query, self));
      deferred.clear();
    }
    if (isAssumed) {
      dependents.values().forEach(member -> member.tell(new Notice(self)));
      if (dependents.isEmpty() && !announced.isDone()) {
        announced.completeAsync(() -> true);
      }
      return Set.of();
    }
    // A node that left without a promise may have marked a bucket, which the others then know.
    promised.retainAll(nodes.containsAll(awaited) ? nodes : Set.of());
    awaited.clear();
    awaited.addAll(nodes);
    awaited.removeAll(promised);
    isRuledOut = !members.isEmpty() && awaited.isEmpty();
    return Set.copyOf(awaited);
  }
}
