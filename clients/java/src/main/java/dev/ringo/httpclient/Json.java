package dev.ringo.httpclient;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.IOException;
import java.util.Map;

/** JSON as maps, lists, strings, longs, doubles, booleans and null. */
final class Json {

  /** Values come as Base64, and are as long as the cluster allows. */
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  private static final ObjectMapper MAPPER = new ObjectMapper(FACTORY);

  private static final ObjectReader READER =
      MAPPER.readerFor(Object.class).with(DeserializationFeature.USE_LONG_FOR_INTS);

  private Json() {}

  static String text(Map<String, ?> fields) {
    return MAPPER.valueToTree(fields).toString();
  }

  static Object parseOr(byte[] text, Object other) {
    try {
      return parse(text);
    } catch (IOException notJson) {
      return other;
    }
  }

  static Map<?, ?> object(byte[] text) throws IOException {
    if (parse(text) instanceof Map<?, ?> map) {
      return map;
    }
    throw new IOException("not a JSON object");
  }

  static Object parse(byte[] text) throws IOException {
    return READER.readValue(text);
  }
}
