package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.FormatVersion;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.lease.Leases;
import dev.ringo.metadata.log.MetadataReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a change waits for until no member with a lease lacks it, in virtual time. */
final class LeaseWaitsTest {
  /** A few messages in a row, and much less than a lease. */
  private static final int AT_ONCE_MILLIS = 100;

  private static final long EXPIRY_MILLIS = Leases.EXPIRY.toMillis();

  private MetadataWorld world;
  private final Map<MetadataReplica, Long> leaseEnds = new HashMap<>();
  private final List<String> staleLeases = new ArrayList<>();
  private long confirmedOffset;
  private int confirmations;

  /** Starts stores, and one client member, which is in no image. */
  private void start(long seed, int stores) {
    world = new MetadataWorld(seed, false, Trace.off());
    leaseEnds.clear();
    confirmedOffset = 0;
    IntStream.range(0, stores).forEach(any -> world.add("", true));
    world.add("", false);
  }

  private void startSettled(int stores) {
    start(1, stores);
    world.network.heal();
    world.awaitSettled();
  }

  private MetadataNode follower() {
    return world.runningStores().stream().filter(it -> it != world.leader()).findFirst().get();
  }

  private MetadataNode client() {
    return world.nodes.get(world.nodes.size() - 1);
  }

  private void takeLease(MetadataNode node) {
    node.run(
        replica -> {
          long end = node.nowMillis() + Leases.DURATION.toMillis();
          replica
              .sync(Duration.ofSeconds(2))
              .thenAccept(
                  isSynced -> {
                    leaseEnds.merge(replica, isSynced ? end : 0, Math::max);
                    checkLeases();
                  });
        });
  }

  private void takeLeases() {
    world.nodes.forEach(this::takeLease);
    world.runFor(AT_ONCE_MILLIS);
  }

  private void checkLeases() {
    leaseEnds.forEach(
        (replica, end) -> {
          if (end > world.timeline.now()
              && replica.current().position().offset() < confirmedOffset) {
            staleLeases.add(replica.current().position() + " lacks " + confirmedOffset);
          }
        });
  }

  /** Commits a change, and completes with whether the leader has confirmed its wait. */
  private CompletableFuture<Boolean> change(MetadataNode node) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    node.run(
        replica ->
            world
                .ledger
                .propose(replica)
                .thenRun(
                    () ->
                        world.timeline.schedule(
                            0, () -> "waits", () -> node.run(now -> await(now, result)))));
    return result;
  }

  private void await(MetadataReplica replica, CompletableFuture<Boolean> result) {
    long offset = replica.current().position().offset();
    replica
        .awaitLeases(offset)
        .thenAccept(
            isConfirmed -> {
              if (isConfirmed) {
                confirmations++;
                confirmedOffset = Math.max(confirmedOffset, offset);
                checkLeases();
              }
              result.complete(isConfirmed);
            });
  }

  private void assertConfirmedAtOnce(MetadataNode writer) {
    CompletableFuture<Boolean> change = change(writer);
    world.runFor(AT_ONCE_MILLIS);
    assertThat(change).isCompletedWithValue(true);
    assertThat(staleLeases).isEmpty();
  }

  private void assertOnlyTheNextChangeWaits(MetadataNode writer) {
    CompletableFuture<Boolean> change = change(writer);
    world.runFor(Leases.DURATION.toMillis());
    assertThat(change).isNotDone();
    world.runFor(2 * AT_ONCE_MILLIS);
    assertThat(change).isCompletedWithValue(true);
    assertConfirmedAtOnce(writer);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 6})
  void noChangeWaitsForATimerWhileAllMembersAnswer(int stores) {
    startSettled(stores);
    for (MetadataNode writer : world.nodes) {
      takeLeases();
      assertConfirmedAtOnce(writer);
    }
  }

  @Test
  void aPausedHolderCostsOneLease() {
    startSettled(3);
    takeLeases();
    follower().pause(60_000);
    assertOnlyTheNextChangeWaits(client());
  }

  @Test
  void aHolderThatIsCutOffAndUnknownToTheWriterCostsOneLease() {
    startSettled(3);
    takeLeases();
    world.network.group(client().number, 1);
    assertOnlyTheNextChangeWaits(follower());
  }

  @Test
  void aRunningMemberWithoutALeaseHasTheChangeToo() {
    startSettled(3);
    client().pause(2 * AT_ONCE_MILLIS);
    CompletableFuture<Long> applied =
        change(follower()).thenApply(any -> client().replica().current().position().offset());
    world.runFor(3 * AT_ONCE_MILLIS);
    assertThat(applied).isCompletedWithValue(confirmedOffset);
  }

  @Test
  void aNewLeaderWaitsForTheLeasesOfTheOldOne() {
    startSettled(3);
    MetadataNode writer = follower();
    MetadataNode old = world.leader();
    takeLeases();
    world.network.group(client().number, 1);
    old.crash();
    world.reportExit(old);
    CompletableFuture<Boolean> change = change(writer);
    world.runFor(EXPIRY_MILLIS);
    assertThat(writer.replica().status()).isPresent();
    assertThat(change).isNotDone();
    world.runFor(3 * AT_ONCE_MILLIS);
    assertThat(change).isCompletedWithValue(true);
    assertConfirmedAtOnce(writer);
  }

  @Test
  void nobodyIsAskedBeforeFormatVersion4() {
    world = new MetadataWorld(1, false, Trace.off());
    world.network.heal();
    MetadataNode old = new MetadataNode(world, 0, "", true);
    old.maxFormatVersion = FormatVersion.RELEASE_0_3;
    world.nodes.add(old);
    old.start();
    old.run(it -> it.bootstrap(MetadataImage.EMPTY));
    world.awaitSettled();
    MetadataNode upgraded = world.add("", true);
    world.awaitSettled();
    CompletableFuture<Boolean> change = change(upgraded);
    world.runFor(AT_ONCE_MILLIS);
    assertThat(change).isCompletedWithValue(false);
  }

  @Test
  void noLeaseLacksAConfirmedChangeUnderRandomFaults() {
    assertNoStaleLease(3);
  }

  @Test
  @Tag("nightly")
  void noLeaseLacksAConfirmedChangeInManyWorlds() {
    assertNoStaleLease(12);
  }

  private void assertNoStaleLease(int seeds) {
    for (long seed = 1; seed <= seeds; seed++) {
      start(seed, 3);
      for (int step = 0; step < 150; step++) {
        world.nodes.forEach(this::takeLease);
        world.runFor(world.random.nextInt(60));
        injectFault(any());
        var unused = change(any());
        world.runFor(world.random.nextInt(250));
      }
      assertThat(staleLeases).as("seed %d", seed).isEmpty();
    }
    assertThat(confirmations).isGreaterThan(100 * seeds / 12);
  }

  private MetadataNode any() {
    return world.nodes.get(world.random.nextInt(world.nodes.size()));
  }

  private void injectFault(MetadataNode node) {
    switch (world.random.nextInt(16)) {
      case 0 -> node.pause(world.random.nextInt(1000));
      case 1 -> world.network.partition(any().number, node.number);
      case 2 -> {
        world.network.group(node.number, 1);
        world.nodes.forEach(world::reportExit);
      }
      case 3 -> {
        node.crash();
        node.start();
      }
      case 4 -> {
        if (world.nodes.size() < MetadataWorld.MAX_NODES) {
          world.add("", world.random.nextBoolean());
        }
      }
      case 5, 6, 7, 8 -> {
        world.network.restoreLinks();
        world.nodes.forEach(it -> world.network.group(it.number, 0));
      }
      default -> {}
    }
  }
}
