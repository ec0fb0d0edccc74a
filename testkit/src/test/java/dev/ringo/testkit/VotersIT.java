package dev.ringo.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import dev.ringo.embedded.RingoStore;
import dev.ringo.embedded.Services;
import dev.ringo.metadata.host.LogFiles;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.log.LogSettings;
import dev.ringo.replication.ChunkState;
import dev.ringo.testkit.harness.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/** The voters of the metadata log, while nodes come, go and lose their logs. */
@Tag("system")
final class VotersIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private int domains;

  @Test
  @Tag("nightly")
  void aClusterGrowsFromOneNodeToSevenAndBack() {
    try (RingoCluster cluster = RingoCluster.start(1)) {
      writeAndRead(cluster.node(0));
      for (int voters : List.of(1, 3, 3, 5, 5, 5)) {
        awaitVoters(cluster.node(cluster.add()), voters);
      }
      LocalNode last = cluster.node(6);
      int oldest = 0;
      for (int voters : List.of(5, 5, 3, 3, 1, 1)) {
        LocalNode leaving = cluster.node(oldest++);
        leaving.client().leave();
        leaving.awaitTermination(LIMIT);
        awaitVoters(last, voters);
        writeAndRead(last);
      }
      assertThat(Services.of(last.system()).member().view().missing()).isEmpty();
    }
  }

  @Test
  @Tag("nightly")
  void aRollingRestartInMemoryKeepsAllDomains() {
    try (RingoCluster cluster = RingoCluster.start(3)) {
      for (int node = 0; node < 3; node++) {
        writeAndRead(cluster.node(node));
        cluster.awaitHealthy();
        cluster.crash(node);
        cluster.restart(node);
      }
      awaitVoters(cluster.node(0), 3);
      writeAndRead(cluster.node(0));
    }
  }

  @Test
  void aVoterWithADamagedMissingOrRolledBackLogRejoinsAsANewVoter() throws Throwable {
    try (RingoCluster cluster = RingoCluster.startOnDisk(3)) {
      byte[] oldVotes = Files.readAllBytes(logOf(cluster.node(2)).resolve("votes"));
      List<ThrowingConsumer<Path>> faults =
          List.of(
              log -> Files.writeString(log.resolve("votes"), "damaged"),
              Directories::delete,
              log -> Files.write(log.resolve("votes"), oldVotes));
      for (int node = 0; node < 3; node++) {
        writeAndRead(cluster.node(node));
        VoterId before = voterOf(cluster.node(node));
        cluster.crash(node);
        faults.get(node).accept(logOf(cluster.node(node)));
        cluster.restart(node);
        awaitVoters(cluster.node(node), 3);
        assertThat(voterOf(cluster.node(node))).isNotEqualTo(before);
      }
      writeAndRead(cluster.node(2));
    }
  }

  @Test
  @Tag("nightly")
  void anOnlyVoterThatLostItsVotesContinuesWhenAnOperatorSaysSo() throws IOException {
    try (RingoCluster cluster = RingoCluster.startOnDisk(1)) {
      writeAndRead(cluster.node(0));
      cluster.crash(0);
      Files.delete(logOf(cluster.node(0)).resolve("votes"));
      cluster.restart(0);
      assertThat(cluster.client(0).isInMinority()).isTrue();

      assertThat(cluster.client(0).forget(List.of(), LIMIT).toCompletableFuture().join()).isTrue();

      awaitVoters(cluster.node(0), 1);
      writeAndRead(cluster.node(0));
    }
  }

  @Test
  @Tag("nightly")
  void aFirstNodeThatIsRestoredFromItsTimeAloneYieldsToTheMajority(@TempDir Path old)
      throws IOException {
    try (RingoCluster cluster = RingoCluster.startOnDisk(1)) {
      Path directory = cluster.node(0).directory().orElseThrow();
      cluster.crash(0);
      copy(directory, old.resolve("node"));
      cluster.restart(0);
      cluster.add();
      awaitVoters(cluster.node(cluster.add()), 3);
      writeAndRead(cluster.node(1));
      cluster.awaitHealthy();
      List.of(0, 1, 2).forEach(cluster::crash);
      Directories.delete(directory);
      copy(old.resolve("node"), directory);
      cluster.restart(0);
      MetadataLog restored = MetadataLog.get(cluster.system(0));
      for (int i = 0; i < 3 * LogSettings.DEFAULT.snapshotInterval(); i++) {
        restored.propose(new ClusterRecord.ConfirmRecovery(), LIMIT).toCompletableFuture().join();
      }
      cluster.crash(0);

      List.of(0, 1, 2).forEach(cluster::restart);

      cluster.node(0).awaitTermination(LIMIT);
      assertThat(CoordinatedShutdown.get(cluster.system(0)).getShutdownReason())
          .get()
          .asString()
          .contains("different histories");
      awaitVoters(cluster.node(1), 3);
      writeAndRead(cluster.node(1));
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  @Test
  @Tag("nightly")
  void aRebootWithUnsyncedWritesIsRecordedAndNeedsNoOperator() throws IOException {
    try (RingoCluster cluster = RingoCluster.startOnDisk(1)) {
      writeAndRead(cluster.node(0));
      cluster.crash(0);
      Path directory = cluster.node(0).directory().orElseThrow();
      Files.writeString(directory.resolve("unsynced"), "another boot");

      cluster.restart(0);

      writeAndRead(cluster.node(0));
      assertThat(Services.of(cluster.node(0).system()).member().catalog().states().all().values())
          .anyMatch(ChunkState::mayHaveLostEntries);
      Awaitility.await()
          .atMost(LIMIT)
          .until(() -> Files.notExists(directory.resolve("lost-writes")));
    }
  }

  private static Path logOf(LocalNode node) {
    return node.directory().orElseThrow().resolve(LogFiles.DIRECTORY);
  }

  private static VoterId voterOf(LocalNode node) {
    return MetadataLog.get(node.system())
        .image()
        .cluster()
        .find(node.id())
        .orElseThrow()
        .voter()
        .id();
  }

  private static void awaitVoters(LocalNode node, int count) {
    MetadataLog log = MetadataLog.get(node.system());
    Awaitility.await(count + " voters")
        .atMost(LIMIT)
        .until(
            () ->
                RingoStore.isReady(node.system()).toCompletableFuture().join()
                    && log.status().filter(it -> it.voters().voters().size() == count).isPresent());
  }

  /** Creates another domain with a value, and reads all so far. */
  private void writeAndRead(LocalNode node) {
    String path = "/mon/data/d" + domains++;
    assertThat(RawHttp.send(node, "POST", path + "?create&timeout=60000", "").body())
        .startsWith("[\"ok\"");
    assertThat(RawHttp.send(node, "POST", path + "/key?timeout=60000", "value").body())
        .startsWith("[\"ok\"");
    for (int i = 0; i < domains; i++) {
      assertThat(RawHttp.get(node, "/mon/data/d" + i + "/key?timeout=60000"))
          .isEqualTo("5 ok value");
    }
  }
}
