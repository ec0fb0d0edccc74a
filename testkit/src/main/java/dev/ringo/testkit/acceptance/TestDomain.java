package dev.ringo.testkit.acceptance;

import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.InParallel;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainChecker;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import dev.ringo.testkit.history.DomainReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/** A domain, and the history of its puts and gets. Thread-safe. */
final class TestDomain {

  private static final int CLIENTS = 4;
  private static final String ANY_REPLICA = "read=any";

  private final ProcessHarness cluster;
  private final String name;
  private final DomainHistory history = new DomainHistory();
  private final Set<String> keys = new ConcurrentSkipListSet<>();
  private final AtomicLong entries = new AtomicLong();

  TestDomain(ProcessHarness cluster, String name, int nrepl) {
    this.cluster = cluster;
    this.name = name;
    client().create("nrepl=" + nrepl);
  }

  GatewayClient client() {
    return GatewayClient.of(cluster, name, history, ScenarioCluster.TIMEOUT);
  }

  private GatewayClient clientOf(ProcessNode node) {
    return new GatewayClient(() -> List.of(node.gateway()), name, history, ScenarioCluster.TIMEOUT);
  }

  String name() {
    return name;
  }

  List<String> keys() {
    return List.copyOf(keys);
  }

  long entries() {
    return entries.get();
  }

  void put(GatewayClient client, String key, int size) {
    String label = name + "/" + key + "/" + entries.get() + " ";
    String value = label.repeat(size / label.length() + 1).substring(0, size);
    Outcome outcome = client.put(key, value);
    if (outcome != Outcome.STORED) {
      throw new AssertionError("a put of " + name + "/" + key + " ended as " + outcome);
    }
    keys.add(key);
    entries.incrementAndGet();
  }

  /** Puts values of the same size, each under a new key. */
  void put(int count, int size) {
    long from = entries();
    InParallel.run(CLIENTS, count, i -> put(client(), "key" + (from + i), size));
  }

  /** Gets a key, and records its values, which {@link #check} compares. */
  void get(GatewayClient client, String key) {
    if (client.get(key).isEmpty()) {
      throw new AssertionError(name + "/" + key + " could not be read");
    }
  }

  /** Gets every key, and checks the history. */
  void check() {
    List<String> all = keys();
    InParallel.run(CLIENTS, all.size(), i -> get(client(), all.get(i)));
    DomainReport report = DomainChecker.check(history);
    if (!report.isClean()) {
      throw new AssertionError(name + ": " + report);
    }
  }

  /** Waits until the replica on a node returns the same values as the owner. */
  void checkAt(ProcessNode node) {
    GatewayClient client = clientOf(node);
    for (String key : keys) {
      Optional<List<String>> all = Optional.of(client.get(key).orElseThrow());
      if (!client.peek(key, ANY_REPLICA).equals(all)) {
        ScenarioCluster.await(
            "all of " + name + "/" + key + " from the replica at " + node,
            () -> client.peek(key, ANY_REPLICA).equals(all));
      }
    }
  }
}
