package dev.ringo.format.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.jr.ob.JSON;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The JSON form of {@link Metadata}, on disk and over HTTP. Invalid text causes an {@link
 * IllegalArgumentException}.
 */
public final class MetadataCodec {

  private static final JsonFactory JSON = new JsonFactory();
  private static final String EXPECTED =
      "metadata must be a JSON object with at most the strings type, encoding and disposition,"
          + " and an object of strings, user";

  private MetadataCodec() {}

  /** Returns canonical JSON, like {@code {"type":"image/png","user":{"author":"Ada"}}}. */
  public static String toJson(Metadata metadata) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      write(metadata.toMap(), out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  public static Metadata fromJson(String json) {
    return read(json, true);
  }

  /** Reads the object at a parser's current token. */
  public static Metadata fromJson(JsonParser parser) throws IOException {
    return read(parser, true);
  }

  /** Returns the JSON in base64, for the header {@code Ringo-Metadata}. */
  public static String toBase64(Metadata metadata) {
    return Base64.getEncoder().encodeToString(toJson(metadata).getBytes(UTF_8));
  }

  public static Metadata fromBase64(String base64) {
    ByteBuffer json = ByteBuffer.wrap(Base64.getDecoder().decode(base64));
    try {
      return fromJson(UTF_8.newDecoder().decode(json).toString());
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("metadata must be JSON in UTF-8", e);
    }
  }

  /** Returns the frame, or no bytes for empty metadata. It precedes a blob's checksums. */
  public static byte[] toFrame(Metadata metadata) {
    return metadata.isEmpty()
        ? new byte[0]
        : Frame.control(
            Frame.METADATA | Frame.BLOCKS | Frame.VALUE_METADATA, toJson(metadata).getBytes(UTF_8));
  }

  /**
   * Decodes a frame, and ignores unknown fields.
   *
   * @throws DamagedEntryException if it is unreadable
   */
  public static Metadata fromFrame(Frame frame) {
    try {
      return read(new String(frame.value(), UTF_8), false);
    } catch (IllegalArgumentException e) {
      throw new DamagedEntryException(0, e.getMessage());
    }
  }

  /** Like {@link #fromFrame}, for the current entry of a scan, which may have no metadata. */
  public static Metadata fromEntry(EntryScan scan) {
    return scan.metadataFrame().map(MetadataCodec::fromFrame).orElse(Metadata.NONE);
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

  private static Metadata read(String json, boolean rejectsUnknown) {
    try (JsonParser in = JSON.createParser(json)) {
      in.nextToken();
      Metadata metadata = read(in, rejectsUnknown);
      require(in.nextToken() == null);
      return metadata;
    } catch (IOException e) {
      throw new IllegalArgumentException(EXPECTED, e);
    }
  }

  private static Metadata read(JsonParser in, boolean rejectsUnknown) throws IOException {
    Map<String, String> content = new HashMap<>();
    Map<String, String> user = new HashMap<>();
    Map<String, String> attributes = new HashMap<>();
    require(in.currentToken() == JsonToken.START_OBJECT);
    while (in.nextValue() != JsonToken.END_OBJECT) {
      switch (in.currentName()) {
        case "type", "encoding", "disposition" -> readString(in, content);
        case "user" -> readStrings(in, user);
        case "object" -> readStrings(in, attributes);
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
        user,
        attributes);
  }

  private static void readStrings(JsonParser in, Map<String, String> fields) throws IOException {
    require(in.currentToken() == JsonToken.START_OBJECT);
    while (in.nextValue() != JsonToken.END_OBJECT) {
      readString(in, fields);
    }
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
