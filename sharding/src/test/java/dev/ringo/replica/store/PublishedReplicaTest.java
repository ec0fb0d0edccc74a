package dev.ringo.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PublishedReplicaTest {

  /** A proof of entries after the seal could not be continued once the chunk is closed. */
  @ParameterizedTest
  @CsvSource({"9, 0, 9", "9, 10, 9", "10, 10, 10", "11, 10, 10"})
  void committedEntriesLastUpToTheSeal(long committed, long seal, long lasting) {
    PublishedReplica replica =
        new PublishedReplica(null, null, null, null, committed, 0, seal, false, 0, null);
    assertThat(replica.permanentEntries()).isEqualTo(lasting);
  }
}
