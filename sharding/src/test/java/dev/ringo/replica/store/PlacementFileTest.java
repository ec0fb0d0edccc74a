package dev.ringo.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlacementFileTest {

  @Test
  void aNodeKeepsItsDecisionUnlessItIsResized(@TempDir Path directory) throws IOException {
    PlacementFile file = PlacementFile.in(directory);
    assertThat(file.isWeighted(100)).isEmpty();
    file.write(false, 100);
    assertThat(file.isWeighted(105)).contains(false);
    assertThat(file.isWeighted(200)).contains(true);
    file.write(true, 100);
    assertThat(file.isWeighted(100)).contains(true);
    Files.writeString(file.file(), "damaged");
    assertThat(file.isWeighted(100)).isEmpty();
  }
}
