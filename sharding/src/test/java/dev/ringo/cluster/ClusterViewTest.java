package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.FishingOutcome;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.ringo.cluster.ClusterView.GetSeen;
import dev.ringo.cluster.ClusterView.Seen;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ClusterViewTest {

  private static final String NAME = "ringo-cluster-view";
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int ANSWERS = 200;

  @AutoClose("shutdownTestKit")
  private final ActorTestKit member = member();

  @AutoClose("shutdownTestKit")
  private final ActorTestKit other = member();

  private static ActorTestKit member() {
    return ActorTestKit.create(
        "members",
        ConfigFactory.parseString(
                """
                akka.actor.provider = cluster
                akka.remote.artery.canonical.port = 0
                akka.remote.artery.canonical.hostname = 127.0.0.1
                """)
            .withValue(
                "akka.cluster.roles",
                ConfigValueFactory.fromIterable(Membership.roles(NodeId.random(), "127.0.0.1")))
            .withFallback(ConfigFactory.load()));
  }

  @Test
  void repliesAboutUnseenMembersTriggerNoFurtherRequests() {
    TestProbe<Object> told = other.createTestProbe();
    ActorRef<Object> otherView =
        other
            .system()
            .systemActorOf(
                Behaviors.receiveMessage(
                    message -> {
                      told.ref().tell(message);
                      return Behaviors.same();
                    }),
                NAME,
                Props.empty());
    var address = Cluster.get(member.system()).selfMember().address();
    Stream.of(member, other)
        .forEach(one -> Cluster.get(one.system()).manager().tell(Join.create(address)));
    ClusterView view = ClusterView.get(member.system());
    Awaitility.await().atMost(LIMIT).until(() -> view.membership().addresses().size() == 2);

    view.expect(List.of("127.0.0.1:1", "127.0.0.1:2"));
    told.fishForMessage(LIMIT, message -> until(message instanceof GetSeen));
    ActorRef<Object> listener = view.actorOn(view.self().orElseThrow().id(), NAME).orElseThrow();
    for (int i = 0; i < ANSWERS; i++) {
      listener.tell(new Seen(List.of()));
    }
    listener.tell(new GetSeen(List.of(), otherView.narrow()));

    assertThat(told.fishForMessage(LIMIT, message -> until(message instanceof Seen)))
        .hasSizeLessThan(ANSWERS);
  }

  private static FishingOutcome until(boolean isFound) {
    return isFound ? FishingOutcomes.complete() : FishingOutcomes.continueAndCollect();
  }
}
