package dev.ringo.node.bulk;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rows of CSV (RFC 4180). The value of a row is one column, or the whole row as a JSON object. */
final class CsvSource extends TextSource {

  /** The column names that an export writes. */
  static final List<String> OF_EXPORT = List.of("key", "value");

  private static final int MOST_IN_FIELD = 100 << 20;

  /** The first line of some files of Excel, which names the delimiter. */
  private static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)\"?sep=(.)\"?\r?");

  private static final Pattern QUOTED = Pattern.compile("\"[^\"]*(\"|$)");

  private static final Map<Character, String> DELIMITERS =
      Map.of(',', "commas", ';', "semicolons", '\t', "tabs", '|', "bars");

  private final char delimiter;
  private final List<String> columns;
  private final int keyColumn;
  private final Optional<Integer> valueColumn;

  /** Reads the column names. Detects the delimiter and the columns that no option names. */
  CsvSource(
      Optional<Path> file,
      Optional<Charset> encoding,
      Optional<Character> delimiter,
      Optional<String> key,
      Optional<String> value)
      throws IOException {
    super(file, encoding);
    Matcher separator = SEPARATOR_LINE.matcher(peekLine());
    Optional<Character> named =
        separator.matches() ? Optional.of(separator.group(1).charAt(0)) : Optional.empty();
    for (int c = 0; named.isPresent() && c >= 0 && c != '\n'; c = character()) {
      // The loop reads to the end of the line.
    }
    String header = peekLine();
    this.delimiter = delimiter.or(() -> named).orElseGet(() -> delimiterIn(header));
    columns = row();
    keyColumn = key.map(name -> column("--key-column", name)).orElse(0);
    boolean isOfExport = columns.equals(OF_EXPORT) && key.isEmpty() && value.isEmpty();
    valueColumn = isOfExport ? Optional.of(1) : value.map(name -> column("--value-column", name));
    requireNames();
  }

  private static char delimiterIn(String header) {
    String unquoted = QUOTED.matcher(header).replaceAll("");
    List<Character> found =
        DELIMITERS.keySet().stream().filter(d -> unquoted.indexOf(d) >= 0).sorted().toList();
    if (found.size() > 1) {
      throw CommandFailure.usage(
          "the first line contains %s; choose the separator with --delimiter"
              .formatted(String.join(" and ", found.stream().map(DELIMITERS::get).toList())));
    }
    return found.isEmpty() ? ',' : found.get(0);
  }

  private int column(String option, String name) {
    int column = columns.indexOf(name);
    if (column < 0) {
      throw CommandFailure.usage(
          option + " " + name + ": the columns are " + String.join(", ", columns));
    }
    return column;
  }

  /** Fails if a column that is used has no name, or the name of another column. */
  private void requireNames() {
    if (columns.isEmpty()) {
      throw CommandFailure.failed("the file is empty: its first line has to name the columns");
    }
    List<String> used =
        valueColumn
            .map(value -> List.of(columns.get(keyColumn), columns.get(value)))
            .orElse(columns);
    for (String name : used) {
      if (name.isBlank()) {
        throw wrong("column " + (columns.indexOf(name) + 1) + " has no name");
      }
      if (Collections.frequency(columns, name) > 1) {
        throw wrong("two columns are called '" + name + "': rename one of them");
      }
    }
  }

  @Override
  String form() {
    return "csv, parted by '%s', key: %s, value: %s"
        .formatted(
            delimiter, columns.get(keyColumn), valueColumn.map(columns::get).orElse("the row"));
  }

  @Override
  Optional<Item> read() throws IOException {
    List<String> fields = row();
    // A blank line looks like a row with one empty field.
    while (fields.equals(List.of(""))) {
      fields = row();
    }
    if (fields.isEmpty()) {
      return Optional.empty();
    }
    if (fields.size() != columns.size()) {
      throw wrong(
          "it has " + fields.size() + " fields, and there are " + columns.size() + " columns");
    }
    if (fields.get(keyColumn).isEmpty()) {
      throw wrong("its key, in the column " + columns.get(keyColumn) + ", is empty");
    }
    String value = valueColumn.isPresent() ? fields.get(valueColumn.get()) : object(fields);
    return Optional.of(
        item(
            fields.get(keyColumn).getBytes(StandardCharsets.UTF_8),
            value.getBytes(StandardCharsets.UTF_8)));
  }

  private String object(List<String> fields) {
    Map<String, String> object = new LinkedHashMap<>();
    for (int i = 0; i < fields.size(); i++) {
      object.put(columns.get(i), fields.get(i));
    }
    return Json.text(object);
  }

  /** Returns the fields of the next row, or an empty list at the end. */
  private List<String> row() throws IOException {
    List<String> fields = new ArrayList<>();
    beginItem();
    StringBuilder field = new StringBuilder();
    int end = field(character(), field);
    while (end == delimiter) {
      fields.add(field.toString());
      field.setLength(0);
      end = field(character(), field);
    }
    if (end >= 0 || !fields.isEmpty() || field.length() > 0) {
      fields.add(field.toString());
    }
    return fields;
  }

  /** Reads a field. Returns the character after it, or -1 at the end. */
  private int field(int first, StringBuilder field) throws IOException {
    int c = first;
    if (c == '"') {
      for (c = character(); c != '"' || (c = character()) == '"'; c = character()) {
        if (c < 0) {
          throw wrong("it has a quote that is not closed");
        }
        add(c, field, MOST_IN_FIELD);
      }
    }
    int quoted = field.length();
    for (; c >= 0 && c != delimiter && c != '\n'; c = character()) {
      add(c, field, MOST_IN_FIELD);
    }
    int last = field.length() - 1;
    if (c != delimiter && last >= quoted && field.charAt(last) == '\r') {
      field.setLength(last);
    }
    if (field.indexOf("\r", quoted) >= 0) {
      throw wrong("it has a CR without LF (classic Mac line endings); save the file with LF or CR"
            + " LF");
    }
    return c;
  }
}
