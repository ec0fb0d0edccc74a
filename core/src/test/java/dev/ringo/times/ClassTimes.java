package dev.ringo.times;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.regex.Pattern;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Listener that writes the times of each test class into {@code target/test-times.tsv} of its
 * module. Surefire puts it on the class path of all modules; {@code scripts/test-times} prints the
 * table.
 */
public final class ClassTimes implements TestExecutionListener {

  private static final Path FILE = Path.of("target", "test-times.tsv");

  /** Methods that return when a node, a cluster or an actor system has started. */
  private static final Pattern START =
      Pattern.compile(
          "dev\\.ringo\\..*(Cluster|Harness|RealNode|Gateway)\\.(start|join|restart)"
              + "|akka\\.actor\\.testkit\\..*ActorTestKit\\$?\\.(create|apply)");

  private static final long SAMPLE_MILLIS = 200;
  private static final double TICKS_PER_SECOND = 100;

  private final Map<String, Running> running = new ConcurrentHashMap<>();
  private final Map<String, Times> ended = new ConcurrentHashMap<>();
  private double lastCpuSeconds = cpuSeconds();

  @Override
  public void executionStarted(TestIdentifier test) {
    if (isTopLevelClass(test)) {
      shareCpuTime();
      running.put(test.getUniqueId(), new Running(Thread.currentThread()));
    }
  }

  /** Adds up the times of a class that ends twice, with tests of two engines such as jqwik's. */
  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    shareCpuTime();
    Running run = running.remove(test.getUniqueId());
    if (run != null) {
      String name = ((ClassSource) test.getSource().orElseThrow()).getClassName();
      ended.merge(name, run.end(), Times::plus);
    }
  }

  @Override
  public void testPlanExecutionFinished(TestPlan plan) {
    ended.forEach((name, times) -> write(name + times));
    ended.clear();
  }

  /** Adds the CPU time since the last call to the running classes, in equal parts. */
  private synchronized void shareCpuTime() {
    double now = cpuSeconds();
    running.values().forEach(run -> run.cpuSeconds.add((now - lastCpuSeconds) / running.size()));
    lastCpuSeconds = now;
  }

  /** Whether the identifier belongs to a class that is not nested in another one. */
  private static boolean isTopLevelClass(TestIdentifier test) {
    return test.getSource()
        .filter(source -> source instanceof ClassSource type && !type.getClassName().contains("$"))
        .isPresent();
  }

  private static void write(String line) {
    try {
      Files.createDirectories(FILE.getParent());
      Files.writeString(FILE, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the CPU time of this JVM and of its child processes that have ended, in seconds. */
  private static double cpuSeconds() {
    try {
      String stat = Files.readString(Path.of("/proc/self/stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      long ticks = 0;
      for (int field = 11; field <= 14; field++) {
        ticks += Long.parseLong(fields[field]);
      }
      return ticks / TICKS_PER_SECOND;
    } catch (IOException e) {
      // The system is not Linux, and the table shows no CPU time.
      return 0;
    }
  }

  /** A class whose tests are running, with a thread that samples whether they wait for a start. */
  private static final class Running {
    private final long start = System.nanoTime();
    private final DoubleAdder cpuSeconds = new DoubleAdder();
    private final Thread sampler;
    private volatile long samplesInStart;

    Running(Thread test) {
      sampler = new Thread(() -> sample(test), "class-times");
      sampler.setDaemon(true);
      sampler.start();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the sampler writes it.
    private void sample(Thread test) {
      try {
        while (true) {
          Thread.sleep(SAMPLE_MILLIS);
          for (StackTraceElement frame : test.getStackTrace()) {
            if (START.matcher(frame.getClassName() + "." + frame.getMethodName()).lookingAt()) {
              samplesInStart++;
              break;
            }
          }
        }
      } catch (InterruptedException e) {
        // The class has ended.
      }
    }

    Times end() {
      sampler.interrupt();
      return new Times(
          (System.nanoTime() - start) / 1e9,
          samplesInStart * SAMPLE_MILLIS / 1e3,
          cpuSeconds.sum());
    }
  }

  /** The wall time, the part of it in which nodes started, and the CPU time, in seconds. */
  private record Times(double all, double starts, double works) {

    Times plus(Times other) {
      return new Times(all + other.all, starts + other.starts, works + other.works);
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "\t%.2f\t%.2f\t%.2f", all, starts, works);
    }
  }
}
