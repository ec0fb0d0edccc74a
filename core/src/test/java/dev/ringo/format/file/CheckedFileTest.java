package dev.ringo.format.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckedFileTest {

  private static final String TEXT = "{\"first\":{\"version\":12,\"value\":12}}";

  @TempDir private Path directory;

  @Test
  void noChangedBitChangesTheText() throws IOException {
    Path file = directory.resolve("rules");
    CheckedFile.replace(file, TEXT + "\n");
    assertThat(CheckedFile.read(file)).isEqualTo(TEXT);
    assertThat(Files.readString(file).strip()).isEqualTo(TEXT);
    byte[] bytes = Files.readAllBytes(file);
    for (int bit = 0; bit < 8 * TEXT.length(); bit++) {
      bytes[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(file, bytes);
      assertThatThrownBy(() -> CheckedFile.read(file)).hasMessageContaining("rules is damaged");
      bytes[bit / 8] ^= (byte) (1 << bit % 8);
    }
  }

  @Test
  void onlyAnEmptyFileNeedsNoCrc() throws IOException {
    Path file = directory.resolve("rules");
    CheckedFile.replace(file, "");
    assertThat(CheckedFile.read(file)).isEmpty();
    for (String text : new String[] {"{}", TEXT + "\n"}) {
      Files.writeString(file, text);
      assertThatThrownBy(() -> CheckedFile.read(file)).hasMessageContaining("rules is damaged");
    }
  }
}
