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
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import dev.ringo.cluster.NodeRegistry.Exchange;
import dev.ringo.cluster.NodeRegistry.Exchanged;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.extension.PermanentActor;
import dev.ringo.membership.KnownNode;
import dev.ringo.membership.KnownNode.State;
import dev.ringo.membership.KnownNodes;
import dev.ringo.membership.Roster;
import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.NodeProfile;
import dev.ringo.ring.Ring;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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

  /** The {@link #absence} of a forgotten store, which exceeds every timeout. */
  public static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

  private enum Refresh {
    INSTANCE
  }

  /** Announces that a store is leaving and must receive no new replicas. */
  record Leaving(long store) implements ControlMessage {}

  /** Announces that other nodes have all replicas of a leaving store. */
  record HandedOver(long store) implements ControlMessage {}

  /** Asks another member which of the given addresses it has seen. */
  record GetSeen(List<String> members, ActorRef<Seen> replyTo) implements ControlMessage {}

  record Seen(List<String> members) implements ControlMessage {}

  /** A request to stop reporting a missing node that an operator has forgotten. */
  record Forget(String node) implements ControlMessage {}

  private final Cluster cluster;
  private final ActorRefResolver resolver;
  private final int tokensPerNode;
  private final NodeProfiles profiles;
  private final ActorSystem<?> system;
  private volatile Membership membership;

  /** The stores that are about to leave. */
  private final Set<Long> leaving = ConcurrentHashMap.newKeySet();

  /** The leaving stores whose handover is complete. Only the listener uses it. */
  private final Set<Long> handedOver = new HashSet<>();

  private volatile boolean isSelfLeaving;

  /** The time when a new node was last seen. */
  private volatile long joinedNanos = System.nanoTime();

  private final Duration rebalanceDelay;
  private final ActorRef<Object> listener;
  private final BucketPresence buckets;
  private final Absences absences = new Absences();
  private final UnseenMembers unseen = new UnseenMembers();
  private final Map<String, Long> missingSince = new ConcurrentHashMap<>();
  private final Logger log = LoggerFactory.getLogger(ClusterView.class);
  private final ProcessExits exits;
  private final NodeRegistry registry;
  private final boolean isInMemory;

  /** The processes that the registry gossips with. Only the listener uses it. */
  private Set<UniqueAddress> peers = Set.of();

  /** The addresses of running nodes, while this node waits for enough of them to form a cluster. */
  private volatile Optional<List<String>> waitingWith = Optional.empty();

  /** The forgotten nodes of which only the address was known. */
  private final Set<String> forgottenUnidentified = ConcurrentHashMap.newKeySet();

  private ClusterView(ActorSystem<?> system) {
    MetadataLog.get(system); this.cluster = Cluster.get(system);
    this.resolver = ActorRefResolver.get(system);
    this.system = system;
    this.tokensPerNode = system.settings().config().getInt("ringo.ring.tokens");
    this.rebalanceDelay = system.settings().config().getDuration("ringo.ring.rebalance-delay");
    this.profiles = new NodeProfiles(cluster.selfMember().uniqueAddress().longUid());
    this.membership =
        Membership.of(
            cluster.state(), leaving, nodes -> Ring.ofProfiles(profilesOf(nodes), tokensPerNode));
    this.buckets =
        new BucketPresence(
            cluster.selfMember().uniqueAddress().longUid(),
            () -> localActor(NAME).tell(Refresh.INSTANCE));
    this.exits = ProcessExits.get(system);
    this.isInMemory =
        self().isPresent() && !system.settings().config().getBoolean("ringo.store.on-disk");
    this.registry =
        new NodeRegistry(
            system,
            StoreMembers.voterOf(cluster.selfMember()).filter(store -> !isInMemory),
            () -> localActor(NAME).tell(Refresh.INSTANCE));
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
                        if (event instanceof NodeProfiles.Announcement state) {
                          if (profiles.record(state)) {
                            timers.startSingleTimer(Refresh.INSTANCE, REFRESH_SOON);
                          }
                        } else if (!handleUnseen(event)
                            && !buckets.handle(event, context.getSelf())) {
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
    } else if (event instanceof HandedOver other) {
      handedOver.add(other.store());
    } else if (event instanceof Forget lost) {
      markForgotten(lost.node());
    } else if (event instanceof MemberEvent change && hasHandedOver(change)) {
      StoreId store = StoreMembers.voterOf(change.member()).orElseThrow();
      registry.update(known -> known.mark(node -> node.store().equals(store), State.RETIRED));
    } else if (isSelfLeaving) {
      announceLeaving();
    }
    refresh();
  }

  /** Whether a store leaves the Akka cluster after a complete handover. */
  private boolean hasHandedOver(MemberEvent event) {
    MemberStatus status =
        event instanceof MemberRemoved removed ? removed.previousStatus() : event.member().status();
    return (status.equals(MemberStatus.leaving()) || status.equals(MemberStatus.exiting()))
        && Membership.storeOf(event.member().getRoles()).filter(handedOver::contains).isPresent();
  }

  private void refresh() {
    Membership now = Membership.of(cluster.state(), leaving, this::ringOf);
    if (!membership.addresses().values().containsAll(now.addresses().values())) {
      joinedNanos = System.nanoTime();
    }
    List<Long> sameProcesses = now.storesNotRestartedSince(membership);
    updateBuckets(now);
    membership = now;
    absences.update(membership, exits::isProvenDead);
    leaving.retainAll(sameProcesses);
    handedOver.retainAll(sameProcesses);
    unseen.update(
        now.addresses().values().stream().map(member -> hostPort(member.address())).toList());
    updateRegistry(now);
    askForUnseen();
    updateMissing();
    repeatAnnouncement();
  }

  private void updateBuckets(Membership now) {
    for (Member member : cluster.state().getMembers()) {
      if (member.hasRole(Membership.S3_ROLE)) {
        buckets.assume();
      }
    }
    Map<Long, Address> nodes =
        now.addresses().values().stream()
            .collect(Collectors.toMap(UniqueAddress::longUid, UniqueAddress::address));
    ActorRef<Object> self = localActor(NAME);
    long uid = cluster.selfMember().uniqueAddress().longUid();
    for (long node : buckets.update(memberUids(), nodes.keySet(), self)) {
      actorAt(nodes.get(node), NAME).tell(new BucketPresence.Query(uid, self));
    }
  }

  private Set<Long> memberUids() {
    Set<Long> uids = new HashSet<>();
    cluster.state().getMembers().forEach(member -> uids.add(member.uniqueAddress().longUid()));
    return uids;
  }

  public BucketPresence buckets() {
    return buckets;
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

  /** Whether this member is up, and is not a second process on a copy of a node's directory. */
  private boolean isUp(Membership now) {
    Member member = cluster.selfMember();
    return member.status().equals(MemberStatus.up())
        && !cluster.isTerminated()
        && (self().isEmpty() || now.addresses().containsValue(member.uniqueAddress()));
  }

  /** See {@link KnownNodes#awaitedAfterRollback}. */
  public List<KnownNode> awaitedAfterRollback(Stream<StoreId> stores) {
    KnownNodes known = known();
    return known.rollbackVersion() == 0
        ? List.of()
        : known.awaitedAfterRollback(stores.toList(), membership::contains);
  }

  private void updateRegistry(Membership now) {
    Predicate<StoreId> hasLostMemory =
        store -> isInMemory && absences.isDead(store.node(), store.store());
    registry.update(known -> new NodeTracker(now).track(known, this::isSelf, hasLostMemory));
    registry.get().addressesOf(State.FORGOTTEN, State.RETIRED).forEach(unseen::forget);
    // Once this member is up, all others know of it, and include it in their surveys.
    Set<UniqueAddress> reachable =
        isUp(now)
            ? otherRegistries(now).map(now.addresses()::get).collect(Collectors.toSet())
            : Set.of();
    if (!reachable.equals(peers)) {
      peers = reachable;
      Map<UniqueAddress, ActorRef<Object>> actors = new HashMap<>();
      reachable.forEach(peer -> actors.put(peer, actorAt(peer.address(), NodeRegistry.NAME)));
      registry.setPeers(actors);
    }
  }

  private Stream<NodeId> otherRegistries(Membership now) {
    return now.reachable().stream().filter(node -> !isSelf(node));
  }

  private boolean isSelf(NodeId node) {
    return Membership.nodeOf(cluster.selfMember().getRoles()).filter(node::equals).isPresent();
  }

  static String hostPort(Address address) {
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

  /**
   * Declares a node lost, on all members. Completes when the reachable stores have saved that or
   * timed out, and fails if this node cannot save it.
   *
   * @param node its name, or its address if nothing else is known
   * @param stores stores of the node that replica sets refer to, which may be unknown otherwise
   */
  public CompletionStage<Void> forget(String node, List<StoreId> stores, Duration timeout) {
    List<KnownNode> unknown =
        stores.stream()
            .filter(store -> registry.get().find(store).isEmpty())
            .map(store -> KnownNode.joined(store, node, ""))
            .toList();
    registry.update(known -> known.merge(unknown));
    markForgotten(node);
    tellAll(new Forget(node));
    listener.tell(Refresh.INSTANCE);
    Function<ActorRef<Exchanged>, Exchange> save = registry::exchange;
    CompletionStage<Optional<Exchanged>> local = askLocal(NodeRegistry.NAME, save, timeout);
    for (NodeId other : otherRegistries(membership).toList()) {
      local = local.thenCombine(ask(other, NodeRegistry.NAME, save, timeout), (own, theirs) -> own);
    }
    return local.thenAccept(
        reply -> {
          if (reply.filter(Exchanged::saved).isEmpty()) {
            throw new IllegalStateException(
                node + " is forgotten, but this node has not saved that yet: check its disk");
          }
        });
  }

  /** See {@link NodeRegistry#markSplit}. */
  void markSplit(Roster one, Roster other) {
    registry.markSplit(one, other);
  }

  private void markForgotten(String name) {
    if (unidentified().contains(name)) {
      forgottenUnidentified.add(name);
      unseen.forget(name);
    }
    Predicate<KnownNode> isLost =
        node ->
            (node.name().equals(name) || node.address().equals(name))
                && !membership.reaches(node.store());
    registry.update(known -> known.mark(isLost, State.FORGOTTEN));
  }

  /** Whether an operator has declared a store lost, and it is not a member. */
  public boolean isForgotten(NodeId node, long store) {
    StoreId voter = new StoreId(node, store);
    return !membership.contains(voter)
        && registry.get().find(voter).filter(it -> it.state() == State.FORGOTTEN).isPresent();
  }

  /** Returns the absent stores that may return with their replicas. */
  public Set<StoreId> awaitedStores() {
    return known()
        .in(State.MEMBER)
        .map(KnownNode::store)
        .filter(store -> !membership.contains(store))
        .filter(store -> !isInMemory || !isDead(store.node(), store.store()))
        .collect(Collectors.toSet());
  }

  /** Returns the names of the forgotten nodes that have not returned. */
  public List<String> forgottenNodes() {
    return registry.get().in(State.FORGOTTEN).map(KnownNode::name).distinct().sorted().toList();
  }

  /** Returns the addresses of forgotten nodes, as {@code HOST:PORT}, unless they are in use. */
  public Set<String> forgottenAddresses() {
    Set<String> addresses = new HashSet<>(forgottenUnidentified);
    registry.get().in(State.MEMBER).forEach(node -> addresses.remove(node.address()));
    addresses.addAll(registry.get().addressesOf(State.FORGOTTEN));
    addresses.remove("");
    return addresses;
  }

  /** Returns all stores that this member remembers, including former ones. */
  public KnownNodes known() {
    return registry.get();
  }

  /** Returns the nodes that belong to the cluster, whether they are running or not. */
  public Set<NodeId> knownNodes() {
    return known().in(State.MEMBER).map(node -> node.store().node()).collect(Collectors.toSet());
  }

  /**
   * Whether more than half of the {@link #knownNodes} are reachable members. At most one side of a
   * network partition has such a majority, unless an operator forgets the other side.
   */
  public boolean reachesMajorityOfKnownNodes() {
    return known().hasMajority(membership::reaches, unidentified().size());
  }

  /** Returns the addresses of missing nodes whose records are lost, as with a damaged file. */
  private List<String> unidentified() {
    return unseen.missing().stream()
        .filter(address -> known().all().stream().noneMatch(it -> it.address().equals(address)))
        .toList();
  }

  /**
   * Records that this node has restarted, and waits for more of its last members.
   *
   * @param running the addresses of those that are running, as {@code HOST:PORT}
   */
  public void waitForMajority(List<String> running) {
    waitingWith = Optional.of(running);
    listener.tell(Refresh.INSTANCE);
  }

  /** Ends {@link #waitForMajority}: the node has joined, and can serve requests. */
  public void endWaitForMajority() {
    waitingWith = Optional.empty();
  }

  /** Whether this node serves only the requests that an operator needs to forget lost nodes. */
  public boolean isWaitingForMajority() {
    return waitingWith.isPresent();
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
              boolean isForgotten =
                  known().in(State.FORGOTTEN).map(KnownNode::name).anyMatch(node::equals);
              log.info(isForgotten ? "{} was forgotten" : "{} is no longer missing", node);
            });
  }

  public List<String> missing() {
    Membership now = membership;
    Stream<NodeName> unreachable =
        now.addresses().keySet().stream()
            .filter(node -> !now.reachable().contains(node))
            .map(this::nameOf);
    List<String> running = waitingWith.orElse(List.of());
    // A node that has not joined yet cannot tell who is missing.
    boolean canTell = self().isEmpty() || !now.stores().isEmpty() || isWaitingForMajority();
    Stream<String> absent =
        new NodeTracker(now)
            .missing(known(), missingSince::containsKey)
            .filter(node -> canTell)
            .filter(node -> !isSelf(node.store().node()) && !running.contains(node.address()))
            .map(KnownNode::name);
    return Stream.of(unreachable.map(NodeName::toString), absent, unidentified().stream())
        .flatMap(names -> names)
        .filter(name -> !running.contains(name))
        .distinct()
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

  /** Announces that this node's handover is complete. Otherwise it is missing after it has left. */
  public void announceHandedOver() {
    Membership.storeOf(cluster.selfMember().getRoles())
        .ifPresent(store -> tellAll(new HandedOver(store)));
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

  /** Returns how long a store has been absent: zero if present, {@link #FOREVER} if forgotten. */
  public Duration absence(NodeId node, long store) {
    return isForgotten(node, store) ? FOREVER : absences.of(node, store);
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
    return ask(this.<Q>actorOn(node, name), request, timeout);
  }

  /** Like {@link #ask}, for an actor of this process, which need not be a member. */
  public <Q, A> CompletionStage<Optional<A>> askLocal(
      String name, Function<ActorRef<A>, Q> request, Duration timeout) {
    return ask(Optional.of(this.<Q>localActor(name)), request, timeout);
  }

  private <T> ActorRef<T> localActor(String name) {
    return actorAt(cluster.selfMember().address(), name);
  }

  private <Q, A> CompletionStage<Optional<A>> ask(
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
