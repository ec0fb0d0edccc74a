package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.EventReader;
import dev.ringo.forms.StoredBytes;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.FetchResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.SizeResult;
import dev.ringo.model.TableOptions;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.WriteResult;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.ReplicaOnDisk;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import dev.ringo.storage.blob.BlobFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chunks that have no in-sync replica left. */
@Tag("system")
final class OfflineChunksTest {
  @TempDir private Path root;
  private final LocalCluster cluster =
      LocalCluster.start(0, 1, Map.of("ringo.domain.passivate-after", "2 s"));
  private final List<NodeDirectory> nodes = new ArrayList<>();

  /** Two of five nodes are lost, after the third replica has missed a put. */
  @Test
  void anOutOfSyncSurvivorWaitsForANodeOrAnOperator() throws Exception {
    try (cluster) {
      for (int i = 0; i < 5; i++) {
        nodes.add(NodeDirectory.create(root, NodeId.random()));
        cluster.join(nodes.get(i));
      }
      DomainName awaited = createOnLastThreeNodes("awaited");
      DomainName accepted = createOnLastThreeNodes("accepted");
      DomainName unreadable = createOnLastThreeNodes("unreadable");
      DomainName idle = createOnLastThreeNodes("idle");
      List<String> lost =
          Stream.of(4, 5)
              .map(
                  i ->
                      Services.of(cluster.system(i))
                          .member()
                          .view()
                          .self()
                          .orElseThrow()
                          .toString())
              .sorted()
              .toList();
      awaitHealth(it -> it.metadata().votersUp() == 5);
      Awaitility.await("no owners")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  IntStream.rangeClosed(1, 5)
                      .allMatch(
                          i -> Services.of(cluster.system(i)).local().owned().chunks().isEmpty()));

      cluster.crash(3);
      put(awaited, "missed");
      put(accepted, "missed");
      put(unreadable, "missed");
      cluster.crash(3, 1);
      cluster.join(nodes.get(2));

      ClusterHealth health =
          awaitHealth(
              it -> it.nodes() == 3 && it.unavailable() == 3 && it.missingNodes().size() == 2);
      assertThat(health.state()).isEqualTo(ClusterHealth.State.SOME_UNAVAILABLE);
      assertThat(health.outage().domains()).containsExactly(accepted, awaited, unreadable);
      assertThat(health.outage().awaitedNodes()).isEqualTo(lost);
      assertThat(health.rebuild().delay()).isBetween(Duration.ofMinutes(1), Duration.ofMinutes(5));
      // The client may not have reached the new leader of the metadata log yet.
      assertThat(
              Awaitility.await()
                  .atMost(AWAIT_TIMEOUT)
                  .ignoreExceptions()
                  .until(
                      () -> await(cluster.client(0).acceptLoss(idle, AWAIT_TIMEOUT)), any -> true))
          .isZero();
      // The lone replica of the idle domain is copied twice, long before replace-after.
      awaitHealth(it -> it.incomplete() == 3);

      assertThat(await(cluster.client(0).acceptLoss(accepted, AWAIT_TIMEOUT))).isOne();
      awaitHealth(it -> it.incomplete() == 2);
      assertThat(values(accepted, "first")).hasSize(1);
      assertThat(values(accepted, "missed")).isEmpty();
      put(accepted, "later");
      assertThat(
              await(
                  cluster
                      .client(0)
                      .get(awaited, bytes("missed"), GetOptions.within(Duration.ofSeconds(2)))))
          .isInstanceOf(ValuesResult.Failed.class);

      Path damaged = ChunkFile.of(nodes.get(3).path(), unreadable, 0).resolve("data");
      ReplicaOnDisk.zero(damaged, 0, 16);
      Files.delete(damaged.resolveSibling("heads"));
      ActorSystem<?> returned = cluster.system(cluster.join(nodes.get(3)));
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .ignoreExceptions()
          .until(
              () ->
                  Services.of(returned).local().health().cannotRecover(ChunkId.of(0, unreadable))
                      && await(cluster.client(0).acceptLoss(unreadable, AWAIT_TIMEOUT)) == 1);
      awaitHealth(it -> it.unavailable() == 0);
      assertThat(values(unreadable, "first")).hasSize(1);
      Awaitility.await("the quarantine")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  !Services.of(returned).local().health().cannotRecover(ChunkId.of(0, unreadable)));
      assertThat(values(awaited, "missed")).hasSize(1);
      assertThat(values(accepted, "missed")).isEmpty();
    }
  }

  @Test
  void theOnlyReplicaContinuesFromItsTruncatedFileOnceTheLossIsAccepted() throws Exception {
    try (cluster) {
      NodeDirectory node = NodeDirectory.create(root, NodeId.random());
      cluster.join(node);
      DomainName domain =
          cluster.create("events", CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1));
      DomainName name = DomainName.of("map");
      Table<byte[], byte[]> table = cluster.table(0, name);
      await(table.create(TableOptions.within(AWAIT_TIMEOUT).withPartitions(1).withReplicas(1)));
      long lostVersion = 0;
      for (String key : List.of("first", "second", "third")) {
        put(domain, key);
        lostVersion = ((WriteResult.Written) await(table.put(bytes(key), bytes("v")))).version();
      }
      Path chunk = ChunkFile.of(node.path(), domain, 0);
      restartTruncated(
          node, "third", chunk, node.path().resolve(ChunkId.TABLE_PREFIX + ChunkId.of(0, name)));

      assertThat(await(cluster.client(1).acceptLoss(domain, AWAIT_TIMEOUT))).isOne();
      assertThat(await(cluster.client(1).acceptLoss(name, AWAIT_TIMEOUT))).isOne();
      awaitHealth(it -> it.state() == ClusterHealth.State.OK);
      assertThat(values(domain, "second")).hasSize(1);
      assertThat(values(domain, "third")).isEmpty();
      assertThat(await(table.fetch(bytes("third")))).isInstanceOf(FetchResult.Absent.class);
      assertThat(((WriteResult.Written) await(table.put(bytes("later"), bytes("v")))).version())
          .isGreaterThan(lostVersion + (1 << 29));
      put(domain, "later");

      // That put has sealed the chunk, which now loses its seal.
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> Files.exists(chunk.resolve("index")));
      restartTruncated(node, "second", chunk);
      assertThat(await(cluster.client(1).acceptLoss(domain, AWAIT_TIMEOUT))).isOne();
      awaitHealth(it -> it.state() == ClusterHealth.State.OK);
      assertThat(values(domain, "first")).hasSize(1);
      assertThat(values(domain, "second")).isEmpty();
      assertThat(values(domain, "later")).hasSize(1);

      // An older copy of the file has a value that was erased since.
      Path data = chunk.resolve("data");
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> Files.exists(chunk.resolve("index")));
      byte[] older = Files.readAllBytes(data);
      await(cluster.client(1).erase(domain, bytes("first"), AWAIT_TIMEOUT));
      Files.write(data, older, StandardOpenOption.WRITE);
      restartTruncated(node, "closed", chunk);
      assertThat(await(cluster.client(1).acceptLoss(domain, AWAIT_TIMEOUT))).isOne();
      // The new id in the first frame accepts the file. No crash after that may leave the value.
      String firstFrame =
          new String(older, 0, EventReader.firstFrame(1).length, StandardCharsets.ISO_8859_1);
      String accepted =
          Awaitility.await()
              .atMost(AWAIT_TIMEOUT)
              .pollInterval(Duration.ofMillis(1))
              .until(
                  () -> Files.readString(data, StandardCharsets.ISO_8859_1),
                  it -> !it.startsWith(firstFrame));
      assertThat(accepted).doesNotContain("first");

      assertErasedAfterACrash(node);
    }
  }

  /** Only a pass of the eraser finds the value, because the file ends in the middle of it. */
  private void assertErasedAfterACrash(NodeDirectory node) throws Exception {
    DomainName domain =
        cluster.create("older", CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1));
    PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
    await(cluster.client(1).put(domain, bytes("erased"), bytes("secret, cut off"), options));
    Path data = ChunkFile.of(node.path(), domain, 0).resolve("data");
    byte[] older = Files.readAllBytes(data);

    await(cluster.client(1).erase(domain, bytes("erased"), AWAIT_TIMEOUT));
    Files.write(data, older, StandardOpenOption.WRITE);
    restartTruncated(node, "cut off", data.getParent());

    LocalReplicaInventory local = Services.of(cluster.system(1)).local();
    // The lock keeps the eraser waiting.
    synchronized (local.rewriteLock()) {
      assertThat(await(cluster.client(1).acceptLoss(domain, AWAIT_TIMEOUT))).isOne();
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> local.replicaOf(ChunkId.of(0, domain)).isPresent());
      cluster.crash(1);
    }
    Path kept =
        filesIn(node.path(), "damaged." + ChunkId.of(0, domain) + "*").get(0).resolve("data");
    assertThat(offsetOf("secret", kept)).isPositive();
    cluster.join(node);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> !StoredBytes.recoverable(kept).contains("secret"));
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> filesIn(node.path(), "erasures-due*").isEmpty());
  }

  private static List<Path> filesIn(Path directory, String glob) throws Exception {
    List<Path> files = new ArrayList<>();
    try (var found = Files.newDirectoryStream(directory, glob)) {
      found.forEach(files::add);
    }
    return files;
  }

  @Test
  @Tag("nightly")
  void requestsToAnUnrecoverableChunkFailAtOnceUntilItsLossIsAccepted() throws Exception {
    try (cluster) {
      NodeDirectory node = NodeDirectory.create(root, NodeId.random());
      cluster.join(node);
      DomainName middle = cluster.create("middle", CreateOptions.within(AWAIT_TIMEOUT));
      DomainName start = cluster.create("start", CreateOptions.within(AWAIT_TIMEOUT));
      DomainName event = DomainName.of("event");
      DomainName snapshot = DomainName.of("snapshot");
      List<DomainName> domains = List.of(middle, start);
      List<DomainName> tables = List.of(event, snapshot);
      List<String> keys = List.of("rotten", "first", "second", "third");
      for (DomainName name : tables) {
        Table<byte[], byte[]> table = cluster.table(0, name);
        await(table.create(TableOptions.within(AWAIT_TIMEOUT).withPartitions(1)));
        while (snapshotsIn(partition(node, name)).isEmpty()) {
          await(table.put(bytes("large"), new byte[100_000]));
        }
        for (String key : keys) {
          await(table.put(bytes(key), bytes("v")));
        }
      }
      for (String key : keys) {
        put(middle, key);
        put(start, key);
      }
      cluster.crash(1);
      Path data = ChunkFile.of(node.path(), middle, 0).resolve("data");
      Path headless = ChunkFile.of(node.path(), start, 0).resolve("data");
      Path events = partition(node, event).resolve("data");
      ReplicaOnDisk.zero(data, offsetOf("rotten", data), offsetOf("rotten", data) + 4);
      ReplicaOnDisk.zero(data, offsetOf("second", data), offsetOf("third", data));
      ReplicaOnDisk.zero(headless, 0, offsetOf("second", headless));
      ReplicaOnDisk.zero(events, offsetOf("second", events), offsetOf("second", events) + 4);
      ReplicaOnDisk.zero(snapshotsIn(partition(node, snapshot)).get(0), 0, 4096);

      byte[] damaged = Files.readAllBytes(data);
      restartWithoutSecondCopies(node, 4);

      assertThat(awaitHealth(it -> true).advice().orElseThrow().command()).contains("accept-loss");
      RingoClient client = cluster.client(1);
      GetOptions options = GetOptions.within(AWAIT_TIMEOUT);
      for (DomainName domain : domains) {
        assertUnrecoverable(client.get(domain, bytes("first"), options));
        assertUnrecoverable(client.keys(domain, new byte[0], new byte[0], 9, options));
        for (int size : List.of(1, 300_000)) {
          assertUnrecoverable(
              client.put(
                  domain, bytes("refused"), new byte[size], PutOptions.within(AWAIT_TIMEOUT)));
        }
        assertThat(await(client.acceptLoss(domain, AWAIT_TIMEOUT))).isOne();
      }
      // After a crash, a file without events would be deleted.
      assertThat(
              Awaitility.await()
                  .atMost(AWAIT_TIMEOUT)
                  .pollInterval(Duration.ofMillis(1))
                  .until(() -> Files.readAllBytes(headless), it -> it[0] != 0))
          .hasSizeGreaterThan(EventReader.HEADER_BYTES);
      for (DomainName name : tables) {
        Table<byte[], byte[]> table = cluster.table(1, name);
        assertUnrecoverable(table.fetch(bytes("first")));
        assertUnrecoverable(table.put(bytes("refused"), bytes("v")));
        assertUnrecoverable(table.size());
        assertThat(await(client.acceptLoss(name, AWAIT_TIMEOUT))).isOne();
      }
      awaitHealth(it -> it.missing() + it.incomplete() == 0);
      put(middle, "later");
      put(start, "later");
      for (DomainName name : tables) {
        await(cluster.table(1, name).put(bytes("later"), bytes("v")));
      }
      cluster.crash(1);
      cluster.join(node);

      assertThat(values(middle, "first")).hasSize(1);
      assertThat(values(start, "first")).isEmpty();
      assertThat(values(start, "refused")).isEmpty();
      assertThat(values(start, "later")).hasSize(1);
      assertThat(await(cluster.table(1, event).size()))
          .as("large, rotten, first and later")
          .isEqualTo(new SizeResult.Size(4));
      assertThat(await(cluster.table(1, snapshot).size())).isEqualTo(new SizeResult.Size(1));
      try (var kept =
          Files.newDirectoryStream(node.path(), "damaged." + ChunkId.of(0, middle) + "*")) {
        assertThat(kept.iterator().next().resolve("data")).hasBinaryContent(damaged);
      }
    }
  }

  @Test
  @Tag("nightly")
  void aMissingFileCountsAsEmptyOnceItsLossIsAccepted() throws Exception {
    try (cluster) {
      NodeDirectory node = NodeDirectory.create(root, NodeId.random());
      cluster.join(node);
      DomainName file = cluster.create("file", CreateOptions.within(AWAIT_TIMEOUT));
      DomainName directory = cluster.create("directory", CreateOptions.within(AWAIT_TIMEOUT));
      DomainName map = DomainName.of("map");
      Table<byte[], byte[]> table = cluster.table(0, map);
      await(table.create(TableOptions.within(AWAIT_TIMEOUT).withPartitions(1)));
      while (snapshotsIn(partition(node, map)).isEmpty()) {
        await(table.put(bytes("large"), new byte[100_000]));
      }
      long lostVersion =
          ((WriteResult.Written) await(table.put(bytes("lost"), bytes("v")))).version();
      PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
      await(cluster.client(1).put(file, bytes("large"), new byte[300_000], options));
      put(directory, "lost");
      cluster.crash(1);
      Files.delete(ChunkFile.of(node.path(), file, 0).resolve("data"));
      Files.delete(partition(node, map).resolve("data"));
      Files.move(ChunkFile.of(node.path(), directory, 0), root.resolve("lost"));
      cluster.join(node);
      awaitHealth(it -> it.missing() == 3 && it.outage().awaited().isEmpty());

      RingoClient client = cluster.client(1);
      for (DomainName domain : List.of(file, directory)) {
        assertUnrecoverable(client.get(domain, bytes("lost"), GetOptions.within(AWAIT_TIMEOUT)));
        assertUnrecoverable(client.put(domain, bytes("refused"), bytes("v"), options));
      }
      assertUnrecoverable(cluster.table(1, map).fetch(bytes("lost")));
      Path obstacle = ChunkFile.of(node.path(), file, 0).resolve("info.new");
      Files.createDirectories(obstacle.resolve("not-empty"));
      for (DomainName name : List.of(file, directory, map)) {
        assertThat(await(client.acceptLoss(name, AWAIT_TIMEOUT))).isOne();
      }
      // The first attempt for the file fails, while the later ones succeed.
      awaitHealth(it -> it.missing() <= 1 && it.unavailable() <= 1);
      Files.move(obstacle, root.resolve("obstacle"));
      awaitHealth(it -> it.state() == ClusterHealth.State.OK);
      put(file, "later");
      put(directory, "later");
      assertThat(((WriteResult.Written) await(table.put(bytes("later"), bytes("v")))).version())
          .isGreaterThan(lostVersion);

      // That put has sealed the first chunk, which is lost again.
      Path sealed = ChunkFile.of(node.path(), directory, 0);
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> Files.exists(sealed.resolve("index")));
      cluster.crash(1);
      Files.delete(sealed.resolve("data"));
      Files.delete(sealed.resolve("heads"));
      cluster.join(node);
      awaitHealth(it -> it.missing() == 1 && it.outage().awaited().isEmpty());
      assertThat(await(cluster.client(1).acceptLoss(directory, AWAIT_TIMEOUT))).isOne();
      awaitHealth(it -> it.state() == ClusterHealth.State.OK);

      assertThat(BlobFiles.blobsIn(obstacle.getParent())).hasSize(1);
      assertThat(values(file, "large")).as("restored from the heads").hasSize(1);
      assertThat(values(directory, "lost")).isEmpty();
      assertThat(values(directory, "later")).hasSize(1);
      assertThat(await(table.size())).as("large and later").isEqualTo(new SizeResult.Size(2));
    }
  }

  private static void assertUnrecoverable(CompletionStage<?> request) throws Exception {
    assertThat(((FailedResult) await(request)).failure()).isEqualTo(Failure.UNRECOVERABLE);
  }

  private static Path partition(NodeDirectory node, DomainName table) {
    return node.path().resolve(ChunkId.TABLE_PREFIX + ChunkId.of(0, table));
  }

  private static List<Path> snapshotsIn(Path replica) throws Exception {
    try (Stream<Path> files = Files.list(replica)) {
      return files.filter(it -> it.getFileName().toString().matches("snapshot[-0-9]+")).toList();
    }
  }

  private static int offsetOf(String key, Path file) throws Exception {
    return Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(key);
  }

  /** Cuts replicas in the middle of a key's entry, and waits until their chunks are offline. */
  private void restartTruncated(NodeDirectory node, String key, Path... replicas) throws Exception {
    cluster.crash(1);
    for (Path replica : replicas) {
      String text = Files.readString(replica.resolve("data"), StandardCharsets.ISO_8859_1);
      Files.writeString(
          replica.resolve("data"),
          text.substring(0, text.indexOf(key)),
          StandardCharsets.ISO_8859_1);
    }
    restartWithoutSecondCopies(node, replicas.length);
  }

  private void restartWithoutSecondCopies(NodeDirectory node, int offline) throws Exception {
    // A busy node has overwritten these records.
    Files.delete(node.path().resolve("commit-0"));
    Files.delete(node.path().resolve("commit-1"));
    for (Path replica : ChunkFile.in(node.path())) {
      Files.deleteIfExists(replica.resolve("heads"));
    }
    cluster.join(node);
    awaitHealth(it -> it.unavailable() == offline);
  }

  private DomainName createOnLastThreeNodes(String prefix) throws Exception {
    List<NodeId> holders = nodes.subList(2, 5).stream().map(NodeDirectory::node).toList();
    Ring ring = Services.of(cluster.system(0)).member().view().membership().ring();
    String name =
        IntStream.range(0, 10_000)
            .mapToObj(i -> prefix + i)
            .filter(it -> holders.containsAll(ring.placement(ChunkId.of(0, DomainName.of(it)), 3)))
            .findFirst()
            .orElseThrow();
    DomainName domain = cluster.create(name, CreateOptions.within(AWAIT_TIMEOUT));
    put(domain, "first");
    return domain;
  }

  private void put(DomainName domain, String key) throws Exception {
    assertThat(
            await(
                cluster
                    .client(0)
                    .put(domain, bytes(key), bytes("v"), PutOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(PutResult.Stored.class);
  }

  private List<?> values(DomainName domain, String key) throws Exception {
    var result = await(cluster.client(0).get(domain, bytes(key), GetOptions.within(AWAIT_TIMEOUT)));
    assertThat(result).isInstanceOf(ValuesResult.Found.class);
    return ((ValuesResult.Found<?>) result).values();
  }

  private ClusterHealth awaitHealth(Predicate<ClusterHealth> condition) {
    return Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> await(cluster.client(0).health(Duration.ofSeconds(5))), condition);
  }
}
