package dev.ringo.testkit.bench;

import dev.ringo.node.failure.CommandFailure;
import dev.ringo.testkit.stores.StoreServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.LongSupplier;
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
  private static final long MB = 1_000_000;

  /** With the default objects, all cold runs and their preparation take about a minute. */
  private static final int COLD_SECONDS = 3;

  @Option(
      names = "--systems",
      split = ",",
      defaultValue = "RINGO_HTTP,RINGO_DOMAINS,RINGO_TABLES,AKKA_HTTP,HAZELCAST,RINGO_DISK,FILES",
      paramLabel = "NAME",
      description =
          "Systems to measure: ringo-http, ringo-https, ringo-domains, ringo-tables,"
              + " akka-http, hazelcast, ratis and ratis-linearizable in memory; ringo-disk, files,"
              + " ringo-s3, floor, seaweedfs, seaweedfs-s3 and minio on disk. The last three need"
              + " weed or minio on the PATH. By default all but the last five, ringo-https and Ratis.")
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
      description =
          "Seconds of load before the first warm run; on disk, for each size (${DEFAULT-VALUE}).")
  private int warmUp = 30;

  @Option(
      names = "--objects",
      split = ",",
      defaultValue = "1x32,16x32,128x16,1000x8,20000x2",
      paramLabel = "KBxN",
      description =
          "Object sizes in kB for the stores on disk, each with its connections (${DEFAULT-VALUE}).")
  private List<String> objects;

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      description =
          "Ends a run of puts on disk early, so that a fast store cannot fill the disk (${DEFAULT-VALUE}).")
  private int megabytes = 500;

  @Option(
      names = "--count",
      description =
          "Counts messages, thread switches, system calls and allocated bytes per request on disk,"
              + " in one more run. Switches and calls need perf and root.")
  private boolean counts;

  @Option(
      names = "--quiet",
      description =
          "Measures latency under a light load instead: loads 790 MB, restarts the servers with a cold page cache, and"
              + " sends 100 gets and 20 puts per second, for two phases of --seconds. Then lone gets follow."
              + " For ringo-s3, seaweedfs and minio. Needs Linux and root.")
  private boolean isQuiet;

  @Option(
      names = "--trace",
      description =
          "With --quiet, shows what the servers' threads and the disk did during the slowest gets.")
  private boolean traces;

  @Option(
      names = "--minio-address",
      paramLabel = "IP",
      description =
          "An address of this machine outside 127.0.0.0/8. With it, MinIO has three processes, not one.")
  private Optional<String> minioAddress = Optional.empty();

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
    if (!isValid || keys < 1 || megabytes < 1 || runs < 1 || seconds < 1 || warmUp < 0) {
      throw CommandFailure.usage(
          "--outstanding must be 1 to 10000, --warm-up 0 or more, the other numbers 1 or more");
    }
    List<ObjectLoad.Shape> shapes = objects.stream().map(ObjectLoad.Shape::parse).toList();
    if (isQuiet
        && !(here == null ? systems : List.of(here)).stream().allMatch(PeerKind::canRestart)) {
      throw CommandFailure.usage(
          "--quiet needs --systems with ringo-s3, seaweedfs, seaweedfs-s3 or minio");
    } else if (isQuiet && !Files.isWritable(QuietLoad.DROP_CACHES)) {
      throw CommandFailure.usage("--quiet needs Linux and root, to empty the page cache");
    }
    if (here != null) {
      minioAddress.ifPresent(processes::runMinioAt);
      Optional<Path> counters = counts ? Optional.of(processes.addCounters()) : Optional.empty();
      try (Peer peer = here.start(processes)) {
        if (isQuiet) {
          new QuietLoad(peer, traces).run(Duration.ofSeconds(seconds));
        } else if (here.isOnDisk()) {
          List<ObjectLoad> loads =
              shapes.stream()
                  .map(shape -> new ObjectLoad(peer, shape, keys, megabytes * MB))
                  .toList();
          measureOnDisk(loads);
          if (counters.isPresent()) {
            count(loads, counters.get());
          }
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
    if (!StoreServers.isOnPath(program)) {
      throw CommandFailure.usage(
          program + " is not on the PATH; install it, or omit " + system + " from --systems");
    }
  }

  private void measureOnDisk(List<ObjectLoad> loads) {
    Duration cold = Duration.ofSeconds(Math.min(seconds, COLD_SECONDS));
    for (ObjectLoad load : loads) {
      report("cold put", load.shape(), List.of(load.puts(cold)));
      report("cold get", load.shape(), List.of(load.gets(cold)));
    }
    // The sizes take turns, since each new one makes a JVM discard compiled code.
    for (int second = 0; second < warmUp; second += 2) {
      for (ObjectLoad load : loads) {
        var unused = List.of(load.puts(Duration.ofSeconds(1)), load.gets(Duration.ofSeconds(1)));
      }
    }
    for (ObjectLoad load : loads) {
      report("put", load.shape(), repeat(load::puts));
      report("get", load.shape(), repeat(load::gets));
    }
  }

  private void count(List<ObjectLoad> loads, Path counters) throws IOException {
    Duration time = Duration.ofSeconds(seconds);
    for (ObjectLoad load : loads) {
      RequestCosts puts = RequestCosts.count(counters, () -> load.puts(time));
      System.out.println(PeersTable.line("put " + load.shape(), here, puts));
      RequestCosts gets = RequestCosts.count(counters, () -> load.gets(time));
      System.out.println(PeersTable.line("get " + load.shape(), here, gets));
    }
  }

  private List<Measurement> repeat(Function<Duration, Measurement> run) {

    return Stream.generate(() -> run.apply(Duration.ofSeconds(seconds))).limit(runs).toList();
  }

  private void report(String operation, ObjectLoad.Shape shape, List<Measurement> all) {
    String label = operation + " " + shape;
    int valueSize = shape.bytes();
    for (Measurement measured : all) {
      if (here.program().isEmpty()) {
        check(measured, valueSize);
      } else if (measured.failures() > 0) {
        // The table shows another store's failures, which should not end the whole comparison.
        System.err.print(measured.report(valueSize));
      }
      System.err.printf(
          Locale.ROOT,
          "%s: %s: %,.1f/s, %.2f ms of CPU each%n",
          here,
          label,
          measured.rate(),
          measured.cpuMillis());
    }
    System.out.println(PeersTable.line(label, median(all)));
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
    measured.forEach((label, all) -> System.out.println(PeersTable.line(label, median(all))));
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
