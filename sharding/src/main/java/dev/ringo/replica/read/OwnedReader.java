package dev.ringo.replica.read;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.metadata.MemberServices;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.OwnedLogs;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.OwnedLog;
import dev.ringo.ring.ChunkId;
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
      MemberServices member,
      ErasedKeys erased,
      Function<ChunkId, PublishedReplica> published,
      OwnedLogs owned,
      Executor disk) {
    for (int i = 0; i < READERS; i++) {
      member
          .system()
          .systemActorOf(create(member, erased, published, owned, disk), NAME + i, Props.empty());
    }
  }

  private static Behavior<OwnedReadRequest> create(
      MemberServices member,
      ErasedKeys erased,
      Function<ChunkId, PublishedReplica> published,
      OwnedLogs owned,
      Executor disk) {
    Behavior<OwnedReadRequest> behavior =
        Behaviors.receive(
            (context, read) -> {

              // The log has to be looked up first, or the replica may be missing the newest
              // entries.
              Optional<OwnedLog> log = logFor(read, owned);
              PublishedReplica replica = published.apply(read.chunk());
              if (log.isEmpty() || !tryDelegate(member, read, log.get(), replica)) {
                Executor reader =
                    replica == null || replica.info().isTable() || read.keys().isEmpty()
                        ? Runnable::run
                        : disk;
                reader.execute(
                    () ->
                        member
                            .transport()
                            .tell(
                                read.replyTo(),
                                read.execute(log, published.apply(read.chunk()), erased)));
              }
              return Behaviors.same();
            });
    return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume());
  }

  private static Optional<OwnedLog> logFor(OwnedReadRequest read, OwnedLogs owned) {
    // Reads of a closed replica must not keep the chunk's owner alive.
    return read.closedBytes().isPresent()
        ? Optional.empty()
        : read.delegated()
            .map(OwnedReadRequest.ReadIndex::log)
            .orElseGet(() -> owned.read(read.chunk()));
  }

  /** Passes a read on to a random in-sync replica, unless that is this node's. */
  private static boolean tryDelegate(
      MemberServices member, OwnedReadRequest read, OwnedLog log, PublishedReplica own) {
    Optional<OwnedReadRequest> delegated = read.delegate(log, own);
    Optional<ActorRef<OwnedReadRequest>> reader =
        delegated
            .filter(any -> log.replicas().size() > 1)
            .flatMap(any -> member.view().membership().anyOf(log.replicas()))
            .filter(chosen -> !chosen.equals(own.replica()))
            .flatMap(chosen -> member.rpc().actorOn(chosen.node(), nameFor(read.chunk())));
    reader.ifPresent(it -> member.transport().tell(it, delegated.orElseThrow()));
    return reader.isPresent();
  }
}
