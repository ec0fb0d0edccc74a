package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.replica.ReplicaHost.ClaimReplica;
import dev.ringo.replica.ReplicaHost.FindReplica;
import dev.ringo.replica.ReplicaHost.FindReplicaReply;
import dev.ringo.replica.memory.Promises;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.Protocol.ClaimReply;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.Survey;
import dev.ringo.replication.Survey.Found;
import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Handles owners' requests to find or claim this node's replica of a chunk. A claim creates the
 * replica if there is none, but never one that was dropped or lost. Confined to the host's thread.
 *
 * @param suspect receives the chunks whose owner claims a different replica from the one the node
 *     has
 * @param isRetired see {@link ReplicaHost#create}
 */
record ReplicaClaims(
    ActorContext<ReplicaHost.Command> context,
    NodeResources node,
    PromiseStore promiseStore,
    LocalReplicas replicas,
    Set<ChunkId> suspect,
    Predicate<ChunkInfo> isRetired) {

  /** How long a reply waits for its reservation to be persisted. */
  private static final Duration DISK_TIMEOUT = Duration.ofSeconds(2);

  void find(FindReplica request) {
    ChunkId chunk = request.chunk();
    boolean isLost = !replicas.has(chunk) && promiseStore.promises().createdFor(chunk).isPresent();
    if (!promiseStore.canPromise() || replicas.state(chunk).withholdsReplies()) {
      return;
    } else if (isLost) {
      replicas.markLostIfCreated(chunk);
    } else if (request.creation().isPresent() && !replicas.has(chunk)) {
      reserve(request, request.creation().get());
    } else {
      reply(request);
    }
  }

  /**
   * Reserves the epoch of a creation and replies. A creation needs replies from all nodes, so one
   * unwritable disk would block every creation. If persisting times out, the reservation is kept in
   * memory and may be lost on restart.
   */
  private void reserve(FindReplica request, Epoch epoch) {
    Promises.Reserved reserved = new Promises.Reserved(request.chunk(), epoch);
    if (promiseStore.isWaiting(reserved)) {
      // A retry. Writing again would make the subsequent claim wait for a second write.
      return;
    }
    long sequence = promiseStore.promise(reserved, () -> reply(request));
    if (node.store().onDisk()) {
      context.scheduleOnce(
          DISK_TIMEOUT,
          context.getSelf(),
          new ReplicaHost.Step(() -> promiseStore.continueWithoutWaiting(sequence)));
    }
  }

  private void reply(FindReplica request) {
    Optional<PublishedReplica> localReplica =
        Optional.ofNullable(node.published().get(request.chunk()));
    if (localReplica.isEmpty() && replicas.has(request.chunk())) {
      // The replica has not read its events yet, or not persisted its first claim.
      replicas.activate(request.chunk());
      return;
    }
    NodeStore store = node.store();
    ReplicaId replica =
        localReplica
            .map(PublishedReplica::replica)
            .orElseGet(
                () -> promiseStore.promises().creatable(request.chunk(), store.node(), store.id()));
    Optional<Found> found =
        localReplica.map(local -> new Found(local.info(), local.replicaSetAt(), local.promised()));
    Survey.Answer reply =
        new Survey.Answer(replica, found, promiseStore.promises().floorOf(request.chunk()));
    int damaged = localReplica.map(local -> local.entries().damageCount()).orElse(0);
    request.replyTo().tell(new FindReplicaReply(request.survey(), reply, damaged));
  }

  void claim(ClaimReplica command) {
    Protocol.Claim claim = command.claim();
    ChunkId chunk = claim.info().id();
    if (!promiseStore.canPromise()
        || replicas.state(chunk).isPendingDeletion()
        || replicas.state(chunk).withholdsReplies()) {
      return;
    }
    boolean hasReplica = replicas.has(chunk);
    Optional<ClaimReply> refusal =
        promiseStore.promises().refusal(claim, node.store().id(), hasReplica);
    if (refusal.isPresent()) {
      refuse(command, refusal.get());
    } else if (!hasReplica && isRetired.test(claim.info()) && isExpectedToExist(claim)) {
      refuse(command, new Protocol.ReplicaGone(claim.epoch()));
    } else if (hasReplica) {
      Optional.ofNullable(node.published().get(chunk))
          .filter(localReplica -> !localReplica.replica().equals(claim.replica()))
          .ifPresent(another -> suspect.add(chunk));
      forward(command);
    } else if (promiseStore.promises().createdFor(chunk).isPresent()) {
      replicas.markLostIfCreated(chunk);
    } else {
      replicas.beginCreation(chunk);
      promiseStore.promise(new Promises.Made(chunk, claim.replica()), () -> create(command));
    }
  }

  /** Whether the owner expects the replica to exist already, rather than intending to create it. */
  private static boolean isExpectedToExist(Protocol.Claim claim) {
    return claim.round() > 0 || claim.replicaSet().replicas().contains(claim.replica());
  }

  private void create(ClaimReplica command) {
    replicas.create(command.claim().info());
    forward(command);
    replicas.stopIfEmpty(command.claim().info().id());
  }

  private void forward(ClaimReplica command) {
    ChunkId chunk = command.claim().info().id();
    promiseStore.promises().releaseReservation(chunk);
    replicas.tell(chunk, new Replica.Claim(command.claim(), command.replyTo()));
  }

  private void refuse(ClaimReplica command, ClaimReply reply) {
    ActorRef<Replica.Append> deadLetters = context.getSystem().deadLetters();
    command.replyTo().tell(new Replica.ClaimReply(reply, deadLetters));
  }
}
