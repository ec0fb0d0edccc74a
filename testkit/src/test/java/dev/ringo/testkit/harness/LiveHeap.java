package dev.ringo.testkit.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The size of the live objects in a JVM, after a full garbage collection. */
public final class LiveHeap {

  private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

  /** Matches {@code Total 12345 1234567}, the numbers of objects and bytes. */
  private static final Pattern TOTAL = Pattern.compile("Total\\s+\\d+\\s+(\\d+)");

  private LiveHeap() {}

  /** Returns the bytes of live objects in a JVM on this machine with the same release of Java. */
  public static long bytes(long pid) throws IOException {
    // Not a pipe: JDK 25 prints while the measured JVM is paused, and this JVM may be that one.
    Path output = Files.createTempFile("histogram", "");
    Process jcmd =
        new ProcessBuilder(JCMD.toString(), Long.toString(pid), "GC.class_histogram")
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    List<String> lines;
    try {
      assertThat(jcmd.onExit()).succeedsWithin(Duration.ofMinutes(5));
      lines = Files.readAllLines(output);
    } finally {
      jcmd.destroyForcibly();
      Files.delete(output);
    }
    Matcher total = TOTAL.matcher(lines.get(lines.size() - 1));
    assertThat(total.matches()).as("%s", lines).isTrue();
    return Long.parseLong(total.group(1));
  }
}
