package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.Kill;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import dev.ringo.client.RingoClient;
import dev.ringo.embedded.Services;
import dev.ringo.entity.ChunkOwner;
import dev.ringo.entity.PutBatch;
import dev.ringo.entity.PutReply;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.IdempotencyKey;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.NotStored;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.PutStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class TakeoverTest {

  private static final PutOptions PUT = PutOptions.within(AWAIT_TIMEOUT);
  private static final GetOptions GET = GetOptions.within(AWAIT_TIMEOUT);
  private static final DomainName DOMAIN = DomainName.of("events");

  private static int createAndFindOwner(LocalCluster cluster) throws Exception {
    assertThat(await(cluster.client(0).create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(Created.class);
    ChunkId chunk = ChunkId.of(0, DOMAIN);
    cluster.awaitSettledOwner(chunk, () -> cluster.client(0).get(DOMAIN, bytes("k"), GET));
    return cluster.ownerOf(chunk);
  }

  @Test
  void acknowledgedPutsSurviveAnOwnerCrash() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 0, Map.of())) {
      int owner = createAndFindOwner(cluster);
      RingoClient client = cluster.client((owner + 1) % 3);
      PutOptions once = PUT.withIdempotencyKey("once");
      Stored first = (Stored) await(client.put(DOMAIN, bytes("once"), bytes("v"), once));
      List<CompletionStage<PutResult>> puts = new ArrayList<>();
      for (int i = 0; i < 1_000; i++) {
        puts.add(client.put(DOMAIN, bytes("k" + i), bytes("v" + i), PUT));
        if (i == 500) {
          await(puts.get(0));
          cluster.crash(owner);
        }
      }
      for (CompletionStage<PutResult> put : puts) {
        assertThat(await(put)).isInstanceOf(Stored.class);
      }
      for (int i = 0; i < 1_000; i++) {
        Found<Value> found = (Found<Value>) await(client.get(DOMAIN, bytes("k" + i), GET));
        assertThat(found.values()).hasSize(1);
        assertThat(found.values().get(0).bytes()).isEqualTo(bytes("v" + i));
      }
      Stored again = (Stored) await(client.put(DOMAIN, bytes("once"), bytes("v"), once));
      assertThat(again.entry()).isEqualTo(first.entry());
      assertThat(again.owner()).isNotEqualTo(first.owner());
      NotStored other = (NotStored) await(client.put(DOMAIN, bytes("once"), bytes("w"), once));
      assertThat(other.failure().reason()).isEqualTo(Reason.IDEMPOTENCY_KEY_REUSED);
    }
  }

  /** The clock is wrong in this way if it stepped by an hour after the put. */
  @Test
  void anIdempotencyKeyCountsAfterATakeoverThoughItsWritersClockWasWrong() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 0, Map.of())) {

      int owner = createAndFindOwner(cluster);
      ActorSystem<Void> other = cluster.system((owner + 1) % 3);
      EntryId id = EntryId.at(Instant.now().getEpochSecond() - 3_600);
      byte[] note = IdempotencyKey.of(bytes("once")).metadataFrame();
      byte[] frame = Frame.encode(id, 0, bytes("k"), bytes("v"));
      byte[] entry = ByteBuffer.allocate(note.length + frame.length).put(note).put(frame).array();
      TestProbe<PutReply> probe = TestProbe.create(other);
      Services.of(other)
          .owners()
          .tell(new PutBatch(1, ChunkId.of(0, DOMAIN), true, Origin.WRITER, entry, probe.ref()));
      assertThat(probe.receiveMessage(AWAIT_TIMEOUT).statuses()).containsExactly(PutStatus.STORED);
      cluster.crash(owner);
      PutOptions once = PUT.withIdempotencyKey("once");
      Stored again =
          (Stored) await(RingoClient.get(other).put(DOMAIN, bytes("k"), bytes("v"), once));
      assertThat(again.entry()).isEqualTo(id);
    }
  }

  @Test
  @Tag("nightly")
  void noPutIsLostOrDuplicatedWhenReplicaChildrenFail() throws Exception {
    // Rules out the other ways to make progress: replacing the owner, and excluding the replica.
    Map<String, Object> settings =
        Map.of(
            "ringo.replication.stall-timeout", "10 minutes",
            "ringo.replication.max-replica-lag", "10 minutes");
    try (LocalCluster cluster = LocalCluster.start(3, 0, settings)) {
      RingoClient client = cluster.client(0);

      ActorSystem<Void> owner = cluster.system(createAndFindOwner(cluster));
      String children = "/system/sharding/domain/*/" + ChunkId.of(0, DOMAIN) + "/replica-*";
      List<CompletionStage<PutResult>> puts = new ArrayList<>();
      for (int failure = 0; failure < 3; failure++) {
        assertThat(await(client.put(DOMAIN, bytes("before"), bytes("v"), PUT)))
            .isInstanceOf(Stored.class);
        ActorRef child =
            await(owner.classicSystem().actorSelection(children).resolveOne(AWAIT_TIMEOUT));
        for (int i = 0; i < 100; i++) {
          puts.add(client.put(DOMAIN, bytes("k" + puts.size()), bytes("v" + puts.size()), PUT));
          if (i == 50) {
            child.tell(Kill.getInstance(), ActorRef.noSender());
          }
        }
        TestProbe.create(owner).expectTerminated(Adapter.toTyped(child), AWAIT_TIMEOUT);
      }
      for (int i = 0; i < puts.size(); i++) {
        assertThat(await(puts.get(i))).isInstanceOf(Stored.class);
        Found<Value> found = (Found<Value>) await(client.get(DOMAIN, bytes("k" + i), GET));
        assertThat(found.values()).extracting(Value::bytes).containsExactly(bytes("v" + i));
      }
      assertThat(((Found<Value>) await(client.get(DOMAIN, bytes("before"), GET))).values())
          .hasSize(3);
    }
  }

  @Test
  @Tag("nightly")
  void theLastOfThreeReplicasContinuesWithAllAcknowledgedPuts() throws Exception {
    // On a busy machine, the replica that is left would otherwise count as lagging behind.
    Map<String, Object> settings = Map.of("ringo.replication.max-replica-lag", "20 s");
    try (LocalCluster cluster = LocalCluster.start(3, 0, settings)) {
      Created created =
          (Created) await(cluster.client(0).create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT)));
      for (int i = 0; i < 200; i++) {
        assertThat(await(cluster.client(i % 3).put(DOMAIN, bytes("k" + i), bytes("v" + i), PUT)))
            .isInstanceOf(Stored.class);
      }
      // Both nodes crash simultaneously, before either failure is detected.
      cluster.crash(cluster.indexOf(created.owner().id()), 1);
      cluster.forgetMissing(0, 2);
      RingoClient left = cluster.client(0);
      assertThat(await(left.put(DOMAIN, bytes("more"), bytes("w"), PUT)))
          .isInstanceOf(Stored.class);
      for (int i = 0; i < 200; i++) {
        Found<Value> found = (Found<Value>) await(left.get(DOMAIN, bytes("k" + i), GET));
        assertThat(found.values()).hasSize(1);
      }
      GetOptions any = GET.withRead(GetOptions.Read.ANY);
      assertThat(((Found<Value>) await(left.get(DOMAIN, bytes("k0"), any))).values()).hasSize(1);
    }
  }

  @Test
  void aFullStoreRejectsPutsAndServesGets() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(1, 0, Map.of("ringo.memory.max-bytes", "200 kB"))) {
      RingoClient client = cluster.client(0);
      await(client.create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT)));
      PutResult result = null;
      int stored = 0;
      for (int i = 0; i < 100; i++) {
        result = await(client.put(DOMAIN, bytes("k" + i), new byte[10_000], PUT));
        stored += result instanceof Stored ? 1 : 0;
      }
      assertThat(((NotStored) result).failure().reason()).isEqualTo(Reason.FULL);
      assertThat(stored).isBetween(15, 25);
      assertThat(await(client.health(AWAIT_TIMEOUT)).summary())
          .startsWith("1 node rejects writes: ")
          .contains("ringo.memory.max-bytes");
      for (int i = 0; i < stored; i++) {
        Found<Value> found = (Found<Value>) await(client.get(DOMAIN, bytes("k" + i), GET));
        assertThat(found.values()).hasSize(1);
      }
    }
  }

  @Test
  @Tag("nightly")
  void anOwnerWaitsForCapacityInAReplicaThatItNeedsAndContinuesWithGets() throws Exception {
    Map<String, Object> settings =
        Map.of(
            "ringo.replication.stall-timeout", "1 s", "ringo.replication.takeover-timeout", "1 s");
    try (LocalCluster cluster = LocalCluster.start(1, 0, settings)) {
      putOnOneOfTwoReplicas(cluster, 110_000);
      assertThat(await(cluster.client(0).get(DOMAIN, bytes("k"), GET))).isInstanceOf(Found.class);

      // The next owner cannot serve. Each further claim would add a barrier to the log.
      stopOwner(cluster);
      GetOptions longerThanATakeover = GetOptions.within(Duration.ofSeconds(3));
      Awaitility.await("the claims to end")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () -> {
                Epoch before = firstReplica(cluster).promised();
                await(cluster.client(0).get(DOMAIN, bytes("k"), longerThanATakeover));
                return firstReplica(cluster).promised().equals(before);
              });
    }
  }

  @Test
  @Tag("nightly")
  void aFullReplicaTakesTheEntriesThatACommitWaitsFor() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      addSmallReplica(cluster);
      assertThat(await(cluster.client(0).put(DOMAIN, bytes("long"), new byte[91_000], PUT)))
          .isInstanceOf(Stored.class);
      stopOwner(cluster);
      assertThat(await(cluster.client(0).get(DOMAIN, bytes("k"), GET))).isInstanceOf(Found.class);
    }
  }

  /** Adds a node that has capacity for 90 kB, and for 100 kB if a commit waits. */
  private static void addSmallReplica(LocalCluster cluster) throws Exception {
    cluster.join(Map.of("ringo.memory.max-bytes", "80 kB"));
    RingoClient client = cluster.client(0);
    await(client.create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(2)));
    Awaitility.await("two replicas")
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .until(
            () -> cluster.states(0).find(ChunkId.of(0, DOMAIN)).orElseThrow().inSync().size() == 2);
    assertThat(await(client.put(DOMAIN, bytes("k"), bytes("v"), PUT))).isInstanceOf(Stored.class);
    cluster.awaitSettledOwner(ChunkId.of(0, DOMAIN), () -> client.get(DOMAIN, bytes("k"), GET));
  }

  private static void putOnOneOfTwoReplicas(LocalCluster cluster, int bytes) throws Exception {
    addSmallReplica(cluster);
    RingoClient client = cluster.client(0);
    PutOptions longerThanAStall = PutOptions.within(Duration.ofSeconds(2));
    Awaitility.await("the first replica to have the value")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> {
              assertThat(
                      await(client.put(DOMAIN, bytes("long"), new byte[bytes], longerThanAStall)))
                  .isNotInstanceOf(Stored.class);
              return firstReplica(cluster).entries().entries() > 1;
            });
  }

  private static PublishedReplica firstReplica(LocalCluster cluster) {
    return Services.of(cluster.system(0)).local().replicaOf(ChunkId.of(0, DOMAIN)).orElseThrow();
  }

  /** Stops the owner, and waits until the next one has claimed the chunk. */
  private static void stopOwner(LocalCluster cluster) {
    Epoch before = firstReplica(cluster).promised();
    for (int member = 0; member < cluster.size(); member++) {
      cluster
          .system(member)
          .classicSystem()
          .actorSelection("/system/sharding/domain/*/*")
          .tell(ChunkOwner.Stop.INSTANCE, ActorRef.noSender());
    }
    GetOptions brief = GetOptions.within(Duration.ofMillis(500));
    Awaitility.await("another owner")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> {
              await(cluster.client(0).get(DOMAIN, bytes("k"), brief));
              return !firstReplica(cluster).promised().equals(before);
            });
  }
}
