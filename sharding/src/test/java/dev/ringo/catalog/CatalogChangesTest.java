package dev.ringo.catalog;

import dev.ringo.retention.Decision;
import dev.ringo.retention.DomainRules;
import dev.ringo.retention.RuleChange;
import static dev.ringo.client.internal.LocalCluster.PATIENCE;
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
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.client.RingoClient;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.replica.LocalCopies;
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

/** Deletions and changes of rules, when messages come late. */
@Tag("system")
final class CatalogChangesTest {

  private static final DomainName NAME = DomainName.of("letters");
  private static final List<RuleChange> KEEP = List.of(RuleChange.keep(Duration.ofDays(1)));

  /** The step before the node handles a change. */
  private volatile Supplier<CompletionStage<?>> meanwhile;

  /** The number of deletions for which the node will find no majority. */
  private final AtomicInteger refusals = new AtomicInteger();

  /** The number of deletions that the node will not answer, before those. */
  private final AtomicInteger silences = new AtomicInteger();

  private static CompletionStage<Boolean> create(Catalog node, DomainName name) {
    return node.publishAndAwait(new ChunkInfo(node.current(name), 0, 0, false, false, 1), 1);
  }

  @Test
  void aResentChangeDoesNotHitTheNextDomainOfItsName() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      Catalog node = Catalog.get(cluster.system(0));
      Catalog member = Catalog.get(cluster.system(1));
      delayChanges(cluster.system(0));
      await(create(node, NAME));

      meanwhile = () -> node.delete(NAME, false, PATIENCE).thenCompose(done -> create(node, NAME));
      Decision deletion = await(member.delete(NAME, false, PATIENCE));
      assertThat(node.find(NAME.after(1))).isPresent();
      Decision change = await(member.changeRules(NAME, KEEP, PATIENCE));
      assertThat(node.rules(NAME.after(2))).isEqualTo(DomainRules.NONE);
      assertThat(List.of(deletion, change)).containsOnly(Decision.UNKNOWN);

      meanwhile = () -> node.delete(NAME, false, PATIENCE);
      assertThat(await(member.delete(NAME, false, PATIENCE))).isEqualTo(Decision.DONE);
      assertThat(await(member.delete(NAME, false, PATIENCE))).isEqualTo(Decision.NO_SUCH_DOMAIN);
    }
  }

  @Test
  void aChangeIsRepeatedUntilMostNodesAnswer() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      RingoClient member = RingoClient.get(cluster.system(1));
      delayChanges(cluster.system(0));
      meanwhile = () -> CompletableFuture.completedFuture(null);
      await(member.create(NAME, CreateOptions.within(PATIENCE)));

      refusals.set(2);
      assertThat(await(member.delete(NAME, PATIENCE))).isInstanceOf(DeleteResult.Deleted.class);
      assertThat(refusals.get()).isNegative();

      // The first node may still do it, so the refusal of the next one decides nothing.
      silences.set(1);
      refusals.set(1);
      Catalog catalog = Catalog.get(cluster.system(1));
      assertThat(await(catalog.delete(NAME, false, Duration.ofSeconds(14))))
          .isEqualTo(Decision.UNKNOWN);
      Awaitility.await("a second attempt").atMost(PATIENCE).until(() -> refusals.get() == 0);
    }
  }

  @Test
  void aNameIsNotToldWithoutMostNodes() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(2, 1, Map.of())) {
      ActorSelection replicator =
          cluster.system(1).classicSystem().actorSelection("/system/ringo-catalog-replicator");
      InternalActorRef stalled = (InternalActorRef) await(replicator.resolveOne(PATIENCE));
      // Replicators that have just started know no other node yet, and may have no child to
      // suspend.
      await(Catalog.get(cluster.system(1)).askForName(NAME, PATIENCE));
      stalled.suspend();
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> !await(Catalog.get(cluster.system(0)).refresh(NAME)));
      for (int member : new int[] {0, 2}) {
        assertThat(
                await(Catalog.get(cluster.system(member)).askForName(NAME, Duration.ofSeconds(3))))
            .isEmpty();
      }
      CompletionStage<Optional<DomainName>> name =
          Catalog.get(cluster.system(0)).askForName(NAME, PATIENCE);
      stalled.resume(null);
      assertThat(await(name)).contains(NAME);
    }
  }

  /** The test deletes as a part of the cluster does that went on alone with older rules. */
  @Test
  void theCopiesOfADeletedDomainStayWhileALockOrAHoldProtectsThem() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      ActorSystem<?> system = cluster.system(0);
      Catalog node = Catalog.get(system);
      Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
      List<RuleChange> rules =
          List.of(RuleChange.hold(bytes("k"), true), RuleChange.comply(tomorrow), KEEP.get(0));
      List<DomainName> names = Stream.of("held", "locked", "free").map(DomainName::of).toList();
      Predicate<DomainName> hasCopy =
          name -> LocalCopies.get(system).copyOf(ChunkId.of(0, name)).isPresent();
      for (int i = 0; i < names.size(); i++) {
        await(RingoClient.get(system).create(names.get(i), CreateOptions.within(PATIENCE)));
        await(node.changeRules(names.get(i), List.of(rules.get(i)), PATIENCE));
        node.delete(names.get(i));
      }
      Awaitility.await().atMost(PATIENCE).until(() -> !hasCopy.test(names.get(2)));
      assertThat(names.subList(0, 2)).allMatch(hasCopy);

      await(node.here().update(names.get(0), List.of(RuleChange.hold(bytes("k"), false))));
      Awaitility.await().atMost(PATIENCE).until(() -> !hasCopy.test(names.get(0)));
      assertThat(names.get(1)).matches(hasCopy);
    }
  }

  /** Replaces the node's host by one that takes the step {@link #meanwhile} before each change. */
  private void delayChanges(ActorSystem<?> system) throws Exception {
    Catalog node = Catalog.get(system);
    String path = "/system/" + Catalog.NAME;
    await(
        Patterns.gracefulStop(
            await(system.classicSystem().actorSelection(path).resolveOne(PATIENCE)), PATIENCE));
    Behavior<CatalogHost.Command> host =
        Behaviors.receiveMessage(
            command -> {
              if (command instanceof CatalogHost.Delete && silences.getAndDecrement() > 0) {
                return Behaviors.same();
              } else if (command instanceof CatalogHost.Delete delete
                  && refusals.getAndDecrement() > 0) {
                delete.replyTo().tell(new CatalogHost.Outcome(Decision.UNAVAILABLE));
              } else if (command instanceof CatalogHost.Delete
                  || command instanceof CatalogHost.ChangeRules) {
                meanwhile.get().thenRun(() -> command.run(node));
              } else {
                command.run(node);
              }
              return Behaviors.same();
            });
    // The name is free a moment after the end of its actor.
    Awaitility.await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .untilAsserted(() -> system.systemActorOf(host, Catalog.NAME, Props.empty()));
  }
}
