package dev.ringo.maintenance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The schedule by which the replicas of a node are scrubbed. */
final class ScrubLogTest {

  private static final Duration PERIOD = Duration.ofDays(7);
  private static final long NOW = 1_000_000_000;
  private static final ChunkId ONE = chunk(1);
  private static final ChunkId OTHER = chunk(2);

  @TempDir private Path directory;

  private static ChunkId chunk(int number) {
    return ChunkId.of(number, DomainName.of("d"));
  }

  private ScrubLog log() {
    return new ScrubLog(directory, PERIOD);
  }

  @Test
  void theMostOverdueReplicaIsFirst() {
    ScrubLog log = log();
    log.done(ONE, NOW - 10);
    log.done(OTHER, NOW - 20);
    Set<ChunkId> both = Set.of(ONE, OTHER);
    assertThat(log.due(both, NOW)).isEmpty();
    assertThat(log.due(both, NOW - 20 + PERIOD.toSeconds())).contains(OTHER);
    assertThat(log.due(both, NOW + PERIOD.toSeconds())).contains(OTHER);
    log.done(OTHER, NOW);
    assertThat(log.due(both, NOW - 10 + PERIOD.toSeconds())).contains(ONE);
  }

  /** At its start, a node asks for the times before most replicas have been read. */
  @Test
  void timesOfReplicasThatAreStillLoadingAreRetained() {
    ScrubLog before = log();
    before.done(ONE, NOW - PERIOD.toSeconds());
    before.done(OTHER, NOW);
    before.save(Set.of());

    ScrubLog log = log();
    assertThat(log.due(Set.of(), NOW)).isEmpty();
    assertThat(log.due(Set.of(OTHER), NOW)).isEmpty();
    assertThat(log.due(Set.of(ONE, OTHER), NOW)).contains(ONE);
    log.save(Set.of());
    assertThat(log().replicas()).containsExactlyInAnyOrder(ONE, OTHER);
  }

  @Test
  void anUnreadableReplicaIsRetriedSooner() {
    ScrubLog log = log();
    log.failed(ONE, NOW);
    assertThat(log.due(Set.of(ONE), NOW)).isEmpty();
    assertThat(log.due(Set.of(ONE), NOW + PERIOD.toSeconds() / 7)).contains(ONE);
  }

  @Test
  void aDamagedReplicaIsDueAfterARestartOnly() {
    ScrubLog log = log();
    log.done(ONE, NOW);
    log.done(OTHER, NOW);
    log.save(Set.of(ONE));
    assertThat(log.due(Set.of(ONE, OTHER), NOW)).isEmpty();
    assertThat(log().due(Set.of(ONE), NOW)).contains(ONE);
    assertThat(log().due(Set.of(OTHER), NOW)).isEmpty();
  }

  @Test
  void aReplicaThatWasDroppedIsForgotten() {
    ScrubLog log = log();
    log.done(ONE, NOW);
    log.done(OTHER, NOW);
    log.forget(ONE);
    log.save(Set.of());
    assertThat(log().replicas()).containsExactly(OTHER);
  }

  @Test
  void scrubsOfNewReplicasAreStaggered() {
    ScrubLog log = log();
    Set<ChunkId> replicas = new HashSet<>();
    for (int number = 0; number < 100; number++) {
      replicas.add(chunk(number));
    }
    assertThat(log.due(replicas, NOW)).isEmpty();
    assertThat(log.due(replicas, NOW + PERIOD.toSeconds() / 2)).isPresent();
    assertThat(log.replicas()).isEqualTo(replicas);
  }

  @Test
  void aDamagedFileIsRebuilt() throws Exception {
    Files.writeString(directory.resolve("scrubbed"), "no such line");
    ScrubLog log = log();
    log.done(ONE, NOW);
    log.save(Set.of());
    assertThat(log().replicas()).containsExactly(ONE);
  }
}
