package dev.ringo.node.server;

import akka.Done;
import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejoins a node to its last cluster. If all nodes are starting, one of them forms the cluster, but
 * only once a majority is running. So a node that cannot reach the others never forms a second
 * cluster.
 */
final class Rejoin {

  private static final Logger LOG = LoggerFactory.getLogger(Rejoin.class);

  /** Number of attempts after which the node looks for the reason why they fail. */
  private static final int QUIET_ATTEMPTS = 5;

  /** Number of attempts without a majority after which an operator may be needed. */
  private static final int MINORITY_ATTEMPTS = 3;

  /**
   * The name of a marker actor on a node that may join but not form a cluster, for example after a
   * disk replacement.
   */
  private static final String ONLY_JOINS = "ringo-only-joins";

  private static final Duration RESOLVE_TIMEOUT = Duration.ofSeconds(5);

  static final String REMEDY =
      "If they are permanently lost, run 'ringo forget' while this node is waiting. If they have"
          + " new addresses, specify a running node with --join HOST:PORT, or, if none is running,"
          + " all nodes";

  private final Cluster cluster;
  private final Endpoint self;
  private final List<Endpoint> members;
  private final long startedAt = System.nanoTime();
  private long lastAttemptAt;
  private List<Address> tried = List.of();
  private int attempts;
  private int attemptsAlone;
  private int attemptsInMinority;
  private List<Endpoint> lastRunning = List.of();

  /** The running members that will not form the cluster. */
  private final Set<Endpoint> onlyJoining = ConcurrentHashMap.newKeySet();

  Rejoin(Cluster cluster, Endpoint self, List<Endpoint> members) {
    this.cluster = cluster;
    this.self = self;
    Set<Endpoint> all = new LinkedHashSet<>(members);
    all.removeIf(member -> SeedNodes.isSame(member, self));
    all.add(self);
    this.members = all.stream().sorted(Comparator.comparing(Endpoint::toString)).toList();
  }

  /** Lets the others find out that this node will not form the cluster, until it has joined. */
  static void announceJoinOnly(ActorSystem<?> system, CompletionStage<Done> up) {
    Behavior<Done> untilUp = Behaviors.receiveMessage(done -> Behaviors.stopped());
    up.thenAccept(system.systemActorOf(untilUp, ONLY_JOINS, Props.empty())::tell);
  }

  private void probeJoinOnly(Endpoint member) {
    Address address = SeedNodes.addressOf(cluster.selfAddress(), member.host(), member.port());
    cluster
        .system()
        .actorSelection(address + "/system/" + ONLY_JOINS)
        .resolveOne(RESOLVE_TIMEOUT)
        .thenRun(() -> onlyJoining.add(member));
  }

  /** Returns the members that were running at the last attempt, including this node. */
  List<Endpoint> running() {
    return lastRunning;
  }

  /** Whether too few members have been running for some attempts. */
  boolean lacksMajority() {
    return attemptsInMinority >= MINORITY_ATTEMPTS;
  }

  /**
   * Tries to join, depending on which members run. Call it until the node is a member.
   *
   * @param forgotten lost nodes, which count only if they are running after all
   * @param takesLead whether to form the cluster even if another running member comes first, as
   *     that one does not know of the forgotten nodes
   */
  void attempt(List<Endpoint> forgotten, boolean takesLead) {
    List<Endpoint> running =
        members.stream().filter(member -> member.equals(self) || member.isListening()).toList();
    Predicate<Endpoint> isForgotten =
        member -> forgotten.stream().anyMatch(lost -> SeedNodes.isSame(lost, member));
    List<Endpoint> counted =
        members.stream().filter(isForgotten.negate().or(running::contains)).toList();
    lastRunning = running;
    attemptsInMinority = 2 * running.size() > counted.size() ? 0 : attemptsInMinority + 1;
    attemptsAlone = running.size() == 1 ? attemptsAlone + 1 : 0;
    if (attemptsAlone == QUIET_ATTEMPTS) {
      List<Endpoint> others = members.stream().filter(member -> !member.equals(self)).toList();
      LOG.warn("None of the last members {} answers. {}.", others, REMEDY);
    }
    onlyJoining.retainAll(running);
    running.stream().filter(isForgotten.or(member -> takesLead)).forEach(onlyJoining::add);
    if (++attempts > QUIET_ATTEMPTS) {
      running.subList(0, running.indexOf(self)).forEach(this::probeJoinOnly);
    }
    List<Endpoint> seeds = seeds(counted, running, onlyJoining, self);
    List<Address> addresses = SeedNodes.of(cluster.selfAddress(), seeds);
    if (!addresses.equals(tried)) {
      LOG.info("Of the last members {} these are running: {}", members, running);
    }
    long now = System.nanoTime();
    // A node that forms a cluster needs time to ask the others first.
    boolean shouldRetry = !seeds.get(0).equals(self) && isRetryDue(startedAt, lastAttemptAt, now);
    if (!addresses.equals(tried) || shouldRetry) {
      tried = addresses;
      lastAttemptAt = now;
      cluster.joinSeedNodes(addresses);
    }
  }

  /**
   * Whether to retry. The backoff grows, as each attempt cancels the previous one and busy nodes
   * reply late.
   */
  static boolean isRetryDue(long startedAt, long lastAttemptAt, long now) {
    return now - lastAttemptAt > (now - startedAt) / 4;
  }

  /**
   * Returns the members of which a majority must be running before a node may form the cluster: the
   * last members and those of {@code --join}. Only the latter count if the node is among them and
   * none of the others runs, as these may be permanently lost.
   */
  static List<Endpoint> members(
      List<Endpoint> last, List<Endpoint> given, Endpoint self, Predicate<Endpoint> isRunning) {
    // A name in place of an address would change the order, on which all nodes have to agree.
    List<Endpoint> join =
        given.stream()
            .map(
                named ->
                    last.stream()
                        .filter(one -> SeedNodes.isSame(named, one))
                        .findFirst()
                        .orElse(named))
            .toList();
    boolean namesItself = join.stream().anyMatch(named -> SeedNodes.isSame(named, self));
    Stream<Endpoint> others =
        last.stream()
            .filter(member -> join.stream().noneMatch(named -> SeedNodes.isSame(named, member)));
    if (namesItself && others.noneMatch(isRunning)) {
      return join;
    }
    Set<Endpoint> both = new LinkedHashSet<>(last);
    both.addAll(join);
    return List.copyOf(both);
  }

  /** Returns the nodes to join. If the node itself is the first, it may form the cluster. */
  static List<Endpoint> seeds(
      List<Endpoint> members, List<Endpoint> running, Set<Endpoint> onlyJoining, Endpoint self) {
    boolean mayFormCluster =
        onlyJoining.containsAll(running.subList(0, running.indexOf(self)))
            && 2 * running.size() > members.size();
    List<Endpoint> seeds = new ArrayList<>(mayFormCluster ? running : members);
    seeds.remove(self);
    if (mayFormCluster) {
      seeds.add(0, self);
    }
    return seeds;
  }
}
