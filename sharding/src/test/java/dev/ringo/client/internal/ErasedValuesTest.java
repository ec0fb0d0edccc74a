package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSelection;
import akka.actor.InternalActorRef;
import akka.stream.javadsl.Sink;
import dev.ringo.client.RingoClient;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.format.ByteArrays;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.Erasure;
import dev.ringo.format.file.ErasureFile;
import dev.ringo.forms.Form;
import dev.ringo.forms.StoredBytes;
import dev.ringo.journal.FileJournal;
import dev.ringo.maintenance.erasure.Eraser;
import dev.ringo.maintenance.erasure.ReplicaActors;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.ErasureRecord;
import dev.ringo.metadata.log.ProposalOutcome;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.EraseResult;
import dev.ringo.model.EraseResult.Erased;
import dev.ringo.model.ErasureReport;
import dev.ringo.model.FailedResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.KeysResult;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.ReadException;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.Replica;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.LocalErasures;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replication.Batch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.Protocol;
import dev.ringo.request.RequestSender;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.blob.IncomingBlob;
import dev.ringo.storage.blob.SpooledBlob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;

@Order(1)
@Execution(ExecutionMode.CONCURRENT)
@Tag("system")
@Tag(Form.TAG)
final class ErasedValuesTest {

  private static final Form FORM = Form.byDefault(Form.COMPRESSED);
  private static final DomainName NAME = DomainName.of("letters");
  private static final GetOptions CONFIRMED = GetOptions.within(AWAIT_TIMEOUT);

  private static void assertNoValue(RingoClient client, GetOptions options) throws Exception {
    ValuesResult<Value> result = await(client.get(NAME, bytes("k"), options));
    assertThat(((Found<Value>) result).values()).as(options.toString()).isEmpty();
  }

  private static void commit(LocalCluster cluster, String id, long upTo) throws Exception {
    ErasureRecord record = new ErasureRecord.Reinstate(List.of(new Erasure(NAME, id, upTo, 1)));
    assertThat(await(MetadataLog.get(cluster.system(0)).propose(record, AWAIT_TIMEOUT)))
        .isEqualTo(ProposalOutcome.APPLIED);
  }

  /** The replica keeps erased values until its node has erased them on the disk. */
  @Test
  void erasedValuesThatAReplicaStillHasAreNotReadInAnyWay() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      RingoClient client = cluster.client(0);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      assertThat(await(client.put(NAME, bytes("k"), bytes("v"), PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
      long creation =
          Services.of(cluster.system(0)).member().catalog().find(NAME).orElseThrow().creation();
      long later = Instant.now().plus(AWAIT_TIMEOUT).getEpochSecond();
      synchronized (Services.of(cluster.system(0)).local().rewriteLock()) {
        commit(cluster, Erasure.hash(creation, bytes("k")), later);

        assertNoValue(client, CONFIRMED);
        assertNoValue(client, CONFIRMED.since(Instant.EPOCH.plusSeconds(1)));
        assertNoValue(client, CONFIRMED.withRead(GetOptions.Read.ANY));
        KeysResult listing = await(client.keys(NAME, bytes(""), bytes(""), 9, CONFIRMED));
        assertThat(((KeysResult.Keys) listing).page().keys()).isEmpty();
      }
    }
  }

  @Test
  void aMemberTakesNoErasedValueFromANodeThatLagsBehind() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(1, 1, Map.of("ringo.domain.chunk-size", 20_000))) {
      RingoClient client = cluster.client(1);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
      await(client.put(NAME, bytes("sealed"), bytes("v"), options));
      for (int i = 0; i < 4; i++) {
        await(client.put(NAME, bytes("filler"), new byte[20_000], options));
      }
      await(client.put(NAME, bytes("open"), bytes("v"), options));
      long creation =
          Services.of(cluster.system(0)).member().catalog().find(NAME).orElseThrow().creation();
      GetOptions brief = GetOptions.within(Duration.ofSeconds(1));
      for (byte[] key : List.of(bytes("sealed"), bytes("open"))) {
        assertThat(((Found<Value>) await(client.get(NAME, key, CONFIRMED))).values()).hasSize(1);
        LocalErasures.add(
            Services.of(cluster.system(1)).local().erased(),
            new Erasure(NAME, Erasure.hash(creation, key), Long.MAX_VALUE, 1));
        assertThat(await(client.get(NAME, key, brief))).isInstanceOf(FailedResult.class);
        assertThat(await(client.keys(NAME, key, bytes(""), 9, brief)))
            .isInstanceOf(FailedResult.class);
        assertThatThrownBy(
                () ->
                    await(
                        client.versions(NAME, key, Optional.empty(), brief).run(cluster.system(1))))
            .hasCauseInstanceOf(ReadException.class);
      }
      assertThat(await(client.entries(NAME, Scan.of(ScanCursor.START), 1, brief)))
          .isInstanceOf(FailedResult.class);

      // A member that lags behind itself cannot tell what was erased.
      ActorSelection log =
          cluster.system(1).classicSystem().actorSelection("/system/ringo-metadata-log");
      InternalActorRef lagging = (InternalActorRef) await(log.resolveOne(AWAIT_TIMEOUT));
      lagging.suspend();
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> !MetadataLog.get(cluster.system(1)).hasLease());
      ValuesResult<Value> unleased =
          await(client.get(NAME, bytes("filler"), brief.withRead(GetOptions.Read.ANY)));
      lagging.resume(null);
      assertThat(unleased).isInstanceOf(FailedResult.class);
    }
  }

  @Test
  @Tag("nightly")
  void theEndOfAnErasureIsReportedWithoutAPoll() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      ErasedKeys erased = new ErasedKeys(cluster.system(0));
      Erasure erasure = new Erasure(NAME, Erasure.hash(1, bytes("k")), 1, 1);
      LocalErasures.add(erased, erasure);
      CompletionStage<Void> finished = erased.awaitFinished(erasure.id(), AWAIT_TIMEOUT);
      erased.markFinished(Set.of());
      assertThat(finished.toCompletableFuture()).isNotDone();
      erased.markFinished(Set.of(erasure));
      assertThat(finished.toCompletableFuture()).isDone();
      assertThat(erased.awaitFinished(erasure.id(), AWAIT_TIMEOUT).toCompletableFuture()).isDone();
    }
  }

  @Test
  void anErasureWaitsForANodeThatIsOnlySlow() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(2, 0, Map.of())) {
      RingoClient client = cluster.client(0);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT)));
      ActorSelection eraser =
          cluster.system(1).classicSystem().actorSelection("/system/" + Eraser.NAME);
      InternalActorRef slow = (InternalActorRef) await(eraser.resolveOne(AWAIT_TIMEOUT));
      slow.suspend();
      CompletionStage<EraseResult> erasure = client.erase(NAME, bytes("k"), AWAIT_TIMEOUT);
      Awaitility.await("the slow node to miss a question")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  await(client.erasures(AWAIT_TIMEOUT)).stream()
                      .anyMatch(one -> one.done().size() == 1));
      // Each list waits for the slow node as long as a request of the erasure does.
      await(client.erasures(AWAIT_TIMEOUT));
      await(client.erasures(AWAIT_TIMEOUT));
      slow.resume(null);
      assertThat(((Erased) await(erasure)).report().done()).hasSize(2);
    }
  }

  @Test
  @Tag("nightly")
  void aKeyIsErasedThoughTheFirstChunkOfItsDomainHasExpired() throws Exception {
    Map<String, Object> small =
        Map.of("ringo.domain.chunk-size", 20_000, "ringo.erasure.max-records", 2);
    try (LocalCluster cluster = LocalCluster.start(1, 1, small)) {
      await(cluster.client(0).create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      for (int i = 0; i < 10; i++) {
        PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
        assertThat(await(cluster.client(0).put(NAME, bytes("k"), new byte[5_000], options)))
            .isInstanceOf(Stored.class);
      }
      // Without a hit in the index, only the open chunk is read.
      LocalReplicaInventory local = Services.of(cluster.system(0)).local();
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> local.keyIndex().stats().indexed() == local.ofDomain(NAME).size() - 1);
      await(cluster.client(0).erase(NAME, bytes("absent"), AWAIT_TIMEOUT));
      assertThat(Services.of(cluster.system(0)).local().erased().searchedReplicas()).isOne();

      Catalog catalog = Services.of(cluster.system(0)).member().catalog();
      catalog.expire(
          NAME, new PolicyChange.Expire(0, false, Optional.empty()), catalog.policy(NAME));
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> catalog.policy(NAME).first() == 1);
      for (int member : new int[] {1, 0}) {
        assertThat(await(cluster.client(member).erase(NAME, bytes("k"), AWAIT_TIMEOUT)))
            .isInstanceOf(Erased.class);
        assertNoValue(cluster.client(member), CONFIRMED);
      }
      // At the limit, a key could be erased again, but a third one cannot.
      assertThat(await(cluster.client(0).erase(NAME, bytes("j"), AWAIT_TIMEOUT)))
          .isInstanceOfSatisfying(
              FailedResult.class,
              it -> assertThat(it.failure().message()).contains("ringo.erasure.max-records"));

      ReplicaActors stalled =
          new ReplicaActors(cluster.system(0), local, cluster.system(0).ignoreRef());
      ChunkId newest = ChunkId.of(local.ofDomain(NAME).lastKey(), NAME);
      assertThatThrownBy(() -> stalled.awaitAppends(newest, Duration.ofMillis(1)))
          .hasMessageContaining("stalled");
    }
  }

  /** A replica is not published while it reads its events, as after the previous erasure. */
  @Test
  @Tag("nightly")
  void aReplicaInMemoryIsErasedEvenWhileItIsNotPublished() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      RingoClient client = cluster.client(0);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      await(client.put(NAME, bytes("k"), bytes("v"), PutOptions.within(AWAIT_TIMEOUT)));
      await(client.erase(NAME, bytes("j"), AWAIT_TIMEOUT));
      LocalReplicaInventory local = Services.of(cluster.system(0)).local();
      Object published =
          ReflectionSupport.tryToReadFieldValue(
                  LocalReplicaInventory.class.getDeclaredField("published"), local)
              .get();
      PublishedReplica replica =
          (PublishedReplica) ((Map<?, ?>) published).remove(ChunkId.of(0, NAME));
      assertThat(replica.stored().entries()).isOne();

      long later = Instant.now().plus(AWAIT_TIMEOUT).getEpochSecond();
      commit(cluster, Erasure.hash(replica.info().creation(), bytes("k")), later);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(
              () -> local.ofDomains().values().stream().anyMatch(c -> c.stored().entries() == 0));
    }
  }

  @Test
  @Tag("nightly")
  void aBlobThatCannotBeRepairedIsNoDamageAfterItsErasure(@TempDir Path root) throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    try (LocalCluster cluster = LocalCluster.start(0, 0, Map.of())) {
      cluster.join(node);
      RingoClient client = cluster.client(0);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      assertThat(
              await(
                  client.put(
                      NAME, bytes("k"), new byte[300_000], PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
      Path chunk = node.path().resolve(ChunkId.of(0, NAME).directoryName());
      // Only a saved tail still has the blob.
      Path tail =
          Files.createDirectory(node.path().resolve("damaged." + ChunkId.of(0, NAME) + ".1-tail"));
      Path blob = BlobFiles.blobsIn(chunk).get(0);
      Files.copy(chunk.resolve("data"), tail.resolve("data"));
      Files.move(blob, tail.resolve(blob.getFileName()));
      StoreHealth health = Services.of(cluster.system(0)).local().health();
      Callable<Long> damaged =
          () -> health.report(Services.of(cluster.system(0)).local()).damaged();
      client.scrub();
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(damaged, count -> count == 1);

      await(client.erase(NAME, bytes("k"), AWAIT_TIMEOUT));
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(damaged, count -> count == 0);
      assertThat(BlobFiles.blobsIn(tail)).isEmpty();
    }
  }

  @Test
  @Tag("nightly")
  void aNodeRemembersAnyNumberOfErasedBlobs(@TempDir Path root) throws Exception {
    BlobFiles files = new BlobFiles(root);
    ChunkId chunk = ChunkId.of(0, NAME);
    Files.createDirectory(files.directoryOf(chunk));
    for (int i = 0; i < 11_000; i++) {
      files.delete(chunk, "value-" + i + "-0");
    }
    assertThat(files.isErased(chunk, "value-0-0")).isTrue();
    assertThat(files.isErased(chunk, "value-0-1")).isFalse();
  }

  private static String filesIn(Path directory) throws IOException {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.append(StoredBytes.recoverable(file));
      }
    }
    return all.toString();
  }

  /** Waits, because the node may replace a file while it is read. */
  private static void awaitGone(NodeDirectory node, String... texts) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .until(() -> Stream.of(texts).noneMatch(filesIn(node.path())::contains));
  }

  private static void assertVersions(LocalCluster cluster, EntryId... ids) throws Exception {
    RingoClient client = cluster.client(0);
    byte[] key = bytes("report");
    assertThat(
            await(
                client
                    .versions(NAME, key, Optional.empty(), CONFIRMED)
                    .map(version -> version.id())
                    .runWith(Sink.seq(), cluster.system(0))))
        .containsExactly(ids);
    assertThat(((Found<Value>) await(client.getLatest(NAME, key, CONFIRMED))).values())
        .extracting(Value::entry)
        .containsExactly(ids[ids.length - 1]);
  }

  @Test
  void erasedVersionsLeaveAllFilesAndTheOthersStay(@TempDir Path root) throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    byte[] key = bytes("report");
    try (LocalCluster cluster =
        LocalCluster.start(0, 1, FORM.settings(Map.of("ringo.domain.chunk-size", 20_000)))) {
      cluster.join(node);
      RingoClient client = cluster.client(0);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      EntryId[] ids = new EntryId[6];
      for (int i = 0; i < ids.length; i++) {
        // The blob seals the first chunk.
        byte[] value = Arrays.copyOf(bytes("secret-" + i), i == 4 ? 300_000 : 100);
        PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
        ids[i] = ((Stored) await(client.put(NAME, key, value, options))).entry();
      }
      LocalReplicaInventory local = Services.of(cluster.system(1)).local();
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> local.keyIndex().stats().indexed() == 1);
      FORM.awaitClosed(NAME, root);
      assertThat(StoredBytes.filesWith(root, "secret-1")).anyMatch(it -> it.endsWith("data"));

      List<CompletionStage<EraseResult>> erasures =
          Stream.of(ids[1], ids[4], ids[5])
              .map(id -> client.eraseVersion(NAME, key, id, AWAIT_TIMEOUT))
              .toList();
      assertThat(await(RequestSender.all(erasures))).hasOnlyElementsOfType(Erased.class);
      assertVersions(cluster, ids[0], ids[2], ids[3]);
      awaitGone(node, "secret-1", "secret-4", "secret-5");

      // The node crashes before it has carried out an erasure.
      long creation =
          Services.of(cluster.system(1)).member().catalog().find(NAME).orElseThrow().creation();
      String id = Erasure.idOf(creation, key, Optional.of(ids[3]));
      synchronized (local.rewriteLock()) {
        commit(cluster, id, ids[3].seconds());
        cluster.crash(1);
      }
      assertThat(filesIn(node.path())).contains("secret-3");
      cluster.join(node);
      assertVersions(cluster, ids[0], ids[2]);
      awaitGone(node, "secret-3");

      for (boolean isHeld : new boolean[] {true, false}) {
        FailedResult.orThrow(
            await(
                client.changePolicy(NAME, List.of(PolicyChange.hold(key, isHeld)), AWAIT_TIMEOUT)));
      }
      await(client.eraseVersion(NAME, key, ids[0], AWAIT_TIMEOUT));
      await(client.eraseVersion(NAME, key, ids[2], AWAIT_TIMEOUT));
      awaitGone(node, "secret", "report");
    }
  }

  @Test
  @Tag("nightly")
  void theDiscardedAttemptOfAnErasedVersionLeavesAllFiles(@TempDir Path root) throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    ChunkId chunk = ChunkId.of(0, NAME);
    byte[] key = bytes("report");
    try (LocalCluster cluster = LocalCluster.start(0, 0, Map.of())) {
      cluster.join(node);
      RingoClient client = cluster.client(0);
      PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      EntryId kept = ((Stored) await(client.put(NAME, key, new byte[300_000], options))).entry();

      // The owner's next put truncates these entries of another epoch.
      Services services = Services.of(cluster.system(0));
      PublishedReplica replica = services.local().replicaOf(chunk).orElseThrow();
      LogPosition end = replica.log().lastPosition();
      byte[] entries =
          ByteArrays.concat(
              List.of(
                  replica.stored().entryAt(end.index()).toByteArray(),
                  Frame.encode(EntryId.at(1), 0, key, bytes("secret")),
                  Frame.encode(EntryId.at(1), 0, bytes("j"), bytes("unrelated"))));
      Batch batch = new Batch(end.epoch().next(0), end.index() + 1, 3, Batch.Kind.DATA, entries);
      Protocol.Append append = new Protocol.Append(end.epoch(), end, List.of(batch), end.index());
      services
          .member()
          .rpc()
          .tell(
              replica.replica().node(),
              ReplicaHost.NAME,
              new ReplicaHost.ForReplica(
                  chunk, new Replica.Append(append, cluster.system(0).ignoreRef())));
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(
              () -> services.local().replicaOf(chunk).orElseThrow().log().last() == batch.last());
      Path directory = ChunkFile.of(node.path(), NAME, 0);
      Path quarantined = Files.createDirectory(node.path().resolve("damaged." + chunk + ".1"));
      Files.copy(directory.resolve("data"), quarantined.resolve("data"));
      Files.writeString(directory.resolve("value-1-00000002"), "secret");
      // A replica that is not in sync may still commit or discard the attempt.
      Path outOfSync = Files.createDirectory(ChunkFile.of(node.path(), NAME, 9)).resolve("data");
      Files.copy(directory.resolve("data"), outOfSync);
      EntryId retry = ((Stored) await(client.put(NAME, key, bytes("secret"), options))).entry();

      for (Path blob : BlobFiles.blobsIn(directory)) {
        Files.setLastModifiedTime(blob, FileTime.fromMillis(0));
      }
      CompletionStage<EraseResult> erasure = client.eraseVersion(NAME, key, retry, AWAIT_TIMEOUT);
      ErasedKeys erased = services.local().erased();
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> erased.searchedReplicas() > 0);
      synchronized (services.local().rewriteLock()) {
        assertThat(erased.unfinished()).isNotEmpty();
        assertThat(StoredBytes.recoverable(outOfSync)).contains("secret");
        Files.delete(outOfSync);
      }
      assertThat(((Erased) await(erasure)).report().done()).hasSize(1);

      awaitGone(node, "secret");
      assertVersions(cluster, kept);
      assertThat(BlobFiles.blobsIn(directory)).hasSize(1);
      Path tail = node.path().toFile().listFiles((in, name) -> name.endsWith("-tail"))[0].toPath();
      assertThat(filesIn(quarantined)).contains("unrelated", "report");
      assertThat(filesIn(tail)).contains("unrelated");
      assertThat(BlobFiles.blobsIn(tail)).isEmpty();
    }
  }

  @Test
  void aReturningNodeErasesTheVersionThatItMissed(@TempDir Path root) throws Exception {
    List<NodeDirectory> nodes = new ArrayList<>();
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      for (int i = 0; i < 3; i++) {
        nodes.add(NodeDirectory.create(root, NodeId.random()));
        cluster.join(nodes.get(i));
      }
      RingoClient client = cluster.client(1);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT)));
      PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
      EntryId id = ((Stored) await(client.put(NAME, bytes("k"), bytes("secret"), options))).entry();

      cluster.crash(3);
      ClusterView view = Services.of(cluster.system(1)).member().view();
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> !view.missing().isEmpty());
      assertThat(await(client.eraseVersion(NAME, bytes("k"), id, AWAIT_TIMEOUT)))
          .isInstanceOf(Erased.class);

      cluster.join(nodes.get(2));
      awaitGone(nodes.get(2), "secret");
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(
              () -> assertThat(nodes.get(2).path().resolve("erased")).content().contains("-" + id));
    }
  }

  /** A changed digit of a time would erase later values, too. */
  @Test
  @Tag("nightly")
  void aNodeWithADamagedErasureListRepeatsTheErasures(@TempDir Path root) throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      cluster.join(node);
      RingoClient client = cluster.client(0);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(2)));
      assertThat(await(client.erase(NAME, bytes("k"), AWAIT_TIMEOUT))).isInstanceOf(Erased.class);
      cluster.crash(1);
      Path list = node.path().resolve("erased");
      String intact = Files.readString(list);
      String damaged = intact.replaceFirst("^(\\w+ \\d+) \\d", "$1 9");
      Files.writeString(list, damaged);
      cluster.join(node);
      assertThat(await(client.put(NAME, bytes("k"), bytes("v"), PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
      for (int member : new int[] {0, 1}) {
        ValuesResult<Value> result = await(cluster.client(member).get(NAME, bytes("k"), CONFIRMED));
        assertThat(((Found<Value>) result).values()).as(damaged).hasSize(1);
      }
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(() -> assertThat(Files.readString(list)).isEqualTo(intact));
    }
  }

  /** The first attempt gets no reply, and the erasure covers ids with the current time. */
  @Test
  @Tag("nightly")
  void aPutOfAnErasedKeyIsStoredAlthoughItsOwnerFails() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 0, Map.of())) {
      RingoClient client = cluster.client(0);
      PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
      EntryId ahead = EntryId.at(Instant.now().getEpochSecond() + 3_600);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT)));
      await(client.put(NAME, bytes("k"), bytes("old"), options.withId(ahead)));
      assertThat(await(client.erase(NAME, bytes("k"), AWAIT_TIMEOUT))).isInstanceOf(Erased.class);
      PutResult other = await(client.put(NAME, bytes("j"), bytes("v"), options));

      cluster.crash(cluster.indexOf(((Stored) other).owner().id()));

      assertThat(await(cluster.client(0).put(NAME, bytes("k"), bytes("new"), options)))
          .isInstanceOf(Stored.class);
    }
  }

  /** As after the log was destroyed and rebuilt. */
  @Test
  void anErasureThatTheLogHasLostAppliesOnAllNodes(@TempDir Path root) throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      RingoClient client = cluster.client(0);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      long creation =
          Services.of(cluster.system(0)).member().catalog().find(NAME).orElseThrow().creation();
      for (long second : new long[] {100, 101}) {
        PutOptions options = PutOptions.within(AWAIT_TIMEOUT).withId(EntryId.at(second));
        await(client.put(NAME, bytes("k"), bytes("v" + second), options));
      }
      Path list = node.path().resolve("erased");
      new ErasureFile(node.path())
          .append(List.of(new Erasure(NAME, Erasure.hash(creation, bytes("k")), 100, 9)));
      cluster.join(node);

      ErasureReport report =
          ((Erased) await(client.erase(NAME, bytes("j"), AWAIT_TIMEOUT))).report();
      assertThat(report.done()).hasSize(2);
      assertThat(Files.readString(list)).contains(Erasure.hash(creation, bytes("j")));
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(await(client.erasures(AWAIT_TIMEOUT)))
                      .hasSize(2)
                      .allMatch(erasure -> erasure.done().size() == 2));
      assertThat(((Found<Value>) await(client.get(NAME, bytes("k"), CONFIRMED))).values())
          .extracting(Value::bytes)
          .containsExactly(bytes("v101"));
    }
  }

  /** The blob may be from a retry of a version's put, which is later and has another id. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anErasureIsNotDoneWhileABlobOfAnUnknownKeyExists(boolean isOfVersion, @TempDir Path root)
      throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    Path replica = node.path().resolve(ChunkId.of(0, NAME).directoryName());
    Path orphan = replica.resolve("value-" + EntryId.at(1_000) + "-00000000");
    try (LocalCluster cluster = LocalCluster.start(0, 0, Map.of())) {
      cluster.join(node);
      RingoClient client = cluster.client(0);
      DomainName other = DomainName.of("other");
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      await(client.create(other, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      EntryId version = EntryId.at(999);
      PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
      await(client.put(NAME, bytes("k"), bytes("secret"), options.withId(version)));
      await(client.put(NAME, bytes("kept"), new byte[300_000], options));
      Files.writeString(orphan, "secret");
      IncomingBlob upload = client.receive(NAME);
      SpooledBlob timedOut = upload.finish();
      BlobFiles blobs = Services.of(cluster.system(0)).local().blobs().orElseThrow().files();
      blobs.retain(timedOut, NAME, bytes("k"), timedOut.id());

      if (isOfVersion) {
        client.eraseVersion(NAME, bytes("k"), version, AWAIT_TIMEOUT);
      } else {
        client.erase(NAME, bytes("k"), AWAIT_TIMEOUT);
      }
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> Files.notExists(timedOut.file()));
      // A later erasure completes although the first does not.
      await(client.erase(other, bytes("k"), AWAIT_TIMEOUT));
      assertThat(await(client.erasures(AWAIT_TIMEOUT)))
          .extracting(report -> report.done().size())
          .containsExactly(1, 0);

      Files.delete(orphan);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(client.erasures(AWAIT_TIMEOUT)).get(1).working().isEmpty());
      assertThat(BlobFiles.blobsIn(replica)).hasSize(1);
    }
  }

  @Test
  void anErasureIsNotDoneWhileTheRestOfAReplicaLacksItsFile(@TempDir Path root) throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    Path replica = node.path().resolve(ChunkId.of(0, NAME).directoryName());
    try (LocalCluster cluster =
        LocalCluster.start(0, 1, FORM.settings(Map.of("ringo.domain.chunk-size", 20_000)))) {
      cluster.join(node);
      DomainName other = DomainName.of("other");
      for (DomainName name : List.of(NAME, other)) {
        await(cluster.client(1).create(name, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      }
      PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
      for (String key : List.of("secret", "next", "last")) {
        await(cluster.client(1).put(NAME, bytes(key), bytes("v".repeat(20_000)), options));
      }
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> Files.exists(replica.resolve("index")));
      FORM.awaitClosed(NAME, root);
      cluster.crash(1);
      Files.delete(replica.resolve("data"));
      cluster.join(node);
      RingoClient client = cluster.client(1);

      client.erase(NAME, bytes("secret"), AWAIT_TIMEOUT);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> !await(client.erasures(AWAIT_TIMEOUT)).isEmpty());
      await(client.erase(other, bytes("k"), AWAIT_TIMEOUT));

      assertThat(await(client.erasures(AWAIT_TIMEOUT)))
          .extracting(report -> report.done().size())
          .containsExactlyInAnyOrder(1, 0);
      assertThatThrownBy(() -> LocalReplicaInventory.blobNamesIn(replica))
          .as("its blobs are no orphans")
          .isInstanceOf(IOException.class);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(client.acceptLoss(NAME, AWAIT_TIMEOUT)) == 1);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  await(client.erasures(AWAIT_TIMEOUT)).stream()
                      .allMatch(it -> it.working().isEmpty()));
      awaitGone(node, "secret");
    }
  }

  /** The state left by a node that crashes while quarantining an unreadable replica. */
  @Test
  @Tag("nightly")
  void anEmptyDirectoryOfADamagedReplicaDoesNotHoldUpAnErasure(@TempDir Path root)
      throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    Files.createDirectory(
        node.path().resolve(FileJournal.QUARANTINE_PREFIX + ChunkId.of(0, NAME) + ".1"));
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      cluster.join(node);
      RingoClient client = cluster.client(0);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      assertThat(await(client.put(NAME, bytes("k"), bytes("v"), PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
      assertThat(await(client.erase(NAME, bytes("k"), AWAIT_TIMEOUT)))
          .isInstanceOfSatisfying(
              Erased.class, erased -> assertThat(erased.report().working()).isEmpty());
    }
  }

  @Test
  void aReplicaThatCannotBeReadDoesNotKeepTheValuesOfOthersOnTheDisk(@TempDir Path root)
      throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      cluster.join(node);
      RingoClient client = cluster.client(0);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      assertThat(
              await(
                  client.put(NAME, bytes("k"), bytes("secret"), PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
      Path data = node.path().resolve(ChunkId.of(0, NAME).directoryName()).resolve("data");
      assertThat(StoredBytes.recoverable(data)).contains("secret");
      DomainName other = DomainName.of("other");
      await(client.create(other, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      Files.createDirectories(
          node.path()
              .resolve(FileJournal.QUARANTINE_PREFIX + ChunkId.of(0, other) + ".1")
              .resolve("data"));
      assertThat(await(client.erase(NAME, bytes("j"), AWAIT_TIMEOUT)))
          .as("an unreadable replica of another domain delays nothing")
          .isInstanceOfSatisfying(
              Erased.class, done -> assertThat(done.report().working()).isEmpty());

      // The first directory of the pass. Reading a directory as a file fails.
      String first = ChunkId.DIRECTORY_PREFIX + "0".repeat(32);
      Files.createDirectories(node.path().resolve(first).resolve("data"));

      client.erase(NAME, bytes("k"), AWAIT_TIMEOUT);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> !StoredBytes.recoverable(data).contains("secret"));
      ErasedKeys erased = Services.of(cluster.system(1)).local().erased();
      assertThat(erased.unfinished()).isNotEmpty();
    }
  }
}
