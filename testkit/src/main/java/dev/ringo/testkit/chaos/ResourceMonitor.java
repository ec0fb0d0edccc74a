package dev.ringo.testkit.chaos;

import dev.ringo.format.file.EventReader;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.harness.SystemCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Samples the resources of a node, and checks that they do not grow. The node must be exempt from
 * faults, because a restart would hide a leak.
 */
final class ResourceMonitor extends Workload {

  /**
   * The resources in use at one time.
   *
   * @param heapKib the live objects after a full collection
   * @param descriptors all open file descriptors
   * @param dataFiles those of data files that still exist, at most one to read and one to write for
   *     each. They are in two bounded caches, which fill as chunks are added
   */
  private record Sample(long second, long heapKib, long threads, long descriptors, long dataFiles) {

    @Override
    public String toString() {
      return String.format(
          "%,5d s: heap %,d KiB, %d threads, %d file descriptors (%d cached data files)",
          second, heapKib, threads, descriptors, dataFiles);
    }
  }

  private record Descriptor(Path path, boolean isWritable) {}

  private record Resource(String name, ToLongFunction<Sample> usage, long noise) {}

  private static final List<Resource> RESOURCES =
      List.of(
          new Resource("heap in KiB", Sample::heapKib, 4096),
          new Resource("threads", Sample::threads, 8),
          new Resource(
              "file descriptors without cached data files",
              sample -> sample.descriptors() - sample.dataFiles(),
              20));

  private static final int SAMPLES = 60;
  private static final long MIN_INTERVAL_SECONDS = 15;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration HEALTH_INTERVAL = Duration.ofSeconds(10);
  private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

  private final Supplier<ProcessNode> node;
  private final List<Sample> samples = new ArrayList<>();
  private volatile String latest = "no sample yet";

  ResourceMonitor(ChaosOptions options, Supplier<ProcessNode> node) {
    super(options);
    this.node = node;
  }

  @Override
  boolean needsUpgrade() {
    return true;
  }

  @Override
  void start() {
    long begin = System.nanoTime();
    long interval = Math.max(MIN_INTERVAL_SECONDS, options.duration().toSeconds() / SAMPLES);
    run(
        1,
        Duration.ofSeconds(interval),
        client -> () -> sample(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin)));
    run(1, HEALTH_INTERVAL, client -> this::saveHealth);
  }

  private void saveHealth() {
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    String health;
    try {
      health = node.get().get("/mon/ring/health").toString();
    } catch (IOException e) {
      health = e.toString();
    }
    try {
      Files.writeString(
          options.logs.resolve("health.log"),
          "%s load %.1f %s%n".formatted(Instant.now(), load, health),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void sample(long second) {
    try {
      // Before the collection, which would close leaked files.
      List<Descriptor> files = openFiles();
      long dataFiles =
          files.stream()
              .filter(file -> file.path().endsWith(EventReader.DATA_FILE))
              .distinct()
              .count();
      Sample sample =
          new Sample(
              second, liveBytes(second) / 1024, list("task").size(), files.size(), dataFiles);
      samples.add(sample);
      latest = sample.toString();
      jcmd("Thread.print", options.logs.resolve("threads-" + second + ".txt"));
      Files.write(
          options.logs.resolve("files-" + second + ".txt"),
          files.stream().map(it -> it.path() + (it.isWritable() ? " rw" : " r")).sorted().toList());
    } catch (IOException | UncheckedIOException e) {
      latest = "sampling failed: " + e;
    }
  }

  /** Returns the size of the live heap, and saves its class histogram. */
  private long liveBytes(long second) throws IOException {
    Path histogram = options.logs.resolve("heap-" + second + ".txt");
    if (jcmd("GC.class_histogram", histogram)) {
      Matcher total = TOTAL.matcher(Files.readString(histogram));
      if (total.find()) {
        return Long.parseLong(total.group(1));
      }
    }
    throw new IOException("jcmd failed, see " + histogram);
  }

  private boolean jcmd(String command, Path output) {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    return SystemCommand.succeeds(
        new ProcessBuilder(jcmd, Long.toString(node.get().pid()), command), output, TIMEOUT);
  }

  /** Returns each descriptor's target. The name of a deleted file ends with "(deleted)". */
  private List<Descriptor> openFiles() throws IOException {
    List<Descriptor> files = new ArrayList<>();
    for (Path descriptor : list("fd")) {
      try {
        // The permissions of the link are the descriptor's access mode.
        boolean isWritable =
            Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                .contains(PosixFilePermission.OWNER_WRITE);
        files.add(new Descriptor(Files.readSymbolicLink(descriptor), isWritable));
      } catch (NoSuchFileException e) {
        // It was closed after the listing.
      }
    }
    return files;
  }

  private List<Path> list(String directory) throws IOException {
    try (Stream<Path> entries =
        Files.list(Path.of("/proc", Long.toString(node.get().pid()), directory))) {
      return entries.toList();
    }
  }

  @Override
  Findings check() {
    StringBuilder text = new StringBuilder("\nresources of " + node.get() + ":");
    samples.forEach(sample -> text.append("\n         ").append(sample));
    if (samples.size() < Trend.MIN_SAMPLES
        || samples.get(samples.size() - 1).second() < options.duration().toSeconds() * 3 / 4) {
      return new Findings(text + "\nPROBLEM: the samples do not cover the run; " + latest, false);
    }
    boolean isFlat = true;
    for (Resource resource : RESOURCES) {
      Trend trend = Trend.of(samples.stream().mapToLong(resource.usage()).toArray());
      boolean grows = trend.grows(resource.noise());
      isFlat &= !grows;
      text.append(
          String.format(
              "%n%-8s %s, from %,d to %,d",
              grows ? "GROWS:" : "flat:", resource.name(), trend.before(), trend.after()));
    }
    return new Findings(text.toString(), isFlat);
  }

  @Override
  public String toString() {
    return "resources: " + latest;
  }
}
