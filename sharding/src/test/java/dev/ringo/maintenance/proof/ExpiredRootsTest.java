package dev.ringo.maintenance.proof;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import dev.ringo.client.RingoClient;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.embedded.Services;
import dev.ringo.metadata.Catalog;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The roots of chunks that have expired. */
@Order(4)
@Tag("nightly")
final class ExpiredRootsTest {

  private static final DomainName NAME = DomainName.of("ledger");

  private static void fill(RingoClient client) throws Exception {
    for (int i = 0; i < 25; i++) {
      assertThat(
              await(
                  client.put(NAME, new byte[1], new byte[5_000], PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
    }
  }

  @Test
  void onlyTheRootsToWhichAChunkIsChainedStay() throws Exception {
    Map<String, Object> small = Map.of("ringo.domain.chunk-size", 20_000);
    try (LocalCluster cluster = LocalCluster.start(1, 0, small)) {
      ActorSystem<Void> system = cluster.system(0);
      RingoClient client = RingoClient.get(system);
      await(client.create(NAME, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      fill(client);
      Catalog catalog = Services.of(system).member().catalog();
      String created = Proofs.formatCreation(catalog.find(NAME).orElseThrow().creation());
      ClosedRoots roots = new ClosedRoots(Services.of(system).tables());
      Proofs proofs = Services.of(system).proofs();
      // The proof waits until the roots of all closed chunks are recorded.
      assertThat(await(proofs.since(NAME, 0, 1, AWAIT_TIMEOUT)).isValid()).isTrue();
      for (long chunk = 0; chunk < 3; chunk++) {
        long next = chunk + 1;
        Awaitility.await()
            .atMost(AWAIT_TIMEOUT)
            .until(
                () -> {
                  catalog.expire(
                      NAME,
                      new PolicyChange.Expire(next - 1, false, Optional.empty()),
                      catalog.policy(NAME));
                  return catalog.policy(NAME).first() == next;
                });
      }
      awaitRoots(roots, created, List.of(2L, 3L, 4L));

      assertThat(await(proofs.since(NAME, 3, 1, AWAIT_TIMEOUT)).isValid()).isTrue();
      assertThatThrownBy(() -> await(proofs.since(NAME, 1, 1, AWAIT_TIMEOUT)))
          .hasMessageContaining("have expired");

      await(client.delete(NAME, AWAIT_TIMEOUT));
      awaitRoots(roots, created, List.of());
    }
  }

  private static void awaitRoots(ClosedRoots roots, String created, List<Long> chunks) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                LongStream.range(0, 5)
                    .filter(chunk -> isThere(roots, created, chunk))
                    .boxed()
                    .toList(),
            chunks::equals);
  }

  private static boolean isThere(ClosedRoots roots, String created, long chunk) {
    return roots.find(created, chunk, AWAIT_TIMEOUT).toCompletableFuture().join().isPresent();
  }
}
