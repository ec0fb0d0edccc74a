package dev.ringo.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import dev.ringo.request.read.LocalReads;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class LocalReadsTest {

  @AutoClose("shutdownTestKit")
  private final ActorTestKit testKit = ActorTestKit.create();

  @Test
  void aHangingDiskIsAvoidedUntilItAnswers() throws Exception {
    Queue<Runnable> disk = new ArrayDeque<>();
    LocalReads reads = new LocalReads(testKit.system(), disk::add);

    assertThat(LocalCluster.await(reads.run(() -> Optional.of("late")))).isEmpty();
    assertThat(reads.isStalled()).isTrue();

    disk.remove().run();
    assertThat(reads.isStalled()).isFalse();
  }
}
