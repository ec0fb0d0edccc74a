package dev.ringo.maintenance.compaction;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.client.RingoClient;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.embedded.MemberServices;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.format.Placeholder;
import dev.ringo.format.file.CheckedFile;
import dev.ringo.forms.FileDamage;
import dev.ringo.forms.Form;
import dev.ringo.journal.FileCheck;
import dev.ringo.journal.FileJournal;
import dev.ringo.maintenance.compaction.GarbageLedger.Estimate;
import dev.ringo.maintenance.compaction.GarbageLedger.State;
import dev.ringo.maintenance.erasure.ReplicaActors;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.CompactionRule;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.WriteOptions;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.Replica;
import dev.ringo.replica.blob.BlobHost;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.index.ObsoleteFile;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.request.object.Content;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.StoredLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas that are compacted to different degrees. The background compaction is not yet due. */
@Tag("system")
@Tag(Form.TAG)
final class ReplicaRewriteTest {

  private static final Form FORM = Form.byDefault(Form.PLAIN);
  private static final int PUTS = 10;
  private static final int VALUE_BYTES = 2_000;
  private static final byte[] KEY = LocalCluster.bytes("key");
  private static final Map<String, Object> SETTINGS =
      FORM.settings(
          Map.of("ringo.domain.chunk-size", PUTS * VALUE_BYTES, "ringo.compaction.delay", "1 day"));

  @TempDir private static Path root;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = LocalCluster.start(0, 0, SETTINGS);
    cluster.join(NodeDirectory.create(root, NodeId.random()));
    cluster.join(NodeDirectory.create(root, NodeId.random()));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void eventually(ThrowingRunnable check) {
    Awaitility.await().atMost(AWAIT_TIMEOUT).ignoreExceptions().untilAsserted(check);
  }

  /** Returns a bucket whose first chunk has only dead values. */
  private static DomainName fill(ActorSystem<?> system, String name) throws Exception {
    return fill(system, name, PUTS, VALUE_BYTES);
  }

  private static DomainName fill(ActorSystem<?> system, String name, int puts, int valueBytes)
      throws Exception {
    Bucket bucket = fillFirstChunk(system, name, puts, valueBytes);
    put(system, bucket, valueBytes);
    return bucket.name();
  }

  private static Bucket fillFirstChunk(ActorSystem<?> system, String name, int puts, int valueBytes)
      throws Exception {
    ObjectStore store = Services.of(system).objects().within(AWAIT_TIMEOUT);
    await(store.buckets().create(DomainName.of(name), List.of()));
    Bucket bucket = await(store.buckets().find(DomainName.of(name)));
    for (int i = 0; i < puts; i++) {
      put(system, bucket, valueBytes);
    }
    closed(system, bucket.name());
    if (Services.of(system).local().blobs().isPresent()) {
      FORM.awaitClosed(bucket.name(), root);
    }
    return bucket;
  }

  private static void put(ActorSystem<?> system, Bucket bucket, int valueBytes) throws Exception {
    put(system, bucket, "key", valueBytes);
  }

  private static void put(ActorSystem<?> system, Bucket bucket, String key, int valueBytes)
      throws Exception {
    await(
        Services.of(system)
            .objects()
            .within(AWAIT_TIMEOUT)
            .put(
                bucket,
                key,
                Content.of(new byte[valueBytes]),
                Metadata.NONE,
                WriteOptions.DEFAULT));
  }

  private static PublishedReplica closed(ActorSystem<?> system, DomainName bucket) {
    return Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(
            () ->
                Services.of(system)
                    .local()
                    .replicaOf(ChunkId.of(0, bucket))
                    .filter(PublishedReplica::isClosed),
            Optional::isPresent)
        .orElseThrow();
  }

  private static ReplicaActors actors(ActorSystem<?> system) {
    MemberServices member = Services.of(system).member();
    return new ReplicaActors(
        system,
        Services.of(system).local(),
        Services.of(system)
            .member()
            .rpc()
            .<ReplicaHost.Command>actorOn(member.view().self().orElseThrow().id(), ReplicaHost.NAME)
            .orElseThrow());
  }

  /** Starts over if the scrubber has replaced the file meanwhile. */
  private static BitSet compact(ActorSystem<?> system, DomainName bucket) {
    BitSet removed = new BitSet();
    eventually(
        () -> {
          PublishedReplica replica = closed(system, bucket);
          BitSet dead =
              new GarbageSearch(
                      new KeyHistories(Services.of(system).reads(), bucket),
                      replica,
                      RetentionPolicy.NONE,
                      new BitSet())
                  .run()
                  .indexes();
          assertThat(new ReplicaRewrite(actors(system), replica, dead).run(() -> true)).isTrue();
          removed.or(dead);
        });
    assertThat(closed(system, bucket).entries().entries()).isZero();
    return removed;
  }

  /** Zeroes the start of an entry, and waits until all frames of the file are intact again. */
  private static void assertRepaired(
      ActorSystem<?> system, DomainName bucket, int index, boolean reloads) throws IOException {
    ChunkId chunk = ChunkId.of(0, bucket);
    Path data = FileJournal.directory(system).resolve(chunk.directoryName()).resolve("data");
    FORM.awaitClosed(bucket, root);
    StoredLog log = closed(system, bucket).stored();
    byte[] placeholder = Placeholder.compact(log.entryAt(index).toByteArray());
    FileDamage.zero(data, log.offsetOf(index), log.offsetOf(index) + Frame.OVERHEAD);
    if (reloads) {
      actors(system).tell(chunk, Replica.Reindex.INSTANCE);
      actors(system).awaitAppends(chunk);
    }
    eventually(
        () ->
            assertThat(
                    Placeholder.compact(
                        closed(system, bucket).stored().entryAt(index).toByteArray()))
                .isEqualTo(placeholder));
    assertThat(FileCheck.part(system, chunk.directoryName(), 0, Integer.MAX_VALUE).damaged())
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCompactedReplicaRepairsAnother(boolean reloads) throws Exception {
    DomainName bucket = fill(cluster.system(0), "repaired-" + reloads);
    closed(cluster.system(1), bucket);
    BitSet dead = compact(cluster.system(0), bucket);
    assertThat(dead.cardinality()).isEqualTo(PUTS);
    assertRepaired(cluster.system(1), bucket, dead.nextSetBit(0), reloads);
  }

  @Test
  void anUncompactedEntryIsRepairedWhole() throws Exception {
    DomainName bucket = fill(cluster.system(0), "whole");
    PublishedReplica replica = closed(cluster.system(1), bucket);
    int index = replica.stored().indexesOf(KEY, replica.seal()).findFirst().orElseThrow();
    assertRepaired(cluster.system(1), bucket, index, false);
    assertThat(closed(cluster.system(1), bucket).stored().entryAt(index).frame().value())
        .hasSize(VALUE_BYTES);
  }

  @Test
  void aFileWithAnUnreadableEntryIsRewrittenFromAnotherReplica() throws Exception {
    ActorSystem<?> system = cluster.system(1);
    DomainName bucket = fill(cluster.system(0), "unreadable");
    PublishedReplica replica = closed(system, bucket);
    long file = replica.dataFileId();
    int index = replica.stored().indexesOf(KEY, replica.seal()).findFirst().orElseThrow();
    byte[] entry = replica.stored().entryAt(index).toByteArray();
    long offset = replica.stored().offsetOf(index) + VALUE_BYTES / 2;
    FileDamage.change(directoryOf(1, bucket).resolve("data"), offset);

    eventually(
        () -> {
          // As the repairer does after each failed read.
          Services.of(system).local().health().unreadable(replica.info().id(), "bad sector");
          Services.of(system).local().changed(replica.info().id());
          assertThat(closed(system, bucket).dataFileId()).isNotEqualTo(file);
        });
    eventually(
        () ->
            assertThat(closed(system, bucket).stored().entryAt(index).toByteArray())
                .isEqualTo(entry));
  }

  @Test
  void aPlaceholderIsRepaired() throws Exception {
    DomainName bucket = fill(cluster.system(0), "placeholders");
    BitSet dead = compact(cluster.system(0), bucket);
    assertThat(compact(cluster.system(1), bucket)).isEqualTo(dead);
    assertRepaired(cluster.system(1), bucket, dead.nextSetBit(0), false);
  }

  @Test
  void aHistoryIsReadWithoutItsValues() throws Exception {
    DomainName bucket = fill(cluster.system(0), "heads", 1, 30_000);
    for (int node = 0; node < 2; node++) {
      closed(cluster.system(node), bucket);
      FileDamage.change(directoryOf(node, bucket).resolve("data"), 15_000);
    }
    assertThat(new KeyHistories(Services.of(cluster.system(0)).reads(), bucket).of(KEY))
        .map(ObjectEntry::length)
        .containsExactly(30_000L, 30_000L);
  }

  @Test
  void aHistoryOfSeveralPagesIsComplete() throws Exception {
    DomainName bucket = fill(cluster.system(0), "pages", 70, 4_000);
    List<Long> counts = new ArrayList<>();
    new KeyHistories(Services.of(cluster.system(0)).reads(), bucket)
        .forEach(
            List.of(LocalCluster.bytes("later"), KEY),
            (key, history) -> counts.add(history.count()));
    assertThat(counts).containsExactly(71L, 0L);
  }

  private static Path directoryOf(int node, DomainName bucket) {
    return FileJournal.directory(cluster.system(node))
        .resolve(ChunkId.of(0, bucket).directoryName());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedRepairOfABlobIsRetriedUntilItSucceedsOrIsObsolete(boolean compacts) throws Exception {
    ActorSystem<?> system = cluster.system(0);
    // Only a live value counts as damaged.
    Bucket live = fillFirstChunk(system, "blob-" + compacts, 1, 300_000);
    DomainName bucket = live.name();
    PublishedReplica replica = closed(system, bucket);
    closed(cluster.system(1), bucket);
    int index = replica.stored().indexesOf(KEY, replica.seal()).findFirst().orElseThrow();
    BlobRef blob = replica.stored().entryAt(index).blobRef().orElseThrow();
    Path own = directoryOf(0, bucket).resolve(blob.name());
    Path other = directoryOf(1, bucket).resolve(blob.name());
    Files.delete(own);
    Path hidden = Files.move(other, root.resolve(blob.name()));
    LocalReplicaInventory local = Services.of(system).local();

    local
        .blobs()
        .orElseThrow()
        .host()
        .tell(new BlobHost.Check(replica.info().id(), blob, system.ignoreRef()));
    eventually(() -> assertThat(local.health().report(List.of(replica)).damaged()).isOne());
    if (compacts) {
      put(system, live, 300_000);
      compact(system, bucket);
    } else {
      Files.move(hidden, other);
    }

    eventually(() -> assertThat(local.health().report(List.of(replica)).damaged()).isZero());
    assertThat(Files.exists(own)).isNotEqualTo(compacts);
  }

  @Test
  void obsoleteEntriesCountAfterARewriteOfTheirOwnLogAndAreDeletedWithIt() throws Exception {
    ActorSystem<?> system = cluster.system(0);
    DomainName bucket = fill(system, "obsolete", 1, 30_000);
    BitSet indexes = BitSet.valueOf(new long[] {4});
    ObsoleteFile before = new ObsoleteFile(system, closed(system, bucket));
    before.write(indexes);
    assertThat(before.read()).isEqualTo(new BitSet());
    compact(system, bucket);
    ObsoleteFile after = new ObsoleteFile(system, closed(system, bucket));
    assertThat(after.read()).isEqualTo(indexes);

    Path file = directoryOf(0, bucket).resolve(FileJournal.OBSOLETE);
    String text = CheckedFile.read(file);
    Files.writeString(file, Files.readString(file).replace("\n04", "\n06"));
    assertThat(after.read()).as("damaged").isEqualTo(new BitSet());
    CheckedFile.replace(file, text.replaceFirst(" ", " 1"));
    assertThat(after.read()).as("of another seal").isEqualTo(new BitSet());

    await(RingoClient.get(system).delete(bucket, AWAIT_TIMEOUT));
    eventually(() -> assertThat(file.getParent()).doesNotExist());
  }

  @Test
  void aRewriteThatMayNotProceedLeavesNoTrace() throws Exception {
    ActorSystem<?> system = cluster.system(0);
    DomainName bucket = fill(system, "refused");
    PublishedReplica replica = closed(system, bucket);
    BitSet all = new BitSet();
    all.set(1, (int) replica.seal());
    assertThat(new ReplicaRewrite(actors(system), replica, all).run(() -> false)).isFalse();
    assertThat(closed(system, bucket).entries().entries()).isEqualTo(PUTS);
    assertThat(FileJournal.directory(system).resolve(replica.info().id().directoryName()))
        .isDirectoryNotContaining("glob:**/data-*");
  }

  @Test
  void aScanOnAnyNodeKeepsTheValuesThatWereOverwrittenAfterItsEnd() throws Exception {
    DomainName bucket = fill(cluster.system(0), "scanned");
    closed(cluster.system(1), bucket);
    ScanResult page =
        await(
            RingoClient.get(cluster.system(1))
                .entries(bucket, Scan.of(ScanCursor.START), 1, KeyHistories.OPTIONS));
    ScanCursor end = ((ScanResult.Page) page).more().flatMap(Scan::end).orElseThrow();
    MemberServices member = Services.of(cluster.system(0)).member();
    Approvals approvals =
        new Approvals(member.view(), member.rpc(), member.clock(), member.catalog());
    eventually(() -> assertThat(approvals.propose(bucket, 0, end)).isEmpty());
    assertThat(approvals.propose(bucket, 0, new ScanCursor(end.chunk(), end.index() + 1)))
        .hasValueSatisfying(obstacle -> assertThat(obstacle).contains("refuses while a scan"));
  }

  @Test
  @Tag("nightly")
  void aReplicaInMemoryIsCompacted() throws Exception {
    try (LocalCluster memory = LocalCluster.start(1, 0, SETTINGS)) {
      DomainName bucket = fill(memory.system(0), "memory");
      compact(memory.system(0), bucket);
      ValuesResult<Value> left =
          await(RingoClient.get(memory.system(0)).get(bucket, KEY, KeyHistories.OPTIONS));
      assertThat(((ValuesResult.Found<Value>) left).values())
          .map(Value::chunkNumber)
          .containsExactly(1L);
    }
  }

  @Test
  void garbageIsFoundWithoutScanningLocalReplicas() throws Exception {
    ActorSystem<?> system = cluster.system(0);
    Services node = Services.of(system);
    ObjectStore store = node.objects().within(AWAIT_TIMEOUT);
    DomainName name = DomainName.of("tracked");
    await(store.buckets().create(name, List.of()));
    Bucket bucket = await(store.buckets().find(name));
    GarbageLedger ledger = new GarbageLedger(Optional.empty(), ScanCursor.START);
    ledger.track(1);
    AtomicInteger scanned = new AtomicInteger();
    GarbageTracker.Heads counting =
        (domain, scan, max, options) ->
            node.scans()
                .unrecordedHeads(domain, scan, max, options)
                .whenComplete(
                    (page, failure) ->
                        scanned.addAndGet(((ScanResult.Page) page).entries().size()));
    GarbageTracker tracker =
        new GarbageTracker(
            counting,
            new KeyHistories(node.reads(), name),
            node.local(),
            node.member().catalog().states(),
            ledger);
    long perEntry = CompactionRule.garbageOf(new ObjectEntry(new EntryId(1), 0, 0, Metadata.NONE));

    for (long chunk : List.of(0L, 1L)) {
      for (int i = 0; i < PUTS; i++) {
        put(system, bucket, chunk + "/" + i, 1);
      }
      put(system, bucket, "0/" + chunk, 1);
      await(store.delete(bucket, chunk + "/5", Optional.empty(), WriteOptions.DEFAULT));
      put(system, bucket, chunk + "/last", PUTS * VALUE_BYTES);
      eventually(() -> assertThat(node.local().ofDomain(name).get(chunk).isClosed()).isTrue());
      assertThat(tracker.advance()).isFalse();
    }
    // Each chunk has a deleted value and its tombstone. Both have overwritten one in the first.
    assertThat(ledger.of(0).bytes()).isEqualTo(4 * perEntry);
    assertThat(ledger.of(1).bytes()).isEqualTo(2 * perEntry);
    assertThat(scanned).as("entries scanned, one per round").hasValueLessThanOrEqualTo(2);
  }

  @Test
  void aLedgerSurvivesARestartAndADamagedOneCausesASearch(@TempDir Path directory)
      throws IOException {
    Optional<Path> file = Optional.of(directory.resolve("ledger"));
    GarbageLedger saved = new GarbageLedger(file, ScanCursor.START);
    saved.add(0, 7);
    saved.add(1, 1);
    saved.request(1);
    saved.set(2, Estimate.UNKNOWN);
    saved.moveTo(new ScanCursor(1, 5));
    saved.save();
    assertThat(CheckedFile.read(file.get()).lines().skip(1))
        .as("the numbers that 0.2.0 reads and writes")
        .containsExactlyInAnyOrder("0 7", "1 4611686018427387903", "2 2305843009213693951");
    GarbageLedger loaded = new GarbageLedger(file, new ScanCursor(3, 1));
    loaded.track(0);
    assertThat(loaded.of(0)).isEqualTo(new Estimate(7, State.COUNTED));
    assertThat(loaded.of(1)).isEqualTo(new Estimate(1, State.REQUESTED));
    assertThat(loaded.of(2)).isEqualTo(Estimate.UNKNOWN);
    assertThat(loaded.cursor()).isEqualTo(saved.cursor());

    Files.writeString(file.get(), Files.readString(file.get()).replace('7', '0'));
    GarbageLedger rebuilt = new GarbageLedger(file, new ScanCursor(3, 1));
    rebuilt.track(0);
    assertThat(rebuilt.of(0)).isEqualTo(Estimate.UNKNOWN);
  }
}
