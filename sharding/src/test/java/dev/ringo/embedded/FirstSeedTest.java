package dev.ringo.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.cluster.Membership;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.view.LoggedLines;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class FirstSeedTest {
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  @AfterEach
  void stop() {
    systems.forEach(ActorSystem::terminate);
  }

  @Test
  void anEmptyFirstSeedWaitsForAMajorityOfTheSeeds() throws IOException {
    List<Integer> ports;
    try (ServerSocket one = new ServerSocket(0);
        ServerSocket two = new ServerSocket(0)) {
      ports = List.of(one.getLocalPort(), two.getLocalPort(), 1);
    }
    List<String> seeds = ports.stream().map(port -> "akka://ringo@127.0.0.1:" + port).toList();
    try (LoggedLines warnings = new LoggedLines(MetadataLog.class, seeds.toString())) {
      MetadataLog first = start(ports.get(0), seeds);
      Awaitility.await()
          .atMost(LocalCluster.AWAIT_TIMEOUT)
          .until(() -> first.hasImage() || !warnings.lines().isEmpty());
      assertThat(first.hasImage()).isFalse();

      Awaitility.await()
          .atMost(LocalCluster.AWAIT_TIMEOUT)
          .until(start(ports.get(1), seeds)::hasJoined);
    }
  }

  private MetadataLog start(int port, List<String> seeds) {
    Config own =
        ConfigFactory.parseMap(
            Map.of(
                "akka.remote.artery.canonical.port",
                port,
                "akka.cluster.seed-nodes",
                seeds,
                "akka.cluster.seed-node-timeout",
                "2 s",
                "akka.cluster.roles",
                Membership.roles(NodeId.random(), "localhost")));
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "ringo", LocalCluster.config(own));
    systems.add(system);
    return Services.of(system).member().log();
  }
}
