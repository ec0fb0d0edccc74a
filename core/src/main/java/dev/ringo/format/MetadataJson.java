package dev.ringo.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The JSON form of {@link Metadata}, on disk and over HTTP. */
final class MetadataJson {

  private static final JsonFactory JSON = new JsonFactory();
  private static final String EXPECTED =
      "metadata must be a JSON object with at most the strings type, encoding and disposition,"
          + " and an object of strings, user";

  private MetadataJson() {}

  static String write(Metadata metadata) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      write(metadata.toMap(), out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  private static void write(Map<?, ?> fields, JsonGenerator out) throws IOException {
    out.writeStartObject();
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      out.writeFieldName((String) field.getKey());
      if (field.getValue() instanceof Map<?, ?> nested) {
        write(nested, out);
      } else {
        out.writeString((String) field.getValue());
      }
    }
    out.writeEndObject();
  }

  static Metadata read(String json, boolean rejectsUnknown) {
    try (JsonParser in = JSON.createParser(json)) {
      in.nextToken();
      Metadata metadata = read(in, rejectsUnknown);
      require(in.nextToken() == null);
      return metadata;
    } catch (IOException e) {
      throw new IllegalArgumentException(EXPECTED, e);
    }
  }

  static Metadata read(JsonParser in, boolean rejectsUnknown) throws IOException {
    Map<String, String> content = new HashMap<>();
    Map<String, String> user = new HashMap<>();
    require(in.currentToken() == JsonToken.START_OBJECT);
    while (in.nextValue() != JsonToken.END_OBJECT) {
      switch (in.currentName()) {
        case "type", "encoding", "disposition" -> readString(in, content);
        case "user" -> {
          require(in.currentToken() == JsonToken.START_OBJECT);
          while (in.nextValue() != JsonToken.END_OBJECT) {
            readString(in, user);
          }
        }
        default -> {
          require(!rejectsUnknown);
          in.skipChildren();
        }
      }
    }
    return new Metadata(
        Optional.ofNullable(content.get("type")),
        Optional.ofNullable(content.get("encoding")),
        Optional.ofNullable(content.get("disposition")),
        user);
  }

  private static void readString(JsonParser in, Map<String, String> fields) throws IOException {
    require(in.currentToken() == JsonToken.VALUE_STRING);
    require(fields.put(in.currentName(), in.getText()) == null);
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new IllegalArgumentException(EXPECTED);
    }
  }
}
