package dev.ringo.replica.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replica.Replica;
import dev.ringo.replication.Epoch;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ActivationQueueTest {

  private static final ChunkId FIRST = ChunkId.of(0, DomainName.of("d"));
  private static final ChunkId SECOND = ChunkId.of(1, DomainName.of("d"));

  private final ActivationQueue queue = new ActivationQueue();

  @Test
  void aRequestedReplicaOvertakesBackgroundRecoveriesWithinItsOwnLimit() {
    queue.addInBackground(FIRST);
    queue.addInBackground(SECOND);
    queue.request(SECOND);
    assertThat(queue.poll(ActivationQueue.PARALLELISM)).isEmpty();
    assertThat(queue.poll(ActivationQueue.BACKGROUND_PARALLELISM)).contains(SECOND);
    assertThat(queue.poll(ActivationQueue.BACKGROUND_PARALLELISM)).isEmpty();
    assertThat(queue.poll(0)).contains(FIRST);
    assertThat(queue.poll(0)).isEmpty();
  }

  @Test
  void aFullBufferDropsRequestsButNoErasure() {
    for (int i = 0; i < 2 * ActivationQueue.MAX_MESSAGES; i++) {
      queue.buffer(FIRST, new Replica.Drop(new Epoch(i, 1), Optional.empty(), null));
    }
    queue.buffer(FIRST, Replica.Reindex.INSTANCE);
    assertThat(queue.takeMessages(FIRST))
        .hasSize(ActivationQueue.MAX_MESSAGES + 1)
        .endsWith(Replica.Reindex.INSTANCE);
    assertThat(queue.hasMessages(FIRST)).isFalse();
  }
}
