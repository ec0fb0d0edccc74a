package dev.ringo.client.internal;

import dev.ringo.client.CreateOptions;
import dev.ringo.client.PutOptions;
import static dev.ringo.client.internal.LocalCluster.PATIENCE;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.CreateResult.Created;
import dev.ringo.client.PutResult.Stored;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.ClusterHealth.State;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.replica.LocalCopies;
import dev.ringo.replica.NodeDirectory;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that returns with an old copy of its directory, as from a snapshot of its machine. */
@Tag("system")
final class RestoredDirectoryTest {

  /** Longest wait for a node that is not yet known to be missing. */
  private static final Duration ONE_QUERY = Duration.ofSeconds(5);

  private static final DomainName QUIET = DomainName.of("quiet");

  @TempDir private Path root;

  private final LocalCluster cluster =
      LocalCluster.start(
          0,
          0,
          Map.of(
              "ringo.ring.rebalance-delay", "1 s", "ringo.replication.replace-after", "10 minutes"));

  private void put(String key) throws Exception {
    assertThat(
            await(
                cluster.client(0).put(QUIET, bytes(key), bytes("v"), PutOptions.within(PATIENCE))))
        .isInstanceOf(Stored.class);
  }

  private void awaitCopies(int entries) {
    Awaitility.await("three copies of " + entries + " entries")
        .atMost(PATIENCE)
        .until(
            () ->
                await(cluster.client(0).copiesOf(QUIET, ONE_QUERY)).stream()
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

  @Test
  void itsCopiesAreFilledThoughNobodyPutsAnything() throws Exception {
    try (cluster) {
      List<NodeDirectory> nodes =
          List.of(
              NodeDirectory.create(root, NodeId.random()),
              NodeDirectory.create(root, NodeId.random()),
              NodeDirectory.create(root, NodeId.random()));
      nodes.forEach(cluster::join);
      assertThat(await(cluster.client(0).create(QUIET, CreateOptions.within(PATIENCE))))
          .isInstanceOf(Created.class);
      put("before");
      awaitCopies(1);
      cluster.crash(2);
      Path directory = nodes.get(2).path();
      Path old = root.resolve("old");
      copy(directory, old);
      cluster.join(nodes.get(2));
      put("after");
      awaitCopies(2);

      cluster.crash(2);
      delete(directory);
      copy(old, directory);
      List<Runnable> owners =
          List.of(cluster.suspend(0, "sharding"), cluster.suspend(1, "sharding"));
      LocalCopies restored = LocalCopies.get(cluster.system(cluster.join(nodes.get(2))));
      Awaitility.await("the copy to be compared with the others")
          .atMost(PATIENCE)
          .until(() -> restored.newer().isComplete());
      Awaitility.await("the health to tell of the copy that no owner fills")
          .atMost(PATIENCE)
          .until(
              this::health,
              health -> health.filling() == 1 && health.state() == State.COPIES_MISSING);
      owners.forEach(Runnable::run);
      awaitCopies(2);
      Awaitility.await().atMost(PATIENCE).until(() -> health().state() == State.OK);
    }
  }
}
