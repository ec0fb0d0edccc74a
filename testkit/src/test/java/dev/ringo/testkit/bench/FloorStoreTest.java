package dev.ringo.testkit.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.util.ByteString;
import dev.ringo.format.BlobRef;
import dev.ringo.format.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FloorStoreTest {

  @Test
  void aValueHasThreeCopiesAndEachReadIsVerified(@TempDir Path directory) throws IOException {
    byte[] value = Load.valueOf(BlobRef.BLOCK_BYTES + 1);
    ByteString body = ByteString.fromArray(value);
    try (FloorStore store = new FloorStore(directory)) {
      assertThat(store.begin(value.length).add(body.take(9)).add(body.drop(9)).commit("k"))
          .succeedsWithin(Duration.ofMinutes(1));
      for (int copy = 0; copy < 3; copy++) {
        assertThat(Files.readAllBytes(directory.resolve("copy-" + copy))).isEqualTo(value);
      }
      FloorStore.Stored stored = store.find("k").orElseThrow();
      assertThat(stored.checksums().sha256()).isEqualTo(Digests.sha256().digest(value));

      value[0]++;
      Files.write(directory.resolve("copy-0"), value);
      assertThatThrownBy(() -> store.read(stored, 0)).hasMessage("block 0 is damaged");
      assertThat(store.read(stored, 1)).containsExactly(value[BlobRef.BLOCK_BYTES]);
    }
  }
}
