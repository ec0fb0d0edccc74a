package dev.ringo.entity;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.bucket.PartExpiry;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.embedded.MemberServices;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.job.Jobs;
import dev.ringo.maintenance.retention.Dependents;
import dev.ringo.maintenance.retention.Expiry;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes join, and get copies of sealed chunks with inline and large values. */
@Tag("nightly")
final class BackgroundWorkTest {
  private static final int CHUNKS = 3;
  private static final Map<String, Object> SETTINGS =
      Map.of(
          "ringo.domain.chunk-size",
          "10 MiB",
          "ringo.maintenance.dispatcher.thread-pool-executor.fixed-pool-size",
          1);

  @TempDir private Path root;

  @Test
  void aRebuildStaysOutOfTheWayOfRequests() throws Exception {
    CompletableFuture<Void> release = new CompletableFuture<>();
    try (LocalCluster cluster = LocalCluster.start(0, 0, SETTINGS);
        Recording io = new Recording()) {
      cluster.join(NodeDirectory.create(root, NodeId.random()));
      DomainName name = cluster.create("d", CreateOptions.within(AWAIT_TIMEOUT).withReplicas(3));
      put(cluster, name, 300_000);
      while (closedOn(cluster, 0) < CHUNKS) {
        put(cluster, name, 200_000);
      }
      io.enable("jdk.FileRead").withoutThreshold().withStackTrace();
      io.enable("jdk.FileForce").withoutThreshold().withStackTrace();
      try {
        cluster.system(0).dispatchers().lookup(Jobs.DISPATCHER).execute(release::join);
        cluster.join(NodeDirectory.create(root, NodeId.random()));
        // It waits for the copy of the open chunk.
        put(cluster, name, 300_000);
        assertOwnersStartOneByOne(Services.of(cluster.system(0)));
      } finally {
        release.complete(null);
      }
      // These transfers may have timed out meanwhile, and fallen back to appends.
      awaitCopies(cluster, 1);
      io.start();
      cluster.join(NodeDirectory.create(root, NodeId.random()));
      awaitCopies(cluster, 2);
      io.dump(root.resolve("io.jfr"));
      List<RecordedEvent> events =
          RecordingFile.readAllEvents(root.resolve("io.jfr")).stream()
              .filter(
                  it ->
                      it.hasField("path")
                          && String.valueOf(it.getString("path")).startsWith(root.toString()))
              .filter(it -> it.getString("path").contains(ChunkId.of(0, name).toString()))
              .toList();
      for (String method :
          List.of("ReplicaReader.onFetch", "BlockServer.read", "SealedIndexStore.open")) {
        assertThat(threadsIn(events, method))
            .as(method)
            .isNotEmpty()
            .allMatch(it -> it.contains("ringo.maintenance.dispatcher"));
      }
      assertThat(
              threadsIn(
                  events.stream().filter(it -> it.hasField("metaData")).toList(),
                  "StagedEvents.append"))
          .as("syncs before the end of the file")
          .isNotEmpty();
    }
  }

  private static void awaitCopies(LocalCluster cluster, int node) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> closedOn(cluster, node) == closedOn(cluster, 0));
  }

  /** Runs a second scheduler, whose owners never start. */
  private static void assertOwnersStartOneByOne(Services node) {
    Map<ChunkId, Long> woken = new ConcurrentHashMap<>();
    MemberServices member = node.member();
    Dependents.Search search =
        replica ->
            new PartExpiry(member.view(), member.catalog(), node.local(), node.objects(), replica);
    ReconcileScheduler.start(
        member.transport(),
        member.view(),
        member.catalog(),
        node.local(),
        onMustClose ->
            Expiry.start(
                member.log(),
                member.view(),
                member.rpc(),
                member.clock(),
                member.catalog(),
                node.local(),
                search,
                onMustClose),
        OwnerSettings.from(member.system().settings().config()),
        message -> woken.putIfAbsent(message.chunk(), System.nanoTime()));
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> woken.size() >= CHUNKS);
    List<Long> times = woken.values().stream().sorted().toList();
    assertThat(Duration.ofNanos(times.get(2) - times.get(0)))
        .isGreaterThan(ReconcileScheduler.START_TIMEOUT);
  }

  private static List<String> threadsIn(List<RecordedEvent> events, String method) {
    return events.stream()
        .filter(
            event ->
                event.getStackTrace().getFrames().stream()
                    .map(it -> it.getMethod().getType().getName() + "." + it.getMethod().getName())
                    .anyMatch(it -> it.endsWith(method)))
        .map(event -> event.getThread().getJavaName())
        .toList();
  }

  private static void put(LocalCluster cluster, DomainName name, int size) throws Exception {
    assertThat(
            await(
                Services.of(cluster.system(0))
                    .client()
                    .put(name, bytes("k"), new byte[size], PutOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(PutResult.Stored.class);
  }

  private static long closedOn(LocalCluster cluster, int node) {
    return Services.of(cluster.system(node)).local().after(Optional.empty()).stream()
        .filter(PublishedReplica::isClosed)
        .count();
  }
}
