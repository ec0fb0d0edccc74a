package dev.ringo.testkit.simulation;

import dev.ringo.replication.Epoch;
import dev.ringo.replication.Rollover;
import dev.ringo.replication.Rollover.Fill;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The next chunk, as the rollover of a serving owner sees it. Each request goes to a random one of
 * its owners, and there is no catalog that could prevent a second creation.
 */
final class SimulatedSuccessor implements Rollover.Successor {
  private static final Rollover.Timeouts TIMEOUTS = new Rollover.Timeouts(60, 40);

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
    this.rollover = world.rules.rollover(owner.ownership(), TIMEOUTS, this);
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

  /** Whether an open chunk holds back puts. A sealed one still acknowledges repeated puts. */
  boolean holdsPuts() {
    return rollover.holdsPuts() && !owner.ownership().isSealed();
  }

  @Override
  public long now() {
    return world.timeline.now();
  }

  @Override
  public boolean isListed() {
    return next.isEmpty();
  }

  @Override
  public void prepare(boolean isUrgent) {
    ask(
        "prepare",
        to ->
            to.claimant()
                .prepare(isUrgent, reply -> answer(to, reply, () -> rollover.onPrepared(reply))));
  }

  @Override
  public void create(Optional<Epoch> permit) {
    ask(
        "create with permit " + permit,
        to -> {
          if (to.isServing()) {
            answer(to, "created", rollover::onCreated);
          } else {
            to.claimant().create(permit);
          }
        });
  }

  private void answer(SimulatedOwner from, Object reply, Runnable handler) {
    owner.answer(
        from.node(),
        reply,
        () -> {
          handler.run();
          advance();
        });
  }

  private void ask(String description, Consumer<SimulatedOwner> request) {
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
            SimulatedOwner to = SimulatedOwner.on(world, chunk, at);
            to.input(() -> request.accept(to));
          }
        });
  }
}
