package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.replica.memory.Promises;
import dev.ringo.journal.FileJournal;
import dev.ringo.storage.log.IndexKeeper;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.replica.ReplicaHost.Step;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The replicas that run on a node, as children of its {@link ReplicaHost}. Starts them, and
 * restarts those that failed. For the host's thread.
 *
 * <pre>
 *   drop ──> the replica stops ──────────────────────┐
 *              └──> noted that the copy is gone ─────┴──both──> erased
 *
 *   unreadable, again and again ──Quarantine──> putAside, the replica stops ──> rename ──> renamed
 * </pre>
 */
final class LocalReplicas {

  private static final Duration START_AGAIN = Duration.ofSeconds(1);
  private static final Duration ERASE_AGAIN = Duration.ofSeconds(5);

  /** Number of failed reads after which the events themselves, and not an index, are damaged. */
  private static final int GIVES_UP_AFTER = 3;

  private static final String QUARANTINE = "quarantine-";
  private static final Props FOR_TABLES = DispatcherSelector.fromConfig("ringo.table.dispatcher");

  private final ActorContext<ReplicaHost.Command> context;
  private final NodeResources node;
  private final PromiseKeeper keeper;
  private final Set<ChunkId> doubted;
  private final Predicate<ChunkInfo> hasEnded;
  private final ActorRef<Replica.Recovered> onRecovered;
  private final ActorRef<Replica.Dropping> onDropping;
  private final TableSettings settings;
  private final StoreHealth health;
  private final Map<ChunkId, ActorRef<Replica.Command>> replicas = new HashMap<>();

  /** Chunks that are partitions of tables, until their copy here is dropped and erased. */
  private final Set<ChunkId> tables = new HashSet<>();

  /** Chunks whose replica stopped after it had published its copy, so that it has events. */
  private final Set<ChunkId> failed = new HashSet<>();

  /** Chunks whose replica found no events, as the copy was erased or never made. */
  private final Set<ChunkId> empty = new HashSet<>();

  /** Chunks whose replica still reads its events from before. */
  private final Set<ChunkId> reading = new HashSet<>();

  /** Chunks about which the node answers nothing: their replica is being made, or may be lost. */
  private final Set<ChunkId> held = new HashSet<>();

  /** Chunks whose copy was dropped, and is not erased yet. */
  private final Set<ChunkId> erasing = new HashSet<>();

  /** Chunks whose copy is noted as gone in the ledger. Only then may it be erased. */
  private final Map<ChunkId, ChunkInfo> notedAsGone = new HashMap<>();

  /** The end of the erasures so far. They take turns, as all writes of the node wait for each. */
  private CompletionStage<Void> erasures = CompletableFuture.completedFuture(null);

  /** Number of times that a chunk's replica could not read its events. */
  private final Map<ChunkId, Integer> unreadable = new HashMap<>();

  /** Chunks whose files are about to be renamed. */
  private final Set<ChunkId> puttingAside = new HashSet<>();

  /**
   * @param doubted receives the chunks whose copy here is lost
   * @param hasEnded see {@link ReplicaHost#create}
   */
  LocalReplicas(
      ActorContext<ReplicaHost.Command> context,
      NodeResources node,
      PromiseKeeper keeper,
      Set<ChunkId> doubted,
      Predicate<ChunkInfo> hasEnded) {
    this.context = context;
    this.node = node;
    this.keeper = keeper;
    this.doubted = doubted;
    this.hasEnded = hasEnded;
    onRecovered = Step.onMessage(context, Replica.Recovered.class, this::recovered);
    onDropping = Step.onMessage(context, Replica.Dropping.class, this::dropped);
    health = StoreHealth.get(context.getSystem());
    settings = TableSettings.from(context.getSystem().settings().config().getConfig("ringo.table"));
  }

  /** Sends a message to the replica of a chunk, if there is one. */
  void tell(ChunkId chunk, Replica.Command command) {
    Optional.ofNullable(replicas.get(chunk)).ifPresent(replica -> replica.tell(command));
  }

  private boolean hasPublished(ChunkId chunk) {
    return has(chunk) && node.published().containsKey(chunk);
  }

  boolean has(ChunkId chunk) {
    return replicas.containsKey(chunk);
  }

  /** Stops all answers about a chunk until its replica starts, or is known to be gone. */
  void hold(ChunkId chunk) {
    held.add(chunk);
  }

  boolean isHeld(ChunkId chunk) {
    return held.contains(chunk);
  }

  boolean isErasing(ChunkId chunk) {
    return erasing.contains(chunk);
  }

  /** Starts all replicas that have events. A replica that has not read them is not reported. */
  void startAll() {
    List<String> ids = node.store().persistenceIds(context.getSystem());
    ids.stream().flatMap(id -> TableReplica.chunkOf(id).stream()).forEach(tables::add);
    tables.forEach(this::startAgain);
    ids.stream().flatMap(id -> ChunkId.ofDirectory(id).stream()).forEach(this::startAgain);
    health.listed();
  }

  private String persistenceIdOf(ChunkId chunk) {
    return tables.contains(chunk)
        ? TableReplica.persistenceIdOf(chunk).id()
        : Replica.persistenceIdOf(chunk).id();
  }

  /** Creates the replica of a chunk, and ends {@link #hold}. */
  void make(ChunkInfo info) {
    held.remove(info.id());
    if (info.isTable()) {
      tables.add(info.id());
    } else {
      tables.remove(info.id());
    }
    start(info.id());
  }

  /** Starts a replica that may have events from before. */
  private void startAgain(ChunkId chunk) {
    held.remove(chunk);
    reading.add(chunk);
    restart(chunk);
    endIfEmpty(chunk);
  }

  /** Ends a replica that has no events once it has handled all earlier messages. */
  void endIfEmpty(ChunkId chunk) {
    tell(chunk, new Replica.AwaitRecovery(onRecovered));
  }

  /** Makes a replica read its file again, if it has published a copy. */
  void reload(ChunkId chunk) {
    if (hasPublished(chunk)) {
      tell(chunk, Replica.Reload.INSTANCE);
    }
  }

  /** Starts a replica whose copy does not count before it is read. */
  private void restart(ChunkId chunk) {
    health.unread(chunk, true);
    start(chunk);
  }

  private void start(ChunkId chunk) {
    ActorRef<ReplicaHost.Command> host = context.getSelf();
    Consumer<Boolean> onUnreadable =
        isDamaged -> host.tell(new Step(() -> unreadable(chunk, isDamaged)));
    Behavior<Replica.Command> behavior =
        tables.contains(chunk)
            ? TableReplica.create(node, chunk, settings, onUnreadable)
            : Replica.create(node, chunk, onUnreadable);
    Props threads = tables.contains(chunk) && node.store().onDisk() ? FOR_TABLES : Props.empty();
    ActorRef<Replica.Command> replica = context.spawn(behavior, chunk.toString(), threads);
    // The notice of the end may overtake earlier messages of the replica, so it is queued again.
    context.watchWith(replica, new Step(() -> host.tell(new Step(() -> ended(chunk)))));
    replicas.put(chunk, replica);
  }

  private void recovered(Replica.Recovered replica) {
    reading.remove(replica.chunk());
    if (replica.exists()) {
      dropIfGone(replica.chunk());
    } else {
      // The replica is about to end.
      empty.add(replica.chunk());
      health.unread(replica.chunk(), false);
    }
  }

  /** Whether all replicas have read their events from before this start, or failed to. */
  boolean areRead() {
    return reading.isEmpty();
  }

  /** Goes on after a replica has stopped: erases it, renames its files, or starts it again. */
  private void ended(ChunkId chunk) {
    replicas.remove(chunk);
    if (node.published().remove(chunk) != null) {
      failed.add(chunk);
    }
    if (puttingAside.contains(chunk) || erasing.contains(chunk)) {
      failed.remove(chunk);
      reading.remove(chunk);
      health.unread(chunk, false);
      if (puttingAside.contains(chunk)) {
        rename(chunk);
      } else {
        eraseIfReady(chunk);
      }
    } else if (failed.contains(chunk)) {
      // Started at once, so that the node never reports the copy as missing.
      restart(chunk);
    } else if (empty.remove(chunk)) {
      erasing.add(chunk);
      context.pipeToSelf(
          node.eraseLeftovers(context.getSystem(), chunk, persistenceIdOf(chunk)),
          (done, failure) -> new Step(() -> erasing.remove(chunk)));
    } else {
      // The copy may have events all the same.
      hold(chunk);
      context.scheduleOnce(START_AGAIN, context.getSelf(), new Step(() -> startAgain(chunk)));
    }
  }

  /** Drops a replica that its owner has in no list of copies any more. */
  void drop(ReplicaHost.DropCopy command) {
    PublishedCopy copy = node.published().get(command.chunk());
    if (copy != null && copy.replica().equals(command.replica())) {
      tell(command.chunk(), new Replica.Drop(command.epoch(), false, onDropping));
    }
  }

  /** Drops a replica again if the node ended before it had erased the replica's files. */
  void dropIfGone(ChunkId chunk) {
    PublishedCopy copy = node.published().get(chunk);
    if (keeper.remembers() && copy != null && keeper.promises().isGone(chunk, copy.replica())) {
      tell(chunk, new Replica.Drop(copy.promised(), false, onDropping));
    }
  }

  /** Puts a readable copy aside, unless it follows a higher epoch. */
  void putRivalAside(ChunkId chunk, Epoch epoch) {
    tell(chunk, new Replica.Drop(epoch, true, onDropping));
  }

  private void dropped(Replica.Dropping dropping) {
    ChunkId chunk = dropping.chunk().id();
    node.published().remove(chunk);
    if (dropping.keepsFiles()) {
      putAside(chunk);
      return;
    }
    erasing.add(chunk);
    keeper.promise(
        new Promises.Gone(chunk, dropping.replica(), dropping.promised()),
        () -> {
          notedAsGone.put(chunk, dropping.chunk());
          eraseIfReady(chunk);
        });
    context.getLog().debug("dropped the copy {} of {}", dropping.replica(), chunk);
  }

  private void eraseIfReady(ChunkId chunk) {
    if (has(chunk) || !notedAsGone.containsKey(chunk)) {
      return;
    }
    ChunkInfo info = notedAsGone.remove(chunk);
    ActorSystem<?> system = context.getSystem();
    String id = persistenceIdOf(chunk);
    boolean isTable = tables.contains(chunk);
    erasures =
        erasures
            .exceptionally(failed -> null)
            .thenCompose(next -> node.store().erase(system, id, isTable))
            .thenCompose(done -> node.eraseValues(system, chunk, isTable));
    context.pipeToSelf(erasures, (done, failure) -> new Step(() -> erased(info, failure)));
  }

  /** Tries again if the disk failed or is full: no other copy can be made before. */
  private void erased(ChunkInfo info, Throwable failure) {
    ChunkId chunk = info.id();
    if (failure == null) {
      erasing.remove(chunk);
      tables.remove(chunk);
      keeper.forget(info, any -> hasEnded.test(any) && !erasing.contains(any.id()));
      return;
    }
    context.getLog().warn("the dropped copy of {} is not erased: {}", chunk, failure.toString());
    notedAsGone.put(chunk, info);
    context.scheduleOnce(ERASE_AGAIN, context.getSelf(), new Step(() -> eraseIfReady(chunk)));
  }

  /** Starts a quarantine after several reads that found damage. The replica goes on trying. */
  private void unreadable(ChunkId chunk, boolean isDamaged) {
    // The node's start check must not wait for this replica, which may stay unreadable.
    reading.remove(chunk);
    health.unread(chunk, true);
    if (!isDamaged
        || !node.store().onDisk()
        || !keeper.remembers()
        || unreadable.merge(chunk, 1, Integer::sum) % GIVES_UP_AFTER != 0) {
      return;
    }
    Optional<ReplicaId> made = keeper.promises().madeFor(chunk);
    if (made.isEmpty() && keeper.promises().hadCopy(chunk)) {
      // The file is left of a dropped copy, so it has nothing that others have to vouch for.
      putAside(chunk);
    } else if (made.isPresent() && context.getChild(QUARANTINE + chunk).isEmpty()) {
      context.spawn(
          Quarantine.create(chunk, made.get(), tables.contains(chunk), context.getSelf()),
          QUARANTINE + chunk,
          DispatcherSelector.fromConfig("ringo.store.dispatcher"));
    }
  }

  /** Stops a replica that has no published copy, and then puts its files aside. */
  void putAside(ChunkId chunk) {
    if (has(chunk) && !hasPublished(chunk) && puttingAside.add(chunk)) {
      hold(chunk);
      context.stop(replicas.get(chunk));
    }
  }

  private void rename(ChunkId chunk) {
    String name = FileJournal.ASIDE + chunk + "." + System.currentTimeMillis();
    context.pipeToSelf(
        FileJournal.putAside(context.getSystem(), persistenceIdOf(chunk), name, IndexKeeper.FILES),
        (done, failure) -> new Step(() -> renamed(chunk, name, failure)));
  }

  private void renamed(ChunkId chunk, String name, Throwable failure) {
    puttingAside.remove(chunk);
    unreadable.remove(chunk);
    held.remove(chunk);
    if (failure != null) {
      context.getLog().error("{} cannot be put aside: {}", chunk, failure.toString());
      restart(chunk);
      return;
    }
    health.quarantined();
    context.getLog().error("The copy of {} is put aside as {}, its long values stay", chunk, name);
    loseIfMade(chunk);
  }

  /** Gives up a copy that was made here and not dropped, as its files are gone. */
  void loseIfMade(ChunkId chunk) {
    Optional<ReplicaId> made = keeper.promises().madeFor(chunk);
    if (made.isEmpty()) {
      return;
    }
    context
        .getLog()
        .error(
            "The files of the copy {} of {} are lost, unless the node ended while it created them",
            made.get(),
            chunk);
    hold(chunk);
    keeper.promise(
        new Promises.Gone(chunk, made.get(), keeper.promises().floorOf(chunk)),
        () -> {
          held.remove(chunk);
          // The owner does not know of the loss, and may have to be woken.
          doubted.add(chunk);
        });
  }
}
