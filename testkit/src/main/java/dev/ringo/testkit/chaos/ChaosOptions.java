package dev.ringo.testkit.chaos;

import dev.ringo.model.GetOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

final class ChaosOptions {

  /** Longer than the cluster takes to detect an unresponsive node and decide to remove it. */
  private static final int MIN_TABLE_SETTLE_SECONDS = 10;

  private static final List<String> SOAK_SETTINGS =
      List.of(
          "ringo.domain.chunk-size=64KiB",
          "ringo.compaction.delay=90s",
          // On a busy machine, a slow node must not become a second fault. Exits are detected at
          // once.
          "akka.cluster.failure-detector.acceptable-heartbeat-pause=20s",
          // Bounded pools fill during the warm-up and stay full, so that only leaks add threads.
          "akka.actor.default-dispatcher.thread-pool-executor.allow-core-timeout=off");

  @Option(
      names = "--soak",
      description = {
        "Runs on disk with small chunks, --tables, --removals, S3, backups, a mirror and, from six nodes on,"
            + " erasure coding. Fails if a node's heap, threads or file descriptors grow."
            + " Needs Linux, a JDK and cc.",
        "Changes the defaults to --minutes 60 --nodes 6 --rate 3 --domains 2 --every 60"
            + " --faults RESTART,REPLACE,LEAVE,JOIN,NODE_CUT,DAMAGE,SLOW_DISK."
      })
  boolean soak;

  @Option(
      names = "--minutes",
      defaultValue = "5",
      paramLabel = "M",
      description = "Duration of the load and faults (${DEFAULT-VALUE}).")
  double minutes;

  @Option(
      names = "--min-faults",
      paramLabel = "N",
      description =
          "Extends the run, by ten minutes at most, until this many faults have begun."
              + " The kinds of faults take turns.")
  int minFaults;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = {
        "Seed for the faults, their timing and the node ids (default: random, and" + " printed).",
        "It does not make the nodes or the network deterministic."
      })
  long seed = ThreadLocalRandom.current().nextInt(1_000_000);

  @Option(
      names = "--nodes",
      defaultValue = "5",
      paramLabel = "N",
      description = "Processes (${DEFAULT-VALUE}).")
  int nodes;

  @Option(
      names = "--writers",
      defaultValue = "16",
      paramLabel = "N",
      description = "Clients that put (${DEFAULT-VALUE}).")
  int writers;

  @Option(
      names = "--readers",
      defaultValue = "8",
      paramLabel = "N",
      description = "Clients that get (${DEFAULT-VALUE}).")
  int readers;

  @Option(
      names = "--domains",
      defaultValue = "8",
      paramLabel = "N",
      description = "Number of domains, each with three replicas (${DEFAULT-VALUE}).")
  int domains;

  @Option(
      names = "--tables",
      description = {
        "Clients also read and change a table, as members of the cluster that reach both"
            + " sides of each network partition; with --domains 0 they do nothing else."
      })
  boolean tables;

  @Option(names = "--s3", description = "Also puts, deletes and gets objects through the S3 API.")
  boolean s3;

  @Option(
      names = "--removals",
      description =
          "Also checks gets and key listings in domains whose values are erased or expire.")
  boolean removals;

  @Option(
      names = "--read",
      defaultValue = "CONFIRMED",
      paramLabel = "HOW",
      description = {
        "How the table is read: ${COMPLETION-CANDIDATES} (${DEFAULT-VALUE}). With ANY the"
            + " run is expected to fail: the nearest replica may be stale."
      })
  GetOptions.Read read;

  @Option(
      names = "--rate",
      defaultValue = "400",
      paramLabel = "N",
      description =
          "Puts per second; also the rate of gets and of table operations" + " (${DEFAULT-VALUE}).")
  int rate;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "KIND",
      description =
          "Faults to inject: ${COMPLETION-CANDIDATES}; by default all that this machine"
              + " allows.")
  Set<FaultKind> kinds = EnumSet.allOf(FaultKind.class);

  @Option(
      names = "--at-once",
      defaultValue = "1",
      paramLabel = "N",
      description =
          "Nodes that each RESTART, NODE_CUT, STOP and PARTITION affects: 1, or 2 with --data and"
              + " at least five nodes (${DEFAULT-VALUE}).")
  int atOnce;

  @Option(
      names = "--every",
      defaultValue = "20",
      paramLabel = "SECONDS",
      description = "Mean time between faults (${DEFAULT-VALUE}).")
  int every;

  @Option(
      names = "--settle",
      defaultValue = "30",
      paramLabel = "SECONDS",
      description = {
        "Recovery time after a node returns, before the next fault (${DEFAULT-VALUE})."
      })
  int settle;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Changes a setting of the nodes; can be given several times.")
  String[] settings = {};

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = {
        "Nodes keep their data in directories here, and those that were killed come back with it; by"
            + " default in memory."
      })
  Path data;

  @Option(
      names = "--logs",
      paramLabel = "DIR",
      description = "Directory for the nodes' logs (default: a new temporary directory).")
  Path logs;

  @Option(
      names = "--upgrade-from",
      paramLabel = "LAUNCHER",
      description =
          "Starts the nodes with the script 'ringo' of an earlier release, which must be built,"
              + " and upgrades them one by one under the load, before the faults.")
  Path upgradeFrom;

  /** Applies {@code --soak} to the options that were not given. */
  void applySoak(Predicate<String> isGiven) {
    tables = true;
    s3 = true;
    removals = true;
    minutes = isGiven.test("--minutes") ? minutes : 60;
    rate = isGiven.test("--rate") ? rate : 3;
    nodes = isGiven.test("--nodes") ? nodes : CodedWorkload.MIN_NODES;
    domains = isGiven.test("--domains") ? domains : 2;
    every = isGiven.test("--every") ? every : 60;
    if (!isGiven.test("--faults")) {
      kinds =
          EnumSet.of(
              FaultKind.RESTART,
              FaultKind.REPLACE,
              FaultKind.LEAVE,
              FaultKind.JOIN,
              FaultKind.NODE_CUT,
              FaultKind.DAMAGE,
              FaultKind.SLOW_DISK);
    }
    settings = Stream.concat(SOAK_SETTINGS.stream(), Stream.of(settings)).toArray(String[]::new);
  }

  Duration duration() {
    return Duration.ofMillis((long) (minutes * 60_000));
  }

  /** Returns an error message if the options are invalid, otherwise an empty string. */
  String problem() {
    if (minutes <= 0 || writers < 1 || readers < 1 || rate < 1) {
      return "--minutes, --writers, --readers and --rate must be positive";
    }
    if (domains < 0 || (domains == 0 && !tables)) {
      return "--domains must be positive, or 0 with --tables";
    }
    if (soak && (domains == 0 || minutes < 2)) {
      return "--soak needs at least one domain and two minutes";
    }
    if (data == null && !soak && kinds.stream().allMatch(FaultKind::needsDisks)) {
      return "the faults INDEX, DAMAGE and SLOW_DISK, and power cuts, require --data";
    }
    if (soak && (kinds.contains(FaultKind.POWER_CUT) || kinds.contains(FaultKind.MOVE_CUT))) {
      return "--soak keeps one node running, so it allows no POWER_CUT or MOVE_CUT";
    }
    if (upgradeFrom != null && ((data == null && !soak) || !Files.isExecutable(upgradeFrom))) {
      return "--upgrade-from needs an executable script, and --data or --soak";
    }
    if (atOnce != 1 && (atOnce != 2 || data == null || nodes < 5)) {
      return "--at-once must be 1, or 2 with --data and at least five nodes";
    }
    if (nodes < 3) {
      return "--nodes must be at least 3, so that a minority can fail";
    }
    if (tables && settle < MIN_TABLE_SETTLE_SECONDS) {
      return "--settle must be at least "
          + MIN_TABLE_SETTLE_SECONDS
          + " with --tables: a node may be removed a few seconds after a network partition"
          + " heals, and a second failure in that time can take the last in-sync replica";
    }
    return every < 1 || settle < 0
        ? "--every must be positive, and --settle must not be negative"
        : "";
  }
}
