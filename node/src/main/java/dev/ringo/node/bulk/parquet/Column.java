package dev.ringo.node.bulk.parquet;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A column with a field of the values, which are JSON objects.
 *
 * @param name the field, such as {@code amount}, or {@code user.name} inside another object
 */
public record Column(String name, Type type) {

  enum Type {
    TEXT,
    LONG,
    DOUBLE,
    BOOLEAN;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Parses columns such as {@code user.name,amount:double}. */
  public static List<Column> parse(String columns) {
    List<Column> parsed = Stream.of(columns.split(",", -1)).map(Column::parseOne).toList();
    long names = parsed.stream().map(Column::name).distinct().count();
    if (names < parsed.size() || parsed.stream().anyMatch(Column::isReserved)) {
      throw CommandFailure.usage(
          "--columns " + columns + ": names must be unique, and key, id and time are reserved");
    }
    return parsed;
  }

  private boolean isReserved() {
    return List.of(ParquetFile.KEY, ParquetFile.ID, ParquetFile.TIME).contains(name);
  }

  private static Column parseOne(String column) {
    int colon = column.lastIndexOf(':');
    String name = (colon < 0 ? column : column.substring(0, colon)).strip();
    String type = colon < 0 ? "text" : column.substring(colon + 1).strip();
    return Stream.of(Type.values())
        .filter(known -> known.toString().equals(type) && !name.isEmpty())
        .map(known -> new Column(name, known))
        .findFirst()
        .orElseThrow(
            () ->
                CommandFailure.usage(
                    "--columns %s: a column is NAME or NAME:TYPE, with the type %s"
                        .formatted(
                            column,
                            Arrays.stream(Type.values())
                                .map(Type::toString)
                                .collect(Collectors.joining(", ")))));
  }

  /** Returns the field's value in a parsed JSON object, or null. */
  Object in(Object json) {
    if (json instanceof Map<?, ?> fields && fields.containsKey(name)) {
      return fields.get(name);
    }
    Object found = json;
    for (String field : name.split("\\.", -1)) {
      found = found instanceof Map<?, ?> fields ? fields.get(field) : null;
    }
    return found;
  }

  /** Whether a value fits the type of the column. All values can be written as text. */
  boolean accepts(Object value) {
    return switch (type) {
      case TEXT -> true;
      case LONG -> value instanceof Integer || value instanceof Long;
      case DOUBLE -> value instanceof Number;
      case BOOLEAN -> value instanceof Boolean;
    };
  }

  static String text(Object value) {
    return value instanceof Map || value instanceof List ? Json.text(value) : value.toString();
  }
}
