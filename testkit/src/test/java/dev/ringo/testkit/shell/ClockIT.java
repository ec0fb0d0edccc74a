package dev.ringo.testkit.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.embedded.NodeDirectory;
import dev.ringo.format.EntryId;
import dev.ringo.retention.BucketRules;
import dev.ringo.retention.LifecycleRule;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePMap;

/** Nodes whose clocks are wrong, or step. */
@Tag("system")
final class ClockIT {

  private static final Pattern GATEWAY = Pattern.compile("http=(\\S+)");
  private static final Pattern ENTRY = Pattern.compile("\"([0-9A-F]+)\"]");
  private static final int HOUR = 3600;
  private static final long YEAR = 365 * 24 * HOUR;
  private static final int BEFORE_1970 = -2_100_000_000;
  private static final String SHORT_DAYS = "--set=ringo.value.lifecycle-day=1s";

  private final HttpClient http = HttpClient.newHttpClient();

  @TempDir private Path directory;

  private Path preloaded() throws Exception {
    Path source = Path.of(ClockIT.class.getResource("/clock.c").toURI());
    Path library = directory.resolve("clock.so");
    Process compiler =
        new ProcessBuilder("cc", "-shared", "-fPIC", "-o", library.toString(), source.toString())
            .inheritIO()
            .start();
    assertThat(compiler.waitFor()).isZero();
    return library;
  }

  private void shiftClock(long seconds) {
    Path file = directory.resolve("clock");
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
    bytes.putLong(0, seconds);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(bytes, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Map<String, String> withShiftedClock() throws Exception {
    return Map.of(
        "LD_PRELOAD", preloaded().toString(),
        "CLOCK_FILE", directory.resolve("clock").toString());
  }

  private Launcher start(Map<String, String> environment, int port, String... options)
      throws Exception {
    List<String> command = new ArrayList<>(List.of("start", "--port", Integer.toString(port)));
    command.addAll(List.of("--http-port", "0"));
    command.addAll(List.of(options));
    if (!command.contains("--data")) {
      command.add("--in-memory");
    }
    // The output of each node goes to files in its working directory.
    Path own = Files.createDirectories(directory.resolve("node-" + port));
    Launcher node = Launcher.start(environment, own, command.toArray(String[]::new));
    node.awaitOut("ready");
    return node;
  }

  private static URI domain(Launcher node, String name) {
    Matcher gateway = GATEWAY.matcher(node.out());
    assertThat(gateway.find()).isTrue();
    return URI.create(gateway.group(1) + "/mon/data/" + name);
  }

  private void create(URI domain, int nrepl) throws Exception {
    post(URI.create(domain + "?create&nrepl=" + nrepl));
  }

  private void post(URI target) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(target).POST(BodyPublishers.noBody()).build();
    assertThat(http.send(request, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
  }

  private String get(URI domain, String key) throws Exception {
    HttpRequest get = HttpRequest.newBuilder(URI.create(domain + "/" + key)).build();
    return http.send(get, BodyHandlers.ofString()).body();
  }

  private static long secondOf(String stored) {
    Matcher entry = ENTRY.matcher(stored);
    assertThat(entry.find()).isTrue();
    return new EntryId(Long.parseUnsignedLong(entry.group(1), 16)).seconds();
  }

  private String put(URI domain, String idempotencyKey, String key) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(domain + "/" + key))
            .header("Idempotency-Key", idempotencyKey)
            .POST(BodyPublishers.ofString("one"))
            .build();
    return http.send(request, BodyHandlers.ofString()).body();
  }

  @Test
  @Tag("nightly")
  void retriesAreDeduplicatedAndNewPutsAcceptedAcrossClockSteps() throws Exception {
    Programs.assumeInstalled("cc");
    shiftClock(0);
    String keys = "ringo.domain.idempotency-keys=50";
    try (Launcher node = start(withShiftedClock(), PortRange.firstOf(3), "--set", keys)) {
      URI domain = domain(node, "c");
      create(domain, 0);

      String first = put(domain, "K", "order");
      assertThat(first).contains("\"ok\"");
      for (int shift : new int[] {HOUR / 3, 8 * HOUR, -8 * HOUR, BEFORE_1970, 0}) {
        shiftClock(shift);
        confirmTime(domain);
        assertThat(put(domain, "K", "order")).isEqualTo(first);
        // A machine that wakes up has such a step, too. A confirmed earlier time counts soon.
        Awaitility.await()
            .atMost(Duration.ofSeconds(30))
            .pollInterval(Duration.ofSeconds(1))
            .untilAsserted(
                () -> {
                  long now = Math.max(1, Instant.now().getEpochSecond() + shift);
                  String key = "K" + System.nanoTime();
                  assertThat(secondOf(put(domain, key, "new"))).isBetween(now, now + HOUR);
                });
      }
      assertThat(get(domain, "order")).isEqualTo("3 ok one");
    }
  }

  /** Creates a bucket whose object "order" expires in an hour, and "brief" in seconds. */
  private void createBucketWithRules(Launcher node) throws Exception {
    URI bucket = domain(node, "ruled");
    create(bucket, 0);
    List<LifecycleRule> rules = List.of(expiring("order", HOUR), expiring("brief", 1));
    String word = new BucketRules(List.of(), rules, List.of()).format().split(",", -1)[1];
    post(bucket.resolve("/mon/retention/ruled?bucket=used:1,created:1&bucket-rules=" + word));
    put(bucket, "K", "order");
  }

  private static LifecycleRule expiring(String prefix, int days) {
    return new LifecycleRule(
        prefix,
        true,
        new LifecycleRule.Filter(prefix, TreePMap.empty(), Optional.empty(), Optional.empty()),
        new LifecycleRule.Current(days, Optional.empty(), false),
        LifecycleRule.Noncurrent.NEVER,
        0);
  }

  private void assertThatRulesExpireOnlyANewObject(Launcher node) throws Exception {
    assertThat(put(domain(node, "ruled"), "B", "brief")).contains("\"ok\"");
    awaitExpiryByRule(node, "brief");
    assertThat(get(domain(node, "ruled"), "order")).isEqualTo("3 ok one");
  }

  private void awaitExpiryByRule(Launcher node, String key) {
    HttpRequest get = HttpRequest.newBuilder(domain(node, "ruled/" + key + "?latest")).build();
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .until(() -> http.send(get, BodyHandlers.discarding()).statusCode(), code -> code == 404);
  }

  private void confirmTime(URI gateway) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(gateway.resolve("/mon/ring/clock"))
            .header("Ringo-Command", "confirm")
            .POST(BodyPublishers.noBody())
            .build();
    assertThat(http.send(request, BodyHandlers.ofString()).body()).contains("\"trusted\":true");
  }

  @Test
  void nothingExpiresAndNoLockEndsAfterAJumpUntilTheTimeIsConfirmed() throws Exception {
    Programs.assumeInstalled("cc");
    shiftClock(0);
    try (Launcher node = start(withShiftedClock(), PortRange.firstOf(3), SHORT_DAYS)) {
      createBucketWithRules(node);
      URI domain = domain(node, "invoices");
      Instant lockEnd = Instant.now().plus(Duration.ofDays(180));
      post(URI.create(domain + "?create&keep=90d&compliance=" + lockEnd));
      put(domain, "K", "order");
      Callable<String> health = () -> get(domain.resolve("/mon/ring"), "health");
      ConditionFactory eventually = Awaitility.await().atMost(Duration.ofSeconds(90));

      shiftClock(YEAR);
      eventually.until(health, reply -> reply.contains("\"removal_paused\":\"the clocks jumped"));
      HttpRequest delete =
          HttpRequest.newBuilder(URI.create(domain + "?timeout=500")).DELETE().build();
      assertThat(http.send(delete, BodyHandlers.ofString()).body()).contains("the clocks jumped");
      HttpRequest metrics = HttpRequest.newBuilder(domain.resolve("/metrics")).build();
      assertThat(http.send(metrics, BodyHandlers.ofString()).body())
          .contains("ringo_clock_untrusted 1.0");
      shiftClock(0);
      eventually.until(health, reply -> !reply.contains("removal_paused"));
      assertThatRulesExpireOnlyANewObject(node);
      assertThat(get(domain, "order")).isEqualTo("3 ok one");

      shiftClock(YEAR);
      assertThat(run("clock", "--confirm", "--url", domain.resolve("/").toString()))
          .startsWith("trusted");
      eventually.until(node::err, log -> log.contains("Chunk 0 of invoices expired"));
      awaitExpiryByRule(node, "order");
    }
  }

  @Test
  void clocksThatWereSetAheadDuringAStopRemoveNothingEarly() throws Exception {
    Programs.assumeInstalled("cc");
    shiftClock(0);
    int port = PortRange.firstOf(3);
    String data = NodeDirectory.create(directory, NodeId.random()).path().toString();
    try (Launcher node = start(Map.of(), port, "--data", data)) {
      createBucketWithRules(node);
      post(URI.create(domain(node, "kept") + "?create&keep=1h"));
      post(URI.create(domain(node, "locked") + "?create&lock=" + Instant.now().plusSeconds(HOUR)));
      put(domain(node, "kept"), "K", "order");
      node.terminate();
      assertThat(node.awaitExit()).isZero();
    }
    shiftClock(8 * HOUR);
    try (Launcher node = start(withShiftedClock(), port, "--data", data, SHORT_DAYS)) {
      URI brief = domain(node, "brief");
      post(URI.create(brief + "?create&keep=2s"));
      put(brief, "K", "order");
      node.awaitErr("Chunk 0 of brief expired");
      assertThatRulesExpireOnlyANewObject(node);
      assertThat(get(domain(node, "kept"), "order")).isEqualTo("3 ok one");
      HttpRequest delete = HttpRequest.newBuilder(domain(node, "locked")).DELETE().build();
      assertThat(http.send(delete, BodyHandlers.ofString()).statusCode()).isBetween(400, 499);
      assertThat(get(brief.resolve("/mon/ring"), "health")).contains("removal_delayed");

      confirmTime(brief);
      assertThat(http.send(delete, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
      node.awaitErr("Chunk 0 of kept expired");
      awaitExpiryByRule(node, "order");
    }
  }

  @Test
  @Tag("nightly")
  void aNodeThatIsAYearAheadTakesTheTimeOfTheMajority() throws Exception {
    Programs.assumeInstalled("cc");
    shiftClock(YEAR);
    int port = PortRange.firstOf(3);
    String join = "127.0.0.1:" + port;
    try (Launcher first = start(Map.of(), port);
        Launcher second = start(Map.of(), port + 1, "--join", join);
        Launcher ahead = start(withShiftedClock(), port + 2, "--join", join)) {
      nothingExpiresEarly(first, second, ahead);
      anErasureNamesABackupThatWasMadeThere(first, second, ahead);
    }
  }

  private void nothingExpiresEarly(Launcher first, Launcher second, Launcher ahead)
      throws Exception {
    URI kept = domain(second, "kept");
    URI brief = domain(first, "brief");
    create(kept, 2);
    create(brief, 2);
    post(URI.create(kept.resolve("/mon/retention/kept") + "?keep=1h"));
    post(URI.create(brief.resolve("/mon/retention/brief") + "?keep=5s"));
    put(kept, "K", "order");
    put(brief, "K", "order");

    URI there = domain(ahead, "kept");
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .until(
            () ->
                secondOf(put(there, "T" + System.nanoTime(), "time"))
                    < Instant.now().getEpochSecond() + HOUR);
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .until(() -> get(brief, "order"), reply -> !reply.contains("one"));
    assertThat(get(kept, "order")).isEqualTo("3 ok one");
  }

  private void anErasureNamesABackupThatWasMadeThere(
      Launcher first, Launcher second, Launcher ahead) throws Exception {
    URI right = domain(first, "d");
    create(right, 2);
    put(domain(second, "d"), "K", "order");
    URI wrong = domain(ahead, "d");
    String itsYear = Instant.now().plusSeconds(YEAR).toString().substring(0, 4);
    Awaitility.await("the time of most nodes")
        .atMost(Duration.ofSeconds(90))
        .until(() -> get(wrong.resolve("/mon"), "erasures"), list -> !list.contains(itsYear));
    run("backup", "backups", "--url", wrong.resolve("/").toString());
    assertThat(run("erase", "d", "order", "--url", right.resolve("/").toString()))
        .contains("erased: 1 values", "may be in backups");
  }

  private String run(String... command) throws Exception {
    try (Launcher run = Launcher.start(directory, command)) {
      assertThat(run.awaitExit()).as(run.err()).isZero();
      return run.out();
    }
  }
}
