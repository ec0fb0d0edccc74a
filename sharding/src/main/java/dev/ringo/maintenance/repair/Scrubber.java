package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.extension.LastingActor;
import dev.ringo.journal.FileCheck.Span;
import dev.ringo.journal.FileCheck;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.FileSnapshots;
import dev.ringo.replica.BackgroundTask;
import dev.ringo.replica.LocalCopies;
import dev.ringo.replica.LocalValues;
import dev.ringo.replica.PromiseLedger;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replica.Replica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.StoreHealth;
import dev.ringo.replica.TableReplica;
import dev.ringo.replica.ValueHost;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.ControlMessage;
import dev.ringo.storage.log.HashTree;
import dev.ringo.storage.log.LeafHashes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scrubber of a node: reads all copies completely, one {@link CopyScrub} after the other, in
 * its own thread, and answers requests about them. It only finds damage: the {@link Mender} repairs
 * entries, and the journal, if it can, repairs frames that no other copy has.
 */
public final class Scrubber {

  /** The name of the actor, the same on every node. */
  public static final String NAME = "ringo-scrubber";

  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
  private static final Duration SOON = Duration.ofMillis(100);
  private static final Duration REST = Duration.ofSeconds(1);
  private static final Duration SAVE = Duration.ofMinutes(1);
  private static final int RECHECKED_AT_ONCE = 20;
  private static final int MAX_DAMAGED = 10_000;
  private static final Duration CHECK_MEMORY = Duration.ofDays(1);

  public sealed interface Command permits Now, AskForProgress, AskForHashes {}

  /** A request to read all copies of the node as soon as possible. */
  public record Now() implements Command, ControlMessage {}

  public record AskForProgress(ActorRef<Progress> replyTo) implements Command, ControlMessage {}

  /**
   * The progress since the start.
   *
   * @param left number of requested copies that are not completely read yet
   */
  public record Progress(int copies, int left, long bytes, StoreHealth.Report disk)
      implements ControlMessage {}

  /** A request for the hashes below a node of the tree over a copy's log up to a position. */
  record AskForHashes(
      ReplicaId replica,
      ChunkId chunk,
      LogPosition upTo,
      int level,
      int number,
      ActorRef<Hashes> replyTo)
      implements Command, ControlMessage {}

  /** The hashes; empty if the copy was not read that far, or has another log. */
  record Hashes(List<byte[]> hashes, long covered, EpochRuns log) implements ControlMessage {}

  /**
   * A copy that was read completely.
   *
   * @param damaged parts of its file that may belong to no entry, to be checked again
   */
  record Read(ReplicaId replica, LeafHashes leaves, List<Span> damaged) {}

  private record DamagedValue(ChunkId chunk, String name) {}

  private final ActorSystem<?> system;
  private final Map<ChunkId, PublishedCopy> published;
  private final ActorRef<ReplicaHost.Command> host;
  private final StoreHealth health;
  private final ScrubLog log;
  private final CopyScrub.Resources resources;
  private final Set<ChunkId> wanted = ConcurrentHashMap.newKeySet();
  private final Map<ChunkId, Read> read = new ConcurrentHashMap<>();

  /** Values that could not be repaired when they were checked. */
  private final Set<DamagedValue> damagedValues = ConcurrentHashMap.newKeySet();

  private volatile boolean isReading;

  /** The time of the last check in seconds since 1970; 0 to check as soon as possible. */
  private volatile long memoryChecked;

  private long saved = now();
  private Set<ChunkId> savedAsDamaged = Set.of();

  private Scrubber(
      ActorSystem<?> system,
      Map<ChunkId, PublishedCopy> published,
      Optional<LocalValues> values,
      ScrubSettings settings,
      ActorRef<ReplicaHost.Command> host) {
    this.system = system;
    this.published = published;
    this.host = host;
    this.health = StoreHealth.get(system);
    this.log = new ScrubLog(FileJournal.directory(system), settings.period());
    this.resources =
        new CopyScrub.Resources(
            system,
            published,
            values,
            settings.bytesPerSecond(),
            new LongAdder(),
            read,
            this::checked);
  }

  public static void start(
      ActorSystem<?> system,
      Map<ChunkId, PublishedCopy> published,
      Optional<LocalValues> values,
      ScrubSettings settings,
      ActorRef<ReplicaHost.Command> host) {
    Scrubber scrubber = new Scrubber(system, published, values, settings, host);
    LastingActor.start(
        system,
        Behaviors.<Command>receiveMessage(scrubber::answer),
        NAME,
        DispatcherSelector.fromConfig("ringo.store.dispatcher"));
    BackgroundTask.repeat(system, NAME, SOON, scrubber::look);
  }

  private Behavior<Command> answer(Command command) {
    if (command instanceof AskForProgress ask) {
      int left = wanted.size() + (isReading ? 1 : 0);
      StoreHealth.Report disk = health.report(published.values());
      ask.replyTo().tell(new Progress(published.size(), left, resources.bytes().sum(), disk));
    } else if (command instanceof AskForHashes ask) {
      answer(ask);
    } else {
      wanted.addAll(published.keySet());
      // Copies that are still loading have their turn once they are loaded.
      wanted.addAll(log.copies());
      memoryChecked = 0;
    }
    return Behaviors.same();
  }

  private void answer(AskForHashes ask) {
    PublishedCopy copy = published.get(ask.chunk());
    if (copy == null || !copy.replica().equals(ask.replica())) {
      return;
    }
    Optional<LeafHashes> leaves =
        Optional.ofNullable(read.get(ask.chunk()))
            .filter(known -> known.replica().equals(ask.replica()))
            .map(Read::leaves);
    List<byte[]> hashes =
        leaves
            .filter(known -> copy.log().holds(ask.upTo()))
            .flatMap(known -> known.tree(copy.stored(), ask.upTo().index()))
            .map(tree -> tree.below(new HashTree.Node(ask.level(), ask.number())))
            .orElse(List.of());
    long covered = leaves.map(LeafHashes::covered).orElse(0L);
    ask.replyTo().tell(new Hashes(hashes, covered, copy.log()));
  }

  /** Whether the node has a copy, which may still be loading. */
  private boolean isThere(ChunkId chunk) {
    String id = Replica.persistenceIdOf(chunk).id();
    return published.containsKey(chunk) || FileJournal.mayHaveEvents(system, id);
  }

  /** Takes the result of the check of a value in a separate file. */
  private void checked(ValueHost.Checked checked) {
    DamagedValue value = new DamagedValue(checked.chunk(), checked.name());
    switch (checked.state()) {
      case DAMAGED -> {
        if (damagedValues.size() < MAX_DAMAGED) {
          damagedValues.add(value);
        }
      }
      case MENDED -> {
        damagedValues.remove(value);
        health.mended();
      }
      case INTACT -> damagedValues.remove(value);
      case BUSY -> {}
    }
  }

  /** Reads the next copy, if one is due. */
  private void look() {
    recheck();
    checkFilesOfMemory();
    Set<ChunkId> damaged = damagedCopies();
    if (now() - saved > SAVE.toSeconds() || !savedAsDamaged.containsAll(damaged)) {
      saved = now();
      savedAsDamaged = damaged;
      log.copies().stream().filter(copy -> !isThere(copy)).forEach(log::forget);
      log.save(damaged);
    }
    wanted.removeIf(chunk -> !isThere(chunk));
    wanted.stream()
        .filter(published::containsKey)
        .findFirst()
        .or(() -> log.due(published.keySet(), now()))
        .map(published::get)
        .ifPresentOrElse(this::scrub, () -> LockSupport.parkNanos(REST.toNanos()));
  }

  private Set<ChunkId> damagedCopies() {
    Set<ChunkId> damaged = new HashSet<>();
    damagedValues.forEach(value -> damaged.add(value.chunk()));
    published.forEach(
        (chunk, copy) -> {
          Read last = read.get(chunk);
          if (copy.entries().damagedPlaces() > 0 || (last != null && !last.damaged().isEmpty())) {
            damaged.add(chunk);
          }
        });
    return damaged;
  }

  private void scrub(PublishedCopy copy) {
    ChunkId chunk = copy.info().id();
    isReading = true;
    wanted.remove(chunk);
    switch (new CopyScrub(copy, resources).run()) {
      case DONE -> log.done(chunk, now());
      case FAILED -> log.failed(chunk, now());
      case POSTPONED -> wanted.add(chunk);
    }
    isReading = false;
  }

  /** Checks the files whose whole contents are in memory, too. Damaged ones are written again. */
  private void checkFilesOfMemory() {
    if (now() - memoryChecked < CHECK_MEMORY.toSeconds()) {
      return;
    }
    memoryChecked = now();
    check(PromiseLedger.ID, ReplicaHost.PromisesDamaged.INSTANCE, () -> true);
    LocalCopies copies = LocalCopies.get(system);
    for (PublishedCopy copy : copies.after(Optional.empty())) {
      ChunkId chunk = copy.info().id();
      if (copy.info().isTable()) {
        check(
            TableReplica.persistenceIdOf(chunk).id(),
            new ReplicaHost.ForReplica(chunk, Replica.RewriteSnapshot.INSTANCE),
            () -> copies.copyOf(chunk).isPresent());
      }
    }
  }

  private void check(String id, ReplicaHost.Command rewrite, BooleanSupplier isUsed) {
    String damage = "";
    try {
      FileCheck.Part events = FileCheck.part(system, id, 0, Integer.MAX_VALUE);
      events.patches().forEach(patch -> CopyScrub.mend(system, id, id, patch));
      FileCheck.Part snapshot = FileSnapshots.check(system, id);
      if (!events.damaged().isEmpty() || !snapshot.damaged().isEmpty()) {
        damage = "a part is damaged";
      }
      long bytes = events.next() + snapshot.next();
      LockSupport.parkNanos(bytes * REST.toNanos() / resources.bytesPerSecond());
    } catch (IOException e) {
      damage = e.toString();
    }
    if (!damage.isEmpty() && isUsed.getAsBoolean()) {
      LOG.warn("rewriting {} from memory: {}", id, damage);
      host.tell(rewrite);
    }
  }

  private static long now() {
    return Instant.now().getEpochSecond();
  }

  /** Checks earlier damage again, and counts the damage that persists and belongs to no entry. */
  private void recheck() {
    read.keySet().retainAll(published.keySet());
    health.keepRootsOf(published.keySet());
    damagedValues.removeIf(value -> !isThere(value.chunk()) || isErased(value));
    long broken = damagedValues.size();
    for (Map.Entry<ChunkId, Read> copy : read.entrySet()) {
      List<Span> damaged = copy.getValue().damaged();
      damaged
          .subList(0, Math.min(RECHECKED_AT_ONCE, damaged.size()))
          .removeIf(span -> !isDamaged(copy.getKey(), span));
      PublishedCopy now = published.get(copy.getKey());
      broken +=
          damaged.stream().filter(span -> now != null && !now.stored().explains(span)).count();
    }
    health.broken(broken);
  }

  private boolean isErased(DamagedValue value) {
    return resources.values().orElseThrow().files().isErased(value.chunk(), value.name());
  }

  private boolean isDamaged(ChunkId chunk, Span span) {
    try {
      String id = Replica.persistenceIdOf(chunk).id();
      return !FileCheck.again(system, id, span).damaged().isEmpty();
    } catch (IOException e) {
      return true;
    }
  }
}
