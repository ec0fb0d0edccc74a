package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import dev.ringo.client.RingoClient;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.entity.CreateChunk;
import dev.ringo.entity.PutBatch;
import dev.ringo.entity.PutReply;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.PutStatus;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that crash and restart with their replicas on disk. */
@Tag("system")
final class KilledOnDiskTest {

  private static final DomainName DOMAIN = DomainName.of("killed");

  @TempDir private Path root;

  @Test
  void oneOfTwoReplicasServesWhileTheOtherIsAway() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      List<NodeDirectory> directories =
          List.of(
              NodeDirectory.create(root, NodeId.random()),
              NodeDirectory.create(root, NodeId.random()),
              NodeDirectory.create(root, NodeId.random()));
      directories.forEach(cluster::join);
      RingoClient client = cluster.client(0);
      CreateOptions two = new CreateOptions(OptionalInt.of(2), false, AWAIT_TIMEOUT);
      Created created = (Created) await(client.create(DOMAIN, two));
      assertThat(
              await(client.put(DOMAIN, bytes("k"), bytes("v"), PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
      cluster.crash(cluster.indexOf(created.owner().id()));
      GetOptions get = GetOptions.within(AWAIT_TIMEOUT);
      assertThat(((Found<Value>) await(client.get(DOMAIN, bytes("k"), get))).values()).hasSize(1);
      assertThat(
              await(client.put(DOMAIN, bytes("k"), bytes("w"), PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
      NodeDirectory gone =
          directories.stream()
              .filter(directory -> directory.node().equals(created.owner().id()))
              .findFirst()
              .orElseThrow();
      RingoClient returned = cluster.client(cluster.join(gone));
      assertThat(((Found<Value>) await(returned.get(DOMAIN, bytes("k"), get))).values()).hasSize(2);
    }
  }

  /** No node has chunk 0. After a start, the ids tell how old the entries of chunk 1 are. */
  @Test
  @Tag("nightly")
  void anOldChunkTakesIdempotencyKeysWithoutTheChunkBeforeIt() throws Exception {
    NodeDirectory directory = NodeDirectory.create(root, NodeId.random());
    PutOptions put = PutOptions.within(Duration.ofMinutes(1));
    try (LocalCluster cluster = LocalCluster.start(0, 0, Map.of())) {
      cluster.join(directory);
      TestProbe<CreateChunk.CreateReply> made = TestProbe.create(cluster.system(0));
      ChunkInfo second = new ChunkInfo(DOMAIN, 1, 0, false, false, 1);
      await(
          Services.of(cluster.system(0))
              .member()
              .catalog()
              .beginCreation(second.at(0), List.of(), AWAIT_TIMEOUT));
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(
              () -> {
                Services.of(cluster.system(0))
                    .owners()
                    .tell(new CreateChunk(1, second, made.ref()));
                return made.receiveMessage(AWAIT_TIMEOUT).status()
                    != CreateChunk.CreateStatus.UNAVAILABLE;
              });
      // A restore would have to look up the id in chunk 0.
      byte[] old = Frame.encode(EntryId.at(1_000), 0, bytes("k"), bytes("v"));
      TestProbe<PutReply> replies = TestProbe.create(cluster.system(0));
      PutBatch batch = new PutBatch(1, second.id(), false, Origin.WRITER, old, replies.ref());
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(
              () -> {
                Services.of(cluster.system(0)).owners().tell(batch);
                return replies.receiveMessage(AWAIT_TIMEOUT).statuses()[0] == PutStatus.STORED;
              });
    }
    try (LocalCluster cluster = LocalCluster.start(0, 0, Map.of())) {
      cluster.join(directory);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  !await(cluster.client(0).domains(Optional.empty(), 1, AWAIT_TIMEOUT)).isEmpty());
      PutOptions keyed = put.withIdempotencyKey("new");
      assertThat(await(cluster.client(0).put(DOMAIN, bytes("k"), bytes("w"), keyed)))
          .isInstanceOf(Stored.class);
    }
  }
}
