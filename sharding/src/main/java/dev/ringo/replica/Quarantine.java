package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import com.typesafe.config.Config;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterView;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.journal.FileJournal;
import dev.ringo.replica.ReplicaHost.FindReplicaReply;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether an unreadable replica may be quarantined: only if every other member of the
 * newest replica set exists, is readable and has no known damage, so that they have all
 * acknowledged entries. Replicas absent for so long that an owner would continue without them are
 * ignored. Polls until the replica may be quarantined or is readable again. A replica of a deleted
 * or expired chunk needs no other replica.
 *
 * <p>All nodes are asked, because a damaged file may have lost the newest replica set, and a table
 * replica's file does not show it. For a table, absent replicas are waited for, as the table's
 * owner does.
 */
final class Quarantine extends AbstractBehavior<Quarantine.Command> {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

  sealed interface Command {}

  private enum Poll implements Command {
    INSTANCE
  }

  private record Replied(FindReplicaReply reply) implements Command {}

  private final ChunkId chunk;
  private final ClusterView view;
  private final Duration lostAfter;
  private final ActorRef<ReplicaHost.Command> host;
  private final ActorRef<FindReplicaReply> onReply;
  private final boolean isTable;
  private final OtherReplicas otherReplicas;
  private final Catalog catalog;
  private long round;

  /**
   * The chunk's properties, from the file or from the catalog, which drops them when the chunk is
   * removed.
   */
  private Optional<ChunkInfo> info;

  private Quarantine(
      ActorContext<Command> context,
      ChunkId chunk,
      OtherReplicas otherReplicas,
      boolean isTable,
      ActorRef<ReplicaHost.Command> host) {
    super(context);
    this.isTable = isTable;
    this.chunk = chunk;
    this.otherReplicas = otherReplicas;
    this.host = host;
    view = ClusterView.get(context.getSystem());
    catalog = Catalog.get(context.getSystem());
    info = infoInFile();
    Config config = context.getSystem().settings().config();
    lostAfter = config.getDuration("ringo.replication.forced-recovery-after");
    onReply = context.messageAdapter(FindReplicaReply.class, Replied::new);
    context.getSelf().tell(Poll.INSTANCE);
  }

  static Behavior<Command> create(
      ChunkId chunk, ReplicaId replica, boolean isTable, ActorRef<ReplicaHost.Command> host) {
    return Behaviors.setup(
        context -> {
          ReplicaSetAt alone = ReplicaSetAt.first(Epoch.NONE, new ReplicaSet(List.of(replica)));
          ReplicaSetAt replicas = isTable ? alone : replicaSetIn(context, chunk).orElse(alone);
          return new Quarantine(
              context, chunk, new OtherReplicas(replica, replicas), isTable, host);
        });
  }

  /** Returns the newest replica set in the readable part of the file. */
  private static Optional<ReplicaSetAt> replicaSetIn(ActorContext<Command> context, ChunkId chunk) {
    Path root = FileJournal.directory(context.getSystem());
    try (ChunkFile file =
        ChunkFile.read(root.resolve(Replica.persistenceIdOf(chunk).id()), bytes -> {})) {
      return Optional.of(file.log().replicaSet());
    } catch (IOException | RuntimeException e) {
      context.getLog().warn("the replica of {} cannot be read: {}", chunk, e.toString());
      return Optional.empty();
    }
  }

  private Optional<ChunkInfo> infoInFile() {
    String name = isTable ? TableReplica.persistenceIdOf(chunk).id() : chunk.directoryName();
    try {
      return ChunkFile.infoOf(FileJournal.directory(getContext().getSystem()).resolve(name))
          .filter(found -> found.id().equals(chunk));
    } catch (IOException | RuntimeException e) {
      return Optional.empty();
    }
  }

  private boolean isLost(ReplicaId replica) {
    return isTable
        ? view.isForgotten(replica.node(), replica.store())
        : view.absence(replica.node(), replica.store()).compareTo(lostAfter) > 0;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Poll.INSTANCE, this::onPoll)
        .onMessage(Replied.class, this::onReply)
        .build();
  }

  /** Decides based on the last round's replies, or starts another round. */
  private Behavior<Command> onPoll() {
    info = info.or(() -> catalog.findByChunk(chunk).flatMap(domain -> domain.find(chunk)));
    boolean isRemoved = info.filter(catalog::isRemoved).isPresent();
    if (!isRemoved && !isTable && otherReplicas.wasExcludedByForcedRecovery()) {
      String warning =
          "The replica of {} cannot be read, and may have values that no other replica has";
      getContext().getLog().error(warning + ": it is left in place", chunk);
      return Behaviors.stopped();
    } else if (isRemoved || otherReplicas.haveAll(this::isLost)) {
      host.tell(new ReplicaHost.QuarantineReplica(chunk));
      return Behaviors.stopped();
    }
    if (round == 1 && otherReplicas.others().isEmpty()) {
      String warning =
          "The replica of {} cannot be read, and no other replica is known: it is left in"
              + " place";
      getContext().getLog().error(warning, chunk);
    }
    otherReplicas.clearReplies();
    round++;
    getContext().scheduleOnce(POLL_INTERVAL, getContext().getSelf(), Poll.INSTANCE);
    ReplicaHost.FindReplica request =
        new ReplicaHost.FindReplica(chunk, round, Optional.empty(), onReply);
    view.membership()
        .addresses()
        .keySet()
        .forEach(node -> view.tell(node, ReplicaHost.NAME, request));
    return this;
  }

  private Behavior<Command> onReply(Replied message) {
    FindReplicaReply reply = message.reply();
    if (reply.survey() == round && reply.answer().found().isPresent()) {
      if (otherReplicas.unreadable().equals(reply.answer().replica())) {
        return Behaviors.stopped();
      }
      ReplicaSetAt theirs = reply.answer().found().get().replicaSet();
      otherReplicas.onReply(reply.answer().replica(), theirs, reply.damaged());
    }
    return this;
  }
}
