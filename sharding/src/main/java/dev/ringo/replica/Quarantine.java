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
import dev.ringo.replica.ReplicaHost.Answered;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Copies;
import dev.ringo.replication.CopiesAt;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The check whether a copy that cannot be read any more may be given up: only if every other copy
 * of the newest list exists, can be read, and knows of no damage. Then these copies have all
 * acknowledged entries. Copies that have been gone for so long that an owner would go on without
 * them do not count. Asks until the copy may be given up, or can be read again. A copy of a deleted
 * or expired chunk needs no other copy.
 *
 * <p>Asks all nodes, as a damaged file may have lost the newest list, and that of a table's copy
 * does not show it. For a table, waits for copies that are gone, as a table's owner does.
 */
final class Quarantine extends AbstractBehavior<Quarantine.Command> {

  private static final Duration AGAIN = Duration.ofSeconds(3);

  sealed interface Command {}

  private enum Ask implements Command {
    INSTANCE
  }

  private record Answer(Answered answered) implements Command {}

  private final ChunkId chunk;
  private final ClusterView view;
  private final Duration lostAfter;
  private final ActorRef<ReplicaHost.Command> host;
  private final ActorRef<Answered> onAnswer;
  private final boolean isTable;
  private final OtherCopies otherCopies;
  private final Catalog catalog;
  private long round;

  /** The chunk's properties, from the file or from the catalog, which forgets them at its end. */
  private Optional<ChunkInfo> info;

  private Quarantine(
      ActorContext<Command> context,
      ChunkId chunk,
      OtherCopies otherCopies,
      boolean isTable,
      ActorRef<ReplicaHost.Command> host) {
    super(context);
    this.isTable = isTable;
    this.chunk = chunk;
    this.otherCopies = otherCopies;
    this.host = host;
    view = ClusterView.get(context.getSystem());
    catalog = Catalog.get(context.getSystem());
    info = infoInFile();
    Config config = context.getSystem().settings().config();
    lostAfter = config.getDuration("ringo.replication.forced-recovery-after");
    onAnswer = context.messageAdapter(Answered.class, Answer::new);
    context.getSelf().tell(Ask.INSTANCE);
  }

  static Behavior<Command> create(
      ChunkId chunk, ReplicaId replica, boolean isTable, ActorRef<ReplicaHost.Command> host) {
    return Behaviors.setup(
        context -> {
          CopiesAt alone = CopiesAt.first(Epoch.NONE, new Copies(List.of(replica)));
          CopiesAt copies = isTable ? alone : copiesIn(context, chunk).orElse(alone);
          return new Quarantine(context, chunk, new OtherCopies(replica, copies), isTable, host);
        });
  }

  /** Returns the newest list of copies in the readable part of the file. */
  private static Optional<CopiesAt> copiesIn(ActorContext<Command> context, ChunkId chunk) {
    Path root = FileJournal.directory(context.getSystem());
    try (ChunkFile file =
        ChunkFile.read(root.resolve(Replica.persistenceIdOf(chunk).id()), bytes -> {})) {
      return Optional.of(file.log().copies());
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

  private boolean isLost(ReplicaId copy) {
    return !isTable && view.absence(copy.node(), copy.store()).compareTo(lostAfter) > 0;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Ask.INSTANCE, this::onAsk)
        .onMessage(Answer.class, this::onAnswer)
        .build();
  }

  /** Decides by the answers since the last round, or begins another round. */
  private Behavior<Command> onAsk() {
    info = info.or(() -> catalog.findByChunk(chunk).flatMap(domain -> domain.find(chunk)));
    boolean isGone = info.filter(catalog::isGone).isPresent();
    if (!isGone && !isTable && otherCopies.wentOnWithoutIt()) {
      String what = "The replica of {} cannot be read, and may have values that no other replica has";
      getContext().getLog().error(what + ": it is left in place", chunk);
      return Behaviors.stopped();
    } else if (isGone || otherCopies.haveAll(this::isLost)) {
      host.tell(new ReplicaHost.PutAside(chunk));
      return Behaviors.stopped();
    }
    if (round == 1 && otherCopies.others().isEmpty()) {
      String what = "The replica of {} cannot be read, and no other replica is known: it is left in"
            + " place";
      getContext().getLog().error(what, chunk);
    }
    otherCopies.forget();
    round++;
    getContext().scheduleOnce(AGAIN, getContext().getSelf(), Ask.INSTANCE);
    ReplicaHost.AskForCopy ask =
        new ReplicaHost.AskForCopy(chunk, round, Optional.empty(), onAnswer);
    view.membership().addresses().keySet().forEach(node -> view.tell(node, ReplicaHost.NAME, ask));
    return this;
  }

  private Behavior<Command> onAnswer(Answer answer) {
    Answered answered = answer.answered();
    if (answered.survey() == round && answered.answer().found().isPresent()) {
      if (otherCopies.unreadable().equals(answered.answer().replica())) {
        return Behaviors.stopped();
      }
      CopiesAt theirs = answered.answer().found().get().copies();
      otherCopies.answered(answered.answer().replica(), theirs, answered.damaged());
    }
    return this;
  }
}
