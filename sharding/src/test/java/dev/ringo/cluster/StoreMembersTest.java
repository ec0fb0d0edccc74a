package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.UniqueAddress;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.membership.Roster;
import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.TreeSet;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The voters that a member does not wait for. */
final class StoreMembersTest {

  @AutoClose("shutdownTestKit")
  private final ActorTestKit testKit =
      ActorTestKit.create(LocalCluster.config(ConfigFactory.empty()));

  private final Cluster cluster = Cluster.get(Adapter.toClassic(testKit.system()));
  private final StoreMembers members =
      new StoreMembers(cluster, ProcessExits.get(testKit.system()));
  private final Member process = cluster.selfMember();
  private final StoreId voter = new StoreId(NodeId.random(), 1);
  private final Roster roster = new Roster(1, new TreeSet<>(List.of(voter)), List.of());

  @Test
  void anAbsentVoterIsLostOnlyAfterAMinute() {
    assertThat(members.lost(roster, 0)).isEmpty();
    assertThat(members.lost(roster, StoreMembers.LOST_AFTER.toNanos())).isEmpty();
    assertThat(members.lost(roster, StoreMembers.LOST_AFTER.toNanos() + 1)).containsExactly(voter);
  }

  @Test
  void aVoterThatLeftGracefullyIsLostImmediately() {
    members.left(voter, process.uniqueAddress());
    // Akka may still list the process for a moment.
    members.observe(voter, process);
    assertThat(members.lost(roster, 0)).containsExactly(voter);
  }

  @Test
  void aVoterThatLeftCountsAgainWithItsNextProcess() {
    members.left(voter, UniqueAddress.apply(process.address(), 1L));
    members.observe(voter, process);
    assertThat(members.lost(roster, 0)).isEmpty();
  }

  @Test
  void aProcessIsNotSoughtAnyMoreWhenAnotherOneHasItsAddress() {
    Member former =
        new Member(
            UniqueAddress.apply(process.address(), 1L),
            1,
            process.status(),
            process.roles(),
            process.appVersion());
    members.observe(voter, former);
    assertThat(members.unreachedByGossip()).containsExactly(former);
    cluster.join(process.address());
    Awaitility.await()
        .atMost(LocalCluster.AWAIT_TIMEOUT)
        .until(() -> members.contains(process.uniqueAddress()));
    assertThat(members.unreachedByGossip()).isEmpty();
  }
}
