package dev.ringo.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.cluster.Cluster;
import dev.ringo.testkit.harness.ApplicationMember;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leave and down through Akka's management endpoints lose no data. */
@Tag("system")
final class MemberRemovalIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().atMost(TIMEOUT).untilAsserted(assertion);
  }

  private static String operate(LocalNode via, Address member, String operation) {
    HttpResponse<String> reply =
        RawHttp.send(via, "PUT", "/cluster/members/" + member, "operation=" + operation);
    return reply.statusCode() + " " + reply.body();
  }

  private static void awaitRemoval(LocalNode via, Address member) {
    eventually(
        () -> assertThat(RawHttp.get(via, "/cluster/members/" + member)).contains("not found"));
  }

  /** Stores a value with a single replica, and returns the number of the node that has it. */
  private static int storeOnce(RingoCluster cluster) {
    cluster.awaitHealthy();
    LocalNode node = cluster.node(0);
    String created =
        RawHttp.send(node, "POST", "/mon/data/once?create&nrepl=0&timeout=60000", "").body();
    assertThat(RawHttp.send(node, "POST", "/mon/data/once/key?timeout=60000", "value").body())
        .startsWith("[\"ok\"");
    return created.contains(node.id().toString()) ? 0 : 1;
  }

  @Test
  @Tag("nightly")
  void aLeavingNodeHandsOverTheOnlyReplica() {
    try (RingoCluster cluster = RingoCluster.startOnDisk(2)) {
      int holder = storeOnce(cluster);
      LocalNode leaving = cluster.node(holder);
      LocalNode other = cluster.node(1 - holder);

      assertThat(operate(other, leaving.address(), "leave")).startsWith("200");

      leaving.awaitTermination(TIMEOUT);
      awaitRemoval(other, leaving.address());
      assertThat(RawHttp.get(other, "/mon/data/once/key?single")).isEqualTo("value");
      assertThat(RawHttp.get(other, "/mon/ring/health")).contains("\"missing_nodes\":[]");
    }
  }

  @Test
  void downingTheOnlyReplicaNeedsConfirmation() {
    try (RingoCluster cluster =
        RingoCluster.start(
            2,
            "ringo.failure-detection.stable-after=1h",
            "ringo.failure-detection.detect-process-exit=off")) {
      int holder = storeOnce(cluster);
      Address lost = cluster.node(holder).address();
      LocalNode other = cluster.node(1 - holder);
      eventually(() -> assertThat(RawHttp.get(other, "/mon/data")).contains("once"));
      cluster.isolate(holder);
      cluster.crash(holder);

      eventually(
          () ->
              assertThat(operate(other, lost, "down"))
                  .startsWith("409")
                  .contains("none of their replicas is left: 1", "confirm=true"));
      assertThat(operate(other, lost, "leave")).startsWith("409").contains("unreachable");

      assertThat(operate(other, lost, "down&confirm=true")).startsWith("200");
      awaitRemoval(other, lost);
    }
  }

  @Test
  @Tag("nightly")
  void anApplicationWithoutReplicasLeaves() {
    try (RingoCluster cluster = RingoCluster.start(1);
        ApplicationMember application = ApplicationMember.join(cluster.joining())) {
      Address member = Cluster.get(application.system()).selfAddress();
      eventually(() -> assertThat(operate(cluster.node(0), member, "leave")).startsWith("200"));
      awaitRemoval(cluster.node(0), member);
    }
  }
}
