package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.bucket.Buckets;
import dev.ringo.bucket.ListQuery;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.cluster.BucketPresence;
import dev.ringo.cluster.ClusterView;
import dev.ringo.entity.EnforceFence;
import dev.ringo.entity.Owners;
import dev.ringo.format.Metadata;
import dev.ringo.journal.FileJournal;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.WriteOptions;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.NodeDirectory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Buckets while members fail, are forgotten and return. The sides of the split run one after the
 * other, and the first member of the cluster holds no replicas.
 */
@Tag("system")
final class SplitBucketsTest {
  private static final String KEY = "key";
  private static final int BLOB_BYTES = 300_000;

  @TempDir private Path root;

  @AutoClose
  private final LocalCluster cluster =
      LocalCluster.start(
          0,
          1,
          Map.of(
              "ringo.ring.rebalance-delay",
              "1 s",
              "ringo.compaction.delay",
              "300 ms",
              "ringo.compaction.forget-grace",
              "1 s"));

  private ObjectStore store() {
    return new ObjectStore(cluster.system(1), AWAIT_TIMEOUT);
  }

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(AWAIT_TIMEOUT).ignoreExceptions();
  }

  private Bucket create(String name) throws Exception {
    await(store().buckets().create(DomainName.of(name), List.of(PolicyChange.OBJECT_LOCK)));
    return await(store().buckets().find(DomainName.of(name)));
  }

  private Optional<VersionId> put(Bucket bucket) throws Exception {
    return Optional.of(
        await(
            store()
                .put(
                    bucket,
                    KEY,
                    Content.of(new byte[BLOB_BYTES]),
                    Metadata.NONE,
                    WriteOptions.DEFAULT)));
  }

  private void remove(Bucket bucket, Optional<VersionId> version) throws Exception {
    await(store().delete(bucket, KEY, version, WriteOptions.DEFAULT));
  }

  private NavigableMap<Long, PublishedReplica> replicas(int member, Bucket bucket) {
    return LocalReplicaInventory.get(cluster.system(member)).ofDomain(bucket.name());
  }

  private boolean hasBlob(NodeDirectory node, Bucket bucket) throws IOException {
    Path chunk = node.path().resolve(ChunkId.of(0, bucket.name()).directoryName());
    return Files.exists(chunk) && !BlobFiles.blobsIn(chunk).isEmpty();
  }

  @Test
  void nothingThatOnlyForgottenNodesKnowIsDestroyed() throws Exception {
    List<NodeDirectory> nodes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      nodes.add(NodeDirectory.create(root, NodeId.random()));
      cluster.join(nodes.get(i));
    }
    theFirstBucketWaitsForAStalledMember();
    Bucket unseen = create("unseen");
    Bucket locked = create("locked");
    Optional<VersionId> version = put(locked);
    for (int member : List.of(1, 2, 3)) {
      LocalReplicaInventory.get(cluster.system(member)).requestSeal(ChunkId.of(0, locked.name()));
      eventually().until(() -> replicas(member, locked).get(0L).isClosed());
    }
    eventually()
        .until(
            () -> await(cluster.client(1).health(AWAIT_TIMEOUT)).state() == ClusterHealth.State.OK);

    // The put misses a node that is still a member, so it does not pin the bucket.
    cluster.suspend(3, ReplicaHost.NAME);
    put(unseen);
    cluster.crash(3);
    await(store().locks().setLegalHold(locked, KEY, version, true));
    cluster.crash(1, 1);
    LocalCluster.recordDeparture(nodes.get(0), nodes.get(2));
    LocalCluster.recordDeparture(nodes.get(1), nodes.get(2));

    cluster.join(nodes.get(2));
    cluster.forgetMissing(1, 2);
    eventually().until(() -> !await(store().hasVersions(unseen)));
    await(store().deleteBucket(unseen));
    // A request to its owner makes the closed chunk continue without the forgotten replicas.
    EnforceFence wake =
        new EnforceFence(
            0, ChunkId.of(0, locked.name()), locked.policy(), cluster.system(1).ignoreRef());
    eventually()
        .until(
            () -> {
              Owners.get(cluster.system(1)).tell(wake);
              return replicas(1, locked).get(0L).hadForcedRecovery();
            });
    remove(locked, version);
    eventually().until(() -> !hasBlob(nodes.get(2), locked));
    eventually().until(() -> replicas(1, unseen).isEmpty());

    cluster.join(nodes.get(0));
    cluster.join(nodes.get(1));
    eventually().until(() -> await(store().get(unseen, KEY, Optional.empty())).isPresent());
    put(unseen);
    assertThat(
            await(store().listVersions(unseen, new ListQuery(KEY, "", ListQuery.Marker.START, 9)))
                .items())
        .hasSize(2);
    eventually().until(() -> await(store().log().newest(locked.name(), bytes(KEY))).isPresent());
    String prefix = FileJournal.QUARANTINE_PREFIX + ChunkId.of(0, locked.name());
    for (NodeDirectory node : nodes.subList(0, 2)) {
      eventually()
          .until(
              () -> node.path().toFile().list((any, name) -> name.startsWith(prefix)).length == 1);
    }
    assertThat(hasBlob(nodes.get(0), locked) && hasBlob(nodes.get(1), locked)).isTrue();
  }

  private void theFirstBucketWaitsForAStalledMember() throws Exception {
    BucketPresence member = ClusterView.get(cluster.system(0)).buckets();
    eventually().until(() -> !member.isPossible());
    Runnable resume = cluster.suspend(0, "ringo-cluster-view");
    Buckets impatient = new ObjectStore(cluster.system(1), Duration.ofSeconds(2)).buckets();
    assertThatThrownBy(() -> await(impatient.create(DomainName.of("first"), List.of())))
        .hasMessageContaining("must be reachable");
    resume.run();
    create("first");
    assertThat(member.isPossible()).isTrue();
  }
}
