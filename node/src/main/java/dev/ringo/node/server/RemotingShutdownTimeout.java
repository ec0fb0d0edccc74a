package dev.ringo.node.server;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.CoordinatedShutdown;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts Artery's streams if they block the termination of a standalone node's actor system. After
 * a network partition Akka may wait for a TLS connection indefinitely (akka/akka#30326), and a
 * downed node cannot rejoin until its actor system has terminated.
 *
 * <p>Relies on the path of Akka's stream supervisors, so it must never be installed in an
 * application's actor system. See {@code docs/decisions/0025-public-akka-api.md}.
 */
final class RemotingShutdownTimeout {

  private static final Logger LOG = LoggerFactory.getLogger(RemotingShutdownTimeout.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private RemotingShutdownTimeout() {}

  static void install(ActorSystem<?> system) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseActorSystemTerminate(),
            "ringo-remoting-shutdown-timeout",
            () -> {
              system
                  .scheduler()
                  .scheduleOnce(TIMEOUT, () -> abortStreams(system), system.executionContext());
              return CompletableFuture.completedFuture(Done.getInstance());
            });
  }

  private static void abortStreams(ActorSystem<?> system) {
    LOG.info("Aborting the remaining connections to other nodes");
    Adapter.toClassic(system)
        .actorSelection("/system/Materializers/*")
        .tell(PoisonPill.getInstance(), ActorRef.noSender());
  }
}
