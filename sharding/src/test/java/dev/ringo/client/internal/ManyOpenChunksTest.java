package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with more open chunks than fit into its memory and its open files. */
@Tag("system")
final class ManyOpenChunksTest {

  private static final int MAX_BYTES = 1 << 20;
  private static final int MAX_ENTRIES = MAX_BYTES / 64;
  private static final int MAX_OWNERS = 16;

  @TempDir private static Path root;
  @AutoClose private static LocalCluster cluster;
  private static LocalReplicaInventory local;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        LocalCluster.start(
            0,
            0,
            Map.of(
                "ringo.memory.max-bytes",
                MAX_BYTES,
                "ringo.journal.open-files",
                8,
                "ringo.store.passivate-open-after",
                "100 ms"));
    cluster.join(NodeDirectory.create(root, NodeId.random()));
    local = Services.of(cluster.system(0)).local();
  }

  @Test
  void chunksAreSealedBeforeTheirIndexesFillTheMemory() throws Exception {
    List<DomainName> domains = create("busy", 6);
    int keys = 250;
    int rounds = 2 * MAX_ENTRIES / keys / domains.size();
    for (int round = 1; round <= rounds; round++) {
      for (DomainName domain : domains) {
        put(domain, keys, 1);
        assertThat(get(domain)).hasSize(round);
      }
    }
    // The largest index has at least an equal share of about half of the memory.
    assertThat(domains.stream().flatMap(it -> local.ofDomain(it).values().stream()))
        .filteredOn(it -> it.isSealed())
        .isNotEmpty()
        .allMatch(it -> it.entries().entries() > MAX_ENTRIES / 3 / domains.size());
  }

  @Test
  void smallChunksAreEvictedAndLargeOnesAreSealed() throws Exception {
    DomainName large = create("large", 1).get(0);
    for (int i = 0; i < 5; i++) {
      put(large, 5, 200_000);
    }
    List<DomainName> domains = create("small", MAX_OWNERS + 8);
    List<ChunkId> chunks = domains.stream().map(it -> ChunkId.of(0, it)).toList();
    for (int round = 1; round <= 2; round++) {
      Awaitility.await("evictions")
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(
              () -> {
                assertThat(chunks)
                    .filteredOn(local.owned().chunks()::contains)
                    .hasSizeLessThanOrEqualTo(MAX_OWNERS);
                assertThat(chunks)
                    .filteredOn(local.active()::contains)
                    .hasSizeLessThanOrEqualTo(MAX_OWNERS);
                assertThat(local.ofDomain(large).get(0L).isClosed()).isTrue();
              });
      for (DomainName domain : domains) {
        put(domain, 1, 1);
        assertThat(get(domain)).hasSize(round);
      }
      assertThat(get(large)).hasSize(5);
    }
    assertThat(domains).allMatch(it -> local.ofDomain(it).size() == 1);
    assertThat(local.ofDomain(large)).hasSize(2);
  }

  private static List<DomainName> create(String prefix, int count) throws Exception {
    List<DomainName> domains = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      domains.add(cluster.create(prefix + i, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
    }
    return domains;
  }

  private static void put(DomainName domain, int keys, int valueBytes) throws Exception {
    PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
    byte[] value = new byte[valueBytes];
    var puts =
        IntStream.range(0, keys)
            .mapToObj(i -> cluster.client(0).put(domain, bytes("k" + i), value, options))
            .toList();
    assertThat(await(RequestSender.all(puts))).filteredOn(it -> !(it instanceof Stored)).isEmpty();
  }

  private static List<Value> get(DomainName domain) throws Exception {
    GetOptions options = GetOptions.within(AWAIT_TIMEOUT);
    var page =
        (ValuesResult.Found<Value>) await(cluster.client(0).get(domain, bytes("k0"), options));
    List<Value> values = new ArrayList<>(page.values());
    while (page.more().isPresent()) {
      page = (ValuesResult.Found<Value>) await(cluster.client(0).next(page.more().get()));
      values.addAll(page.values());
    }
    return values;
  }
}
