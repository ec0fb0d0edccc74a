package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.EraseResult;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.replica.ReplicaOnDisk;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.store.StoreHealth;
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

/** A sealed chunk with two replicas on disk, one of which loses a block of its file. */
@Tag("system")
final class DamagedDomainTest {

  private static final int BLOCK = 4096;
  private static final DomainName NAME = DomainName.of("archive");
  private static final ChunkId CHUNK = ChunkId.of(0, NAME);

  /** A value, and the metadata before it. */
  private static final Pattern VALUE = Pattern.compile("(?s)text/\\d+.{1,60}value \\d+-{600}");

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
    cluster.create(NAME.toString(), CreateOptions.within(AWAIT_TIMEOUT).withReplicas(2));
    PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
    assertThat(await(cluster.client(0).put(NAME, bytes("secret"), bytes("v"), options)))
        .isInstanceOf(Stored.class);
    for (int i = 0; i < 40; i++) {
      byte[] value = bytes("value " + i + "-".repeat(600));
      PutOptions typed = options.withMetadata(Metadata.NONE.withType("text/" + i));
      assertThat(await(cluster.client(0).put(NAME, bytes("k"), value, typed)))
          .isInstanceOf(Stored.class);
    }
    data = ChunkFile.of(node.path(), NAME, 0).resolve("data");
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> Files.exists(data.resolveSibling("index")));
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
    return Services.of(cluster.system(member))
        .local()
        .health()
        .report(Services.of(cluster.system(member)).local());
  }

  private void awaitAllValues() {
    Awaitility.await("the file to have all values")
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .until(() -> valuesInFile().equals(values));
  }

  /** Lets a member's replica read its events, as at a start. */
  private void reload(int i) {
    cluster
        .system(i)
        .classicSystem()
        .actorSelection("/system/" + ReplicaHost.NAME)
        .tell(new ReplicaHost.Reload(CHUNK), ActorRef.noSender());
  }

  private void awaitReplacement() {
    reload(member);
    Awaitility.await("the quarantine")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> health().quarantined() == 1);
    awaitAllValues();
  }

  @Test
  void aReplicaThatLostItsFirstBlockAndItsHeadsIsReplaced() throws IOException {
    ReplicaOnDisk.deleteHeads(cluster.system(member), CHUNK);
    ReplicaOnDisk.zero(data, 0, BLOCK);
    awaitReplacement();
  }

  private boolean isPassivated(int i) {
    return Services.of(cluster.system(i))
        .local()
        .replicaOf(CHUNK)
        .filter(replica -> replica.stored().isPassivated())
        .isPresent();
  }

  @Test
  void filesThatHaveLostTrailersAreRewritten() throws IOException {
    Awaitility.await("passivation on the owner's node and on the other")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> isPassivated(member - 1) && isPassivated(member));
    // The open chunk keeps its heads, so it is repaired in place.
    ReplicaOnDisk.deleteHeads(cluster.system(member), CHUNK);
    ReplicaOnDisk.zero(data, BLOCK, 2 * BLOCK);
    Path open = ChunkFile.of(data.getParent().getParent(), NAME, 1);
    int claim = Files.readString(open.resolve("data"), ISO_8859_1).indexOf("claimed");
    ReplicaOnDisk.zero(open.resolve("data"), claim, claim + 7);
    cluster.client(0).scrub();
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> isIntact(data.getParent()) && isIntact(open) && health().damaged() == 0);
    awaitAllValues();
    assertThat(health().quarantined()).isZero();
  }

  private static boolean isIntact(Path replica) throws IOException {
    try (ChunkFile file = ChunkFile.read(replica, bytes -> {})) {
      return file.damage().isEmpty();
    }
  }

  /** The erasure cannot read the key, so it has the entry repaired and waits for that. */
  @Test
  void theKeyOfADamagedEntryIsErasedWhenTheEntryIsRepaired() throws Exception {
    Path keys = data.resolveSibling("index");
    await(cluster.client(member).domain(NAME).keys().run(cluster.system(member)));
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .until(() -> Files.readString(keys, ISO_8859_1).contains("secret"));
    int offset = Files.readString(data, ISO_8859_1).indexOf("secret");
    ReplicaOnDisk.zero(data, offset, offset + 3);
    assertThat(await(cluster.client(0).erase(NAME, bytes("secret"), AWAIT_TIMEOUT)))
        .isInstanceOfSatisfying(
            EraseResult.Erased.class, erased -> assertThat(erased.report().working()).isEmpty());

    assertThat(Files.readString(data, ISO_8859_1).substring(offset + 3)).doesNotStartWith("ret");
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .until(
            () -> Files.notExists(keys) || !Files.readString(keys, ISO_8859_1).contains("secret"));
  }

  /** Neither replica can vouch for the other, and one file no longer names its domain. */
  @Test
  void unreadableReplicasOfADeletedDomainAreQuarantined() throws Exception {
    Path index = otherData.resolveSibling("index");
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> Files.deleteIfExists(index));
    ReplicaOnDisk.deleteHeads(cluster.system(member - 1), CHUNK);
    ReplicaOnDisk.deleteHeads(cluster.system(member), CHUNK);
    ReplicaOnDisk.zero(otherData, BLOCK, 2 * BLOCK);
    ReplicaOnDisk.zero(data, 0, BLOCK);
    reload(member - 1);
    reload(member);
    String check = "/system/" + ReplicaHost.NAME + "/quarantine-" + CHUNK;
    ActorSelection quarantine = cluster.system(member).classicSystem().actorSelection(check);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> await(quarantine.resolveOne(AWAIT_TIMEOUT)));

    await(cluster.client(0).delete(NAME, AWAIT_TIMEOUT));
    Awaitility.await("both files to be quarantined")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> Files.notExists(data) && Files.notExists(otherData));
    for (int i : List.of(member - 1, member)) {
      assertThat(Services.of(cluster.system(i)).local().health().unread(chunk -> false)).isEmpty();
    }
  }
}
