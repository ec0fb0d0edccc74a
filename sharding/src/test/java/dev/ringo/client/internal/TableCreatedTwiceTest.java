package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import dev.ringo.client.Codec;
import dev.ringo.client.CreateTableResult;
import dev.ringo.client.Domain;
import dev.ringo.client.DomainEntry;
import dev.ringo.client.GetOptions;
import dev.ringo.client.PutResult;
import dev.ringo.client.RingoClient;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.Table;
import dev.ringo.client.TableChange;
import dev.ringo.client.TableCursor;
import dev.ringo.client.TableItem;
import dev.ringo.client.TableOptions;
import dev.ringo.client.WriteResult;
import dev.ringo.cluster.Membership;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.WatchPosition;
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

/** Two nodes in memory create the same tables while the first is forgotten, and then meet. */
@Tag("system")
final class TableCreatedTwiceTest {

  private static final int KEYS = 80;

  /** Both creations of a built-in table have the same id, so the survey decides. */
  private static final String UNRANKED = BuiltInTables.BACKUPS.toString();

  @AutoClose
  private final LocalCluster cluster =
      LocalCluster.start(
          0, 1, Map.of("ringo.ring.rebalance-delay", "1 s", "ringo.domain.replicas", 2));

  private final Map<String, List<String>> written = new TreeMap<>();

  /** The values of the last creation of each table. */
  private final Map<String, List<String>> latest = new TreeMap<>();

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
        IntStream.range(0, keys)
            .mapToObj(i -> Map.entry("k" + i, "v" + (values.size() + i)))
            .toList();
    assertThat(await(table.putAll(entries))).allMatch(WriteResult.Written.class::isInstance);
    entries.forEach(entry -> values.add(entry.getValue()));
    latest.put(name, entries.stream().map(Map.Entry::getValue).toList());
  }

  private List<String> served(int member, String name) throws Exception {
    return await(
        table(member, name)
            .entries()
            .map(TableItem::value)
            .runWith(Sink.seq(), cluster.system(member)));
  }

  private List<String> servedOrSaved(int member, String name) throws Exception {
    Domain<String, String> saved = domain(member, "ringo.conflict." + name);
    return await(
        table(member, name)
            .entries()
            .map(TableItem::value)
            .concat(saved.entries(ScanCursor.START).map(DomainEntry::value))
            .runWith(Sink.seq(), cluster.system(member)));
  }

  private List<TableChange<String, String>> changes(int member, String name, TableCursor from)
      throws Exception {
    return await(
        table(member, name)
            .watch(from)
            .takeWhile(change -> !(change instanceof TableChange.CaughtUp), true)
            .runWith(Sink.seq(), cluster.system(member)));
  }

  /** Starts a watch on the client member that polls only while its changes are pulled. */
  private SinkQueueWithCancel<TableChange<String, String>> pausedWatch(String name)
      throws Exception {
    SinkQueueWithCancel<TableChange<String, String>> watch =
        table(0, name).watch(TableCursor.START).runWith(Sink.queue(), cluster.system(0));
    assertThat(await(watch.pull())).isPresent();
    return watch;
  }

  private void assertWatchesAreReset(String name, TableCursor lost) throws Exception {
    for (int member = 0; member <= 2; member++) {
      List<TableChange<String, String>> changes = changes(member, name, lost);
      assertThat(changes)
          .filteredOn(TableChange.Reset.class::isInstance)
          .hasSize(lost.partitions());
      assertThat(changes).filteredOn(TableChange.Put.class::isInstance).hasSize(KEYS);
    }
    long version = lost.positions().stream().mapToLong(WatchPosition::known).min().orElseThrow();
    assertThat(
            await(table(0, name).watch("k0", version).runWith(Sink.head(), cluster.system(0)))
                .value())
        .contains(latest.get(name).get(0));
  }

  private Domain<String, String> domain(int member, String name) {
    return cluster.client(member).domain(DomainName.of(name), Codec.utf8(), Codec.utf8());
  }

  private List<String> values(int member, String domain) throws Exception {
    return await(
        domain(member, domain)
            .entries(ScanCursor.START)
            .map(DomainEntry::value)
            .runWith(Sink.seq(), cluster.system(member)));
  }

  @Test
  void theForgottenNodesTablesLoseAndTheirValuesAreSavedAndReported() throws Exception {
    Set<String> roles = Membership.roles(NodeId.random(), "localhost");
    NodeMemory memory = new NodeMemory();
    cluster.join(roles, memory);
    create("same", 2, KEYS);
    create(UNRANKED, 2, KEYS);
    create("fewer", 2, KEYS);
    create("more", 3, KEYS);
    create("empty", 1, 0);
    create("single", 1, KEYS);
    // The client member caches the only partition.
    assertThat(served(0, "single")).hasSize(KEYS);
    SinkQueueWithCancel<TableChange<String, String>> running = pausedWatch("single");
    List<TableChange<String, String>> seen = changes(0, "same", TableCursor.START);
    List<TableChange<String, String>> unranked = changes(0, UNRANKED, TableCursor.START);
    await(domain(1, "mixed").create());
    assertThat(await(domain(1, "mixed").put("k", "old"))).isInstanceOf(PutResult.Stored.class);
    cluster.crash(1);
    cluster.join();
    cluster.forgetMissing(1, 1);
    create("same", 2, KEYS);
    create(UNRANKED, 2, KEYS);
    create("fewer", 3, KEYS);
    create("more", 2, KEYS);
    create("empty", 2, KEYS);
    create("single", 2, KEYS);
    create("mixed", 2, KEYS);
    List<String> lostToDomain = latest.remove("mixed");
    Set<String> conflicts = Set.of("same", "fewer", "more", "single", UNRANKED);

    cluster.join(roles, memory);
    RingoClient client = cluster.client(1);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsInstanceOf(ExecutionException.class)
        .untilAsserted(
            () -> {
              assertThat(client.removalStatus().conflicts()).hasSize(conflicts.size() + 1);
              assertThat(values(1, "mixed")).containsExactly("old");
              assertThat(values(1, "ringo.conflict.mixed"))
                  .containsExactlyInAnyOrderElementsOf(lostToDomain);
              assertThat(await(client.health(AWAIT_TIMEOUT)).state())
                  .isEqualTo(ClusterHealth.State.OK);
              for (String name : latest.keySet()) {
                for (int member = 0; member <= 2; member++) {
                  assertThat(served(member, name))
                      .as(name)
                      .containsExactlyInAnyOrderElementsOf(latest.get(name));
                }
              }
              for (String name : conflicts) {
                for (int member = 1; member <= 2; member++) {
                  assertThat(servedOrSaved(member, name))
                      .as(name)
                      .containsExactlyInAnyOrderElementsOf(written.get(name));
                }
              }
            });
    assertWatchesAreReset(UNRANKED, unranked.get(unranked.size() - 1).next());
    assertWatchesAreReset("same", seen.get(seen.size() - 1).next());
    assertThatThrownBy(
            () -> {
              while (true) {
                assertThat(await(running.pull()).orElseThrow())
                    .isNotInstanceOf(TableChange.Reset.class);
              }
            })
        .hasMessageContaining("another table has taken this name");
    await(client.delete(DomainName.of("ringo.conflict.same"), AWAIT_TIMEOUT));
    assertThat(client.removalStatus().conflicts()).hasSize(conflicts.size());
  }
}
