package dev.ringo.http.s3.api;

import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.UploadedPart;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * A request for a page of parts.
 *
 * @param marker the part number after which it begins
 */
record PartPage(int marker, int max) {

  private static final int MAX_PARTS = 1000;

  /** Parses the options, which are parameters in one operation and headers in another. */
  static PartPage of(Function<String, Optional<String>> options) {
    return new PartPage(
        Arguments.count(
            "part-number-marker",
            options.apply("part-number-marker").filter(text -> !text.isEmpty()).orElse("0"),
            UploadedPart.MAX_NUMBER),
        options
            .apply("max-parts")
            .map(text -> Arguments.count("max-parts", text, MAX_PARTS))
            .orElse(MAX_PARTS));
  }

  /** Returns this page of all parts, and writes the elements that describe it. */
  <T> List<T> select(List<T> parts, ToIntFunction<T> number, XmlWriter xml) {
    List<T> rest = parts.stream().filter(part -> number.applyAsInt(part) > marker).toList();
    List<T> page = rest.stream().limit(max).toList();
    xml.add("PartNumberMarker", marker)
        .add("NextPartNumberMarker", page.stream().mapToInt(number).max().orElse(marker))
        .add("MaxParts", max)
        .add("IsTruncated", max > 0 && rest.size() > max);
    return page;
  }
}
