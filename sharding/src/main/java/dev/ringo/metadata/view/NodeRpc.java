package dev.ringo.metadata.view;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import dev.ringo.cluster.Members;
import dev.ringo.ring.NodeId;
import dev.ringo.throttle.HedgeBudget;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Sends messages to the well-known actors of the nodes. Thread-safe. */
public final class NodeRpc {
  /** An unanswered request to the process with a UID. */
  private record PendingAsk(long uid, Runnable abort) {}

  private final Set<PendingAsk> pendingAsks = ConcurrentHashMap.newKeySet();

  private final Cluster cluster;
  private final ActorRefResolver resolver;
  private final ActorSystem<?> system;
  private final ClusterView view;
  private final HedgeBudget hedges;

  public NodeRpc(ActorSystem<?> system, ClusterView view) {
    this.system = system;
    this.view = view;
    this.hedges = new HedgeBudget(system);
    this.cluster = Cluster.get(system);
    this.resolver = ActorRefResolver.get(system);
    view.subscribe(this::abortAsksOfRemoved);
  }

  public HedgeBudget hedges() {
    return hedges;
  }

  private void abortAsksOfRemoved() {
    Set<Long> members = Members.uids(cluster);
    pendingAsks.stream()
        .filter(it -> !members.contains(it.uid()))
        .forEach(it -> system.executionContext().execute(it.abort()));
  }

  /** Returns a well-known actor on a node, if that is a member or this node. */
  public <T> Optional<ActorRef<T>> actorOn(NodeId node, String name) {
    return Optional.ofNullable(view.membership().addresses().get(node))
        .<ActorRef<T>>map(member -> actorAt(member.address(), name))
        .or(() -> view.self().filter(own -> own.id().equals(node)).map(own -> localActor(name)));
  }

  /** Returns a well-known actor on a node that runs without its store. */
  public <T> Optional<ActorRef<T>> actorOnGateway(NodeId node, String name) {
    return view.gateway(node).map(member -> actorAt(member, name));
  }

  private <T> ActorRef<T> actorAt(Address member, String name) {
    return resolver.resolveActorRef(member + "/system/" + name);
  }

  /** Sends a message to a well-known actor on a node; returns false if the node is not a member. */
  public boolean tell(NodeId node, String name, Object message) {
    Optional<ActorRef<Object>> actor = actorOn(node, name);
    actor.ifPresent(ref -> ref.tell(message));
    return actor.isPresent();
  }

  /**
   * Asks a well-known actor on a node; empty if it is not there, is removed meanwhile, or does not
   * respond in time.
   */
  public <Q, A> CompletionStage<Optional<A>> ask(
      NodeId node, String name, Function<ActorRef<A>, Q> request, Duration timeout) {
    UniqueAddress member = view.membership().addresses().get(node);
    CompletableFuture<Optional<A>> reply =
        ask(this.<Q>actorOn(node, name), request, timeout).toCompletableFuture();
    if (member == null || member.equals(cluster.selfMember().uniqueAddress())) {
      return reply;
    }
    PendingAsk pending = new PendingAsk(member.longUid(), () -> reply.complete(Optional.empty()));
    pendingAsks.add(pending);
    return reply.whenComplete((answer, failure) -> pendingAsks.remove(pending));
  }

  /** Like {@link #ask}, for an actor of this process, which need not be a member. */
  public <Q, A> CompletionStage<Optional<A>> askLocal(
      String name, Function<ActorRef<A>, Q> request, Duration timeout) {
    return ask(Optional.of(this.<Q>localActor(name)), request, timeout);
  }

  private <T> ActorRef<T> localActor(String name) {
    return actorAt(cluster.selfMember().address(), name);
  }

  <Q, A> CompletionStage<Optional<A>> ask(
      Optional<ActorRef<Q>> actor, Function<ActorRef<A>, Q> request, Duration timeout) {
    return actor.isEmpty()
        ? CompletableFuture.completedFuture(Optional.empty())
        : AskPattern.ask(actor.get(), request::apply, timeout, system.scheduler())
            .toCompletableFuture()
            // The actor system may terminate, which cancels its timers.
            .orTimeout(2 * timeout.toMillis(), TimeUnit.MILLISECONDS)
            .handleAsync((reply, failure) -> Optional.ofNullable(reply), system.executionContext());
  }

  /** Like {@link #ask}, but blocks until the reply or the timeout. */
  public <Q, A> Optional<A> await(
      NodeId node, String name, Function<ActorRef<A>, Q> request, Duration timeout) {
    return this.<Q, A>ask(node, name, request, timeout).toCompletableFuture().join();
  }

  /** Sends a request after a delay, even if the actor system has terminated by then. */
  public <T> CompletionStage<T> after(Duration delay, Supplier<CompletionStage<T>> request) {
    Executor later =
        CompletableFuture.delayedExecutor(
            delay.toMillis(), TimeUnit.MILLISECONDS, system.executionContext());
    return CompletableFuture.supplyAsync(request, later).thenCompose(stage -> stage);
  }
}
