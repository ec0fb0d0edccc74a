package dev.ringo.monitoring;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.rpc.ControlMessage;

/** The actor that reports the load of this node to other nodes. */
public final class LoadHost {

  /** The host's name among the system's actors, the same on every node. */
  public static final String NAME = "ringo-load";

  /**
   * Asks for the last completed spans of one length.
   *
   * @param spans number of spans; capped at {@link LoadSpan#retained}
   */
  public record GetLoad(LoadSpan span, int spans, ActorRef<LoadReport> replyTo)
      implements ControlMessage {}

  private LoadHost() {}

  static Behavior<GetLoad> create(LoadMeter meter) {
    return Behaviors.receiveMessage(
        request -> {
          int spans = Math.max(1, Math.min(request.spans(), request.span().retained()));
          request.replyTo().tell(meter.report(request.span(), spans));
          return Behaviors.same();
        });
  }
}
