package dev.ringo.testkit.bench;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The results in the output of YCSB's client, which exits with 0 even if operations failed. */
record YcsbReport(long ok, Map<String, Long> failed) {

  /** Matches lines such as {@code [READ], Return=OK, 4987}. */
  private static final Pattern RETURNS = Pattern.compile("\\[[\\w-]+\\], Return=(\\w+), (\\d+)");

  static YcsbReport of(List<String> lines) {
    long ok = 0;
    Map<String, Long> failed = new TreeMap<>();
    for (String line : lines) {
      Matcher matcher = RETURNS.matcher(line);
      if (matcher.matches() && matcher.group(1).equals("OK")) {
        ok += Long.parseLong(matcher.group(2));
      } else if (matcher.matches()) {
        failed.merge(matcher.group(1), Long.valueOf(matcher.group(2)), Long::sum);
      }
    }
    return new YcsbReport(ok, failed);
  }

  /** Whether at least this number of operations succeeded, and none failed. */
  boolean allSucceeded(long operations) {
    return failed.isEmpty() && ok >= operations;
  }
}
