package dev.ringo.node.imports.files;

import dev.ringo.format.Metadata;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.model.TimeToLive;
import dev.ringo.node.export.CsvColumns;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.output.Json;
import dev.ringo.node.remote.puts.Item;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Rows of CSV (RFC 4180). The value of a row is one column, or the whole row as a JSON object. */
public final class CsvSource extends TextSource {

  /** What the user has said about a file. The last three are names of columns. */
  public record Options(
      boolean isTsv,
      Optional<Character> delimiter,
      Optional<Boolean> isQuoted,
      Optional<String> key,
      Optional<String> value,
      Optional<String> time) {}

  private static final Pattern SPACING = Pattern.compile("[\\h\\v_-]");

  /** A number, a date, a time or an e-mail address, which is hardly the name of a column. */
  private static final Pattern DATA = Pattern.compile("-?\\d[\\d.:/ TZ+-]*+|[^@\\s]++@\\S++");

  private static final String HEADER_RULE =
      "the first row has to name the columns, without a title above it";

  private final CsvCells cells;

  /** The names as the file spells them, without the empty ones after a trailing separator. */
  private final List<String> columns;

  private final List<String> foldedColumns;

  /** The number of cells that may have text. Columns that an option leaves out need no names. */
  private final int maxWidth;

  private final int keyColumn;
  private final boolean isKeyNamed;
  private final Optional<Integer> valueColumn;
  private final Optional<Integer> timeColumn;
  private final Optional<Integer> metadataColumn;
  private final Optional<Integer> exportedTimeColumn;
  private final Optional<Integer> deadlineColumn;
  private final boolean isExport;

  /** Reads the column names. Detects the delimiter and the columns that no option names. */
  public CsvSource(Optional<Path> file, Optional<Charset> encoding, Options options)
      throws IOException {
    super(file, encoding);
    cells = new CsvCells(this, options);
    List<String> header = cells.next();
    columns = header.subList(0, CsvCells.usedWidth(header));
    foldedColumns = fold(columns);
    if (columns.isEmpty()) {
      throw CommandFailure.failed("the file is empty: its first line has to name the columns");
    } else if (header.size() == 1) {
      cells.requireNoOtherDelimiter(header.get(0));
    }
    maxWidth = options.value().isPresent() ? header.size() : columns.size();
    isExport = foldedColumns.containsAll(fold(CsvColumns.ALL));
    keyColumn = options.key().map(name -> column("--key-column", name)).orElseGet(this::defaultKey);
    isKeyNamed = options.key().isPresent() || find(CsvColumns.KEY).isPresent();
    valueColumn =
        options.value().map(name -> column("--value-column", name)).or(this::defaultValue);
    timeColumn = options.time().map(name -> column("--time-field", name));
    metadataColumn = valueColumn.flatMap(value -> find(CsvColumns.METADATA));
    exportedTimeColumn = valueColumn.flatMap(value -> find(CsvColumns.TIME));
    deadlineColumn = valueColumn.flatMap(value -> find(CsvColumns.DEADLINE));
    IntStream.range(0, columns.size())
        .filter(column -> column == keyColumn || valueColumn.orElse(column) == column)
        .forEach(this::requireName);
  }

  /** Returns a name without the differences in case and spacing that do not count. */
  private static String fold(String name) {
    String composed = Normalizer.normalize(name, Normalizer.Form.NFC);
    return SPACING.matcher(composed).replaceAll("").toLowerCase(Locale.ROOT);
  }

  private static List<String> fold(List<String> names) {
    return names.stream().map(CsvSource::fold).toList();
  }

  /** Finds a column by its folded name. Fails if there are several. */
  private Optional<Integer> find(String name) {
    int first = foldedColumns.indexOf(fold(name));
    int last = foldedColumns.lastIndexOf(fold(name));
    if (first != last) {
      throw invalid(
          "the columns %d ('%s') and %d ('%s') both match '%s': rename one of them"
              .formatted(first + 1, columns.get(first), last + 1, columns.get(last), name));
    }
    return first < 0 ? Optional.empty() : Optional.of(first);
  }

  /** Finds the column that an option names. The exact spelling tells similar names apart. */
  private int column(String option, String name) {
    int exact = columns.indexOf(name);
    Optional<Integer> column =
        exact >= 0 && exact == columns.lastIndexOf(name) ? Optional.of(exact) : find(name);
    return column.orElseThrow(
        () ->
            CommandFailure.usage(
                "%s %s: the columns are %s; %s"
                    .formatted(option, name, String.join(", ", columns), HEADER_RULE)));
  }

  private int defaultKey() {
    int named = find(CsvColumns.KEY).orElse(0);
    if (named > 0 && !foldedColumns.contains(CsvColumns.VALUE)) {
      throw invalid(
          "the key may be the first column, '%s', or '%s': choose with --key-column"
              .formatted(columns.get(0), columns.get(named)));
    }
    Optional<String> data = columns.stream().filter(DATA.asMatchPredicate()).findFirst();
    if (data.isPresent() && !foldedColumns.contains(CsvColumns.KEY)) {
      throw invalid(
          "'%s' looks like data, which would be lost: add a first row with the names of the columns, or confirm these names with --key-column '%s'"
              .formatted(data.get(), columns.get(named)));
    }
    return named;
  }

  /** Returns the column "value", unless the file has columns of its own that would be lost. */
  private Optional<Integer> defaultValue() {
    return foldedColumns.get(keyColumn).equals(CsvColumns.KEY)
            && fold(CsvColumns.OF_TABLE).containsAll(foldedColumns)
        ? find(CsvColumns.VALUE)
        : Optional.empty();
  }

  private void requireName(int column) {
    String name = columns.get(column);
    if (name.isBlank()) {
      throw invalid("column " + (column + 1) + " has no name; " + HEADER_RULE);
    } else if (columns.lastIndexOf(name) != column) {
      throw invalid("two columns are called '" + name + "': rename one of them");
    }
  }

  @Override
  Optional<String> guessedKey() {
    return isKeyNamed ? Optional.empty() : Optional.of(columns.get(keyColumn));
  }

  @Override
  Optional<Item> read() throws IOException {
    List<String> row = cells.next();
    while (!row.isEmpty() && isEmptyRow(row)) {
      row = cells.next();
    }
    if (row.isEmpty()) {
      return Optional.empty();
    }
    requireData(row);
    String value = valueColumn.isPresent() ? text(row, valueColumn.get()) : object(row);
    Item item =
        item(
            text(row, keyColumn).getBytes(StandardCharsets.UTF_8),
            value.getBytes(StandardCharsets.UTF_8),
            metadata(row).withTime(timeOf(row)));
    return Optional.of(item.with(ttlOf(row)));
  }

  private TimeToLive ttlOf(List<String> row) {
    return deadlineColumn
        .map(column -> deadlineIn(columns.get(column), row.get(column)))
        .orElse(TimeToLive.Rule.DEFAULT);
  }

  /** Whether a row has only separators and spaces. In a complete row, spaces can be a key. */
  private boolean isEmptyRow(List<String> row) {
    return CsvCells.usedWidth(row) == 0
        && (row.size() < columns.size() || row.get(keyColumn).isEmpty());
  }

  /** Fails unless a row has a key, and its cells belong to the columns. */
  private void requireData(List<String> row) {
    boolean isWide = CsvCells.usedWidth(row) > maxWidth;
    if (row.size() < columns.size() || isWide) {
      throw invalid(
          "it has %d fields, and there are %d columns%s"
              .formatted(row.size(), columns.size(), isWide ? "; " + HEADER_RULE : ""));
    } else if (row.get(keyColumn).isEmpty()) {
      throw invalid("its key, in the column " + columns.get(keyColumn) + ", is empty");
    } else if (row.size() == 1 && cells.delimiter() != '\t') {
      cells.requireNoOtherDelimiter(row.get(0));
    } else if (columns.size() > 1 && row.subList(0, columns.size()).equals(columns)) {
      throw invalid("it repeats the names of the columns, as in joined files; remove it");
    } else if (valueColumn.isEmpty() && isKeyAndValue(row)) {
      throw invalid("it has the names of columns; remove the rows above it");
    }
  }

  private static boolean isKeyAndValue(List<String> row) {
    return row.size() == 2
        && row.get(0).equalsIgnoreCase(CsvColumns.KEY)
        && row.get(1).equalsIgnoreCase(CsvColumns.VALUE);
  }

  private String text(List<String> row, int column) {
    return isExport ? CsvColumns.unescape(row.get(column)) : row.get(column);
  }

  private Optional<Long> timeOf(List<String> row) {
    return timeColumn
        .or(() -> exportedTimeColumn.filter(column -> !row.get(column).isEmpty()))
        .map(column -> timeIn(columns.get(column), text(row, column)));
  }

  private Metadata metadata(List<String> row) {
    try {
      return metadataColumn
          .map(row::get)
          .filter(json -> !json.isEmpty())
          .map(MetadataCodec::fromJson)
          .orElse(Metadata.NONE);
    } catch (IllegalArgumentException e) {
      throw invalid(e.getMessage());
    }
  }

  private String object(List<String> row) {
    Map<String, String> object = new LinkedHashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      object.put(columns.get(i), text(row, i));
    }
    return Json.text(object);
  }
}
