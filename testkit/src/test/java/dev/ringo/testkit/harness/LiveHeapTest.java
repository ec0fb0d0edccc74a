package dev.ringo.testkit.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class LiveHeapTest {

  @Test
  void liveObjectsOfThisJvmAreCounted() throws IOException {
    byte[][] large = {new byte[50_000_000]};
    assertThat(LiveHeap.bytes(ProcessHandle.current().pid())).isGreaterThan(large[0].length);
  }
}
