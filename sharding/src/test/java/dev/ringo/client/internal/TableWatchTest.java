package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.japi.pf.PFBuilder;
import akka.stream.Attributes;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import dev.ringo.client.Table;
import dev.ringo.embedded.Services;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateTableResult.TableCreated;
import dev.ringo.model.DeleteResult;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ReadException;
import dev.ringo.model.TableChange;
import dev.ringo.model.TableChange.CaughtUp;
import dev.ringo.model.TableChange.Deleted;
import dev.ringo.model.TableChange.Put;
import dev.ringo.model.TableCursor;
import dev.ringo.model.TableItem;
import dev.ringo.model.TableOptions;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches of tables. Three members hold the replicas, and a fourth caches the changes. */
@Order(0)
@Tag("system")
final class TableWatchTest {

  @AutoClose private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.shared();
  }

  private static Table<String, String> create(String name) throws Exception {
    Table<String, String> table =
        cluster
            .client(3)
            .table(name, Codec.utf8(), Codec.utf8())
            .withWriteTimeout(AWAIT_TIMEOUT)
            .withGets(GetOptions.within(AWAIT_TIMEOUT));
    assertThat(await(table.create(TableOptions.within(AWAIT_TIMEOUT).withPartitions(4))))
        .isInstanceOf(TableCreated.class);
    return table;
  }

  private static ActorSystem<Void> system() {
    return cluster.system(3);
  }

  private static long put(Table<String, String> table, String key, String value) throws Exception {
    return ((Written) await(table.put(key, value))).version();
  }

  /** Sets keys repeatedly, all of them at the same time in each round, and records their values. */
  private static void overwrite(
      Table<String, String> table,
      int rounds,
      List<String> keys,
      Map<String, String> noted,
      String rest)
      throws Exception {
    for (int round = 0; round < rounds; round++) {
      String value = noted.size() + "-" + round + rest;
      List<Map.Entry<String, String>> entries =
          keys.stream().map(key -> Map.entry(key, key + value)).toList();
      assertThat(await(table.putAll(entries))).allMatch(Written.class::isInstance);
      entries.forEach(entry -> noted.put(entry.getKey(), entry.getValue()));
    }
  }

  private static List<String> keys(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "k" + i).toList();
  }

  private static <T> SinkQueueWithCancel<T> queue(Source<T, ?> source) {
    return source
        .toMat(Sink.<T>queue().withAttributes(Attributes.inputBuffer(1, 1)), Keep.right())
        .run(system());
  }

  /** Applies changes to a cache until it has all of them. */
  private static TableCache filled(Table<String, String> table, TableCache cache) throws Exception {
    await(
        table
            .watch(cache.next())
            .map(change -> Map.entry(change instanceof CaughtUp, cache.take(change)))
            .takeWhile(told -> !told.getKey())
            .runWith(Sink.ignore(), system()));
    return cache;
  }

  @Test
  void aCacheGetsExistingEntriesAndThenChanges() throws Exception {
    Table<String, String> table = create("cached");
    Map<String, String> expected = new HashMap<>();
    overwrite(table, 5, keys(0, 60), expected, "");
    await(table.delete("k7"));
    expected.remove("k7");
    assertThat(filled(table, new TableCache()).values()).isEqualTo(expected);

    TableCache cache = new TableCache();
    table.watch(TableCursor.START).runForeach(cache::take, system());
    for (int i = 0; i < 300; i++) {
      put(table, "k" + i % 70, "w" + i);
      expected.put("k" + i % 70, "w" + i);
    }
    await(table.delete("k8"));
    expected.remove("k8");
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> cache.values().equals(expected));
    assertThat(cache.resets()).isZero();
  }

  @Test
  void aWatchFromNowSeesOnlyNewChanges() throws Exception {
    Table<String, String> table = create("now");
    put(table, "a", "before");
    SinkQueueWithCancel<TableChange<String, String>> changes = queue(table.watch());
    assertThat(await(changes.pull()).orElseThrow()).isInstanceOf(CaughtUp.class);
    long version = put(table, "a", "1");
    Put<String, String> put = (Put<String, String>) await(changes.pull()).orElseThrow();
    assertThat(put).isEqualTo(new Put<>("a", version, "1", put.next()));
    long deleted = ((Written) await(table.delete("a"))).version();
    assertThat(await(changes.pull()).orElseThrow())
        .isInstanceOfSatisfying(
            Deleted.class, change -> assertThat(change.version()).isEqualTo(deleted));
    changes.cancel();

    TableCursor kept = TableCursor.parse(put.next().toString()).orElseThrow();
    SinkQueueWithCancel<TableChange<String, String>> again = queue(table.watch(kept));
    assertThat(await(again.pull()).orElseThrow()).isInstanceOf(Deleted.class);
    again.cancel();
  }

  @Test
  void aStaleWatcherGetsAReset() throws Exception {
    Table<String, String> table = create("away");
    overwrite(table, 1, keys(0, 40), new HashMap<>(), "");
    TableCache cache = filled(table, new TableCache());
    for (int i = 0; i < 30; i++) {
      await(table.delete("k" + i));
    }
    Map<String, String> expected = new HashMap<>();
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> {
              overwrite(table, 1, keys(30, 60), expected, "");
              return replicas(table).stream().allMatch(replica -> replica.table().horizon() > 0);
            });
    filled(table, cache);
    assertThat(cache.resets()).isPositive();
    assertThat(cache.values()).isEqualTo(expected);
  }

  @Test
  void aCursorOfADeletedTableIsInvalidInItsSuccessor() throws Exception {
    Table<String, String> table = create("recreated");
    overwrite(table, 1, keys(0, 20), new HashMap<>(), "");
    TableCursor kept = filled(table, new TableCache()).next();
    assertThat(await(cluster.client(3).deleteTable(table.name(), AWAIT_TIMEOUT)))
        .isInstanceOf(DeleteResult.Deleted.class);
    Table<String, String> next = create("recreated");
    Map<String, String> expected = new HashMap<>();
    overwrite(next, 3, keys(20, 60), expected, "");
    assertFails(next.watch(TableCursor.parse(kept.toString()).orElseThrow()), Reason.INVALID);
    TableCache cache = filled(next, new TableCache());
    assertThat(cache.values()).isEqualTo(expected);
    assertThat(filled(next, cache).resets()).isZero();
  }

  private static ChunkId partition(Table<?, ?> table, int number) {
    return ChunkInfo.ofTable(table.name(), number, 2, 4).id();
  }

  private static List<PublishedReplica> replicas(Table<String, String> table) {
    List<PublishedReplica> replicas = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      for (int partition = 0; partition < 4; partition++) {
        Services.of(cluster.system(node))
            .local()
            .replicaOf(partition(table, partition))
            .ifPresent(replicas::add);
      }
    }
    return replicas;
  }

  @Test
  void oneKeyIsWatchedFromAVersionOn() throws Exception {
    Table<String, String> table = create("key");
    long first = put(table, "a", "1");
    SinkQueueWithCancel<TableItem<String, Optional<String>>> all = queue(table.watch("a", 0));
    SinkQueueWithCancel<TableItem<String, Optional<String>>> later = queue(table.watch("a", first));
    assertThat(await(all.pull())).contains(new TableItem<>("a", first, Optional.of("1")));
    for (int i = 0; i < 20; i++) {
      put(table, "other" + i, "x");
    }
    long second = put(table, "a", "2");
    long third = ((Written) await(table.delete("a"))).version();
    for (SinkQueueWithCancel<TableItem<String, Optional<String>>> watcher : List.of(all, later)) {
      assertThat(await(watcher.pull())).contains(new TableItem<>("a", second, Optional.of("2")));
      assertThat(await(watcher.pull())).contains(new TableItem<>("a", third, Optional.empty()));
      watcher.cancel();
    }
  }

  @Test
  void aSlowWatcherBlocksNothingAndMissesNoKey() throws Exception {
    Table<String, String> table = create("slow");
    SinkQueueWithCancel<TableChange<String, String>> slow = queue(table.watch());
    assertThat(await(slow.pull()).orElseThrow()).isInstanceOf(CaughtUp.class);
    String large = "x".repeat(10_000);
    Map<String, String> expected = new HashMap<>();
    overwrite(table, 40, keys(0, 10), expected, large);
    TableCache cache = new TableCache();
    while (!cache.values().equals(expected)) {
      cache.take(await(slow.pull()).orElseThrow());
    }
    slow.cancel();
  }

  @Test
  void anInvalidWatchFails() throws Exception {
    Table<String, String> missing = cluster.client(3).table("missing", Codec.utf8(), Codec.utf8());
    assertFails(missing.watch(), Reason.NO_SUCH_DOMAIN);
    Table<String, String> table = create("wrong");
    assertFails(table.watch(TableCursor.parse("1.2.3").orElseThrow()), Reason.INVALID);
    assertFails(table.watch(TableCursor.parse("900.1.1.1").orElseThrow()), Reason.INVALID);
    assertFails(table.watch(""), Reason.INVALID);
    assertFails(table.watch("k".repeat(5_000), 7), Reason.INVALID);
  }

  private static void assertFails(Source<?, ?> source, Reason reason) throws Exception {
    Source<Object, ?> ending =
        source
            .map(Object.class::cast)
            .recover(
                new PFBuilder<Throwable, Object>()
                    .match(ReadException.class, failed -> failed.failure().reason())
                    .build());
    assertThat(await(ending.runWith(Sink.last(), system()))).isEqualTo(reason);
  }
}
