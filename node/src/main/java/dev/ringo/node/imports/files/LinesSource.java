package dev.ringo.node.imports.files;

import com.fasterxml.jackson.core.JsonToken;
import dev.ringo.http.gateway.data.JsonItem;
import dev.ringo.http.gateway.data.JsonItem.Field;
import dev.ringo.node.remote.puts.Item;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * JSON objects, as lines or in an array. Each is a {@link JsonItem}, as Ringo prints and exports
 * them, unless the user names the field with the key.
 */
public final class LinesSource extends TextSource {

  /**
   * The fields that the user has named.
   *
   * @param isBase64 whether the user has said that the values are in base64
   */
  public record Columns(
      Optional<String> key, Optional<String> value, Optional<String> time, boolean isBase64) {}

  private static final Pattern ENTRY_ID = Pattern.compile("[0-9A-F]{16}");

  private final Columns columns;
  private final JsonObjects objects;
  private final ListingEnds listing = new ListingEnds();
  private long line = 1;

  /** Opens a file, or standard input if there is none. */
  public LinesSource(Optional<Path> file, Optional<Charset> encoding, Columns columns)
      throws IOException {
    super(file, encoding);
    this.columns = columns;
    this.objects = new JsonObjects(reader());
  }

  @Override
  Optional<Item> read() throws IOException {
    try {
      for (Optional<String> object = nextObject(); object.isPresent(); object = nextObject()) {
        if (columns.key().isPresent()) {
          return Optional.of(ofPlainObject(object.get(), columns.key().get()));
        }
        Map<String, Field> fields = JsonItem.fields(object.get(), name -> true);
        if (!listing.isMarker(fields)) {
          return Optional.of(ofItem(fields));
        }
      }
      listing.requireEnd();
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      throw invalid(e.getMessage());
    }
  }

  private Optional<String> nextObject() throws IOException {
    try {
      return objects.next();
    } finally {
      countLines(objects.line() - line);
      line = objects.line();
      beginItem();
    }
  }

  /** Converts an object whose fields mean nothing to Ringo. */
  private Item ofPlainObject(String object, String keyName) {
    Map<String, Field> fields = JsonItem.fields(object, name -> true);
    Field key = named("--key-column", keyName, fields);
    if (key.token().isStructStart()) {
      throw invalid("its key, in '" + keyName + "', must be a string or a number");
    }
    Map<String, Field> item = new HashMap<>(Map.of("key", string(key.text())));
    putValue(
        columns.value().map(name -> named("--value-column", name, fields).text()).orElse(object),
        item);
    return item(JsonItem.of(item, "time"), namedTime(fields));
  }

  /** Converts an object with Ringo's fields. Refuses it rather than guess or drop anything. */
  private Item ofItem(Map<String, Field> fields) {
    boolean hasValue = fields.containsKey("value") || fields.containsKey("text");
    if (!hasValue && (fields.containsKey("deleted") || fields.containsKey("reset"))) {
      throw invalid(
          "it is a %s from 'ringo table watch', and an import deletes nothing: import the output of 'ringo table cat'"
              .formatted(fields.containsKey("deleted") ? "deletion" : "reset"));
    } else if (!fields.containsKey("key") && !fields.containsKey("path")) {
      throw invalid("it has no 'key' or 'path': name the field with the key with --key-column");
    }
    Map<String, Field> converted = new HashMap<>(fields);
    converted.computeIfPresent(
        "key", (name, it) -> it.token().isNumeric() ? string(it.text()) : it);
    if (columns.value().isPresent()) {
      putValue(named("--value-column", columns.value().get(), fields).text(), converted);
    } else if (fields.containsKey("value") && !fields.containsKey("text") && !isBase64(fields)) {
      throw invalid(
          "'value' may be base64 or text: add --base64 to decode it, or --value-column value to"
              + " store it as it is");
    } else if (!hasValue) {
      throw invalid(
          "it has no 'text' or 'value': name the field with --value-column, or store the whole"
              + " object with --key-column key");
    }
    JsonItem item = JsonItem.of(converted, "time");
    if (converted.containsKey("key")
        && !converted.get("key").text().equals(new String(item.key(), StandardCharsets.UTF_8))) {
      throw invalid("'key' and 'path' are different keys: remove one of them");
    } else if (columns.value().isEmpty()) {
      requireNothingDropped(fields, item);
    }
    // A value whose put gave it a time keeps that without an option.
    boolean keepsTime =
        isEntry(fields)
            && fields.containsKey("arrival")
            && columns.time().orElse("time").equals("time");
    Item read =
        item(item, keepsTime ? item.time().map(text -> time("time", text)) : namedTime(fields));
    return isRow(fields) && columns.value().isEmpty()
        ? read.with(deadlineIn("deadline", fields.getOrDefault("deadline", string("")).text()))
        : read;
  }

  private Item item(JsonItem item, Optional<Long> time) {
    if (item.key().length == 0) {
      throw invalid("its key is empty");
    }
    return item(item.key(), item.value(), item.metadata().withTime(time.or(item.metadata()::time)));
  }

  /**
   * Whether an option or another field shows that {@code value} is base64. Its characters cannot,
   * because "Anna" and "abc=" are both text and base64.
   */
  private boolean isBase64(Map<String, Field> fields) {
    String value = fields.get("value").text();
    return columns.isBase64()
        || value.isEmpty()
        || fields.containsKey("path")
        || hasSize(fields, value.replace("=", "").length() * 3L / 4);
  }

  private static boolean hasSize(Map<String, Field> fields, long bytes) {
    return new Field(JsonToken.VALUE_NUMBER_INT, Long.toString(bytes)).equals(fields.get("size"));
  }

  /** Whether Ringo wrote the line for an entry of a domain. */
  private static boolean isEntry(Map<String, Field> fields) {
    return fields.containsKey("id")
        && (fields.containsKey("path") || ENTRY_ID.matcher(fields.get("id").text()).matches());
  }

  /** Whether Ringo wrote the line for a key of a table. In others, "deadline" is the user's. */
  private static boolean isRow(Map<String, Field> fields) {
    return fields.containsKey("version")
        && fields.get("version").token() == JsonToken.VALUE_NUMBER_INT;
  }

  /** Fails if a field is neither stored nor one with which Ringo describes an entry. */
  private void requireNothingDropped(Map<String, Field> fields, JsonItem item) {
    List<String> dropped =
        fields.keySet().stream()
            .filter(name -> !JsonItem.FIELDS.contains(name))
            .filter(name -> !columns.time().equals(Optional.of(name)))
            .filter(
                name ->
                    switch (name) {
                      case "id", "time", "arrival", "next" -> !isEntry(fields);
                      case "version", "deadline", "listed" -> !isRow(fields);
                      case "size" ->
                          !fields.containsKey("path") && !hasSize(fields, item.value().length);
                      default -> true;
                    })
            .toList();
    if (!dropped.isEmpty()) {
      throw invalid(
          "'%s' would be lost: store the whole object with --key-column key, or only one field with --value-column%s"
              .formatted(
                  String.join("', '", dropped),
                  dropped.contains("time") ? "; --time-field time keeps the time" : ""));
    }
  }

  private void putValue(String value, Map<String, Field> item) {
    item.remove(columns.isBase64() ? "text" : "value");
    item.put(columns.isBase64() ? "value" : "text", string(value));
  }

  private Field named(String option, String name, Map<String, Field> fields) {
    if (!fields.containsKey(name)) {
      throw invalid(
          "%s %s: its fields are %s".formatted(option, name, String.join(", ", fields.keySet())));
    } else if (fields.get(name).token() == JsonToken.VALUE_NULL) {
      throw invalid("'" + name + "' is null");
    }
    return fields.get(name);
  }

  private Optional<Long> namedTime(Map<String, Field> fields) {
    return columns
        .time()
        .map(
            name -> {
              Field time = fields.getOrDefault(name, string(""));
              return timeIn(name, time.token() == JsonToken.VALUE_NULL ? "" : time.text());
            });
  }

  private static Field string(String text) {
    return new Field(JsonToken.VALUE_STRING, text);
  }
}
