package dev.ringo.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.ring.DomainName;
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

  @ParameterizedTest
  @CsvSource({"1, 70000, 70000", "2, 65541, 6", "5, 65541, 6", "3, 131072, 2", "2, 0, 0"})
  void theLagOfATableOmitsTheVersionsThatTakeoversSkip(int epoch, long indexes, long lag) {
    ChunkInfo table = ChunkInfo.ofTable(DomainName.of("t"), 0, 0, 1);
    EpochRuns log = EpochRuns.EMPTY.plus(new Epoch(1, 7), 10);
    PublishedReplica replica =
        new PublishedReplica(
            null, table, new Epoch(epoch, 7), log, 10, 10 + indexes, 0, false, 0, null);
    assertThat(replica.lag()).isEqualTo(lag);
  }
}
