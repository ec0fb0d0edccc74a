package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.NotUsed;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.client.Domain;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.forms.FileDamage;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.DomainEntry;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.ReadException;
import dev.ringo.replica.Replica;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries that nobody can read, in a domain that others follow. */
@Tag("system")
final class SkippedEntriesTest {

  private static final DomainName NAME = DomainName.of("numbers");

  private static Path dataOn(NodeDirectory node) {
    String replica = Replica.persistenceIdOf(ChunkId.of(0, NAME)).id();
    return node.path().resolve(replica).resolve("data");
  }

  @Test
  @Tag("nightly")
  void aSubscriptionSkipsThemIfConfigured(@TempDir Path root) throws Exception {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      cluster.join(node);
      RingoClient client = cluster.client(1);
      assertThat(await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1))))
          .isInstanceOf(Created.class);
      for (String value : List.of("1", "two", "3", "4".repeat(17 << 20), "5", "66666666", "7")) {
        byte[] bytes = value.getBytes(StandardCharsets.US_ASCII);
        assertThat(await(client.put(NAME, new byte[1], bytes, PutOptions.within(AWAIT_TIMEOUT))))
            .isInstanceOf(Stored.class);
      }
      FileDamage.change(dataOn(node), "66666666");

      Table<String, byte[]> offsets = client.table("places", Codec.utf8(), Codec.bytes());
      await(offsets.create());
      Domain<byte[], Long> numbers =
          client
              .domain(NAME, Codec.bytes(), Codec.json(Long.class))
              .withGets(GetOptions.within(Duration.ofSeconds(5)));
      assertThatThrownBy(
              () -> await(sums(numbers, offsets).runWith(Sink.head(), cluster.system(1))))
          .cause()
          .isInstanceOf(ReadException.class);

      Set<Reason> reasons = ConcurrentHashMap.newKeySet();
      Domain<byte[], Long> readable =
          numbers.skipping(failure -> reasons.add(failure.failure().reason()));
      assertThat(
              await(
                  sums(readable, offsets)
                      .filter(sum -> sum == 1 + 3 + 5 + 7)
                      .runWith(Sink.head(), cluster.system(1))))
          .isPositive();
      assertThat(reasons)
          .containsExactlyInAnyOrder(Reason.UNDECODABLE, Reason.INVALID, Reason.DAMAGED);
    }
  }

  @Test
  void anEntryThatAMissingNodeHasIsNotSkipped(@TempDir Path root) throws Exception {
    List<NodeDirectory> nodes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      nodes.add(NodeDirectory.create(root, NodeId.random()));
    }
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      nodes.forEach(cluster::join);
      RingoClient client = cluster.client(0);
      Domain<byte[], Long> numbers =
          client
              .domain(NAME, Codec.bytes(), Codec.json(Long.class))
              .withPuts(PutOptions.within(AWAIT_TIMEOUT))
              .withGets(GetOptions.within(Duration.ofSeconds(10)))
              .skipping(failure -> {});
      assertThat(await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(3))))
          .isInstanceOf(Created.class);
      for (long value : List.of(1L, 66666666L)) {
        assertThat(await(numbers.put(new byte[1], value))).isInstanceOf(Stored.class);
      }
      for (NodeDirectory node : nodes) {
        Awaitility.await()
            .atMost(AWAIT_TIMEOUT)
            .ignoreExceptions()
            .until(
                () ->
                    Files.readString(dataOn(node), StandardCharsets.ISO_8859_1)
                        .contains("66666666"));
      }
      cluster.crash(3);
      FileDamage.change(dataOn(nodes.get(0)), "66666666");
      FileDamage.change(dataOn(nodes.get(1)), "66666666");
      assertThat(await(numbers.put(new byte[1], 2L))).isInstanceOf(Stored.class);

      assertThatThrownBy(() -> values(cluster, numbers))
          .cause()
          .isInstanceOfSatisfying(
              ReadException.class, e -> assertThat(e.failure().reason()).isEqualTo(Reason.DAMAGED));
      cluster.join(nodes.get(2));
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .ignoreExceptions()
          .until(() -> values(cluster, numbers).equals(List.of(1L, 66666666L, 2L)));
    }
  }

  private static List<Long> values(LocalCluster cluster, Domain<byte[], Long> numbers)
      throws Exception {
    return await(numbers.entries().map(DomainEntry::value).runWith(Sink.seq(), cluster.system(0)));
  }

  private static Source<Long, NotUsed> sums(
      Domain<byte[], Long> numbers, Table<String, byte[]> offsets) {
    return numbers
        .subscription("sum", offsets)
        .exactlyOnce(Codec.json(Long.class), 0L, (sum, entry) -> sum + entry.value());
  }
}
