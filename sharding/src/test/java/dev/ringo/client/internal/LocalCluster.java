package dev.ringo.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorCell;
import akka.actor.ActorRefWithCell;
import akka.actor.Address;
import akka.actor.BootstrapSetup;
import akka.actor.CoordinatedShutdown;
import akka.actor.InternalActorRef;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.cluster.Membership;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.RingoStore;
import dev.ringo.embedded.Services;
import dev.ringo.metadata.ChunkStates;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.NotStored;
import dev.ringo.monitoring.MetadataHealth;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;

/** A cluster in this JVM, with an actor system for each member. */
public final class LocalCluster implements AutoCloseable {

  /** The time that a step may take, on a machine that may be busy. */
  public static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(3);

  /** The timeout keeps a busy machine from resending conditional writes. */
  private static final Map<String, Object> SHARED_SETTINGS =
      Map.of(
          "ringo.domain.chunk-size",
          20_000,
          "ringo.table.compaction-threshold",
          "2 KiB",
          "ringo.client.attempt-timeout",
          "5 s");

  private static LocalCluster shared;

  private final AtomicInteger users = new AtomicInteger(1);
  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final Map<String, Object> settings;

  private LocalCluster(Map<String, Object> settings) {
    this.settings = settings;
  }

  /**
   * Returns the cluster for tests that inject no faults: members 0 to 2 with replicas in memory,
   * and member 3 without. Other tests use it at the same time, so names of domains and tables must
   * be unique. It stops when its last user closes it; {@code @Order(0)} runs the users together.
   */
  public static synchronized LocalCluster shared() {
    if (shared == null || shared.users.updateAndGet(count -> count == 0 ? 0 : count + 1) == 0) {
      shared = start(3, 1, SHARED_SETTINGS);
    }
    return shared;
  }

  /** Starts members with replicas, and then members without. */
  public static LocalCluster start(int stores, int others, Map<String, Object> settings) {
    ClusterStartThrottle.acquire();
    LocalCluster cluster = new LocalCluster(settings);
    try {
      for (int i = 0; i < stores + others; i++) {
        cluster.systems.add(system(i < stores, settings));
      }
      cluster.systems.forEach(cluster::join);
      cluster.awaitAllUp();
      cluster.systems.subList(0, stores).forEach(RingoStore::start);
      return cluster;
    } catch (RuntimeException e) {
      // Does not wait for termination, which could fail too and hide this failure.
      cluster.systems.forEach(ActorSystem::terminate);
      ClusterStartThrottle.release();
      throw e;
    }
  }

  /** Starts another member with replicas, and returns its number. */
  public int join() {
    return joinAndStart(system(true, settings));
  }

  /** Starts a member with replicas, whose join may make the others leave before all are seen up. */
  void joinAsSuccessor() {
    ActorSystem<Void> late = system(true, settings);
    systems.add(late);
    join(late);
    RingoStore.start(late);
  }

  /** Starts another member with replicas and with settings of its own, and returns its number. */
  public int join(Map<String, Object> own) {
    Map<String, Object> all = new HashMap<>(settings);
    all.putAll(own);
    return joinAndStart(system(true, all));
  }

  /** Starts another member with replicas on disk, and returns its number. */
  public int join(NodeDirectory directory) {
    return join(directory, Map.of());
  }

  public int join(NodeDirectory directory, Map<String, Object> own) {
    Config onDisk =
        ConfigFactory.parseMap(own)
            .withFallback(ConfigFactory.parseMap(settings))
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of("ringo.journal.directory", directory.path().toString())))
            .withFallback(ConfigFactory.parseResources("ringo-disk.conf"));
    return joinAndStart(
        system(Membership.roles(directory.node(), directory.store(), "localhost"), onDisk));
  }

  /** Starts a member whose replicas in memory outlive it, like those of a node that rejoins. */
  int join(Set<String> roles, NodeMemory memory) {
    Config own =
        ConfigFactory.parseMap(Map.of("akka.cluster.roles", List.copyOf(roles)))
            .withFallback(ConfigFactory.parseMap(settings));
    ActorSystemSetup setup = ActorSystemSetup.create(BootstrapSetup.create(config(own)), memory);
    return joinAndStart(ActorSystem.create(Behaviors.empty(), "ringo", setup));
  }

  private int joinAndStart(ActorSystem<Void> late) {
    systems.add(late);
    join(late);
    awaitAllUp();
    RingoStore.start(late);
    return systems.size() - 1;
  }

  private static ActorSystem<Void> system(boolean store, Map<String, Object> settings) {
    return system(
        store ? Membership.roles(NodeId.random(), "localhost") : Set.of(),
        ConfigFactory.parseMap(settings));
  }

  private static ActorSystem<Void> system(Set<String> roles, Config settings) {
    Config withRoles =
        settings.withFallback(
            ConfigFactory.parseMap(Map.of("akka.cluster.roles", List.copyOf(roles))));
    return ActorSystem.create(Behaviors.empty(), "ringo", config(withRoles));
  }

  /** Returns the configuration of a member in a test, with settings that override it. */
  public static Config config(Config own) {
    return own.withFallback(ConfigFactory.parseResources("cluster-test.conf"))
        .withFallback(ConfigFactory.parseResources("ringo-cluster.conf"))
        .withFallback(ConfigFactory.load())
        .resolve();
  }

  private void join(ActorSystem<Void> system) {
    // As on a real node, the view starts first. Otherwise it would miss the first gossip.
    Services.of(system).member().view();
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(Cluster.get(systems.get(0)).selfMember().address()));
  }

  private void awaitAllUp() {
    Awaitility.await("all members to be up")
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(
                        systems.stream().filter(it -> !seesAllUp(it)).map(LocalCluster::describe))
                    .isEmpty());
  }

  private static String describe(ActorSystem<Void> system) {
    Cluster cluster = Cluster.get(system);
    return "%s, shutdown %s, sees %s, unreachable %s, log %s"
        .formatted(
            cluster.selfMember().status(),
            CoordinatedShutdown.get(system).getShutdownReason(),
            cluster.state().members(),
            cluster.state().unreachable(),
            MetadataLog.get(system).status());
  }

  private boolean seesAllUp(ActorSystem<Void> system) {
    return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
                .filter(member -> member.status().equals(MemberStatus.up()))
                .count()
            == systems.size()
        && Services.of(system).member().view().membership().isStable()
        && hasSettledLog(system);
  }

  /** Whether all running stores vote that can, so that any minority of them may crash next. */
  private boolean hasSettledLog(ActorSystem<Void> system) {
    MetadataLog log = MetadataLog.get(system);
    long stores =
        systems.stream().filter(it -> Services.of(it).member().view().self().isPresent()).count();
    ClusterView view = Services.of(system).member().view();
    return stores == 0
        || systems.stream().allMatch(it -> MetadataLog.get(it).isInMinority())
        || (view.membership().stores().size() == stores
            && (view.self().isEmpty() ? log.status().isPresent() : log.hasJoined()));
  }

  /** Returns a table as seen by a member, with longer timeouts than the defaults. */
  public Table<byte[], byte[]> table(int i, DomainName name) {
    return client(i)
        .table(name)
        .withWriteTimeout(AWAIT_TIMEOUT)
        .withGets(GetOptions.within(AWAIT_TIMEOUT));
  }

  /** Terminates a member abruptly, and reports its exit to the others. */
  public void crash(int i) {
    crash(i, 0);
  }

  /** Terminates a member and some of the last ones abruptly, simultaneously. */
  public void crash(int i, int others) {
    List<ActorSystem<Void>> crashed = new ArrayList<>();
    crashed.add(systems.remove(i));
    for (int other = 0; other < others; other++) {
      crashed.add(systems.remove(systems.size() - 1));
    }
    List<Address> addresses =
        crashed.stream().map(system -> Cluster.get(system).selfMember().address()).toList();
    crashed.forEach(ActorSystem::terminate);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                crashed.stream()
                    .allMatch(system -> system.getWhenTerminated().toCompletableFuture().isDone()));
    addresses.forEach(address -> Cluster.get(systems.get(0)).manager().tell(new Down(address)));
  }

  /** Waits until all running members have removed the crashed ones. */
  void awaitRemovals() {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                systems.stream()
                    .allMatch(
                        system -> Cluster.get(system).state().members().size() == systems.size()));
  }

  /**
   * Waits until a majority of the voters outlasts another crash. A crashed voter may keep its vote:
   * a join before the leader misses it makes five voters, and leaves no store to replace it.
   */
  void awaitVoters() {
    Awaitility.await("the voters to tolerate a crash")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> MetadataHealth.of(MetadataLog.get(system(0))),
            log -> {
              List<NodeId> running =
                  systems.stream()
                      .flatMap(it -> Services.of(it).member().view().self().stream())
                      .map(NodeName::id)
                      .toList();
              long votersUp =
                  log.copies().stream()
                      .filter(it -> it.role() != MetadataHealth.Role.OBSERVER)
                      .filter(it -> running.contains(it.node().id()))
                      .count();
              return 2 * (votersUp - 1) > log.voters();
            });
  }

  /** Waits until a number of nodes are missing, and forgets them. */
  void forgetMissing(int member, int count) throws Exception {
    ClusterView view = Services.of(system(member)).member().view();
    List<String> nodes =
        Awaitility.await("missing nodes")
            .atMost(AWAIT_TIMEOUT)
            .until(view::missing, missing -> missing.size() == count);
    assertThat(await(client(member).forget(nodes, AWAIT_TIMEOUT))).isTrue();
  }

  /** Suspends a member's system actor and its children, and returns an action that resumes them. */
  Runnable suspend(int i, String name) throws Exception {
    InternalActorRef actor =
        (InternalActorRef)
            await(
                system(i)
                    .classicSystem()
                    .actorSelection("/system/" + name)
                    .resolveOne(AWAIT_TIMEOUT));
    actor.suspend();
    Awaitility.await("the suspension of " + name)
        .atMost(AWAIT_TIMEOUT)
        .until(() -> isSuspended(actor));
    return () -> actor.resume(null);
  }

  /** Suspends a system actor for good, and returns the number of messages that wait for it. */
  IntSupplier suspendAndCount(int i, String name) throws Exception {
    ActorRefWithCell actor =
        (ActorRefWithCell)
            await(
                system(i)
                    .classicSystem()
                    .actorSelection("/system/" + name)
                    .resolveOne(AWAIT_TIMEOUT));
    suspend(i, name);
    return actor.underlying()::numberOfMessages;
  }

  /**
   * Suspends the actors that send a member's requests, and returns the actions that resume them.
   */
  List<Runnable> suspendRequests(int member) throws Exception {
    List<Runnable> resumptions = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      resumptions.add(suspend(member, "ringo-requests-" + i));
    }
    return resumptions;
  }

  /** Each actor passes a suspension on to its children asynchronously. */
  private static boolean isSuspended(akka.actor.ActorRef actor) {
    return ((ActorRefWithCell) actor).underlying() instanceof ActorCell cell
        && (cell.mailbox().isSuspended() || cell.isTerminated())
        && cell.children().forall(LocalCluster::isSuspended);
  }

  /** Waits until a member that is leaving has terminated. */
  void awaitTermination(int i) {
    ActorSystem<Void> left = systems.remove(i);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> left.getWhenTerminated().toCompletableFuture().isDone());
  }

  /** Returns the number of the member with a node id. */
  int indexOf(NodeId node) {
    for (int i = 0; i < systems.size(); i++) {
      if (Services.of(systems.get(i))
          .member()
          .view()
          .self()
          .filter(name -> name.id().equals(node))
          .isPresent()) {
        return i;
      }
    }
    throw new IllegalArgumentException("no member is " + node);
  }

  /** Returns the number of the member that owns a chunk. */
  int ownerOf(ChunkId chunk) {
    for (int i = 0; i < systems.size(); i++) {
      if (Services.of(systems.get(i)).local().owned().chunks().contains(chunk)) {
        return i;
      }
    }
    throw new AssertionError("no owner of " + chunk);
  }

  /** Waits until a chunk's owner is where the ring places it, so that it does not move any more. */
  void awaitSettledOwner(ChunkId chunk, Runnable request) {
    Awaitility.await("the owner to be where the ring wants it")
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () -> {
              request.run();
              assertThat(ownerOf(chunk)).isEqualTo(chosenFor(chunk));
            });
  }

  private int chosenFor(ChunkId chunk) {
    Ring ring =
        Awaitility.await("new nodes to own shards")
            .atMost(AWAIT_TIMEOUT)
            .pollDelay(Duration.ZERO)
            .until(
                () -> Services.of(systems.get(0)).member().view().membership().ring(),
                it ->
                    it.nodes().stream()
                        .allMatch(node -> it.isOwner(node) || it.demoted().contains(node)));
    return indexOf(ring.ownerOf(chunk.shard()));
  }

  /**
   * Returns the member that the ring chooses for a chunk, once it has the only replica. In a new
   * cluster, the replica may still have to move there.
   */
  int onlyHolderOf(ChunkId chunk) {
    int holder = chosenFor(chunk);
    Awaitility.await("the only replica to be where the ring wants it")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                IntStream.range(0, systems.size())
                    .filter(i -> Services.of(systems.get(i)).local().replicaOf(chunk).isPresent())
                    .boxed()
                    .toList()
                    .equals(List.of(holder)));
    return holder;
  }

  /**
   * Returns the nodes that the ring assigns to a chunk, once its three replicas are in sync there.
   */
  List<NodeId> awaitPlaced(ChunkId chunk) {
    Ring ring = Services.of(system(0)).member().view().membership().ring();
    Awaitility.await("the replicas to be where the ring wants them")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> states(0).find(chunk),
            found ->
                found
                    .filter(
                        it ->
                            it.outOfSync().isEmpty()
                                && Set.copyOf(it.nodes())
                                    .equals(Set.copyOf(ring.placement(chunk, 3))))
                    .isPresent());
    return ring.placement(chunk, 3);
  }

  /** Waits until a node has saved a checkpoint since the last change of the members. */
  void awaitCheckpoint(NodeId node) {
    ClusterView view = Services.of(system(indexOf(node))).member().view();
    Awaitility.await("a checkpoint")
        .atMost(AWAIT_TIMEOUT)
        .until(
            view::image, it -> it.find(node).orElseThrow().history().checkpoint() >= it.version());
  }

  ChunkStates states(int i) {
    return Services.of(system(i)).member().catalog().states();
  }

  int size() {
    return systems.size();
  }

  public ActorSystem<Void> system(int i) {
    return systems.get(i);
  }

  RingoClient client(int i) {
    return RingoClient.get(systems.get(i));
  }

  /** Creates a domain. Fails if it exists. */
  public DomainName create(String name, CreateOptions options) throws Exception {
    DomainName domain = DomainName.of(name);
    assertThat(await(client(0).create(domain, options))).isInstanceOf(Created.class);
    return domain;
  }

  /** Returns the result of a stage, within four minutes. */
  public static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(4, TimeUnit.MINUTES);
  }

  /**
   * Repeats a put until it certainly stores nothing. On a busy machine, a client may send a put
   * twice, and then does not know the outcome of the first message.
   */
  static NotStored awaitNotStored(Supplier<CompletionStage<PutResult>> put) {
    return (NotStored)
        Awaitility.await()
            .atMost(4, TimeUnit.MINUTES)
            .until(() -> await(put.get()), NotStored.class::isInstance);
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    if (users.decrementAndGet() > 0) {
      return;
    }
    systems.forEach(ActorSystem::terminate);
    try {
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  systems.stream()
                      .allMatch(
                          system -> system.getWhenTerminated().toCompletableFuture().isDone()));
    } finally {
      ClusterStartThrottle.release();
    }
  }
}
