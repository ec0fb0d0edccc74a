package dev.ringo.testkit.bench;

import dev.ringo.node.cli.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "peers",
    description =
        "Measures Ringo, other stores and a bare HTTP server under the same load, each on"
            + " three nodes. Only results of the same run are comparable.")
final class PeersBench implements Callable<Integer> {

  static final int VALUE_SIZE = 100;
  private static final int KB = 1_000;
  private static final int MB = 1_000_000;
  private static final int MAX_LARGE_KEYS = 100;

  @Option(
      names = "--systems",
      split = ",",
      defaultValue = "RINGO_HTTP,RINGO_DOMAINS,RINGO_TABLES,AKKA_HTTP,HAZELCAST,RINGO_DISK,FILES",
      paramLabel = "NAME",
      description =
          "Systems to measure: ringo-http, ringo-https, ringo-domains, ringo-tables,"
              + " akka-http, hazelcast, ratis and ratis-linearizable in memory; ringo-disk, files,"
              + " ringo-s3, seaweedfs and minio on disk. The last two need weed and minio on the PATH. By"
              + " default all but these two, ringo-s3, ringo-https and Ratis.")
  private List<PeerKind> systems;

  @Option(
      names = "--outstanding",
      split = ",",
      defaultValue = "1,32,256",
      paramLabel = "N",
      description = "Concurrency levels, each measured separately (${DEFAULT-VALUE}).")
  private List<Integer> outstanding;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Number of keys; each request picks one at random (${DEFAULT-VALUE}).")
  private int keys = 10000;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Number of runs per measurement (${DEFAULT-VALUE}).")
  private int runs = 3;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Duration of each measurement (${DEFAULT-VALUE}).")
  private int seconds = 5;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      description = "Seconds of load on each store before the first run (${DEFAULT-VALUE}).")
  private int warmUp = 30;

  @Option(
      names = "--large-values",
      paramLabel = "N",
      description =
          "Megabytes in each run of large puts on disk. With three runs, each takes 27 MB"
              + " until the last run; 0 skips large values (${DEFAULT-VALUE}).")
  private int largeValues = 500;

  @Mixin private Processes processes;

  /** The store to measure in this process. The command starts a process for each store. */
  @Option(
      names = "--here",
      hidden = true,
      description = "Generate the load for this system in this process.")
  private PeerKind here;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean isValid = outstanding.stream().allMatch(n -> n >= 1 && n <= 10_000);
    if (!isValid || keys < 1 || largeValues < 0 || runs < 1 || seconds < 1 || warmUp < 0) {
      throw CommandFailure.usage(
          "--outstanding must be 1 to 10000, --warm-up and --large-values 0 or more, the other numbers 1 or"
              + " more");
    }
    if (here != null) {
      try (Peer peer = here.start(processes)) {
        if (here.isOnDisk()) {
          measureOnDisk(peer);
        } else {
          measure(peer);
        }
      }
      return 0;
    }
    systems.forEach(system -> system.program().ifPresent(name -> requireProgram(system, name)));
    PeersTable table = new PeersTable();
    for (PeerKind system : systems) {
      List<String> childArguments =
          new ArrayList<>(spec.root().commandLine().getParseResult().originalArgs());
      childArguments.add("--here=" + system.name());
      processes
          .run(BenchCommand.class.getName(), childArguments)
          .forEach(line -> table.add(system, line));
    }
    System.out.print(table);
    return 0;
  }

  private static void requireProgram(PeerKind system, String program) {
    if (!ObjectStores.isOnPath(program)) {
      throw CommandFailure.usage(
          program + " is not on the PATH; install it, or omit " + system + " from --systems");
    }
  }

  private void measureOnDisk(Peer peer) {
    Duration time = Duration.ofSeconds(seconds);
    Duration warmUpTime = Duration.ofSeconds(warmUp);

    Load small = new Load(peer, KB);
    small.distinctPuts(warmUpTime, 32);
    report("put 1 kB, 32", KB, () -> small.distinctPuts(time, 32));

    LongSupplier smallKeys = Load.randomKeys(keys);
    Load reads = new Load(peer.withKeyPrefix("small-"), KB);
    reads.preload(keys, 32);
    reads.gets(smallKeys, 32, new Measurement(Duration.ZERO, warmUpTime));
    report(
        "get 1 kB, 32", KB, () -> reads.gets(smallKeys, 32, new Measurement(Duration.ZERO, time)));
    if (largeValues > 0) {
      measureLargeValues(peer, time, warmUpTime);
    }
  }

  /** Measures puts by volume instead of time, so that a fast store cannot fill the disk. */
  private void measureLargeValues(Peer peer, Duration time, Duration warmUpTime) {
    Load medium = new Load(peer, MB);
    medium.distinctPuts(3L * largeValues, 8);
    report("put 1 MB, 8", MB, () -> medium.distinctPuts(largeValues, 8));

    Load large = new Load(peer, 20 * MB);
    report("put 20 MB, 2", 20 * MB, () -> large.distinctPuts(Math.max(1, largeValues / 20), 2));

    int count = Math.min(largeValues, MAX_LARGE_KEYS);
    LongSupplier stored = Load.randomKeys(count);
    medium.preload(count, 8);
    medium.gets(stored, 8, new Measurement(Duration.ZERO, warmUpTime));
    report("get 1 MB, 8", MB, () -> medium.gets(stored, 8, new Measurement(Duration.ZERO, time)));
  }

  private void report(String label, int valueSize, Supplier<Measurement> run) {
    List<Measurement> all = Stream.generate(run).limit(runs).toList();
    for (Measurement measured : all) {
      if (here.program().isEmpty()) {
        check(measured, valueSize);
      } else if (measured.failures() > 0) {
        // The table shows another store's failures, which should not end the whole comparison.
        System.err.print(measured.report(valueSize));
      }
      System.err.printf(Locale.ROOT, "%s: %s: %,.1f/s%n", here, label, measured.rate());
    }
    System.out.println(PeersTable.line(label, valueSize, median(all)));
  }

  private void measure(Peer peer) {
    Load load = new Load(peer, VALUE_SIZE);
    int max = Collections.max(outstanding);
    load.preload(keys, max);
    for (int second = 0; second < warmUp; second += 2) {
      measure(load, max, 1);
    }
    Map<String, List<Measurement>> measured = new LinkedHashMap<>();
    for (int run = 0; run < runs; run++) {
      for (int inFlight : outstanding) {
        measure(load, inFlight, seconds)
            .forEach(
                (label, measurement) -> {
                  System.err.printf(
                      Locale.ROOT, "%s: %s: %,.0f/s%n", here, label, measurement.rate());
                  measured.computeIfAbsent(label, first -> new ArrayList<>()).add(measurement);
                });
      }
    }
    measured.forEach(
        (label, all) -> System.out.println(PeersTable.line(label, VALUE_SIZE, median(all))));
  }

  private Map<String, Measurement> measure(Load load, int inFlight, int time) {
    LongSupplier randomKeys = Load.randomKeys(keys);
    Duration duration = Duration.ofSeconds(time);
    Map<String, Measurement> measured = new LinkedHashMap<>();
    measured.put(
        "put, " + inFlight,
        load.puts(randomKeys, inFlight, new Measurement(Duration.ZERO, duration)));
    measured.put(
        "get, " + inFlight,
        load.gets(randomKeys, inFlight, new Measurement(Duration.ZERO, duration)));
    measured.values().forEach(measurement -> check(measurement, VALUE_SIZE));
    return measured;
  }

  private static void check(Measurement measurement, int valueSize) {
    if (measurement.failures() > 0) {
      throw CommandFailure.failed("requests failed: " + measurement.report(valueSize));
    }
  }

  private static Measurement median(List<Measurement> measured) {
    return measured.stream()
        .sorted(Comparator.comparingDouble(Measurement::rate))
        .toList()
        .get(measured.size() / 2);
  }
}
