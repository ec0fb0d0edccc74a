package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.log.MetadataReplica;
import dev.ringo.metadata.log.ProposalOutcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the metadata log waits for while disks are held or slow, in virtual time. */
final class SlowVoterTest {
  private static final int HELD_MILLIS = 3_600_000;

  /** Shorter than any timeout or retry of the log. */
  private static final int AT_ONCE_MILLIS = 300;

  private final MetadataWorld world = new MetadataWorld(1, true, Trace.off());
  private MetadataNode leader;
  private List<MetadataNode> followers;

  @BeforeEach
  void start() {
    world.network.heal();
    IntStream.range(0, 3).forEach(any -> world.add("", true));
    world.awaitOneCluster(Duration.ofMinutes(1));
    world.awaitSettled();
    leader = world.leader();
    followers = world.nodes.stream().filter(it -> it != leader).toList();
  }

  private <T> CompletableFuture<T> request(
      MetadataNode node, Function<MetadataReplica, CompletionStage<T>> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    node.run(replica -> request.apply(replica).thenAccept(result::complete));
    world.runFor(AT_ONCE_MILLIS);
    return result;
  }

  private CompletableFuture<ProposalOutcome> propose(MetadataNode node, ClusterRecord record) {
    return request(node, replica -> replica.propose(record, Duration.ofSeconds(5)));
  }

  private void assertServedAtOnce() {
    for (MetadataNode node : world.running()) {
      assertThat(request(node, world.ledger::propose))
          .isCompletedWithValue(ProposalOutcome.APPLIED);
      assertThat(request(node, world.ledger::sync)).isCompletedWithValue(true);
    }
  }

  @Test
  void aLeaseWaitsForNoDiskButACommitForTheLeaders() {
    leader.setBackgroundMillis(HELD_MILLIS);
    CompletableFuture<ProposalOutcome> commit = request(leader, world.ledger::propose);
    world.nodes.forEach(
        node -> assertThat(request(node, world.ledger::sync)).isCompletedWithValue(true));
    assertThat(commit).isNotDone();
  }

  @Test
  void aCommitWaitsForAMajorityOfTheDisks() {
    followers.forEach(it -> it.setBackgroundMillis(HELD_MILLIS));
    assertThat(request(leader, world.ledger::propose)).isNotDone();
    assertThat(request(leader, world.ledger::sync)).isCompletedWithValue(true);
  }

  @Test
  void anIsolatedLeaderRenewsNoLease() {
    assertServedAtOnce();
    world.network.group(leader.number, 1);
    assertThat(request(leader, world.ledger::sync)).isNotDone();
  }

  @Test
  void aFollowerDoesNotWaitForItsOwnDisk() {
    followers.get(0).setBackgroundMillis(HELD_MILLIS);
    IntStream.range(0, 50).forEach(any -> assertServedAtOnce());
  }

  @Test
  void aSlowLeaderHandsOverUnderLoad() {
    leader.setBackgroundMillis(500);
    CompletableFuture<ProposalOutcome> verdict =
        propose(leader, new ClusterRecord.MarkSlow(leader.uid(), true));
    for (int i = 0; i < 100; i++) {
      followers.get(i % 2).run(world.ledger::propose);
      world.runFor(20);
    }
    assertThat(verdict).isCompletedWithValue(ProposalOutcome.APPLIED);
    assertThat(world.leader()).isIn(followers);
    leader.setBackgroundMillis(HELD_MILLIS);
    assertServedAtOnce();
  }

  @Test
  void aStoppingLeaderHandsOverBeforeItStops() {
    assertThat(propose(leader, new ClusterRecord.BeginShutdown(leader.uid())))
        .isCompletedWithValue(ProposalOutcome.APPLIED);
    leader.crash();
    assertServedAtOnce();
  }

  @Test
  void onlyAMinorityCanBeSlow() {
    assertThat(
            followers.stream()
                .map(it -> propose(it, new ClusterRecord.MarkSlow(it.uid(), true)).getNow(null)))
        .containsExactly(ProposalOutcome.APPLIED, ProposalOutcome.REJECTED);
  }
}
