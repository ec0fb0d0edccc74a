package dev.ringo.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ringo.bucket.MultipartUploads;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.embedded.Services;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.forms.Form;
import dev.ringo.journal.EntryFile;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.PutOptions;
import dev.ringo.model.ReadException;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.WriteOptions;
import dev.ringo.request.object.Content;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes fill their disks, which are small in-memory file systems, and get space back. */
@Tag("system")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class FreeingSpaceIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int NODES = 3;
  private static final int MIB = 1 << 20;
  private static final int INLINE = 100_000;
  private static final int BLOB = 263_000;
  private static final int RESERVE = 16 * MIB;

  /** The normal delay of compaction stays far above the timeout. Only deletions may free space. */
  private static final String[] SETTINGS =
      Form.PLAIN.settings(
          "ringo.store.min-free-space=" + RESERVE,
          "ringo.domain.chunk-size=6MiB",
          "ringo.journal.commit-log-size=1MiB",
          "ringo.compaction.delay-when-full=1s",
          "ringo.compaction.seal-garbage=1MiB");

  @TempDir private static Path root;
  private static final List<Path> disks = new ArrayList<>();
  private static RingoCluster onDisk;

  private RingoCluster cluster = onDisk;
  private final List<Bucket> buckets = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    onDisk = RingoCluster.start(0, SETTINGS);
    for (int node = 0; node < NODES; node++) {
      Path disk = Files.createDirectory(root.resolve("disk" + node));
      assumeTrue(
          run("mount", "-t", "tmpfs", "-o", "size=40m", "ringo-test", disk.toString()),
          "a file system can be mounted");
      disks.add(disk);
      onDisk.add(Optional.of(disk));
    }
    // The disks are smaller than the largest value, so they are always reported as full.
    eventually(
        () -> {
          ClusterHealth health = join(onDisk.client(0).health(TIMEOUT));
          assertThat(health.nodes()).isEqualTo(NODES);
          assertThat(health.readOnlyNodes()).hasSize(NODES);
          assertThat(health.incomplete()).isZero();
        });
  }

  @AfterAll
  static void stop() throws Exception {
    onDisk.close();
    for (Path disk : disks) {
      assertThat(run("umount", "-l", disk.toString())).isTrue();
    }
  }

  @AfterEach
  void emptyTheDisks() throws Exception {
    for (Path disk : disks) {
      Files.deleteIfExists(disk.resolve("filler"));
      limitInodes(disk, 100_000);
    }
    if (cluster == onDisk) {
      buckets.forEach(bucket -> join(client().delete(bucket.name().baseName(), TIMEOUT)));
      awaitFree(RESERVE + 15 * MIB);
    }
  }

  private static boolean run(String... command) throws Exception {
    return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static void succeeds(CompletionStage<?> request) {
    assertThat(join(request)).isNotInstanceOf(FailedResult.class);
  }

  private static void eventually(ThrowingRunnable check) {
    Awaitility.await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(check);
  }

  private static long free(Path disk) {
    return disk.toFile().getUsableSpace();
  }

  private static void awaitFree(long bytes) {
    eventually(() -> assertThat(disks).map(FreeingSpaceIT::free).allMatch(free -> free > bytes));
  }

  /** Fills a disk as another program would. */
  private static void leaveFree(Path disk, long bytes) throws Exception {
    Files.write(disk.resolve("filler"), new byte[(int) (free(disk) - bytes)]);
  }

  private static void limitInodes(Path disk, long total) throws Exception {
    assertThat(run("mount", "-o", "remount,nr_inodes=" + total, disk.toString())).isTrue();
  }

  /** The first disk runs out first, so its replicas lag. */
  private static void leaveInodes(int free) throws Exception {
    for (Path disk : disks) {
      try (Stream<Path> files = Files.walk(disk)) {
        limitInodes(disk, files.count() + free + 3L * disks.indexOf(disk));
      }
    }
  }

  private void awaitOutOfInodes(boolean isExpected) {
    eventually(
        () ->
            assertThat(
                    join(client().health(TIMEOUT)).readOnlyNodes().stream()
                        .anyMatch(node -> node.reason().contains("out of inodes")))
                .isEqualTo(isExpected));
  }

  private RingoClient client() {
    return cluster.client(0);
  }

  private ObjectStore store() {
    return Services.of(cluster.system(0)).objects().within(TIMEOUT);
  }

  private Bucket create(String name) {
    join(store().buckets().create(DomainName.of(name), List.of()));
    Bucket bucket = join(store().buckets().find(DomainName.of(name)));
    buckets.add(bucket);
    return bucket;
  }

  private CompletionStage<VersionId> put(Bucket bucket, String key, int bytes) {
    return store()
        .put(bucket, key, Content.of(new byte[bytes]), Metadata.NONE, WriteOptions.DEFAULT);
  }

  private CompletionStage<ObjectStore.Deleted> delete(
      Bucket bucket, String key, Optional<VersionId> version) {
    return store().delete(bucket, key, version, WriteOptions.DEFAULT);
  }

  /** Returns the number of writes before the first failure, which must not be a timeout. */
  private static int untilFull(IntFunction<CompletionStage<?>> write) {
    for (int count = 0; ; count++) {
      try {
        join(write.apply(count));
      } catch (CompletionException e) {
        assertThat(e.getCause())
            .isInstanceOfSatisfying(
                ReadException.class,
                it -> assertThat(it.failure().reason()).isEqualTo(Failure.Reason.FULL));
        return count;
      }
    }
  }

  private int fill(Bucket bucket, int bytes) {
    return untilFull(i -> put(bucket, bytes + "-" + i, bytes));
  }

  private void deleteEvery(int step, Bucket bucket, int bytes, int count) {
    for (int i = 0; i < count; i += step) {
      join(delete(bucket, bytes + "-" + i, Optional.empty()));
    }
  }

  private void awaitPut(Bucket bucket, int bytes) {
    eventually(() -> join(put(bucket, "new", bytes)));
  }

  @Test
  void deletedObjectsMakeRoomAfterARestart() {
    Bucket bucket = create("files");
    int large = fill(bucket, 2 * MIB);
    int small = fill(bucket, INLINE);
    for (int node = 0; node < NODES; node++) {
      cluster.crash(node);
      cluster.restart(node);
    }
    deleteEvery(1, bucket, 2 * MIB, large);
    deleteEvery(1, bucket, INLINE, small);
    awaitFree(RESERVE + 14 * MIB);
    awaitPut(bucket, 2 * MIB);
  }

  @Test
  @Tag("nightly")
  void deletedObjectsFreeInodesAfterARestartWithoutAny() throws Exception {
    Bucket bucket = create("inodes");
    eventually(() -> leaveInodes(60));
    int count = fill(bucket, BLOB);
    awaitOutOfInodes(true);
    cluster.crash(0);
    cluster.restart(0);
    join(put(bucket, "small", 1));

    deleteEvery(1, bucket, BLOB, count - 5);
    awaitOutOfInodes(false);
    awaitPut(bucket, BLOB);
  }

  @Test
  @Tag("nightly")
  void nativeErasureAndExpiryFreeInodes() throws Exception {
    DomainName name = DomainName.of("native-inodes");
    succeeds(client().domain("native-inodes").create());
    buckets.add(join(store().buckets().find(name)));
    byte[] key = "key".getBytes(UTF_8);
    IntFunction<CompletionStage<?>> put =
        any ->
            client()
                .put(name, key, new byte[BLOB], PutOptions.within(TIMEOUT))
                .thenApply(FailedResult::orThrow);
    eventually(() -> leaveInodes(60));

    untilFull(put);
    awaitOutOfInodes(true);
    succeeds(client().erase(name, key, TIMEOUT));
    awaitOutOfInodes(false);

    assertThat(untilFull(put)).isPositive();
    awaitOutOfInodes(true);
    succeeds(
        client()
            .changePolicy(
                name, List.of(PolicyChange.retentionTime(Duration.ofSeconds(1))), TIMEOUT));
    awaitOutOfInodes(false);
    eventually(() -> join(put.apply(0)));
  }

  @Test
  @Tag("nightly")
  void chunksThatAreMostlyLiveAreRewrittenInTheReserve() {
    Bucket bucket = create("inline");
    int count = fill(bucket, INLINE);
    // An idle reader must keep neither the replaced file nor the deleted one open.
    try (EntryFile reader =
        EntryFile.of(cluster.system(0), ChunkId.of(0, bucket.name()).directoryName())) {
      reader.read(0, 1);
      deleteEvery(8, bucket, INLINE, count);
      awaitFree(RESERVE + MIB);
      awaitPut(bucket, INLINE);
      reader.read(0, 1);
      succeeds(client().delete(bucket.name(), TIMEOUT));
      awaitFree(RESERVE + 15 * MIB);
    }
  }

  @Test
  @Tag("nightly")
  void aReplicaThatLagsForLackOfSpaceIsCompactedToo() throws Exception {
    Bucket bucket = create("uneven");
    leaveFree(disks.get(2), RESERVE - 2 * MIB);
    deleteEvery(1, bucket, MIB, fill(bucket, MIB));
    eventually(() -> assertThat(free(disks.get(0))).isGreaterThan(RESERVE + 15 * MIB));
    eventually(() -> assertThat(free(disks.get(2))).isGreaterThan(RESERVE - 5 * MIB / 2));
  }

  @Test
  @Tag("nightly")
  void aFloodOfDeletionsLeavesRoomToSealAndCompact() throws Exception {
    Bucket bucket = create("flood");
    join(put(bucket, "large", 4 * MIB));
    // The lock keeps the garbage in the open chunk until the flood is over.
    join(
        store()
            .buckets()
            .change(bucket, List.of(PolicyChange.lock(Instant.now().plus(Duration.ofDays(1))))));
    Metadata deletion = Attributes.of(EntryKind.DELETION).applyTo(Metadata.NONE);
    join(store().log().append(bucket.name(), "large".getBytes(UTF_8), Content.EMPTY, deletion));
    join(store().buckets().setVersioning(bucket, true));
    for (Path disk : disks) {
      leaveFree(disk, RESERVE / 2 + MIB / 4);
    }
    // The owner may accept a put before it learns that the disks are full.
    fill(bucket, 1);
    String longKey = "k".repeat(1_000);
    assertThat(untilFull(i -> delete(bucket, longKey + i, Optional.empty()))).isGreaterThan(50);
    join(store().buckets().change(bucket, List.of(PolicyChange.lock(Instant.EPOCH))));
    awaitFree(RESERVE / 2 + 3 * MIB);
    eventually(() -> join(delete(bucket, longKey, Optional.empty())));
  }

  @Test
  @Tag("nightly")
  void everyKindOfDeletionWorks() {
    Bucket versioned = join(store().buckets().setVersioning(create("locked"), true));
    Bucket locked = join(store().locks().configure(versioned, Optional.empty()));
    Optional<VersionId> version = Optional.of(join(put(locked, "key", 1)));
    join(store().locks().setLegalHold(locked, "key", version, true));
    MultipartUploads uploads = store().uploads(locked);
    EntryId upload = join(uploads.create("parts", Metadata.NONE));
    byte[] key = "key".getBytes(UTF_8);
    Table<byte[], byte[]> table = client().table("table");
    succeeds(table.create());
    succeeds(table.put(key, key));
    succeeds(client().domain("native").create());
    succeeds(client().domain("native").put(key, key));
    Bucket filler = create("filler");
    join(put(filler, "key", 1));
    fill(filler, INLINE);

    Optional<VersionId> marker = join(delete(locked, "key", Optional.empty())).version();
    join(delete(locked, "key", marker));
    join(store().locks().setLegalHold(locked, "key", version, false));
    join(delete(locked, "key", version));
    assertThat(join(uploads.abort("parts", upload))).isTrue();
    succeeds(table.delete(key));
    succeeds(client().erase(DomainName.of("native"), key, TIMEOUT));
    succeeds(client().erase(filler.name(), key, TIMEOUT));
    join(store().deleteBucket(locked));
    succeeds(client().deleteTable(table.name(), TIMEOUT));
    succeeds(client().delete(DomainName.of("native"), TIMEOUT));
    fill(filler, INLINE);
    succeeds(
        client()
            .changePolicy(
                filler.name(),
                List.of(PolicyChange.retentionTime(Duration.ofSeconds(1))),
                TIMEOUT));
    awaitPut(filler, 5 * INLINE);
  }

  @Test
  void deletionsMakeRoomInMemory() {
    try (RingoCluster inMemory = RingoCluster.start(0, SETTINGS)) {
      cluster = inMemory;
      cluster.add("ringo.memory.max-bytes=4MiB");
      Bucket bucket = create("memory");
      deleteEvery(1, bucket, INLINE, fill(bucket, INLINE));
      awaitPut(bucket, INLINE);
      everyKindOfDeletionWorks();
    }
  }

  /** Last, because the new node stays. */
  @Test
  @Order(Integer.MAX_VALUE)
  @Tag("nightly")
  void fewerReplicasAndANewNodeMakeRoom() {
    Bucket bucket = create("moved");
    fill(bucket, INLINE);
    succeeds(client().setReplicaCount(bucket.name(), 2, TIMEOUT));
    eventually(() -> assertThat(totalFree()).isGreaterThan(NODES * RESERVE + 14 * MIB));
    Bucket other = create("other");
    fill(other, INLINE);
    long before = totalFree();
    cluster.add(Optional.of(root), "ringo.store.capacity=1000TB");
    eventually(() -> assertThat(totalFree()).isGreaterThan(before + 5 * MIB));
  }

  private static long totalFree() {
    return disks.stream().mapToLong(FreeingSpaceIT::free).sum();
  }
}
