package dev.ringo.extension;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;

/**
 * Starts a system actor that must live as long as its actor system. On an exception, the actor logs
 * it and resumes, because nothing would restart it.
 */
public final class PermanentActor {

  private PermanentActor() {}

  public static <T> ActorRef<T> start(
      ActorSystem<?> system, Behavior<T> behavior, String name, Props props) {
    return system.systemActorOf(
        Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume()), name, props);
  }
}
