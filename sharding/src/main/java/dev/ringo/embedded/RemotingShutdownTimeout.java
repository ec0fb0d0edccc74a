package dev.ringo.embedded;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts Artery's streams if they block the termination of an actor system. After a network
 * partition Akka may wait for a TLS connection indefinitely (akka/akka#30326), and a downed node
 * cannot rejoin until its actor system has terminated.
 *
 * <p>Relies on the path of Akka's stream supervisors, and stops them all. So the time starts only
 * when the application's actors have stopped. See {@code docs/design/code.md#only-the-public-api}.
 */
final class RemotingShutdownTimeout {

  private static final Logger LOG = LoggerFactory.getLogger(RemotingShutdownTimeout.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private RemotingShutdownTimeout() {}

  static void install(ActorSystem<?> system) {
    ActorRef guardian = ((ExtendedActorSystem) system.classicSystem()).guardian();
    system.systemActorOf(
        Behaviors.<Done>setup(
            context -> {
              context.watchWith(Adapter.toTyped(guardian), Done.done());
              return Behaviors.receiveMessage(
                  stopped -> {
                    system
                        .scheduler()
                        .scheduleOnce(
                            TIMEOUT, () -> abortStreams(system), system.executionContext());
                    return Behaviors.stopped();
                  });
            }),
        "ringo-remoting-shutdown-timeout",
        Props.empty());
  }

  private static void abortStreams(ActorSystem<?> system) {
    LOG.info("Aborting the remaining connections to other nodes");
    Adapter.toClassic(system)
        .actorSelection("/system/Materializers/*")
        .tell(PoisonPill.getInstance(), ActorRef.noSender());
  }
}
