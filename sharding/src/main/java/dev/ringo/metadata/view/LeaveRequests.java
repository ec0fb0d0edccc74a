package dev.ringo.metadata.view;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import dev.ringo.extension.PermanentActor;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Lets any member ask a node to leave. Unlike {@code Cluster.leave}, which removes the node first,
 * this lets the node hand its replicas over.
 */
public final class LeaveRequests {

  private static final String NAME = "ringo-leave-requests";

  /** Names the incarnation, so that a delayed request cannot stop a restarted node. */
  record Leave(long uid, ActorRef<Accepted> replyTo) implements ControlMessage {}

  record Accepted(long uid) implements ControlMessage {}

  private LeaveRequests() {}

  /** Starts accepting requests on this node. {@code leave} must not block. */
  public static void start(ActorSystem<?> system, Runnable leave) {
    long uid = Cluster.get(system).selfMember().uniqueAddress().longUid();
    Behavior<Leave> listener =
        Behaviors.receiveMessage(
            request -> {
              if (request.uid() == uid) {
                request.replyTo().tell(new Accepted(uid));
                leave.run();
              }
              return Behaviors.same();
            });
    PermanentActor.start(system, listener, NAME, Props.empty());
  }

  /** Asks a node to leave. Completes with false on a timeout; the node may still leave then. */
  public static CompletionStage<Boolean> send(
      NodeRpc rpc, NodeId node, UniqueAddress incarnation, Duration timeout) {
    return rpc.<Leave, Accepted>ask(
            rpc.<Leave>actorOn(node, NAME).or(() -> rpc.actorOnGateway(node, NAME)),
            replyTo -> new Leave(incarnation.longUid(), replyTo),
            timeout)
        .thenApply(Optional::isPresent);
  }
}
