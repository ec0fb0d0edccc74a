package dev.ringo.testkit.simulation;

import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.Incarnation;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.StoreRegistration;
import dev.ringo.metadata.log.MetadataReplica;
import dev.ringo.ring.StoreId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Random faults in a {@link MetadataWorld}, under load. When they end, the cluster must settle
 * without an operator. Then all power is cut, a minority of the voters stays off, and the rest must
 * serve at new addresses.
 */
final class MetadataScenario {

  private static final int FAULTS = 30;
  private static final Duration RESTART_LIMIT = Duration.ofSeconds(15);

  private enum Kind {
    /**
     * Three or more voters from the start, and no node leaves. One node stays off when the faults
     * end.
     */
    STEADY(15),
    /** Faults begin while the cluster forms, and nodes leave. */
    CHANGING(16),
    /**
     * Files and disks are destroyed too, and an operator forgets nodes, even running ones. Only
     * these clusters may need the operator to settle.
     */
    DESTRUCTIVE(20);

    /** The number of cases of {@link #injectFault} that apply. */
    final int faults;

    Kind(int faults) {
      this.faults = faults;
    }
  }

  private final MetadataWorld world;
  private final SplittableRandom random;
  private final Kind kind;
  private final int zones;

  /** Slow disks allow few commits, which would hide other faults. */
  private final boolean hasSlowDisks;

  private final Set<MetadataNode> leaving = new LinkedHashSet<>();
  private final Consumer<MetadataNode> powerCut;

  private MetadataScenario(MetadataWorld world, Consumer<MetadataNode> powerCut) {
    this.world = world;
    this.powerCut = powerCut;
    this.random = world.random;
    this.kind = Kind.values()[random.nextInt(Kind.values().length)];
    this.zones = random.nextInt(1, 4);
    this.hasSlowDisks = random.nextInt(3) == 0;
  }

  /**
   * Returns the violation, if any. {@code powerCut} stops a node, and lets tests inject a faulty
   * disk.
   */
  static Optional<String> run(long seed, Consumer<MetadataNode> powerCut, Trace trace) {
    try {
      new MetadataScenario(new MetadataWorld(seed, seed % 2 == 0, trace), powerCut).run();
      return Optional.empty();
    } catch (Violation e) {
      return Optional.of(e.getMessage());
    }
  }

  private void run() {
    for (int stores = random.nextInt(kind == Kind.STEADY ? 3 : 1, 8); stores > 0; stores--) {
      add(true);
    }
    world.runFor(random.nextInt(5000));
    if (kind == Kind.STEADY) {
      world.await(
          "three voters",
          Duration.ofMinutes(3),
          () ->
              any().replica().status().filter(it -> it.voters().voters().size() >= 3).isPresent());
    }
    for (int fault = 0; fault < FAULTS; fault++) {
      any().run(world.ledger::propose);
      any().run(world.ledger::sync);
      if (fault % 2 == 0) {
        any().run(replica -> DomainChanges.propose(replica, random.nextLong()));
      }
      if (fault % 6 == 1) {
        any()
            .run(
                replica ->
                    DomainChanges.placeChunks(replica, random.nextInt(40), random.nextInt(20)));
      }
      if (fault % 10 == 0) {
        any().run(world.ledger::enableTokens);
      }
      world.runFor(random.nextInt(20));
      injectFault(any());
      if (hasSlowDisks && fault % 3 == 0) {
        changeSpeed(any());
      }
      any().run(world.ledger::propose);
      if (fault % 4 == 1) {
        any().run(world.ledger::eraseOrHold);
      }
      world.runFor(random.nextInt(random.nextInt(3) == 0 ? 6000 : 200));
      world.running().stream()
          .filter(node -> node.replica().hasLeft())
          .forEach(MetadataNode::crash);
    }
    heal();
    world.awaitOneCluster(Duration.ofMinutes(2));
    world.awaitSettled();
    Violation.unless(
        kind == Kind.DESTRUCTIVE || world.running().equals(world.nodes),
        "no intact member is refused",
        world.nodes);
    restartMajority();
  }

  private MetadataNode any() {
    return world.nodes.get(random.nextInt(world.nodes.size()));
  }

  private void add(boolean isStore) {
    if (world.nodes.size() < MetadataWorld.MAX_NODES) {
      world
          .add("zone" + random.nextInt(zones), isStore)
          .setFsyncMillis(random.nextInt(2) * random.nextInt(50));
    }
  }

  private void injectFault(MetadataNode node) {
    switch (random.nextInt(kind.faults)) {
      case 0 -> node.crash();
      case 1 -> node.setCrashAtNextWrite(true);
      case 2 -> node.pause(random.nextInt(8000));
      case 3 -> node.move();
      case 4 -> world.network.partition(node.number, any().number);
      case 5 -> world.nodes.forEach(it -> world.network.group(it.number, random.nextInt(3) / 2));
      case 6 -> {
        world.nodes.forEach(world::reportExit);
        world.refuseConnections(node);
      }
      case 7 -> add(random.nextInt(4) > 0);
      case 8 -> world.nodes.forEach(MetadataNode::start);
      case 9 -> {
        world.nodes.forEach(powerCut);
        world.nodes.stream().filter(it -> random.nextInt(4) > 0).forEach(MetadataNode::start);
      }
      case 10, 11 -> {
        world.network.restoreLinks();
        world.nodes.forEach(it -> world.network.group(it.number, 0));
      }
      case 12, 13 -> node.start();
      case 14 -> world.nodes.forEach(MetadataNode::start);
      case 15 -> {
        leaving.add(node);
        node.run(MetadataReplica::leave);
      }
      case 16 -> node.overwrite(node.votes, List.of());
      case 17 -> node.overwrite(node.committed, List.of());
      case 18 -> node.wipe();
      default -> forgetUnreachable(node);
    }
  }

  /** Makes a disk slow or fast. The log's verdict may be wrong, and a stop may never follow. */
  private void changeSpeed(MetadataNode node) {
    node.setBackgroundMillis(random.nextInt(2) * random.nextInt(1500));
    long uid = node.uid();
    ClusterRecord verdict =
        random.nextInt(4) == 0
            ? new ClusterRecord.BeginShutdown(uid)
            : new ClusterRecord.MarkSlow(uid, random.nextInt(4) > 0);
    node.run(replica -> replica.propose(verdict, Duration.ofSeconds(2)));
  }

  private void forgetUnreachable(MetadataNode node) {
    node.run(
        replica -> {
          List<StoreId> lost =
              new ArrayList<>(
                  node.cluster().stores().stream().map(StoreRegistration::store).toList());
          world.runningStores().stream()
              .filter(it -> world.network.areConnected(node.number, it.number))
              .forEach(it -> lost.remove(it.store()));
          world.trace.log(() -> node.number + " forgets " + lost);
          if (replica.status().isEmpty()) {
            replica.recover(lost);
          } else if (!lost.isEmpty()) {
            replica.propose(new ClusterRecord.ForgetStores(lost), Duration.ofSeconds(1));
          }
        });
  }

  private void heal() {
    world.trace.log(() -> "all faults are healed");
    world.network.heal();
    world.nodes.forEach(node -> node.setBackgroundMillis(random.nextInt(50)));
    leaving.forEach(MetadataNode::crash);
    world.nodes.forEach(node -> node.setCrashAtNextWrite(false));
    world.nodes.forEach(MetadataNode::start);
    if (kind == Kind.STEADY) {
      MetadataNode off = any();
      off.crash();
      world.awaitService(RESTART_LIMIT.multipliedBy(2));
      off.start();
    }
    world.runFor(8000);
    if (kind == Kind.DESTRUCTIVE) {
      world.await("an operator restores the service", Duration.ofMinutes(3), this::repair);
    }
  }

  /**
   * Continues from the newest incarnation, and empties the directories that do not belong to it.
   * Returns true if nothing was to do.
   */
  private boolean repair() {
    Optional<MetadataNode> newest =
        world.runningStores().stream()
            .filter(node -> node.cluster().find(node.store()).isPresent())
            .max(Comparator.comparingInt(node -> incarnationOf(node).founders().size()));
    List<MetadataNode> strangers =
        world.nodes.stream()
            .filter(
                node ->
                    newest.isEmpty()
                        || node.replica().refusal().isPresent()
                        || (node.isStore()
                            && newest.get().cluster().forgotten().contains(node.store()))
                        || !incarnationOf(newest.get()).continues(incarnationOf(node)))
            .toList();
    boolean wasServing = strangers.isEmpty() && isServing();
    strangers.forEach(MetadataNode::wipe);
    world.runFor(strangers.isEmpty() ? 0 : 1000);
    strangers.forEach(MetadataNode::start);
    newest.ifPresentOrElse(
        this::forgetUnreachable,
        () -> world.nodes.get(0).run(it -> it.bootstrap(MetadataImage.EMPTY)));
    world.runFor(5000);
    return wasServing && isServing();
  }

  private boolean isServing() {
    return world.nodes.stream().allMatch(node -> node.replica().status().isPresent());
  }

  private static Incarnation incarnationOf(MetadataNode node) {
    return node.replica().current().incarnation();
  }

  private void restartMajority() {
    List<MetadataNode> off = new ArrayList<>(world.voters());
    for (int majority = off.size() / 2 + 1; majority > 0; majority--) {
      off.remove(random.nextInt(off.size()));
    }
    world.nodes.forEach(MetadataNode::move);
    for (MetadataNode node : world.nodes) {
      if (!off.contains(node)) {
        world.runFor(random.nextInt(300));
        node.start();
      }
    }
    world.awaitOneCluster(RESTART_LIMIT);
    world.awaitService(RESTART_LIMIT);
  }
}
