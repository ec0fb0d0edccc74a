package dev.ringo.http.s3.exchange;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;

/** Parses JSON that grants access, and so must have only one meaning. */
public final class StrictJson {

  private static final ObjectMapper MAPPER =
      new ObjectMapper()
          .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private StrictJson() {}

  /** Returns a document's root, or throws an error. */
  public static JsonNode parse(byte[] json, S3Error malformed) {
    try {
      return MAPPER.readTree(json);
    } catch (IOException e) {
      throw malformed.exception("The policy is not valid JSON, or repeats a field.");
    }
  }
}
