package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import dev.ringo.client.Table;
import dev.ringo.embedded.Services;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.ChunkRecord;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.FailedResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.TableOptions;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Domains fill their chunks while a member does not reply, and is never removed. */
@Tag("system")
final class UnresponsiveNodeTest {
  private static final int NODES = 3;
  private static final int CHUNK_BYTES = 2_000;
  private static final PutOptions PUT = PutOptions.within(Duration.ofSeconds(60));

  @AutoClose private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    cluster =
        LocalCluster.start(
            NODES,
            0,
            Map.of(
                "ringo.domain.chunk-size",
                CHUNK_BYTES,
                "ringo.domain.max-chunk-overflow",
                5 * CHUNK_BYTES,
                "ringo.domain.rollover-timeout",
                "500 ms"));
  }

  private static Stored put(DomainName domain, int number) throws Exception {
    PutOptions options = PUT.withIdempotencyKey("put-" + number);
    PutResult result =
        await(cluster.client(0).put(domain, bytes("k"), new byte[CHUNK_BYTES], options));
    assertThat(result).isInstanceOf(Stored.class);
    return (Stored) result;
  }

  private static List<Integer> placement(String domain, long chunk, int replicas) {
    Ring ring = Services.of(cluster.system(0)).member().view().membership().ring();
    return ring.placement(ChunkId.of(chunk, DomainName.of(domain)), replicas).stream()
        .map(cluster::indexOf)
        .toList();
  }

  private static String name(String prefix, Predicate<String> isSuitable) {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> prefix + i)
        .filter(isSuitable)
        .findFirst()
        .orElseThrow();
  }

  private static DomainName create(String prefix, int replicas, Predicate<String> isSuitable)
      throws Exception {
    return cluster.create(
        name(prefix, isSuitable), CreateOptions.within(AWAIT_TIMEOUT).withReplicas(replicas));
  }

  /** Fills some chunks, and checks that each put is stored once even if it is repeated. */
  private static void fill(DomainName domain, int chunks) throws Exception {
    List<Stored> stored = new ArrayList<>();
    while (stored.stream().map(Stored::chunk).distinct().count() <= chunks) {
      stored.add(put(domain, stored.size()));
    }
    for (int i = 0; i < stored.size(); i++) {
      assertThat(put(domain, i).entry()).isEqualTo(stored.get(i).entry());
    }
  }

  private static Runnable silenceLastNode() throws Exception {
    Runnable resumeHost = cluster.suspend(NODES - 1, ReplicaHost.NAME);
    Runnable resumeReader = cluster.suspend(NODES - 1, ReplicaReader.NAME);
    return () -> {
      resumeHost.run();
      resumeReader.run();
    };
  }

  private static void fillWithoutLastNode(DomainName domain, int chunks) throws Exception {
    Runnable resume = silenceLastNode();
    try {
      fill(domain, chunks);
    } finally {
      resume.run();
    }
  }

  @Test
  void neitherABystanderNorAWantedReplicaStopsARollover() throws Exception {
    DomainName domain =
        create(
            "spare",
            2,
            name ->
                !placement(name, 0, 2).contains(NODES - 1)
                    && !placement(name, 1, 2).contains(NODES - 1)
                    && placement(name, 2, 2).contains(NODES - 1));

    fillWithoutLastNode(domain, 3);
  }

  @Test
  void aCreationDoesNotWaitForAWantedReplica() throws Exception {
    Predicate<String> isOwnedElsewhere = name -> !placement(name, 0, 1).contains(NODES - 1);
    Table<byte[], byte[]> table = cluster.table(0, DomainName.of(name("table", isOwnedElsewhere)));
    Runnable resume = silenceLastNode();
    try {
      put(create("created", NODES, isOwnedElsewhere), 0);
      FailedResult.orThrow(
          await(table.create(TableOptions.within(PUT.timeout()).withPartitions(1))));
      FailedResult.orThrow(await(table.put(bytes("k"), bytes("v"))));
    } finally {
      resume.run();
    }
  }

  @Test
  void aReplicaWithoutASubstituteDoesNotStopARollover() throws Exception {
    fillWithoutLastNode(create("everywhere", NODES, name -> true), 1);
  }

  @Test
  void theKeyIndexDoesNotCoverAReplicaThatWasGivenUp() throws Exception {
    DomainName domain = create("unclean", NODES, name -> true);
    fill(domain, 1);
    ChunkId chunk = ChunkId.of(0, domain);
    ActorSystem<Void> last = cluster.system(NODES - 1);
    Callable<Boolean> isCovered =
        () -> await(Services.of(last).lookups().execute(domain, List.of())).coverage().contains(0);
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(isCovered);
    List<ReplicaId> inSync =
        Awaitility.await()
            .atMost(AWAIT_TIMEOUT)
            .until(
                () -> cluster.states(0).find(chunk).orElseThrow().inSync(),
                all -> all.size() == NODES);
    List<ReplicaId> others =
        inSync.stream().filter(it -> cluster.indexOf(it.node()) != NODES - 1).toList();
    // The replica cannot be dropped meanwhile.
    Runnable resume = silenceLastNode();
    try {
      await(
          MetadataLog.get(last)
              .propose(new ChunkRecord.AcceptLoss(chunk, inSync, others), AWAIT_TIMEOUT));
      Awaitility.await().atMost(PUT.timeout()).until(() -> !isCovered.call());
    } finally {
      resume.run();
    }
  }

  @Test
  void aFullChunkAcceptsPutsWhileTheNextOwnerCannotStart() throws Exception {
    DomainName domain =
        create(
            "owner",
            2,
            name -> placement(name, 0, 1).contains(0) && placement(name, 1, 1).contains(1));
    ChunkId first = ChunkId.of(0, domain);
    cluster.awaitSettledOwner(
        first, () -> cluster.client(0).get(domain, bytes("k"), GetOptions.within(AWAIT_TIMEOUT)));

    Runnable resumeCoordinator = cluster.suspend(0, "sharding/domainCoordinator");
    Runnable resumeRegion = cluster.suspend(1, "sharding/domain");
    try {
      for (int i = 0; i < 4; i++) {
        assertThat(put(domain, i).chunk()).isEqualTo(first);
      }
    } finally {
      resumeCoordinator.run();
      resumeRegion.run();
    }

    fill(domain, 1);
  }
}
