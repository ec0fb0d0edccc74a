package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.InParallel;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainChecker;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes store records through all gateways while one node is killed. Afterwards every record
 * is there once and unchanged, and also after the node has restarted.
 */
final class MainJobIT {

  private static final int CONNECTIONS = 32;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** A busy machine delays heartbeats. The kill is detected without them. */
  private static final NodeSpec NODE =
      NodeSpec.SMALL.withSettings("akka.cluster.failure-detector.acceptable-heartbeat-pause=30s");

  private enum Victim {
    OWNER,
    /** The node that was started first. It has another replica, and the coordinator. */
    FIRST_STARTED
  }

  @TempDir private Path data;

  private final DomainHistory history = new DomainHistory();
  private String domain;

  @Test
  void everyAcknowledgedRecordSurvivesTheKillOfTheOwnersNode() throws Exception {
    writeKillAndRestart(Victim.OWNER, NODE.withData(data));
  }

  @Test
  @Tag("nightly")
  void everyAcknowledgedRecordSurvivesTheKillOfTheCoordinatorsNode() throws Exception {
    writeKillAndRestart(Victim.FIRST_STARTED, NODE);
  }

  private void writeKillAndRestart(Victim victim, NodeSpec spec) throws Exception {
    List<Map.Entry<String, String>> records = records();
    Path logs = Path.of("target", "main-job", victim.name());
    try (ProcessHarness cluster = ProcessHarness.onLoopback(logs)) {
      List<ProcessNode> nodes = cluster.start(3, spec);
      ProcessNode first = nodes.get(0);
      NodeId owner = first.id();
      for (int number = 0; owner.equals(first.id()); number++) {
        domain = "packages-" + number;
        // The reply names no owner if an attempt that timed out has created the domain.
        owner = client(nodes).create().orElse(first.id());
      }
      ProcessNode killed = owner.equals(nodes.get(1).id()) ? nodes.get(1) : nodes.get(2);
      if (victim == Victim.FIRST_STARTED) {
        killed = first;
      }
      write(nodes, records, killed);
      for (ProcessNode left : cluster.nodes()) {
        checkAll(left, records);
      }
      ProcessNode again = cluster.start(spec.withId(killed.id()));
      checkAll(again, records);
      assertThat(DomainChecker.check(history).violations()).isEmpty();
    }
  }

  /** Returns keys with values of 200 to 3,000 arbitrary bytes, as Latin-1. */
  private static List<Map.Entry<String, String>> records() {
    Random random = new Random(1);
    List<Map.Entry<String, String>> records = new ArrayList<>();
    for (int i = 0; i < 800; i++) {
      byte[] value = new byte[random.nextInt(200, 3_000)];
      random.nextBytes(value);
      records.add(Map.entry("package-c++." + i, new String(value, StandardCharsets.ISO_8859_1)));
    }
    return records;
  }

  private GatewayClient client(List<ProcessNode> nodes) {
    List<URI> gateways = nodes.stream().map(ProcessNode::gateway).toList();
    return new GatewayClient(() -> gateways, domain, history, LIMIT);
  }

  private void write(
      List<ProcessNode> nodes, List<Map.Entry<String, String>> records, ProcessNode killed) {
    AtomicInteger stored = new AtomicInteger();
    AtomicLong killedAt = new AtomicLong();
    AtomicLong resumedAt = new AtomicLong();
    InParallel.run(
        CONNECTIONS,
        records.size(),
        i -> {
          boolean afterTheKill = killedAt.get() != 0;
          Map.Entry<String, String> record = records.get(i);
          assertThat(client(nodes).put(record.getKey(), record.getValue()))
              .isEqualTo(Outcome.STORED);
          if (afterTheKill) {
            resumedAt.compareAndSet(0, System.nanoTime());
          }
          if (stored.incrementAndGet() == records.size() / 3) {
            killed.kill();
            killedAt.set(System.nanoTime());
          }
        });
    System.out.printf(
        "%d records, node %s killed after a third; the next put was acknowledged %d ms later%n",
        records.size(),
        killed.id(),
        TimeUnit.NANOSECONDS.toMillis(resumedAt.get() - killedAt.get()));
  }

  private void checkAll(ProcessNode node, List<Map.Entry<String, String>> records) {
    GatewayClient client = client(List.of(node));
    InParallel.run(
        CONNECTIONS,
        records.size(),
        i -> {
          Map.Entry<String, String> record = records.get(i);
          assertThat(client.get(record.getKey())).contains(List.of(record.getValue()));
        });
  }
}
