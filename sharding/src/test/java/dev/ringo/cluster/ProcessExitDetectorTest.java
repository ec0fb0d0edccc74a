package dev.ringo.cluster;

import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import dev.ringo.client.internal.LocalCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
final class ProcessExitDetectorTest {

  /** A node would wait in vain for the heartbeats of the others, and report them as unreachable. */
  @Test
  void aNodeExpectsHeartbeatsOnlyFromTheMembersThatAkkaChose() {
    Map<String, Object> settings =
        Map.of("akka.cluster.failure-detector.monitored-by-nr-of-members", 1);
    try (LocalCluster cluster = LocalCluster.start(0, 3, settings)) {
      List<Cluster> all =
          IntStream.range(0, 3)
              .mapToObj(i -> Cluster.get(Adapter.toClassic(cluster.system(i))))
              .toList();
      for (Cluster node : all) {
        List<Cluster> others = all.stream().filter(other -> !other.equals(node)).toList();
        ProcessExits proofs = ProcessExits.get(Adapter.toTyped(node.system()));
        Awaitility.await()
            .atMost(LocalCluster.AWAIT_TIMEOUT)
            .until(
                () ->
                    others.stream().allMatch(other -> proofs.isWatched(other.selfUniqueAddress())));
        Awaitility.await()
            .atMost(LocalCluster.AWAIT_TIMEOUT)
            .until(
                () ->
                    others.stream()
                            .filter(
                                other -> node.failureDetector().isMonitoring(other.selfAddress()))
                            .count()
                        == 1);
      }
    }
  }
}
