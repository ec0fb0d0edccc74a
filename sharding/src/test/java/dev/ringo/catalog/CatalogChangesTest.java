package dev.ringo.catalog;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSelection;
import akka.actor.InternalActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.Patterns;
import dev.ringo.client.CreateOptions;
import dev.ringo.client.DeleteResult;
import dev.ringo.client.RingoClient;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deletions and retention policy changes with delayed messages. */
@Tag("system")
final class CatalogChangesTest {

  private static final DomainName NAME = DomainName.of("letters");
  private static final List<PolicyChange> KEEP =
      List.of(PolicyChange.retentionTime(Duration.ofDays(1)));

  /** Runs before the node handles a change. */
  private volatile Supplier<CompletionStage<?>> meanwhile;

  /** The number of deletions for which the node will find no majority. */
  private final AtomicInteger refusals = new AtomicInteger();

  /** The number of deletions that the node will not answer, before those. */
  private final AtomicInteger silences = new AtomicInteger();

  private static CompletionStage<Boolean> create(Catalog node, DomainName name) {
    return node.publishAndAwait(new ChunkInfo(node.current(name), 0, 0, false, false, 1), 1);
  }

  @Test
  void aResentChangeDoesNotAffectARecreatedDomain() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      Catalog node = Catalog.get(cluster.system(0));
      Catalog member = Catalog.get(cluster.system(1));
      delayChanges(cluster.system(0));
      await(create(node, NAME));

      meanwhile =
          () -> node.delete(NAME, false, AWAIT_TIMEOUT).thenCompose(done -> create(node, NAME));
      Decision deletion = await(member.delete(NAME, false, AWAIT_TIMEOUT));
      assertThat(node.find(NAME.after(1))).isPresent();
      Decision change = await(member.changePolicy(NAME, KEEP, AWAIT_TIMEOUT));
      assertThat(node.policy(NAME.after(2))).isEqualTo(RetentionPolicy.NONE);
      assertThat(List.of(deletion, change)).containsOnly(Decision.UNKNOWN);

      // A release that arrives late must not undo the hold that was set in between.
      List<PolicyChange> hold = List.of(PolicyChange.hold(bytes("k"), true));
      List<PolicyChange> release = List.of(PolicyChange.hold(bytes("k"), false));
      meanwhile = () -> node.changePolicy(NAME, hold, AWAIT_TIMEOUT);
      assertThat(await(member.changePolicy(NAME, release, AWAIT_TIMEOUT)))
          .isEqualTo(Decision.UNAVAILABLE);
      assertThat(node.policy(NAME.after(2)).holds()).hasSize(1);
      await(node.changePolicy(NAME, release, AWAIT_TIMEOUT));

      meanwhile = () -> node.delete(NAME, false, AWAIT_TIMEOUT);
      assertThat(await(member.delete(NAME, false, AWAIT_TIMEOUT))).isEqualTo(Decision.DONE);
      assertThat(await(member.delete(NAME, false, AWAIT_TIMEOUT)))
          .isEqualTo(Decision.NO_SUCH_DOMAIN);
    }
  }

  @Test
  void aChangeIsRetriedUntilAMajorityResponds() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      RingoClient member = RingoClient.get(cluster.system(1));
      delayChanges(cluster.system(0));
      meanwhile = () -> CompletableFuture.completedFuture(null);
      await(member.create(NAME, CreateOptions.within(AWAIT_TIMEOUT)));

      refusals.set(2);
      assertThat(await(member.delete(NAME, AWAIT_TIMEOUT)))
          .isInstanceOf(DeleteResult.Deleted.class);
      assertThat(refusals.get()).isNegative();

      // The first node may still apply it, so a refusal from the next node is inconclusive.
      silences.set(1);
      refusals.set(1);
      Catalog catalog = Catalog.get(cluster.system(1));
      assertThat(await(catalog.delete(NAME, false, Duration.ofSeconds(14))))
          .isEqualTo(Decision.UNKNOWN);
      Awaitility.await("a second attempt").atMost(AWAIT_TIMEOUT).until(() -> refusals.get() == 0);
    }
  }

  @Test
  void aNameIsNotResolvedWithoutAMajority() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(2, 1, Map.of())) {
      ActorSelection replicator =
          cluster.system(1).classicSystem().actorSelection("/system/ringo-catalog-replicator");
      InternalActorRef stalled = (InternalActorRef) await(replicator.resolveOne(AWAIT_TIMEOUT));
      // Replicators that have just started know no other node yet, and may have no child to
      // suspend.
      await(Catalog.get(cluster.system(1)).resolveName(NAME, AWAIT_TIMEOUT));
      stalled.suspend();
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> !await(Catalog.get(cluster.system(0)).refresh(NAME)));
      for (int member : new int[] {0, 2}) {
        assertThat(
                await(Catalog.get(cluster.system(member)).resolveName(NAME, Duration.ofSeconds(3))))
            .isEmpty();
      }
      CompletionStage<Optional<DomainName>> name =
          Catalog.get(cluster.system(0)).resolveName(NAME, AWAIT_TIMEOUT);
      stalled.resume(null);
      assertThat(await(name)).contains(NAME);
    }
  }

  /** A deletion revokes the pin of a lock that has reached only this node. */
  @Test
  void theReplicasOfADeletedDomainStayWhileALockOrAHoldProtectsThem() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      ActorSystem<?> system = cluster.system(0);
      Catalog node = Catalog.get(system);
      Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
      List<PolicyChange> rules =
          List.of(
              PolicyChange.hold(bytes("k"), true),
              PolicyChange.complianceLock(tomorrow),
              KEEP.get(0));
      List<DomainName> names = Stream.of("held", "locked", "free").map(DomainName::of).toList();
      Predicate<DomainName> hasReplica =
          name -> LocalReplicaInventory.get(system).replicaOf(ChunkId.of(0, name)).isPresent();
      for (int i = 0; i < names.size(); i++) {
        await(RingoClient.get(system).create(names.get(i), CreateOptions.within(AWAIT_TIMEOUT)));
        await(node.changePolicy(names.get(i), List.of(rules.get(i)), AWAIT_TIMEOUT));
        node.learn(names.get(i), node.policy(names.get(i)).conflicts().unpin());
        node.delete(names.get(i));
      }
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> !hasReplica.test(names.get(2)));
      assertThat(names.subList(0, 2)).allMatch(hasReplica);

      await(
          node.localChanges()
              .update(names.get(0), it -> it.with(List.of(PolicyChange.hold(bytes("k"), false)))));
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> !hasReplica.test(names.get(0)));
      assertThat(names.get(1)).matches(hasReplica);
    }
  }

  /** Replaces the node's host by one that runs {@link #meanwhile} before each change. */
  private void delayChanges(ActorSystem<?> system) throws Exception {
    Catalog node = Catalog.get(system);
    String path = "/system/" + Catalog.NAME;
    await(
        Patterns.gracefulStop(
            await(system.classicSystem().actorSelection(path).resolveOne(AWAIT_TIMEOUT)),
            AWAIT_TIMEOUT));
    Behavior<CatalogHost.Command> host =
        Behaviors.receiveMessage(
            command -> {
              if (command instanceof CatalogHost.Delete && silences.getAndDecrement() > 0) {
                return Behaviors.same();
              } else if (command instanceof CatalogHost.Delete delete
                  && refusals.getAndDecrement() > 0) {
                delete.replyTo().tell(new CatalogHost.Outcome(Decision.UNAVAILABLE));
              } else if (command instanceof CatalogHost.Delete
                  || command instanceof CatalogHost.ChangePolicy) {
                meanwhile.get().thenRun(() -> command.run(node));
              } else {
                command.run(node);
              }
              return Behaviors.same();
            });
    // The name becomes available shortly after its actor terminates.
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> system.systemActorOf(host, Catalog.NAME, Props.empty()));
  }
}
