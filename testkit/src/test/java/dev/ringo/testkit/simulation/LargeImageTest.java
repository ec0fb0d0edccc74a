package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.ChunksImage;
import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The metadata log with an image that is far larger than its entries and messages. */
final class LargeImageTest {
  private static final int CHUNKS = 20_000;
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final MetadataWorld world = new MetadataWorld(1, false, Trace.off());
  private final MetadataNode first = world.add("", true);

  @BeforeEach
  void fill() {
    world.network.heal();
    world.awaitSettled();
    for (int from = 0; from < CHUNKS; from += 5_000) {
      place(from, 5_000);
    }
    assertThat(first.replica().current().image().chunks().byId().size()).isEqualTo(CHUNKS);
  }

  private void place(int from, int count) {
    AtomicBoolean isDone = new AtomicBoolean();
    first.run(
        replica -> DomainChanges.placeChunks(replica, from, count).thenRun(() -> isDone.set(true)));
    world.runFor(10);
    world.await("a commit", LIMIT, isDone::get);
  }

  @Test
  void theImageIsWrittenOnlyWhenTheLogHasOutgrownItsShare() {
    first.rewrites = 0;
    for (int i = 0; i < 500; i++) {
      place(i, 1);
    }
    assertThat(first.rewrites).isBetween(2, 8);

    ChunksImage chunks = first.replica().current().image().chunks();
    first.overwrite(first.committed, List.of());
    first.start();
    world.awaitSettled();
    assertThat(first.replica().current().image().chunks().changedSince(chunks))
        .as("restored from the vote's snapshot and changes")
        .isEmpty();
  }

  @Test
  @Tag("system")
  void newVotersCatchUpUnderContinuingCommits() {
    // Enough domains for the snapshot to be encoded in the background.
    for (int i = 0; i < 600; i++) {
      ChunkInfo domain = new ChunkInfo(DomainName.of("d" + i), 0, 2, false, false, i);
      first.run(
          replica -> replica.propose(new DomainRecord.CreateDomain(domain, List.of()), LIMIT));
    }
    List<MetadataNode> added = List.of(world.add("", true), world.add("", true));
    added.forEach(node -> node.setBackgroundMillis(20));
    long end = world.timeline.now() + LIMIT.toMillis();
    while (first.replica().status().filter(it -> it.voters().voters().size() == 3).isEmpty()) {
      assertThat(world.timeline.now()).isLessThan(end);
      place(world.random.nextInt(CHUNKS), 1);
    }
    first.crash();
    world.awaitService(LIMIT);
    assertThat(added.get(0).replica().current().image().chunks().byId().size()).isEqualTo(CHUNKS);
  }
}
