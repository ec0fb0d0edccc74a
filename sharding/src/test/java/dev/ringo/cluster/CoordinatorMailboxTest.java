package dev.ringo.cluster;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import akka.pattern.Patterns;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.embedded.RingoStore;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
final class CoordinatorMailboxTest {

  @Test
  void theOldestStoreIgnoresARequestForAHandover() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      awaitReady(cluster.system(0));
      Address oldest = Cluster.get(cluster.system(0)).selfAddress();
      String manager = oldest + "/system/sharding/domainCoordinator";
      Object request =
          Class.forName("akka.cluster.singleton.ClusterSingletonManager$Internal$HandOverToMe$")
              .getField("MODULE$")
              .get(null);

      CompletionStage<Object> reply =
          Patterns.ask(
              cluster.system(1).classicSystem().actorSelection(manager), request, AWAIT_TIMEOUT);
      int late = cluster.join();

      assertThat(reply).isNotCompleted();
      awaitReady(cluster.system(late));
    }
  }

  private static void awaitReady(ActorSystem<?> store) {
    Awaitility.await("the registration with the coordinator")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> await(RingoStore.isReady(store)));
  }
}
