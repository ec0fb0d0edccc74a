package dev.ringo.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import akka.japi.Pair;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.Domain;
import dev.ringo.client.RingoClient;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.DomainEntry;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.testkit.harness.ApplicationMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guarantees of {@link RingoCluster}, which applications use in their tests. */
@Tag("system")
final class RingoClusterIT {

  /** Exceeds the time of a takeover on a busy machine. */
  private static final PutOptions PATIENT = PutOptions.within(Duration.ofMinutes(5));

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(6, TimeUnit.MINUTES);
  }

  private static Domain<String, String> archive(RingoClient client) {
    return client.domain("archive", Codec.utf8(), Codec.utf8()).withPuts(PATIENT);
  }

  @Test
  void dataSurvivesACrashAndTheNodeRejoins() throws Exception {
    try (RingoCluster cluster = RingoCluster.start(3)) {
      Created created = (Created) await(archive(cluster.client(0)).create());
      assertThat(await(archive(cluster.client(1)).put("k", "before"))).isInstanceOf(Stored.class);
      int owner = cluster.indexOf(created.owner().id());
      Domain<String, String> other = archive(cluster.client((owner + 1) % 3));

      cluster.crash(owner);
      assertThat(cluster.node(owner).isAlive()).isFalse();
      assertThat(await(other.put("k", "after"))).isInstanceOf(Stored.class);
      cluster.restart(owner);
      assertThat(cluster.node(owner).id()).isEqualTo(created.owner().id());
      cluster.awaitHealthy();
      assertThat(((Found<String>) await(archive(cluster.client(owner)).get("k"))).values())
          .containsExactly("before", "after");

      int late = cluster.add();
      assertThat(((Found<String>) await(archive(cluster.client(late)).get("k"))).values())
          .containsExactly("before", "after");
    }
  }

  @Test
  void anApplicationJoinsWithoutReplicas() throws Exception {
    try (RingoCluster cluster = RingoCluster.start(1, "ringo.domain.replicas=1")) {
      assertThat(await(archive(cluster.client(0)).create())).isInstanceOf(Created.class);
      try (ApplicationMember application = ApplicationMember.join(cluster.joining())) {
        Domain<String, String> archive = archive(application.client());
        // A stream waits for nodes by itself.
        assertThat(
                await(
                    Source.single(Pair.create("k", "streamed"))
                        .via(archive.puts())
                        .runWith(Sink.head(), application.system())))
            .isInstanceOf(Stored.class);
        assertThat(await(application.client().awaitNodes(Duration.ofMinutes(5)))).isTrue();
        assertThat(await(archive.put("k", "put"))).isInstanceOf(Stored.class);
        assertThat(((Found<String>) await(archive(cluster.client(0)).get("k"))).values())
            .containsExactly("streamed", "put");
      }
    }
  }

  /** The file stands in for an application's application.conf, which its tests also load. */
  @Test
  void nodesIgnoreTheApplicationsSeedNodes(@TempDir Path directory) throws Exception {
    Path settings = directory.resolve("application.conf");
    Files.writeString(settings, "akka.cluster.seed-nodes = [\"akka://ringo@127.0.0.1:1\"]");
    System.setProperty("config.file", settings.toString());
    ConfigFactory.invalidateCaches();
    try (RingoCluster cluster = RingoCluster.start(1)) {
      assertThat(cluster.system(0).settings().config().getStringList("akka.cluster.seed-nodes"))
          .isEmpty();
    } finally {
      System.clearProperty("config.file");
      ConfigFactory.invalidateCaches();
    }
  }

  @Test
  void onDiskAllNodesMayCrashAndBlobsAreReadThroughHandlesToo() throws Exception {
    Path directory;
    String text = "x".repeat(700_000);
    try (RingoCluster cluster = RingoCluster.startOnDisk(2, "ringo.domain.replicas=2")) {
      Domain<String, String> archive = archive(cluster.client(0));
      assertThat(await(archive.create())).isInstanceOf(Created.class);
      List<Pair<String, String>> pairs =
          List.of(
              Pair.create("k", "short"),
              Pair.create("k", text + 1),
              Pair.create("k", "between"),
              Pair.create("k", text + 2));
      List<PutResult> outcomes =
          await(Source.from(pairs).via(archive.puts(1)).runWith(Sink.seq(), cluster.system(0)));
      assertThat(outcomes).allMatch(Stored.class::isInstance);
      directory = cluster.node(0).directory().orElseThrow();
      assertThat(directory).isDirectory();

      cluster.crash(0);
      cluster.crash(1);
      cluster.restart(0);
      cluster.restart(1);
      archive = archive(cluster.client(1));
      List<String> values = pairs.stream().map(Pair::second).toList();
      assertThat(await(archive.values("k").runWith(Sink.seq(), cluster.system(1))))
          .isEqualTo(values);
      assertThat(await(archive.entries().runWith(Sink.seq(), cluster.system(1))))
          .extracting(DomainEntry::value)
          .isEqualTo(values);
      Found<String> page = (Found<String>) await(archive.get("k"));
      assertThat(page.values()).as("up to a second blob").hasSize(3);
      assertThat(((Found<String>) await(archive.next(page.more().orElseThrow()))).values())
          .containsExactly(text + 2);
    }
    assertThat(Files.exists(directory)).isFalse();
  }
}
