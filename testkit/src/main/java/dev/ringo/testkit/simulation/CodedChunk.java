package dev.ringo.testkit.simulation;

import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.ValueDigest;
import dev.ringo.format.coding.BlockDecoder;
import dev.ringo.format.coding.Slot;
import dev.ringo.metadata.image.ChunkRecord;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Coding;
import dev.ringo.replication.ReplicaId;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeProfile;
import dev.ringo.ring.Ring;
import dev.ringo.ring.RingPosition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Gives the first chunk some blobs once it is closed, and has it converted to erasure coding during
 * all {@link Faults}. It also damages, compacts, erases and reads the blobs, and checks that any
 * two disks can be lost at every moment, less those that were.
 */
final class CodedChunk {

  /** A blob of one block. */
  record Blob(BlobRef ref, byte[] bytes) {
    @Override
    public String toString() {
      return ref.name();
    }
  }

  private static final int BLOBS = 3;
  private static final int MIN_NODES = 6;

  private final World world;
  private final Faults faults;
  private final int k;
  final Chunk chunk;

  /** Empty until the chunk is closed. */
  final List<Blob> blobs = new ArrayList<>();

  /** The blobs that any replica may compact, and those that all must erase. */
  final Set<Blob> dead = new HashSet<>();

  final Set<Blob> erased = new HashSet<>();

  private final Set<Blob> readAfterHealing = new HashSet<>();
  private final Map<Map<NodeId, NodeProfile>, Ring> rings = new HashMap<>();

  /** Stands for the chunk on the ring, so that it can be moved. */
  private ChunkId position;

  /** The faults that have destroyed data since the chunk last had nothing to repair. */
  private int losses;

  private int allLosses;
  private boolean hasFaults;

  CodedChunk(World world) {
    this.world = world;
    this.chunk = world.chunks.get(0);
    this.position = chunk.id;
    this.k = world.random.nextInt(Slot.MIN_K, Slot.MAX_K + 1);
    this.faults = new Faults(world, false);
  }

  /** Returns a world of six to eight nodes on disk, whose first chunk closes early. */
  static Scenario scenarioOf(Scenario drawn) {
    return new Scenario(
        MIN_NODES + drawn.nodes() % 3,
        2,
        Coding.COPIES,
        100,
        drawn.network(),
        drawn.persistMillis(),
        1,
        40,
        1,
        20,
        drawn.movesPercent(),
        2 * drawn.faultMillis(),
        1_500 + drawn.millis(),
        3,
        false);
  }

  static void assignZones(World world) {
    int zones = world.random.nextInt(3, 5);
    world.nodes.forEach(node -> node.zone = "z" + node.index() % zones);
  }

  void start() {
    world.coded = Optional.of(this);
  }

  List<NodeId> placement(Set<NodeId> members, ChunkState state) {
    Map<NodeId, NodeProfile> profiles = new HashMap<>();
    for (NodeId id : members) {
      Node node = world.node(id);
      profiles.put(id, new NodeProfile(node.toString(), node.zone, 0, false, node.isFull()));
    }
    return world.rules.placement(
        state, rings.computeIfAbsent(profiles, it -> Ring.ofProfiles(it, 1)), position);
  }

  void rebalance() {
    position = new ChunkId(new RingPosition(world.random.nextLong(), 0));
  }

  /** Runs the background work of the nodes, and a client. */
  void tick() {
    if (blobs.isEmpty()) {
      if (world.log.image().domains().hasSuccessor(chunk.info) && isAtRest()) {
        begin();
      }
      return;
    }
    if (!hasFaults && !world.isHealed() && isConverted()) {
      rebalance();
      startFaults();
    }
    world.nodes.stream().filter(Node::isServing).forEach(node -> node.blobs.tick());
    Node node = world.pick(world.nodes);
    if (node.isServing()) {
      node.stateOf(chunk).ifPresent(state -> proposeCoding(node, state));
      get(node, world.pick(blobs));
    }
    if (isAtRest() && live().stream().allMatch(this::isOnAllReplicas)) {
      losses = 0;
    }
    if (world.isHealed()) {
      forgetLostDisks();
      compactOnOneReplica();
    }
    check();
  }

  private void begin() {
    for (int i = 1; i <= BLOBS; i++) {
      byte[] bytes = new byte[world.random.nextInt(1, 60)];
      world.random.nextBytes(bytes);
      ValueDigest digest = new ValueDigest();
      digest.add(ByteBuffer.wrap(bytes));
      blobs.add(new Blob(digest.describe(new EntryId(i)), bytes));
    }
    chunk.state().nodes().forEach(id -> world.node(id).blobs.storeWhole(blobs));
    // Under all faults, few conversions end before the world is healed.
    if (world.chance(50)) {
      startFaults();
    }
  }

  private void startFaults() {
    hasFaults = true;
    faults.start();
    scheduleFault();
  }

  private boolean isConverted() {
    return chunk.state().coding().filter(it -> it.whole().isEmpty()).isPresent()
        && world.nodes.stream().noneMatch(it -> it.blobs.hasWhole());
  }

  /** Whether the owner has nothing to do, and no other replica exists. */
  private boolean isAtRest() {
    ChunkState state = chunk.state();
    return chunk.owners.stream()
            .filter(SimulatedOwner::isServing)
            .map(SimulatedOwner::ownership)
            .anyMatch(
                it ->
                    it.epoch().equals(state.epoch())
                        && it.isSettled()
                        && it.isClosed()
                        && it.learners().isEmpty())
        && chunk.isInPlace()
        && state.copies(state.inSync()) == Coding.COPIES
        && world.nodes.stream()
            .flatMap(node -> node.blobs.replica().stream())
            .allMatch(state::contains)
        && state.nodes().stream().map(world::node).allMatch(this::isClosed);
  }

  private void proposeCoding(Node node, ChunkState state) {
    DomainImage domain = node.image().domains().find(chunk.info.domain()).orElseThrow();
    if (domain.policy().bucket().coding().isEmpty()) {
      List<PolicyChange> change = List.of(new PolicyChange.SetCoding(k, Duration.ZERO));
      world.log.propose(
          node, new DomainRecord.ChangePolicy(domain.name(), change, domain.policyOffset()));
    } else if (state.isConvertible()) {
      world.log.propose(node, new ChunkRecord.CodeChunk(chunk.id, state.inSync()));
    }
  }

  /** A dead blob is compacted sooner or later, at least somewhere. */
  private void compactOnOneReplica() {
    for (Blob blob : blobs) {
      List<Node> holders = chunk.inSyncNodes();
      if (dead.contains(blob) && holders.stream().allMatch(it -> it.blobs.hasEntry(blob))) {
        holders.stream().limit(1).forEach(it -> it.blobs.remove(blob));
      }
    }
  }

  /** Acts as an operator, but only if more disks were lost than the code allows. */
  private void forgetLostDisks() {
    ChunkState state = chunk.state();
    List<ReplicaId> present =
        state.replicas().stream().filter(it -> it.isIn(world.stores())).toList();
    if (losses > Slot.PARITY
        && state.copies(present) == 0
        && present.size() < state.replicas().size()) {
      world.log.append(
          new ClusterRecord.ForgetStores(
              state.replicas().stream()
                  .filter(it -> !present.contains(it))
                  .map(ReplicaId::storeId)
                  .toList()));
    }
  }

  private void scheduleFault() {
    world.after(
        20,
        400,
        () -> {
          injectFault(world.pick(world.nodes), world.pick(blobs));
          scheduleFault();
        });
  }

  private void injectFault(Node node, Blob blob) {
    boolean mayRemove = live().size() > 1 || !live().contains(blob);
    switch (world.random.nextInt(9)) {
      case 0, 1 -> {
        if (survivesLossOf(List.of(node))) {
          node.blobs.damage(blob, world.chance(50));
        }
      }
      case 2 -> {
        if (mayRemove) {
          dead.add(blob);
          world.pick(world.nodes, world.random.nextInt(world.nodes.size())).stream()
              .filter(Node::isServing)
              .forEach(it -> it.blobs.remove(blob));
        }
      }
      case 3 -> {
        if (mayRemove && world.chance(50)) {
          erased.add(blob);
        }
      }
      case 4 -> {
        world.nodes.stream()
            .filter(it -> it != node)
            .forEach(it -> it.lag(world.random.nextInt(150)));
        world.after(1, 100, () -> faults.loseLeader(node));
      }
      case 5 -> rebalance();
      default -> faults.crash(node, world.chance(50));
    }
  }

  /** Aims at two short windows: before the releases, and before a replaced replica is dropped. */
  private void scheduleFaultsAfter(ChunkState before, ChunkState next) {
    if (!before.hasAllSlots() && next.hasAllSlots()) {
      world.after(1, 2, () -> world.pick(world.nodes).lag(world.random.nextInt(600)));
    }
    if (!next.replicas().containsAll(before.replicas()) && world.chance(50)) {
      Blob blob = world.pick(blobs);
      world.after(
          1,
          2,
          () -> {
            for (NodeId id : next.nodes()) {
              if (survivesLossOf(List.of(world.node(id)))) {
                world.node(id).blobs.damage(blob, false);
              }
            }
          });
    }
  }

  private void get(Node node, Blob blob) {
    boolean wasHealed = world.isHealed();
    boolean wasIntact = copies(blob, List.of()) >= Coding.COPIES;
    int earlierLosses = allLosses;
    new SimulatedFetch(
            world, node, blob, new BlockDecoder<>(blob.ref(), 0), world.rules.usesUnexpectedCells())
        .start(
            fetch -> {
              if (fetch.block().isPresent()) {
                Violation.unless(
                    Arrays.equals(fetch.block().get(), blob.bytes()), "a get returns the value");
                world.counters.count(Counter.BLOBS_READ);
                if (wasHealed) {
                  readAfterHealing.add(blob);
                }
              }
              Violation.unless(
                  fetch.block().isPresent()
                      || !fetch.hasHeardAll()
                      || !live().contains(blob)
                      || !wasIntact
                      || allLosses > earlierLosses,
                  "a get succeeds if all nodes answer",
                  blob);
            });
  }

  private List<Blob> live() {
    return blobs.stream().filter(it -> !dead.contains(it) && !erased.contains(it)).toList();
  }

  /**
   * Returns how many of the disks besides some must be lost before a blob is. Only closed replicas
   * count, as any other may become a learner, whose copy may be dropped at any time.
   */
  private int copies(Blob blob, Collection<Node> besides) {
    return copiesOn(blob, it -> !besides.contains(it) && isClosed(it));
  }

  private int copiesOn(Blob blob, Predicate<Node> counted) {
    List<Node> nodes =
        world.nodes.stream().filter(it -> !it.isForgotten()).filter(counted).toList();
    int whole =
        (int) nodes.stream().filter(it -> it.blobs.hasIntact(blob, Optional.empty())).count();
    List<Long> holders =
        Slot.allOf(k).stream()
            .map(
                slot ->
                    nodes.stream()
                        .filter(
                            it ->
                                it.blobs.hasIntact(blob, Optional.of(slot))
                                    && !it.blobs.hasIntact(blob, Optional.empty()))
                        .count())
            .sorted()
            .toList();
    return whole
        + (int) holders.subList(0, Coding.COPIES).stream().mapToLong(Long::longValue).sum();
  }

  private boolean isClosed(Node node) {
    return node.replicaOf(chunk).log().isClosed();
  }

  private boolean isInSync(Node node) {
    return node.blobs.replica().filter(chunk.state().inSync()::contains).isPresent();
  }

  /** Allows two losses, and more if the conversion is over and the blobs remain readable. */
  boolean survivesLossOf(Collection<Node> lost) {
    return (isConverted() || losses + lost.size() <= Slot.PARITY)
        && live().stream().allMatch(blob -> copies(blob, lost) > 0);
  }

  void onLoss() {
    losses++;
    allLosses++;
  }

  /** Call it after anything was deleted. */
  void check() {
    for (Blob blob : live()) {
      // An in-sync replica is complete, even if it crashed before it learned of the closing.
      int copies = copiesOn(blob, it -> isClosed(it) || isInSync(it));
      Violation.unless(
          copies >= Math.max(1, Coding.COPIES - losses),
          "any two disks can be lost, less those that were",
          blob,
          copies,
          losses);
    }
  }

  void onRecorded(ChunkState before, ChunkState next) {
    if (next.coding().isEmpty()) {
      return;
    }
    Coding coding = next.coding().get();
    Violation.unless(
        next.replicas().stream().map(coding::slotOf).distinct().count() == next.replicas().size(),
        "each slot has one replica",
        next);
    Violation.unless(
        next.replicas().stream()
            // The slot of a lost store has no fragments, and only awaits a replacement.
            .filter(it -> it.isIn(world.stores(node -> !node.isForgotten())))
            .collect(Collectors.groupingBy(it -> world.nodeOf(it).zone, Collectors.counting()))
            .values()
            .stream()
            .allMatch(count -> count <= Slot.PARITY),
        "a zone has at most two slots",
        next);
    scheduleFaultsAfter(before, next);
    if (before.coding().isEmpty()) {
      world.counters.count(Counter.CHUNKS_CODED);
    } else if (next.epoch().equals(before.epoch()) && next.replicas().equals(before.replicas())) {
      Violation.unless(
          next.copies(next.replicas()) >= before.copies(before.replicas())
              && (coding.equals(before.coding().get())
                  || next.copies(next.inSync()) >= Coding.COPIES),
          "whole blobs are released only while three copies remain",
          next);
    }
  }

  private boolean isOnAllReplicas(Blob blob) {
    ChunkState state = chunk.state();
    return state.replicas().stream()
        .allMatch(it -> world.nodeOf(it).blobs.hasIntact(blob, state.slotOf(it)));
  }

  /** Returns the reason why the blobs are not settled yet, or an empty text. */
  String unsettled() {
    if (blobs.isEmpty()) {
      return "";
    } else if (!chunk.state().hasAllSlots()
        || world.nodes.stream().anyMatch(it -> it.blobs.hasWhole())) {
      return "the conversion is not complete";
    } else if (!isAtRest() || !live().stream().allMatch(this::isOnAllReplicas)) {
      return "a fragment is missing, or a replica is left over";
    } else if (!readAfterHealing.containsAll(live())) {
      return "a live blob was not read";
    }
    for (Blob blob : blobs) {
      if (world.nodes.stream().anyMatch(it -> it.blobs.hasEntry(blob))
          && (erased.contains(blob) || copies(blob, List.of()) == 0)) {
        return "a backup would wait for " + blob;
      }
    }
    return "";
  }
}
