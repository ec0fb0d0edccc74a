package dev.ringo.extension;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;

/**
 * The start of a system actor that has to last as long as its actor system. An exception is logged,
 * and the actor goes on with its next message: nothing would start it again.
 */
public final class LastingActor {

  private LastingActor() {}

  public static <T> ActorRef<T> start(
      ActorSystem<?> system, Behavior<T> behavior, String name, Props props) {
    return system.systemActorOf(
        Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume()), name, props);
  }
}
