package dev.ringo.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.ddata.Key;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import org.junit.jupiter.api.Test;

final class PendingEntriesTest {

  @Test
  void aBurstOfChunksTakesOneUpdate() {
    ChunkInfo info = new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1);
    Key<Bucket> key = SharedKeys.DOMAINS.of(info.domain());
    PendingEntries pending = new PendingEntries();
    for (int chunks = 1; chunks <= 1000; chunks++) {
      assertThat(pending.add(key, CatalogEntry.of(info, chunks))).isEqualTo(chunks == 1);
    }
    assertThat(pending.drainInto(key, Bucket.EMPTY).entries())
        .containsExactly(CatalogEntry.of(info, 1000));
    assertThat(pending.add(key, CatalogEntry.of(info, 1001))).isTrue();
  }
}
