package dev.ringo.cluster;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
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
import dev.ringo.metadata.host.LogMemory;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
  private final List<LogMemory> logs = List.of(new LogMemory(), new LogMemory());

  /** Starts a process of a store, which joins the cluster. */
  private ActorSystem<Void> start(int store, String host) {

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
    Config config = LocalCluster.config(ConfigFactory.parseMap(settings));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "ringo",
            ActorSystemSetup.create(BootstrapSetup.create(config), logs.get(store)));
    systems.add(system);
    Cluster.get(system).manager().tell(Join.create(addressOf(oldest()).address()));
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
                          Cluster.get(oldest()).state().getMembers().spliterator(), false)
                      .filter(member -> member.status().equals(MemberStatus.up()))
                      .toList();
              return Stream.of(members).allMatch(it -> MetadataLog.get(it).hasJoined())
                  && up.size() == wanted.size()
                  && up.stream().map(Member::uniqueAddress).allMatch(wanted::contains);
            });
  }

  private ActorSystem<Void> oldest() {
    return systems.stream()
        .filter(it -> !it.whenTerminated().isCompleted())
        .findFirst()
        .orElseThrow();
  }

  @Test
  void itKeepsItsVoteAtAnotherAddress() throws Exception {
    ActorSystem<Void> old = start(0, "127.0.0.3");
    ActorSystem<Void> other = start(1, "127.0.0.2");
    awaitMembers(other, old);
    old.terminate();
    LocalCluster.await(old.getWhenTerminated());

    awaitMembers(other, start(0, "127.0.0.1"));
  }
}
