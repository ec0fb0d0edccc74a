package dev.ringo.testkit.simulation;

import dev.ringo.format.EntryId;
import dev.ringo.replication.Epoch;
import java.util.HashSet;
import java.util.List;

/** A client that reads a whole chunk repeatedly, from any owner. */
final class Reader {

  private final World world;
  private final Chunk chunk;
  private final int number;
  private int begun;
  private boolean foundAll;

  Reader(World world, Chunk chunk, int number) {
    this.world = world;
    this.chunk = chunk;
    this.number = number;
  }

  void start() {
    int current = ++begun;
    Ledger.Read read = chunk.ledger.beginRead();
    if (!chunk.owners.isEmpty()) {
      SimulatedOwner owner = world.pick(chunk.owners);
      world.network.send(
          Network.OUTSIDE,
          owner.node().index(),
          () -> "reader " + number + " to " + owner + ": read",
          () ->
              owner.input(
                  () ->
                      owner.serve(
                          serving ->
                              serving.read(
                                  (upTo, found) -> answered(read, owner.epoch(), upTo, found)))));
    }
    askClosedReplica(read);
    if (!chunk.owners.isEmpty()) {
      new ClientRead(world, chunk, number).ask(world.pick(chunk.owners));
    }
    world.timeline.schedule(
        world.random.nextInt(20, 160 + world.scenario.idleMillis()),
        () -> "reader " + number + " reads again",
        () -> {
          if (current == begun) {
            start();
          }
        });
  }

  /** Reads from a closed replica, which answers without its owner. */
  private void askClosedReplica(Ledger.Read read) {
    List<SimulatedReplica> closed =
        world.nodes.stream()
            .filter(Node::isUp)
            .map(node -> node.replicaOf(chunk))
            .filter(replica -> replica.log().isClosed())
            .toList();
    if (!closed.isEmpty() && chunk.ledger.hasOneHistory()) {
      SimulatedReplica replica = world.pick(closed);
      long seal = replica.log().end().seal();
      world.counters.count(Counter.READS_OF_CLOSED_REPLICAS);
      List<EntryId> found = SimulatedService.idsIn(replica.read(1, seal, Integer.MAX_VALUE));
      read.check(replica.log().promised(), seal, found);
    }
  }

  /** Whether the last read found all acknowledged entries. */
  boolean foundAll() {
    return foundAll;
  }

  private void answered(Ledger.Read read, Epoch epoch, long upTo, List<EntryId> found) {
    world.counters.count(Counter.READS_CONFIRMED);
    world.trace.log(() -> "reader " + number + " finds " + found.size() + " entries");
    read.check(epoch, upTo, found);
    foundAll = world.isHealed() && new HashSet<>(found).containsAll(chunk.ledger.acknowledged());
  }
}
