package dev.ringo.request;

import akka.actor.typed.ActorRef;
import dev.ringo.cluster.Membership;
import dev.ringo.replica.read.OwnedReadRequest;
import dev.ringo.replica.read.OwnerMessage.Request;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.Reply;
import java.util.List;

/** Sends messages to owners and replicas on behalf of requests, and completes the requests. */
public interface Messenger {

  void toOwner(Request request);

  /** Sends a message to the replicas on a node; drops it if the node is not a member. */
  void toReplicas(NodeId node, ReplicaReader.Command command);

  /** Sends a read to the node of its chunk's owner; drops it if there is no node. */
  void toOwnersNode(OwnedReadRequest read);

  /** Returns the actor that receives the replies to all requests. */
  <T extends Reply> ActorRef<T> replyTo();

  Membership membership();

  List<String> missing();

  /** Whether a chunk that has served has no in-sync replica on a member. */
  boolean isOffline(ChunkId chunk);

  /** Whether a domain or table is known to be deleted. If not, starts a background refresh. */
  boolean isDeleted(DomainName internalName);

  RequestSettings settings();

  /** Lets waiting batchers send before the next tick. Any thread may call this. */
  default void wake() {}

  /** Runs the completion of a request soon, on a thread that may block. */
  void complete(Runnable completion);
}
