package dev.ringo.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.bucket.MultipartUploads;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.client.Domain;
import dev.ringo.client.Table;
import dev.ringo.embedded.RingoStore;
import dev.ringo.embedded.Services;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.EntryReader;
import dev.ringo.format.file.EventReader;
import dev.ringo.forms.FileDamage;
import dev.ringo.forms.FileDamage.Span;
import dev.ringo.forms.Form;
import dev.ringo.forms.StoredBytes;
import dev.ringo.journal.FileJournal;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.EraseResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.TableOptions;
import dev.ringo.model.Version;
import dev.ringo.node.Main;
import dev.ringo.node.cli.ClusterOptions;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.Upload;
import dev.ringo.objects.UploadedPart;
import dev.ringo.objects.WriteOptions;
import dev.ringo.replica.table.TableReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.request.object.Content;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.log.TableFile;
import dev.ringo.testkit.harness.Directories;
import java.io.File;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("system")
@Tag(Form.TAG)
final class SalvageTest {

  private static final Form FORM = Form.byDefault(Form.COMPRESSED);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final DomainName EVENTS = DomainName.of("events");
  private static final DomainName BUCKET = DomainName.of("bucket");
  private static final DomainName DELETED = DomainName.of("deleted");
  private static final Metadata TYPED = Metadata.NONE.withType("a/b");
  private static final String LARGE = "large ".repeat(UploadedPart.MIN_BYTES / 5);

  @TempDir private Path root;
  @AutoClose private RingoCluster cluster;

  /** The node that receives the requests. */
  private int via;

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
  }

  private Domain<String, String> domain(String name) {
    return cluster
        .client(via)
        .domain(name, Codec.utf8(), Codec.utf8())
        .withPuts(
            PutOptions.within(TIMEOUT).withMetadata(TYPED).withTime(Instant.ofEpochSecond(1000)));
  }

  private Table<String, String> table() {
    return cluster.client(via).table("table", Codec.utf8(), Codec.utf8());
  }

  private void put(String key, String value) {
    assertThat(await(domain("events").put(key, value))).isInstanceOf(PutResult.Stored.class);
  }

  private <T> List<T> all(Source<T, ?> source) {
    return await(source.runWith(Sink.seq(), cluster.system(via)));
  }

  private List<String> entries(String domain) {
    return all(
        domain(domain)
            .entries()
            .map(it -> it.key() + "=" + (it.value().equals(LARGE) ? "LARGE" : it.value())));
  }

  private List<Version> versions(String key) {
    return all(
        cluster
            .client(via)
            .versions(EVENTS, key.getBytes(UTF_8), Optional.empty(), GetOptions.within(TIMEOUT)));
  }

  private List<DomainName> names() {
    return await(cluster.client(via).domains(Optional.empty(), 10, TIMEOUT)).stream()
        .map(it -> it.domain().baseName())
        .toList();
  }

  private List<String> rows() {
    return all(
        table()
            .entries()
            .map(
                it ->
                    it.key()
                        + "="
                        + it.value()
                        + it.deadline().map(time -> " until " + time).orElse("")));
  }

  private ObjectStore store() {
    return Services.of(cluster.system(via)).objects().within(TIMEOUT);
  }

  private Bucket bucket() {
    return await(store().buckets().find(BUCKET));
  }

  private void putObject(String key, String value) {
    await(
        store().put(bucket(), key, Content.of(value.getBytes(UTF_8)), TYPED, WriteOptions.DEFAULT));
  }

  private void deleteObject(String key) {
    await(store().delete(bucket(), key, Optional.empty(), WriteOptions.DEFAULT));
  }

  private void upload(String key) {
    MultipartUploads uploads = store().uploads(bucket());
    Upload upload = await(uploads.index().require(key, await(uploads.create(key, TYPED))));
    SortedMap<Integer, String> etags = new TreeMap<>();
    for (String part :
        List.of(
            LARGE.substring(0, UploadedPart.MIN_BYTES), LARGE.substring(UploadedPart.MIN_BYTES))) {
      int number = etags.size() + 1;
      etags.put(
          number,
          await(
              uploads.putPart(upload, number, Content.of(part.getBytes(UTF_8)), Attributes.NONE)));
    }
    await(
        uploads.complete(
            key, upload.id(), etags, (it, parts) -> it.attributes(), WriteOptions.DEFAULT));
  }

  private void erase(String key) {
    assertThat(await(cluster.client(via).erase(EVENTS, key.getBytes(UTF_8), TIMEOUT)))
        .isInstanceOf(EraseResult.Erased.class);
  }

  private void start(int nodes, String... settings) {
    cluster = RingoCluster.startOnDisk(nodes, FORM.settings(settings));
    await(cluster.client(via).create(EVENTS, CreateOptions.within(TIMEOUT)));
    await(store().buckets().create(BUCKET, List.of()));
    await(table().create(TableOptions.within(TIMEOUT).withPartitions(2)));
  }

  private Path directory(int node) {
    return cluster.node(node).directory().orElseThrow();
  }

  /** Stops a node, and returns a copy of its directory. */
  private Path stopAndCopy(int node, String name) throws IOException {
    cluster.crash(node);
    try (Stream<Path> files = Files.walk(directory(node))) {
      for (Path file : files.toList()) {
        Files.copy(file, root.resolve(name).resolve(directory(node).relativize(file)));
      }
    }
    return root.resolve(name);
  }

  private static List<String> fingerprint(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .map(Path::toFile)
          .map(it -> it + " " + it.length() + " " + it.lastModified())
          .sorted()
          .toList();
    }
  }

  private void awaitCompaction() {
    Awaitility.await("the removed object to be compacted")
        .atMost(TIMEOUT)
        .until(
            () ->
                ChunkFile.of(directory(via), BUCKET, 0)
                        .toFile()
                        .list((in, name) -> name.startsWith("value-"))
                        .length
                    == 0);
  }

  /** Flips a byte in the last block of each large value, of which a node has the only replica. */
  private void damageLargeValues() throws IOException {
    List<Path> blobs;
    try (Stream<Path> files = Files.walk(directory(via))) {
      blobs = files.filter(it -> it.getFileName().toString().startsWith("value-")).toList();
    }
    assertThat(blobs).as("a value and two parts").hasSize(3);
    for (Path blob : blobs) {
      byte[] bytes = Files.readAllBytes(blob);
      bytes[bytes.length - 1] ^= 1;
      Files.write(blob, bytes);
    }
  }

  private int salvage(Object... options) {
    String[] arguments =
        Stream.concat(
                Stream.of("salvage", "--url", cluster.node(via).gateway()), Stream.of(options))
            .map(Object::toString)
            .toArray(String[]::new);
    return Main.ringo(arguments).execute(arguments);
  }

  @Test
  void theWritesOfForgottenNodesComeBackButUndoNothing() throws IOException {
    start(3, "ringo.compaction.delay=300ms", "ringo.compaction.seal-garbage=250000");
    await(cluster.client(via).create(DELETED, CreateOptions.within(TIMEOUT)));
    put("continued", "1");
    putObject("removed", LARGE);
    await(table().put("deleted", "1"));
    cluster.awaitHealthy();
    cluster.crash(2);
    put("continued", "2");
    put("overwritten", "old");
    put("erased", "secret");
    put("large", LARGE);
    put("continued", "3");
    upload("parts");
    await(table().put("live", "old"));
    await(table().put("lost", "1"));
    cluster.crash(1);
    Path lost = stopAndCopy(0, "lost");
    via = 2;
    // The small window gives the imported entries new ids. Before, it could have made the outcome
    // of a put that was resent after the crash unknown.
    cluster.restart(via, "ringo.domain.deduplication-window=2");
    List<String> missing =
        Awaitility.await()
            .atMost(TIMEOUT)
            .until(Services.of(cluster.system(via)).member().view()::missing, it -> it.size() == 2);
    assertThat(await(cluster.client(via).forget(missing, TIMEOUT))).isTrue();
    Awaitility.await().atMost(TIMEOUT).until(() -> await(RingoStore.isReady(cluster.system(via))));
    await(cluster.client(via).confirmRecovery(TIMEOUT));
    put("overwritten", "new");
    put("later", "1");
    put("later", "2");
    erase("erased");
    deleteObject("removed");
    await(table().put("live", "new"));
    await(table().delete("deleted"));
    await(cluster.client(via).delete(DELETED, TIMEOUT));
    awaitCompaction();
    // After a power cut, the last writes are only in the commit log.
    try (FileChannel data =
        FileChannel.open(ChunkFile.of(lost, EVENTS, 0).resolve("data"), StandardOpenOption.WRITE)) {
      data.truncate(data.size() - 500);
    }
    List<String> files = fingerprint(lost);

    for (int run = 0; run < 3; run++) {
      if (run == 2) {
        damageLargeValues();
      }
      assertThat(salvage(lost)).isEqualTo(ExitCode.CONFLICT);
      assertThat(entries("events"))
          .containsExactly(
              "continued=1",
              "overwritten=new",
              "later=1",
              "later=2",
              "continued=2",
              "large=LARGE",
              "continued=3");
      assertThat(entries("bucket")).containsExactly("parts=LARGE");
      assertThat(rows()).containsExactly("live=new");
    }
    assertThat(names()).doesNotContain(DELETED);
    assertThat(salvage(lost, "--only", "table", "--absent-keys")).isEqualTo(ExitCode.CONFLICT);
    assertThat(rows()).containsExactlyInAnyOrder("live=new", "lost=1", "deleted=1");
    assertThat(salvage(lost, "--only", "events", "--as", "copy")).isZero();
    assertThat(entries("copy"))
        .containsExactly(
            "continued=1", "continued=2", "overwritten=old", "large=LARGE", "continued=3");
    assertThat(fingerprint(lost)).isEqualTo(files);
  }

  @Test
  void aClusterIsRebuiltFromItsReplicasAlone() throws IOException {
    start(3, "ringo.domain.chunk-size=1MiB", "ringo.table.compaction-threshold=1KiB");
    put("key", "rotten");
    put("erased", "secret");
    put("key", LARGE);
    putObject("removed", "1");
    putObject("object", "1");
    await(table().put("deleted", "1"));
    await(cluster.client(via).create(DELETED, CreateOptions.within(TIMEOUT)));
    Path stale = stopAndCopy(2, "stale");
    await(cluster.client(via).delete(DELETED, TIMEOUT));
    for (int i = 0; i < 100; i++) {
      put("key", "" + i);
      await(table().put("key" + i % 7, "" + i));
    }
    IntStream.range(0, 300)
        .mapToObj(i -> domain("events").put("key" + i, "v"))
        .toList()
        .forEach(SalvageTest::await);
    put("key", LARGE);
    put("key", "last");
    erase("erased");
    deleteObject("removed");
    putObject("object", "2");
    upload("parts");
    await(table().delete("deleted"));
    await(table().put("key0", "timed", Duration.ofDays(1)));
    List<String> entries = entries("events");
    List<Version> versions = versions("key");
    List<String> rows = rows();
    FORM.awaitClosed(EVENTS, directory(0), directory(1));
    Path one = stopAndCopy(1, "one");
    Path other = stopAndCopy(0, "other");
    cluster.close();
    Stream.of(stale, one, other).forEach(node -> Directories.delete(node.resolve("metadata")));
    // No directory has everything. Only the stale one has the first entry, and the erased value.
    Directories.delete(ChunkFile.of(one, EVENTS, 0));
    Directories.delete(ChunkFile.of(other, EVENTS, 1));
    FileDamage.change(ChunkFile.of(other, EVENTS, 0).resolve("data"), "rotten");
    cluster = RingoCluster.startOnDisk(1, "ringo.domain.chunk-size=2MiB");

    for (int run = 0; run < 2; run++) {
      assertThat(salvage(stale, one, other)).isZero();
      assertThat(entries("events")).isEqualTo(entries).hasSize(404);
      assertThat(versions("key")).isEqualTo(versions);
      assertThat(entries("bucket")).containsExactly("object=2", "parts=LARGE");
      assertThat(rows()).containsExactlyInAnyOrderElementsOf(rows).hasSize(7);
      assertThat(names()).doesNotContain(DELETED);
    }

    deleteAPartition(one);
    assertThat(salvage(one, "--only", "table"))
        .as("a partition is missing")
        .isEqualTo(ExitCode.FAILED);
    Directories.delete(ChunkFile.of(stale, EVENTS, 0));
    assertThat(salvage(stale, one, "--only", "events", "--as", "partial"))
        .as("the first chunk is missing")
        .isEqualTo(ExitCode.FAILED);
    Directories.delete(ChunkFile.of(one, BUCKET, 0));
    salvage(one, "--only", "bucket", "--as", "partless");
    assertThat(entries("partless")).as("an object without its first part").isEmpty();
    Files.writeString(one.resolve("erased"), "damaged line\n");
    assertThat(salvage(one, "--only", "bucket", "--as", "refused")).isEqualTo(ExitCode.FAILED);
    assertThat(names()).doesNotContain(DomainName.of("refused"));
    Files.writeString(stale.resolve("catalog"), "damaged");
    assertThat(
            salvage(
                stale,
                one,
                other,
                "--only",
                "bucket",
                "--as",
                "accepted",
                "--accept-lost-removals"))
        .isZero();
    assertThat(entries("accepted")).containsExactly("object=2", "parts=LARGE");
  }

  @Test
  void anErasedRetryStaysErasedAndLostErasuresAreReported() throws IOException {
    start(1);
    put("erased", "secret");
    put("shared", "secret");
    Path before = stopAndCopy(0, "before");
    cluster.restart(0);
    put("retried", "secret");
    erase("erased");
    put("unshared", "secret");
    eraseFirstVersion("unshared");
    eraseFirstVersion("shared");
    Path lost = rollBackTo(before);
    // The directory's metadata log replaces these files.
    Files.writeString(lost.resolve("erased"), "damaged line\n");
    Files.writeString(lost.resolve("catalog"), "damaged line\n");
    put("retried", "secret");
    eraseFirstVersion("retried");

    assertThat(salvage(lost)).as("the cluster lacks an erasure").isEqualTo(ExitCode.FAILED);
    erase("erased");
    assertThat(salvage(lost)).as("it has an erased version").isEqualTo(ExitCode.FAILED);
    eraseFirstVersion("shared");
    assertThat(salvage(lost)).isEqualTo(ExitCode.CONFLICT);
    assertThat(entries("events")).isEmpty();
  }

  @Test
  void onlyCommittedDeletionsOfKnownValuesAreImported() throws IOException {
    start(1);
    putObject("deleted", "1");
    putObject("overwritten", "1");
    Path before = stopAndCopy(0, "before");
    cluster.restart(0);
    deleteObject("deleted");
    putObject("overwritten", "2");
    put("large", LARGE);
    // Its append records the commit of the others.
    putObject("new", "1");
    Path lost = rollBackTo(before);
    assertThat(salvage(tailWithItsBlob(lost))).isZero();
    assertThat(entries("events")).hasSize(1);

    Path tail = Files.createDirectory(lost.resolve("damaged." + ChunkId.of(0, BUCKET) + ".1-tail"));
    Files.copy(ChunkFile.of(lost, BUCKET, 0).resolve("data"), tail.resolve("data"));

    assertThat(salvage(tail)).isEqualTo(ExitCode.CONFLICT);
    assertThat(entries("bucket")).containsExactly("deleted=1", "overwritten=1", "new=1");
    Directories.delete(tail);
    assertThat(salvage(lost)).isZero();
    assertThat(entries("bucket")).containsExactly("new=1", "overwritten=2");

    Directories.delete(lost);
    before = stopAndCopy(0, "before");
    cluster.restart(0);
    putObject("native", "1");
    deleteObject("native");
    putObject("new", "2");
    lost = rollBackTo(before);
    EntryId earlier = EntryId.at(Instant.now().getEpochSecond() - 600);
    CommandLine.populateCommand(
            new ClusterOptions(), "--url", cluster.node(via).gateway().toString())
        .cluster()
        .post("/mon/data/bucket/native?restore=" + earlier)
        .with("Content-Type", "application/octet-stream")
        .send("unseen".getBytes(UTF_8))
        .text();
    int code = salvage(lost);
    assertThat(entries("bucket")).contains("native=unseen", "native=1");
    assertThat(code).isEqualTo(ExitCode.CONFLICT);
  }

  @Test
  @Tag("nightly")
  void aCompactedVersionThatTheDirectoryHasOverwrittenIsNoConflict() throws IOException {
    start(1, "ringo.compaction.delay=2s", "ringo.compaction.seal-garbage=250000");
    upload("later");
    upload("object");
    putObject("object", LARGE);
    putObject("object", "2");
    Path copy = stopAndCopy(0, "copy");
    deleteAPartition(copy);
    cluster.restart(0);
    deleteObject("later");
    awaitCompaction();

    assertThat(salvage(copy)).isZero();
    assertThat(entries("bucket")).containsExactly("object=2");
    assertThat(salvage(copy, "--only", "bucket", "--as", "copy")).isZero();
    assertThat(entries("copy")).containsExactly("later=LARGE", "object=2");
    try (EntryReader raw = EntryReader.ofDomain(directory(0), DomainName.of("copy"), it -> {})) {
      while (raw.next()) {
        if (Attributes.of(raw.entry().metadata()).kind() == EntryKind.PART) {
          assertThat(raw.entry().key()).asString(UTF_8).isEqualTo("later");
        }
      }
    }
  }

  @Test
  @Tag("nightly")
  void aReplacedAndCompactedPartIsNoConflict() throws IOException {
    start(1, "ringo.compaction.delay=2s", "ringo.compaction.seal-garbage=250000");
    MultipartUploads uploads = store().uploads(bucket());
    Upload upload = await(uploads.index().require("key", await(uploads.create("key", TYPED))));
    await(uploads.putPart(upload, 1, Content.of(LARGE.getBytes(UTF_8)), Attributes.NONE));
    String etag =
        await(uploads.putPart(upload, 1, Content.of("2".getBytes(UTF_8)), Attributes.NONE));
    Path copy = stopAndCopy(0, "copy");
    cluster.restart(0);
    await(
        store()
            .uploads(bucket())
            .complete(
                "key",
                upload.id(),
                new TreeMap<>(Map.of(1, etag)),
                (it, parts) -> it.attributes(),
                WriteOptions.DEFAULT));
    awaitCompaction();

    assertThat(salvage(copy)).isZero();
    assertThat(entries("bucket")).containsExactly("key=2");
    assertDamageCostsTheOnlyCopyNoOtherEntries();
  }

  /** The values are random, so that one sector has no more than one frame of a compressed file. */
  private void assertDamageCostsTheOnlyCopyNoOtherEntries() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < 40; i++) {
      put("key" + i, new BigInteger(16_000, random).toString(16));
    }
    List<String> all = entries("events");
    Services.of(cluster.system(0)).local().requestSeal(ChunkId.of(0, EVENTS));
    FORM.awaitClosed(EVENTS, directory(0));
    Path node = stopAndCopy(0, "closed");
    cluster.restart(0);
    Files.delete(node.resolve("commit-0"));
    Files.delete(node.resolve("commit-1"));
    Path data = ChunkFile.of(node, EVENTS, 0).resolve("data");
    byte[] intact = Files.readAllBytes(data);
    String text = StoredBytes.logical(data);

    FileDamage.zeroEnd(data);
    salvage(node, "--only", "events", "--as", "end");
    assertThat(entries("end")).isEqualTo(all);

    for (String place : List.of("frame", "start")) {
      Files.write(data, intact);
      Span lost =
          place.equals("frame")
              ? FileDamage.change(data, "key20")
              : FileDamage.zeroFirstSector(data);
      assertThat(salvage(node, "--only", "events", "--as", place)).isEqualTo(ExitCode.FAILED);
      List<String> spared = all.stream().filter(it -> !lost.overlaps(eventOf(it, text))).toList();
      assertThat(spared).hasSizeGreaterThanOrEqualTo(29);
      List<String> salvaged = entries(place);
      assertThat(spared.stream().filter(it -> !salvaged.contains(it)).map(all::indexOf))
          .as("lost with the %s", place)
          .isEmpty();
      assertThat(salvaged).isSubsetOf(all);
    }
  }

  /** Returns where a file has {@code KEY=VALUE}, with enough bytes for its header and trailer. */
  private static Span eventOf(String entry, String file) {
    int offset = file.indexOf(entry.replace("=", ""));
    return new Span(offset - 250L, offset + entry.length() + 250L);
  }

  /** Damages the start of each partition's snapshot, and one later event. */
  private void assertIntactKeysOfADamagedTableAreCopied() throws IOException {
    for (int i = 0; i < 40; i++) {
      await(table().put("large" + i, "v".repeat(100_000)));
    }
    for (String key : List.of("rotten", "deleted", "later")) {
      await(table().put(key, "1"));
    }
    await(table().delete("deleted"));
    Path node = stopAndCopy(0, "table");
    cluster.restart(0);
    Files.delete(node.resolve("commit-0"));
    Files.delete(node.resolve("commit-1"));
    for (File replica :
        node.toFile().listFiles((in, name) -> TableReplica.chunkOf(name).isPresent())) {
      for (File snapshot : replica.listFiles((in, name) -> name.startsWith("snapshot-"))) {
        Files.write(snapshot.toPath(), new byte[4096], StandardOpenOption.WRITE);
      }
      Path data = replica.toPath().resolve("data");
      Files.writeString(
          data,
          Files.readString(data, StandardCharsets.ISO_8859_1).replace("rotten", "ROTTEN"),
          StandardCharsets.ISO_8859_1);
    }

    assertThat(salvage(node, "--only", "table", "--as", "remains")).isEqualTo(ExitCode.FAILED);
    assertThat(
            all(
                cluster
                    .client(via)
                    .table("remains", Codec.utf8(), Codec.utf8())
                    .entries()
                    .map(it -> it.key())))
        .as("all but one part of three keys in each snapshot, and the damaged event")
        .hasSize(40 - 2 * 3 + 1)
        .contains("later")
        .doesNotContain("deleted");
  }

  private static void deleteAPartition(Path node) throws IOException {
    for (File replica :
        node.toFile().listFiles((in, name) -> TableReplica.chunkOf(name).isPresent())) {
      ChunkInfo info = TableFile.read(replica.toPath()).log().info();
      if (info.domain().equals(DomainName.of("table")) && info.number() == 0) {
        Directories.delete(replica.toPath());
      }
    }
  }

  private void eraseFirstVersion(String key) {
    assertThat(
            await(
                cluster
                    .client(via)
                    .eraseVersion(EVENTS, key.getBytes(UTF_8), versions(key).get(0).id(), TIMEOUT)))
        .isInstanceOf(EraseResult.Erased.class);
  }

  private static Path tailWithItsBlob(Path node) throws IOException {
    Path replica = ChunkFile.of(node, EVENTS, 0);
    Path tail = Files.createDirectory(node.resolve("damaged." + ChunkId.of(0, EVENTS) + ".1-tail"));
    Path blob = BlobFiles.blobsIn(replica).get(0);
    Files.copy(replica.resolve("data"), tail.resolve("data"));
    Files.move(blob, tail.resolve(blob.getFileName()));
    return tail;
  }

  /** Adds a quarantined copy of a replica that ends with a key's first entry, and erases that. */
  private void quarantineWithErasedUncommittedEntry(String key) throws IOException {
    Path replica = ChunkFile.of(directory(0), EVENTS, 0);
    Path copy =
        Files.createDirectory(directory(0).resolve("damaged." + ChunkId.of(0, EVENTS) + ".2"));
    byte[] data = Files.readAllBytes(replica.resolve("data"));
    int offset = new String(data, StandardCharsets.ISO_8859_1).indexOf(key);
    assertThat(offset).isPositive();
    try (EventReader events = EventReader.open(replica)) {
      while (events.end() < offset) {
        assertThat(events.next()).isTrue();
      }
      Files.write(copy.resolve("data"), Arrays.copyOf(data, (int) events.end()));
    }
    FileJournal.eraseQuarantined(copy, frame -> frame.hasKey(key.getBytes(UTF_8)), ranges -> {});
  }

  /** Restarts the only node from an earlier copy, and returns a copy of what it had. */
  private Path rollBackTo(Path before) throws IOException {
    Path lost = stopAndCopy(0, "lost");
    Directories.delete(directory(0));
    Files.move(before, directory(0));
    cluster.restart(0);
    return lost;
  }

  @Test
  @Tag("nightly")
  void aQuarantinedReplicaIsImportedFromARunningNodeUntilItsChunkExpires() throws IOException {
    start(1);
    put("key", "1");
    Path before = stopAndCopy(0, "before");
    cluster.restart(0);
    put("key", "2");
    put("other", "old");
    put("large", LARGE);
    Path lost = stopAndCopy(0, "lost");
    Directories.delete(directory(0));
    Files.move(before, directory(0));
    Files.delete(BlobFiles.blobsIn(ChunkFile.of(lost, EVENTS, 0)).get(0));
    Files.move(
        ChunkFile.of(lost, EVENTS, 0),
        directory(0).resolve("damaged." + ChunkId.of(0, EVENTS) + ".1"));
    cluster.restart(0);
    put("other", "new");

    assertThat(salvage(directory(0))).as("the large value is missing").isEqualTo(ExitCode.FAILED);
    assertThat(entries("events")).containsExactly("key=1", "other=new", "key=2");

    quarantineWithErasedUncommittedEntry("other");
    salvage(directory(0), "--only", "events", "--as", "copy");
    assertThat(entries("copy")).as("committed in another replica").contains("other=new");

    await(
        cluster
            .client(via)
            .changePolicy(
                EVENTS, List.of(PolicyChange.retentionTime(Duration.ofSeconds(1))), TIMEOUT));
    Awaitility.await("the chunk to expire")
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> entries("events").isEmpty());
    assertThat(salvage(directory(0))).isZero();
    assertThat(entries("events")).isEmpty();

    assertIntactKeysOfADamagedTableAreCopied();
  }
}
