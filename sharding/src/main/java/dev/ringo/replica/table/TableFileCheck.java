package dev.ringo.replica.table;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.extension.PermanentActor;
import dev.ringo.journal.FileCheck;
import dev.ringo.journal.FileSnapshots;
import dev.ringo.journal.Patch;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.ControlMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Checks whether a node could restart from its files of a table's partition. */
public final class TableFileCheck {
  private static final String NAME = "ringo-table-file-check";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  record Check(ChunkId chunk, ActorRef<Boolean> replyTo) implements ControlMessage {}

  /** The outcome of reading some bytes, with the patches that would correct damaged frames. */
  public record Result(boolean isIntact, List<Patch> patches, long bytes) {}

  private TableFileCheck() {}

  /**
   * Starts to answer on a node with a disk.
   *
   * @param rewrite has a damaged replica written again from its memory
   */
  public static void start(ActorSystem<?> system, Consumer<ChunkId> rewrite) {
    Behavior<Check> behavior =
        Behaviors.receiveMessage(
            check -> {
              boolean isIntact = read(system, check.chunk()).isIntact();
              if (!isIntact) {
                rewrite.accept(check.chunk());
              }
              check.replyTo().tell(isIntact);
              return Behaviors.same();
            });
    PermanentActor.start(system, behavior, NAME, DispatcherSelector.blocking());
  }

  /** Reads this node's log and snapshot of a partition. Blocks. */
  public static Result read(ActorSystem<?> system, ChunkId chunk) {
    String id = TableReplica.persistenceIdOf(chunk).id();
    try {
      FileCheck.Part events = FileCheck.part(system, id, 0, Integer.MAX_VALUE);
      FileCheck.Part snapshot = FileSnapshots.check(system, id);
      boolean isIntact = events.damaged().isEmpty() && snapshot.damaged().isEmpty();
      return new Result(isIntact, events.patches(), events.next() + snapshot.next());
    } catch (IOException e) {
      system.log().warn("Could not check the files of {}: {}", id, e.toString());
      return new Result(false, List.of(), 0);
    }
  }

  /** Asks a node, and blocks for up to a minute. False if it does not reply. */
  public static boolean isIntactOn(NodeRpc rpc, NodeId node, ChunkId chunk) {
    return rpc.<Check, Boolean>await(node, NAME, replyTo -> new Check(chunk, replyTo), TIMEOUT)
        .orElse(false);
  }
}
