package dev.ringo.request.read;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.throttle.HedgeBudget;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class DiskQueueTest {

  @AutoClose("shutdownTestKit")
  private final ActorTestKit testKit = ActorTestKit.create();

  @Test
  void aHangingDiskIsAvoidedUntilItAnswers() throws Exception {
    Queue<Runnable> disk = new ArrayDeque<>();
    DiskQueue reads = new DiskQueue(testKit.system(), disk::add, new HedgeBudget(testKit.system()));

    assertThat(LocalCluster.await(reads.runOrElse(() -> "late", "fallback"))).isEqualTo("fallback");
    assertThat(reads.isStalled()).isTrue();

    disk.remove().run();
    assertThat(reads.isStalled()).isFalse();
  }
}
