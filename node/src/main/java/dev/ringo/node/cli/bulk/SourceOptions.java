package dev.ringo.node.cli.bulk;

import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.imports.files.CsvSource;
import dev.ringo.node.imports.files.ImportSource;
import dev.ringo.node.imports.files.LinesSource;
import dev.ringo.node.imports.files.ParquetSource;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options for the format of an import's source. */
final class SourceOptions {

  enum Format {
    JSONL,
    CSV
  }

  @Option(
      names = "--format",
      paramLabel = "jsonl|csv",
      description =
          "The file format; by default inferred from the extension: .csv, .tsv, or .jsonl,"
              + " .ndjson, .json. An exported .parquet file is read too.")
  private Optional<Format> format = Optional.empty();

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "The encoding of a file without a byte order mark, by default UTF-8; Excel often uses"
              + " windows-1252.")
  private Optional<String> encoding = Optional.empty();

  @Option(
      names = "--key-column",
      paramLabel = "NAME",
      description =
          "The column or JSON field of the keys; by default 'key', or else a CSV file's first column."
              + " Required if a later CSV column is 'key' and none is 'value'.")
  private Optional<String> keyColumn = Optional.empty();

  @Option(
      names = "--value-column",
      paramLabel = "NAME",
      description =
          "The column or JSON field of the values; by default 'value' if 'key' is the only other column, else the"
              + " whole row as a JSON object.")
  private Optional<String> valueColumn = Optional.empty();

  @Option(names = "--base64", description = "The values of a JSON file are in base64.")
  private boolean isBase64;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description =
          "The separator of the columns, such as ';' or tab; by default detected from the"
              + " first line.")
  private Optional<String> delimiter = Optional.empty();

  @Option(
      names = "--quoted",
      arity = "1",
      paramLabel = "true|false",
      description =
          "Whether quotes enclose cells, or are part of the text; by default true, unless a TSV"
              + " file can only be read without.")
  private Optional<Boolean> isQuoted = Optional.empty();

  @Option(
      names = "--time-field",
      paramLabel = "NAME",
      description =
          "The field of a JSON line, or the CSV column, with the time of the event: ISO 8601 with an offset, or seconds since 1970.")
  private Optional<String> timeField = Optional.empty();

  boolean hasTimeField() {
    return timeField.isPresent();
  }

  /** Opens a file, or standard input if no path is given. */
  ImportSource open(Optional<Path> path) throws IOException {
    if (format.isEmpty() && path.filter(file -> nameOf(file).endsWith(".parquet")).isPresent()) {
      if (isBase64
          || Stream.of(encoding, keyColumn, valueColumn, delimiter, timeField)
              .anyMatch(Optional::isPresent)) {
        throw CommandFailure.usage("the options for columns, times and text are not for Parquet");
      }
      return new ParquetSource(path.get());
    }
    Format sourceFormat =
        format.orElseGet(() -> path.map(SourceOptions::formatOf).orElse(Format.JSONL));
    if (isBase64
        && (sourceFormat == Format.CSV || (keyColumn.isPresent() && valueColumn.isEmpty()))) {
      throw CommandFailure.usage("--base64 is for a JSON field: 'value', or the --value-column");
    }
    boolean isTsv = path.filter(file -> nameOf(file).endsWith(".tsv")).isPresent();
    CsvSource.Options csv =
        new CsvSource.Options(
            isTsv,
            delimiter.map(SourceOptions::delimiter),
            isQuoted,
            keyColumn,
            valueColumn,
            timeField);
    Optional<Charset> named = encoding.map(SourceOptions::charset);
    return sourceFormat == Format.CSV
        ? new CsvSource(path, named, csv)
        : new LinesSource(
            path, named, new LinesSource.Columns(keyColumn, valueColumn, timeField, isBase64));
  }

  private static Format formatOf(Path path) {
    String name = nameOf(path);
    if (name.matches(".*\\.(csv|tsv)")) {
      return Format.CSV;
    }
    if (name.matches(".*\\.(jsonl|ndjson|json)")) {
      return Format.JSONL;
    }
    throw CommandFailure.usage(
        path.getFileName()
            + ": unknown format; specify --format jsonl or --format csv, or save a spreadsheet as CSV");
  }

  private static String nameOf(Path path) {
    return path.getFileName().toString().toLowerCase(Locale.ROOT);
  }

  private static Charset charset(String name) {
    try {
      return Charset.forName(name);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(
          "--encoding " + name + ": unknown encoding; examples are UTF-8 and windows-1252");
    }
  }

  private static char delimiter(String name) {
    if (name.equals("tab")) {
      return '\t';
    }
    if (name.length() != 1 || name.charAt(0) > '~' || "\"\r\n".contains(name)) {
      throw CommandFailure.usage("--delimiter " + name + ": must be one ASCII character or tab");
    }
    return name.charAt(0);
  }
}
