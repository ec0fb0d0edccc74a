package dev.ringo.metadata.view;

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
import dev.ringo.cluster.Members;
import dev.ringo.cluster.Membership;
import dev.ringo.cluster.NodeProfiles;
import dev.ringo.cluster.ProcessExits;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.extension.PermanentActor;
import dev.ringo.metadata.host.LogState;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.DiskFailure;
import dev.ringo.metadata.image.StoreRegistration;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.NodeProfile;
import dev.ringo.ring.Ring;
import dev.ringo.ring.StoreId;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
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

/** The current membership, and references to the actors of other nodes. */
public final class ClusterView implements Extension {

  private static final ExtensionId<ClusterView> ID = new OnePerSystem<>(ClusterView::new);

  private static final Duration REFRESH = Duration.ofSeconds(1);

  /** Refresh delay after an event, because the cluster state may lag behind it. */
  private static final Duration REFRESH_SOON = Duration.ofMillis(20);

  private static final Duration RETIRE_TIMEOUT = Duration.ofSeconds(30);
  private static final String NAME = "ringo-cluster-view";

  /** The {@link #absence} of a forgotten or retired store, which exceeds every timeout. */
  public static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

  private enum Refresh {
    INSTANCE
  }

  /** Announces that a store is leaving and must receive no new replicas. */
  record Leaving(long store) implements ControlMessage {}

  /** Asks the members to retire the store of a process, whose own log may have failed too. */
  record DiskFailed(long uid, DiskFailure failure) implements ControlMessage {}

  private final Cluster cluster;
  private final ActorRefResolver resolver;
  private final int tokensPerNode;
  private final NodeProfiles profiles;
  private final ActorSystem<?> system;
  private volatile Membership membership;

  /** The reachable members whose stores are retired. */
  private volatile Map<NodeId, Address> gateways = Map.of();

  /** The stores that are about to leave. */
  private final Set<Long> leaving = ConcurrentHashMap.newKeySet();

  private volatile boolean isSelfLeaving;

  /** The time when a new node was last seen. */
  private volatile long joinedNanos = System.nanoTime();

  /** An unanswered request to the process with a UID. */
  private record PendingAsk(long uid, Runnable abort) {}

  private final Set<PendingAsk> pendingAsks = ConcurrentHashMap.newKeySet();

  private final Duration rebalanceDelay;
  private final ActorRef<Object> listener;

  private final Absences absences = new Absences();
  private final MissingNodes missing;
  private final MetadataLog log;
  private final ProcessExits exits;

  private final boolean isInMemory;

  private ClusterView(ActorSystem<?> system) {
    this.log = MetadataLog.get(system);
    this.cluster = Cluster.get(system);
    this.resolver = ActorRefResolver.get(system);
    this.system = system;
    this.tokensPerNode = system.settings().config().getInt("ringo.ring.tokens");
    this.rebalanceDelay = system.settings().config().getDuration("ringo.ring.rebalance-delay");
    this.profiles = new NodeProfiles(cluster.selfMember().uniqueAddress().longUid());
    this.membership =
        Membership.of(
            cluster.state(),
            image(),
            leaving,
            nodes -> Ring.ofProfiles(profilesOf(nodes), tokensPerNode));

    this.exits = ProcessExits.get(system);
    this.isInMemory =
        self().isPresent() && !system.settings().config().getBoolean("ringo.store.on-disk");
    this.missing = new MissingNodes(Members.storeOf(cluster.selfMember()));
    this.listener = PermanentActor.start(system, listener(), NAME, Props.empty());
    log.onMinorityChanged(() -> listener.tell(Refresh.INSTANCE));
    log.subscribe(
        delta -> {
          if (delta.changesMembers()) {
            listener.tell(delta);
          }
        });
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
                        if (event instanceof NodeProfiles.Announcement state) {
                          if (profiles.record(state)) {
                            timers.startSingleTimer(Refresh.INSTANCE, REFRESH_SOON);
                          }
                        } else {
                          timers.startSingleTimer(
                              Refresh.INSTANCE, event == Refresh.INSTANCE ? REFRESH : REFRESH_SOON);
                          onChange(event);
                        }
                        return Behaviors.same();
                      });
                }));
  }

  private void onChange(Object event) {
    if (event instanceof Leaving other) {
      leaving.add(other.store());
    } else if (event instanceof DiskFailed failed) {
      log.propose(new ClusterRecord.RetireStore(failed.uid(), failed.failure()), RETIRE_TIMEOUT);
    } else if (isSelfLeaving) {
      announceLeaving();
    }
    refresh();
  }

  private void refresh() {
    LogState metadata = log.state();
    Membership now =
        Membership.of(cluster.state(), metadata.snapshot().cluster(), leaving, this::ringOf);
    if (!membership.addresses().values().containsAll(now.addresses().values())) {
      joinedNanos = System.nanoTime();
    }
    List<Long> sameProcesses = now.storesNotRestartedSince(membership);

    membership = now;
    gateways = findGateways();
    absences.update(membership, exits::isProvenDead);
    leaving.retainAll(sameProcesses);
    // A node that is shutting down no longer sees any members.
    if (!cluster.isTerminated()) {
      missing.update(now, gateways.keySet(), metadata);
    }
    Set<Long> members = memberUids();
    pendingAsks.stream()
        .filter(it -> !members.contains(it.uid()))
        .forEach(it -> system.executionContext().execute(it.abort()));
    repeatAnnouncement();
  }

  private Map<NodeId, Address> findGateways() {
    Map<NodeId, Address> found = new HashMap<>();
    for (Member member : cluster.state().getMembers()) {
      image()
          .findProcess(Members.uidOf(member))
          .filter(
              it ->
                  it.isRetired()
                      && !image().downed().contains(it.location().uid())
                      && !cluster.state().getUnreachable().contains(member))
          .ifPresent(it -> found.put(it.store().node(), member.address()));
    }
    return found;
  }

  void retire(DiskFailure failure) {
    tellAll(new DiskFailed(Members.uidOf(cluster.selfMember()), failure));
  }

  private Set<Long> memberUids() {
    Set<Long> uids = new HashSet<>();
    cluster.state().getMembers().forEach(member -> uids.add(member.uniqueAddress().longUid()));
    return uids;
  }

  private void repeatAnnouncement() {
    profiles.update(memberUids()).ifPresent(this::tellOthers);
  }

  private void tellOthers(NodeProfiles.Announcement state) {
    for (Member member : cluster.state().getMembers()) {
      if (member.uniqueAddress().longUid() != state.uid()) {
        actorAt(member.address(), NAME).tell(state);
      }
    }
  }

  /** Sets the parts of this node's {@link NodeProfile} that are not cluster roles. */
  public void announce(boolean isWeighted, boolean isFull) {
    long uid = cluster.selfMember().uniqueAddress().longUid();
    if (profiles.record(new NodeProfiles.Announcement(uid, isWeighted, isFull))) {
      listener.tell(Refresh.INSTANCE);
    }
  }

  public NodeProfiles profiles() {
    return profiles;
  }

  /** Sends a message to all members, including client members. */
  private void tellAll(ControlMessage message) {
    cluster.state().getMembers().forEach(member -> actorAt(member.address(), NAME).tell(message));
  }

  /** Returns the stores in this member's metadata image. */
  public ClusterImage image() {
    return log.image().cluster();
  }

  /** Returns the nodes that cannot be reached and did not leave gracefully, sorted by name. */
  public List<MissingNode> missingNodes() {
    return missing.all();
  }

  /** Returns the names of the {@link #missingNodes}. */
  public List<String> missing() {
    return missing.names();
  }

  public boolean isForgotten(NodeId node, long store) {
    return image().isForgotten(new StoreId(node, store));
  }

  /** See {@link MetadataLog#isInMinority}. */
  public boolean isInMinority() {
    return log.isInMinority();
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

  /** Whether replicas are kept in memory, so that they are lost when their node stops. */
  public boolean isInMemory() {
    return isInMemory;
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

  /**
   * Returns how long a store has been absent: zero if present, {@link #FOREVER} if forgotten or
   * retired.
   */
  public Duration absence(NodeId node, long store) {
    boolean isRetired =
        image().find(new StoreId(node, store)).filter(StoreRegistration::isRetired).isPresent();
    return isRetired || isForgotten(node, store) ? FOREVER : absences.of(node, store);
  }

  /** Reuses the last ring if possible, as a new one costs a few milliseconds. */
  private Ring ringOf(Map<NodeId, Member> nodes) {
    Ring known = membership.ring();
    Map<NodeId, NodeProfile> current = profilesOf(nodes);
    return known.profiles().equals(current) ? known : Ring.ofProfiles(current, tokensPerNode);
  }

  private Map<NodeId, NodeProfile> profilesOf(Map<NodeId, Member> nodes) {
    Map<NodeId, NodeProfile> all = new HashMap<>();
    nodes.forEach((node, member) -> all.put(node, profiles.of(member)));
    return all;
  }

  public Membership membership() {
    return membership;
  }

  /** Returns this node, if it holds replicas. */
  public Optional<NodeName> self() {
    return Membership.nodeOf(cluster.selfMember().getRoles())
        .map(id -> new NodeName(id, Membership.hostOf(cluster.selfMember().getRoles()).orElse("")));
  }

  /** Returns this node's id, even if its store is retired. */
  public Optional<NodeId> ownNode() {
    return Membership.anyNodeOf(cluster.selfMember().getRoles());
  }

  /** Returns a well-known actor on a node that runs without its store. */
  public <T> Optional<ActorRef<T>> actorOnGateway(NodeId node, String name) {
    return Optional.ofNullable(gateways.get(node)).map(member -> actorAt(member, name));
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

  /** Returns a well-known actor on a node, if that is a member or this node. */
  public <T> Optional<ActorRef<T>> actorOn(NodeId node, String name) {
    return Optional.ofNullable(membership.addresses().get(node))
        .<ActorRef<T>>map(member -> actorAt(member.address(), name))
        .or(() -> self().filter(own -> own.id().equals(node)).map(own -> localActor(name)));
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
    UniqueAddress member = membership.addresses().get(node);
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
