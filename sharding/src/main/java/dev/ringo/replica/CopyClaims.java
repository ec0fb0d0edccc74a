package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.replica.ReplicaHost.Answered;
import dev.ringo.replica.ReplicaHost.AskForCopy;
import dev.ringo.replica.ReplicaHost.ClaimCopy;
import dev.ringo.replica.memory.Promises;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol.ClaimReply;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.Survey.Found;
import dev.ringo.replication.Survey;
import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The answers of a node to owners that look for its copy of a chunk, or claim it. A claim creates
 * the copy if there is none, but never one that was dropped or lost. For the host's thread.
 *
 * @param doubted receives the chunks whose owner claims another copy than the node has
 * @param hasEnded see {@link ReplicaHost#create}
 */
record CopyClaims(
    ActorContext<ReplicaHost.Command> context,
    NodeResources node,
    PromiseKeeper keeper,
    LocalReplicas replicas,
    Set<ChunkId> doubted,
    Predicate<ChunkInfo> hasEnded) {

  /** The time after which an answer no longer waits until its promise is on the disk. */
  private static final Duration DISK_TIMEOUT = Duration.ofSeconds(2);

  void ask(AskForCopy ask) {
    ChunkId chunk = ask.chunk();
    boolean isLost = !replicas.has(chunk) && keeper.promises().madeFor(chunk).isPresent();
    if (!keeper.canPromise() || replicas.state(chunk).withholdsReplies()) {
      return;
    } else if (isLost) {
      replicas.loseIfMade(chunk);
    } else if (ask.creation().isPresent() && !replicas.has(chunk)) {
      reserve(ask, ask.creation().get());
    } else {
      answer(ask);
    }
  }

  /**
   * Promises the epoch of a creation, and answers. A creation needs the answers of all nodes, so
   * one disk that cannot be written would prevent all of them. Without the disk, the promise binds
   * until the node restarts.
   */
  private void reserve(AskForCopy ask, Epoch epoch) {
    Promises.Reserved reserved = new Promises.Reserved(ask.chunk(), epoch);
    if (keeper.isWaiting(reserved)) {
      // The question was resent. The claim that follows the answer would wait for a second write.
      return;
    }
    long note = keeper.promise(reserved, () -> answer(ask));
    if (node.store().onDisk()) {
      context.scheduleOnce(
          DISK_TIMEOUT, context.getSelf(), new ReplicaHost.Step(() -> keeper.goOn(note)));
    }
  }

  private void answer(AskForCopy ask) {
    Optional<PublishedCopy> copy = Optional.ofNullable(node.published().get(ask.chunk()));
    if (copy.isEmpty() && replicas.has(ask.chunk())) {
      // The replica has not read its events yet, or not persisted its first claim.
      return;
    }
    NodeStore store = node.store();
    ReplicaId replica =
        copy.map(PublishedCopy::replica)
            .orElseGet(() -> keeper.promises().creatable(ask.chunk(), store.node(), store.id()));
    Optional<Found> found =
        copy.map(here -> new Found(here.info(), here.copiesAt(), here.promised()));
    Survey.Answer answer =
        new Survey.Answer(replica, found, keeper.promises().floorOf(ask.chunk()));
    int damaged = copy.map(here -> here.entries().damagedPlaces()).orElse(0);
    ask.replyTo().tell(new Answered(ask.survey(), answer, damaged));
  }

  void claim(ClaimCopy command) {
    Protocol.Claim claim = command.claim();
    ChunkId chunk = claim.info().id();
    if (!keeper.canPromise() || replicas.state(chunk).isPendingDeletion() || replicas.state(chunk).withholdsReplies()) {
      return;
    }
    boolean hasCopy = replicas.has(chunk);
    Optional<ClaimReply> refusal = keeper.promises().refusal(claim, node.store().id(), hasCopy);
    if (refusal.isPresent()) {
      refuse(command, refusal.get());
    } else if (!hasCopy && hasEnded.test(claim.info()) && wasMade(claim)) {
      refuse(command, new Protocol.CopyGone(claim.epoch()));
    } else if (hasCopy) {
      Optional.ofNullable(node.published().get(chunk))
          .filter(copy -> !copy.replica().equals(claim.copy()))
          .ifPresent(another -> doubted.add(chunk));
      passOn(command);
    } else if (keeper.promises().madeFor(chunk).isPresent()) {
      replicas.loseIfMade(chunk);
    } else {
      replicas.beginCreation(chunk);
      keeper.promise(new Promises.Made(chunk, claim.copy()), () -> make(command));
    }
  }

  /**
   * Puts a copy from another creation of a table aside. Keeps a copy in memory, whose values would
   * be destroyed, and a copy of a domain or of a table with other parameters.
   */
  void giveWay(ReplicaHost.PutAside.Rival rival) {
    ChunkId chunk = rival.served().id();
    PublishedCopy copy = node.published().get(chunk);
    if (node.store().onDisk()
        && copy != null
        && copy.info().equals(rival.served())
        && keeper.promises().madeFor(chunk).equals(Optional.of(rival.replica()))) {
      String what = "Two parts of the cluster created the table {}: quarantining the local replica of"
            + " {}";
      context.getLog().error(what, copy.info().domain(), chunk);
      replicas.putRivalAside(chunk, rival.epoch());
    }
  }

  /** Whether the owner takes a copy for an existing one, and does not want to make it. */
  private static boolean wasMade(Protocol.Claim claim) {
    return claim.round() > 0 || claim.copies().copies().contains(claim.copy());
  }

  private void make(ClaimCopy command) {
    replicas.make(command.claim().info());
    passOn(command);
    replicas.endIfEmpty(command.claim().info().id());
  }

  private void passOn(ClaimCopy command) {
    ChunkId chunk = command.claim().info().id();
    keeper.promises().hasCopy(chunk);
    replicas.tell(chunk, new Replica.Claim(command.claim(), command.replyTo()));
  }

  private void refuse(ClaimCopy command, ClaimReply reply) {
    ActorRef<Replica.Append> nobody = context.getSystem().deadLetters();
    command.replyTo().tell(new Replica.ClaimReply(reply, nobody));
  }
}
