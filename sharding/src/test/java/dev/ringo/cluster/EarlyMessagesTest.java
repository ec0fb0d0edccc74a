package dev.ringo.cluster;

import akka.actor.DeadLetter;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Props;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.internal.LocalCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class EarlyMessagesTest {

  private static final Config MANY_TABLES =
      ConfigFactory.parseString(
          "akka.remote.artery.advanced.compression.actor-refs.advertisement-interval = 20 ms");

  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(1);

  /** Enough messages for several compression tables of actor names. */
  private static final int ROUNDS = 1_000;

  @Test
  void anActorGetsAllMessagesAfterItsStartThoughSomeCameBefore() {
    ActorTestKit here = ActorTestKit.create("here", LocalCluster.config(MANY_TABLES));
    ActorTestKit there = ActorTestKit.create("there", LocalCluster.config(MANY_TABLES));
    try {
      TestProbe<DeadLetter> lost = there.createTestProbe(DeadLetter.class);
      there.system().eventStream().tell(new EventStream.Subscribe<>(DeadLetter.class, lost.ref()));
      String node = Cluster.get(there.system()).selfMember().address().toString();
      ActorRef<String> late =
          ActorRefResolver.get(here.system()).resolveActorRef(node + "/system/late");
      for (int i = 0; i < ROUNDS / 10; i++) {
        late.tell("early");
        lost.receiveMessage(AWAIT_TIMEOUT);
      }

      TestProbe<String> received = there.createTestProbe(String.class);
      there
          .system()
          .systemActorOf(
              Behaviors.<String>receiveMessage(
                  message -> {
                    received.ref().tell(message);
                    return Behaviors.same();
                  }),
              "late",
              Props.empty());
      for (int i = 0; i < ROUNDS; i++) {
        late.tell("message " + i);
        received.expectMessage(AWAIT_TIMEOUT, "message " + i);
      }
    } finally {
      here.shutdownTestKit();
      there.shutdownTestKit();
    }
  }
}
