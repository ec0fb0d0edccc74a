package dev.ringo.node.cli;

import java.io.IOException;
import java.util.Locale;

/** The progress, rate and remaining time of a command, shown only in a terminal. */
public final class Progress {

  public enum Unit {
    BYTES("MB", 1_000_000),
    ENTRIES("entries", 1);

    private final String name;
    private final long size;

    Unit(String name, long size) {
      this.name = name;
      this.size = size;
    }
  }

  private static final long REFRESH_NANOS = 200_000_000;

  private final boolean isShown = isTerminal();
  private final Unit unit;
  private final long startNanos = System.nanoTime();
  private long begin;
  private long total;
  private long shownNanos = startNanos;

  public Progress(Unit unit) {
    this.unit = unit;
  }

  private static boolean isTerminal() {
    try {
      return new ProcessBuilder("test", "-t", "2").inheritIO().start().waitFor() == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Whether the progress is shown. If not, the total need not be computed. */
  public boolean isShown() {
    return isShown;
  }

  /** Sets the amount that was done before, and the total, which is 0 if it is unknown. */
  public void begin(long from, long to) {
    begin = from;
    total = to;
  }

  /** Shows the completed amount, including what earlier runs completed. */
  public void update(long done) {
    long now = System.nanoTime();
    if (isShown && now - shownNanos > REFRESH_NANOS) {
      shownNanos = now;
      String line = line(unit, begin, done, total, (now - startNanos) / 1e9);
      System.err.print("\r" + line + " ");
    }
  }

  /** Returns the line to show after a number of seconds. */
  static String line(Unit unit, long begin, long done, long total, double seconds) {
    double rate = Math.max(1e-9, (done - begin) / seconds);
    String share = total == 0 ? "" : String.format(Locale.ROOT, "%3d%%  ", share(done, total));
    String left =
        total == 0
            ? ""
            : String.format(
                Locale.ROOT, "  %d s left", (long) Math.ceil(Math.max(0, total - done) / rate));
    return String.format(
        Locale.ROOT,
        "%s%,d %s  %,d %s/s%s",
        share,
        done / unit.size,
        unit.name,
        (long) rate / unit.size,
        unit.name,
        left);
  }

  private static long share(long done, long total) {
    return Math.min(100, 100 * done / total);
  }

  /** Removes the progress from the terminal. */
  public void clear() {
    if (isShown) {
      System.err.print("\r" + " ".repeat(70) + "\r");
    }
  }
}
