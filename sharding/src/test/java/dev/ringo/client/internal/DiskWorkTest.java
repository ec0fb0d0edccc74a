package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.format.Frame;
import dev.ringo.format.file.EventReader;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.model.ValueResult;
import dev.ringo.model.ValuesResult;
import dev.ringo.objects.VersionId;
import dev.ringo.request.RequestSender;
import dev.ringo.request.object.ObjectLog;
import dev.ringo.request.scan.ScanRequests;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the commits of puts and the disk reads of gets. Member 0 has no replicas. */
@Tag("system")
@Execution(ExecutionMode.SAME_THREAD)
final class DiskWorkTest {

  private static final int PUTS = 8;
  private static final int GETS = 60;
  private static final byte[] KEY = bytes("key");
  private static final List<NodeDirectory> NODES = new ArrayList<>();

  @TempDir private static Path root;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster =
        LocalCluster.start(
            0,
            1,
            Map.of(
                "ringo.replication.max-replica-lag",
                "1 minute",
                "ringo.ring.rebalance-delay",
                "0 s",
                "ringo.client.attempt-timeout",
                "5 s"));
    for (int i = 0; i < 3; i++) {
      NODES.add(NodeDirectory.create(root, NodeId.random()));
      cluster.join(NODES.get(i));
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"1000, 1", "128000, 2", "262144, 4", "1000000, 1", "5000000, 1"})
  void concurrentPutsShareCommits(int size, int maxCommits) throws Exception {
    DomainName domain = withValue("puts-" + size, size);
    long before = commitsOf(domain);
    List<Runnable> senders = cluster.suspendRequests(1);
    var puts = Stream.generate(() -> put(domain, size)).limit(PUTS).toList();
    try {
      Awaitility.await("all puts to wait for their batch")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> Services.of(cluster.system(1)).requests().unansweredWrites() >= PUTS);
    } finally {
      senders.forEach(Runnable::run);
    }

    assertThat(await(RequestSender.all(puts))).allMatch(PutResult.Stored.class::isInstance);
    assertThat(commitsOf(domain) - before).isBetween(1L, (long) maxCommits);
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 200_000, 600_000})
  void aNodeReadsItsOwnReplica(int size) throws Exception {
    DomainName domain = withValue("own-" + size, size);
    for (int node = 0; node < NODES.size(); node++) {
      // On a busy machine, some gets turn to another replica.
      assertThat(bytesReadByNode(node + 1, domain, size).get(node))
          .isGreaterThan(GETS * (long) size * 2 / 3);
    }
  }

  @Test
  void aNodeReadsAVersionFromItsOwnReplica() throws Exception {
    int size = 200_000;
    DomainName domain = withValue("version", size);
    VersionId id = new VersionId(((PutResult.Stored) await(put(domain, size))).entry());
    for (int node = 0; node < NODES.size(); node++) {
      ObjectLog log = Services.of(cluster.system(node + 1)).objects().log().within(AWAIT_TIMEOUT);
      assertThat(
              bytesReadByNode(
                      domain,
                      () ->
                          log.version(domain, KEY, id)
                              .thenAccept(
                                  found ->
                                      assertThat(found.orElseThrow().value().bytes())
                                          .hasSize(size)))
                  .get(node))
          .isGreaterThan(GETS * (long) size * 2 / 3);
    }
  }

  @Test
  void aFewValuesThatExceedOneReplyAreStillOnePage() throws Exception {
    DomainName domain = withValue("page", 10_000);
    await(RequestSender.all(List.of(put(domain, 10_000), put(domain, 10_000))));
    for (int member : List.of(0, 1)) {
      var page =
          (ValuesResult.Found<?>)
              await(cluster.client(member).get(domain, KEY, GetOptions.within(AWAIT_TIMEOUT)));
      assertThat(page.values()).hasSize(3);
      assertThat(page.more()).isEmpty();
    }
  }

  @Test
  void aChunkIsMarkedBeforeItsFirstBlob() throws Exception {
    ChunkId chunk = ChunkId.of(0, withValue("marked", 1));

    for (NodeDirectory node : NODES) {
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> new BlobFiles(node.path()).unchecked().chunks().contains(chunk));
    }
  }

  @Test
  void followingALogForGarbageSkipsItsValues() throws Exception {
    int size = 200_000;
    DomainName domain = withValue("garbage", size);
    ScanRequests scans = Services.of(cluster.system(1)).scans();
    GetOptions options = GetOptions.within(AWAIT_TIMEOUT).raw();

    assertThat(
            bytesReadByNode(
                domain,
                () ->
                    scans
                        .unrecordedHeads(domain, Scan.of(ScanCursor.START), 10, options)
                        .thenAccept(
                            page -> assertThat(((ScanResult.Page) page).entries()).hasSize(1))))
        .allMatch(bytes -> bytes < GETS * (long) size / 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {200_000, 600_000})
  void aMemberWithoutAReplicaReadsLargeValuesFromAll(int size) throws Exception {
    assertThat(bytesReadByNode(0, withValue("all-" + size, size), size))
        .allMatch(bytes -> bytes >= 2L * size);
  }

  @Test
  void aMemberWithoutAReplicaGetsASmallValueWithTheCommitIndex() throws Exception {
    DomainName domain = withValue("small", 1_000);
    // On a busy machine, gets turn to the other replicas for a while.
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(bytesReadByNode(0, domain, 1_000))
                    .filteredOn(bytes -> bytes > 0)
                    .hasSize(1));
  }

  private static DomainName withValue(String name, int size) throws Exception {
    DomainName domain = cluster.create(name, CreateOptions.within(AWAIT_TIMEOUT));
    cluster.awaitPlaced(ChunkId.of(0, domain));
    assertThat(await(put(domain, size))).isInstanceOf(PutResult.Stored.class);
    return domain;
  }

  private static CompletionStage<PutResult> put(DomainName domain, int size) {
    return cluster.client(1).put(domain, KEY, new byte[size], PutOptions.within(AWAIT_TIMEOUT));
  }

  private static Path replicaOf(DomainName domain, NodeDirectory node) {
    return node.path().resolve(ChunkId.of(0, domain).directoryName());
  }

  /** Counts a replica's events with values. Each takes one fsync at most. */
  private static long commitsOf(DomainName domain) throws IOException {
    try (FileChannel file =
        FileChannel.open(replicaOf(domain, NODES.get(0)).resolve(EventReader.DATA_FILE))) {
      long commits = 0;
      for (EventReader events = new EventReader(file, EventReader.HEADER_BYTES, file.size());
          events.next(); ) {
        commits +=
            events.event().filter(it -> it.entryBytes() > Frame.OVERHEAD).isPresent() ? 1 : 0;
      }
      return commits;
    }
  }

  private static List<Long> bytesReadByNode(int member, DomainName domain, int size)
      throws Exception {
    return bytesReadByNode(
        domain,
        () ->
            cluster
                .client(member)
                .domain(domain)
                .getLatest(KEY)
                .thenAccept(
                    found ->
                        assertThat(((ValueResult.Found<byte[]>) found).value()).hasSize(size)));
  }

  private static List<Long> bytesReadByNode(DomainName domain, Supplier<CompletionStage<?>> read)
      throws Exception {
    Path dump = root.resolve("reads.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileRead").withoutThreshold().withoutStackTrace();
      recording.start();
      for (int i = 0; i < GETS; i++) {
        await(read.get());
      }
      recording.dump(dump);
    }
    List<RecordedEvent> reads = RecordingFile.readAllEvents(dump);
    return NODES.stream()
        .map(node -> replicaOf(domain, node).toString())
        .map(
            replica ->
                reads.stream()
                    .filter(
                        it ->
                            it.hasField("bytesRead")
                                && String.valueOf(it.getString("path")).startsWith(replica))
                    .mapToLong(it -> it.getLong("bytesRead"))
                    .sum())
        .toList();
  }
}
