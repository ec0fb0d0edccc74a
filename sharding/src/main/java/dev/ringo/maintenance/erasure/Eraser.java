package dev.ringo.maintenance.erasure;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.event.Logging;
import akka.stream.RestartSettings;
import akka.stream.javadsl.RestartSource;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.client.Codec;
import dev.ringo.client.FailedResult;
import dev.ringo.client.FetchResult.Present;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.client.TableChange;
import dev.ringo.client.TableCursor;
import dev.ringo.client.TableOptions;
import dev.ringo.extension.PermanentActor;
import dev.ringo.format.EntryId;
import dev.ringo.format.file.Erasure;
import dev.ringo.replica.BackgroundTask;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.ControlMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the cluster's erasures and applies them to the node's replicas. After a restart it
 * completes the erasures that the node left unfinished or missed.
 *
 * <pre>
 *   table of erasures ──> {@link ErasedKeys} ──> {@link ErasurePass} ──> done
 * </pre>
 */
public final class Eraser {

  /** The name of the actor that reports a node's progress, the same on every node. */
  public static final String NAME = "ringo-eraser";

  private static final Logger LOG = LoggerFactory.getLogger(Eraser.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Backoff after the first failed pass. It doubles, as a pass may read many replicas. */
  private static final Duration MIN_BACKOFF = Duration.ofSeconds(2);

  private static final Duration MAX_BACKOFF = Duration.ofHours(1);

  /** Number of erasures that are resubmitted concurrently. */
  private static final int PARALLELISM = 16;

  /** Maximum time for which erasures wait for the node to load its replicas and its index. */
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Interval at which the table is re-read from the start, and the extra time per erasure. A watch
   * does not notice when its table is replaced by the one from the other side of a network
   * partition.
   */
  private static final Duration REWATCH_INTERVAL = Duration.ofMinutes(1);

  private static final Duration REWATCH_DELAY_PER_ERASURE = Duration.ofMillis(10);

  public sealed interface Command {}

  /**
   * Asks which erasures are complete in all replicas of the node.
   *
   * @param erasures by key hash, the epoch second up to which it is erased
   */
  public record GetProgress(ActorRef<Progress> replyTo, Map<String, Long> erasures)
      implements Command, ControlMessage {}

  /**
   * Announces a key whose erasure is about to be committed to the existing table, so that the node
   * can look it up in its index. Erases nothing by itself.
   *
   * @param creation the creation id of the domain's newest chunk
   * @param entry the id of the only entry to erase; null for all of them
   */
  public record Prepare(
      DomainName domain, long creation, byte[] key, Long entry, ActorRef<Prepared> replyTo)
      implements Command, ControlMessage {}

  /** The domain's creation ids on a node. Each side of a network partition may have created it. */
  public record Prepared(List<Long> creations) implements ControlMessage {}

  /**
   * The erasures that are complete in all replicas of the node.
   *
   * @param finished those of the requested erasure ids
   */
  public record Progress(Set<String> finished) implements ControlMessage {}

  private final ActorSystem<?> system;
  private final ErasedKeys erased;
  private final ActorRef<ReplicaHost.Command> host;
  private final long startNanos = System.nanoTime();
  private final KeyHints hints = new KeyHints();
  private final Semaphore wakeUps = new Semaphore(0);
  private final AtomicBoolean isFollowing = new AtomicBoolean();

  /** {@link ErasedKeys#generation} at the last pass, and the backoff after it if it failed. */
  private long tried;

  private Duration backoff = MIN_BACKOFF;
  private long backoffUntil;

  /** {@link ErasedKeys#generation} when the unfinished erasures were last saved. */
  private long saved;

  /** The unfinished erasures that only wait for {@link Leftovers}. */
  private final Set<Erasure> searched = new HashSet<>();

  /** Whether this node knows all erasures that were committed before it started watching. */
  private volatile boolean hasCaughtUp;

  private Eraser(ActorSystem<?> system, ActorRef<ReplicaHost.Command> host) {
    this.system = system;
    this.host = host;
    this.erased = ErasedKeys.get(system);
  }

  /** Starts the eraser of a node that stores replicas. */
  public static void start(ActorSystem<?> system, ActorRef<ReplicaHost.Command> host) {
    Eraser eraser = new Eraser(system, host);
    PermanentActor.start(
        system,
        Behaviors.receive(Command.class)
            .onMessage(GetProgress.class, eraser::onGetProgress)
            .onMessage(Prepare.class, eraser::onPrepare)
            .build(),
        NAME,
        Props.empty());
    eraser.erased.onNewErasure(domain -> eraser.wakeUps.release());
    BackgroundTask.repeat(
        system,
        NAME,
        CHECK_INTERVAL,
        eraser.wakeUps,
        () -> {
          synchronized (LocalReplicaInventory.get(system).rewriteLock()) {
            eraser.check();
          }
        });
  }

  private Behavior<Command> onGetProgress(GetProgress request) {
    Map<String, Long> asked = request.erasures();
    Set<String> finished = new HashSet<>(asked.keySet());
    finished.removeIf(hash -> !erased.isFinished(hash, asked.get(hash)));
    request.replyTo().tell(new Progress(finished));
    return Behaviors.same();
  }

  private Behavior<Command> onPrepare(Prepare request) {
    Set<Long> creations = creationsOf(system, request.domain());
    Optional<EntryId> entry = Optional.ofNullable(request.entry()).map(EntryId::new);
    Stream.concat(creations.stream(), Stream.of(request.creation()))
        .forEach(salt -> hints.add(Erasure.idOf(salt, request.key(), entry), request.key()));
    request.replyTo().tell(new Prepared(List.copyOf(creations)));
    // The catalog may not list the table yet.
    follow();
    return Behaviors.same();
  }

  /** Returns the table of erasures, which exists only after the first one. */
  public static Table<String, ErasedKey> table(RingoClient client) {
    return client.table(BuiltInTables.ERASURES, Codec.utf8(), Codec.json(ErasedKey.class));
  }

  /** Returns the options with which the table is created. */
  public static TableOptions options(Duration timeout) {
    return TableOptions.within(timeout).withPartitions(1).onAllNodes();
  }

  /** Returns the creation ids of a domain in this node's replicas and catalog. */
  static Set<Long> creationsOf(ActorSystem<?> system, DomainName domain) {
    return Stream.concat(
            LocalReplicaInventory.get(system).ofDomain(domain).values().stream()
                .map(PublishedReplica::info),
            Catalog.get(system).find(domain).map(CatalogEntry::firstChunk).stream())
        .map(ChunkInfo::creation)
        .collect(Collectors.toSet());
  }

  private void check() {
    Catalog catalog = Catalog.get(system);
    hints.removeExpired();

    if (catalog.find(BuiltInTables.ERASURES).isPresent()
        || catalog.isDeleted(BuiltInTables.ERASURES)) {
      follow();
    }
    searched.retainAll(erased.unfinished());
    long learned = erased.generation();
    if (learned != saved) {
      saved = learned;
      saveUnfinished();
    }
    boolean isNew = learned != tried;
    boolean isDue = isNew || System.nanoTime() - backoffUntil >= 0;
    if (hasCaughtUp && isDue && !erased.unfinished().isEmpty() && hasNodeStarted()) {
      backoff = isNew ? MIN_BACKOFF : backoff.multipliedBy(2);
      tried = learned;
      try {
        new ErasurePass(system, host, erased, hints, searched).run();
      } catch (IOException | RuntimeException e) {
        backoff = backoff.compareTo(MAX_BACKOFF) < 0 ? backoff : MAX_BACKOFF;
        backoffUntil = System.nanoTime() + backoff.toNanos();
        LOG.warn("An erasure is incomplete and will be retried in {}: {}", backoff, e.toString());
      }
    }
  }

  private void saveUnfinished() {
    try {
      erased.saveUnfinished();
    } catch (IOException e) {
      LOG.warn("Cannot record the unfinished erasures: {}", e.toString());
    }
  }

  /** Whether the replicas and the key index are loaded. An earlier pass would read all replicas. */
  private boolean hasNodeStarted() {
    return System.nanoTime() - startNanos > START_TIMEOUT.toNanos()
        || AskPattern.<ReplicaHost.Command, Boolean>ask(
                host, ReplicaHost.AreAllLoaded::new, CHECK_INTERVAL, system.scheduler())
            .toCompletableFuture()
            .thenCombine(
                LocalReplicaInventory.get(system).keyIndex().whenLoaded(),
                (areLoaded, index) -> areLoaded)
            .orTimeout(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(notYet -> false)
            .join();
  }

  private void follow() {
    if (isFollowing.getAndSet(true)) {
      return;
    }
    Table<String, ErasedKey> table = table(RingoClient.get(system));
    RestartSettings restarts =
        RestartSettings.create(Duration.ofMillis(200), Duration.ofSeconds(5), 0.2)
            .withLogSettings(RestartSettings.createLogSettings(Logging.DebugLevel()));
    RestartSource.withBackoff(restarts, () -> watch(table)).runWith(Sink.ignore(), system);
  }

  private Source<Done, ?> watch(Table<String, ErasedKey> table) {
    Set<Erasure> listed = new HashSet<>();
    return Source.completionStage(table.create(options(CREATE_TIMEOUT)))
        .flatMapConcat(created -> table.watch(TableCursor.START))
        .takeWithin(
            REWATCH_INTERVAL.plus(REWATCH_DELAY_PER_ERASURE.multipliedBy(erased.all().count())))
        .mapAsync(1, change -> learn(change, table, listed));
  }

  private CompletionStage<Done> learn(
      TableChange<String, ErasedKey> change, Table<String, ErasedKey> table, Set<Erasure> listed) {
    if (change instanceof TableChange.Put<String, ErasedKey> put) {
      DomainName domain = new DomainName(put.value().domain());
      Erasure erasure = new Erasure(domain, put.key(), put.value().upTo(), put.version());
      listed.add(erasure);
      erased.add(erasure);
    } else if (change instanceof TableChange.CaughtUp<String, ErasedKey>) {
      hasCaughtUp = true;
      wakeUps.release();
      return Source.fromJavaStream(erased::all)
          .filterNot(listed::contains)
          .mapAsync(PARALLELISM, erasure -> resubmit(erasure, table))
          .runWith(Sink.ignore(), system);
    }
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  /** Resubmits an erasure from a deleted table, or from the other side of a network partition. */
  private static CompletionStage<Done> resubmit(Erasure erasure, Table<String, ErasedKey> table) {
    ErasedKey known = new ErasedKey(erasure.domain().latin1(), erasure.upTo(), erasure.upTo());
    return table
        .fetch(erasure.id())
        .thenCompose(
            found ->
                found instanceof Present<ErasedKey> other && other.value().upTo() >= known.upTo()
                    ? CompletableFuture.completedFuture(Done.getInstance())
                    : table
                        .update(erasure.id(), known, known::merge)
                        .thenApply(FailedResult::orThrow)
                        .thenApply(updated -> Done.getInstance()));
  }
}
