package dev.ringo.testkit.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Service resumes after a kill. The command {@code bench failover} measures how soon. */
@Tag("nightly")
final class FailoverBenchIT {

  /** Allows for a machine under any load. The usual time is less than a second. */
  private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);

  /** The oldest node has the coordinator. MainJobIT covers the loss of an owner. */
  @Test
  void serviceResumesAfterTheKillOfTheCoordinatorsNode() {
    Path logs = Path.of("target", "failover");
    try (ProcessHarness cluster = ProcessHarness.onLoopback(logs)) {
      Failover failover = new Failover(cluster, NodeSpec.SMALL, Failover.Victim.COORDINATOR);
      assertThat(failover.run()).isLessThan(AWAIT_TIMEOUT);
    }
  }
}
