package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.internal.LocalCluster;
import dev.ringo.cluster.ClusterView;
import dev.ringo.client.internal.NodesWithMore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class StoreHealthTest extends ReplicaOnDisk {

  /** The cluster was said to be well though one of its copies could not be read. */
  @Test
  void aCopyThatCannotBeReadIsCounted() throws IOException {
    append(EPOCH, 0, entry("k", "v"));
    stop();
    deleteCommitLog();
    Path data = directory.resolve("rdomain-" + CHUNK.id()).resolve("data");
    Path away = directory.resolve("away");
    Files.move(data, away);
    // A link can be replaced in one step. A copy whose file is absent for a moment counts as lost.
    Files.createSymbolicLink(data, Files.createDirectory(directory.resolve("no-file")));
    start();
    StoreHealth health = StoreHealth.get(testKit.system());
    assertUnreadable();

    Files.move(away, data, StandardCopyOption.ATOMIC_MOVE);
    Awaitility.await().atMost(LIMIT).until(() -> health.unread(published::containsKey).isEmpty());
    assertThat(valuesOf("k")).containsExactly("v");
  }

  /** Otherwise a get would say "not found" of a value that only this copy has. */
  @Test
  void aCopyThatCannotBeReadMayHaveValuesToHandIn() {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      NodesWithMore nodes = new NodesWithMore(ClusterView.get(cluster.system(0)));
      Callable<List<String>> withMore = () -> LocalCluster.await(nodes.of(CHUNK.domain(), LIMIT));
      Awaitility.await().atMost(LIMIT).until(withMore, List::isEmpty);
      StoreHealth.get(cluster.system(0)).unread(CHUNK.id(), true);
      Awaitility.await().atMost(LIMIT).until(withMore, names -> names.size() == 1);
    }
  }

  /** Only other copies still have the entry, which operators have to learn. */
  @Test
  void aCopyThatCannotBeMendedIsTroubleAsLongAsItIsDamaged() {
    StoreHealth health = StoreHealth.get(testKit.system());
    assertThat(health.report(List.of()).trouble()).isEmpty();
    health.unreadable(CHUNK.id(), "entry 3 cannot be read");
    assertThat(health.report(List.of()).trouble()).contains("entry 3 cannot be read");
    assertThat(health.unreadable()).containsExactly(CHUNK.id());
    health.intact(CHUNK.id());
    assertThat(health.report(List.of()).trouble()).isEmpty();
  }
}
