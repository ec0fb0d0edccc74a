package dev.ringo.embedded;

import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.model.TableOptions;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log of the cluster's health while the node that writes it is lost and comes back. */
@Tag("nightly")
final class HealthLogTest {

  private static final NodeId LOWEST = NodeId.parse("0".repeat(32));

  /** Number of chunks that no cluster of another test in the same JVM has. */
  private static final int PARTITIONS = 37;

  @TempDir private Path root;

  @Test
  void theEndOfABadStateIsLoggedThoughTheNodeWithTheLowestIdIsBack() throws Exception {
    NodeDirectory directory = NodeDirectory.create(root, LOWEST);
    try (LocalCluster cluster =
        LocalCluster.start(2, 0, Map.of("akka.actor.testkit.typed.filter-leeway", "60 s"))) {
      int lowest = cluster.join(directory);
      LocalCluster.await(
          cluster
              .table(0, DomainName.of("t"))
              .create(TableOptions.within(Duration.ofSeconds(60)).withPartitions(PARTITIONS)));
      LoggingTestKit.empty()
          .withMessageRegex("Health: under-replicated.*" + LOWEST + ".*")
          .expect(
              cluster.system(0),
              () -> {
                cluster.crash(lowest);
                return null;
              });
      AtomicBoolean isLogged = new AtomicBoolean();
      LoggingTestKit.custom(event -> isEnd(event.message()) && isLogged.compareAndSet(false, true))
          .expect(cluster.system(0), () -> cluster.join(directory));
    }
  }

  /** Some owners may still be on their way to the node. */
  private static boolean isEnd(String message) {
    return message.startsWith("Health: ok")
        && (message.contains(PARTITIONS + " chunks") || message.contains("Data is moving"));
  }
}
