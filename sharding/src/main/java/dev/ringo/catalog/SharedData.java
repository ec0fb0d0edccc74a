package dev.ringo.catalog;

import static scala.jdk.javaapi.DurationConverters.toScala;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.ReplicatedData;
import akka.cluster.ddata.ReplicatorSettings;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.cluster.ddata.typed.javadsl.Replicator.Get;
import akka.cluster.ddata.typed.javadsl.Replicator.GetResponse;
import akka.cluster.ddata.typed.javadsl.Replicator.GetSuccess;
import akka.cluster.ddata.typed.javadsl.Replicator.NotFound;
import akka.cluster.ddata.typed.javadsl.Replicator.ReadConsistency;
import akka.cluster.ddata.typed.javadsl.Replicator.ReadFrom;
import akka.cluster.ddata.typed.javadsl.Replicator.ReadMajority;
import akka.cluster.ddata.typed.javadsl.Replicator.Update;
import akka.cluster.ddata.typed.javadsl.Replicator.UpdateResponse;
import akka.cluster.ddata.typed.javadsl.Replicator.UpdateSuccess;
import akka.cluster.ddata.typed.javadsl.Replicator.WriteConsistency;
import com.typesafe.config.Config;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.journal.FileJournal;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** The data that all storage nodes share, in a replicator separate from Cluster Sharding's. */
final class SharedData {

  /** Value size in bytes above which a warning is logged. */
  private static final int WARN_SIZE_BYTES = 1024 * 1024;

  private final ActorSystem<?> system;
  private final ActorRef<Replicator.Command> replicator;

  SharedData(ActorSystem<?> system, Config settings) {
    this.system = system;
    ReplicatorSettings replication =
        akka.cluster.ddata.typed.javadsl.ReplicatorSettings.create(system)
            .withRole(Membership.STORE_ROLE)
            .withGossipInterval(toScala(settings.getDuration("gossip-interval")))
            .withNotifySubscribersInterval(toScala(settings.getDuration("notify-interval")))
            .withDurableKeys(Set.of("deleted-*", "rules-*"))
            .withDurableStoreProps(
                system.settings().config().getBoolean("ringo.store.on-disk")
                    ? CatalogFiles.props(FileJournal.directory(system))
                    : CatalogMemory.props(NodeMemory.get(system).catalog()))
            .withLogDataSizeExceeding(WARN_SIZE_BYTES);
    replicator =
        system.systemActorOf(
            Replicator.behavior(replication), "ringo-catalog-replicator", Props.empty());
  }

  ActorRef<Replicator.Command> replicator() {
    return replicator;
  }

  /** Changes a value; false if not enough nodes have confirmed it in time. Never fails. */
  <D extends ReplicatedData> CompletionStage<Boolean> update(
      Key<D> key,
      D initial,
      WriteConsistency consistency,
      Duration timeout,
      Function<D, D> change) {
    return ask(
        (ActorRef<UpdateResponse<D>> replyTo) ->
            new Update<>(key, initial, consistency, replyTo, change),
        timeout,
        UpdateSuccess.class::isInstance);
  }

  /** Reads a value from a majority of the nodes; false if that takes too long. Never fails. */
  <D extends ReplicatedData> CompletionStage<Boolean> read(
      Key<D> key, Duration timeout, Consumer<D> found) {
    return read(key, new ReadMajority(timeout), timeout, found);
  }

  /** Reads a value from all reachable nodes of the ring; false until this node is on the ring. */
  <D extends ReplicatedData> CompletionStage<Boolean> readReachable(
      Key<D> key, Duration timeout, Consumer<D> found) {
    ClusterView view = ClusterView.get(system);
    Membership now = view.membership();
    List<NodeId> nodes = now.ring().nodes().stream().filter(now.reachable()::contains).toList();
    ReadConsistency all =
        nodes.size() > 1 ? new ReadFrom(nodes.size(), timeout) : Replicator.readLocal();
    return read(key, all, timeout, found)
        .thenApply(isRead -> isRead && nodes.contains(view.self().orElseThrow().id()));
  }

  <D extends ReplicatedData> CompletionStage<Boolean> read(
      Key<D> key, ReadConsistency consistency, Duration timeout, Consumer<D> found) {
    return ask(
        (ActorRef<GetResponse<D>> replyTo) -> new Get<>(key, consistency, replyTo),
        timeout,
        response -> {
          if (response instanceof GetSuccess<D> success) {
            found.accept(success.get(key));
          }
          return response instanceof GetSuccess || response instanceof NotFound;
        });
  }

  /** Asks the replicator, which has its own timeout. */
  private <R> CompletionStage<Boolean> ask(
      Function<ActorRef<R>, Replicator.Command> request,
      Duration timeout,
      Function<R, Boolean> outcome) {
    Duration limit = timeout.multipliedBy(2);
    return AskPattern.ask(replicator, request::apply, limit, system.scheduler())
        .toCompletableFuture()
        // The actor system may terminate, which cancels its timers.
        .orTimeout(2 * limit.toMillis(), TimeUnit.MILLISECONDS)
        .handleAsync(
            (response, failure) -> failure == null && outcome.apply(response),
            system.executionContext());
  }
}
