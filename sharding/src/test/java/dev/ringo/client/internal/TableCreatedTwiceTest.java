package dev.ringo.client.internal;

import akka.stream.javadsl.Sink;
import dev.ringo.client.Codec;
import dev.ringo.client.CreateTableResult;
import dev.ringo.client.Domain;
import dev.ringo.client.DomainEntry;
import dev.ringo.client.GetOptions;
import dev.ringo.client.RingoClient;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.Table;
import dev.ringo.client.TableItem;
import dev.ringo.client.TableOptions;
import dev.ringo.client.WriteResult;
import dev.ringo.cluster.Membership;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Two nodes in memory create the same tables while the first is forgotten, and then meet. */
@Tag("system")
final class TableCreatedTwiceTest {

  private static final int KEYS = 80;

  @AutoClose
  private final LocalCluster cluster =
      LocalCluster.start(0, 1, Map.of("ringo.ring.rebalance-delay", "1 s", "ringo.domain.replicas", 2));

  private final Map<String, List<String>> written = new TreeMap<>();

  private Table<String, String> table(int member, String name) {
    return cluster
        .client(member)
        .table(DomainName.of(name), Codec.utf8(), Codec.utf8())
        .withWriteTimeout(AWAIT_TIMEOUT)
        .withGets(GetOptions.within(AWAIT_TIMEOUT));
  }

  private void create(String name, int partitions, int keys) throws Exception {
    Table<String, String> table = table(1, name);
    TableOptions options = TableOptions.within(AWAIT_TIMEOUT).withPartitions(partitions);
    assertThat(await(table.create(options.withReplicas(2))))
        .isInstanceOf(CreateTableResult.TableCreated.class);
    List<String> values = written.computeIfAbsent(name, any -> new ArrayList<>());
    List<Map.Entry<String, String>> entries =
        IntStream.range(0, keys).mapToObj(i -> Map.entry("k" + i, "v" + (values.size() + i))).toList();
    assertThat(await(table.putAll(entries))).allMatch(WriteResult.Written.class::isInstance);
    entries.forEach(entry -> values.add(entry.getValue()));
  }

  private List<String> servedOrSaved(int member, String name) throws Exception {
    Domain<String, String> saved =
        cluster
            .client(member)
            .domain(DomainName.of("ringo.conflict." + name), Codec.utf8(), Codec.utf8());
    return await(
        table(member, name)
            .entries()
            .map(TableItem::value)
            .concat(saved.entries(ScanCursor.START).map(DomainEntry::value))
            .runWith(Sink.seq(), cluster.system(member)));
  }

  @Test
  void theLosingValuesAreSavedAndReportedAndTheTablesAreReplicatedAgain() throws Exception {
    Set<String> roles = Membership.roles(NodeId.random(), "localhost");
    NodeMemory memory = new NodeMemory();
    cluster.join(roles, memory);
    create("same", 2, KEYS);
    create("fewer", 2, KEYS);
    create("more", 3, KEYS);
    create("empty", 1, 0);
    cluster.crash(1);
    cluster.join();
    cluster.forgetMissing(1, 1);
    create("same", 2, KEYS);
    create("fewer", 3, KEYS);
    create("more", 2, KEYS);
    create("empty", 2, KEYS);

    cluster.join(roles, memory);
    RingoClient client = cluster.client(1);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsInstanceOf(ExecutionException.class)
        .untilAsserted(
            () -> {
              assertThat(client.removalStatus().conflicts()).hasSize(written.size());
              assertThat(await(client.health(AWAIT_TIMEOUT)).state())
                  .isEqualTo(ClusterHealth.State.OK);
              for (String name : written.keySet()) {
                for (int member = 1; member <= 2; member++) {
                  assertThat(servedOrSaved(member, name))
                      .as(name)
                      .containsExactlyInAnyOrderElementsOf(written.get(name));
                }
              }
            });
    await(client.delete(DomainName.of("ringo.conflict.same"), AWAIT_TIMEOUT));
    assertThat(client.removalStatus().conflicts()).hasSize(written.size() - 1);
  }
}
