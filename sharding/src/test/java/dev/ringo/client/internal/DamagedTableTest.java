package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.journal.FileJournal;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.Codec;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.GetOptions;
import dev.ringo.model.TableOptions;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/** The files of a table whose only replica is intact in memory. */
@Tag("nightly")
final class DamagedTableTest {

  private static final String VALUE = "a value of a table";

  @Test
  void theyAreRewrittenBeforeTheNextStartNeedsThem(@TempDir Path root) throws Throwable {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      cluster.join(node);
      RingoClient client = cluster.client(0);
      TableOptions options = TableOptions.within(AWAIT_TIMEOUT).withReplicas(2).withPartitions(1);
      Table<String, String> table =
          client
              .table("t", Codec.utf8(), Codec.utf8())
              .withWriteTimeout(AWAIT_TIMEOUT)
              .withGets(GetOptions.within(AWAIT_TIMEOUT));
      await(table.create(options));
      await(table.put("k", VALUE));
      // A start would repair the files from the commit log.
      await(FileJournal.clearCommitLog(cluster.system(1)));
      for (int times = 0; times < 2; times++) {
        // The value is in the events at first, and then in a snapshot.
        Path file = fileWithValue(node.path());
        damage(file);
        client.scrub();
        Awaitility.await()
            .atMost(AWAIT_TIMEOUT)
            .ignoreExceptions()
            .until(() -> fileWithValue(node.path()) != null);
      }
      List<ThrowingConsumer<Path>> losses =
          List.of(
              snapshot -> Files.delete(snapshot),
              snapshot -> Files.write(snapshot, new byte[0]),
              snapshot -> Files.write(snapshot.resolveSibling("data"), new byte[0]),
              snapshot -> Files.move(snapshot.getParent(), root.resolve("removed")));
      for (ThrowingConsumer<Path> loss : losses) {
        awaitScrub(client);
        loss.accept(fileWithValue(node.path()));
        awaitScrub(client);
        assertThat(fileWithValue(node.path()).resolveSibling("data")).isNotEmptyFile();
      }
      await(FileJournal.clearCommitLog(cluster.system(1)));
      cluster.crash(1);
      cluster.join(node);
      assertThat(await(table.fetch("k")))
          .isInstanceOfSatisfying(
              Present.class, found -> assertThat(found.value()).isEqualTo(VALUE));

      NodeDirectory second = NodeDirectory.create(root, NodeId.random());
      cluster.join(second);
      checkLoweredCount(client, Map.of(node.node(), node.path(), second.node(), second.path()));
    }
  }

  /** Scrubs, and waits until no damage is left. */
  private static void awaitScrub(RingoClient client) {
    client.scrub();
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                await(client.scrubStatus(AWAIT_TIMEOUT))
                    .get(0)
                    .report()
                    .filter(it -> it.left() == 0 && it.disk().damaged() == 0)
                    .isPresent());
  }

  /** Both files are damaged, so the surplus replica has to wait until the other is rewritten. */
  private static void checkLoweredCount(RingoClient client, Map<NodeId, Path> nodes)
      throws Exception {
    DomainName name = DomainName.of("t");
    Callable<List<ChunkStatus>> replicas = () -> await(client.replicasOf(name, AWAIT_TIMEOUT));
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(replicas, all -> all.stream().filter(it -> it.state().counts()).count() == 2);
    for (Path node : nodes.values()) {
      damage(fileWithValue(node));
    }

    await(client.setReplicaCount(name, 1, AWAIT_TIMEOUT));

    ChunkStatus last =
        Awaitility.await().atMost(AWAIT_TIMEOUT).until(replicas, all -> all.size() == 1).get(0);
    assertThat(fileWithValue(nodes.get(last.node().id()))).isNotNull();
  }

  private static void damage(Path file) throws IOException {
    int offset = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(VALUE);
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(offset);
      open.write(new byte[9]);
    }
  }

  /** Returns the file of the table that has the value; null if none has. */
  private static Path fileWithValue(Path node) throws IOException {
    try (Stream<Path> files = Files.walk(node)) {
      return files
          .filter(file -> file.getParent().getFileName().toString().startsWith("rtable-"))
          .filter(DamagedTableTest::hasValue)
          .findFirst()
          .orElse(null);
    }
  }

  private static boolean hasValue(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1).contains(VALUE);
    } catch (IOException e) {
      // The node has deleted it meanwhile.
      return false;
    }
  }
}
