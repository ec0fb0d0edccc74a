package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.jr.ob.JSON;
import com.typesafe.config.ConfigFactory;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainChecker;
import dev.ringo.testkit.history.DomainHistory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Five nodes whose network is partitioned in different ways, one after the other, while values are
 * put through each node. After each partition, they become one cluster again by themselves. In the
 * end, every gateway returns each acknowledged value once.
 *
 * <p>The system property {@code ringo.test.partition-seconds} sets the duration of the partitions.
 */
@Tag("system")
final class NetworkPartitionIT {

  private static final Duration PARTITION_DURATION =
      Duration.ofSeconds(Integer.getInteger("ringo.test.partition-seconds", 15));

  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** Time in which the nodes have to become one cluster after a network partition. */
  private static final Duration HEALED = Duration.ofMinutes(1);

  /** Exceeds {@link #LIMIT}, so that a check that fails can say why. */
  private static final Duration READING = LIMIT.plusMinutes(1);

  private static final Duration BETWEEN_PUTS = Duration.ofMillis(250);

  /** A timeout that allows one attempt. */
  private static final Duration BRIEF = Duration.ofMillis(50);

  private static final int NODES = 5;
  private static final int DOMAINS = 4;
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern OK = Pattern.compile("\"ok\":true");

  /** The kinds of network partition. */
  enum Partition {
    /** Nodes 0 and 1 are isolated from the others. */
    IN_TWO {
      @Override
      void begin(ProcessHarness harness, List<ProcessNode> nodes) {
        harness.partition(nodes.subList(0, 2), nodes.subList(2, NODES));
      }
    },
    /** No side has a majority. */
    IN_THREE {
      @Override
      void begin(ProcessHarness harness, List<ProcessNode> nodes) {
        harness.partition(nodes.subList(0, 2), nodes.subList(2, NODES));
        harness.partition(nodes.subList(2, 4), nodes.subList(4, NODES));
      }
    },
    /** Messages from nodes 0 and 1 to the others are lost. */
    ONE_WAY {
      @Override
      void begin(ProcessHarness harness, List<ProcessNode> nodes) {
        nodes.subList(0, 2).stream()
            .forEach(
                one -> nodes.subList(2, NODES).forEach(two -> harness.partitionOneWay(one, two)));
      }
    },
    /** Each node reaches only the one before it and the one after it. */
    RING {
      @Override
      void begin(ProcessHarness harness, List<ProcessNode> nodes) {
        for (int i = 0; i < NODES; i++) {
          harness.partition(nodes.subList(i, i + 1), List.of(nodes.get((i + 2) % NODES)));
        }
      }
    },
    /** Nodes 0 and 1 and the others refuse each other's connections, as if all had died. */
    REFUSED {
      @Override
      void begin(ProcessHarness harness, List<ProcessNode> nodes) {
        nodes.subList(0, 2).stream()
            .forEach(one -> nodes.subList(2, NODES).forEach(two -> harness.refuse(one, two)));
      }
    };

    abstract void begin(ProcessHarness harness, List<ProcessNode> nodes);
  }

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<String> stored = Collections.synchronizedList(new ArrayList<>());
  private final AtomicBoolean isOver = new AtomicBoolean();

  @Test
  @Tag("nightly")
  void theClusterReunitesWithAllAcknowledgedWrites() throws Exception {
    ExecutorService writers = Executors.newFixedThreadPool(NODES);
    try (ProcessHarness harness = ProcessHarness.inNamespaces(Path.of("target", "cuts"))) {
      assumeTrue(harness.canPartition(), "support for network partitions");
      List<ProcessNode> nodes = harness.start(NODES, NodeSpec.SMALL);
      for (int i = 0; i < DOMAINS; i++) {
        String create = "/mon/data/cut" + i + "?create&nrepl=2&timeout=60000";
        // On a busy machine, a new node may be removed once, and join again.
        Awaitility.await("a domain")
            .atMost(LIMIT)
            .ignoreExceptionsInstanceOf(IOException.class)
            .untilAsserted(() -> assertThat(post(nodes.get(0), create)).contains("ok"));
      }
      List<Future<?>> writing = new ArrayList<>();
      for (int i = 0; i < NODES; i++) {
        int writer = i;
        writing.add(writers.submit(() -> write(writer, nodes.get(writer).gateway())));
      }
      for (Partition partition : Partition.values()) {
        partitionAndHeal(partition, harness, nodes);
      }
      isOver.set(true);
      for (Future<?> writer : writing) {
        writer.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
      List<Future<Void>> checks = new ArrayList<>();
      for (int i = 0; i < NODES; i++) {
        int part = i;
        checks.add(writers.submit(() -> hasAllOnce(nodes.get(part), part)));
      }
      for (Future<Void> check : checks) {
        check.get(READING.toSeconds(), TimeUnit.SECONDS);
      }
      harness.awaitHealthy();
      assertThat(nodes).allMatch(ProcessNode::isAlive);
    } finally {
      isOver.set(true);
      writers.shutdownNow();
    }
  }

  /**
   * Two replicas of each chunk are isolated: first while the third is out of sync, then in sync.
   */
  @Test
  @Tag("nightly")
  void domainsContinueOnlyFromAnInSyncReplicaAndKeepTheirOrder(@TempDir Path data)
      throws Exception {
    ExecutorService clients = Executors.newCachedThreadPool();
    try (ProcessHarness harness = ProcessHarness.inNamespaces(Path.of("target", "long-cut"))) {
      assumeTrue(harness.canPartition(), "support for network partitions");

      List<ProcessNode> nodes =
          harness.start(
              NODES, NodeSpec.SMALL.withData(data).withSettings(HeldReplicas.STAY_IN_SYNC));
      DomainHistory history = new DomainHistory();
      List<String> domains = List.of(domainOn(nodes, 0, 1, 2), domainOn(nodes, 1, 0, 2));
      List<Future<?>> load = new ArrayList<>();
      for (String domain : domains) {
        GatewayClient.of(harness, domain, history, LIMIT).create("nrepl=2");
        for (ProcessNode node : List.of(nodes.get(0), nodes.get(3))) {
          load.add(clients.submit(() -> putAndGet(clientOf(node, domain, history, BRIEF))));
        }
        // Retries each put through all nodes until it is stored.
        load.add(
            clients.submit(() -> putAndGet(GatewayClient.of(harness, domain, history, LIMIT))));
      }
      // This one stays available.
      GatewayClient.of(harness, domainOn(nodes, 3, 4, 2), history, LIMIT).create("nrepl=2");
      harness.awaitHealthy();
      Awaitility.await("the replicas to be in place")
          .atMost(LIMIT)
          .until(
              () -> nodes.get(0).get("/mon/ring/health").toString(),
              it -> it.contains("fully replicated"));
      Awaitility.await("load").atMost(LIMIT).until(() -> history.size() > 100);

      harness.partition(nodes.subList(0, 2), nodes.subList(2, 3));
      for (String domain : domains) {
        assertThat(putOne(clientOf(nodes.get(0), domain, history, LIMIT))).isTrue();
      }
      Partition.IN_TWO.begin(harness, nodes);
      assertOffline(nodes, domains, history);
      heal(harness, nodes);

      Partition.IN_TWO.begin(harness, nodes);
      long cut = System.nanoTime();
      for (String domain : domains) {
        GatewayClient client = clientOf(nodes.get(4), domain, history, BRIEF);
        Awaitility.await("puts to resume").atMost(LIMIT).until(() -> putOne(client));
      }
      System.out.printf("puts resumed after %.1f s%n", (System.nanoTime() - cut) / 1e9);
      TimeUnit.NANOSECONDS.sleep(cut + PARTITION_DURATION.toNanos() - System.nanoTime());
      for (String domain : domains) {
        GatewayClient client = clientOf(nodes.get(4), domain, history, HEALED);
        assertThat(client.get("k")).isPresent();
        assertThat(client.get("absent")).contains(List.of());
      }
      heal(harness, nodes);
      isOver.set(true);
      for (Future<?> client : load) {
        client.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
      for (String domain : domains) {
        for (ProcessNode node : nodes) {
          assertThat(clientOf(node, domain, history, HEALED).get("k")).isPresent();
        }
      }
      assertThat(DomainChecker.check(history).violations()).isEmpty();
    } finally {
      isOver.set(true);
      clients.shutdownNow();
    }
  }

  /** Checks that the majority refuses the domains, and names them and the isolated nodes. */
  private void assertOffline(List<ProcessNode> nodes, List<String> domains, DomainHistory history) {
    ProcessNode gateway = nodes.get(4);
    Awaitility.await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(
            () -> {
              JsonNode health = gateway.get("/mon/ring/health");
              assertThat(health.path("state").asText()).isEqualTo("some domains unavailable");
              assertThat(health.path("unavailable_domains").toString()).contains(domains);
              assertThat(health.path("awaited_nodes").toString())
                  .contains(nodes.get(0).id().toString(), nodes.get(1).id().toString());
            });
    for (String domain : domains) {
      GatewayClient client = clientOf(gateway, domain, history, BRIEF);
      assertThat(putOne(client)).isFalse();
      assertThat(client.get("absent")).isEmpty();
    }
  }

  private void heal(ProcessHarness harness, List<ProcessNode> nodes) {
    harness.heal();
    Awaitility.await("one cluster")
        .atMost(HEALED)
        .until(() -> nodes.stream().allMatch(this::reachesAll));
    harness.awaitHealthy();
  }

  /** Each side finds proof that the other has exited. The isolated node is the leader. */
  @Test
  void behindAFirewallThatRefusesConnectionsOnlyTheMajorityWrites() throws Exception {
    try (ProcessHarness harness = ProcessHarness.inNamespaces(Path.of("target", "refused"))) {
      assumeTrue(harness.canPartition(), "support for network partitions");
      List<ProcessNode> nodes = harness.start(3, NodeSpec.SMALL);
      ProcessNode isolated = nodes.get(0);
      GatewayClient.of(harness, "split", new DomainHistory(), LIMIT).create("nrepl=2");
      harness.awaitHealthy();

      refuseFirst(harness, nodes);
      new RetryingWriter(List.of(nodes.get(1).gateway())).put("/mon/data/split/k", "majority", 0);
      Awaitility.await("a refusal")
          .atMost(LIMIT)
          .until(
              () -> {
                String reply = post(isolated, "/mon/data/split/other?timeout=1000");
                assertThat(reply).doesNotStartWith("[\"ok\"");
                return reply.contains("reaches no majority");
              });
      assertThat(isolated.log()).contains("is dead").doesNotContain("Removing");

      harness.heal();
      Awaitility.await().atMost(LIMIT).until(() -> isolated.log().contains("Rejoined the cluster"));
      harness.awaitHealthy();
      for (ProcessNode node : nodes) {
        assertThat(
                send(HttpRequest.newBuilder(node.gateway().resolve("/mon/data/split/k")).build()))
            .isEqualTo("8 ok majority");
      }

      // Both sides have downed each other by the time they are in contact again.
      List<ProcessNode> forgotten = nodes.subList(1, 3);
      refuseFirst(harness, nodes);
      String[] names =
          forgotten.stream()
              .map(it -> "ringo-" + it.id() + "@" + it.gateway().getHost())
              .toArray(String[]::new);
      Awaitility.await()
          .atMost(LIMIT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(() -> isolated.forget(names));
      new RetryingWriter(List.of(isolated.gateway())).put("/mon/data/split/alone", "alone", 0);
      harness.heal();
      for (ProcessNode node : forgotten) {
        assertThat(node.awaitExit(HEALED)).isEqualTo(ExitCode.FAILED);
        assertThat(node.log()).contains("an operator has forgotten this node");
      }
    }
  }

  /** Pauses the nodes meanwhile, so that the links break together. */
  private static void refuseFirst(ProcessHarness harness, List<ProcessNode> nodes) {
    nodes.forEach(ProcessNode::stop);
    nodes.stream().skip(1).forEach(other -> harness.refuse(nodes.get(0), other));
    nodes.forEach(ProcessNode::resume);
  }

  /** Returns a name whose first chunk the ring places on some nodes, the owner's first. */
  private static String domainOn(List<ProcessNode> nodes, int... holders) {
    Map<NodeId, String> hosts =
        nodes.stream().collect(Collectors.toMap(ProcessNode::id, node -> node.gateway().getHost()));
    Ring ring = Ring.of(hosts, ConfigFactory.load().getInt("ringo.ring.tokens"));
    List<NodeId> wanted = IntStream.of(holders).mapToObj(i -> nodes.get(i).id()).toList();
    return IntStream.range(0, 100_000)
        .mapToObj(i -> "order" + i)
        .filter(
            name -> {
              List<NodeId> placed = ring.placement(ChunkId.of(0, DomainName.of(name)), 3);
              return placed.get(0).equals(wanted.get(0)) && placed.containsAll(wanted);
            })
        .findFirst()
        .orElseThrow();
  }

  private static GatewayClient clientOf(
      ProcessNode node, String domain, DomainHistory history, Duration timeout) {
    return new GatewayClient(() -> List.of(node.gateway()), domain, history, timeout);
  }

  private static boolean putOne(GatewayClient client) {
    return client.put("k", UUID.randomUUID().toString()) == DomainHistory.Outcome.STORED;
  }

  private Void putAndGet(GatewayClient client) throws InterruptedException {
    while (!isOver.get()) {
      putOne(client);
      client.get("k");
      TimeUnit.MILLISECONDS.sleep(BETWEEN_PUTS.toMillis());
    }
    return null;
  }

  private void partitionAndHeal(
      Partition partition, ProcessHarness harness, List<ProcessNode> nodes)
      throws InterruptedException {
    int before = stored.size();
    Awaitility.await("all to take values").atMost(LIMIT).until(() -> stored.size() > before + 50);
    partition.begin(harness, nodes);
    TimeUnit.MILLISECONDS.sleep(PARTITION_DURATION.toMillis());
    int meanwhile = stored.size();
    harness.heal();
    long healed = System.nanoTime();
    Awaitility.await("one cluster after the cut " + partition)
        .atMost(HEALED)
        .until(() -> nodes.stream().allMatch(this::reachesAll));
    System.out.printf(
        "%s for %d s: %d values acknowledged meanwhile; one cluster %.1f s after it%n",
        partition,
        PARTITION_DURATION.toSeconds(),
        meanwhile - before,
        (System.nanoTime() - healed) / 1e9);
  }

  private Void write(int writer, URI gateway) throws InterruptedException {
    RetryingWriter puts = new RetryingWriter(List.of(gateway));
    for (int i = 0; !isOver.get(); i++) {
      String key = "/mon/data/cut" + i % DOMAINS + "/" + writer + "-" + i;
      puts.put(key, key, 0);
      stored.add(key);
      TimeUnit.MILLISECONDS.sleep(BETWEEN_PUTS.toMillis());
    }
    return null;
  }

  /** Checks that a gateway returns each value once, and finds a part of the keys. */
  private Void hasAllOnce(ProcessNode node, int part) {
    HttpRequest health = HttpRequest.newBuilder(node.gateway().resolve("/mon/ring/health")).build();
    for (int domain = 0; domain < DOMAINS; domain++) {
      String path = "/mon/data/cut" + domain;
      List<String> expected = stored.stream().filter(key -> key.startsWith(path)).sorted().toList();
      Awaitility.await("all values of " + path + " through " + node.gateway())
          .atMost(LIMIT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(
              () ->
                  assertThat(valuesIn(node, path))
                      .as("with the health %s", send(health))
                      .containsExactlyElementsOf(expected));
    }
    for (int i = part; i < stored.size(); i += NODES) {
      String key = stored.get(i);
      HttpRequest get = HttpRequest.newBuilder(node.gateway().resolve(key)).build();
      Awaitility.await(key + " through " + node.gateway())
          .pollDelay(Duration.ZERO)
          .atMost(LIMIT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> send(get), (key.length() + " ok " + key)::equals);
    }
    return null;
  }

  /** Returns the values of a domain, which are the paths of their keys. */
  private List<String> valuesIn(ProcessNode node, String path) throws Exception {
    HttpRequest read =
        HttpRequest.newBuilder(node.gateway().resolve(path))
            .header("Accept", "application/x-ndjson")
            .build();
    List<String> values = new ArrayList<>();
    for (String line : send(read).lines().toList()) {
      byte[] value = JSON.readTree(line).path("value").binaryValue();
      if (value != null) {
        values.add(new String(value, StandardCharsets.US_ASCII));
      }
    }
    Collections.sort(values);
    return values;
  }

  private String post(ProcessNode node, String path) throws Exception {
    return send(
        HttpRequest.newBuilder(node.gateway().resolve(path)).POST(BodyPublishers.noBody()).build());
  }

  private String send(HttpRequest request) throws Exception {
    return http.send(request, BodyHandlers.ofString()).body();
  }

  private boolean reachesAll(ProcessNode node) {
    URI members = node.gateway().resolve("/mon/ring/nodes?detail");
    try {
      String seen = send(HttpRequest.newBuilder(members).timeout(Duration.ofSeconds(5)).build());
      return OK.matcher(seen).results().count() == NODES;
    } catch (Exception e) {
      // The node is restarting.
      return false;
    }
  }
}
