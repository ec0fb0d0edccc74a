package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.PATIENCE;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import dev.ringo.client.CreateOptions;
import dev.ringo.client.EraseResult;
import dev.ringo.client.PutOptions;
import dev.ringo.client.PutResult.Stored;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.replica.LocalCopies;
import dev.ringo.replica.NodeDirectory;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.ReplicaOnDisk;
import dev.ringo.replica.StoreHealth;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sealed chunk with two copies on disk, one of which loses a block of its file. */
@Tag("system")
final class DamagedDomainTest {

  private static final int BLOCK = 4096;
  private static final DomainName NAME = DomainName.of("archive");
  private static final ChunkId CHUNK = ChunkId.of(0, NAME);
  private static final Pattern VALUE = Pattern.compile("value \\d+-{600}");

  private LocalCluster cluster;
  private int member;
  private Path data;
  private Path otherData;
  private List<String> values;

  @BeforeEach
  void seal(@TempDir Path root) throws Exception {
    cluster = LocalCluster.start(0, 1, Map.of("ringo.domain.chunk-size", 4 * BLOCK));
    NodeDirectory other = NodeDirectory.create(root, NodeId.random());
    cluster.join(other);
    otherData = ChunkFile.of(other.path(), NAME, 0).resolve("data");
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    member = cluster.join(node);
    cluster.create(NAME.toString(), CreateOptions.within(PATIENCE).withReplicas(2));
    PutOptions options = PutOptions.within(PATIENCE);
    assertThat(await(cluster.client(0).put(NAME, bytes("secret"), bytes("v"), options)))
        .isInstanceOf(Stored.class);
    for (int i = 0; i < 40; i++) {
      byte[] value = bytes("value " + i + "-".repeat(600));
      assertThat(await(cluster.client(0).put(NAME, bytes("k"), value, options)))
          .isInstanceOf(Stored.class);
    }
    data = ChunkFile.of(node.path(), NAME, 0).resolve("data");
    Awaitility.await().atMost(PATIENCE).until(() -> Files.exists(data.resolveSibling("index")));
    values = valuesInFile();
    assertThat(values).hasSizeGreaterThan(15);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private List<String> valuesInFile() throws IOException {
    String text = Files.readString(data, ISO_8859_1);
    return VALUE.matcher(text).results().map(MatchResult::group).toList();
  }

  private StoreHealth.Report health() {
    return StoreHealth.get(cluster.system(member)).report(LocalCopies.get(cluster.system(member)));
  }

  private void awaitAllValues() {
    Awaitility.await("the file to have all values")
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> valuesInFile().equals(values));
  }

  /** Lets a member's copy read its events, as at a start. */
  private void reload(int i) {
    cluster
        .system(i)
        .classicSystem()
        .actorSelection("/system/" + ReplicaHost.NAME)
        .tell(new ReplicaHost.Reload(CHUNK), ActorRef.noSender());
  }

  private void awaitReplacement() {
    reload(member);
    Awaitility.await("the quarantine").atMost(PATIENCE).until(() -> health().quarantined() == 1);
    awaitAllValues();
  }

  @Test
  void aCopyThatLostItsListOfCopiesIsReplaced() throws IOException {
    ReplicaOnDisk.zero(data, 0, BLOCK);
    awaitReplacement();
  }

  @Test
  void entriesAreMendedThoughTheirTrailersAreLost() throws IOException {
    ReplicaOnDisk.zero(data, BLOCK, 2 * BLOCK);
    cluster.client(0).scrub();
    awaitAllValues();
    assertThat(health().quarantined()).isZero();

    // The remedy for the trailers, in docs/run/damaged-data.md.
    Files.delete(data.resolveSibling("index"));
    awaitReplacement();
  }

  /** The erasure does not find the entry, and leaves the files that are derived from it. */
  @Test
  void theKeyOfADamagedEntryIsErasedWhenTheEntryIsMended() throws Exception {
    Path keys = data.resolveSibling("keys");
    await(cluster.client(member).domain(NAME).keys().run(cluster.system(member)));
    Awaitility.await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> Files.readString(keys, ISO_8859_1).contains("secret"));
    int place = Files.readString(data, ISO_8859_1).indexOf("secret");
    ReplicaOnDisk.zero(data, place, place + 3);
    assertThat(await(cluster.client(0).erase(NAME, bytes("secret"), PATIENCE)))
        .isInstanceOf(EraseResult.Erased.class);

    cluster.client(0).scrub();
    Awaitility.await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(
            () -> Files.notExists(keys) || !Files.readString(keys, ISO_8859_1).contains("secret"));
  }

  /** Neither copy can vouch for the other, and one file no longer names its domain. */
  @Test
  void unreadableCopiesOfADeletedDomainArePutAside() throws Exception {
    Path index = otherData.resolveSibling("index");
    Awaitility.await().atMost(PATIENCE).until(() -> Files.deleteIfExists(index));
    ReplicaOnDisk.zero(otherData, BLOCK, 2 * BLOCK);
    ReplicaOnDisk.zero(data, 0, BLOCK);
    reload(member - 1);
    reload(member);
    String check = "/system/" + ReplicaHost.NAME + "/quarantine-" + CHUNK;
    ActorSelection quarantine = cluster.system(member).classicSystem().actorSelection(check);
    Awaitility.await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .untilAsserted(() -> await(quarantine.resolveOne(PATIENCE)));

    await(cluster.client(0).delete(NAME, PATIENCE));
    Awaitility.await("both files to be put aside")
        .atMost(PATIENCE)
        .until(() -> Files.notExists(data) && Files.notExists(otherData));
    for (int i : List.of(member - 1, member)) {
      assertThat(StoreHealth.get(cluster.system(i)).unread(chunk -> false)).isEmpty();
    }
  }
}
