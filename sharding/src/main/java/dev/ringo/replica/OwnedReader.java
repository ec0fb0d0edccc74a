package dev.ringo.replica;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.replication.OwnedLog;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.DataTransport;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** The actors that answer reads for a node's owners, if the client confirms the epoch itself. */
public final class OwnedReader {

  private static final String NAME = "ringo-owned-reader-";

  private static final int READERS = 4;

  private OwnedReader() {}

  /** Returns the name of the system actor that reads a chunk, the same on every node. */
  public static String nameFor(ChunkId chunk) {
    return NAME + Math.floorMod(chunk.hashCode(), READERS);
  }

  /**
   * Starts the readers of a node.
   *
   * @param disk runs the reads of domains, which may wait for a disk
   */
  public static void start(
      ActorSystem<?> system,
      Function<ChunkId, PublishedReplica> published,
      OwnedLogs owned,
      Executor disk) {
    for (int i = 0; i < READERS; i++) {
      system.systemActorOf(create(published, owned, disk), NAME + i, Props.empty());
    }
  }

  private static Behavior<OwnedReadRequest> create(
      Function<ChunkId, PublishedReplica> published, OwnedLogs owned, Executor disk) {
    Behavior<OwnedReadRequest> behavior =
        Behaviors.receive(
            (context, read) -> {
              ActorSystem<?> system = context.getSystem();
              PublishedReplica replica = published.apply(read.chunk());
              Executor reader =
                  replica == null || replica.info().isTable() || read.keys().isEmpty()
                      ? Runnable::run
                      : disk;
              reader.execute(
                  () -> {
                    // The log has to be looked up first, or the replica may be missing the newest
                    // entries. Reads of a closed replica must not keep the chunk's owner alive.
                    Optional<OwnedLog> log =
                        read.closedBytes().isPresent()
                            ? Optional.empty()
                            : owned.read(read.chunk());
                    PublishedReplica newest = published.apply(read.chunk());
                    OwnedReadReply reply = read.execute(log, newest, ErasedKeys.get(system));
                    DataTransport.get(system).tell(read.replyTo(), reply);
                  });
              return Behaviors.same();
            });
    return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume());
  }
}
