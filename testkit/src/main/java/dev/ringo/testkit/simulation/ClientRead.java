package dev.ringo.testkit.simulation;

import dev.ringo.format.EntryId;
import dev.ringo.replication.ConfirmedRead;
import dev.ringo.replication.ConfirmedRead.ReadBasis;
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
  private final Ledger.Read begun;
  private final ConfirmedRead read;
  private long upTo;
  private List<EntryId> found = List.of();
  private boolean isDone;

  ClientRead(World world, Chunk chunk, int reader) {
    this.world = world;
    this.chunk = chunk;
    this.reader = reader;
    this.begun = chunk.ledger.beginRead();
    this.read = world.rules.confirmedRead();
  }

  /** Asks the node of an owner, and all other nodes for their replicas. */
  void ask(SimulatedOwner owner) {
    toNode(owner.node(), replica -> answer(owner, replica));
    world.nodes.stream()
        .filter(node -> !node.equals(owner.node()))
        .forEach(node -> toNode(node, this::confirm));
  }

  private void toNode(Node node, Consumer<SimulatedReplica> request) {
    world.network.send(
        Network.OUTSIDE,
        node.index(),
        () -> "reader " + reader + " asks " + node,
        () -> node.receive(chunk, request));
  }

  private void answer(SimulatedOwner owner, SimulatedReplica replica) {
    if (!replica.log().exists() || !chunk.owners.contains(owner)) {
      return;
    }
    Optional<ReadBasis> basis =
        owner
            .published()
            .flatMap(
                owned ->
                    ReadBasis.of(
                        owned, replica.log().self(), replica.followedEpoch(), replica.log().log()));
    if (basis.isPresent()) {
      long committed = owner.published().get().committed();
      List<EntryId> entries = SimulatedService.idsIn(replica.read(1, committed, Integer.MAX_VALUE));
      replyFrom(
          replica,
          () -> {
            if (read.basis().isEmpty()) {
              upTo = committed;
              found = entries;
              read.onReply(basis.get());
            }
          });
    }
  }

  private void confirm(SimulatedReplica replica) {
    if (replica.log().exists()) {
      ReplicaId self = replica.log().self();
      Epoch promised = replica.followedEpoch();
      replyFrom(replica, () -> read.onConfirmed(self, promised));
    }
  }

  private void replyFrom(SimulatedReplica from, Runnable answer) {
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
    if (!isDone && read.state() == ConfirmedRead.State.CONFIRMED) {
      isDone = true;
      world.counters.count(Counter.READS_CONFIRMED_BY_CLIENTS);
      world.trace.log(() -> "reader " + reader + " confirms " + found.size() + " entries");
      begun.check(read.basis().orElseThrow().epoch(), upTo, found);
    }
  }
}
