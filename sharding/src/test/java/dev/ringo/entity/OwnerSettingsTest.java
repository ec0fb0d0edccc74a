package dev.ringo.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import org.junit.jupiter.api.Test;

final class OwnerSettingsTest {

  @Test
  void zeroReplicasAreRejected() {
    assertThatThrownBy(
            () -> OwnerSettings.defaultReplicas(ConfigFactory.parseString("domain.replicas = 0")))
        .hasMessageContainingAll("ringo.domain.replicas", "1 to 100");
  }

  /** The partitions of all tables are open at the same time, and share this limit. */
  @Test
  void theOwnerOfAPartitionKnowsAsManyIdsAsItsReplicas() {
    OwnerSettings settings =
        OwnerSettings.from(
            ConfigFactory.parseString("ringo.table.deduplication-window = 123")
                .withFallback(ConfigFactory.load()));
    assertThat(settings.deduplicationOf(ChunkInfo.ofTable(DomainName.of("t"), 1, 2, 16)).entries())
        .isEqualTo(123);
    ChunkInfo chunk = new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1);
    assertThat(settings.deduplicationOf(chunk)).isEqualTo(settings.deduplication());
  }
}
