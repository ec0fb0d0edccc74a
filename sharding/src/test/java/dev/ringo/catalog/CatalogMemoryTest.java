package dev.ringo.catalog;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The catalog of a node without a disk, which joins again with a new actor system. */
@Tag("system")
final class CatalogMemoryTest {

  private static final DomainName NAME = DomainName.of("letters");
  private static final ChunkInfo CHUNK = new ChunkInfo(NAME, 0, 0, false, false, 1);
  private static final Instant END = Instant.parse("2100-01-01T00:00:00Z");

  private final NodeId id = NodeId.random();
  private final NodeMemory memory = new NodeMemory();

  @Test
  void deletionsAndPoliciesStayWithTheReplicas() throws Exception {
    inNewSystem(
        node -> {
          node.publish(CHUNK, 1);
          assertThat(await(node.delete(NAME, false, AWAIT_TIMEOUT))).isEqualTo(Decision.DONE);
          node.publish(new ChunkInfo(NAME.successor(), 0, 0, false, false, 2), 1);
          assertThat(await(node.changePolicy(NAME, List.of(PolicyChange.lock(END)), AWAIT_TIMEOUT)))
              .isEqualTo(Decision.DONE);
        });
    inNewSystem(
        node ->
            Awaitility.await()
                .atMost(AWAIT_TIMEOUT)
                .untilAsserted(
                    () -> {
                      assertThat(node.isRemoved(CHUNK)).isTrue();
                      assertThat(node.policy(NAME.successor()).lockEnd()).isEqualTo(END);
                    }));
  }

  private void inNewSystem(ThrowingConsumer<Catalog> steps) throws Exception {
    List<String> roles = List.copyOf(Membership.roles(id, "localhost"));
    Config config =
        LocalCluster.config(ConfigFactory.parseMap(Map.of("akka.cluster.roles", roles)));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "ringo",
            ActorSystemSetup.create(BootstrapSetup.create(config), memory));
    try {
      Cluster cluster = Cluster.get(system);
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(ClusterView.get(system)::reachesMajorityOfKnownNodes);
      steps.accept(Catalog.get(system));
    } finally {
      system.terminate();
      await(system.getWhenTerminated());
    }
  }
}
