package dev.ringo.maintenance.proof;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import org.junit.jupiter.api.Test;

final class PendingRootsTest {

  private final PendingRoots roots = new PendingRoots();

  private ChunkInfo publish(long number, long creation, boolean needsRoot) {
    ChunkInfo chunk = new ChunkInfo(DomainName.of("d"), number, 2, false, false, creation);
    roots.onPublished(chunk.id(), chunk, needsRoot, 0);
    return chunk;
  }

  @Test
  void aDroppedReplicaGivesWayToEarlierChunks() {
    ChunkInfo loser = publish(5, 2, true);
    ChunkInfo winner = publish(1, 1, true);
    assertThat(roots.due(0)).containsExactly(loser);

    roots.onRemoved(loser.id(), 0);
    assertThat(roots.due(0)).containsExactly(winner);
  }

  @Test
  void aReplicaOfAnotherCreationEndsTheRetries() {
    publish(0, 2, true);
    publish(0, 1, false);
    assertThat(roots.due(0)).isEmpty();

    ChunkInfo closed = publish(0, 1, true);
    assertThat(roots.due(0)).containsExactly(closed);
  }
}
