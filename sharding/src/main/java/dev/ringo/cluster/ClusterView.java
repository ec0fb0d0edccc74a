package dev.ringo.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.Member;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.extension.PermanentActor;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.Ring;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The current membership, and references to the actors of other nodes. */
public final class ClusterView implements Extension {

  private static final ExtensionId<ClusterView> ID = new OnePerSystem<>(ClusterView::new);

  private static final Duration REFRESH = Duration.ofSeconds(1);

  /** Refresh delay after an event, because the cluster state may lag behind it. */
  private static final Duration REFRESH_SOON = Duration.ofMillis(20);

  private static final String NAME = "ringo-cluster-view";

  private enum Refresh {
    INSTANCE
  }

  /** Announces that a store is leaving and must receive no new replicas. */
  record Leaving(long store) implements ControlMessage {}

  /** Asks another member which of the given addresses it has seen. */
  record GetSeen(List<String> members, ActorRef<Seen> replyTo) implements ControlMessage {}

  record Seen(List<String> members) implements ControlMessage {}

  /** A request to stop reporting a missing node that an operator has forgotten. */
  record Forget(String node) implements ControlMessage {}

  private final Cluster cluster;
  private final ActorRefResolver resolver;
  private final int tokensPerNode;
  private final ActorSystem<?> system;
  private volatile Membership membership;
  private volatile Map<UniqueAddress, Integer> featureLevels;

  /** The stores that are about to leave. */
  private final Set<Long> leaving = ConcurrentHashMap.newKeySet();

  private volatile boolean isSelfLeaving;

  /** The time when a new node was last seen. */
  private volatile long joinedNanos = System.nanoTime();

  private final Duration rebalanceDelay;
  private final ActorRef<Object> listener;
  private final Absences absences = new Absences();
  private final UnseenMembers unseen = new UnseenMembers();
  private final Map<String, Long> missingSince = new ConcurrentHashMap<>();
  private final Logger log = LoggerFactory.getLogger(ClusterView.class);
  private final ProcessExits exits;

  private ClusterView(ActorSystem<?> system) {
    this.cluster = Cluster.get(system);
    this.resolver = ActorRefResolver.get(system);
    this.system = system;
    this.tokensPerNode = system.settings().config().getInt("ringo.ring.tokens");
    this.rebalanceDelay = system.settings().config().getDuration("ringo.ring.rebalance-delay");
    this.membership =
        Membership.of(cluster.state(), leaving, hosts -> Ring.of(hosts, tokensPerNode));
    this.featureLevels = readFeatureLevels();
    this.exits = ProcessExits.get(system);
    this.listener = PermanentActor.start(system, listener(), NAME, Props.empty());
  }

  public static ClusterView get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  private Behavior<Object> listener() {
    return Behaviors.withTimers(
        timers ->
            Behaviors.setup(
                context -> {
                  cluster
                      .subscriptions()
                      .tell(Subscribe.create(context.getSelf().narrow(), ClusterDomainEvent.class));
                  timers.startSingleTimer(Refresh.INSTANCE, REFRESH_SOON);
                  return Behaviors.receiveMessage(
                      event -> {
                        if (!handleUnseen(event)) {
                          timers.startSingleTimer(
                              Refresh.INSTANCE, event == Refresh.INSTANCE ? REFRESH : REFRESH_SOON);
                          onChange(event);
                        }
                        return Behaviors.same();
                      });
                }));
  }

  /**
   * Handles messages about unseen members; returns false for other events. These messages must not
   * cause a refresh, which asks all members again.
   */
  private boolean handleUnseen(Object event) {
    if (event instanceof GetSeen ask) {
      ask.replyTo().tell(new Seen(unseen.seenOf(ask.members())));
      return true;
    } else if (event instanceof Seen seen) {
      unseen.seenByAnother(seen.members());
      return true;
    }
    return false;
  }

  private void onChange(Object event) {
    if (event instanceof Leaving other) {
      leaving.add(other.store());
    } else if (event instanceof Forget lost) {
      absences.forget(lost.node());
      unseen.forget(lost.node());
    } else if (isSelfLeaving) {
      announceLeaving();
    }
    refresh();
  }

  private void refresh() {
    Membership now = Membership.of(cluster.state(), leaving, this::ringOf);
    if (!membership.addresses().values().containsAll(now.addresses().values())) {
      joinedNanos = System.nanoTime();
    }
    List<Long> sameProcesses = now.storesNotRestartedSince(membership);
    featureLevels = readFeatureLevels();
    membership = now;
    absences.update(membership, exits::isProvenDead, leaving);
    leaving.retainAll(sameProcesses);
    unseen.update(
        now.addresses().values().stream().map(member -> hostPort(member.address())).toList());
    askForUnseen();
    updateMissing();
  }

  private Map<UniqueAddress, Integer> readFeatureLevels() {
    Map<UniqueAddress, Integer> levels = new HashMap<>();
    for (Member member : cluster.state().getMembers()) {
      levels.put(member.uniqueAddress(), Membership.featureLevelOf(member.getRoles()));
    }
    return levels;
  }

  /** Whether a node is a member, and understands the messages of a feature. */
  public boolean supports(NodeId node, Feature feature) {
    return featureLevels.getOrDefault(membership.addresses().get(node), 0) >= feature.level();
  }

  /** Whether all nodes that are members understand the messages of a feature. */
  public boolean allSupport(Feature feature) {
    return membership.addresses().keySet().stream().allMatch(node -> supports(node, feature));
  }

  private static String hostPort(Address address) {
    return address.getHost().orElse("") + ":" + address.getPort().orElse(0);
  }

  private void askForUnseen() {
    List<String> missing = unseen.missing();
    if (!missing.isEmpty()) {
      GetSeen request = new GetSeen(missing, listener.narrow());
      membership.addresses().keySet().forEach(node -> tell(node, NAME, request));
    }
  }

  /** Sends a message to all members, including client members. */
  private void tellAll(ControlMessage message) {
    cluster.state().getMembers().forEach(member -> actorAt(member.address(), NAME).tell(message));
  }

  /** Expects the members, as {@code HOST:PORT}, that this node knew before its start. */
  public void expect(List<String> others) {
    unseen.expect(others);
    listener.tell(Refresh.INSTANCE);
  }

  /**
   * Whether enough nodes are absent that a domain may have all its replicas on them, and be unknown
   * to the others.
   */
  public boolean mayBeMissingDomains(int replicas) {
    return unseen.missing().size() >= replicas;
  }

  /** Returns the nodes that cannot be reached and did not leave gracefully. */
  public List<MissingNode> missingNodes() {
    Instant now = Instant.now();
    return missingSince.entrySet().stream()
        .map(
            node ->
                new MissingNode(
                    node.getKey(),
                    now.minusNanos(System.nanoTime() - node.getValue())
                        .truncatedTo(ChronoUnit.SECONDS)))
        .sorted(Comparator.comparing(MissingNode::name))
        .toList();
  }

  /** Removes a lost node from the missing nodes of all members. */
  public void forget(String node) {
    tellAll(new Forget(node));
  }

  private void updateMissing() {
    List<String> missing = missing();
    missing.stream()
        // A node that is shutting down no longer sees any members.
        .filter(node -> !cluster.isTerminated())
        .filter(node -> missingSince.putIfAbsent(node, System.nanoTime()) == null)
        .forEach(node -> log.warn("{} is missing", node));
    List.copyOf(missingSince.keySet()).stream()
        .filter(node -> !missing.contains(node))
        .forEach(
            node -> {
              missingSince.remove(node);
              log.info("{} is no longer missing", node);
            });
  }

  public List<String> missing() {
    Membership now = membership;
    Stream<NodeName> unreachable =
        now.addresses().keySet().stream()
            .filter(node -> !now.reachable().contains(node))
            .map(this::nameOf);
    return Stream.concat(
            Stream.concat(unreachable, absences.missing().stream()).map(NodeName::toString),
            unseen.missing().stream())
        .sorted()
        .toList();
  }

  /** Announces that this node is leaving. Repeated for members that join meanwhile. */
  private void announceLeaving() {
    Membership.storeOf(cluster.selfMember().getRoles())
        .ifPresent(store -> tellAll(new Leaving(store)));
  }

  /** Moves all replicas and owners away from this node. */
  public void leave() {
    isSelfLeaving = true;
    listener.tell(Refresh.INSTANCE);
  }

  public boolean isLeaving() {
    return isSelfLeaving;
  }

  /** Whether the process of a store is known to have exited, and its memory to be lost. */
  public boolean isDead(NodeId node, long store) {
    UniqueAddress member = membership.addresses().get(node);
    boolean isMember = Long.valueOf(store).equals(membership.stores().get(node));
    return isMember ? exits.isProvenDead(member) : absences.isDead(node, store);
  }

  /** Whether no node has joined recently, so that replicas may be rebalanced. */
  public boolean isSettled() {
    return System.nanoTime() - joinedNanos > rebalanceDelay.toNanos();
  }

  /** Returns how long a store has been absent; zero if it is present. */
  public Duration absence(NodeId node, long store) {
    return absences.of(node, store);
  }

  /** Reuses the last ring if possible, as a new one costs a few milliseconds. */
  private Ring ringOf(Map<NodeId, String> hosts) {
    Ring known = membership.ring();
    return known.hosts().equals(hosts) ? known : Ring.of(hosts, tokensPerNode);
  }

  public Membership membership() {
    return membership;
  }

  /** Returns this node, if it holds replicas. */
  public Optional<NodeName> self() {
    return Membership.nodeOf(cluster.selfMember().getRoles())
        .map(id -> new NodeName(id, Membership.hostOf(cluster.selfMember().getRoles()).orElse("")));
  }

  /** Returns the full name of a node, with an empty host if it is not a member. */
  public NodeName nameOf(NodeId node) {
    return new NodeName(node, membership.hosts().getOrDefault(node, ""));
  }

  /** Returns the version of the program that runs a node, empty if it is not a member. */
  public String versionOf(NodeId node) {
    for (Member member : cluster.state().getMembers()) {
      if (Membership.nodeOf(member.getRoles()).filter(node::equals).isPresent()) {
        return member.appVersion().version();
      }
    }
    return "";
  }

  /** Returns a well-known actor on a node, if that is a member. */
  public <T> Optional<ActorRef<T>> actorOn(NodeId node, String name) {
    return Optional.ofNullable(membership.addresses().get(node))
        .map(member -> actorAt(member.address(), name));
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

  /** Asks a well-known actor on a node; empty if it is not there or does not respond in time. */
  public <Q, A> CompletionStage<Optional<A>> ask(
      NodeId node, String name, Function<ActorRef<A>, Q> request, Duration timeout) {
    Optional<ActorRef<Q>> actor = actorOn(node, name);
    return actor.isEmpty()
        ? CompletableFuture.completedFuture(Optional.empty())
        : AskPattern.ask(actor.get(), request::apply, timeout, system.scheduler())
            .toCompletableFuture()
            // The actor system may terminate, which cancels its timers.
            .orTimeout(2 * timeout.toMillis(), TimeUnit.MILLISECONDS)
            .handleAsync((reply, failure) -> Optional.ofNullable(reply), system.executionContext());
  }

  /**
   * Asks the reachable nodes round-robin, starting at a random one; empty if none replies in time.
   *
   * @param attempt time after which the next node is asked; at most half of the timeout is used.
   *     Late replies are still accepted
   */
  public <Q, A> CompletionStage<Optional<A>> askRoundRobin(
      String name, Function<ActorRef<A>, Q> request, Duration timeout, Duration attempt) {
    Duration half = timeout.dividedBy(2).plusMillis(1);
    Duration each = half.compareTo(attempt) < 0 ? half : attempt;
    return askRoundRobin(ThreadLocalRandom.current().nextInt(), name, request, timeout, each);
  }

  private <Q, A> CompletionStage<Optional<A>> askRoundRobin(
      int index,
      String name,
      Function<ActorRef<A>, Q> request,
      Duration remaining,
      Duration attempt) {
    List<NodeId> nodes = membership.reachable().stream().sorted().toList();
    if (nodes.isEmpty() || remaining.isNegative() || remaining.isZero()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    CompletableFuture<Optional<A>> reply =
        ask(nodes.get(Math.floorMod(index, nodes.size())), name, request, remaining)
            .toCompletableFuture();
    return reply
        .copy()
        .completeOnTimeout(Optional.empty(), attempt.toNanos(), TimeUnit.NANOSECONDS)
        .thenCompose(
            early ->
                early.isPresent()
                    ? reply
                    : either(
                        reply,
                        askRoundRobin(
                            index + 1, name, request, remaining.minus(attempt), attempt)));
  }

  /** Returns the first of two replies that is not empty. */
  private static <A> CompletionStage<Optional<A>> either(
      CompletionStage<Optional<A>> one, CompletionStage<Optional<A>> other) {
    return one.thenCompose(reply -> reply.isPresent() ? one : other)
        .applyToEither(other.thenCompose(reply -> reply.isPresent() ? other : one), first -> first);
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
