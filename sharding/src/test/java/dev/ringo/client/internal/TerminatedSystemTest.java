package dev.ringo.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.embedded.Services;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateTableResult.TableCreated;
import dev.ringo.model.FailedResult;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.TableOptions;
import dev.ringo.model.WriteResult.UnknownWrite;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests of an actor system that terminates, as it does when its member is removed. */
@Order(2)
@Tag("system")
final class TerminatedSystemTest {

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final byte[] KEY = {1};

  @Test
  void requestsFailIfTheActorSystemHasTerminated() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      RequestSender sender = Services.of(cluster.system(0)).requests();
      CompletionStage<Optional<Reply>> before = unanswered(sender);
      cluster.system(0).terminate();
      assertFailed(before);
      assertFailed(unanswered(sender));
    }
  }

  /**
   * The only replicas are stalled, so the writes are still in flight when their member terminates.
   */
  @Test
  void writesInFlightHaveAnUnknownOutcome() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      DomainName domain = cluster.create("d", CreateOptions.within(LIMIT));
      Table<byte[], byte[]> table = cluster.table(1, DomainName.of("t"));
      assertThat(LocalCluster.await(table.create(TableOptions.within(LIMIT))))
          .isInstanceOf(TableCreated.class);
      assertThat(LocalCluster.await(table.put(KEY, KEY))).isInstanceOf(Written.class);
      cluster.suspend(0, ReplicaHost.NAME);
      // Without the lease, a put waits instead of being sent.
      LocalCluster.await(MetadataLog.get(cluster.system(1)).sync(LIMIT));

      var put = cluster.client(1).domain(domain).put(KEY, KEY, PutOptions.within(LIMIT));
      var write = table.put(KEY, KEY);
      var updates = Stream.generate(() -> table.update(KEY, KEY, old -> old)).limit(3).toList();
      assertThat(Stream.of(put, write, updates.get(0)).map(CompletionStage::toCompletableFuture))
          .noneMatch(CompletableFuture::isDone);
      terminate(cluster, 1);

      assertThat(LocalCluster.await(put)).isInstanceOf(PutResult.Unknown.class);
      assertThat(LocalCluster.await(write)).isInstanceOf(UnknownWrite.class);
      for (var update : updates) {
        assertThat(LocalCluster.await(update)).isInstanceOf(FailedResult.class);
      }
    }
  }

  @Test
  @Tag("nightly")
  void aPutThatWaitsForItsPolicyIsRefused() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      DomainName domain = cluster.create("d", CreateOptions.within(LIMIT));
      cluster.suspend(1, "ringo-metadata-log");
      LocalCluster.await(MetadataLog.get(cluster.system(1)).awaitLeases());

      var put = cluster.client(1).domain(domain).put(KEY, KEY, PutOptions.within(LIMIT));
      terminate(cluster, 1);

      assertThat(LocalCluster.await(put))
          .isInstanceOf(PutResult.NotStored.class)
          .asString()
          .contains("actor system has terminated");
    }
  }

  @Test
  @Tag("nightly")
  void statusRequestsDoNotHang() throws Exception {
    Duration time = Duration.ofSeconds(2);
    CompletionStage<Boolean> nodes;
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      nodes = cluster.client(0).awaitNodes(time);
    }
    assertThat(LocalCluster.await(nodes)).isFalse();

    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      DomainName domain = cluster.create("d", CreateOptions.within(LIMIT));
      terminate(cluster, 0);
      RingoClient client = cluster.client(1);
      List<CompletionStage<?>> asked =
          List.of(
              client.health(time),
              client.create(DomainName.of("e"), CreateOptions.within(time)),
              client.changePolicy(domain, List.of(), time));
      terminate(cluster, 1);
      for (CompletionStage<?> stage : asked) {
        CompletionStage<Boolean> ended = stage.handle((answer, failure) -> true);
        assertThat(LocalCluster.await(ended)).isTrue();
      }
    }
  }

  private static void terminate(LocalCluster cluster, int member) throws Exception {
    cluster.system(member).terminate();
    LocalCluster.await(cluster.system(member).getWhenTerminated());
  }

  private static CompletionStage<Optional<Reply>> unanswered(RequestSender sender) {
    long deadline = System.nanoTime() + Duration.ofHours(1).toNanos();
    return sender.ask(deadline, (number, messenger) -> {}, reply -> true);
  }

  private static void assertFailed(CompletionStage<?> request) {
    assertThatThrownBy(() -> LocalCluster.await(request))
        .isInstanceOf(ExecutionException.class)
        .hasMessageContaining("actor system has terminated");
  }
}
