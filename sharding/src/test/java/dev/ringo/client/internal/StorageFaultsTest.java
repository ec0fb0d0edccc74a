package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import dev.ringo.client.Table;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.format.file.Disk;
import dev.ringo.metadata.host.LogFiles;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateTableResult;
import dev.ringo.model.FetchResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.TableOptions;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.WriteResult;
import dev.ringo.replica.ReplicaOnDisk;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A domain and a table on three disks, which lose data. Each test has its own cluster. */
@Tag("system")
@Execution(ExecutionMode.CONCURRENT)
final class StorageFaultsTest {

  private static final DomainName DOMAIN = DomainName.of("events");
  private static final DomainName TABLE = DomainName.of("map");
  private static final Map<String, Object> SETTINGS =
      Map.of("ringo.table.compaction-threshold", "4 KiB", "ringo.replication.replace-after", "1 h");

  @TempDir private Path root;

  private final List<NodeDirectory> nodes = new ArrayList<>();
  private LocalCluster cluster;
  private Table<byte[], byte[]> table;

  @BeforeEach
  void create() throws Exception {
    cluster = LocalCluster.start(0, 1, SETTINGS);
    for (int i = 0; i < 3; i++) {
      nodes.add(NodeDirectory.create(root, NodeId.random()));
      start(i);
    }
    cluster.create(DOMAIN.toString(), CreateOptions.within(AWAIT_TIMEOUT));
    table = cluster.table(0, TABLE);
    assertThat(await(table.create(TableOptions.within(AWAIT_TIMEOUT).withPartitions(1))))
        .isInstanceOf(CreateTableResult.TableCreated.class);
    put(1, 2);
    awaitEverywhere(DOMAIN, 2);
    awaitEverywhere(TABLE, 2);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void filesThatLostTheirTailsDoNotOutvoteIntactOnes() throws Exception {
    Path old = acknowledgeOnTwoNodesAndStop();
    for (DomainName name : List.of(DOMAIN, TABLE)) {
      Path data = dataOf(nodes.get(0).path(), name);
      Files.write(
          data, Arrays.copyOf(Files.readAllBytes(data), (int) Files.size(dataOf(old, name))));
    }
    Files.delete(dataOf(nodes.get(0).path(), DOMAIN).resolveSibling("heads"));
    // A busy node has overwritten these records.
    Files.delete(nodes.get(0).path().resolve("commit-0"));
    Files.delete(nodes.get(0).path().resolve("commit-1"));
    start(0);
    start(2);

    GetOptions briefly = GetOptions.within(Duration.ofSeconds(2));
    assertThat(await(table.withGets(briefly).fetch(bytes("k6"))))
        .isInstanceOf(FetchResult.NotFetched.class);
    assertThat(replica(0, DOMAIN)).isEmpty();
    start(1);

    awaitEverywhere(DOMAIN, 6);
    awaitEverywhere(TABLE, 6);
    assertThat(quarantined(0)).isEqualTo(2);
  }

  @Test
  @Tag("nightly")
  void aDetectedRollbackWaitsForTheIntactReplica() throws Exception {
    Path old = acknowledgeOnTwoNodesAndStop();
    // Otherwise the node loses its vote, and two of three are a minority anyway.
    keep("votes", old);
    rollBack(old);
    start(0);
    start(2);
    GetOptions briefly = GetOptions.within(Duration.ofSeconds(4));
    var fetch = table.withGets(briefly).fetch(bytes("k6"));
    assertThat(await(cluster.client(0).get(DOMAIN, bytes("k6"), briefly)))
        .isInstanceOf(ValuesResult.Failed.class);
    assertThat(await(fetch)).isInstanceOf(FetchResult.NotFetched.class);

    start(1);
    awaitEverywhere(DOMAIN, 6);
    awaitEverywhere(TABLE, 6);
    assertThat(await(cluster.client(0).health(AWAIT_TIMEOUT)).summary())
        .contains("rolled-back directory: ringo-" + nodes.get(0).node());
  }

  @Test
  void entriesThatAnUndetectedRollbackHasLostAreQuarantined() throws Exception {
    cluster.crash(cluster.indexOf(nodes.get(2).node()));
    put(3, 3);
    cluster.awaitRemovals();
    cluster.awaitCheckpoint(nodes.get(0).node());
    // The snapshot is newer than all that the metadata log knows of the node.
    Path old = snapshotOfFirstNode();
    put(4, 6);
    cluster.crash(1, 1);
    for (String kept : List.of(LogFiles.DIRECTORY, "checkpoint")) {
      Files.move(old.resolve(kept), root.resolve(kept));
      Files.move(nodes.get(0).path().resolve(kept), old.resolve(kept));
    }
    rollBack(old);
    start(0);
    start(2);
    awaitLeaderAtClient();
    Awaitility.await("the client to know both nodes")
        .atMost(AWAIT_TIMEOUT)
        .until(
            Services.of(cluster.system(0)).member().view()::membership,
            it -> it.ring().nodes().containsAll(List.of(nodes.get(0).node(), nodes.get(2).node())));
    put(7, 7);
    start(1);

    awaitEverywhere(DOMAIN, 4);
    awaitEverywhere(TABLE, 4);
    assertThat(quarantined(1)).isEqualTo(2);
    try (DirectoryStream<Path> found = Files.newDirectoryStream(nodes.get(1).path(), "damaged.*")) {
      for (Path replica : found) {
        assertThat(textOf(replica.resolve("data"))).contains("value 4", "value 6");
      }
    }
  }

  @Test
  void twoUnreadableReplicasAreRebuiltFromTheThird() throws Exception {
    for (int node = 0; node < 2; node++) {
      ReplicaOnDisk.deleteHeads(system(node), ChunkId.of(0, DOMAIN));
      for (DomainName name : List.of(DOMAIN, TABLE)) {
        ReplicaOnDisk.zero(dataOf(nodes.get(node).path(), name), 0, 4096);
        Services.of(system(node))
            .member()
            .rpc()
            .tell(
                nodes.get(node).node(),
                ReplicaHost.NAME,
                new ReplicaHost.Reload(ChunkId.of(0, name)));
      }
    }
    Awaitility.await("the quarantines")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> quarantined(0) == 2 && quarantined(1) == 2);
    awaitEverywhere(DOMAIN, 2);
    awaitEverywhere(TABLE, 2);
    put(3, 3);
  }

  @Test
  void aDeletedKeyDoesNotReturnFromAnOldDirectory() throws Exception {
    Path old = copyOfFirstNode();
    assertThat(await(table.delete(bytes("k1")))).isInstanceOf(WriteResult.Written.class);
    for (int node = 1; node < 3; node++) {
      while (replica(node, TABLE).orElseThrow().table().horizon() == 0) {
        assertThat(await(table.put(bytes("k2"), new byte[2_000])))
            .isInstanceOf(WriteResult.Written.class);
      }
    }
    cluster.crash(1, 2);
    rollBack(old);
    IntStream.of(1, 2, 0).forEach(this::start);
    awaitLeaderAtClient();

    assertThat(await(table.fetch(bytes("k1")))).isInstanceOf(FetchResult.Absent.class);
    awaitEverywhere(TABLE, 1);
  }

  @Test
  void aLeavingNodeKeepsItsReplicaUntilAnotherOneIsIntact() throws Exception {
    for (int node = 1; node < 3; node++) {
      Path data = dataOf(nodes.get(node).path(), DOMAIN);
      int offset = textOf(data).indexOf("value 1");
      ReplicaOnDisk.zero(data, offset, offset + 5);
    }

    Services.of(system(0)).member().announcements().leave();

    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> replica(0, DOMAIN).isEmpty());
    assertThat(
            textOf(dataOf(nodes.get(1).path(), DOMAIN))
                + textOf(dataOf(nodes.get(2).path(), DOMAIN)))
        .contains("value 1");
  }

  /** Puts four values while the last node is down. Returns the first node's state before that. */
  private Path acknowledgeOnTwoNodesAndStop() throws Exception {
    Path old = copyOfFirstNode();
    cluster.crash(cluster.indexOf(nodes.get(2).node()));
    put(3, 6);
    cluster.crash(1, 1);

    return old;
  }

  private Path snapshotOfFirstNode() throws IOException {
    Path from = nodes.get(0).path();
    Path copy = root.resolve("copy");
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(it -> !it.toString().endsWith(Disk.TEMP_SUFFIX)).toList()) {
        Files.copy(file, copy.resolve(from.relativize(file)));
      }
    }
    return copy;
  }

  private Path copyOfFirstNode() throws IOException {
    cluster.crash(cluster.indexOf(nodes.get(0).node()));
    Path copy = snapshotOfFirstNode();
    start(0);
    Awaitility.await("a checkpoint of this start")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                Services.of(system(2))
                    .member()
                    .view()
                    .image()
                    .find(nodes.get(0).node())
                    .orElseThrow(),
            it -> it.history().checkpoint() >= it.offset());
    return copy;
  }

  /** Exempts a file of the first node's metadata log from a rollback. */
  private void keep(String name, Path copy) throws IOException {
    Path file = Path.of(LogFiles.DIRECTORY, name);
    Files.write(copy.resolve(file), Files.readAllBytes(nodes.get(0).path().resolve(file)));
  }

  private void rollBack(Path copy) throws IOException {
    Files.move(nodes.get(0).path(), root.resolve("lost"));
    Files.move(copy, nodes.get(0).path());
  }

  private void awaitLeaderAtClient() {
    Awaitility.await("the client to find the new leader")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> await(Services.of(cluster.system(0)).member().log().sync(AWAIT_TIMEOUT)));
  }

  private void start(int node) {
    cluster.join(nodes.get(node));
  }

  private void put(int first, int last) throws Exception {
    for (int i = first; i <= last; i++) {
      byte[] key = bytes("k" + i);
      byte[] value = bytes("value " + i);
      assertThat(await(cluster.client(0).put(DOMAIN, key, value, PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(PutResult.Stored.class);
      assertThat(await(table.put(key, value))).isInstanceOf(WriteResult.Written.class);
    }
  }

  private void awaitEverywhere(DomainName name, long entries) {
    Awaitility.await(name + " on all nodes")
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(
                        Stream.of(0, 1, 2)
                            .flatMap(node -> replica(node, name).stream())
                            .filter(
                                it ->
                                    it.canServeWithoutOwner(
                                        Services.of(cluster.system(0)).member().catalog().states()))
                            .map(replica -> replica.entries().entries()))
                    .containsExactly(entries, entries, entries));
  }

  private ActorSystem<Void> system(int node) {
    return cluster.system(cluster.indexOf(nodes.get(node).node()));
  }

  private Optional<PublishedReplica> replica(int node, DomainName name) {
    return Services.of(system(node)).local().replicaOf(ChunkId.of(0, name));
  }

  private long quarantined(int node) {
    return Services.of(system(node)).local().health().report(List.of()).quarantined();
  }

  private static Path dataOf(Path node, DomainName name) {
    String prefix = name.equals(TABLE) ? ChunkId.TABLE_PREFIX : ChunkId.DIRECTORY_PREFIX;
    return node.resolve(prefix + ChunkId.of(0, name)).resolve("data");
  }

  private static String textOf(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }
}
