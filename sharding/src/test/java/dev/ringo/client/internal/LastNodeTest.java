package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import dev.ringo.embedded.Services;
import dev.ringo.entity.ChunkOwner;
import dev.ringo.entity.Owners;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** The only node of a cluster, which nobody can take over from, and a client member. */
@Tag("nightly")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class LastNodeTest {

  @AutoClose private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    cluster =
        LocalCluster.start(
            1,
            1,
            Map.of(
                "ringo.leave.stall-timeout",
                "1 s",
                "akka.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout",
                "1 hour"));
  }

  @Test
  void aStalledHandoverIsAbandoned() throws Exception {
    DomainName domain = cluster.create("d", CreateOptions.within(AWAIT_TIMEOUT));
    ClusterView other = Services.of(cluster.system(1)).member().view();

    cluster.client(0).leave();
    Awaitility.await("the node to leave the ring")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> other.membership().ring().isEmpty());
    Awaitility.await("the node to return")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> !other.membership().ring().isEmpty());

    assertThat(cluster.client(0).leaveStatus().leaving()).isFalse();
    assertThat(
            await(
                cluster
                    .client(1)
                    .put(domain, bytes("k"), bytes("v"), PutOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(Stored.class);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void itStopsAlthoughMessagesWaitForAShard() {
    ActorSystem<Void> system = cluster.system(0);
    Owners owners = Services.of(system).owners();
    AtomicInteger chunks = new AtomicInteger();
    system
        .scheduler()
        .scheduleWithFixedDelay(
            Duration.ZERO,
            Duration.ofMillis(10),
            () ->
                owners.route(
                    new ChunkOwner.Reconcile(
                        ChunkId.of(chunks.incrementAndGet(), DomainName.of("absent")),
                        new ReplicaId(NodeId.random(), 1, 1),
                        Epoch.NONE,
                        false)),
            system.executionContext());
    Awaitility.await("messages").atMost(AWAIT_TIMEOUT).until(() -> chunks.get() > 50);

    CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.jvmExitReason());

    cluster.awaitTermination(0);
  }
}
