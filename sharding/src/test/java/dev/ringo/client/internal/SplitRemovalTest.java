package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.client.CreateOptions;
import dev.ringo.client.CreateResult;
import dev.ringo.client.DeleteResult;
import dev.ringo.client.EraseResult;
import dev.ringo.client.FailedResult;
import dev.ringo.client.GetOptions;
import dev.ringo.client.PolicyResult;
import dev.ringo.client.PutOptions;
import dev.ringo.client.PutResult;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Value;
import dev.ringo.client.ValueResult;
import dev.ringo.client.ValuesResult;
import dev.ringo.format.EntryId;
import dev.ringo.format.TimeSpan;
import dev.ringo.journal.FileJournal;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.replica.ErasureConflicts;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.NodeDirectory;
import dev.ringo.replica.ReplicaReader;
import dev.ringo.replica.ReplicaReader.ReadStatus;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.Selection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two nodes protect data that the third removes without them. The sides run one after the other,
 * and the first member of the cluster holds no replicas.
 */
@Tag("system")
final class SplitRemovalTest {

  private static final Duration BRIEF = Duration.ofMillis(500);
  private static final DomainName LOCKED = DomainName.of("locked");
  private static final DomainName HELD = DomainName.of("held");
  private static final DomainName TWICE = DomainName.of("twice");
  private static final DomainName MERGED = DomainName.of("merged");
  private static final DomainName SEALED = DomainName.of("sealed");
  private static final DomainName HELD_ALONE = DomainName.of("held-alone");

  /** Each side erases the key that the other holds, in one closed chunk. */
  private static final DomainName CROSSED = DomainName.of("crossed");

  /** One side erases a key and then locks the domain. */
  private static final DomainName ORDERED = DomainName.of("ordered");

  private static final DomainName ALIAS = DomainName.of("locked~1");
  private static final DomainName FREE = DomainName.of("free");

  /** Makes each value a blob. */
  private static final String PADDING = " ".repeat(400_000);

  private static final byte[] KEY = bytes("k");
  private static final byte[] OTHER_KEY = bytes("other");
  private static final PolicyChange HOLD = PolicyChange.hold(KEY, true);
  private static final PolicyChange RELEASE = PolicyChange.hold(KEY, false);

  @TempDir private Path root;

  @AutoClose
  private final LocalCluster cluster =
      LocalCluster.start(
          0, 1, Map.of("ringo.ring.rebalance-delay", "1 s", "ringo.domain.chunk-size", 1_000_000));

  private RingoClient node() {
    return cluster.client(1);
  }

  private void create(DomainName domain, String value) throws Exception {
    assertThat(await(node().create(domain, CreateOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(CreateResult.Created.class);
    put(domain, KEY, value + PADDING);
  }

  private void put(DomainName domain, byte[] key, String value) throws Exception {
    assertThat(await(node().put(domain, key, bytes(value), PutOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(PutResult.Stored.class);
  }

  private void change(DomainName domain, PolicyChange change) throws Exception {
    assertThat(await(node().changePolicy(domain, List.of(change), AWAIT_TIMEOUT)))
        .isInstanceOf(PolicyResult.Found.class);
  }

  private void delete(DomainName domain) throws Exception {
    assertThat(await(node().delete(domain, AWAIT_TIMEOUT)))
        .isInstanceOf(DeleteResult.Deleted.class);
  }

  private void erase(DomainName domain) throws Exception {
    assertThat(await(node().erase(domain, KEY, AWAIT_TIMEOUT)))
        .isInstanceOf(EraseResult.Erased.class);
    awaitValues(domain);
  }

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(AWAIT_TIMEOUT);
  }

  private void awaitValues(DomainName domain, String... expected) {
    for (int member = 1; member < cluster.size(); member++) {
      awaitValues(cluster.client(member), domain, expected);
    }
  }

  private static void awaitValues(RingoClient client, DomainName domain, String... expected) {
    eventually()
        .alias(domain.toString())
        .untilAsserted(
            () -> {
              var result = await(client.get(domain, KEY, GetOptions.within(Duration.ofSeconds(3))));
              assertThat(result).isInstanceOf(ValuesResult.Found.class);
              assertThat(((ValuesResult.Found<Value>) result).values())
                  .extracting(value -> text(client, value))
                  .containsExactly(expected);
            });
  }

  private static String text(RingoClient client, Value value) throws Exception {
    ValueResult<byte[]> read = await(client.bytes(value, GetOptions.within(Duration.ofSeconds(3))));
    return read instanceof ValueResult.Found<byte[]> found
        ? new String(found.value(), StandardCharsets.UTF_8).strip()
        : read.toString();
  }

  private void awaitHealthy() {
    eventually()
        .until(
            () -> await(node().health(AWAIT_TIMEOUT)), it -> it.state() == ClusterHealth.State.OK);
  }

  @Test
  void neitherAMinorityNorAForgettingSideOverridesTheOtherSide() throws Exception {
    List<NodeDirectory> directories = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      directories.add(NodeDirectory.create(root, NodeId.random()));
      cluster.join(directories.get(i));
    }
    for (DomainName domain : List.of(LOCKED, HELD, SEALED, HELD_ALONE, CROSSED, ORDERED, FREE)) {
      create(domain, "common");
    }
    put(CROSSED, OTHER_KEY, "inline");
    for (DomainName domain : List.of(LOCKED, SEALED, HELD_ALONE, CROSSED)) {
      for (int i = 0; i < 3; i++) {
        await(
            node()
                .put(domain, bytes("filler"), new byte[400_000], PutOptions.within(AWAIT_TIMEOUT)));
      }
    }
    awaitHealthy();

    cluster.crash(3);
    change(LOCKED, PolicyChange.lock(Instant.now().plus(Duration.ofDays(1))));
    change(HELD, HOLD);
    change(SEALED, HOLD);
    ValuesResult<Value> only =
        await(node().getOne(HELD_ALONE, KEY, GetOptions.within(AWAIT_TIMEOUT)));
    EntryId version = ((ValuesResult.Found<Value>) only).values().get(0).entry();
    await(node().eraseVersion(HELD_ALONE, KEY, version, AWAIT_TIMEOUT));
    awaitValues(HELD_ALONE);
    change(CROSSED, HOLD);
    assertThat(await(node().erase(CROSSED, OTHER_KEY, AWAIT_TIMEOUT)))
        .isInstanceOf(EraseResult.Erased.class);
    create(TWICE, "majority");
    create(MERGED, "majority");
    cluster.crash(1, 1);
    LocalCluster.recordDeparture(directories.get(0), directories.get(2));
    LocalCluster.recordDeparture(directories.get(1), directories.get(2));
    cluster.join(directories.get(2));
    aMinorityRemovesNothing();
    cluster.forgetMissing(1, 2);
    removeEverything();

    cluster.join(directories.get(0));
    assertNoReadMisses(CROSSED, KEY, "common");
    assertNoReadMisses(CROSSED, OTHER_KEY, "inline");
    cluster.join(directories.get(1));
    assertNoReadMisses(HELD, KEY, "common", "later");
    awaitValues(LOCKED, "common");
    awaitValues(TWICE, "majority");
    awaitValues(MERGED, "majority");
    awaitValues(ALIAS, "successor");
    aMemberWithoutReplicasUsesBothDomains();
    awaitHealthy();
    List<DomainName> held = List.of(SEALED, HELD_ALONE, CROSSED);
    held.forEach(domain -> awaitValues(domain, "common"));
    awaitValues(HELD, "common", "later");
    awaitValues(ORDERED);
    anUnverifiedReplicaRefusesOnlyTheAffectedReads();
    anInterruptedRestorationIsCompleted();
    for (int member = 1; member < cluster.size(); member++) {
      LocalReplicaInventory local = LocalReplicaInventory.get(cluster.system(member));
      for (byte[] key : List.of(KEY, OTHER_KEY)) {
        eventually().until(() -> local.keyIndex().open(CROSSED).find(key, 0, 1).hasNext());
      }
    }
    awaitHealthy();
    assertThat(await(node().erasures(AWAIT_TIMEOUT)))
        .filteredOn(erasure -> erasure.domain().deletions() == 0)
        .filteredOn(erasure -> !erasure.domain().equals(ORDERED))
        .isNotEmpty()
        .allMatch(erasure -> erasure.done().isEmpty() && erasure.isSuspended());
    eventually().until(() -> node().removalStatus().conflicts().size() == held.size() + 3);
    eventually().until(() -> Catalog.get(cluster.system(2)).isDeleted(FREE));

    for (DomainName domain : held) {
      change(domain, RELEASE);
    }
    delete(ALIAS);
    change(HELD, RELEASE);
    change(CROSSED, PolicyChange.hold(OTHER_KEY, false));
    held.forEach(this::awaitValues);
    awaitValues(HELD, "later");
    erase(MERGED);
    awaitValues(LOCKED, "common");
    eventually().until(() -> node().removalStatus().conflicts().isEmpty());
  }

  /** Once all nodes know of the hold, the first get that succeeds has all values in order. */
  private void assertNoReadMisses(DomainName domain, byte[] key, String... expected) {
    for (int member = 1; member < cluster.size(); member++) {
      Catalog catalog = Catalog.get(cluster.system(member));
      eventually()
          .until(() -> await(catalog.refreshPolicy(domain)) && catalog.policy(domain).holds(key));
    }
    ValuesResult<Value> first =
        eventually()
            .pollDelay(Duration.ZERO)
            .until(
                () -> await(node().get(domain, key, GetOptions.within(BRIEF))),
                ValuesResult.Found.class::isInstance);
    assertThat(((ValuesResult.Found<Value>) first).values())
        .extracting(value -> text(node(), value))
        .containsExactly(expected);
  }

  private void anUnverifiedReplicaRefusesOnlyTheAffectedReads() {
    Selection ofHeldKey = Selection.ofKey(KEY, TimeSpan.ALWAYS);
    // Repeated, because the replica may be verified again at any time.
    eventually()
        .untilAsserted(
            () -> {
              ErasureConflicts.get(cluster.system(1)).verifyAgain(SEALED);
              assertThat(readSealed(Selection.ofKey(OTHER_KEY, TimeSpan.ALWAYS)))
                  .isEqualTo(ReadStatus.OK);
              assertThat(readSealed(ofHeldKey)).isEqualTo(ReadStatus.UNAVAILABLE);
              assertThat(readSealed(Selection.ALL)).isEqualTo(ReadStatus.UNAVAILABLE);
            });
    eventually().until(() -> readSealed(ofHeldKey) == ReadStatus.OK);
    ErasureConflicts conflicts = ErasureConflicts.get(cluster.system(1));
    conflicts.beginRestoration(ChunkId.of(0, SEALED));
    assertThat(readSealed(ofHeldKey)).isEqualTo(ReadStatus.UNAVAILABLE);
    conflicts.endRestoration(ChunkId.of(0, SEALED));
  }

  private void anInterruptedRestorationIsCompleted() throws Exception {
    Path replica =
        FileJournal.directory(cluster.system(1)).resolve(ChunkId.of(0, SEALED).directoryName());
    Path marker = Files.createFile(replica.resolve("restoring"));
    ErasureConflicts.get(cluster.system(1)).verifyAgain(SEALED);
    eventually().until(() -> Files.notExists(marker));
    eventually().until(() -> readSealed(Selection.ALL) == ReadStatus.OK);
  }

  private ReadStatus readSealed(Selection selection) {
    ChunkId chunk = ChunkId.of(0, SEALED);
    ReplicaReader.Read read = ReplicaReader.Read.first(chunk, selection, 1, 1024, 0, null);
    return LocalReplicaInventory.get(cluster.system(1))
        .replicaOf(chunk)
        .map(it -> ReplicaReader.execute(it, read, ErasedKeys.get(cluster.system(1))).status())
        .orElse(ReadStatus.NO_REPLICA);
  }

  private void aMemberWithoutReplicasUsesBothDomains() throws Exception {
    RingoClient client = cluster.client(0);
    assertThat(await(client.domains(Optional.of(LOCKED), 1, AWAIT_TIMEOUT)))
        .extracting(CatalogEntry::visibleName)
        .containsExactly(ALIAS);
    awaitValues(client, LOCKED, "common");
    awaitValues(client, ALIAS, "successor");
    assertThat(await(client.erase(ALIAS, KEY, AWAIT_TIMEOUT)))
        .isInstanceOf(EraseResult.Erased.class);
    awaitValues(client, ALIAS);
    awaitValues(client, LOCKED, "common");
  }

  private void aMinorityRemovesNothing() throws Exception {
    eventually().until(() -> Catalog.get(cluster.system(1)).find(FREE).isPresent());
    List<CompletionStage<?>> requests =
        List.of(
            node().delete(FREE, BRIEF),
            node().erase(FREE, KEY, BRIEF),
            node().changePolicy(FREE, List.of(RELEASE), BRIEF));
    for (CompletionStage<?> request : requests) {
      assertThat(((FailedResult) await(request)).failure().message()).contains("ringo forget");
    }
  }

  private void removeEverything() throws Exception {
    change(HELD, HOLD);
    change(HELD, RELEASE);
    change(HELD_ALONE, HOLD);
    erase(HELD);
    erase(SEALED);
    erase(ORDERED);
    change(ORDERED, PolicyChange.lock(Instant.now().plus(Duration.ofDays(1))));
    put(HELD, KEY, "later");
    change(CROSSED, PolicyChange.hold(OTHER_KEY, true));
    erase(CROSSED);
    create(TWICE, "minority");
    create(MERGED, "minority");
    erase(MERGED);
    for (DomainName domain : List.of(LOCKED, TWICE, FREE)) {
      delete(domain);
    }
    LocalReplicaInventory local = LocalReplicaInventory.get(cluster.system(1));
    eventually().until(() -> local.ofDomain(LOCKED).isEmpty() && local.ofDomain(TWICE).isEmpty());
    create(LOCKED, "successor");
    awaitValues(cluster.client(0), LOCKED, "successor");
  }
}
