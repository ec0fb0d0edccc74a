package dev.ringo.maintenance.proof;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import org.junit.jupiter.api.Test;

final class PendingRootsTest {

  private final PendingRoots roots = new PendingRoots(domain -> {});

  private ChunkInfo publish(long number, long creation, boolean needsRoot) {
    ChunkInfo chunk = new ChunkInfo(DomainName.of("d"), number, 2, false, false, creation);
    roots.onPublished(chunk.id(), chunk, needsRoot);
    return chunk;
  }

  @Test
  void aDroppedReplicaGivesWayToEarlierChunks() {
    ChunkInfo loser = publish(5, 2, true);
    ChunkInfo winner = publish(1, 1, true);
    assertThat(roots.lastOf(DomainName.of("d"))).contains(loser);

    roots.onRemoved(loser.id());
    assertThat(roots.lastOf(DomainName.of("d"))).contains(winner);
  }

  @Test
  void aReplicaOfAnotherCreationEndsTheRetries() {
    publish(0, 2, true);
    publish(0, 1, false);
    assertThat(roots.lastOf(DomainName.of("d"))).isEmpty();

    ChunkInfo closed = publish(0, 1, true);
    assertThat(roots.lastOf(DomainName.of("d"))).contains(closed);
  }
}
