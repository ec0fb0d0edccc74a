package dev.ringo.replica.index;

import akka.actor.typed.ActorSystem;
import dev.ringo.job.Jobs;
import dev.ringo.journal.FileJournal;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.ChunkStates;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.NodeReplicas;
import dev.ringo.replica.store.NodeStore;
import dev.ringo.replica.store.ReplicaListener;
import dev.ringo.replica.store.StorageLimit;
import dev.ringo.replication.ChunkState;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.lsm.DiskStorage;
import dev.ringo.storage.lsm.IndexStorage;
import dev.ringo.storage.lsm.MemoryStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link KeyIndexWriter} on its own thread. Until it is started, it covers nothing. */
public final class NodeKeyIndex implements SealedKeyIndex {
  private static final Logger LOG = LoggerFactory.getLogger(NodeKeyIndex.class);
  private static final String THREAD = "ringo-key-index";
  private static final int MAX_REQUESTS = 10_000;
  private static final long MIN_BACKOFF_MILLIS = 1_000;
  private static final long MAX_BACKOFF_MILLIS = 30_000;
  private static final long STOP_TIMEOUT_SECONDS = 10;

  private final BlockingQueue<Runnable> requests = new LinkedBlockingQueue<>(MAX_REQUESTS);
  private final Semaphore wakeups = new Semaphore(0);
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private volatile Optional<KeyIndexWriter> writer = Optional.empty();
  private volatile boolean isStopping;

  /** Starts to index a node's replicas, until the actor system terminates. */
  public void start(
      ActorSystem<?> system,
      Catalog catalog,
      ErasedKeys erased,
      NodeReplicas replicas,
      NodeStore store,
      StorageLimit limit) {
    replicas.subscribe(
        start(
            IndexedNode.of(system, catalog, erased, replicas, store, limit),
            store.onDisk()
                ? new DiskStorage(FileJournal.directory(system).resolve(DiskStorage.DIRECTORY))
                : new MemoryStorage(limit::add),
            system.settings().config().getDuration("ringo.scrub.period")));
    // After an unclean election, only in-sync replicas are indexed.
    ChunkStates states = catalog.states();
    Consumer<ChunkId> check =
        chunk -> {
          if (states.find(chunk).filter(ChunkState::mayHaveLostEntries).isPresent()) {
            replicas.changed(chunk);
          }
        };
    Executor background = system.dispatchers().lookup(Jobs.DISPATCHER);
    states.subscribe(check, () -> background.execute(() -> replicas.keySet().forEach(check)));
    // Callbacks run in reverse order, so this one precedes the release of the directory's lock.
    system.classicSystem().registerOnTermination(this::stop);
  }

  /** Starts the thread, and returns the listener that has to learn of the node's replicas. */
  public ReplicaListener start(IndexedNode node, IndexStorage storage, Duration scrubPeriod) {
    KeyIndexWriter started = new KeyIndexWriter(node, storage, scrubPeriod, wakeups::release);
    writer = Optional.of(started);
    Jobs.daemon(THREAD, () -> run(started)).start();
    return started;
  }

  void stop() {
    isStopping = true;
    wakeups.release();
    stopped.completeOnTimeout(null, STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }

  private void run(KeyIndexWriter index) {
    try {
      loop(index);
      index.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.info("The latest changes to the key index were not saved: {}", e.toString());
    } finally {
      isStopping = true;
      runRequests();
      stopped.complete(null);
    }
  }

  private void loop(KeyIndexWriter index) throws InterruptedException {
    long startNanos = System.nanoTime();
    long backoff = MIN_BACKOFF_MILLIS;
    long resumeAt = 0;
    while (!isStopping) {
      runRequests();
      long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
      long delay = resumeAt - now;
      if (delay <= 0) {
        try {
          delay = index.step(now);
          long end = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
          resumeAt = end + index.pauseAfter(now, end);
          backoff = MIN_BACKOFF_MILLIS;
        } catch (RuntimeException e) {
          LOG.warn("The key index cannot be updated; retrying in {} ms: {}", backoff, e.toString());
          resumeAt = now + backoff;
          backoff = Math.min(MAX_BACKOFF_MILLIS, 2 * backoff);
        }
      }
      if (wakeups.tryAcquire(delay, TimeUnit.MILLISECONDS)) {
        wakeups.drainPermits();
      }
    }
  }

  private void runRequests() {
    for (Runnable request = requests.poll(); request != null; request = requests.poll()) {
      request.run();
    }
  }

  /** Runs a request between two steps of the writer. */
  private <T> CompletionStage<T> ask(Function<KeyIndexWriter, T> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable task =
        () -> {
          try {
            if (isStopping) {
              throw unavailable();
            }
            result.complete(request.apply(writer.orElseThrow()));
          } catch (RuntimeException e) {
            result.completeExceptionally(e);
          }
        };
    if (writer.isEmpty() || !requests.offer(task) || isStopping) {
      result.completeExceptionally(unavailable());
    }
    wakeups.release();
    return result;
  }

  private static IllegalStateException unavailable() {
    return new IllegalStateException("the key index is overloaded or not running");
  }

  @Override
  public IndexView open(DomainName domain) {
    return writer.map(index -> index.open(domain)).orElse(IndexView.EMPTY);
  }

  @Override
  public CompletionStage<Void> purge(DomainName domain, byte[] key) {
    return ask(
        index -> {
          index.purge(domain, key);
          return null;
        });
  }

  @Override
  public CompletionStage<List<byte[]>> findStoredKeys(
      DomainName domain, Predicate<byte[]> matches) {
    return ask(index -> index.storedKeys(domain))
        .thenApplyAsync(
            keys -> filter(keys, matches), walk -> Jobs.daemon(THREAD + "-search", walk).start())
        .thenCompose(
            found ->
                ask(
                    index -> {
                      // The walk has not seen the files that became obsolete before it got there.
                      index.commit();
                      return found;
                    }));
  }

  private List<byte[]> filter(Iterator<byte[]> keys, Predicate<byte[]> matches) {
    List<byte[]> found = new ArrayList<>();
    while (!isStopping && keys.hasNext()) {
      byte[] key = keys.next();
      if (matches.test(key)) {
        found.add(key);
      }
    }
    return found;
  }

  @Override
  public CompletionStage<Void> whenLoaded() {
    return ask(
        index -> {
          index.load();
          return null;
        });
  }

  @Override
  public Stats stats() {
    return writer.map(KeyIndexWriter::stats).orElse(new Stats(0, 0, 0, 0, 0, 0));
  }
}
