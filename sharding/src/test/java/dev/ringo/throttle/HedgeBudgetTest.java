package dev.ringo.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class HedgeBudgetTest {
  @AutoClose("shutdownTestKit")
  private final ActorTestKit testKit = ActorTestKit.create(ManualTime.config());

  private final HedgeBudget budget = new HedgeBudget(testKit.system());

  private int hedgesOf(int reads, boolean areLate) {
    AtomicInteger hedges = new AtomicInteger();
    for (int i = 0; i < reads; i++) {
      CompletableFuture<Void> read = new CompletableFuture<>();
      budget.ifLate(read, hedges::incrementAndGet);
      if (!areLate) {
        read.complete(null);
      }
    }
    ManualTime.get(testKit.system()).timePasses(Duration.ofMillis(50));
    return hedges.get();
  }

  @Test
  void afterABurstOnlyATenthOfTheReadsAreHedged() {
    assertThat(hedgesOf(200, false)).isZero();
    assertThat(hedgesOf(200, true)).isEqualTo(100);
    assertThat(hedgesOf(200, true)).isEqualTo(20);
  }
}
