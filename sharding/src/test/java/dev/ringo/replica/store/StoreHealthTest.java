package dev.ringo.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replica.ReplicaOnDisk;
import dev.ringo.replica.Standalone;
import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class StoreHealthTest extends ReplicaOnDisk {

  /** Regression: the cluster was reported healthy although a replica was unreadable. */
  @Test
  void aReplicaThatCannotBeReadIsCounted() throws IOException {
    append(EPOCH, 0, entry("k", "v"));
    stop();
    deleteSecondCopies();
    Path data = directory.resolve("rdomain-" + CHUNK.id()).resolve("data");
    Path away = directory.resolve("away");
    Files.move(data, away);
    // A link can be replaced in one step. A replica whose file is absent for a moment counts as
    // lost.
    Files.createSymbolicLink(data, Files.createDirectory(directory.resolve("no-file")));
    start();
    StoreHealth health = Standalone.of(testKit.system()).health();
    assertUnreadable();

    Files.move(away, data, StandardCopyOption.ATOMIC_MOVE);
    Awaitility.await().atMost(LIMIT).until(() -> health.unread(published::containsKey).isEmpty());
    assertThat(valuesOf("k")).containsExactly("v");
  }

  /** Only other replicas still have the entry, which operators have to learn. */
  @Test
  void anIrreparableReplicaIsReportedWhileItIsDamaged() {
    StoreHealth health = Standalone.of(testKit.system()).health();
    assertThat(health.report(List.of()).diskError()).isEmpty();
    health.unreadable(CHUNK.id(), "entry 3 cannot be read");
    assertThat(health.report(List.of()).diskError()).contains("entry 3 cannot be read");
    assertThat(health.hasBadSector(CHUNK.id())).isTrue();
    health.markIntact(CHUNK.id());
    assertThat(health.report(List.of()).diskError()).isEmpty();
  }

  @Test
  void damageIsAnnouncedWhenItIsFound() {
    append(EPOCH, 0, entry("k", "v"));
    List<ChunkId> changes = new CopyOnWriteArrayList<>();
    NodeReplicas replicas = (NodeReplicas) published;
    replicas.subscribe(changes::add);
    changes.clear();
    published.get(CHUNK.id()).stored().damage().add(1);
    assertThat(changes).contains(CHUNK.id());
    assertThat(replicas.damaged()).hasSize(1);
    published.get(CHUNK.id()).stored().check(1, 1);
    assertThat(replicas.damaged()).isEmpty();
  }
}
