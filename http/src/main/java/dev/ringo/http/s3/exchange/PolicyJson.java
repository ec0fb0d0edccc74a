package dev.ringo.http.s3.exchange;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Reads the elements of a policy, as in the "IAM JSON policy element reference". Methods throw an
 * {@link S3Exception} for what is not supported.
 *
 * @param advice ends each message
 */
public record PolicyJson(S3Error error, String advice) {

  private static final Pattern PATTERN = Pattern.compile("[^*?\\p{Cs}]*+\\*?");

  public JsonNode parse(byte[] policy) {
    return only(StrictJson.parse(policy, error), "Version", "Id", "Statement");
  }

  /** Returns a text that has no variable, and no wildcard except a star at its end. */
  public String pattern(String text) {
    require(
        PATTERN.matcher(text).matches() && !text.contains("${"),
        "The only wildcard is a * at the end.");
    return text;
  }

  /** Returns an object that has no fields but these. */
  public JsonNode only(JsonNode object, String... names) {
    require(object.isObject(), "Expected an object with some of " + List.of(names) + ".");
    object
        .fieldNames()
        .forEachRemaining(
            name -> require(List.of(names).contains(name), name + " is not supported."));
    return object;
  }

  public Stream<JsonNode> oneOrMany(JsonNode node) {
    return node.isArray() ? StreamSupport.stream(node.spliterator(), false) : Stream.of(node);
  }

  public List<String> texts(JsonNode node) {
    List<JsonNode> all = oneOrMany(node).toList();
    require(
        !all.isEmpty() && all.stream().allMatch(JsonNode::isTextual),
        "Principal, Action, Resource and a condition each need one or more strings.");
    return all.stream().map(JsonNode::asText).toList();
  }

  public void require(boolean isSupported, String otherwise) {
    if (!isSupported) {
      throw refusal(otherwise);
    }
  }

  public S3Exception refusal(String reason) {
    return error.exception(reason + " " + advice);
  }
}
