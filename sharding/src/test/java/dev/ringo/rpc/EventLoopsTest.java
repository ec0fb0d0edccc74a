package dev.ringo.rpc;

import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import dev.ringo.job.Jobs;
import io.netty.channel.EventLoopGroup;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

final class EventLoopsTest {
  private static final ActorTestKit KIT =
      ActorTestKit.create(
          ConfigFactory.parseMap(
              Map.of(
                  "akka.actor.default-dispatcher.executor",
                  EventLoops.class.getName(),
                  "akka.actor.testkit.typed.system-shutdown-default",
                  "3 minutes",
                  "akka.logger-startup-timeout",
                  "3 minutes",
                  "ringo.transport.threads",
                  1)));

  private final EventLoopGroup actors = EventLoops.of(KIT.system());

  @AfterAll
  static void end() {
    KIT.shutdownTestKit();
  }

  @Test
  void busyActorsTakeTurnsWithTheWorkOfConnections() throws Exception {
    CompletableFuture<Boolean> flushed = new CompletableFuture<>();
    CompletableFuture<Boolean> wentOn = new CompletableFuture<>();
    Runnable busy =
        new Runnable() {
          @Override
          public void run() {
            actors.execute(flushed.isDone() ? () -> wentOn.complete(true) : this);
          }
        };
    actors.execute(
        () -> {
          busy.run();
          actors.next().execute(() -> flushed.complete(true));
        });

    assertThat(await(wentOn)).isTrue();
  }

  @Test
  void aTaskThatFailsDoesNotStrandTheTasksBehindIt() throws Exception {
    CompletableFuture<Boolean> next = new CompletableFuture<>();
    actors.execute(
        () -> {
          actors.execute(() -> next.complete(true));
          throw new StackOverflowError("made by a test");
        });

    assertThat(await(next)).isTrue();
  }

  /** A node starts another actor system whenever it rejoins. */
  @Test
  void aTerminatedSystemCanBeCollected() {
    WeakReference<?> system = terminatedSystem();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> {
              System.gc();
              return system.get() == null;
            });
  }

  private static WeakReference<?> terminatedSystem() {
    ActorTestKit kit = ActorTestKit.create(KIT.system().settings().config());
    EventLoops.of(kit.system());
    new Jobs(kit.system()).repeat("sleeper", Duration.ofHours(1), () -> {});
    kit.shutdownTestKit();
    return new WeakReference<>(kit.system().classicSystem());
  }
}
