package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Refused bodies, of which the gateway reads fewer bytes than a value may have. */
@Tag("system")
final class ShortDrainTest {

  private static final String TARGET = "/mon/data/D/K";
  private static final int MAX = 3_000_000;
  private static final int DRAINED = 100_000;

  @TempDir private static Path directory;

  @AutoClose private static RunningGateway gateway;

  @BeforeAll
  static void start() throws IOException {
    gateway =
        RunningGateway.with(
            """
            ringo.store.on-disk = on
            ringo.value { max = 3000000, inline-max = 100000 }
            ringo.http { max-upload-bytes = 3 MiB, drain-limit = 100000, body-timeout = 2s }
            """);
    gateway.ringo.files = new BlobFiles(directory);
    gateway.ringo.files.clearIncoming();
    gateway.post("/mon/data/D?create", "");
  }

  @ParameterizedTest
  @ValueSource(ints = {70_000, 500_001})
  void aLargerValueInChunksIsTooLargeAndNotTruncated(int chunk) {
    try (Wire wire = gateway.connect()) {
      wire.head("POST", TARGET, "Transfer-Encoding: chunked");
      for (int sent = 0; sent <= MAX; sent += chunk) {
        wire.chunk(new byte[chunk]);
      }
      if (chunk <= DRAINED) {
        wire.lastChunk();
      }
      assertThat(wire.read().status()).isEqualTo(413);
    }
    gateway.awaitBudgetsReleased();
  }
}
