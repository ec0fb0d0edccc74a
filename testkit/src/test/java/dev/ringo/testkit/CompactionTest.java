package dev.ringo.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Source;
import dev.ringo.bucket.ListQuery;
import dev.ringo.bucket.MultipartUploads;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.client.RingoClient;
import dev.ringo.embedded.Services;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.DataChannel;
import dev.ringo.format.file.EntryReader;
import dev.ringo.forms.Form;
import dev.ringo.job.JobStatus;
import dev.ringo.journal.FileJournal;
import dev.ringo.maintenance.proof.Proofs;
import dev.ringo.metadata.Catalog;
import dev.ringo.model.GetOptions;
import dev.ringo.model.KeysResult;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ValueResult;
import dev.ringo.monitoring.Quotas;
import dev.ringo.node.Main;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectLock;
import dev.ringo.objects.Upload;
import dev.ringo.objects.WriteOptions;
import dev.ringo.proof.ChunkRoot;
import dev.ringo.proof.GrowthProof;
import dev.ringo.reader.DomainReader;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.index.SealedKeyIndex;
import dev.ringo.request.object.Content;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Compaction of buckets on three nodes on disk. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("system")
@Tag(Form.TAG)
final class CompactionTest {

  private static final Form FORM = Form.byDefault(Form.COMPRESSED);
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final GetOptions RAW = GetOptions.within(TIMEOUT).raw();
  private static final int NODES = 3;
  private static final int BLOB_BYTES = 300_000;

  @AutoClose private static RingoCluster cluster;
  private static ObjectStore store;
  private static RingoClient client;

  @BeforeAll
  static void start() {
    cluster =
        RingoCluster.startOnDisk(
            NODES,
            FORM.settings("ringo.compaction.delay=300ms", "ringo.compaction.seal-garbage=250000"));

    cluster.awaitHealthy();
    store = Services.of(cluster.system(0)).objects().within(TIMEOUT);
    client = cluster.client(0);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static void eventually(ThrowingRunnable check) {
    Awaitility.await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(check);
  }

  private static Bucket create(String name) {
    join(store.buckets().create(DomainName.of(name), List.of()));
    return join(store.buckets().find(DomainName.of(name)));
  }

  private static byte[] content(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private static void put(Bucket bucket, String key, int length) {
    join(store.put(bucket, key, Content.of(content(length)), Metadata.NONE, WriteOptions.DEFAULT));
  }

  private static void delete(Bucket bucket, String key) {
    join(store.delete(bucket, key, Optional.empty(), WriteOptions.DEFAULT));
  }

  private static Optional<byte[]> get(Bucket bucket, String key) {
    return join(store.get(bucket, key, Optional.empty()))
        .map(it -> ((ValueResult.Found<byte[]>) join(client.bytes(it.value(), RAW))).value());
  }

  private static Path firstChunk(Bucket bucket, int node) {
    return FileJournal.directory(cluster.system(node))
        .resolve(ChunkId.of(0, bucket.name()).directoryName());
  }

  private static void awaitForm(Bucket bucket) {
    FORM.awaitClosed(bucket.name(), cluster.node(0).directory().orElseThrow().getParent());
  }

  private static Path ledgerOf(Bucket bucket, int node) {
    return FileJournal.directory(cluster.system(node))
        .resolve("compaction")
        .resolve(ChunkId.of(0, bucket.name()).toString());
  }

  private static void assertBlobs(Bucket bucket, int count) throws IOException {
    for (int node = 0; node < NODES; node++) {
      assertThat(BlobFiles.blobsIn(firstChunk(bucket, node))).hasSize(count);
    }
  }

  private static void ringo(Object... command) {
    String[] arguments =
        Stream.concat(Stream.of(command), Stream.of("--url", cluster.node(0).gateway()))
            .map(Object::toString)
            .toArray(String[]::new);
    assertThat(Main.ringo(arguments).execute(arguments)).as(String.join(" ", arguments)).isZero();
  }

  @Test
  void spaceReturnsAndProofsAndListingsStillWork() throws IOException {
    Bucket bucket = create("churn");
    for (int i = 0; i < 30; i++) {
      put(bucket, "hot", 1_000 + i);
      put(bucket, "gone-" + i, 1_000);
      delete(bucket, "gone-" + i);
    }
    put(bucket, "large", BLOB_BYTES);
    Proofs proofs = Services.of(cluster.system(0)).proofs();
    ChunkRoot before = join(proofs.since(bucket.name(), 0, 1, TIMEOUT)).signed().state().log();
    put(bucket, "large", BLOB_BYTES + 1);

    eventually(() -> assertBlobs(bucket, 1));
    for (int node = 0; node < NODES; node++) {
      assertThat(DataChannel.logicalSize(firstChunk(bucket, node).resolve("data")))
          .isLessThan(15_000);
    }
    awaitForm(bucket);
    assertThat(get(bucket, "hot")).contains(content(1_029));
    assertThat(get(bucket, "large")).contains(content(BLOB_BYTES + 1));
    assertThat(get(bucket, "gone-0")).isEmpty();
    eventually(
        () ->
            assertThat(
                    ((KeysResult.Keys)
                            join(client.keys(bucket.name(), new byte[0], new byte[0], 100, RAW)))
                        .page()
                        .keys())
                .map(key -> new String(key, UTF_8))
                .containsExactly("hot", "large"));
    GrowthProof growth = join(proofs.since(bucket.name(), 0, before.entries(), TIMEOUT));
    assertThat(growth.isValid()).isTrue();
    assertThat(growth.earlier()).isEqualTo(before);

    assertThat(EntryReader.blobNamesOf(firstChunk(bucket, 1))).hasSize(1);
  }

  private static void copy(Bucket from, Bucket to) {
    Content content =
        Content.copyOf(join(store.get(from, "key", Optional.empty())).orElseThrow().value());
    join(store.put(to, "key", content, Metadata.NONE, WriteOptions.DEFAULT));
  }

  private static Path onlyBlob(Bucket bucket, int node) throws IOException {
    return BlobFiles.blobsIn(firstChunk(bucket, node)).get(0);
  }

  @Test
  @Tag("nightly")
  void aLinkedCopyAndItsOriginalAreRepairedAndCompactedIndependently() throws IOException {
    Bucket original = create("original");
    Bucket kept = create("kept-copy");
    Bucket deleted = create("deleted-copy");
    put(original, "key", BLOB_BYTES);
    eventually(() -> assertBlobs(original, 1));
    copy(original, kept);
    copy(original, deleted);
    eventually(() -> assertBlobs(kept, 1));
    for (int node = 0; node < NODES; node++) {
      assertThat(Files.isSameFile(onlyBlob(original, node), onlyBlob(kept, node))).isTrue();
    }

    delete(deleted, "key");
    eventually(() -> assertBlobs(deleted, 0));
    List<Path> shared = List.of(onlyBlob(original, 0), onlyBlob(kept, 0));
    assertThat(shared.get(0)).hasBinaryContent(content(BLOB_BYTES));

    Files.write(shared.get(0), new byte[] {1, 2, 3}, StandardOpenOption.WRITE);
    assertThat(get(original, "key")).contains(content(BLOB_BYTES));
    assertThat(get(kept, "key")).contains(content(BLOB_BYTES));
    for (Path file : shared) {
      eventually(() -> assertThat(file).hasBinaryContent(content(BLOB_BYTES)));
    }

    delete(original, "key");
    eventually(() -> assertBlobs(original, 0));
    for (int node = 0; node < NODES; node++) {
      assertThat(onlyBlob(kept, node)).hasBinaryContent(content(BLOB_BYTES));
    }
  }

  @Test
  @Tag("nightly")
  void listingsSkipDeletedKeysAndAbortedUploads() {
    Bucket bucket = create("aged");
    MultipartUploads uploads = store.uploads(bucket);
    join(upload(bucket, "kept"));
    join(uploads.create("open", Metadata.NONE));
    // These keys end up in different blocks. Deleted later, they would be too little garbage.
    join(
        Source.range(1, 60)
            .mapAsync(60, i -> leaveManifestAndLock(bucket, 10 * i + "y"))
            .run(cluster.system(0)));
    // A block holds eight such keys, so the deletions fill 75 blocks, and so do the aborts.
    join(
        Source.range(1, 600)
            .mapAsync(64, i -> leaveTombstones(bucket, i + "x".repeat(1_000)))
            .run(cluster.system(0)));
    LocalReplicaInventory local = Services.of(cluster.system(0)).local();
    int last = Math.toIntExact(Collections.max(local.ofDomain(bucket.name()).keySet()));
    // It has enough garbage to have its chunk sealed.
    put(bucket, "large", 2 * BLOB_BYTES);
    delete(bucket, "large");
    eventually(
        () ->
            assertThat(keyIndexes())
                .allMatch(it -> it.open(bucket.name()).chunks().nextClearBit(0) > last));

    ListQuery all = new ListQuery("", "", ListQuery.Marker.START, 9);
    awaitFewBlockReads(() -> assertThat(join(store.list(bucket, all)).items()).hasSize(1));
    awaitFewBlockReads(() -> assertThat(join(store.listVersions(bucket, all)).items()).hasSize(1));
    awaitFewBlockReads(() -> assertThat(join(uploads.index().list(all))).hasSize(1));
    awaitFewBlockReads(() -> assertThat(join(store.hasVersions(bucket))).isTrue());
    join(client.delete(bucket.name(), TIMEOUT));
  }

  private static CompletionStage<EntryId> leaveTombstones(Bucket bucket, String key) {
    return store
        .put(bucket, key, Content.of(content(2_000)), Metadata.NONE, WriteOptions.DEFAULT)
        .thenCompose(any -> store.delete(bucket, key, Optional.empty(), WriteOptions.DEFAULT))
        .thenCompose(any -> store.uploads(bucket).create(key, Metadata.NONE))
        .thenCompose(
            id ->
                store
                    .log()
                    .append(bucket.name(), Upload.indexKey(key), Content.EMPTY, Upload.endOf(id)));
  }

  private static CompletionStage<MultipartUploads.Completed> upload(Bucket bucket, String key) {
    MultipartUploads uploads = store.uploads(bucket);
    return uploads
        .create(key, Metadata.NONE)
        .thenCompose(id -> uploads.index().require(key, id))
        .thenCompose(
            upload ->
                uploads
                    .putPart(upload, 1, Content.of(content(2_000)), Attributes.NONE)
                    .thenCompose(
                        etag ->
                            uploads.complete(
                                key,
                                upload.id(),
                                new TreeMap<>(Map.of(1, etag)),
                                (it, parts) -> it.attributes(),
                                WriteOptions.DEFAULT)));
  }

  private static CompletionStage<ObjectStore.Deleted> leaveManifestAndLock(
      Bucket bucket, String key) {
    Attributes release =
        new ObjectLock(Optional.empty(), Optional.of(false), 1).applyTo(Attributes.NONE);
    return upload(bucket, key)
        .thenCompose(any -> store.get(bucket, key, Optional.empty()))
        .thenApply(found -> found.orElseThrow().version())
        .thenCompose(
            version ->
                store
                    .log()
                    .append(
                        bucket.name(),
                        key.getBytes(UTF_8),
                        Content.EMPTY,
                        release.asUpdateOf(version).applyTo(Metadata.NONE))
                    .thenCompose(
                        any ->
                            store.delete(
                                bucket, key, Optional.of(version.id()), WriteOptions.DEFAULT)));
  }

  private static Stream<SealedKeyIndex> keyIndexes() {
    return IntStream.range(0, NODES)
        .mapToObj(node -> Services.of(cluster.system(node)).local().keyIndex());
  }

  /** A listing reads no block of a replica that is being reindexed, so all must be covered. */
  private static void awaitFewBlockReads(Runnable listing) {
    LongSupplier reads = () -> keyIndexes().mapToLong(it -> it.stats().blockReads()).sum();
    eventually(
        () -> {
          assertThat(keyIndexes()).allMatch(it -> it.stats().pending() == 0);
          long before = reads.getAsLong();
          listing.run();
          assertThat(reads.getAsLong() - before).isBetween(1L, 60L);
        });
  }

  @Test
  @Tag("nightly")
  void spaceReturnsWhileANodeIsMissingAndOnItAfterItsReturn() {
    Bucket bucket = create("missing");
    ringo("quota", "missing", "--size", "1GB");
    put(bucket, "large", BLOB_BYTES);
    // This one gets no tombstone, which would make its small data file worth a search anyway.
    Bucket replaced = create("replaced");
    put(replaced, "large", BLOB_BYTES);
    eventually(() -> assertThat(ledgerOf(replaced, 2)).exists());
    cluster.crash(2);
    try {
      put(bucket, "unseen", BLOB_BYTES / 10);
      delete(bucket, "unseen");
      put(bucket, "large", BLOB_BYTES + 1);
      put(replaced, "large", BLOB_BYTES + 1);
      eventually(() -> assertThat(BlobFiles.blobsIn(firstChunk(bucket, 0))).hasSize(1));
      for (int node = 0; node < 2; node++) {
        Path chunk = firstChunk(replaced, node);
        eventually(() -> assertThat(BlobFiles.blobsIn(chunk)).hasSize(1));
      }
    } finally {
      cluster.restart(2);
      cluster.awaitHealthy();
    }

    eventually(() -> assertBlobs(bucket, 1));
    eventually(() -> assertBlobs(replaced, 1));
    assertThat(get(bucket, "large")).contains(content(BLOB_BYTES + 1));
    assertThat(get(bucket, "unseen")).isEmpty();
    assertThat(Services.of(cluster.system(2)).member().catalog().withQuotas())
        .contains(bucket.name());
  }

  @Test
  @Tag("nightly")
  void aLedgerThatCannotBeSavedIsReportedAndStopsNoCompaction() throws IOException {
    Bucket bucket = create("unsaved");
    Path ledger = ledgerOf(bucket, 0);
    // The node may save the ledger at any time.
    Awaitility.await()
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> {
              Files.deleteIfExists(ledger);
              return Files.createDirectories(ledger.resolve("obstacle"));
            },
            Files::exists);
    put(bucket, "dead", BLOB_BYTES);
    delete(bucket, "dead");
    eventually(() -> assertBlobs(bucket, 0));
    eventually(
        () -> {
          assertThat(compactionJob().failed()).isPositive();
          assertThat(compactionJob().lastError().orElseThrow().toString())
              .startsWith("bucket unsaved: ")
              .contains(ledger.toString());
        });

    Files.delete(ledger.resolve("obstacle"));
    Files.delete(ledger);
    eventually(() -> assertThat(compactionJob().failed()).isZero());
    assertThat(ledger).isRegularFile();
  }

  @Test
  @Tag("nightly")
  void aNodeThatKeepsRefusingIsNamedByTheJob() {
    Bucket bucket = create("scanned");
    put(bucket, "dead", BLOB_BYTES);
    Scan old = new Scan(ScanCursor.START, Optional.of(new ScanCursor(0, 2)));
    delete(bucket, "dead");
    eventually(
        () -> {
          join(cluster.client(1).entries(bucket.name(), old, 1, RAW));
          assertThat(compactionJob().lastError().orElseThrow().toString())
              .contains("chunk 0 of scanned", "refuses while a scan reads the bucket");
        });
    eventually(() -> assertBlobs(bucket, 0));
  }

  private static JobStatus compactionJob() {
    return Services.of(cluster.system(0)).local().jobs().statuses().stream()
        .filter(it -> it.name().equals("compaction"))
        .findAny()
        .orElseThrow();
  }

  @Test
  void aLockAndAHoldKeepDeadValuesUntilTheyEnd() throws IOException {
    Bucket locked = create("locked");
    Bucket held = create("held");
    ringo("retention", "locked", "--lock", "2099-01-01");
    ringo("retention", "held", "--hold", "evidence");
    Metadata deletion = Attributes.of(EntryKind.DELETION).applyTo(Metadata.NONE);
    for (Bucket bucket : List.of(locked, held)) {
      put(bucket, "evidence", BLOB_BYTES);
      put(bucket, "other", BLOB_BYTES);
      for (String key : List.of("evidence", "other")) {
        // Like a deletion that came just before the lock.
        join(store.log().append(bucket.name(), key.getBytes(UTF_8), Content.EMPTY, deletion));
      }
    }
    eventually(() -> assertBlobs(held, 1));
    awaitForm(held);
    ringo("retention", "held", "--release", "evidence");
    eventually(() -> assertBlobs(held, 0));
    assertBlobs(locked, 2);
    ringo("retention", "locked", "--lock", "off");
    eventually(() -> assertBlobs(locked, 0));
  }

  @Test
  void aDeletionDoesNotExpireBeforeAChunkThatAHoldKeeps() {
    Bucket bucket = create("expiring");
    Bucket control = create("control");
    ringo("retention", "expiring", "--hold", "evidence");
    for (Bucket each : List.of(bucket, control)) {
      put(each, "evidence", 20_000);
      put(each, "gone", 1);
      LocalReplicaInventory local = Services.of(cluster.system(0)).local();
      local.requestSeal(ChunkId.of(0, each.name()));
      eventually(() -> assertThat(local.ofDomain(each.name())).containsKey(1L));
      delete(each, "gone");
      join(
          client.changePolicy(
              each.name(), List.of(PolicyChange.retentionTime(Duration.ofSeconds(1))), TIMEOUT));
    }
    Catalog catalog = Services.of(cluster.system(0)).member().catalog();
    eventually(() -> assertThat(catalog.policy(control.name()).first()).isEqualTo(2));
    assertThat(catalog.policy(bucket.name()).first()).isZero();
    assertThat(get(bucket, "gone")).isEmpty();
  }

  @Test
  @Tag("nightly")
  void backupsOfACompactedBucketAreRestoredAndPruned(@TempDir Path target) throws IOException {
    Bucket bucket = create("saved");
    put(bucket, "kept", 10);
    put(bucket, "gone", BLOB_BYTES);
    ringo("backup", target);
    delete(bucket, "gone");
    eventually(() -> assertBlobs(bucket, 0));

    ringo("backup", target);
    ringo("restore", target, "saved", "--as", "restored");
    Bucket restored = join(store.buckets().find(DomainName.of("restored")));
    assertThat(get(restored, "gone")).isEmpty();
    assertThat(get(restored, "kept")).contains(content(10));

    ringo("backup", target, "--full", "--keep", 1);
    assertThat(target.resolve("backups").toFile().list()).hasSize(1);
  }

  @Test
  @Tag("nightly")
  void aRestoredQuotaHoldsOnAllNodesUntilADeletion(@TempDir Path target) {
    put(create("limited"), "key", 60_000);
    ringo("quota", "limited", "--size", "50kB");
    ringo("backup", target);
    join(client.delete(DomainName.of("limited"), TIMEOUT));
    ringo("restore", target, "limited");
    Bucket restored = join(store.buckets().find(DomainName.of("limited")));
    assertThat(restored.name().deletions()).isOne();
    List<Quotas> nodes =
        IntStream.range(0, NODES)
            .mapToObj(node -> Services.of(cluster.system(node)).quotas())
            .toList();
    nodes.forEach(it -> eventually(() -> assertThat(it.reached(restored.name())).hasValue(50_000)));
    delete(restored, "key");
    for (Quotas quotas : nodes) {
      eventually(
          () -> {
            join(quotas.poll());
            assertThat(quotas.reached(restored.name())).isEmpty();
          });
    }
    assertThat(
            join(nodes.get(0).measure(List.of(restored.name()), TIMEOUT)).bytesOf(restored.name()))
        .as("the record of the deletion does not count")
        .contains(0L);
  }

  @Test
  void aFileReaderReportsAnObjectThatIsCompactedAfterItsStart() throws IOException {
    Bucket bucket = create("read");
    put(bucket, "key", BLOB_BYTES);
    Path nodes = cluster.node(0).directory().orElseThrow().getParent();
    eventually(
        () ->
            assertThat(DomainReader.open("read", nodes).parts().toString()).contains("BucketPart"));
    DomainReader early = DomainReader.open("read", nodes);

    put(bucket, "key", 1);
    eventually(() -> assertBlobs(bucket, 0));

    assertThatThrownBy(() -> early.entries().toList())
        .hasMessageContaining("1 versions were compacted");
    assertThat(DomainReader.open("read", nodes).entries()).hasSize(1);
  }
}
