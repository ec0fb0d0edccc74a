package dev.ringo.testkit.reader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.Digests;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.Erasure;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.reader.DomainReader;
import dev.ringo.reader.Entry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ErasedBackupTest {

  private static final long CREATION = 0xc1;

  @TempDir private Path directory;

  /** An incremental backup uses objects that were written before the erasure. */
  @Test
  void valuesErasedBeforeTheBackupAreNotReturned() throws IOException {
    ByteArrayOutputStream object = new ByteArrayOutputStream();
    for (String key : new String[] {"a", "b", "c"}) {
      for (long second : new long[] {1, 3}) {
        if (second == 1) {
          object.writeBytes(MetadataCodec.toFrame(Metadata.NONE.withType("text/" + key)));
        }
        object.writeBytes(
            Frame.encode(new EntryId(second << 32), 0, bytes(key), bytes(key + second)));
      }
    }
    object.writeBytes(Frame.encode(new EntryId(0), Frame.SKIP, bytes("end"), bytes("end")));
    String name = "0".repeat(64);
    write("objects/" + name, object.toByteArray());
    byte[] list =
        bytes(
            """
            {"format":3,"begin":"2026-12-21T00:00:00Z","incomplete":[],"erased":{"%s":2,"%s-300000000":3}}
            {"domain":"d","path":"d","creation":"c1","chunks":1}
            {"object":"%s","size":1,"entries":6,"next":"0:7"}
            """
                .formatted(
                    Erasure.hash(CREATION, bytes("a")), Erasure.hash(CREATION, bytes("b")), name));
    String digest = HexFormat.of().formatHex(Digests.sha256().digest(list));
    write("backups/2026-12-21T00:00:00Z-" + digest, list);
    assertThat(DomainReader.open("d", directory).entries().map(Entry::valueText))
        .containsExactly("a3", "b1", "c1", "c3");
    assertThat(DomainReader.open("d", directory).entries().map(Entry::metadata))
        .containsExactly(Map.of(), Map.of("type", "text/b"), Map.of("type", "text/c"), Map.of());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private void write(String name, byte[] bytes) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    Files.write(file, bytes);
  }
}
