package dev.ringo.testkit.simulation;

import dev.ringo.replication.Rollover;
import dev.ringo.replication.Rollover.Fill;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The next chunk, as the rollover of a serving owner sees it. Each request goes to a random one of
 * its owners.
 */
final class SimulatedSuccessor implements Rollover.Successor {
  private static final Rollover.Timeouts TIMEOUTS = new Rollover.Timeouts(60, 40);

  /** For a chunk that should usually stay open although it has a lone survivor. */
  private static final Rollover.Timeouts PATIENT = new Rollover.Timeouts(2_000, 40);

  /** Number of entries by which a chunk may exceed its size. */
  private static final int MAX_OVERFLOW = 6;

  private final World world;
  private final SimulatedOwner owner;

  /** Empty if the next chunk is not in the world. It then counts as existing. */
  private final Optional<Chunk> next;

  private final Rollover rollover;

  SimulatedSuccessor(World world, Chunk chunk, SimulatedOwner owner) {
    this.world = world;
    this.owner = owner;
    this.next =
        world.chunks.stream().skip(chunk.info.number() + 1).findFirst().filter(Chunk::isSuccessor);
    this.rollover = new Rollover(owner.ownership(), next.isPresent() ? TIMEOUTS : PATIENT, this);
  }

  void onAppended() {
    int size = world.scenario.sealAfter();
    long overflow = owner.ownership().log().last() - size;
    if (size > 0 && overflow >= 0) {
      rollover.advance(overflow < MAX_OVERFLOW ? Fill.FULL : Fill.OVERFULL);
    }
  }

  /** Takes the next step. A healed world settles only once it has all its chunks. */
  void advance() {
    rollover.advance(next.isPresent() && world.isHealed() ? Fill.FULL : Fill.BELOW_LIMIT);
  }

  /** Whether a put may proceed. A sealed chunk still acknowledges repeated puts. */
  boolean admitsPut() {
    if (!world.scenario.ofTables()) {
      rollover.beforePut();
    }
    return !rollover.holdsPuts() || owner.ownership().isSealed();
  }

  @Override
  public long now() {
    return world.timeline.now();
  }

  @Override
  public boolean isListed() {
    return next.isEmpty()
        || owner.node().image().domains().hasSuccessor(owner.ownership().state().info());
  }

  @Override
  public void prepare() {
    ask("prepare", at -> answer(at, "prepared", rollover::onPrepared));
  }

  @Override
  public void create() {
    ask(
        "create",
        at -> {
          if (SimulatedOwner.on(world, next.orElseThrow(), at).isServing()) {
            answer(at, "created", rollover::onCreated);
          }
        });
  }

  private void answer(Node from, Object reply, Runnable handler) {
    owner.answer(
        from,
        reply,
        () -> {
          handler.run();
          advance();
        });
  }

  private void ask(String description, Consumer<Node> request) {
    Chunk chunk = next.orElseThrow();
    Node node =
        chunk.owners.isEmpty() || world.chance(10)
            ? world.pick(world.nodes)
            : world.pick(chunk.owners).node();
    world.ask(
        owner.node(),
        node,
        () -> description + ", " + chunk,
        at -> {
          if (at.isUp()) {
            request.accept(at);
          }
        });
  }
}
