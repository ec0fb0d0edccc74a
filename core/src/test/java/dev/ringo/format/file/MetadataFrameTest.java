package dev.ringo.format.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.objects.Attributes;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MetadataFrameTest {

  private static final Metadata METADATA =
      Metadata.NONE.withUser("b", "ü😀").withUser("a", "").withType("image/png");

  @Test
  void theFormatIsStable() {
    String json = "{\"type\":\"image/png\",\"user\":{\"a\":\"\",\"b\":\"ü😀\"}}";
    int flags = 2 | 16 | 1024 | 131072;
    byte[] frame = Frame.encode(new EntryId(0), flags, new byte[0], json.getBytes(UTF_8));
    assertThat(MetadataCodec.toFrame(METADATA)).isEqualTo(frame);
    assertThat(MetadataCodec.fromFrame(Frame.at(frame, 0))).isEqualTo(METADATA);
    assertThat(MetadataCodec.toFrame(Metadata.NONE)).isEmpty();
  }

  @Test
  void aReaderDoesNotResumeAtAValueWhoseMetadataIsLost() {
    ByteArrayOutputStream two = new ByteArrayOutputStream();
    for (int i = 0; i < 2; i++) {
      two.writeBytes(MetadataCodec.toFrame(METADATA));
      two.writeBytes(Frame.encode(new EntryId(1), 0, new byte[1], "{}".getBytes(UTF_8)));
    }
    for (int zeros = 1; zeros <= two.size() / 2; zeros++) {
      byte[] bytes = two.toByteArray();
      Arrays.fill(bytes, 0, zeros, (byte) 0);
      assertThat(IntactSuffix.after(bytes, 0, 2).withCompleteMetadata(bytes, 0))
          .isEqualTo(new IntactSuffix(two.size() / 2, 1));
    }
  }

  @Test
  void attributesAreWrittenInOrderButNotCopied() {
    Attributes attributes =
        new Attributes(Map.of("etag", "1", "kind", "VALUE", "null", "1", "size", "2", "tags", "1"));
    Metadata metadata = attributes.withEtag("1").applyTo(Metadata.NONE);
    assertThat(Attributes.of(metadata).values()).isSameAs(attributes.values());
    assertThat(MetadataCodec.toJson(metadata))
        .containsSubsequence("etag", "kind", "null", "size", "tags");
  }
}
