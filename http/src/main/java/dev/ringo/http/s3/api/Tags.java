package dev.ringo.http.s3.api;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlElement;
import dev.ringo.http.s3.xml.XmlWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Parses and writes tag sets, within S3's limits. */
final class Tags {

  static final int MAX_PER_OBJECT = 10;
  static final int MAX_PER_BUCKET = 50;
  static final String HEADER = "x-amz-tagging";

  private static final Pattern KEY = Pattern.compile("[^\\p{Cc}\\x{FFFE}\\x{FFFF}]{1,128}");
  private static final Pattern VALUE = Pattern.compile("[^\\p{Cc}\\x{FFFE}\\x{FFFF}]{0,256}");

  private Tags() {}

  /** Returns the tags of a new object, which are encoded like a query. */
  static Map<String, String> inHeader(S3Request request) {
    Map<String, String> tags = new HashMap<>();
    for (String pair : request.header(HEADER).orElse("").replace('+', ' ').split("&", -1)) {
      if (!pair.isEmpty()) {
        String[] fields = pair.split("=", 2);
        add(
            tags,
            Arguments.decode(HEADER, fields[0]),
            fields.length == 1 ? "" : Arguments.decode(HEADER, fields[1]),
            MAX_PER_OBJECT);
      }
    }
    if (!tags.isEmpty()) {
      request.asOperation("PutObjectTagging", false).require(Permission.APPEND);
    }
    return tags;
  }

  static Map<String, String> inDocument(byte[] body, int max) {
    XmlElement set = XmlElement.parse(body, "Tagging").allow("TagSet").requiredChild("TagSet");
    return inElements(set.allow("Tag").children("Tag"), max);
  }

  static Map<String, String> inElements(List<XmlElement> elements, int max) {
    Map<String, String> tags = new HashMap<>();
    for (XmlElement tag : elements) {
      tag.allow("Key", "Value");
      add(tags, tag.requiredText("Key"), tag.requiredText("Value"), max);
    }
    return tags;
  }

  private static void add(Map<String, String> tags, String key, String value, int max) {
    if (!KEY.matcher(key).matches() || !VALUE.matcher(value).matches()) {
      throw S3Error.INVALID_TAG.exception(
          "A tag has a key of 1 to 128 printable characters, and a value of up to 256.");
    } else if (tags.put(key, value) != null) {
      throw S3Error.INVALID_TAG.exception("The tag '" + key + "' occurs twice.");
    } else if (tags.size() > max) {
      throw S3Error.INVALID_TAG.exception("At most " + max + " tags are allowed.");
    }
  }

  static HttpResponse reply(Map<String, String> tags) {
    XmlWriter xml = XmlWriter.document("Tagging").start("TagSet");
    tags.forEach((key, value) -> xml.start("Tag").add("Key", key).add("Value", value).end());
    return S3Replies.xml(xml);
  }
}
