package dev.ringo.maintenance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  private static Optional<ChunkId> due(ScrubLog log, Set<ChunkId> loaded, long now) {
    loaded.forEach(replica -> log.add(replica, now));
    return log.due(loaded::contains, 0, now);
  }

  private ScrubLog log() {
    return new ScrubLog(directory, PERIOD);
  }

  @Test
  void theMostOverdueReplicaIsFirst() throws IOException {
    ScrubLog log = log();
    log.done(ONE, NOW - 10);
    log.done(OTHER, NOW - 20);
    Set<ChunkId> both = Set.of(ONE, OTHER);
    assertThat(due(log, both, NOW)).isEmpty();
    assertThat(due(log, both, NOW - 20 + PERIOD.toSeconds())).contains(OTHER);
    assertThat(due(log, both, NOW + PERIOD.toSeconds())).contains(OTHER);
    log.done(OTHER, NOW);
    assertThat(due(log, both, NOW - 10 + PERIOD.toSeconds())).contains(ONE);
  }

  /** At its start, a node asks for the times before most replicas have been read. */
  @Test
  void timesOfReplicasThatAreStillLoadingAreRetained() throws IOException {
    ScrubLog before = log();
    before.done(ONE, NOW - PERIOD.toSeconds());
    before.done(OTHER, NOW);
    before.save(Set.of());

    ScrubLog log = log();
    assertThat(due(log, Set.of(), NOW)).isEmpty();
    assertThat(due(log, Set.of(OTHER), NOW)).isEmpty();
    assertThat(due(log, Set.of(ONE, OTHER), NOW)).contains(ONE);
    log.save(Set.of());
    assertThat(log().replicas()).containsExactlyInAnyOrder(ONE, OTHER);
  }

  @Test
  void aDamagedReplicaIsDueAfterARestartOnly() throws IOException {
    ScrubLog log = log();
    log.done(ONE, NOW);
    log.done(OTHER, NOW);
    log.save(Set.of(ONE));
    assertThat(due(log, Set.of(ONE, OTHER), NOW)).isEmpty();
    assertThat(due(log(), Set.of(ONE), NOW)).contains(ONE);
    assertThat(due(log(), Set.of(OTHER), NOW)).isEmpty();
  }

  @Test
  void aReplicaThatWasDroppedIsForgotten() throws IOException {
    ScrubLog log = log();
    log.done(ONE, NOW);
    log.done(OTHER, NOW);
    log.forget(ONE);
    log.save(Set.of());
    assertThat(log().replicas()).containsExactly(OTHER);
  }

  @Test
  void scrubsOfNewReplicasAreStaggered() throws IOException {
    ScrubLog log = log();
    Set<ChunkId> replicas = new HashSet<>();
    for (int number = 0; number < 100; number++) {
      replicas.add(chunk(number));
    }
    assertThat(due(log, replicas, NOW)).isEmpty();
    assertThat(due(log, replicas, NOW + PERIOD.toSeconds() / 2)).isPresent();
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

  @ParameterizedTest
  @ValueSource(ints = {10, 6000})
  void aScrubVisitsOneReplicaAndAppendsOneLine(int replicas) throws IOException {
    ScrubLog log = log();
    IntStream.range(0, replicas).forEach(number -> log.done(chunk(number), NOW + number));
    log.save(Set.of());
    String before = Files.readString(directory.resolve("scrubbed"));
    Set<ChunkId> visited = new HashSet<>();
    long later = NOW + 2 * PERIOD.toSeconds();
    assertThat(log.due(visited::add, 0, NOW)).isEmpty();
    log.done(log.due(visited::add, 0, later).orElseThrow(), later);
    log.save(Set.of());
    assertThat(visited).containsExactly(chunk(0));
    assertThat(Files.readString(directory.resolve("scrubbed")))
        .isEqualTo(before + chunk(0) + " " + later + "\n");
    assertThat(log().due(any -> true, 0, later)).contains(ONE);
  }

  @Test
  void overdueReplicasAreSpacedOutUnlessTheyAreDamaged() throws IOException {
    ScrubLog log = log();
    log.done(ONE, NOW - 2 * PERIOD.toSeconds());
    assertThat(log.due(any -> true, NOW, NOW + 59)).isEmpty();
    assertThat(log.due(any -> true, NOW, NOW + 60)).contains(ONE);
    log.save(Set.of(ONE));
    assertThat(log().due(any -> true, NOW, NOW)).contains(ONE);
  }

  @Test
  void tornAndObsoleteLinesAreRemoved() throws IOException {
    Path file = Files.writeString(directory.resolve("scrubbed"), ONE + " 5\n" + OTHER + " 1");
    ScrubLog log = log();
    for (long time = NOW; time < NOW + 5; time++) {
      log.done(ONE, time);
      log.save(Set.of());
      assertThat(Files.readAllLines(file)).hasSizeLessThan(3).endsWith(ONE + " " + time);
    }
  }
}
