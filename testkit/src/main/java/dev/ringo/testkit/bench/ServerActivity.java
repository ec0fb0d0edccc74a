package dev.ringo.testkit.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Samples what can delay the requests of the JVMs that this process has started: the CPU time of
 * some of their threads, and the time that any task waits for a disk. It reads Linux's {@code
 * /proc}, so the servers need no options. Not thread-safe.
 */
final class ServerActivity {
  private static final Path DISK_PRESSURE = Path.of("/proc/pressure/io");

  /** From one {@link System#nanoTime} to another. */
  record Span(long from, long to) {}

  private enum Cause {
    COMPILERS("C[12] Compiler.*"),
    COLLECTOR("VM Thread|GC Thread.*|G1 .*"),
    /** The thread of the metadata log, which under a steady load only renews leases. */
    LEASES("ringo-ringo.met.*"),
    DISK("");

    /** Matches the first 15 characters of the threads' names. */
    private final String threads;

    Cause(String threads) {
      this.threads = threads;
    }
  }

  /** The files that begin with a thread's CPU time in nanoseconds. */
  private final Map<Path, Cause> threads = new HashMap<>();

  /** The last reading of each, which stays if its thread ends. */
  private final Map<Path, Long> cpuNanos = new HashMap<>();

  private final NavigableMap<Long, Map<Cause, Long>> samples = new TreeMap<>();

  ServerActivity() throws IOException {
    for (ProcessHandle server : ProcessHandle.current().descendants().toList()) {
      try (Stream<Path> tasks = Files.list(Path.of("/proc/" + server.pid() + "/task"))) {
        for (Path task : tasks.toList()) {
          String name = read(task.resolve("comm"));
          Stream.of(Cause.values())
              .filter(cause -> !name.isEmpty() && name.matches(cause.threads))
              .forEach(cause -> threads.put(task.resolve("schedstat"), cause));
        }
      } catch (NoSuchFileException ended) {
        // A helper of the launcher.
      }
    }
    sample();
  }

  /** Returns an empty string if the file is gone with its thread. */
  private static String read(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      return "";
    }
  }

  void sample() {
    Map<Cause, Long> nanos = new EnumMap<>(Cause.class);
    threads.forEach(
        (file, cause) -> {
          String times = read(file);
          if (!times.isEmpty()) {
            cpuNanos.put(file, Long.parseLong(times.split(" ", 2)[0]));
          }
          nanos.merge(cause, cpuNanos.getOrDefault(file, 0L), Long::sum);
        });
    read(DISK_PRESSURE)
        .lines()
        .limit(1)
        .forEach(
            some ->
                nanos.put(
                    Cause.DISK, 1000 * Long.parseLong(some.substring(some.lastIndexOf('=') + 1))));
    samples.put(System.nanoTime(), nanos);
  }

  /** Describes the mean milliseconds of each cause between the samples around some spans. */
  String during(List<Span> spans) {
    return Stream.of(Cause.values())
        .map(
            cause ->
                String.format(
                    Locale.ROOT,
                    "%s %.1f",
                    cause.name().toLowerCase(Locale.ROOT),
                    spans.stream().mapToLong(span -> nanosOf(cause, span)).average().orElse(0)
                        / 1e6))
        .collect(Collectors.joining(", "));
  }

  private long nanosOf(Cause cause, Span span) {
    var before = Objects.requireNonNullElse(samples.floorEntry(span.from()), samples.firstEntry());
    var after = Objects.requireNonNullElse(samples.ceilingEntry(span.to()), samples.lastEntry());
    return after.getValue().getOrDefault(cause, 0L) - before.getValue().getOrDefault(cause, 0L);
  }
}
