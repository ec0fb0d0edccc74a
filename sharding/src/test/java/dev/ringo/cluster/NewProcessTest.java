package dev.ringo.cluster;

import akka.actor.Address;
import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.membership.MembershipVote.Decided;
import dev.ringo.membership.Roster;
import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A store that has a new process in the cluster while the old one is still a member. Of two stores,
 * it is the one without which the other cannot remove anything.
 */
@Tag("system")
@Order(1)
final class NewProcessTest {

  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final List<StoreId> stores =
      Stream.generate(() -> new StoreId(NodeId.random(), 1)).limit(2).sorted().toList();

  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final VoteStorage firstMemory = new VoteStorage();

  /** Starts a process of a store, which joins the cluster. */
  private ActorSystem<Void> start(int store, String host) {
    return start(store, host, Map.of());
  }

  private ActorSystem<Void> start(int store, String host, Map<String, String> more) {
    StoreId voter = stores.get(store);
    Set<String> roles = Membership.roles(voter.node(), voter.store(), "localhost");
    Map<String, Object> settings =
        Map.of(
            "akka.remote.artery.canonical.hostname",
            host,
            "akka.cluster.roles",
            List.copyOf(roles),
            "akka.cluster.failure-detector.acceptable-heartbeat-pause",
            "2 s",
            "ringo.failure-detection.detect-process-exit",
            "off");
    Config config =
        LocalCluster.config(
            ConfigFactory.parseMap(more).withFallback(ConfigFactory.parseMap(settings)));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "ringo",
            ActorSystemSetup.create(
                BootstrapSetup.create(config),
                systems.isEmpty() ? firstMemory : new VoteStorage()));
    systems.add(system);
    Cluster.get(system).manager().tell(Join.create(addressOf(systems.get(0)).address()));
    return system;
  }

  @AfterEach
  void end() {
    systems.forEach(ActorSystem::terminate);
    Awaitility.await()
        .atMost(LIMIT)
        .until(
            () ->
                systems.stream()
                    .allMatch(system -> system.getWhenTerminated().toCompletableFuture().isDone()));
  }

  private static UniqueAddress addressOf(ActorSystem<?> system) {
    return Cluster.get(system).selfMember().uniqueAddress();
  }

  private void awaitMembers(ActorSystem<?>... members) {
    List<UniqueAddress> wanted = Stream.of(members).map(NewProcessTest::addressOf).toList();
    Awaitility.await("the members " + wanted)
        .atMost(LIMIT)
        .until(
            () -> {
              List<Member> up =
                  StreamSupport.stream(
                          Cluster.get(systems.get(0)).state().getMembers().spliterator(), false)
                      .filter(member -> member.status().equals(MemberStatus.up()))
                      .toList();
              return up.size() == wanted.size()
                  && up.stream().map(Member::uniqueAddress).allMatch(wanted::contains);
            });
  }

  /** Sends the greeting that a store sends to other clusters. */
  private void greet(ActorSystem<?> to, int store, UniqueAddress from, Roster roster) {
    Address address = addressOf(to).address();
    ActorRefResolver.get(to)
        .resolveActorRef(address + "/system/" + VotedDowning.VOTER)
        .tell(new OtherClusters.Greeting(from, new Decided(stores.get(store), roster)));
  }

  @Test
  void itVotesThoughItWasInAnotherClusterBefore() {
    ActorSystem<Void> other = start(1, "127.0.0.1");
    ActorSystem<Void> old = start(0, "127.0.0.2");
    awaitMembers(other, old);
    old.terminate();
    Awaitility.await("its loss")
        .atMost(LIMIT)
        .until(() -> !Cluster.get(other).state().getUnreachable().isEmpty());
    UniqueAddress before = addressOf(old);
    greet(other, 0, new UniqueAddress(before.address(), before.longUid() + 1), Roster.NONE);
    awaitMembers(other, start(0, "127.0.0.3"));
  }

  /** After a long separation, a node has no other way to find the newer cluster. */
  @Test
  void aStoreRemembersTheClusterForWhichItLeaves() {
    Address other = new Address("akka", "ringo", "127.0.0.2", 1);
    firstMemory.join(List.of(other));
    ActorSystem<Void> alone = start(1, "127.0.0.1");
    Roster newer = new Roster(100, new TreeSet<>(Set.of(stores.get(0))), List.of());
    Awaitility.await()
        .atMost(LIMIT)
        .until(
            () -> {
              greet(alone, 0, new UniqueAddress(other, 1L), newer);
              return firstMemory.takeNewerCluster().equals(Optional.of(other));
            });
  }

  @Test
  void aStoreThatLeavesAfterBothSidesContinuedRemembersTheSplit() {
    Address other = new Address("akka", "ringo", "127.0.0.2", 1);
    firstMemory.join(List.of(other));
    ActorSystem<Void> alone = start(1, "127.0.0.1");
    ClusterView view = ClusterView.get(alone);
    Awaitility.await().atMost(LIMIT).until(view::reachesMajorityOfKnownNodes);
    UniqueAddress from = new UniqueAddress(other, 1L);
    Roster own = new Roster(50, new TreeSet<>(Set.of(stores.get(1))), List.of(from.longUid()));
    Awaitility.await()
        .atMost(LIMIT)
        .until(
            () -> {
              greet(alone, 0, from, own);
              return firstMemory.read(alone.classicSystem()).roster().equals(own);
            });
    List<Long> removed = List.of(addressOf(alone).longUid());
    greet(alone, 0, from, new Roster(100, new TreeSet<>(Set.of(stores.get(0))), removed));
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> firstMemory.readKnownNodes(alone.classicSystem()).divergenceVersion() == 100);
  }

  @Test
  void gossipRevealsASplitBeforeTheVotersMeet() {
    ActorSystem<Void> alone = start(1, "127.0.0.1");
    ClusterView view = ClusterView.get(alone);
    Awaitility.await().atMost(LIMIT).until(view::reachesMajorityOfKnownNodes);
    for (long uid = 1; uid <= 2; uid++) {
      Roster roster = new Roster(50, new TreeSet<>(stores), List.of(3 - uid));
      view.tell(
          stores.get(1).node(),
          NodeRegistry.NAME,
          new NodeRegistry.Exchanged(List.of(), true, uid, roster));
    }
    Awaitility.await().atMost(LIMIT).until(() -> !view.known().unmerged().isEmpty());
  }

  @Test
  void aLostProcessIsRemovedOnceTheDiskTakesVotesAgain(@TempDir Path directory) throws IOException {
    Map<String, String> onDisk =
        Map.of(
            "ringo.store.on-disk",
            "on",
            "ringo.journal.directory",
            directory.toString(),
            "akka.actor.testkit.typed.filter-leeway",
            LIMIT.toSeconds() + " s");
    ActorSystem<Void> survivor = start(0, "127.0.0.1", onDisk);
    ActorSystem<Void> lost = start(1, "127.0.0.2");
    awaitMembers(survivor, lost);
    Awaitility.await("two voters")
        .atMost(LIMIT)
        .until(
            () -> new VoteStorage().read(survivor.classicSystem()).roster().voters().size() == 2);
    Path obstacle = Files.createDirectories(directory.resolve("votes.new").resolve("obstacle"));
    LoggingTestKit.custom(
            event -> event.getThrowable().filter(NewProcessTest::isOfAProposal).isPresent())
        .withCheckExcess(false)
        .expect(
            survivor,
            () -> {
              lost.terminate();
              return lost;
            });
    Files.move(obstacle.getParent(), directory.resolve("out-of-the-way"));
    awaitMembers(survivor);
  }

  private static boolean isOfAProposal(Throwable failure) {
    return Stream.of(failure.getStackTrace())
        .anyMatch(call -> call.getMethodName().equals("propose"));
  }

  @Test
  void itVotesWhereverItsAddressIsInTheOrder() {
    ActorSystem<Void> other = start(1, "127.0.0.2");
    ActorSystem<Void> old = start(0, "127.0.0.3");
    awaitMembers(other, old);
    old.terminate();
    awaitMembers(other, start(0, "127.0.0.1"));
  }
}
