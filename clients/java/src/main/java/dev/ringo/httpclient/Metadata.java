package dev.ringo.httpclient;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The immutable metadata of a value. The gateway validates it, and refuses a put with the code
 * {@code bad-metadata}.
 *
 * @param type the {@code Content-Type}
 * @param encoding the {@code Content-Encoding}; the client never compresses or decompresses
 * @param disposition the {@code Content-Disposition}
 * @param user up to 64 pairs and 8,192 bytes of UTF-8; names are lower-case HTTP tokens
 */
public record Metadata(
    Optional<String> type,
    Optional<String> encoding,
    Optional<String> disposition,
    Map<String, String> user) {

  public static final Metadata NONE =
      new Metadata(Optional.empty(), Optional.empty(), Optional.empty(), Map.of());

  public Metadata {
    user = Map.copyOf(user);
  }

  public Metadata withType(String value) {
    return new Metadata(Optional.of(value), encoding, disposition, user);
  }

  public Metadata withEncoding(String value) {
    return new Metadata(type, Optional.of(value), disposition, user);
  }

  public Metadata withDisposition(String value) {
    return new Metadata(type, encoding, Optional.of(value), user);
  }

  public Metadata withUser(String name, String value) {
    Map<String, String> more = new HashMap<>(user);
    more.put(name, value);
    return new Metadata(type, encoding, disposition, more);
  }

  public boolean isEmpty() {
    return equals(NONE);
  }

  /** Reads the optional field {@code metadata} of a JSON object. */
  static Metadata in(Map<?, ?> line) {
    if (!(line.get("metadata") instanceof Map<?, ?> fields)) {
      return NONE;
    }
    Map<String, String> user = new HashMap<>();
    if (fields.get("user") instanceof Map<?, ?> pairs) {
      pairs.forEach((name, value) -> user.put((String) name, (String) value));
    }
    return new Metadata(
        Optional.ofNullable((String) fields.get("type")),
        Optional.ofNullable((String) fields.get("encoding")),
        Optional.ofNullable((String) fields.get("disposition")),
        user);
  }

  Map<String, Object> toMap() {
    Map<String, Object> fields = new TreeMap<>();
    type.ifPresent(value -> fields.put("type", value));
    encoding.ifPresent(value -> fields.put("encoding", value));
    disposition.ifPresent(value -> fields.put("disposition", value));
    fields.put("user", new TreeMap<>(user));
    return fields;
  }
}
