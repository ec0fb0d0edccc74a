package dev.ringo.testkit.bench;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A table that compares the rates and latencies of stores. */
final class PeersTable {

  private record Result(
      double rate, int bytes, double micros, double p99, double switches, double failed) {

    @Override
    public String toString() {
      if (bytes >= 1_000_000) {
        return String.format(Locale.ROOT, "%,.0f MB/s", rate * bytes / 1e6);
      }
      return String.format(
          Locale.ROOT, micros < 1_000 ? "%,.0f (%.2f ms)" : "%,.0f (%.1f ms)", rate, micros / 1e3);
    }
  }

  private static final Pattern LINE =
      Pattern.compile(
          "(.+): rate (\\S+), bytes (\\S+), p50 (\\S+), p99 (\\S+), switches (\\S+), failed (\\S+)");

  private final Map<PeerKind, Map<String, Result>> rows = new EnumMap<>(PeerKind.class);

  /** Returns the line in which a child process reports a result. */
  static String line(String label, int valueSize, Measurement measured) {
    return label
        + ": rate "
        + measured.rate()
        + ", bytes "
        + valueSize
        + ", p50 "
        + measured.micros(50)
        + ", p99 "
        + measured.micros(99)
        + ", switches "
        + measured.switches()
        + ", failed "
        + measured.failureRatio();
  }

  /** Adds a result from a line of a child process. Ignores other lines. */
  void add(PeerKind system, String line) {
    Matcher matcher = LINE.matcher(line);
    if (matcher.matches()) {
      double rate = Double.parseDouble(matcher.group(2));
      int bytes = Integer.parseInt(matcher.group(3));
      double micros = Double.parseDouble(matcher.group(4));
      double p99 = Double.parseDouble(matcher.group(5));
      double switches = Double.parseDouble(matcher.group(6));
      double failed = Double.parseDouble(matcher.group(7));
      rows.computeIfAbsent(system, first -> new LinkedHashMap<>())
          .put(matcher.group(1), new Result(rate, bytes, micros, p99, switches, failed));
    }
  }

  @Override
  public String toString() {
    Map<Set<String>, Map<PeerKind, Map<String, Result>>> byColumns = new LinkedHashMap<>();
    rows.forEach(
        (system, results) ->
            byColumns
                .computeIfAbsent(results.keySet(), first -> new EnumMap<>(PeerKind.class))
                .put(system, results));
    StringJoiner tables = new StringJoiner(System.lineSeparator());
    byColumns.forEach((columns, group) -> tables.add(table(columns, group)));
    return tables.toString();
  }

  private static String table(Set<String> columns, Map<PeerKind, Map<String, Result>> rows) {
    StringBuilder text = new StringBuilder();
    append(text, "operations/s (p50)", columns, column -> column);
    rows.forEach(
        (system, results) ->
            append(text, system.toString(), columns, column -> results.get(column).toString()));
    rows.forEach(
        (ringo, results) ->
            rows.forEach(
                (other, others) -> {
                  if (ringo.isComparedWith(other)) {
                    append(
                        text,
                        ringo + " / " + other,
                        columns,
                        column -> ratio(results.get(column), others.get(column)));
                  }
                }));
    appendRows(text, "p99 in ms", rows, result -> result.p99() / 1e3);
    appendRows(text, "context switches", rows, Result::switches);
    Map<PeerKind, Map<String, Result>> failing = new LinkedHashMap<>(rows);
    failing.values().removeIf(row -> row.values().stream().allMatch(cell -> cell.failed() == 0));
    appendRows(text, "% failed", failing, result -> 100 * result.failed());
    return text.toString();
  }

  private static void appendRows(
      StringBuilder text,
      String name,
      Map<PeerKind, Map<String, Result>> rows,
      ToDoubleFunction<Result> figure) {
    rows.forEach(
        (system, results) ->
            append(
                text,
                name + ", " + system,
                results.keySet(),
                column ->
                    String.format(Locale.ROOT, "%.1f", figure.applyAsDouble(results.get(column)))));
  }

  private static String ratio(Result ringo, Result other) {
    return String.format(Locale.ROOT, "%.0f %%", 100 * ringo.rate() / other.rate());
  }

  private static void append(
      StringBuilder text, String name, Set<String> columns, UnaryOperator<String> cell) {
    text.append(String.format("%-34s", name));
    columns.forEach(column -> text.append(String.format("%18s", cell.apply(column))));
    text.append(System.lineSeparator());
  }
}
