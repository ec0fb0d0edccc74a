package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Sink;
import dev.ringo.bucket.ListQuery;
import dev.ringo.bucket.ObjectPage;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.forms.StoredBytes;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.ValueResult;
import dev.ringo.model.Version;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.WriteOptions;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.ReplicaOnDisk;
import dev.ringo.replication.ChunkState;
import dev.ringo.request.object.Content;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage that no replica can repair costs only the values that it has hit. */
@Tag("system")
final class HolesTest {
  private static final DomainName NAME = DomainName.of("archive");
  private static final GetOptions GET = GetOptions.within(AWAIT_TIMEOUT);

  @TempDir private Path root;
  private final List<NodeDirectory> nodes = new ArrayList<>();
  private LocalCluster cluster = LocalCluster.start(0, 0, Map.of("ringo.value.inline-max", 4096));

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void onlyTheDamagedObjectsFailUntilTheyArePutAgainOrDeleted() throws Exception {
    join();
    ObjectStore store = Services.of(cluster.system(0)).objects().within(AWAIT_TIMEOUT);
    await(store.buckets().create(NAME, List.of()));
    Bucket bucket = await(store.buckets().find(NAME));
    for (String key : List.of("before", "deleted", "replaced")) {
      put(store, bucket, key, "old");
    }
    long from = Files.size(data(0));
    await(store.delete(bucket, "deleted", Optional.empty(), WriteOptions.DEFAULT));
    put(store, bucket, "replaced", "new");
    put("native", 10);
    long to = Files.size(data(0));
    put(store, bucket, "after", "old");
    ReplicaOnDisk.zero(data(0), from, to);

    assertThat(await(store.list(bucket, new ListQuery("", "", ListQuery.Marker.START, 10))).items())
        .extracting(ObjectPage.Item::key)
        .containsExactly("after", "before", "native", "replaced");
    assertThat(await(store.get(bucket, "deleted", Optional.empty()))).isEmpty();
    assertThat(await(store.get(bucket, "after", Optional.empty()))).isPresent();
    assertThatThrownBy(() -> await(store.get(bucket, "replaced", Optional.empty())))
        .hasMessageContaining(Failure.KEY_DAMAGED.message());
    awaitNamed("native", "replaced");
    assertThat(
            await(
                cluster
                    .client(0)
                    .versions(NAME, bytes("native"), Optional.empty(), GET)
                    .runWith(Sink.seq(), cluster.system(0))))
        .extracting(Version::sha256)
        .containsExactly(Optional.empty());

    put(store, bucket, "replaced", "again");
    awaitNamed("native");
    assertThat(await(store.get(bucket, "replaced", Optional.empty())).orElseThrow().value().bytes())
        .isEqualTo(bytes("again"));
    await(store.delete(bucket, "native", Optional.empty(), WriteOptions.DEFAULT));
    awaitNamed();
    Awaitility.await("the removal of the holes")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                Services.of(cluster.system(0))
                    .local()
                    .replicaOf(ChunkId.of(0, NAME))
                    .filter(it -> !it.stored().isDamaged())
                    .isPresent());
    assertThat(
            await(cluster.client(0).domain(NAME).entries().runWith(Sink.seq(), cluster.system(0))))
        .hasSize(3);

    // The bucket's first chunk is sealed by now.
    ReplicaOnDisk.zero(data(0), 0, Files.size(data(0)));
    assertThat(
            await(store.log().head(bucket, bytes("after"), Optional.empty()))
                .orElseThrow()
                .version()
                .size())
        .isEqualTo(3);
    await(store.delete(bucket, "after", Optional.of(VersionId.NULL), WriteOptions.DEFAULT));
    EntryId before =
        await(store.log().describe(NAME, bytes("before"), Optional.empty()))
            .orElseThrow()
            .entry()
            .id();
    assertThat(await(cluster.client(0).eraseVersion(NAME, bytes("before"), before, AWAIT_TIMEOUT)))
        .isNotInstanceOf(FailedResult.class);
    awaitNamed("replaced");
  }

  @Test
  void theOnlyCopyIsReplicatedWithItsHolesWhichCanBeErased() throws Exception {
    join();
    fill(3);
    damage(0);
    join();
    join();
    awaitInSync(0, 1, 2);
    awaitNamed("blob", "inline");
    assertThat(get("inline")).isEqualTo(new ValueResult.Failed<>(Failure.KEY_DAMAGED));

    for (String key : List.of("blob", "inline")) {
      assertThat(await(cluster.client(0).erase(NAME, bytes(key), AWAIT_TIMEOUT)))
          .isNotInstanceOf(FailedResult.class);
    }
    awaitNamed();
    for (int node = 0; node < 3; node++) {
      assertThat(StoredBytes.recoverable(data(node))).doesNotContain("inline");
    }
    cluster.crash(0);
    assertThat(List.of(get("first"), get("last"))).allMatch(ValueResult.Found.class::isInstance);
  }

  @Test
  void aReplacedReplicaFillsTheHolesBeforeItIsDropped() throws Exception {
    join();
    join();
    join();
    fill(2);
    int[] holders = IntStream.range(0, 3).filter(it -> Files.exists(data(it))).toArray();
    damage(holders[0]);
    cluster.crash(holders[1]);
    cluster.awaitRemovals();
    awaitInSync(holders[0], 3 - holders[0] - holders[1]);

    awaitNamed("blob", "inline");

    cluster.join(nodes.get(holders[1]));
    awaitInSync(holders);
    assertThat(List.of(get("blob"), get("inline"))).allMatch(ValueResult.Found.class::isInstance);
    awaitNamed();
  }

  /** The large value is the last copy. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("nightly")
  void anOnlyCopyWithoutItsDataFileIsReportedAndKeepsItsBlobs(boolean isPassivated)
      throws Exception {
    join();
    fill(1);
    if (isPassivated) {
      passivate();
    }

    Files.delete(data(0));

    cluster.client(0).scrub();

    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () -> {
              assertThat(await(cluster.client(0).health(AWAIT_TIMEOUT)).missing()).isEqualTo(1);
              assertThat(await(cluster.client(0).scrubStatus(AWAIT_TIMEOUT)).get(0).report())
                  .hasValueSatisfying(
                      it ->
                          assertThat(List.<Number>of(it.left(), it.disk().damaged()))
                              .containsExactly(0, 1L));
            });
    assertThat(BlobFiles.blobsIn(data(0).getParent())).hasSize(1);
  }

  /** Regression: the second request to reopen it met an actor that could not recover. */
  @Test
  @Tag("nightly")
  void theFileCheckHasATruncatedIdleReplicaRebuilt() throws Exception {
    cluster.close();
    cluster =
        LocalCluster.start(
            0, 0, Map.of("ringo.value.inline-max", 4096, "ringo.scrub.file-check-period", "1s"));
    join();
    join();
    fill(2);
    passivate();
    long length = Files.size(data(0));
    for (Path file : List.of(data(0).resolveSibling("heads"), data(0))) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(file.equals(data(0)) ? length / 2 : 0);
      }
    }

    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> await(cluster.client(0).health(AWAIT_TIMEOUT)),
            it -> it.quarantined() == 1 && it.state() == ClusterHealth.State.OK);
    assertThat(data(0)).content(ISO_8859_1).contains("of last");
  }

  private void passivate() {
    LocalReplicaInventory local = Services.of(cluster.system(0)).local();
    ChunkId chunk = ChunkId.of(0, NAME);
    local.requestSeal(chunk);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> local.replicaOf(chunk).filter(it -> it.stored().isPassivated()).isPresent());
  }

  private void join() throws IOException {
    nodes.add(NodeDirectory.create(root, NodeId.random()));
    cluster.join(nodes.get(nodes.size() - 1));
  }

  private Path data(int node) {
    return ChunkFile.of(nodes.get(node).path(), NAME, 0).resolve("data");
  }

  private void fill(int replicas) throws Exception {
    cluster.create(NAME.toString(), CreateOptions.within(AWAIT_TIMEOUT).withReplicas(replicas));
    put("first", 10);
    put("inline", 10);
    put("blob", 50_000);
    put("last", 10);
  }

  private void damage(int node) throws IOException {
    int at = Files.readString(data(node), ISO_8859_1).indexOf("inline") + "inline".length();
    ReplicaOnDisk.zero(data(node), at, at + 8);
    ReplicaOnDisk.zero(BlobFiles.blobsIn(data(node).getParent()).get(0), 0, 8);
  }

  private void put(String key, int repetitions) throws Exception {
    assertThat(
            await(
                cluster
                    .client(0)
                    .put(
                        NAME,
                        bytes(key),
                        bytes(("of " + key).repeat(repetitions)),
                        PutOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(PutResult.Stored.class);
  }

  private static void put(ObjectStore store, Bucket bucket, String key, String value)
      throws Exception {
    await(store.put(bucket, key, Content.of(bytes(value)), Metadata.NONE, WriteOptions.DEFAULT));
  }

  private ValueResult<byte[]> get(String key) throws Exception {
    return await(cluster.client(0).domain(NAME).withGets(GET).getFirst(bytes(key)));
  }

  private void awaitInSync(int... expected) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () -> {
              ChunkState state =
                  Services.of(cluster.system(0))
                      .member()
                      .catalog()
                      .states()
                      .find(ChunkId.of(0, NAME))
                      .orElseThrow();
              assertThat(state.outOfSync()).isEmpty();
              assertThat(state.nodes())
                  .hasSameElementsAs(
                      IntStream.of(expected).mapToObj(it -> nodes.get(it).node()).toList());
            });
  }

  /** Waits until every node names these keys, and counts no other damage. */
  private void awaitNamed(String... keys) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(await(cluster.client(0).scrubStatus(AWAIT_TIMEOUT)))
                    .isNotEmpty()
                    .allSatisfy(
                        node ->
                            assertThat(node.report())
                                .hasValueSatisfying(
                                    it -> {
                                      assertThat(it.unfound())
                                          .map(value -> new String(value.key(), ISO_8859_1))
                                          .containsExactlyInAnyOrder(keys);
                                      assertThat(it.disk().damaged()).isEqualTo(keys.length);
                                    })));
  }
}
