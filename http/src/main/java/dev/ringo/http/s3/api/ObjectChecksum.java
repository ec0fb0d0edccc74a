package dev.ringo.http.s3.api;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.Attributes;
import java.util.List;
import java.util.Optional;

/** The checksum that is stored with an object. A composite one ends with its number of parts. */
final class ObjectChecksum {

  /** The attribute, such as {@code CRC32:AAAAAA==} or {@code CRC32:AAAAAA==-3}. */
  private static final String NAME = "checksum";

  private ObjectChecksum() {}

  static Attributes addTo(Attributes attributes, Optional<Checksum> checksum) {
    return checksum
        .map(sum -> attributes.with(NAME, sum.algorithm() + ":" + sum.value()))
        .orElse(attributes);
  }

  static Optional<Checksum> of(Attributes attributes) {
    return attributes.get(NAME).map(ObjectChecksum::parse);
  }

  static Checksum parse(String text) {
    String[] fields = text.split(":", 2);
    return new Checksum(ChecksumAlgorithm.named(fields[0]), fields[1]);
  }

  static String typeOf(Checksum checksum) {
    return checksum.value().contains("-") ? "COMPOSITE" : "FULL_OBJECT";
  }

  static List<HttpHeader> headers(Optional<Checksum> checksum) {
    return checksum
        .map(sum -> List.of(sum.header(), RawHeader.create("x-amz-checksum-type", typeOf(sum))))
        .orElse(List.of());
  }

  static XmlWriter write(XmlWriter xml, Checksum checksum) {
    return xml.add("Checksum" + checksum.algorithm(), checksum.value())
        .add("ChecksumType", typeOf(checksum));
  }

  static XmlWriter writeOfPart(XmlWriter xml, Optional<Checksum> checksum) {
    return checksum.map(sum -> xml.add("Checksum" + sum.algorithm(), sum.value())).orElse(xml);
  }
}
