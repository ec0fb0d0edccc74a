package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.japi.Pair;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.client.Table;
import dev.ringo.embedded.Services;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateTableResult.TableCreated;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.FetchResult;
import dev.ringo.model.FetchResult.Absent;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.ReadException;
import dev.ringo.model.ValueResult;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.NotWritten;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class TableFlowsTest {

  /** Low in-flight limits, so that streams reach them. */
  private static final Map<String, Object> SMALL =
      Map.of("ringo.client.max-outstanding", 20, "ringo.client.max-queued-bytes", "1 MiB");

  @AutoClose private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(3, 1, SMALL);
  }

  /** Returns the actor system of the member that holds no replicas. */
  private static ActorSystem<Void> system() {
    return cluster.system(3);
  }

  /** Creates a table of strings. */
  private static Table<String, String> texts(String name) throws Exception {
    Table<String, String> table =
        cluster.client(3).table(name, Codec.utf8(), Codec.utf8()).withWriteTimeout(AWAIT_TIMEOUT);
    assertThat(await(table.create())).isInstanceOf(TableCreated.class);
    return table;
  }

  @Test
  void putAllWritesFarMoreBytesThanTheClientMayHaveInFlight() throws Exception {
    Table<String, String> table = texts("large");
    String large = "x".repeat(200 * 1024);
    List<Map.Entry<String, String>> entries =
        IntStream.range(0, 100).mapToObj(i -> Map.entry("k" + i, large + i)).toList();
    assertThat(await(table.putAll(entries))).hasSize(100).allMatch(Written.class::isInstance);
    assertThat(await(table.get("k99"))).isEqualTo(new ValueResult.Found<>(large + 99));
  }

  @Test
  void aCancelledRequestReleasesItsCapacity() {
    RequestSender requests = Services.of(system()).requests();
    for (int i = 0; i < 30; i++) {
      CompletableFuture<Optional<Failure>> outcome = new CompletableFuture<>();
      CompletableFuture<Optional<Failure>> ofCaller =
          requests.admit(Optional.empty(), Optional::of, () -> outcome).toCompletableFuture();

      assertThat(ofCaller).as("request %d is admitted", i).isNotDone();
      ofCaller.cancel(false);
      outcome.complete(Optional.empty());
    }
  }

  @Test
  void putAllRespectsItsTimeout() throws Exception {
    Table<String, String> table = texts("late").withWriteTimeout(Duration.ofNanos(1));
    List<Map.Entry<String, String>> entries =
        IntStream.range(0, 3_000).mapToObj(i -> Map.entry("k" + i, "v")).toList();
    assertThat(await(table.putAll(entries)))
        .hasSize(3_000)
        .allSatisfy(
            result ->
                assertThat(((NotWritten) result).failure().reason()).isEqualTo(Reason.TIMEOUT));
  }

  @Test
  void streamsPutAndGetMoreThanTheClientHasCapacityFor() throws Exception {
    Table<String, String> table = texts("stream");
    List<WriteResult> written =
        await(
            Source.range(0, 1_999)
                .map(i -> Pair.create("k" + i, "v" + i))
                .via(table.puts())
                .runWith(Sink.seq(), system()));
    assertThat(written).hasSize(2_000).allMatch(Written.class::isInstance);

    List<String> keys = IntStream.rangeClosed(0, 2_000).mapToObj(i -> "k" + i).toList();
    List<ValueResult<String>> values =
        await(Source.from(keys).via(table.gets()).runWith(Sink.seq(), system()));
    List<FetchResult<String>> fetched =
        await(Source.from(keys).via(table.fetches(100)).runWith(Sink.seq(), system()));
    for (int i = 0; i < 2_000; i++) {
      assertThat(values.get(i)).isEqualTo(new ValueResult.Found<>("v" + i));
      assertThat(fetched.get(i))
          .isEqualTo(new Present<>(((Written) written.get(i)).version(), "v" + i));
    }
    assertThat(values.get(2_000)).isEqualTo(new ValueResult.Missing<>());
    assertThat(fetched.get(2_000)).isEqualTo(new Absent<>());
  }

  @Test
  void theLastPutOfAKeyWinsDespiteRetries() throws Exception {
    Table<String, String> table = texts("again");
    List<WriteResult> written =
        await(
            Source.range(0, 999)
                .map(i -> Pair.create("k" + i % 50, "v" + i))
                .via(table.puts())
                .runWith(Sink.seq(), system()));
    for (int i = 950; i < 1_000; i++) {
      assertThat(await(table.fetch("k" + i % 50)))
          .isEqualTo(new Present<>(((Written) written.get(i)).version(), "v" + i));
    }
  }

  @Test
  void eachElementHasItsOwnOutcomeAndContext() throws Exception {
    Table<String, String> table = texts("contexts");
    List<Pair<WriteResult, Integer>> outcomes =
        await(
            Source.range(1, 5)
                .map(i -> Pair.create(Pair.create(i == 3 ? "\ud800" : "k" + i, "v"), i))
                .asSourceWithContext(Pair::second)
                .map(Pair::first)
                .via(table.putsWithContext(2))
                .asSource()
                .runWith(Sink.seq(), system()));
    assertThat(outcomes).extracting(Pair::second).containsExactly(1, 2, 3, 4, 5);
    assertThat(outcomes)
        .extracting(outcome -> outcome.first() instanceof Written)
        .containsExactly(true, true, false, true, true);
  }

  @Test
  void aSearchForKeysReportsThatItsTableWasDeletedMeanwhile() throws Exception {
    DomainName name = texts("searched").name();
    Table<byte[], byte[]> table = cluster.table(0, name);
    await(table.fetch(new byte[1]));
    List<Runnable> senders = cluster.suspendRequests(0);
    CompletionStage<?> search =
        table.keys(new byte[0], Optional.empty(), 10).runWith(Sink.ignore(), cluster.system(0));
    try {
      await(cluster.client(1).deleteTable(name, AWAIT_TIMEOUT));
      Awaitility.await("the replicas to be dropped")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  IntStream.range(0, 3)
                      .boxed()
                      .flatMap(
                          i ->
                              Services.of(cluster.system(i))
                                  .local()
                                  .after(Optional.empty())
                                  .stream())
                      .noneMatch(replica -> replica.info().domain().equals(name)));
    } finally {
      senders.forEach(Runnable::run);
    }
    assertThatThrownBy(() -> await(search))
        .cause()
        .isInstanceOfSatisfying(
            ReadException.class,
            failed -> assertThat(failed.failure().reason()).isEqualTo(Reason.NO_SUCH_DOMAIN));
  }

  @Test
  void aSizeThatIsNotKnownIsAFailedResult() throws Exception {
    assertThat(await(cluster.table(0, DomainName.of("none")).size()))
        .matches(FailedResult::isNoSuchDomain);
  }
}
