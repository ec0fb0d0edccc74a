package dev.ringo.maintenance.erasure;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.event.Logging;
import akka.stream.RestartSettings;
import akka.stream.javadsl.RestartSource;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.catalog.Catalog;
import dev.ringo.client.Codec;
import dev.ringo.client.FailedResult;
import dev.ringo.client.FetchResult.Present;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.client.TableChange;
import dev.ringo.client.TableCursor;
import dev.ringo.client.TableOptions;
import dev.ringo.extension.LastingActor;
import dev.ringo.format.file.Erasure;
import dev.ringo.replica.BackgroundTask;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.ControlMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a node that follows the erasures of the cluster, and carries them out in the node's
 * copies. After a start it completes the erasures that the node left unfinished or missed.
 *
 * <pre>
 *   table of erasures ──> {@link ErasedKeys} ──> {@link ErasurePass} over all copies ──> done
 * </pre>
 */
public final class Eraser {

  /** The name of the actor that reports a node's progress, the same on every node. */
  public static final String NAME = "ringo-eraser";

  private static final Logger LOG = LoggerFactory.getLogger(Eraser.class);
  private static final Duration LOOK = Duration.ofSeconds(1);

  /** The pause after the first failed pass. It doubles, as each pass reads all copies. */
  private static final Duration REST = Duration.ofSeconds(10);

  private static final Duration LONGEST_REST = Duration.ofHours(1);

  /** The number of erasures that are repeated at the same time. */
  private static final int AT_ONCE = 16;

  private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The time after which the table is read from its start again, and what each erasure adds to it.
   * A watch does not notice that the table of another part of the cluster has replaced its own.
   */
  private static final Duration WATCH = Duration.ofMinutes(1);

  private static final Duration WATCH_EACH = Duration.ofMillis(10);

  public record AskForProgress(ActorRef<Progress> replyTo) implements ControlMessage {}

  /** The version up to which the erasures are complete in all copies of the node. */
  public record Progress(long done) implements ControlMessage {}

  private final ActorSystem<?> system;
  private final ErasedKeys erased;
  private final ActorRef<ReplicaHost.Command> host;
  private boolean isFollowing;

  /** {@link ErasedKeys#learned} at the last pass, and the pause after it if it failed. */
  private long tried;

  private Duration rest = REST;
  private long restUntil;

  /** Whether all erasures are known that were decided before this node began to follow them. */
  private volatile boolean hasCaughtUp;

  private Eraser(ActorSystem<?> system, ActorRef<ReplicaHost.Command> host) {
    this.system = system;
    this.host = host;
    this.erased = ErasedKeys.get(system);
  }

  /** Starts the eraser of a node that stores copies. */
  public static void start(ActorSystem<?> system, ActorRef<ReplicaHost.Command> host) {
    Eraser eraser = new Eraser(system, host);
    LastingActor.start(
        system,
        Behaviors.<AskForProgress>receiveMessage(
            ask -> {
              ask.replyTo().tell(new Progress(eraser.erased.done()));
              return Behaviors.same();
            }),
        NAME,
        Props.empty());
    BackgroundTask.repeat(system, NAME, LOOK, eraser::look);
  }

  /** Returns the table of erasures, which exists only after the first one. */
  public static Table<String, ErasedKey> table(RingoClient client) {
    return client.table(BuiltInTables.ERASURES, Codec.utf8(), Codec.json(ErasedKey.class));
  }

  /** Returns the options with which the table is created. */
  public static TableOptions options(Duration timeout) {
    return TableOptions.within(timeout).withPartitions(1).onAllNodes();
  }

  private void look() {
    Catalog catalog = Catalog.get(system);
    if (!isFollowing
        && (catalog.find(BuiltInTables.ERASURES).isPresent()
            || catalog.isDeleted(BuiltInTables.ERASURES))) {
      isFollowing = true;
      follow();
    }
    long learned = erased.learned();
    boolean isNew = learned != tried;
    boolean isDue = isNew || System.nanoTime() - restUntil >= 0;
    if (hasCaughtUp && isDue && !erased.unfinished().isEmpty()) {
      rest = isNew ? REST : rest.multipliedBy(2);
      tried = learned;
      try {
        new ErasurePass(system, host, erased).run();
      } catch (IOException | RuntimeException e) {
        rest = rest.compareTo(LONGEST_REST) < 0 ? rest : LONGEST_REST;
        restUntil = System.nanoTime() + rest.toNanos();
        LOG.warn("An erasure is incomplete and will be retried in {}: {}", rest, e.toString());
      }
    }
  }

  private void follow() {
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
        .takeWithin(WATCH.plus(WATCH_EACH.multipliedBy(erased.all().count())))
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
      erased.readUpTo(listed.stream().mapToLong(Erasure::version).max().orElse(0));
      hasCaughtUp = true;
      return Source.fromJavaStream(erased::all)
          .filterNot(listed::contains)
          .mapAsync(AT_ONCE, erasure -> repeat(erasure, table))
          .runWith(Sink.ignore(), system);
    }
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  /** Adds an erasure of a deleted table, or of the table of another part of the cluster. */
  private static CompletionStage<Done> repeat(Erasure erasure, Table<String, ErasedKey> table) {
    ErasedKey known = new ErasedKey(erasure.domain().latin1(), erasure.upTo(), erasure.upTo());
    return table
        .fetch(erasure.key())
        .thenCompose(
            found ->
                found instanceof Present<ErasedKey> other && other.value().upTo() >= known.upTo()
                    ? CompletableFuture.completedFuture(Done.getInstance())
                    : table
                        .update(erasure.key(), known, known::with)
                        .thenApply(FailedResult::succeeded)
                        .thenApply(updated -> Done.getInstance()));
  }
}
