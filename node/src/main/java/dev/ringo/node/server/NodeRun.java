package dev.ringo.node.server;

import akka.Done;
import akka.actor.Address;
import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.ringo.client.RingoClient;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.VoteStorage;
import dev.ringo.embedded.RingoStore;
import dev.ringo.http.auth.Tokens;
import dev.ringo.http.gateway.Gateway;
import dev.ringo.http.gateway.GatewaySettings;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.ExitCode;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.rpc.tls.Invitation;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's process from its start to its end.
 *
 * <pre>
 * ports free? -> actor system -> join -> shards -> gateway -> ready ... stopped (0), failed (1)
 *                     ^                                              |
 *                     └───────── removed by the others ──────────────┘
 * </pre>
 *
 * <p>The others remove a node that they could not reach for a while. It joins them again with what
 * it holds, on disk or in memory.
 */
final class NodeRun {

  private static final Logger LOG = LoggerFactory.getLogger(NodeRun.class);
  private static final int MAX_ATTEMPTS = 5;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration DUPLICATE_ID_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration MIN_JOIN_BACKOFF = Duration.ofMillis(300);

  /** Maximum backoff between attempts. A very busy node may take as long to answer. */
  private static final Duration MAX_JOIN_BACKOFF = Duration.ofSeconds(20);

  private static final Duration REJOIN_INTERVAL = Duration.ofSeconds(2);

  /** Time for an actor system to terminate. After it, only a new process can join again. */
  private static final Duration TERMINATION_TIMEOUT = Duration.ofMinutes(1);

  private static final String CLONE_REMEDY =
      "If this directory is a clone of another node's, start with an empty one instead";

  /** The state that survives a restart of the node's actor system. */
  private static final class ProcessState {
    final LastMembers lastMembers;
    final NodeMemory replicas = new NodeMemory();
    final VoteStorage votes = new VoteStorage();
    final Set<String> roles;
    Optional<TlsBootstrap> encryption = Optional.empty();
    Optional<Endpoint> newerCluster = Optional.empty();
    boolean isReady;

    ProcessState(NodeOptions options) {
      lastMembers =
          options
              .directory()
              .map(directory -> LastMembers.in(directory.path()))
              .orElseGet(LastMembers::inMemory);
      // Computed once, as the roles contain the id of the store.
      roles = options.roles();
    }
  }

  private final NodeOptions options;
  private final ProcessState processState;
  private final ActorSystem<Void> system;
  private final StartWaits waiting;

  /** The address of the gateway if it was opened before the node joined. */
  private Optional<InetSocketAddress> boundGateway = Optional.empty();

  private NodeRun(NodeOptions options, ProcessState processState, ActorSystem<Void> system) {
    this.options = options;
    this.processState = processState;
    this.system = system;
    this.waiting = new StartWaits(system, options, TERMINATION_TIMEOUT);
    RemotingShutdownTimeout.install(system);
  }

  /** Runs the node until it stops, and returns the exit code. */
  static int run(
      NodeOptions options,
      Optional<Invitation> invitation,
      boolean untilStdinEnds,
      PrintStream out) {
    ProcessState processState = new ProcessState(options);
    Config config = config(options, processState);
    NodeLog.apply(config);
    checkGateway(config, options);
    Ports.requireFree(options.address().host(), options.address().ports());
    boolean mayFormCluster =
        options.mayFormCluster(otherLastMembers(options, processState), Endpoint::isListening);
    processState.encryption =
        TlsBootstrap.prepare(config, options.address(), mayFormCluster, invitation);
    GracefulShutdown stop = GracefulShutdown.install(config.getDuration("ringo.node.stop-timeout"));
    if (untilStdinEnds) {
      stop.stopAtEndOf(System.in);
    }
    try {
      runUntilStopped(options, processState, stop, out);
      return ExitCode.OK;
    } catch (StartWaits.Stopped e) {
      return ExitCode.OK;
    } catch (CommandFailure e) {
      stop.setExitCode(e.exitCode());
      throw e;
    } catch (Throwable e) {
      stop.setExitCode(ExitCode.FAILED);
      throw e;
    }
  }

  /** Runs the node, and restarts it whenever the cluster has removed it. */
  private static void runUntilStopped(
      NodeOptions options, ProcessState processState, GracefulShutdown stop, PrintStream out) {
    for (int attempt = 1; ; attempt++) {
      NodeRun run = new NodeRun(options, processState, createSystem(options, processState));
      boolean serves = false;
      try {
        run.waiting.unlessTerminating(() -> run.serve(stop, out));
        serves = true;
        run.waiting.awaitTermination();
        return;
      } catch (CommandFailure e) {
        attempt = serves ? 0 : attempt;
        if (e.exitCode() != ExitCode.DOWNED || attempt == MAX_ATTEMPTS) {
          throw e;
        }
        LOG.warn("The cluster removed this node as unreachable; rejoining");
        // After a long network partition, the last members are only those on this node's side.
        processState.newerCluster =
            processState.votes.takeNewerCluster().map(SeedNodes::endpointOf);
      }
    }
  }

  private static Config config(NodeOptions options, ProcessState processState) {
    Config config = NodeConfig.of(options, processState.roles);
    // After a restart, a node first waits for others that may already be in a cluster.
    return otherLastMembers(options, processState).isEmpty()
        ? config
        : config.withValue("akka.cluster.seed-node-timeout", ConfigValueFactory.fromAnyRef("10 s"));
  }

  private static List<Endpoint> otherLastMembers(NodeOptions options, ProcessState processState) {
    return Stream.concat(
            processState.lastMembers.read(options.join()).stream(),
            processState.newerCluster.stream())
        .distinct()
        .filter(member -> !SeedNodes.isSame(member, options.cluster()))
        .toList();
  }

  private static void checkGateway(Config config, NodeOptions options) {
    try {
      GatewaySettings.of(config);
    } catch (RuntimeException e) {
      throw StartFailures.explain(e, "--http-port", options.cluster());
    }
  }

  private static ActorSystem<Void> createSystem(NodeOptions options, ProcessState processState) {
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(config(options, processState)),
            processState.replicas,
            processState.votes);
    try {
      return ActorSystem.create(Behaviors.empty(), "ringo", setup);
    } catch (Exception e) { // Scala throws undeclared checked exceptions.
      throw StartFailures.explain(e, "--port", options.cluster());
    }
  }

  private void serve(GracefulShutdown stop, PrintStream out) {
    startStore();
    // Time spent replaying the commit log does not count toward the start timeout.
    waiting.within(setting("start-timeout"));
    Cluster cluster = Cluster.get(system);
    // Before it joins, the node has no cluster to leave.
    stop.register(system);
    join(cluster);
    awaitShards();
    processState.encryption.ifPresent(encryption -> encryption.scheduleRenewal(system));
    InetSocketAddress gateway = boundGateway.orElseGet(this::bindGateway);
    ClusterView.get(system).endWaitForMajority();
    Endpoint address = SeedNodes.endpointOf(cluster.selfMember().address());
    if (!processState.isReady) {
      printReady(out, address, gateway);
    } else {
      LOG.info("Rejoined the cluster as {}", address);
    }
    Tokens.get(system).first().thenAccept(token -> printToken(out, token));
  }

  private void printReady(PrintStream out, Endpoint address, InetSocketAddress gateway) {
    processState.isReady = true;
    out.println(
        "ready node=%s cluster=%s http=%s://%s"
            .formatted(
                options.id(),
                address,
                processState.encryption.isPresent() ? "https" : "http",
                new Endpoint(options.address().host(), gateway.getPort())));
    out.flush();
    reportToSystemd();
    processState.encryption.ifPresent(
        encryption ->
            encryption.invite(
                options.directory().map(found -> found.path().toAbsolutePath().getParent()), out));
  }

  /** Reports to systemd that the node is ready, if systemd waits for that ({@code Type=notify}). */
  private static void reportToSystemd() {
    if (!Optional.ofNullable(System.getenv("NOTIFY_SOCKET")).orElse("").isEmpty()) {
      try {
        // Java cannot send datagrams over Unix sockets.
        new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
      } catch (IOException e) {
        LOG.warn("Failed to notify systemd that this node is ready: {}", e.toString());
      }
    }
  }

  /** Prints the first token, or only the path of its file if systemd would log the output. */
  private void printToken(PrintStream out, String token) {
    out.println(
        options
            .directory()
            .filter(found -> System.getenv("JOURNAL_STREAM") != null)
            .map(found -> "The administrator's token is in " + found.path().resolve("admin-token"))
            .orElse(
                "export RINGO_TOKEN=" + token + "    # the administrator's token, shown only now"));
    out.flush();
  }

  private void startStore() {
    try {
      RingoStore.start(system);
    } catch (Exception e) { // Scala throws undeclared checked exceptions.
      throw StartFailures.explain(e, "--port", options.cluster());
    }
  }

  private void join(Cluster cluster) {
    CompletableFuture<Done> up = new CompletableFuture<>();
    cluster.registerOnMemberUp(() -> up.complete(Done.done()));
    // If the others do not respond, the first seed forms a cluster alone. The clusters merge later.
    Address self = cluster.selfAddress();
    processState.votes.join(
        SeedNodes.of(self, options.join()).stream().filter(one -> !one.equals(self)).toList());
    List<Endpoint> last = otherLastMembers(options, processState);
    if (last.isEmpty() && forgotten().isEmpty()) {
      joinOthers(cluster, up);
    } else {
      rejoin(cluster, last, up);
    }
    requireUniqueNodeId(cluster);
    expect(last);
    processState.lastMembers.track(system, setting("forget-member-after"));
    options
        .directory()
        .ifPresent(directory -> LastAddress.in(directory.path()).write(options.address()));
  }

  /**
   * Joins the nodes of {@code --join}, or forms a new cluster. Tries only if a port is open, and
   * with exponential backoff, as each attempt cancels the previous one. Fails if no port was open
   * for {@code ringo.node.join-timeout}, or if no node accepted the join within the start timeout.
   */
  private void joinOthers(Cluster cluster, CompletableFuture<Done> up) {
    List<Address> seeds = SeedNodes.of(cluster.selfAddress(), options.join());
    if (seeds.get(0).equals(cluster.selfAddress())) {
      if (options.join().isEmpty()) {
        LOG.info("Forming a new cluster, which other nodes join with --join {}", options.cluster());
      }
      cluster.joinSeedNodes(seeds);
      waiting.await("joining", up);
      return;
    }
    Rejoin.announceJoinOnly(system, up);
    Duration limit = setting("join-timeout");
    Duration limitIfOpen = setting("start-timeout");
    Duration backoff = MIN_JOIN_BACKOFF;
    long begin = System.nanoTime();
    long lastOpen = begin;
    while (cluster.selfMember().status().equals(MemberStatus.removed())) {
      if (System.nanoTime() - begin > limitIfOpen.toNanos()) {
        throw waiting.joinTimedOut(limitIfOpen);
      } else if (options.join().stream().anyMatch(Endpoint::isListening)) {
        lastOpen = System.nanoTime();
        cluster.joinSeedNodes(seeds);
        waiting.awaitAtMost(backoff, up);
        backoff = Collections.min(List.of(backoff.multipliedBy(2), MAX_JOIN_BACKOFF));
      } else if (System.nanoTime() - lastOpen > limit.toNanos()) {
        throw waiting.joinTimedOut(limit);
      } else {
        waiting.awaitAtMost(POLL_INTERVAL, up);
      }
    }
    waiting.await("joining", up);
  }

  /** Waits until the cluster has removed a former process of this node. */
  private void requireUniqueNodeId(Cluster cluster) {
    CompletableFuture<Void> never = new CompletableFuture<>();
    long since = System.nanoTime();
    boolean hasWarned = false;
    while (!cluster.selfUniqueAddress().equals(registeredAddress())) {
      UniqueAddress other = registeredAddress();
      if (!hasWarned && other != null && !other.equals(cluster.selfUniqueAddress())) {
        hasWarned = true;
        LOG.warn(
            "The member at {} has the same node id; waiting up to {} s for its removal. {}.",
            SeedNodes.endpointOf(other.address()),
            DUPLICATE_ID_TIMEOUT.toSeconds(),
            CLONE_REMEDY);
      }
      if (System.nanoTime() - since > DUPLICATE_ID_TIMEOUT.toNanos()) {
        throw CommandFailure.failed(
            "the member at %s is node %s too: is one of their directories a copy of the other?"
                .formatted(registeredAddress(), options.id()));
      }
      waiting.awaitAtMost(POLL_INTERVAL, never);
    }
  }

  private UniqueAddress registeredAddress() {
    return ClusterView.get(system).membership().addresses().get(options.id());
  }

  private void rejoin(Cluster cluster, List<Endpoint> last, CompletableFuture<Done> up) {
    warnIfMoved();
    Endpoint self = options.cluster();
    List<Endpoint> members = Rejoin.members(last, options.join(), self, Endpoint::isListening);
    processState.votes.addAddresses(
        Stream.concat(last.stream(), forgotten().stream())
            .map(one -> SeedNodes.addressOf(cluster.selfAddress(), one.host(), one.port()))
            .toList());
    List<Endpoint> forgottenBefore = forgotten();
    Rejoin rejoin = new Rejoin(cluster, self, members);
    Duration limit = setting("rejoin-timeout");
    long since = System.nanoTime();
    while (!up.isDone() && System.nanoTime() - since < limit.toNanos()) {
      rejoin.attempt(forgotten(), !forgottenBefore.containsAll(forgotten()));
      if (boundGateway.isPresent() || (rejoin.lacksMajority() && !processState.isReady)) {
        awaitOperator(last, rejoin.running());
      }
      waiting.awaitAtMost(REJOIN_INTERVAL, up);
    }
    if (!up.isDone()) {
      throw CommandFailure.failed(
          ("could not rejoin the cluster within %d s (ringo.node.rejoin-timeout): a majority"
                  + " of the last members, %s, must be running. %s")
              .formatted(limit.toSeconds(), members, Rejoin.REMEDY));
    }
    waiting.within(setting("start-timeout"));
  }

  /** A clone looks like a node that has moved, and waits for the cluster of its original. */
  private void warnIfMoved() {
    options
        .directory()
        .flatMap(directory -> LastAddress.in(directory.path()).otherThan(options.cluster()))
        .ifPresent(
            former ->
                LOG.warn(
                    "This directory was last used at {}; waiting to rejoin that node's cluster. {}.",
                    former,
                    CLONE_REMEDY));
  }

  private List<Endpoint> forgotten() {
    return ClusterView.get(system).forgottenAddresses().stream().map(Endpoint::parse).toList();
  }

  private void expect(List<Endpoint> last) {
    List<Endpoint> expected = new ArrayList<>(last);
    expected.removeAll(forgotten());
    ClusterView.get(system).expect(expected.stream().map(Endpoint::toString).toList());
  }

  /** Opens the gateway before the node has joined, so that an operator can forget lost nodes. */
  private void awaitOperator(List<Endpoint> last, List<Endpoint> running) {
    ClusterView.get(system).waitForMajority(running.stream().map(Endpoint::toString).toList());
    if (boundGateway.isEmpty()) {
      expect(last);
      waiting.within(setting("start-timeout"));
      boundGateway = Optional.of(bindGateway());
      LOG.info("Serving only 'ringo status' and 'ringo forget' until a majority is running");
    }
  }

  private InetSocketAddress bindGateway() {
    Endpoint endpoint = new Endpoint(options.address().host(), options.address().httpPort());
    return waiting.awaitBound(
        "--http-port",
        endpoint,
        Gateway.bind(system, RingoClient.get(system), endpoint.host(), endpoint.port()));
  }

  private void awaitShards() {
    while (!waiting.await("waiting for its shards", RingoStore.isReady(system))) {
      waiting.awaitAtMost(POLL_INTERVAL, new CompletableFuture<>());
    }
  }

  private Duration setting(String name) {
    return system.settings().config().getDuration("ringo.node." + name);
  }
}
