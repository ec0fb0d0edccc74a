package dev.ringo.testkit.simulation;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.PreparedCreation;
import dev.ringo.replication.PreparedCreation.Prepared;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.Survey;
import dev.ringo.replication.Takeover;
import dev.ringo.replication.Takeover.Claimable;
import dev.ringo.replication.Takeover.Finding;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The nodes of the world, as the takeover of an owner sees them. */
final class SimulatedSurvey implements PreparedCreation.Nodes {

  private static final int CLAIM_BACKOFF_MILLIS = 200;
  private static final int PREPARE_TIMEOUT_MILLIS = 30;

  private final World world;
  private final Chunk chunk;
  private final SimulatedOwner owner;

  /** The chunk to create if no node has it; empty if the owner may not create it. */
  private Optional<ChunkInfo> creation;

  /** Null unless the previous chunk's owner has asked for it. */
  private PreparedCreation preparation;

  private Optional<Consumer<Prepared>> unanswered = Optional.empty();
  private List<NodeId> preferenceList = List.of();

  private final Takeover takeover = new Takeover(this, Long.MAX_VALUE, CLAIM_BACKOFF_MILLIS);

  SimulatedSurvey(World world, Chunk chunk, SimulatedOwner owner, boolean mayCreate) {
    this.world = world;
    this.chunk = chunk;
    this.owner = owner;
    this.creation = mayCreate ? Optional.of(chunk.info) : Optional.empty();
  }

  void tick() {
    if (preparation == null || creation.isPresent()) {
      act(takeover.tick(creation));
    }
  }

  void prepare(boolean isUrgent, Consumer<Prepared> reply) {
    if (preparation == null) {
      preparation = new PreparedCreation(this, chunk.info, PREPARE_TIMEOUT_MILLIS);
      preferenceList = world.pick(world.nodes, world.nodes.size()).stream().map(Node::id).toList();
    }
    if (owner.ownership() != null) {
      preparation.withdraw();
    }
    unanswered = Optional.of(reply);
    preparation.prepare(isUrgent);
    replyIfPrepared();
  }

  private void replyIfPrepared() {
    Optional<Prepared> result = preparation.result();
    if (result.isPresent() && unanswered.isPresent()) {
      unanswered.get().accept(result.get());
      unanswered = Optional.empty();
    }
  }

  void create(Optional<Epoch> permit) {
    creation = Optional.of(chunk.info);
    Optional<Claimable> claim =
        preparation == null ? Optional.empty() : permit.flatMap(preparation::claim);
    if (claim.isPresent()) {
      world.counters.count(Counter.PREPARED_CREATIONS);
      takeover.stop();
      act(claim.get());
    } else if (owner.ownership() == null) {
      takeover.survey(creation);
    }
  }

  @Override
  public List<ReplicaId> candidates() {
    Map<NodeId, Long> stores = world.stores();
    return preferenceList.stream()
        .filter(stores::containsKey)
        .map(node -> new ReplicaId(node, stores.get(node), 0))
        .toList();
  }

  boolean mayCreate() {
    return creation.isPresent();
  }

  /** Whether the owner gives up its claim for one that may succeed without a majority. */
  boolean claimsAgain(Ownership claim) {
    boolean isForced = takeover.mustReplace(claim);
    if (isForced) {
      takeover.survey(creation);
    }
    return isForced;
  }

  private void answered(long number, Survey.Answer answer) {
    if (owner.ownership() == null) {
      if (preparation != null) {
        preparation.onReply(number, answer);
        replyIfPrepared();
      }
      act(takeover.onReply(number, answer));
    }
  }

  private void act(Finding finding) {
    if (finding instanceof Claimable claimable) {
      if (preparation != null) {
        preparation.withdraw();
      }
      owner.own(claimable);
    } else if (finding instanceof Takeover.NotFound) {
      owner.stop("there is no such chunk");
    }
  }

  @Override
  public Map<NodeId, ?> members() {
    return world.stores();
  }

  /**
   * Waits for all nodes if some are durable: replicas there can come back after being forgotten.
   */
  @Override
  public boolean isReachable(NodeId node) {
    return world.storageFault.isPresent() ? world.node(node).isUp() : world.hasDurableNodes();
  }

  @Override
  public void ask(NodeId node, long survey, Optional<Epoch> epoch) {
    world.ask(
        owner.node(),
        world.node(node),
        () -> owner + " surveys",
        asked ->
            asked.receive(
                chunk,
                replica ->
                    replica.survey(
                        epoch,
                        answer ->
                            owner.answer(replica.node(), answer, () -> answered(survey, answer)))));
  }

  /** Returns any nodes, or none if the chunk exists, as then its replicas are only away. */
  @Override
  public List<NodeId> placement(ChunkInfo info) {
    List<NodeId> candidates = List.copyOf(members().keySet());
    return chunk.isKnown() || candidates.size() < info.replicationFactor()
        ? List.of()
        : world.pick(candidates, Math.min(replicaCount(info), candidates.size()));
  }

  @Override
  public int replicaCount(ChunkInfo info) {
    return world
        .counts
        .map(counts -> counts.viewOf(owner.node()).of(info))
        .orElse(info.replicationFactor());
  }

  @Override
  public long now() {
    return world.timeline.now();
  }

  @Override
  public long newNumber() {
    return world.random.nextLong();
  }
}
