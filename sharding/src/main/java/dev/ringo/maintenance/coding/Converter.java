package dev.ringo.maintenance.coding;

import akka.actor.typed.ActorSystem;
import dev.ringo.format.BlobRef;
import dev.ringo.format.coding.Fragment;
import dev.ringo.format.coding.Slot;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.ChunkStates;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.ChunkRecord;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.blob.BlobHost;
import dev.ringo.replica.blob.Fragments;
import dev.ringo.replica.store.BackgroundTask;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.DueQueue;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.throttle.ReplicationThrottle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the whole blobs of this node's replicas by fragments, once all slots of their chunks are
 * filled. Each step may be repeated. Runs on its own thread.
 *
 * <pre>
 *   sync own fragments ──> the others verify their files ──> the release is recorded and saved ──> delete
 * </pre>
 */
public final class Converter {

  private static final Logger LOG = LoggerFactory.getLogger(Converter.class);

  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  /**
   * A retry reads everything again, so it also waits this many times as long as the attempt took.
   */
  private static final int RETRY_FACTOR = 5;

  private static final Duration THROTTLE_DELAY = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Shorter than the hour for which a chunk stays unchecked after it has received a fragment. */
  private static final Duration LEFTOVER_INTERVAL = Duration.ofMinutes(10);

  private final ActorSystem<?> system;
  private final MetadataLog log;
  private final Catalog catalog;
  private final ChunkStates states;
  private final ClusterView view;
  private final NodeRpc rpc;
  private final LocalReplicaInventory local;
  private final Fragments fragments;

  private final Set<ChunkId> changed = ConcurrentHashMap.newKeySet();
  private final DueQueue<ChunkId> due = new DueQueue<>();
  private final long originNanos = System.nanoTime();
  private long nextLeftoverSearch;

  public Converter(
      ActorSystem<?> system,
      MetadataLog log,
      Catalog catalog,
      ClusterView view,
      NodeRpc rpc,
      LocalReplicaInventory local,
      Fragments fragments) {
    this.system = system;
    this.log = log;
    this.catalog = catalog;
    this.states = catalog.states();
    this.view = view;
    this.rpc = rpc;
    this.local = local;
    this.fragments = fragments;
  }

  public void start() {
    Runnable markAll = () -> catalog.withCoding().forEach(this::markAll);
    local.subscribe(changed::add);
    states.subscribe(changed::add, markAll);
    markAll.run();
    BackgroundTask.repeat(system, "ringo-converter", INTERVAL, this::run);
  }

  private void markAll(DomainName domain) {
    local.ofDomain(domain).values().forEach(replica -> changed.add(replica.info().id()));
  }

  private long now() {
    return System.nanoTime() - originNanos;
  }

  private void run() {
    BackgroundTask.drain(changed, this::scheduleIfWhole);
    if (now() >= nextLeftoverSearch && log.hasImage()) {
      nextLeftoverSearch = now() + LEFTOVER_INTERVAL.toNanos();
      scheduleLeftovers();
    }
    for (ChunkId chunk : due.poll(now(), Integer.MAX_VALUE)) {
      long start = now();
      try {
        convert(chunk);
      } catch (IOException | RuntimeException e) {
        LOG.info("The whole values of {} stay for now: {}", chunk, e.toString());
        due.schedule(
            chunk,
            now()
                + RETRY_DELAY.toNanos()
                + RETRY_FACTOR * Math.min(now() - start, TIMEOUT.toNanos()));
      }
    }
  }

  private void scheduleIfWhole(ChunkId chunk) {
    local
        .replicaOf(chunk)
        .filter(
            replica ->
                replica.isClosed()
                    && catalog.policy(replica.info().domain()).bucket().coding().isPresent()
                    && states
                        .find(chunk)
                        .flatMap(it -> it.releasing(replica.replica()))
                        .isPresent())
        .ifPresent(any -> due.schedule(chunk, now()));
  }

  /** Finds the files that a crash after the release, a rollback or an earlier replica has left. */
  private void scheduleLeftovers() {
    try {
      for (ChunkId chunk : fragments.files().unchecked().chunks()) {
        Optional<Slot> slot =
            local
                .replicaOf(chunk)
                .flatMap(own -> states.find(chunk).flatMap(it -> it.slotOf(own.replica())));
        if (slot.isPresent() && !fragments.files().filesOutside(chunk, slot.get()).isEmpty()) {
          due.schedule(chunk, now() + RETRY_DELAY.toNanos());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void convert(ChunkId chunk) throws IOException {
    Optional<PublishedReplica> replica = local.replicaOf(chunk).filter(PublishedReplica::isClosed);
    Optional<ChunkState> state =
        replica.flatMap(
            own -> states.find(chunk).filter(it -> it.hasAllSlots() && it.contains(own.replica())));
    if (state.isEmpty()) {
      return;
    } else if (!state.get().inSync().stream()
        .allMatch(it -> view.membership().reaches(it.storeId()))) {
      due.schedule(chunk, now() + RETRY_DELAY.toNanos());
      return;
    }
    ReplicaId self = replica.get().replica();
    Slot slot = state.get().coding().orElseThrow().slotOf(self);
    List<BlobRef> blobs =
        LongStream.range(1, replica.get().seal())
            .mapToObj(replica.get().stored()::headAt)
            .flatMap(entry -> entry.blobRef().stream())
            .toList();
    for (BlobRef blob : blobs) {
      write(chunk, new Fragment(blob, slot));
    }
    for (ReplicaId other : state.get().inSync()) {
      if (!other.equals(self)) {
        verify(other, chunk, blobs);
      }
    }
    release(chunk, self);
    fragments.files().retainOnly(chunk, slot);
    LOG.debug("Converted the replica of {} to slot {}", chunk, slot);
  }

  private void write(ChunkId chunk, Fragment fragment) throws IOException {
    if (fragments.files().holds(chunk, fragment)) {
      return;
    }
    ReplicationThrottle throttle = local.throttle();
    Optional<ReplicationThrottle.Reservation> step = throttle.tryReserveStep(System.nanoTime());
    while (step.isEmpty() && !system.whenTerminated().isCompleted()) {
      LockSupport.parkNanos(THROTTLE_DELAY.toNanos());
      step = throttle.tryReserveStep(System.nanoTime());
    }
    step.ifPresent(it -> throttle.settle(it, fragment.length(), System.nanoTime()));
    if (system.whenTerminated().isCompleted() || !fragments.write(chunk, fragment)) {
      throw new IOException(fragment.name() + " could not be written");
    }
  }

  private void verify(ReplicaId other, ChunkId chunk, List<BlobRef> blobs) throws IOException {
    for (BlobRef blob : blobs) {
      if (rpc.<BlobHost.Command, BlobHost.Checked>await(
              other.node(),
              BlobHost.NAME,
              replyTo -> new BlobHost.Check(chunk, blob, replyTo),
              TIMEOUT)
          .filter(reply -> reply.state().isSound())
          .isEmpty()) {
        throw new IOException("node " + other.node() + " has not verified its fragment of " + blob);
      }
    }
  }

  /** Returns once no recovery of the metadata that includes this node can lose the release. */
  private void release(ChunkId chunk, ReplicaId self) throws IOException {
    ChunkRecord release = new ChunkRecord.ReleaseWholeBlobs(chunk, self);
    if (release.stateAfter(log.image()).isPresent()) {
      log.propose(release, TIMEOUT).toCompletableFuture().join();
    }
    boolean isReleased =
        log.sync(TIMEOUT).toCompletableFuture().join()
            && log.image()
                .chunks()
                .find(chunk)
                .filter(it -> it.contains(self))
                .flatMap(it -> it.slotOf(self))
                .isPresent();
    if (!isReleased) {
      throw new IOException("the metadata log has not recorded their release");
    }
    log.whenSaved()
        .toCompletableFuture()
        .copy()
        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }
}
