package dev.ringo.cluster;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.CoordinatedShutdown;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The forced end of Akka's remoting connections when an actor system stops. Akka waits without a
 * limit until they end by themselves, and after a network cut one may stay open for good (akka/akka
 * issue 30326).
 */
final class RemotingEnd {

  /** The time for the connections to end by themselves. */
  private static final Duration END_TIMEOUT = Duration.ofSeconds(3);

  /** The parents of all streams of an actor system. */
  private static final String STREAMS = "/system/Materializers/*";

  /** This is off if an application ends the actor system itself, and may still use its streams. */
  private static final String TERMINATES = "akka.coordinated-shutdown.terminate-actor-system";

  private static final Logger LOG = LoggerFactory.getLogger(RemotingEnd.class);

  private RemotingEnd() {}

  static void limit(ActorSystem<?> system) {
    if (!system.settings().config().getBoolean(TERMINATES)) {
      return;
    }
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseActorSystemTerminate(),
            "ringo-remoting-end",
            () -> {
              system
                  .scheduler()
                  .scheduleOnce(END_TIMEOUT, () -> endStreams(system), system.executionContext());
              return CompletableFuture.completedFuture(Done.getInstance());
            });
  }

  private static void endStreams(ActorSystem<?> system) {
    LOG.info("Ending connections to other nodes that are still open");
    ActorSelection streams = Adapter.toClassic(system).actorSelection(STREAMS);
    streams.tell(PoisonPill.getInstance(), ActorRef.noSender());
  }
}
