package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.testkit.javadsl.TestKit;
import dev.ringo.replica.memory.Promises;
import dev.ringo.replica.memory.Promises.Gone;
import dev.ringo.replica.memory.Promises.Made;
import dev.ringo.replica.memory.Promises.Reserved;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

final class LedgerSerializerTest {

  private static final ChunkId CHUNK = new ChunkId(new RingPosition(1, -2));
  private static final ReplicaId REPLICA = new ReplicaId(new NodeId(new RingPosition(3, 4)), 5, 6);
  private static final Epoch EPOCH = new Epoch(7, Long.MIN_VALUE);
  private static final Reserved RESERVED = new Reserved(CHUNK, EPOCH);
  private static final Made CREATED = new Made(CHUNK, REPLICA);
  private static final Gone REMOVED = new Gone(CHUNK, REPLICA, EPOCH);
  private static final PromiseLedger.Facts SNAPSHOT =
      new PromiseLedger.Facts(List.of(RESERVED), List.of(CREATED), List.of(REMOVED));

  private static ActorSystem system;
  private static Serialization serialization;

  @BeforeAll
  static void start() {
    system = ActorSystem.create("ledger");
    serialization = SerializationExtension.get(system);
  }

  @AfterAll
  static void stop() {
    TestKit.shutdownActorSystem(system);
  }

  @Test
  void theEncodingIsStable() {
    assertThat(Promises.Fact.class.getPermittedSubclasses())
        .as("the event types checked below")
        .containsExactlyInAnyOrder(Reserved.class, Made.class, Gone.class);
    String chunk = "0100000000000000feffffffffffffff";
    String replica = "0300000000000000040000000000000005000000000000000600000000000000";
    String epoch = "07000000000000000000000000000080";
    String one = "01000000";
    assertEncoding(RESERVED, "reserved", chunk, epoch);
    assertEncoding(CREATED, "created", chunk, replica);
    assertEncoding(REMOVED, "removed", chunk, replica, epoch);
    assertEncoding(
        SNAPSHOT, "snapshot", one, chunk, epoch, one, chunk, replica, one, chunk, replica, epoch);
  }

  private static void assertEncoding(Object value, String manifest, String... hex) {
    byte[] bytes = HexFormat.of().parseHex(String.join("", hex));
    assertThat(serialization.serialize(value).get()).isEqualTo(bytes);
    assertThat(serialization.deserialize(bytes, 7467, manifest).get()).isEqualTo(value);
  }
}
