package dev.ringo.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.Table;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateTableResult.TableCreated;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.GetOptions;
import dev.ringo.model.TableOptions;
import dev.ringo.model.UpdateResult;
import dev.ringo.model.UpdateResult.NotUpdated;
import dev.ringo.model.UpdateResult.Updated;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A thousand updates of one number through five nodes, two of which are killed as its owners. */
@Tag("nightly")
final class TableSumIT {

  private static final int NODES = 5;
  private static final int ROUNDS = 2;

  /** Updates through each node before its owner is killed, and through each left after it. */
  private static final int BEFORE = 60;

  private static final int AFTER = 50;

  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(5);
  private static final DomainName TABLE = DomainName.of("sums");
  private static final String KEY = "k";

  private static Table<String, Integer> sums(RingoCluster cluster, int node) {
    return cluster
        .client(node)
        .table(TABLE, Codec.utf8(), Codec.json(Integer.class))
        .withWriteTimeout(AWAIT_TIMEOUT)
        .withGets(GetOptions.within(AWAIT_TIMEOUT));
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(6, TimeUnit.MINUTES);
  }

  private static List<CompletableFuture<UpdateResult<Integer>>> addOnes(
      RingoCluster cluster, int node, int count) {
    List<CompletableFuture<UpdateResult<Integer>>> updates = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      updates.add(sums(cluster, node).update(KEY, 0, old -> old + 1).toCompletableFuture());
    }
    return updates;
  }

  private static int ownerOf(RingoCluster cluster) {
    ChunkStatus owner =
        Awaitility.await("an owner that is not moving")
            .atMost(AWAIT_TIMEOUT)
            .until(() -> ownersReplica(cluster), Optional::isPresent)
            .orElseThrow();
    return cluster.indexOf(owner.node().id());
  }

  /** Reads the key first, as an owner stops when there are no requests. */
  private static Optional<ChunkStatus> ownersReplica(RingoCluster cluster) throws Exception {
    await(sums(cluster, 0).fetch(KEY));
    return await(cluster.client(0).replicasOf(TABLE, AWAIT_TIMEOUT)).stream()
        .filter(ChunkStatus::owner)
        .findFirst();
  }

  private static boolean isDone(CompletableFuture<UpdateResult<Integer>> update) {
    return update.isDone() && update.join() instanceof Updated;
  }

  @Test
  void eachUpdateCountsOnce() throws Exception {
    try (RingoCluster cluster = RingoCluster.start(NODES)) {
      TableOptions options = TableOptions.within(AWAIT_TIMEOUT).withPartitions(1);
      assertThat(await(cluster.client(0).table(TABLE).create(options)))
          .isInstanceOf(TableCreated.class);
      List<CompletableFuture<UpdateResult<Integer>>> all = new ArrayList<>();
      for (int round = 0; round < ROUNDS; round++) {
        cluster.awaitHealthy();
        int owner = ownerOf(cluster);
        List<CompletableFuture<UpdateResult<Integer>>> answered = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
          List<CompletableFuture<UpdateResult<Integer>>> updates = addOnes(cluster, node, BEFORE);
          all.addAll(updates);
          if (node != owner) {
            answered.addAll(updates);
          }
        }
        Awaitility.await()
            .atMost(AWAIT_TIMEOUT)
            .pollInterval(Duration.ofMillis(5))
            .until(() -> answered.stream().anyMatch(TableSumIT::isDone));
        cluster.crash(owner);
        for (int node = 0; node < NODES; node++) {
          if (node != owner) {
            answered.addAll(addOnes(cluster, node, AFTER));
          }
        }
        all.addAll(answered.subList((NODES - 1) * BEFORE, answered.size()));
        for (CompletableFuture<UpdateResult<Integer>> update : answered) {
          await(update);
        }
        cluster.restart(owner);
      }

      long acknowledged = all.stream().filter(TableSumIT::isDone).count();
      long refused = all.stream().filter(u -> u.isDone() && u.join() instanceof NotUpdated).count();
      long unknown = all.size() - acknowledged - refused;
      System.out.printf(
          "%d updates: %d acknowledged, %d refused, %d unknown%n",
          all.size(), acknowledged, refused, unknown);
      assertThat(all).hasSize(1000);
      for (int node = 0; node < NODES; node++) {
        Present<Integer> sum = (Present<Integer>) await(sums(cluster, node).fetch(KEY));
        assertThat((long) sum.value()).isBetween(acknowledged, acknowledged + unknown);
      }
    }
  }
}
