package dev.ringo.http.s3.api;

import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.xml.MalformedXmlException;
import dev.ringo.http.s3.xml.XmlElement;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.retention.LifecycleRule;
import dev.ringo.retention.LifecycleRule.Current;
import dev.ringo.retention.LifecycleRule.Filter;
import dev.ringo.retention.LifecycleRule.Noncurrent;
import dev.ringo.retention.LifecycleRule.Syntax;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * Parses and writes S3's {@code LifecycleConfiguration}. An unknown element is refused, as it may
 * narrow a rule.
 */
final class LifecycleDocument {

  private static final String ROOT = "LifecycleConfiguration";
  private static final String NONCURRENT = "NoncurrentVersionExpiration";
  private static final String ABORT = "AbortIncompleteMultipartUpload";
  private static final String MARKERS = "ExpiredObjectDeleteMarker";
  private static final String LARGER = "ObjectSizeGreaterThan";
  private static final String SMALLER = "ObjectSizeLessThan";
  private static final int MAX_ID_LENGTH = 255;
  private static final int MAX_COUNT = 1_000_000;

  private LifecycleDocument() {}

  static List<LifecycleRule> parse(byte[] body) {
    List<LifecycleRule> rules =
        XmlElement.parse(body, ROOT).allow("Rule").children("Rule").stream()
            .map(LifecycleDocument::ruleIn)
            .toList();
    if (rules.isEmpty()) {
      throw new MalformedXmlException(ROOT + " must contain Rule.");
    } else if (rules.stream()
            .map(LifecycleRule::id)
            .filter(id -> id.length() <= MAX_ID_LENGTH)
            .distinct()
            .count()
        < rules.size()) {
      throw Arguments.invalid(
          "Each rule needs its own ID, of at most " + MAX_ID_LENGTH + " characters.");
    }
    return rules;
  }

  private static LifecycleRule ruleIn(XmlElement xml) {
    if (!xml.children("Transition").isEmpty()
        || !xml.children("NoncurrentVersionTransition").isEmpty()) {
      throw Arguments.invalid("There is only one storage class. Remove the transitions.");
    }
    String status =
        xml.allow("ID", "Status", "Prefix", "Filter", "Expiration", NONCURRENT, ABORT)
            .requiredText("Status");
    if (!status.equals("Enabled") && !status.equals("Disabled")) {
      throw new MalformedXmlException("Status must be Enabled or Disabled.");
    }
    List<XmlElement> levels = levelsIn(xml);
    LifecycleRule rule =
        new LifecycleRule(
            xml.text("ID")
                .filter(id -> !id.isEmpty())
                .orElseGet(() -> UUID.randomUUID().toString()),
            status.equals("Enabled"),
            filterIn(levels),
            syntaxOf(xml, levels),
            xml.child("Expiration").map(LifecycleDocument::currentIn).orElse(Current.NEVER),
            xml.child(NONCURRENT).map(LifecycleDocument::noncurrentIn).orElse(Noncurrent.NEVER),
            xml.child(ABORT)
                .map(it -> count(it.allow("DaysAfterInitiation"), "DaysAfterInitiation"))
                .orElse(0));
    if (rule.current().equals(Current.NEVER)
        && rule.noncurrent().equals(Noncurrent.NEVER)
        && rule.uploadDays() == 0) {
      throw S3Error.INVALID_REQUEST.exception("A rule needs at least one action.");
    } else if (conditionsBesidesPrefix(rule.filter()) > 0
        && (rule.uploadDays() > 0 || rule.current().removesMarkers())) {
      throw S3Error.INVALID_REQUEST.exception(
          "Uploads and delete markers can be selected only by prefix.");
    }
    return rule;
  }

  /** Returns a rule, and its {@code Filter} and {@code And} if it has them. */
  private static List<XmlElement> levelsIn(XmlElement rule) {
    Optional<XmlElement> filter =
        rule.child("Filter").map(it -> it.allow("And", "Prefix", "Tag", LARGER, SMALLER));
    Optional<XmlElement> and =
        filter.flatMap(it -> it.child("And")).map(it -> it.allow("Prefix", "Tag", LARGER, SMALLER));
    return Stream.of(Optional.of(rule), filter, and).flatMap(Optional::stream).toList();
  }

  private static Syntax syntaxOf(XmlElement rule, List<XmlElement> levels) {
    List<String> tags =
        levels.stream()
            .flatMap(it -> it.children("Tag").stream())
            .map(tag -> tag.requiredText("Key"))
            .toList();
    // Outside And, SDKs would read only one of the tags back, and so widen the rule.
    return new Syntax.Exact(
        tags.size() > 1 ? 2 : levels.size() - 1,
        levels.size() == 1 || levels.stream().anyMatch(it -> it.child("Prefix").isPresent()),
        tags,
        rule.child("Expiration").flatMap(it -> it.child(MARKERS)).isPresent());
  }

  /** All conditions apply, inside {@code And} or not. */
  private static Filter filterIn(List<XmlElement> levels) {
    List<String> prefixes = levels.stream().map(it -> it.text("Prefix").orElse("")).toList();
    String prefix = Collections.max(prefixes, Comparator.comparingInt(String::length));
    Arguments.checkKey(prefix);
    if (!prefixes.stream().allMatch(prefix::startsWith)) {
      throw new MalformedXmlException("A rule can have only one Prefix.");
    }
    return new Filter(
        prefix,
        TreePMap.from(
            Tags.inElements(
                levels.stream().flatMap(it -> it.children("Tag").stream()).toList(),
                Tags.MAX_PER_OBJECT)),
        levels.stream().flatMap(it -> it.number(LARGER).stream()).max(Long::compare),
        levels.stream().flatMap(it -> it.number(SMALLER).stream()).min(Long::compare));
  }

  private static long conditionsBesidesPrefix(Filter filter) {
    return filter.tags().size()
        + filter.largerThan().stream().count()
        + filter.smallerThan().stream().count();
  }

  private static Current currentIn(XmlElement xml) {
    xml.allow("Days", "Date", MARKERS);
    Current current =
        new Current(
            count(xml, "Days"),
            xml.text("Date").map(LifecycleDocument::midnight),
            Arguments.flag(MARKERS, xml.text(MARKERS)));
    if (current.days() > 0 && current.date().isPresent()) {
      throw new MalformedXmlException("Expiration must not contain both Days and Date.");
    }
    return current;
  }

  private static Noncurrent noncurrentIn(XmlElement xml) {
    xml.allow("NoncurrentDays", "NewerNoncurrentVersions");
    return new Noncurrent(count(xml, "NoncurrentDays"), count(xml, "NewerNoncurrentVersions"));
  }

  private static Instant midnight(String text) {
    try {
      return LocalDate.parse(
              text.strip()
                  .replaceFirst(
                      "^(\\d{4}-\\d\\d-\\d\\d)T00:00:00(\\.0+)?(Z|\\+00:00)$|^[-+].*", "$1"))
          .atStartOfDay(ZoneOffset.UTC)
          .toInstant();
    } catch (DateTimeParseException e) {
      throw Arguments.invalid("Date must be a midnight in UTC, such as 2030-01-01T00:00:00Z.");
    }
  }

  /** Returns 0 for an absent element. */
  private static int count(XmlElement parent, String name) {
    Optional<Long> count = parent.number(name);
    if (count.filter(it -> it < 1 || it > MAX_COUNT).isPresent()) {
      throw Arguments.invalid(name + " must be 1 to " + MAX_COUNT + ".");
    }
    return count.orElse(0L).intValue();
  }

  static XmlWriter write(List<LifecycleRule> rules) {
    XmlWriter xml = XmlWriter.document(ROOT);
    for (LifecycleRule rule : rules) {
      xml.start("Rule")
          .add("ID", rule.id())
          .add("Status", rule.isEnabled() ? "Enabled" : "Disabled");
      Syntax.Exact syntax = exactSyntax(rule);
      writeFilter(rule.filter(), syntax, xml);
      Current current = rule.current();
      if (!current.equals(Current.NEVER) || syntax.hasMarkerFlag()) {
        xml.start("Expiration")
            .add("Days", ifSet(current.days()))
            .add("Date", current.date())
            .add(
                MARKERS,
                Optional.of(current.removesMarkers()).filter(any -> syntax.hasMarkerFlag()))
            .end();
      }
      if (!rule.noncurrent().equals(Noncurrent.NEVER)) {
        xml.start(NONCURRENT)
            .add("NoncurrentDays", ifSet(rule.noncurrent().days()))
            .add("NewerNoncurrentVersions", ifSet(rule.noncurrent().kept()))
            .end();
      }
      ifSet(rule.uploadDays())
          .ifPresent(days -> xml.start(ABORT).add("DaysAfterInitiation", days).end());
      xml.end();
    }
    return xml;
  }

  private static Syntax.Exact exactSyntax(LifecycleRule rule) {
    if (rule.syntax() instanceof Syntax.Exact exact) {
      return exact;
    }
    long others = conditionsBesidesPrefix(rule.filter());
    boolean hasPrefix = !rule.filter().prefix().isEmpty() || others == 0;
    int depth = others + (hasPrefix ? 1 : 0) > 1 ? 2 : 1;
    return new Syntax.Exact(
        rule.syntax() instanceof Syntax.BarePrefix ? 0 : depth,
        hasPrefix,
        List.copyOf(rule.filter().tags().keySet()),
        rule.current().removesMarkers());
  }

  private static void writeFilter(Filter filter, Syntax.Exact syntax, XmlWriter xml) {
    Optional<String> prefix = Optional.of(filter.prefix()).filter(any -> syntax.hasPrefix());
    List<String> levels = List.of("Filter", "And").subList(0, syntax.depth());
    levels.forEach(xml::start);
    xml.add("Prefix", prefix).add(LARGER, filter.largerThan()).add(SMALLER, filter.smallerThan());
    for (String key : syntax.tagOrder()) {
      xml.start("Tag").add("Key", key).add("Value", filter.tags().get(key)).end();
    }
    levels.forEach(any -> xml.end());
  }

  private static Optional<Integer> ifSet(int count) {
    return Optional.of(count).filter(it -> it > 0);
  }
}
