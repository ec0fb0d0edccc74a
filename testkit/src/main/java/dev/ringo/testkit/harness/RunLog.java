package dev.ringo.testkit.harness;

import java.io.PrintWriter;
import java.util.Locale;

/** The log of a run. Each line begins with the seconds since the run began. Thread-safe. */
public final class RunLog {

  private final PrintWriter out;
  private final long startNanos = System.nanoTime();

  public RunLog(PrintWriter out) {
    this.out = out;
  }

  public synchronized void info(String message) {
    out.printf(Locale.ROOT, "[%7.1f s] %s%n", (System.nanoTime() - startNanos) / 1e9, message);
    out.flush();
  }
}
