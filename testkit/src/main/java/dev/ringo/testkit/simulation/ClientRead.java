package dev.ringo.testkit.simulation;

import dev.ringo.format.EntryId;
import dev.ringo.replication.ConfirmedRead;
import dev.ringo.replication.ConfirmedRead.Standing;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A read of a client that confirms the owner's epoch itself. */
final class ClientRead {

  private final World world;
  private final Chunk chunk;
  private final int reader;
  private final long acknowledged;
  private final ConfirmedRead read;
  private long upTo;
  private List<EntryId> found = List.of();
  private boolean isOver;

  ClientRead(World world, Chunk chunk, int reader) {
    this.world = world;
    this.chunk = chunk;
    this.reader = reader;
    this.acknowledged = chunk.ledger.lastAcknowledged();
    this.read = world.rules.confirmedRead(chunk.info.isTable());
  }

  /** Asks the node of an owner, and all other nodes for their copies. */
  void ask(SimulatedOwner owner) {
    toNode(owner.node(), copy -> answer(owner, copy));
    world.nodes.stream()
        .filter(node -> !node.equals(owner.node()))
        .forEach(node -> toNode(node, this::confirm));
  }

  private void toNode(Node node, Consumer<SimulatedCopy> request) {
    world.network.send(
        Network.OUTSIDE,
        node.index(),
        () -> "reader " + reader + " asks " + node,
        () -> node.receive(chunk, request));
  }

  private void answer(SimulatedOwner owner, SimulatedCopy copy) {
    if (!copy.log().exists() || !chunk.owners.contains(owner)) {
      return;
    }
    Optional<Standing> standing =
        owner
            .shown()
            .flatMap(
                owned ->
                    Standing.of(owned, copy.log().self(), copy.log().promised(), copy.log().log()));
    if (standing.isPresent()) {
      long committed = owner.shown().get().committed();
      List<EntryId> entries = SimulatedService.idsIn(copy.read(1, committed, Integer.MAX_VALUE));
      back(
          copy,
          () -> {
            if (read.standing().isEmpty()) {
              upTo = committed;
              found = entries;
              read.answered(standing.get());
            }
          });
    }
  }

  private void confirm(SimulatedCopy copy) {
    if (copy.log().exists()) {
      ReplicaId self = copy.log().self();
      Epoch promised = copy.log().promised();
      back(copy, () -> read.confirmed(self, promised));
    }
  }

  private void back(SimulatedCopy from, Runnable answer) {
    world.network.send(
        from.node().index(),
        Network.OUTSIDE,
        () -> from + " answers reader " + reader,
        () -> {
          answer.run();
          settle();
        });
  }

  private void settle() {
    if (!isOver && read.state() == ConfirmedRead.State.CONFIRMED) {
      isOver = true;
      world.figures.count(Figure.READS_CONFIRMED_BY_CLIENTS);
      world.trace.note(() -> "reader " + reader + " confirms " + found.size() + " entries");
      chunk.ledger.read(acknowledged, upTo, found);
    }
  }
}
