package dev.ringo.catalog;

import dev.ringo.retention.Decision;
import dev.ringo.retention.DomainRules;
import dev.ringo.retention.RuleChange;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.ReplicatedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.cluster.ddata.typed.javadsl.Replicator.Changed;
import akka.cluster.ddata.typed.javadsl.Replicator.Subscribe;
import akka.cluster.ddata.typed.javadsl.Replicator.SubscribeResponse;
import dev.ringo.cluster.ClusterView;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The actor that updates a node's view of the catalog, and answers members without a view. */
final class CatalogHost {

  private static final int MOST_LISTED = 500;

  /** Time for nodes to learn of a deletion at once. Others learn of it later. */
  private static final Duration TELL = Duration.ofSeconds(2);

  sealed interface Command
      permits ListDomains, AskForName, Delete, ChangeRules, LearnDeletion, Learned {
    void run(Catalog catalog);
  }

  /** A request for domains after a name, at most 500. */
  record ListDomains(
      Optional<DomainName> after, int most, ActorRef<Answer<List<CatalogEntry>>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      replyTo.tell(new DomainList(catalog.page(after, Math.min(most, MOST_LISTED))));
    }
  }

  /** Domains sorted by name; empty at the end of the list. */
  record DomainList(List<CatalogEntry> domains) implements Answer<List<CatalogEntry>> {
    @Override
    public List<CatalogEntry> value() {
      return domains;
    }
  }

  /** A request for the name under which a domain or table is kept, and for its rules. */
  record AskForName(DomainName given, ActorRef<Answer<KeptName>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      catalog
          .askForName(given, Catalog.DECIDE_TIMEOUT)
          .thenApply(kept -> kept.map(name -> new Named(new KeptName(name, catalog.rules(name)))))
          .thenAccept(answer -> answer.ifPresent(replyTo::tell));
    }
  }

  /**
   * A request for a deletion, which may arrive late or twice.
   *
   * @param given the stored name of the domain, so that a recreated domain is not affected
   */
  record Delete(
      DomainName given, boolean isTable, ActorRef<Answer<Decision>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      catalog
          .here()
          .delete(given, true, isTable)
          .thenAccept(done -> replyTo.tell(new Outcome(done)));
    }
  }

  /**
   * A request to change a retention policy.
   *
   * @param isExact whether {@code given} is the stored name, as in {@link Delete}
   */
  record ChangeRules(
      DomainName given,
      boolean isExact,
      List<RuleChange> changes,
      ActorRef<Answer<Decision>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      catalog
          .here()
          .change(given, isExact, changes)
          .thenAccept(done -> replyTo.tell(new Outcome(done)));
    }
  }

  /** The announcement that a domain or table was deleted. */
  record LearnDeletion(DomainName kept, ActorRef<Answer<Decision>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      catalog.delete(kept);
      replyTo.tell(new Outcome(Decision.DONE));
    }
  }

  /** An answer to another member. */
  sealed interface Answer<T> extends ControlMessage {
    T value();
  }

  record KeptName(DomainName name, DomainRules rules) {}

  record Named(KeptName value) implements Answer<KeptName> {}

  record Outcome(Decision value) implements Answer<Decision> {}

  private record Learned(SubscribeResponse<?> response) implements Command {
    @Override
    public void run(Catalog catalog) {
      if (response instanceof Changed<?> changed) {
        catalog.learn(changed.dataValue());
      }
    }
  }

  private CatalogHost() {}

  /** Announces a deletion to all reachable nodes, so that none uses the old name any more. */
  static CompletionStage<Void> tellAll(ClusterView nodes, DomainName deleted) {
    Function<ActorRef<Answer<Decision>>, Command> news =
        replyTo -> new LearnDeletion(deleted, replyTo);
    return CompletableFuture.allOf(
        nodes.membership().reachable().stream()
            .map(node -> nodes.ask(node, Catalog.NAME, news, TELL).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  static Behavior<Command> create(Catalog catalog, ActorRef<Replicator.Command> replicator) {
    return Behaviors.setup(
        context -> {
          SharedKeys.DOMAINS.all().forEach(key -> subscribe(context, replicator, key));
          SharedKeys.DELETED.all().forEach(key -> subscribe(context, replicator, key));
          SharedKeys.RULES.all().forEach(key -> subscribe(context, replicator, key));
          return Behaviors.receiveMessage(
              command -> {
                command.run(catalog);
                return Behaviors.same();
              });
        });
  }

  @SuppressWarnings("unchecked")
  private static <D extends ReplicatedData> void subscribe(
      ActorContext<Command> context, ActorRef<Replicator.Command> replicator, Key<D> key) {
    Class<SubscribeResponse<D>> type =
        (Class<SubscribeResponse<D>>) (Class<?>) SubscribeResponse.class;
    replicator.tell(new Subscribe<>(key, context.messageAdapter(type, Learned::new)));
  }
}
