package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import dev.ringo.client.Table;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateTableResult.TableCreated;
import dev.ringo.model.FailedResult;
import dev.ringo.model.FetchResult;
import dev.ringo.model.FetchResult.Absent;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.GetOptions;
import dev.ringo.model.TableCursor;
import dev.ringo.model.TableOptions;
import dev.ringo.model.TimeToLive;
import dev.ringo.model.UpdateResult;
import dev.ringo.model.UpdateResult.UnknownUpdate;
import dev.ringo.model.UpdateResult.Updated;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.Conflict;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.TableEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tables whose nodes crash, return and join. Each test has its own cluster, and mostly waits. */
@Tag("system")
@Order(2)
@Execution(ExecutionMode.CONCURRENT)
final class TablesThroughFailuresTest {

  private static final DomainName NAME = DomainName.of("map");
  private static final Map<String, Object> SETTINGS =
      Map.of("ringo.table.compaction-threshold", "4 KiB", "ringo.replication.replace-after", "1 s");

  private static final String LONG = " and more".repeat(111);

  private static final byte[] EXPIRING = bytes("expiring");

  @TempDir private Path root;

  private static Table<byte[], byte[]> create(LocalCluster cluster, TableOptions options)
      throws Exception {
    assertThat(await(cluster.client(0).table(NAME).create(options)))
        .isInstanceOf(TableCreated.class);
    return cluster.table(0, NAME);
  }

  private static TableOptions partitions(int number) {
    return TableOptions.within(AWAIT_TIMEOUT).withPartitions(number);
  }

  private static void overwrite(Table<byte[], byte[]> table, int rounds, int keys, String rest)
      throws Exception {
    for (int round = 0; round < rounds; round++) {
      List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>();
      for (int key = 0; key < keys; key++) {
        entries.add(Map.entry(bytes("k" + key), bytes("value " + round + " of " + key + rest)));
      }
      assertThat(await(table.putAll(entries))).allMatch(Written.class::isInstance);
    }
  }

  /** Sets the key {@link #EXPIRING}, and returns its deadline. */
  private static Instant putExpiring(Table<byte[], byte[]> table, Duration ttl) throws Exception {
    await(table.put(EXPIRING, bytes("v"), ttl)).orThrow();
    return deadlineIn(table);
  }

  private static Instant deadlineIn(Table<byte[], byte[]> table) throws Exception {
    return await(table.fetch(EXPIRING)).orThrow().orElseThrow().deadline().orElseThrow();
  }

  private static String valueOf(FetchResult<byte[]> fetched) {
    return fetched instanceof Present<byte[]> present
        ? new String(present.value(), StandardCharsets.UTF_8)
        : fetched.toString();
  }

  private static ChunkId idOf(LocalCluster cluster, int partition) {
    Catalog catalog = Services.of(cluster.system(0)).member().catalog();
    CatalogEntry table =
        Awaitility.await("the member to know of the table")
            .atMost(AWAIT_TIMEOUT)
            .until(() -> catalog.find(NAME), Optional::isPresent)
            .orElseThrow();
    return table.firstChunk().at(partition).id();
  }

  private static PublishedReplica copy(LocalCluster cluster, int member, int partition) {
    return Services.of(cluster.system(member))
        .local()
        .replicaOf(idOf(cluster, partition))
        .orElseThrow();
  }

  @Test
  void updatesAddUpThoughTheOwnerCrashes() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(4, 1, SETTINGS)) {
      create(cluster, partitions(1));
      int owner = ownerOf(cluster, 0);
      List<Table<byte[], byte[]>> tables = new ArrayList<>();
      for (int i = 0; i < cluster.size(); i++) {
        if (i != owner) {
          tables.add(cluster.table(i, NAME));
        }
      }
      List<CompletionStage<UpdateResult<byte[]>>> updates = new ArrayList<>();
      for (int i = 0; i < 400; i++) {
        updates.add(
            tables.get(i % tables.size()).update(bytes("sum"), bytes("0"), TablesTest::plusOne));
        if (i == 200) {
          await(updates.get(120));
          cluster.crash(owner);
        }
      }
      int done = 0;
      int unknown = 0;
      for (CompletionStage<UpdateResult<byte[]>> update : updates) {
        UpdateResult<byte[]> result = await(update);
        done += result instanceof Updated ? 1 : 0;
        unknown += result instanceof UnknownUpdate ? 1 : 0;
      }
      assertThat(done).isGreaterThan(300);
      assertThat(done + unknown).isEqualTo(400);
      Table<byte[], byte[]> left = tables.get(0);
      int sum = Integer.parseInt(valueOf(await(left.fetch(bytes("sum")))));
      assertThat(sum).isBetween(done, done + unknown);
    }
  }

  @Test
  void incrementsCountOnceAndDeadlinesHoldThoughTheOwnerCrashes() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 1, SETTINGS)) {
      create(cluster, partitions(1));
      Table<byte[], byte[]> table = cluster.table(3, NAME);
      Duration brief = Duration.ofSeconds(3);
      List<Map.Entry<byte[], byte[]>> many =
          IntStream.range(0, 3000).mapToObj(i -> Map.entry(bytes("k" + i), bytes("v"))).toList();
      await(table.put(bytes("long"), bytes("v"), Duration.ofHours(1))).orThrow();
      FetchResult<byte[]> before = await(table.fetch(bytes("long")));
      assertThat(await(table.withTimeToLive(new TimeToLive.For(brief)).putAll(many)))
          .allMatch(Written.class::isInstance);

      int owner = ownerOf(cluster, 0);
      List<CompletionStage<UpdateResult<Long>>> increments = new ArrayList<>();
      for (int i = 0; i < 2000; i++) {
        increments.add(table.increment(bytes("sum"), 1));
      }
      cluster.crash(owner);
      Set<Long> sums = new HashSet<>();
      for (CompletionStage<UpdateResult<Long>> increment : increments) {
        if (await(increment) instanceof Updated<Long> updated) {
          assertThat(sums.add(updated.value())).isTrue();
        } else {
          assertThat(((FailedResult) await(increment)).failure().message()).contains("was counted");
        }
      }

      assertThat(valueOf(await(table.fetch(bytes("sum"))))).isEqualTo("2000");
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(table.size()).orThrow().keys() == 2);
      assertThat(await(table.fetch(bytes("long")))).usingRecursiveComparison().isEqualTo(before);
    }
  }

  @Test
  @Tag("nightly")
  void conditionsHoldAfterATakeoverThatScansNothing() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 1, SETTINGS)) {
      create(cluster, partitions(1));
      Table<byte[], byte[]> table = cluster.table(3, NAME);
      byte[] key = bytes("k");
      long first = ((Written) await(table.put(key, bytes("1")))).version();
      await(table.put(bytes("gone"), bytes("1")));
      await(table.delete(bytes("gone")));
      int owner = ownerOf(cluster, 0);
      cluster.awaitPlaced(idOf(cluster, 0));
      // An owner that scanned for deadlines would never serve.
      for (int node = 0; node < 3; node++) {
        cluster.suspend(node, ReplicaReader.NAME + "/scans");
      }
      cluster.crash(owner);
      // The outcome of a write that was sent twice may be unknown.
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(table.putIfAbsent(key, bytes("2"))).equals(new Conflict(first)));
      assertThat(await(table.compareAndSet(key, first, bytes("3")))).isInstanceOf(Written.class);
      assertThat(await(table.compareAndSet(key, first, bytes("4")))).isInstanceOf(Conflict.class);
      assertThat(await(table.putIfAbsent(bytes("gone"), bytes("2")))).isInstanceOf(Written.class);
      assertThat(valueOf(await(table.fetch(key)))).isEqualTo("3");
    }
  }

  @Test
  void aNewReplicaCatchesUpFromACompactedLog() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(2, 0, SETTINGS)) {
      Table<byte[], byte[]> table = create(cluster, partitions(2).onAllNodes());
      Instant deadline = putExpiring(table, Duration.ofHours(1));
      overwrite(table, 60, 30, "");
      for (int key = 20; key < 30; key++) {
        await(table.delete(bytes("k" + key)));
      }
      overwrite(table, 20, 10, "");
      int late = cluster.join();
      NodeId node = Services.of(cluster.system(late)).member().view().self().orElseThrow().id();
      for (int partition = 0; partition < 2; partition++) {
        int number = partition;
        Awaitility.await()
            .atMost(AWAIT_TIMEOUT)
            .until(
                () ->
                    Services.of(cluster.system(late))
                        .local()
                        .replicaOf(idOf(cluster, number))
                        .filter(it -> it.canServeWithoutOwner(cluster.states(late)))
                        .isPresent());
        PublishedReplica filled = copy(cluster, late, partition);
        PublishedReplica old = copy(cluster, 0, partition);
        assertThat(filled.replica().node()).isEqualTo(node);
        assertThat(old.table().compactedTo()).isPositive();
        assertThat(filled.entries().entries()).isEqualTo(old.entries().entries());
        assertThat(filled.entries().entryBytes()).isEqualTo(old.entries().entryBytes());
      }
      GetOptions any = GetOptions.within(AWAIT_TIMEOUT).withRead(GetOptions.Read.ANY);
      Table<byte[], byte[]> there = cluster.table(late, NAME).withGets(any);
      assertThat(deadlineIn(there)).isEqualTo(deadline);
      assertThat(
              IntStream.range(0, 2)
                  .mapToLong(it -> copy(cluster, late, it).table().map().deadlines())
                  .sum())
          .isOne();
      for (int key = 0; key < 30; key++) {
        FetchResult<byte[]> found = await(there.fetch(bytes("k" + key)));
        if (key < 10) {
          assertThat(valueOf(found)).isEqualTo("value 19 of " + key);
        } else if (key < 20) {
          assertThat(valueOf(found)).isEqualTo("value 59 of " + key);
        } else {
          assertThat(found).isInstanceOf(Absent.class);
        }
      }
    }
  }

  @Test
  @Tag("nightly")
  void replicasAgreeAndAWatcherMissesNothingThoughNodesCrashAndJoinWhileKeysAreSetAndDeleted()
      throws Exception {
    try (LocalCluster cluster = LocalCluster.start(4, 1, SETTINGS)) {
      create(cluster, partitions(2));
      TableCache cache = new TableCache();
      CompletionStage<?> watch =
          cluster
              .client(4)
              .table(NAME, Codec.utf8(), Codec.utf8())
              .withGets(GetOptions.within(AWAIT_TIMEOUT))
              .watch(TableCursor.START)
              .runForeach(cache::take, cluster.system(4));
      Random random = new Random(7);
      Map<String, String> expected = new HashMap<>();
      for (int round = 0; round < 3; round++) {

        awaitThreeEqualReplicas(cluster);
        cluster.awaitVoters();
        setAndDelete(cluster.table(0, NAME), random, expected);
        cluster.crash(ownerOf(cluster, round % 2));
        setAndDelete(cluster.table(0, NAME), random, expected);
        cluster.join();
      }
      setAndDelete(cluster.table(0, NAME), random, expected);
      Table<byte[], byte[]> table = cluster.table(0, NAME);
      for (int key = 0; key < KEYS; key++) {
        FetchResult<byte[]> found = await(table.fetch(bytes("k" + key)));
        String value = found instanceof Absent ? null : valueOf(found);
        assertThat(value).as("k" + key).isEqualTo(expected.get("k" + key));
      }
      awaitThreeEqualReplicas(cluster);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .failFast(() -> assertThat(watch.toCompletableFuture()).isNotDone())
          .untilAsserted(() -> assertThat(cache.values()).isEqualTo(expected));
      assertThat(watch.toCompletableFuture()).isNotDone();
    }
  }

  private static final int KEYS = 40;

  private static void awaitThreeEqualReplicas(LocalCluster cluster) {
    for (ChunkId chunk : List.of(idOf(cluster, 0), idOf(cluster, 1))) {
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> statesOf(cluster, chunk).size() == 1);
    }
  }

  /** Returns the member with a partition's owner. A read wakes an owner that is moving. */
  private static int ownerOf(LocalCluster cluster, int partition) {
    return Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .pollDelay(Duration.ZERO)
        .ignoreException(AssertionError.class)
        .until(
            () -> {
              await(cluster.table(0, NAME).entries().runWith(Sink.ignore(), cluster.system(0)));
              return cluster.ownerOf(idOf(cluster, partition));
            },
            member -> true);
  }

  /** Changes each key once in each round, so that its last value is certain. */
  private static void setAndDelete(
      Table<byte[], byte[]> table, Random random, Map<String, String> expected) throws Exception {
    for (int round = 0; round < 25; round++) {
      List<CompletionStage<WriteResult>> writes = new ArrayList<>();
      for (int key = 0; key < KEYS; key++) {
        boolean isDelete = random.nextInt(3) == 0;
        String value = "v" + random.nextInt();
        byte[] name = bytes("k" + key);
        writes.add(isDelete ? table.delete(name) : table.put(name, bytes(value)));
        expected.compute("k" + key, (same, before) -> isDelete ? null : value);
      }
      for (CompletionStage<WriteResult> write : writes) {
        assertThat(await(write)).isInstanceOf(Written.class);
      }
    }
  }

  /** Returns the different contents of the in-sync replicas: one if they agree. */
  private static Set<Map<String, Long>> statesOf(LocalCluster cluster, ChunkId chunk) {
    Set<Map<String, Long>> states = new HashSet<>();
    int replicas = 0;
    for (int i = 0; i < cluster.size(); i++) {
      Optional<PublishedReplica> replica = Services.of(cluster.system(i)).local().replicaOf(chunk);
      if (replica.filter(it -> it.canServeWithoutOwner(cluster.states(0))).isPresent()) {
        Map<String, Long> state = new HashMap<>();
        replica
            .get()
            .table()
            .forEachAt(
                Long.MAX_VALUE,
                (key, entry) -> {
                  if (!entry.isTombstone()) {
                    state.put(new String(key, StandardCharsets.UTF_8), entry.version());
                  }
                });
        states.add(state);
        replicas++;
      }
    }
    return replicas == 3 ? states : Set.of();
  }

  @Test
  void dataSurvivesARestartAndFilesAreCompacted() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, SETTINGS)) {
      List<NodeDirectory> directories = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        directories.add(NodeDirectory.create(root, NodeId.random()));
        cluster.join(directories.get(i));
      }
      Table<byte[], byte[]> table = create(cluster, partitions(2));
      Instant deadline = putExpiring(table, Duration.ofHours(1));
      overwrite(table, 300, 20, LONG);
      await(table.delete(bytes("k0")));
      // There were 300 rounds of 20 entries with more than 1,000 bytes.
      for (NodeDirectory directory : directories) {
        whileFilesChange().until(() -> bytesOfTables(directory) < 3_000_000);
      }
      for (NodeDirectory directory : directories) {
        cluster.crash(cluster.indexOf(directory.node()));
        cluster.awaitRemovals();
        cluster.join(directory);
      }
      assertThat(await(table.fetch(bytes("k0")))).isInstanceOf(Absent.class);
      for (int key = 1; key < 20; key++) {
        assertThat(valueOf(await(table.fetch(bytes("k" + key)))))
            .isEqualTo("value 299 of " + key + LONG);
      }
      assertThat(deadlineIn(table)).isEqualTo(deadline);
      assertThat(await(table.put(bytes("k0"), bytes("new")))).isInstanceOf(Written.class);
    }
  }

  @Test
  void keysThatWereDueDuringARestartAreNotReadAndExpireUnasked() throws Exception {
    NodeDirectory directory = NodeDirectory.create(root, NodeId.random());
    DomainName unasked = DomainName.of("unasked");
    Instant deadline;
    try (LocalCluster cluster = LocalCluster.start(0, 0, SETTINGS)) {
      cluster.join(directory);
      Table<byte[], byte[]> table = create(cluster, partitions(1));
      await(cluster.client(0).table(unasked).create(partitions(1))).orThrow();
      putExpiring(cluster.table(0, unasked), Duration.ofHours(1));
      putExpiring(table, Duration.ofHours(1));
      overwrite(table, 10, 20, LONG);
      whileFilesChange().until(() -> !snapshotsIn(directory).isEmpty());
      // The deadlines are brought closer only now, so that they pass while the node is down.
      Duration brief = Duration.ofSeconds(2);
      await(cluster.table(0, unasked).extend(EXPIRING, brief)).orThrow();
      await(table.extend(EXPIRING, brief)).orThrow();
      deadline = Instant.now().plus(brief);
    }
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> Instant.now().isAfter(deadline));

    try (LocalCluster cluster = LocalCluster.start(0, 0, SETTINGS)) {
      cluster.join(directory);
      // An owner waits only briefly for the clock, which a busy machine may check late.
      Awaitility.await("a trusted clock")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> Services.of(cluster.system(0)).member().clock().earliest().isPresent());

      assertThat(await(cluster.table(0, NAME).fetch(EXPIRING))).isInstanceOf(Absent.class);
      assertThat(await(cluster.table(0, NAME).size()).orThrow().keys()).isEqualTo(20);
      Awaitility.await("the expiry in a table that gets no request")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  Services.of(cluster.system(0))
                      .local()
                      .replicaOf(ChunkId.of(0, unasked))
                      .flatMap(it -> it.table().get(EXPIRING, it.table().last()))
                      .filter(TableEntry::isTombstone)
                      .isPresent());
    }
  }

  @Test
  @Tag("nightly")
  void anUnreadableReplicaIsQuarantinedAndRebuilt() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, SETTINGS)) {
      List<NodeDirectory> directories = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        directories.add(NodeDirectory.create(root, NodeId.random()));
        cluster.join(directories.get(i));
      }
      Table<byte[], byte[]> table = create(cluster, partitions(1));
      overwrite(table, 30, 20, LONG);
      NodeDirectory damaged = directories.get(1);
      whileFilesChange().until(() -> !snapshotsIn(damaged).isEmpty());
      cluster.crash(cluster.indexOf(damaged.node()));
      for (Path snapshot : snapshotsIn(damaged)) {
        byte[] bytes = Files.readAllBytes(snapshot);
        bytes[bytes.length / 2] ^= 1;
        bytes[bytes.length / 2 + 1] ^= 1;
        Files.write(snapshot, bytes);
      }
      int back = cluster.join(damaged);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  Services.of(cluster.system(back))
                      .local()
                      .replicaOf(ChunkId.of(0, NAME))
                      .filter(it -> it.canServeWithoutOwner(cluster.states(back)))
                      .filter(replica -> replica.entries().entries() == 20)
                      .isPresent());
      try (Stream<Path> quarantined = Files.list(damaged.path())) {
        assertThat(quarantined)
            .anyMatch(file -> file.getFileName().toString().startsWith("damaged."));
      }
    }
  }

  private static ConditionFactory whileFilesChange() {
    return Awaitility.await().atMost(AWAIT_TIMEOUT).ignoreException(UncheckedIOException.class);
  }

  private static List<Path> snapshotsIn(NodeDirectory directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory.path())) {
      return files
          .filter(file -> file.getParent().getFileName().toString().startsWith("rtable-"))
          .filter(file -> file.getFileName().toString().matches("snapshot-[0-9-]+"))
          .toList();
    }
  }

  private static long bytesOfTables(NodeDirectory directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory.path())) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> file.getParent().getFileName().toString().startsWith("rtable-"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }
}
