package dev.ringo.testkit.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs system commands. Those whose output is returned throw unless they succeed. */
public final class SystemCommand {

  private static final long TIMEOUT_SECONDS = 30;

  private SystemCommand() {}

  /** Runs {@code ip} with arguments, and returns its output. */
  static String ip(String arguments) {
    return run(List.of(("ip " + arguments).split(" ")), "");
  }

  /** Runs commands of {@code ip} in a network namespace. */
  static void ipIn(String namespace, String... commands) {
    run(List.of("ip", "-n", namespace, "-batch", "-"), String.join("\n", commands) + "\n");
  }

  /** Compiles a resource in C with {@code cc}. */
  static void compile(String resource, Path output, String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of("cc", "-o", output.toString(), "-xc", "-"));
    command.addAll(List.of(options));
    try (InputStream source = SystemCommand.class.getResourceAsStream(resource)) {
      run(command, new String(source.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  /**
   * Runs a program, and writes its output to a file.
   *
   * @return whether it exited with 0 before the timeout, at which it is killed
   */
  public static boolean succeeds(ProcessBuilder program, Path output, Duration timeout) {
    try {
      Process process = program.redirectErrorStream(true).redirectOutput(output.toFile()).start();
      try {
        return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)
            && process.exitValue() == 0;
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Runs a command with some input, and returns its output. */
  public static String run(List<String> command, String input) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      // Input and output fit into the buffers of their pipes, so that neither side blocks.
      process.outputWriter(StandardCharsets.UTF_8).append(input).close();
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IllegalStateException(command + " takes more than " + TIMEOUT_SECONDS + " s");
      }
      String output =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (process.exitValue() != 0) {
        throw new IllegalStateException(String.join(" ", command) + " " + input + ": " + output);
      }
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
