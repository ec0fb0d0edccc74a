package dev.ringo.testkit.simulation;

import dev.ringo.replication.Batch;
import dev.ringo.replication.CopyFeed;
import dev.ringo.replication.CopyFeeds;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.Confirm;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The connection of an owner to one copy: the copy's feed, and the network between them. */
final class SimulatedLink extends CopyFeeds.Link {

  static final int BATCH_BYTES = 250;
  private static final CopyFeed.Limits LIMITS =
      new CopyFeed.Limits(BATCH_BYTES, SimulatedService.MAX_UNCOMMITTED_BYTES + BATCH_BYTES);

  private final World world;
  private final Chunk chunk;
  private final SimulatedOwner owner;

  SimulatedLink(World world, Chunk chunk, SimulatedOwner owner, Claim claim) {
    super(owner, claim, LIMITS);
    this.world = world;
    this.chunk = chunk;
    this.owner = owner;
  }

  private void ask(Supplier<String> what, Consumer<SimulatedCopy> request) {
    world.ask(owner.node(), copy(), chunk, what, request);
  }

  /** Sends the copy's answer back to the owner. */
  private void answer(Object answer, Runnable input) {
    owner.answer(world.nodeOf(copy()), answer, whileOpen(input));
  }

  @Override
  public void claim(Claim claim) {
    world.ask(
        owner.node(),
        world.nodeOf(copy()),
        () -> "claim " + claim.epoch(),
        node ->
            node.receive(
                chunk,
                stored ->
                    stored.claim(claim, reply -> answer(reply, () -> feed().received(reply)))));
  }

  @Override
  public void append(Append append) {
    int bytes = append.batches().stream().mapToInt(batch -> batch.bytes().length).sum();
    Violation.unless(
        bytes <= BATCH_BYTES || append.batches().size() == 1, "an append is bounded", bytes);
    ask(
        append::toString,
        stored -> stored.append(append, reply -> answer(reply, () -> feed().received(reply))));
  }

  @Override
  public void confirm(Confirm confirm) {
    ask(
        confirm::toString,
        stored -> stored.confirm(confirm, reply -> answer(reply, () -> feed().received(reply))));
  }

  @Override
  protected void fetchElsewhere(long from) {
    Consumer<List<Batch>> then = batches -> whileOpen(() -> fetched(batches)).run();
    owner
        .ownership()
        .source(copy(), from)
        .ifPresent(at -> owner.read(at.copy(), from, at.upTo(), BATCH_BYTES, then));
  }

  private void fetched(List<Batch> batches) {
    world.figures.count(Figure.ENTRIES_FETCHED);
    feed().fetched(batches);
  }
}
