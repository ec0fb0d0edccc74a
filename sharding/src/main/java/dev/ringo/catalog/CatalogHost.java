package dev.ringo.catalog;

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
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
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

  private static final int MAX_LISTED = 500;

  /** Timeout of a deletion broadcast. Nodes that miss it learn of the deletion later. */
  private static final Duration BROADCAST_TIMEOUT = Duration.ofSeconds(2);

  sealed interface Command
      permits ListDomains,
          ResolveName,
          Delete,
          ChangePolicy,
          StagePolicy,
          GetReplicaCount,
          SetReplicaCount,
          CompleteCreation,
          LearnDeletion,
          DataChanged {
    void run(Catalog catalog);
  }

  /** A request for domains after a name, at most 500. */
  record ListDomains(
      Optional<DomainName> after, int max, ActorRef<Reply<List<CatalogEntry>>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      replyTo.tell(new DomainList(catalog.listing(after, Math.min(max, MAX_LISTED))));
    }
  }

  /** Domains sorted by name; empty at the end of the list. */
  record DomainList(List<CatalogEntry> domains) implements Reply<List<CatalogEntry>> {
    @Override
    public List<CatalogEntry> value() {
      return domains;
    }
  }

  /** A request for the internal name and retention policy of a domain or table. */
  record ResolveName(DomainName visibleName, ActorRef<Reply<ResolvedName>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      catalog
          .resolveName(visibleName, Catalog.DECISION_TIMEOUT)
          .thenAccept(found -> found.ifPresent(name -> replyTo.tell(reply(catalog, name))));
    }

    private NameReply reply(Catalog catalog, DomainName found) {
      DomainName name = catalog.oldestLive(visibleName.baseName());
      Optional<ResolvedName> displaced =
          Optional.of(found)
              .filter(catalog::isDisplaced)
              .map(it -> new ResolvedName(it, catalog.policy(it), Optional.empty()));
      return new NameReply(new ResolvedName(name, catalog.policy(name), displaced));
    }
  }

  /**
   * A request for a deletion, which may arrive late or twice.
   *
   * @param visibleName the internal name of the domain, so that a recreated domain is not affected
   */
  record Delete(DomainName visibleName, boolean isTable, ActorRef<Reply<Decision>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      catalog
          .localChanges()
          .delete(visibleName, true, isTable)
          .thenAccept(decision -> replyTo.tell(new Outcome(decision)));
    }
  }

  /**
   * A request to change a retention policy.
   *
   * @param isExact whether {@code visibleName} is the internal name, as in {@link Delete}
   * @param basedOn see {@link CatalogChanges#change}
   */
  record ChangePolicy(
      DomainName visibleName,
      boolean isExact,
      List<PolicyChange> changes,
      Optional<Long> basedOn,
      ActorRef<Reply<Decision>> replyTo)
      implements Command, ControlMessage {

    @Override
    public void run(Catalog catalog) {
      catalog
          .localChanges()
          .change(visibleName, isExact, changes, basedOn)
          .thenAccept(decision -> replyTo.tell(new Outcome(decision)));
    }
  }

  /** See {@link Catalog#readReplicaCount}. */
  record GetReplicaCount(DomainName visibleName, ActorRef<Reply<Catalog.Count>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      catalog.countChanges().read(visibleName).thenApply(CountReply::new).thenAccept(replyTo::tell);
    }
  }

  record CountReply(Catalog.Count value) implements Reply<Catalog.Count> {}

  /** See {@link ReplicaCountChanges#set}. */
  record SetReplicaCount(
      DomainName internalName, int count, long basedOn, ActorRef<Reply<Decision>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      catalog
          .countChanges()
          .set(internalName, count, Optional.of(basedOn))
          .thenApply(Outcome::new)
          .thenAccept(replyTo::tell);
    }
  }

  /** See {@link Catalog#stagePolicy}. */
  record StagePolicy(ChunkInfo first, List<PolicyChange> changes, ActorRef<Reply<Decision>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      catalog
          .localChanges()
          .stage(first, changes)
          .thenApply(Outcome::new)
          .thenAccept(replyTo::tell);
    }
  }

  /** See {@link Catalog#completeCreation}. */
  record CompleteCreation(ChunkInfo first, ActorRef<Reply<Decision>> replyTo)
      implements Command, ControlMessage {
    @Override
    public void run(Catalog catalog) {
      catalog.localChanges().complete(first).thenApply(Outcome::new).thenAccept(replyTo::tell);
    }
  }

  /**
   * The announcement that a domain or table was deleted.
   *
   * @param policy has the pins that the deletion revoked
   */
  record LearnDeletion(
      DomainName internalName, RetentionPolicy policy, ActorRef<Reply<Decision>> replyTo)
      implements Command, ControlMessage {

    @Override
    public void run(Catalog catalog) {
      catalog.learn(internalName, policy);
      catalog.delete(internalName);
      replyTo.tell(new Outcome(Decision.DONE));
    }
  }

  /** A reply to another member. */
  sealed interface Reply<T> extends ControlMessage {
    T value();
  }

  /**
   * An internal name, which implies that all earlier domains of that name were deleted.
   *
   * @param displaced the requested domain, if it is a {@link Catalog#displaced} one
   */
  record ResolvedName(DomainName name, RetentionPolicy policy, Optional<ResolvedName> displaced) {}

  record NameReply(ResolvedName value) implements Reply<ResolvedName> {}

  record Outcome(Decision value) implements Reply<Decision> {}

  private record DataChanged(SubscribeResponse<?> response) implements Command {
    @Override
    public void run(Catalog catalog) {
      if (response instanceof Changed<?> changed) {
        catalog.learn(changed.dataValue());
      }
    }
  }

  private CatalogHost() {}

  /** Announces a deletion to all reachable nodes, so that none uses the old name any more. */
  static CompletionStage<Void> broadcastDeletion(
      ClusterView nodes, DomainName deleted, RetentionPolicy policy) {
    Function<ActorRef<Reply<Decision>>, Command> notification =
        replyTo -> new LearnDeletion(deleted, policy, replyTo);
    return broadcast(nodes, notification);
  }

  /** Makes all reachable nodes read a domain's policy from a majority. */
  static CompletionStage<Void> broadcastRefresh(ClusterView nodes, DomainName name) {
    return CatalogHost.<ResolvedName>broadcast(nodes, replyTo -> new ResolveName(name, replyTo));
  }

  private static <T> CompletionStage<Void> broadcast(
      ClusterView nodes, Function<ActorRef<Reply<T>>, Command> notification) {
    return CompletableFuture.allOf(
        nodes.membership().reachable().stream()
            .map(
                node ->
                    nodes
                        .ask(node, Catalog.NAME, notification, BROADCAST_TIMEOUT)
                        .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  static Behavior<Command> create(Catalog catalog, ActorRef<Replicator.Command> replicator) {
    return Behaviors.setup(
        context -> {
          SharedKeys.DOMAINS.all().forEach(key -> subscribe(context, replicator, key));
          // Pins have to be known before the tombstones that they revoke.
          SharedKeys.POLICIES.all().forEach(key -> subscribe(context, replicator, key));
          SharedKeys.DELETED.all().forEach(key -> subscribe(context, replicator, key));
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
    replicator.tell(new Subscribe<>(key, context.messageAdapter(type, DataChanged::new)));
  }
}
