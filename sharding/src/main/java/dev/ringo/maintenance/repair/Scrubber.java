package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.ControlMessage;
import dev.ringo.storage.log.HashTree;
import java.util.List;

/**
 * The actor that answers a node's requests about scrubs. The {@link ScrubJobs} do the reading. The
 * names of the messages are part of the protocol between nodes.
 */
public final class Scrubber {

  /** The name of the actor, the same on every node. */
  public static final String NAME = "ringo-scrubber";

  public sealed interface Command permits ScrubNow, DiscardDamage, GetProgress, GetHashes {}

  /** A request to read all replicas of the node as soon as possible. */
  public record ScrubNow() implements Command, ControlMessage {}

  /** A request to discard the {@link IrreparableDamage} that is known in a domain. */
  public record DiscardDamage(DomainName internalName) implements Command, ControlMessage {}

  public record GetProgress(ActorRef<Progress> replyTo) implements Command, ControlMessage {}

  /**
   * The progress since the start.
   *
   * @param left number of requested replicas that are not completely read yet
   * @param unfound the first of the live values that no reachable replica can repair
   */
  public record Progress(
      int replicas, int left, long bytes, StoreHealth.Report disk, List<DamagedValue> unfound)
      implements ControlMessage {}

  /** A request for the hashes below a node of the tree over a replica's log up to a position. */
  record GetHashes(
      ReplicaId replica,
      ChunkId chunk,
      LogPosition upTo,
      int level,
      int number,
      ActorRef<Hashes> replyTo)
      implements Command, ControlMessage {}

  /** The hashes; empty if the replica was not read that far, or has another log. */
  record Hashes(List<byte[]> hashes, long covered, EpochRuns log) implements ControlMessage {}

  private final LocalReplicaInventory local;
  private final ScrubJobs scrubs;
  private final DamageDiscarder discarder;
  private final DeadDamageRemover remover;

  Scrubber(
      LocalReplicaInventory local,
      ScrubJobs scrubs,
      DamageDiscarder discarder,
      DeadDamageRemover remover) {
    this.local = local;
    this.scrubs = scrubs;
    this.discarder = discarder;
    this.remover = remover;
  }

  Behavior<Command> handle(Command command) {
    if (command instanceof GetProgress request) {
      // A discard requests a scrub before it ends, so it is counted first.
      int left = discarder.left() + scrubs.left();
      StoreHealth.Report disk = local.health().report(local);
      request
          .replyTo()
          .tell(
              new Progress(
                  local.ofDomains().size(), left, scrubs.bytes(), disk, remover.liveValues()));
    } else if (command instanceof GetHashes request) {
      local
          .replicaOf(request.chunk())
          .filter(it -> it.replica().equals(request.replica()))
          .ifPresent(replica -> request.replyTo().tell(hashesOf(replica, request)));
    } else if (command instanceof DiscardDamage request) {
      discarder.request(request.internalName());
    } else {
      scrubs.requestAll();
      local.jobs().retryFailed();
    }
    return Behaviors.same();
  }

  private Hashes hashesOf(PublishedReplica replica, GetHashes request) {
    HashTree.Node node = new HashTree.Node(request.level(), request.number());
    ScrubHashes hashes = scrubs.hashes();
    List<byte[]> children =
        replica.log().holds(request.upTo())
            ? hashes.childrenOf(
                request.chunk(), request.replica(), replica.stored(), request.upTo().index(), node)
            : List.of();
    return new Hashes(children, hashes.covered(request.chunk(), request.replica()), replica.log());
  }
}
