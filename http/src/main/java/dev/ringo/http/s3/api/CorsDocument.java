package dev.ringo.http.s3.api;

import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.xml.MalformedXmlException;
import dev.ringo.http.s3.xml.XmlElement;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.retention.CorsRule;
import java.util.List;
import java.util.regex.Pattern;

/** Parses and writes S3's {@code CORSConfiguration}. */
final class CorsDocument {

  private static final String ROOT = "CORSConfiguration";
  private static final Pattern ONE_WILDCARD = Pattern.compile("[!-~&&[^*]]*+\\*?+[!-~&&[^*]]*+");

  private CorsDocument() {}

  static List<CorsRule> parse(byte[] body) {
    List<CorsRule> rules =
        XmlElement.parse(body, ROOT).allow("CORSRule").children("CORSRule").stream()
            .map(CorsDocument::ruleIn)
            .toList();
    if (rules.isEmpty()) {
      throw new MalformedXmlException(ROOT + " must contain CORSRule.");
    }
    return rules;
  }

  private static CorsRule ruleIn(XmlElement xml) {
    xml.allow(
        "ID", "AllowedOrigin", "AllowedMethod", "AllowedHeader", "ExposeHeader", "MaxAgeSeconds");
    CorsRule rule =
        new CorsRule(
            xml.text("ID"),
            patterns(xml, "AllowedOrigin"),
            patterns(xml, "AllowedMethod"),
            patterns(xml, "AllowedHeader"),
            patterns(xml, "ExposeHeader"),
            xml.number("MaxAgeSeconds"));
    if (rule.origins().isEmpty() || rule.methods().isEmpty()) {
      throw new MalformedXmlException("CORSRule must contain AllowedOrigin and AllowedMethod.");
    } else if (!CorsRule.ANY.methods().containsAll(rule.methods())) {
      throw S3Error.INVALID_REQUEST.exception(
          "AllowedMethod must be one of " + CorsRule.ANY.methods() + ".");
    }
    return rule;
  }

  private static List<String> patterns(XmlElement rule, String name) {
    List<String> all = rule.children(name).stream().map(it -> it.text().strip()).toList();
    if (!all.stream().allMatch(ONE_WILDCARD.asMatchPredicate())) {
      throw S3Error.INVALID_REQUEST.exception(
          name + " must be ASCII without spaces, with at most one *.");
    }
    return all;
  }

  static XmlWriter write(List<CorsRule> rules) {
    XmlWriter xml = XmlWriter.document(ROOT);
    for (CorsRule rule : rules) {
      xml.start("CORSRule").add("ID", rule.id());
      rule.origins().forEach(it -> xml.add("AllowedOrigin", it));
      rule.methods().forEach(it -> xml.add("AllowedMethod", it));
      rule.headers().forEach(it -> xml.add("AllowedHeader", it));
      rule.exposedHeaders().forEach(it -> xml.add("ExposeHeader", it));
      xml.add("MaxAgeSeconds", rule.maxAgeSeconds()).end();
    }
    return xml;
  }
}
