package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.RingoClient;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.forms.FileDamage;
import dev.ringo.journal.FileJournal;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.ChunkRecord;
import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.EraseResult.Erased;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.Replica;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Domains that exist, and that the nodes have not listed since they were started. */
@Order(4)
@Execution(ExecutionMode.CONCURRENT)
@Tag("system")
final class UnlistedDomainsTest {

  private static final DomainName NAME = DomainName.of("letters");

  @Test
  @Tag("nightly")
  void aKeyIsErasedRightAfterAStart(@TempDir Path root) throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      cluster.join(node);
      RingoClient client = cluster.client(0);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      assertThat(await(client.put(NAME, bytes("k"), bytes("v"), PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
      cluster.crash(1);
      cluster.join(node);
      assertThat(await(client.erase(NAME, bytes("k"), AWAIT_TIMEOUT)))
          .isInstanceOfSatisfying(Erased.class, erased -> assertThat(erased.values()).isOne());
    }
  }

  /** The node gets a metadata log that ends before the seal, as in a recovery. */
  @Test
  void aClosedChunkRevealsItsLostSuccessor(@TempDir Path root) throws Exception {
    NodeDirectory old = NodeDirectory.create(root, NodeId.random());
    NodeDirectory survivor = NodeDirectory.create(root, NodeId.random());
    ChunkId first = ChunkId.of(0, NAME);
    PublishedReplica closed;
    try (LocalCluster cluster =
        LocalCluster.start(0, 0, Map.of("ringo.domain.chunk-size", 20_000))) {
      cluster.join(old);
      cluster.create("letters", CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1));
      await(
          cluster
              .client(0)
              .put(NAME, bytes("k"), new byte[30_000], PutOptions.within(AWAIT_TIMEOUT)));
      LocalReplicaInventory local = Services.of(cluster.system(0)).local();
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> local.replicaOf(first).filter(PublishedReplica::isClosed).isPresent());
      closed = local.replicaOf(first).orElseThrow();
      await(FileJournal.clearCommitLog(cluster.system(0)));
    }
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      MetadataLog log = MetadataLog.get(cluster.system(0));
      await(log.propose(new DomainRecord.CreateDomain(closed.info(), List.of()), AWAIT_TIMEOUT));
      await(
          log.propose(
              new ChunkRecord.PlaceChunk(
                  closed.info(), closed.promised(), List.of(closed.replica())),
              AWAIT_TIMEOUT));
      cluster.crash(cluster.join(survivor));
      Files.move(
          old.path().resolve(first.directoryName()),
          survivor.path().resolve(first.directoryName()));
      cluster.join(survivor);

      Catalog catalog = Services.of(cluster.system(0)).member().catalog();
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> catalog.findByChunk(ChunkId.of(1, NAME)).isPresent());
    }
  }

  @Test
  void theClusterIsNotHealthyIfTheOnlyReplicaOfADomainCannotBeRead(@TempDir Path root)
      throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      cluster.join(node);
      RingoClient client = cluster.client(0);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      for (int i = 0; i < 50; i++) {
        await(client.put(NAME, bytes("k"), new byte[100], PutOptions.within(AWAIT_TIMEOUT)));
      }
      // A start would repair the file from the commit log.
      await(FileJournal.clearCommitLog(cluster.system(1)));
      cluster.crash(1);
      Path replica = node.path().resolve(Replica.persistenceIdOf(ChunkId.of(0, NAME)).id());
      FileDamage.zero(replica.resolve("data"), 1_000, 1_000 + FileDamage.SECTOR_BYTES);
      Files.delete(replica.resolve("heads"));
      cluster.join(node);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(await(client.health(AWAIT_TIMEOUT)).summary())
                      .isEqualTo(
                          "1 chunk is offline: the files of all in-sync replicas are damaged or missing."));
    }
  }
}
