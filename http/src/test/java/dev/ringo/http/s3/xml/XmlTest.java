package dev.ringo.http.s3.xml;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class XmlTest {

  private static String keyOf(byte[] body) {
    return XmlElement.parse(body, "Object").allow("Key").requiredText("Key");
  }

  private static void assertRefused(String body, String reason) {
    assertThatThrownBy(() -> keyOf(body.getBytes(UTF_8)))
        .isInstanceOf(MalformedXmlException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void entitiesAreNeitherFetchedNorExpanded(@TempDir Path directory) throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), "secret");
    String body = "<!DOCTYPE Object [<!ENTITY e %s>]><Object><Key>&e;</Key></Object>";
    assertRefused(body.formatted("SYSTEM '" + secret.toUri() + "'"), "DOCTYPE");
    assertRefused(body.formatted("'text'"), "DOCTYPE");
  }

  @Test
  void aBodyOfAnotherShapeIsRefused() {
    assertRefused("", "not valid XML");
    assertRefused("<Other/>", "must contain Object");
    assertRefused("<Object/>", "must contain Key");
    assertRefused("<Object><Key/><Key/></Object>", "twice");
    assertRefused("<Object><Key/><Size/></Object>", "must not contain Size");
    assertRefused("<Object><Key>a<b/></Key></Object>", "only text");
    assertRefused("<Object>a<Key/></Object>", "must not contain text");
    assertRefused("<Object><Key/></Object><Object/>", "not valid XML");
  }

  @Test
  void theTreeIsBounded() {
    assertRefused("<Object>".repeat(10_000), "nested too deeply");
    assertRefused("<Object>" + "<Key/>".repeat(100_000), "too many elements");
  }

  @Test
  void textSurvivesARoundTrip() {
    for (String key :
        List.of("", " a ", "a\r\nb\t", "<&>]]>\"'", "é😀\u0085", "&".repeat(200_000))) {
      assertThat(keyOf(XmlWriter.document("Object").add("Key", key).toBytes())).isEqualTo(key);
    }
  }

  @Test
  void timestampsHaveMilliseconds() {
    assertThat(keyOf(XmlWriter.document("Object").add("Key", Instant.EPOCH).toBytes()))
        .isEqualTo("1970-01-01T00:00:00.000Z");
  }

  @Test
  void aMutatedBodyIsParsedOrRefusedAsMalformed() {
    byte[] valid =
        """
        <?xml version="1.0" encoding="UTF-8"?><s:Object xmlns:s="urn:s"><!-- a comment -->
        <?target data?><Key a="b">some text &amp;&#x41;<![CDATA[<é>]]></Key></s:Object>
        """
            .getBytes(UTF_8);
    Random random = new Random(58);
    int runs = 3000;
    int refused = 0;
    for (int run = 0; run < runs; run++) {
      byte[] body = valid.clone();
      int length = random.nextInt(12);
      int bound = body.length - length;
      System.arraycopy(valid, random.nextInt(bound), body, random.nextInt(bound), length);
      if (random.nextBoolean()) {
        body[random.nextInt(body.length)] = (byte) random.nextInt();
      }
      try {
        assertThat(keyOf(body)).hasSizeLessThan(body.length);
      } catch (MalformedXmlException e) {
        refused++;
      }
    }
    assertThat(refused).isBetween(runs / 2, runs - 100);
  }
}
