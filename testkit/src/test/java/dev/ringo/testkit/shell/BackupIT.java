package dev.ringo.testkit.shell;

import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import dev.ringo.client.Domain;
import dev.ringo.format.Metadata;
import dev.ringo.forms.Form;
import dev.ringo.model.Codec;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.Version;
import dev.ringo.ring.DomainName;
import dev.ringo.testkit.RingoCluster;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A backup of three nodes under load, which is killed and repeated. After the loss of these nodes,
 * it is restored into other clusters, where a proof from the lost nodes is still valid.
 */
@Tag("nightly")
@Tag(Form.TAG)
final class BackupIT {

  private static final Form FORM = Form.byDefault(Form.COMPRESSED);
  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(10);
  private static final int WRITERS = 4;
  private static final int PUTS = 400;

  /** Pause between puts, which leaves most of the CPU time to the backup. */
  private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(5);

  private static final String EVENTS = "events";

  /** A domain that is backed up after the one with the load. */
  private static final String LAST = "videos";

  @TempDir private Path directory;

  private final AtomicIntegerArray acknowledged = new AtomicIntegerArray(WRITERS);
  private final AtomicInteger runs = new AtomicInteger();
  private volatile boolean stopped;

  @Test
  void writesAcknowledgedBeforeABackupSurviveTheLossOfAllNodes() throws Exception {
    String longValue = "0123456789".repeat(60_000);
    Path proof = directory.resolve("proof");
    int[] before;
    List<Version> posters;
    try (RingoCluster cluster = start(3)) {
      GatewayClient videos = client(cluster, LAST);
      videos.create();
      assertThat(videos.put("film", longValue)).isEqualTo(Outcome.STORED);
      Files.writeString(proof, prove(cluster, "film"));
      Metadata metadata = Metadata.NONE.withType("text/plain;charset=utf-8").withUser("by", "Zoë");
      for (String poster : List.of("small", longValue)) {
        videos(cluster).put("poster", poster, metadata).toCompletableFuture().join();
      }
      posters = posters(cluster);
      assertThat(posters).extracting(Version::metadata).containsExactly(metadata, metadata);
      FORM.awaitClosed(DomainName.of(LAST), cluster.node(0).directory().orElseThrow().getParent());
      client(cluster, EVENTS).create();
      assertThat(run(cluster, "table", "create", "sessions").awaitExit()).isZero();
      assertThat(run(cluster, "table", "put", "sessions", "a", "Ada").awaitExit()).isZero();
      List<Thread> writers = IntStream.range(0, WRITERS).mapToObj(i -> writer(cluster, i)).toList();
      writers.forEach(Thread::start);
      awaitPuts(PUTS);
      try (Launcher interrupted = run(cluster, "backup", "../backups", "--rate", "20kB")) {
        Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> !files("loose").isEmpty());
        interrupted.kill();
        interrupted.awaitExit();
      }
      assertThat(files("backups")).isEmpty();
      List<Path> kept = recordedObjects();
      assertThat(kept).isNotEmpty();
      awaitPuts(2 * PUTS);
      before = IntStream.range(0, WRITERS).map(acknowledged::get).toArray();
      Launcher backup = run(cluster, "backup", "../backups");
      assertThat(backup.awaitExit()).as(backup.err()).isZero();
      assertThat(files("objects")).containsAll(kept);
      stopped = true;
      for (Thread writer : writers) {
        writer.join(AWAIT_TIMEOUT.toMillis());
      }
    }
    for (int nodes : new int[] {1, 4}) {
      try (RingoCluster cluster = start(nodes)) {
        Launcher restore = run(cluster, "restore", "../backups", "--yes");
        assertThat(restore.awaitExit()).as(restore.err()).isZero();
        GatewayClient events = client(cluster, EVENTS);
        for (int writer = 0; writer < WRITERS; writer++) {
          List<String> values = events.get("writer" + writer).orElseThrow();
          assertThat(values)
              .hasSizeGreaterThanOrEqualTo(before[writer])
              .isEqualTo(IntStream.range(0, values.size()).mapToObj(i -> "value" + i).toList());
        }
        assertThat(posters(cluster)).isEqualTo(posters);
        List<String> films = client(cluster, LAST).get("film").orElseThrow();
        assertThat(films).containsExactly(longValue);
        Path film = Files.writeString(directory.resolve("film"), films.get(0));
        Launcher check = run(cluster, "check-proof", proof.toString(), film.toString());
        assertThat(check.awaitExit()).as(check.err()).isZero();
        Launcher get = run(cluster, "table", "get", "sessions", "a");
        assertThat(get.awaitExit()).isZero();
        assertThat(get.out()).isEqualTo("Ada");
      }
    }
  }

  private static Domain<String, String> videos(RingoCluster cluster) {
    return cluster
        .client(0)
        .domain(LAST, Codec.utf8(), Codec.utf8())
        .withPuts(PutOptions.within(AWAIT_TIMEOUT))
        .withGets(GetOptions.within(AWAIT_TIMEOUT));
  }

  private static List<Version> posters(RingoCluster cluster) {
    return videos(cluster)
        .versions("poster")
        .runWith(Sink.seq(), cluster.system(0))
        .toCompletableFuture()
        .join();
  }

  /** Starts nodes with disks and small chunks. */
  private static RingoCluster start(int nodes) {
    return RingoCluster.startOnDisk(nodes, FORM.settings("ringo.domain.chunk-size=20KiB"));
  }

  /** Returns a proof once the roots of all closed chunks are recorded. */
  private String prove(RingoCluster cluster, String key) {
    return Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> {
              Launcher prove = run(cluster, "prove", LAST, key);
              return prove.awaitExit() == 0 ? prove.out() : "";
            },
            text -> !text.isEmpty());
  }

  private static GatewayClient client(RingoCluster cluster, String domain) {
    return new GatewayClient(cluster::gateways, domain, new DomainHistory(), AWAIT_TIMEOUT);
  }

  private Launcher run(RingoCluster cluster, String... arguments) throws IOException {
    String gateways =
        cluster.gateways().stream().map(Object::toString).collect(Collectors.joining(","));
    Path own = Files.createDirectory(directory.resolve("run-" + runs.incrementAndGet()));
    return Launcher.start(Map.of("RINGO_URL", gateways), own, arguments);
  }

  private List<Path> files(String folder) throws IOException {
    Path of = directory.resolve("backups").resolve(folder);
    if (!Files.exists(of)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(of)) {
      return files.toList();
    }
  }

  /**
   * Returns the objects that a backup has recorded. A kill can occur between writing an object and
   * recording it.
   */
  private List<Path> recordedObjects() throws IOException {
    StringBuilder notes = new StringBuilder();
    for (Path note : files("loose")) {
      notes.append(Files.readString(note));
    }
    return files("objects").stream()
        .filter(object -> notes.indexOf(object.getFileName().toString()) >= 0)
        .toList();
  }

  private void awaitPuts(int atLeast) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> IntStream.range(0, WRITERS).map(acknowledged::get).sum() >= atLeast);
  }

  /** Starts a thread that puts numbered values under one key. Each waits for the one before. */
  private Thread writer(RingoCluster cluster, int number) {
    GatewayClient client = client(cluster, EVENTS);
    Thread thread =
        new Thread(
            () -> {
              for (int i = 0; !stopped; i++) {
                if (client.put("writer" + number, "value" + i) != Outcome.STORED) {
                  return;
                }
                acknowledged.incrementAndGet(number);
                LockSupport.parkNanos(PAUSE);
              }
            });
    thread.setDaemon(true);
    return thread;
  }
}
