package dev.ringo.testkit.bench;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A table that compares the rates and latencies of stores. */
final class PeersTable {

  private record Figures(double rate, double micros, double switches) {

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT, micros < 1_000 ? "%,.0f (%.2f ms)" : "%,.0f (%.1f ms)", rate, micros / 1e3);
    }
  }

  private static final Pattern LINE =
      Pattern.compile("(.+): rate (\\S+), p50 (\\S+), switches (\\S+)");

  private final Map<PeerKind, Map<String, Figures>> rows = new EnumMap<>(PeerKind.class);

  /** Returns the line in which a child process reports a result. */
  static String line(String what, Measurement measured) {
    return what
        + ": rate "
        + measured.rate()
        + ", p50 "
        + measured.micros(50)
        + ", switches "
        + measured.switches();
  }

  /** Adds a result from a line of a child process. Ignores other lines. */
  void add(PeerKind system, String line) {
    Matcher matcher = LINE.matcher(line);
    if (matcher.matches()) {
      double rate = Double.parseDouble(matcher.group(2));
      double micros = Double.parseDouble(matcher.group(3));
      rows.computeIfAbsent(system, first -> new LinkedHashMap<>())
          .put(matcher.group(1), new Figures(rate, micros, Double.parseDouble(matcher.group(4))));
    }
  }

  @Override
  public String toString() {
    Map<Set<String>, Map<PeerKind, Map<String, Figures>>> byColumns = new LinkedHashMap<>();
    rows.forEach(
        (system, figures) ->
            byColumns
                .computeIfAbsent(figures.keySet(), first -> new EnumMap<>(PeerKind.class))
                .put(system, figures));
    StringJoiner tables = new StringJoiner(System.lineSeparator());
    byColumns.forEach((columns, some) -> tables.add(table(columns, some)));
    return tables.toString();
  }

  private static String table(Set<String> columns, Map<PeerKind, Map<String, Figures>> rows) {
    StringBuilder text = new StringBuilder();
    append(text, "operations/s (p50)", columns, column -> column);
    rows.forEach(
        (system, figures) ->
            append(text, system.toString(), columns, column -> figures.get(column).toString()));
    rows.forEach(
        (ringo, figures) ->
            rows.forEach(
                (other, others) -> {
                  if (ringo.isComparedWith(other)) {
                    append(
                        text,
                        ringo + " / " + other,
                        columns,
                        column -> ratio(figures.get(column), others.get(column)));
                  }
                }));
    rows.forEach(
        (system, figures) ->
            append(
                text,
                "context switches, " + system,
                columns,
                column -> String.format(Locale.ROOT, "%.1f", figures.get(column).switches())));
    return text.toString();
  }

  private static String ratio(Figures ringo, Figures other) {
    return String.format(Locale.ROOT, "%.0f %%", 100 * ringo.rate() / other.rate());
  }

  private static void append(
      StringBuilder text, String name, Set<String> columns, UnaryOperator<String> cell) {
    text.append(String.format("%-34s", name));
    columns.forEach(column -> text.append(String.format("%18s", cell.apply(column))));
    text.append(System.lineSeparator());
  }
}
