package dev.ringo.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.FileIO;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.Domain;
import dev.ringo.client.RingoClient;
import dev.ringo.client.RingoConnection;
import dev.ringo.model.Codec;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.NotStored;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.ValueResult;
import dev.ringo.testkit.RingoCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Applications that use a cluster, through a connection or with their own actor system. */
@Tag("system")
final class ApplicationsIT {

  private static final Duration LIMIT = Duration.ofMinutes(2);

  @AutoClose private static RingoCluster cluster;
  @AutoClose private static RingoConnection connection;

  @BeforeAll
  static void start() {
    cluster = RingoCluster.startOnDisk(3);
    connection = RingoClient.connect(cluster.seeds());
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static Domain<String, String> domain(RingoClient client, String name) {
    Domain<String, String> domain =
        client
            .domain(name, Codec.utf8(), Codec.utf8())
            .withPuts(PutOptions.within(LIMIT))
            .withGets(GetOptions.within(LIMIT));
    await(domain.create());
    return domain;
  }

  private static Config joiningWith(String settings) {
    return ConfigFactory.parseString(settings).withFallback(cluster.joining());
  }

  @Test
  @Tag("nightly")
  void anApplicationKeepsItsEntitiesItsSingletonAndItsJournal() {
    Config settings = joiningWith("akka.remote.artery.advanced.test-mode = on");
    try (Shop first = new Shop(settings);
        Shop second = new Shop(settings)) {
      RingoClient ringo = RingoClient.get(first.system());
      assertThat(await(ringo.awaitNodes(LIMIT))).isTrue();
      Domain<String, String> receipts = domain(ringo, "receipts");
      for (int round = 0; round < 2; round++) {
        for (int cart = 0; cart < 10; cart++) {
          assertThat(first.addTo("cart-" + cart)).isEqualTo(2 * round + 1);
          assertThat(second.addTo("cart-" + cart)).isEqualTo(2 * round + 2);
        }
        assertThat(first.order()).isEqualTo(2 * round + 1);
        assertThat(second.order()).isEqualTo(2 * round + 2);
        assertThat(await(receipts.put("order", "paid"))).isInstanceOf(Stored.class);
        if (round == 0) {
          // The oldest member, on which Akka would otherwise run the coordinators.
          cluster.crash(0);
          cluster.restart(0);
          cluster.awaitHealthy();
        }
      }
      assertThatAPartitionMovesTheSingleton(first, second);
    }
  }

  /** The other instance starts the singleton only after the isolated one has stopped it. */
  private static void assertThatAPartitionMovesTheSingleton(Shop first, Shop second) {
    Shop isolated = first.runsSingleton() ? first : second;
    Shop other = first.runsSingleton() ? second : first;
    assertThat(isolated.runsSingleton()).isTrue();

    cluster.isolate(isolated.system());
    Awaitility.await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(10))
        .until(other::runsSingleton);

    assertThat(isolated.runsSingleton()).as("the isolated instance runs it too").isFalse();
    for (int cart = 0; cart < 10; cart++) {
      assertThat(other.addTo("cart-" + cart)).isPositive();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "akka.actor.provider, local, ringo-cluster",
    "akka.cluster.downing-provider-class, akka.cluster.sbr.SplitBrainResolverProvider, Remove",
    "akka.cluster.multi-data-center.self-data-center, east, Remove",
    "akka.cluster.roles, [backend], ringo.application-role",
    "akka.cluster.seed-nodes, [\"akka://shop@127.0.0.1:1\"], Name this actor system 'shop'",
  })
  @Tag("nightly")
  void aSettingThatCannotWorkFailsTheStart(String key, String value, String remedy) {
    Config config = Shop.configOf(joiningWith(key + " = " + value));
    assertThatThrownBy(() -> ActorSystem.create(Behaviors.empty(), "ringo", config))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(key, remedy, "RingoClient.connect");
  }

  @Test
  @Tag("nightly")
  void aConnectionThatCannotWorkSaysWhy() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RingoClient.connect("http://127.0.0.1:15000"))
        .withMessageContaining("like 127.0.0.1:25520");
    Config impatient = ConfigFactory.parseString("ringo.client.connect-timeout = 1 s");
    assertThatThrownBy(() -> RingoClient.connect(impatient, "127.0.0.1:1"))
        .hasMessageContainingAll("no node has answered", "127.0.0.1:1");
    Config otherRing = ConfigFactory.parseString("ringo.ring.tokens = 3");
    assertThatThrownBy(() -> RingoClient.connect(otherRing, cluster.seeds()))
        .hasMessageContainingAll("refused", "ringo.ring.tokens");
  }

  @Test
  @Tag("nightly")
  void closingAConnectionEndsItsStreamsWithAResult() {
    RingoConnection own = RingoClient.connect(cluster.seeds());
    Domain<String, String> streams = domain(own, "closed");
    CompletionStage<PutResult> running = streams.putStream("k", Source.never());
    own.close();
    assertThat(await(running)).isInstanceOf(NotStored.class);
    assertThat(await(streams.putStream("k", Source.empty()))).isInstanceOf(NotStored.class);
  }

  @Test
  void closingAConnectionFinishesItsPuts() {
    RingoConnection own = RingoClient.connect(cluster.seeds());
    Domain<String, String> notes = domain(own, "flushed");
    Source<ByteString, ?> slow =
        Source.single(ByteString.fromString("second")).initialDelay(Duration.ofSeconds(1));
    notes.put("k", "first").thenCompose(first -> notes.putStream("k", slow));

    own.close();

    Domain<String, String> stored = domain(connection, "flushed");
    assertThat(await(stored.getOne("k")).orThrow()).contains("second");
    assertThat(await(stored.getFirst("k")).orThrow()).contains("first");
  }

  @Test
  @Tag("nightly")
  void aClientStreamsAValueOf100Megabytes(@TempDir Path directory) throws IOException {
    byte[] bytes = new byte[100_000_000];
    new Random(1).nextBytes(bytes);
    Path file = Files.write(directory.resolve("in"), bytes);
    Path copy = directory.resolve("out");
    ActorSystem<?> system = cluster.system(1);
    Domain<String, String> videos = domain(connection, "videos");

    await(videos.putStream("intro", FileIO.fromPath(file))).orThrow();
    Path part = Files.createTempFile(directory, "intro", ".part");
    await(videos.getStream("intro").runWith(FileIO.toPath(part), system));
    Files.move(part, copy, StandardCopyOption.ATOMIC_MOVE);

    assertThat(Files.mismatch(file, copy)).isEqualTo(-1);
  }

  @Test
  void aStreamThatFailsOrIsTooLongStoresNothing() {
    Domain<String, String> streams = domain(connection, "streams");
    Source<ByteString, ?> megabytes = Source.repeat(ByteString.fromArray(new byte[1 << 20]));
    Source<ByteString, ?> broken = megabytes.take(2).concat(Source.failed(new IOException("cut")));

    assertThatThrownBy(() -> await(streams.putStream("k", broken))).hasRootCauseMessage("cut");
    assertThat(await(streams.putStream("k", megabytes)))
        .isInstanceOfSatisfying(
            NotStored.class,
            not -> assertThat(not.failure().message()).contains("ringo.client.max-value-size"));
    assertThatThrownBy(
            () -> await(streams.getStream("k").runWith(Sink.ignore(), cluster.system(1))))
        .hasRootCauseInstanceOf(NoSuchElementException.class);

    await(streams.putStream("k", Source.single(ByteString.fromString("short"))));
    assertThat(await(streams.getLatest("k"))).isEqualTo(new ValueResult.Found<>("short"));
  }
}
