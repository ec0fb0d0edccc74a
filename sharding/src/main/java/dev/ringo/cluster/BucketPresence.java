package dev.ringo.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.cluster.UniqueAddress;
import dev.ringo.rpc.ControlMessage;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Whether any domain may be a bucket. A member assumes so, until it stops, once it has seen an S3
 * port or a bucket, or got a notice from a node that knows a bucket. Sends nothing in a cluster
 * without buckets. The public methods are thread-safe.
 */
public final class BucketPresence {

  /** Tells a member that the cluster has a bucket. Repeated until it is acknowledged. */
  record Notice(ActorRef<Acknowledged> replyTo) implements ControlMessage {}

  record Acknowledged(long uid) implements ControlMessage {}

  private final Runnable onFirstBucket;
  private final Set<Long> informed = new HashSet<>();
  private volatile boolean isPossible;
  private volatile boolean isKnown;

  BucketPresence(Runnable onFirstBucket) {
    this.onFirstBucket = onFirstBucket;
  }

  public boolean isPossible() {
    return isPossible;
  }

  /** Makes {@link #isPossible} true on this member. */
  public void assume() {
    isPossible = true;
  }

  /** Sets whether this node's catalog has a bucket. Calls must not overlap. */
  public void setKnown(boolean hasBuckets) {
    boolean isFirst = hasBuckets && !isKnown;
    isKnown = hasBuckets;
    if (isFirst) {
      assume();
      onFirstBucket.run();
    }
  }

  /** Handles a notice or its acknowledgement; returns false for other messages. */
  boolean handle(Object message, long selfUid) {
    if (message instanceof Notice notice) {
      assume();
      notice.replyTo().tell(new Acknowledged(selfUid));
      return true;
    } else if (message instanceof Acknowledged reply) {
      informed.add(reply.uid());
      return true;
    }
    return false;
  }

  /** Visits the members that are due a notice. */
  void forEachUninformed(Set<UniqueAddress> members, Consumer<Address> action) {
    if (isKnown) {
      informed.retainAll(members.stream().map(UniqueAddress::longUid).collect(Collectors.toSet()));
      members.stream()
          .filter(member -> !informed.contains(member.longUid()))
          .map(UniqueAddress::address)
          .forEach(action);
    }
  }
}
