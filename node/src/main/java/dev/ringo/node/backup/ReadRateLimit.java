package dev.ringo.node.backup;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.request.Retries;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A limit for the bytes a second that all threads read together. */
final class ReadRateLimit {

  static final ReadRateLimit UNLIMITED = new ReadRateLimit(Long.MAX_VALUE);

  private static final Pattern RATE = Pattern.compile("(\\d{1,9})([kMG])B");
  private static final Map<String, Long> UNITS =
      Map.of("k", 1_000L, "M", 1_000_000L, "G", 1_000_000_000L);

  private final long bytesInASecond;
  private long freeNanos = System.nanoTime();

  private ReadRateLimit(long bytesInASecond) {
    this.bytesInASecond = bytesInASecond;
  }

  static ReadRateLimit of(String rate) {
    Matcher matcher = RATE.matcher(rate);
    if (!matcher.matches() || Long.parseLong(matcher.group(1)) == 0) {
      throw CommandFailure.usage("--rate " + rate + ": it takes a size such as 500kB, 20MB or 1GB");
    }
    return new ReadRateLimit(Long.parseLong(matcher.group(1)) * UNITS.get(matcher.group(2)));
  }

  /** Waits as long as reading some bytes has to take. */
  void read(long bytes) {
    long now = System.nanoTime();
    long end;
    synchronized (this) {
      freeNanos = Math.max(freeNanos, now) + (long) (1e9 * bytes / bytesInASecond);
      end = freeNanos;
    }
    Retries.pause(end - now);
  }
}
