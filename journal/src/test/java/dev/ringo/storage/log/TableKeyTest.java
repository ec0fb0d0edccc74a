package dev.ringo.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class TableKeyTest {

  @Test
  void binaryNumbersHaveDifferentHashes() {
    long hashes =
        LongStream.range(0, 100_000)
            .mapToObj(number -> ByteBuffer.allocate(Long.BYTES).putLong(number).array())
            .mapToInt(bytes -> new TableKey(bytes).hashCode())
            .distinct()
            .count();
    assertThat(hashes).isGreaterThan(99_000);
  }
}
