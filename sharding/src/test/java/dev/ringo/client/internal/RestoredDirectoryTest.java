package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.metadata.host.LogFiles;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.ClusterHealth.State;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that returns with an old copy of its directory, as from a snapshot of its machine. */
@Tag("nightly")
final class RestoredDirectoryTest {

  /** Timeout for a node that is not yet known to be missing. */
  private static final Duration ONE_QUERY = Duration.ofSeconds(5);

  private static final DomainName QUIET = DomainName.of("quiet");

  @TempDir private Path root;

  private final LocalCluster cluster =
      LocalCluster.start(
          0,
          0,
          Map.of(
              "ringo.ring.rebalance-delay",
              "1 s",
              "ringo.replication.replace-after",
              "10 minutes"));

  private void put(String key) throws Exception {
    assertThat(
            await(
                cluster
                    .client(0)
                    .put(QUIET, bytes(key), bytes("v"), PutOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(Stored.class);
  }

  private void awaitReplicas(int entries) {
    Awaitility.await("three replicas of " + entries + " entries")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                await(cluster.client(0).replicasOf(QUIET, ONE_QUERY)).stream()
                        .filter(copy -> copy.entries() == entries)
                        .count()
                    == 3);
  }

  private ClusterHealth health() throws Exception {
    return await(cluster.client(0).health(ONE_QUERY));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      files.forEach(
          file -> {
            try {
              Files.copy(file, to.resolve(from.relativize(file)));
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itsReplicasCatchUpWithoutNewPuts(boolean isDetectable) throws Exception {
    try (cluster) {
      List<NodeDirectory> nodes =
          List.of(
              NodeDirectory.create(root, NodeId.random()),
              NodeDirectory.create(root, NodeId.random()),
              NodeDirectory.create(root, NodeId.random()));
      nodes.forEach(cluster::join);
      assertThat(await(cluster.client(0).create(QUIET, CreateOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Created.class);
      put("before");
      awaitReplicas(1);
      Path directory = nodes.get(2).path();
      cluster.awaitCheckpoint(nodes.get(2).node());
      cluster.crash(2);
      Path old = root.resolve("old");
      copy(directory, old);
      cluster.join(nodes.get(2));
      put("after");
      awaitReplicas(2);
      cluster.awaitCheckpoint(nodes.get(2).node());

      cluster.crash(2);
      if (!isDetectable) {
        for (String kept : List.of(LogFiles.DIRECTORY, "checkpoint")) {
          delete(old.resolve(kept));
          copy(directory.resolve(kept), old.resolve(kept));
        }
      }
      delete(directory);
      copy(old, directory);
      List<Runnable> owners =
          List.of(cluster.suspend(0, "sharding"), cluster.suspend(1, "sharding"));
      LocalReplicaInventory restored =
          Services.of(cluster.system(cluster.join(nodes.get(2)))).local();
      Awaitility.await("the replica to be compared with the others")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  restored
                      .replicaOf(ChunkId.of(0, QUIET))
                      .filter(restored.peerLogs()::areAheadOf)
                      .isPresent());
      Awaitility.await("the health to tell of the replica that no owner fills")
          .atMost(AWAIT_TIMEOUT)
          .until(
              this::health,
              health -> health.incomplete() == 1 && health.state() == State.UNDER_REPLICATED);
      if (!isDetectable) {
        assertThat(health().outage().rolledBack()).isEmpty();
      }
      owners.forEach(Runnable::run);
      awaitReplicas(2);
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> health().state() == State.OK);
    }
  }
}
