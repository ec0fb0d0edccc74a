package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorSystem;
import dev.ringo.format.Frame;
import dev.ringo.format.file.Disk;
import dev.ringo.job.Job;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Step;
import dev.ringo.journal.EntryFile;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.FileSnapshots;
import dev.ringo.journal.Patch;
import dev.ringo.maintenance.erasure.ReplicaActors;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.Replica;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.Damage;
import dev.ringo.storage.log.StoredLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The job {@code repair}. Repairs damaged locations in the files of a node's replicas, one by one:
 * fetches the entries from other replicas, and has the journal write them over the damage.
 *
 * <pre>
 *   damage known ──> fetch from another replica ──> do the entries fit? ──> overwrite ──> check
 *                     '── no replica has them: retry later
 * </pre>
 *
 * <p>An entry of the same epoch at the same index has the same bytes in every replica. One that no
 * reachable replica has is <i>unfound</i>: its reads fail at once, and it is copied as a hole.
 * Entries whose offsets are unknown are repaired together, as a gap, and then the replica is
 * reloaded.
 */
final class Repairer implements Job<ChunkId> {

  private static final Logger LOG = LoggerFactory.getLogger(Repairer.class);
  private static final Duration FIND_TIMEOUT = Duration.ofSeconds(2);

  /** After this time, other replicas get their turn. */
  private static final Duration TIME_SLICE = Duration.ofMillis(100);

  /** The pause after a time slice in which all repairs failed again. */
  private static final Duration FUTILE_PAUSE = Duration.ofSeconds(1);

  /** How often the repair of damage that does no harm is tried. */
  private static final Duration DEAD_INTERVAL = Duration.ofMinutes(1);

  private final RepairContext context;
  private final ActorSystem<?> system;
  private final ClusterView view;
  private final NodeRpc rpc;
  private final LocalReplicaInventory local;
  private final StoreHealth health;
  private final ErasedKeys erased;
  private final Map<ChunkId, RepairRound> rounds = new HashMap<>();

  /** Replicas in which an erasure may have skipped a damaged entry that is repaired now. */
  private final Set<ChunkId> erasedByRepair = ConcurrentHashMap.newKeySet();

  Repairer(RepairContext context) {
    this.context = context;
    this.system = context.system();
    this.view = context.view();
    this.rpc = context.rpc();
    this.local = context.local();
    this.health = local.health();
    this.erased = local.erased();
  }

  void start() {
    JobQueue<ChunkId> queue = new JobQueue<>();
    context
        .catalog()
        .states()
        .subscribe(chunk -> damaged(chunk).ifPresent(any -> queue.add(chunk)), () -> {});
    context.start(
        "repair",
        queue,
        chunk ->
            damaged(chunk).isPresent()
                || erasedByRepair.contains(chunk)
                || health.hasBadSector(chunk),
        this);
  }

  @Override
  public Step step(ChunkId chunk) throws IOException {
    Optional<PublishedReplica> found = damaged(chunk);
    if (found.isEmpty()) {
      rounds.remove(chunk);
      health.markIntact(chunk);
      if (context.replicaOf(chunk).isPresent() && erasedByRepair.remove(chunk)) {
        completeErasure(chunk);
      }
      return Step.DONE;
    }
    PublishedReplica replica = found.get();
    prepare(replica);
    RepairRound round = rounds.computeIfAbsent(chunk, any -> new RepairRound());
    long start = System.nanoTime();
    boolean hasChanged = false;
    Optional<Repair> next;
    do {
      next = nextOf(replica, round);
      hasChanged |= next.isPresent() && repair(next.get(), round);
    } while (next.isPresent() && System.nanoTime() - start < TIME_SLICE.toNanos());
    if (hasChanged) {
      local.changed(chunk);
    }
    return next.isPresent()
        ? Step.unfinished(hasChanged ? Duration.ZERO : FUTILE_PAUSE)
        : end(replica, round);
  }

  private Step end(PublishedReplica replica, RepairRound round) throws IOException {
    rounds.remove(replica.info().id());
    if (round.needsReload()) {
      reload(replica);
    }
    Damage damage = replica.stored().damage();
    if (round.failure().isEmpty()) {
      // The next step finds the replica intact, unless it is still to be reloaded.
      return Step.after(FUTILE_PAUSE);
    } else if (damage.deadCount() == replica.stored().damageCount()) {
      return Step.after(DEAD_INTERVAL);
    } else if (damage.hasOnlyUnfound()) {
      return Step.blocked(round.failure().get());
    }
    throw new IOException(round.failure().get());
  }

  private void reload(PublishedReplica replica) {
    context.actors().host().tell(new ReplicaHost.Reload(replica.info().id()));
  }

  /** Starts a new round if there is new damage, or a replica that has not been asked yet. */
  private void prepare(PublishedReplica replica) {
    Damage damage = replica.stored().damage();
    boolean hasGrown = damage.takeGrowth();
    if (hasGrown) {
      reduceToHoles(replica);
    }
    if (damage.setSources(context.peersOf(replica)) || hasGrown) {
      rounds.remove(replica.info().id());
    }
  }

  /** Restores the heads, and finds all other damage, so that no read has to run into it first. */
  private void reduceToHoles(PublishedReplica replica) {
    ChunkId chunk = replica.info().id();
    StoredLog log = replica.stored();
    try {
      boolean isRestored = FileJournal.restoreHeads(system, chunk.directoryName());
      log.check(1, replica.log().last());
      log.damage().takeGrowth();
      if (isRestored) {
        health.repaired();
      }
      if (isRestored && !log.damage().gaps().isEmpty()) {
        reload(replica);
      }
    } catch (IOException e) {
      LOG.warn("Could not restore the heads of {}: {}", chunk, e.toString());
    }
  }

  /** Removes the leftover keys, counts and blobs of erased entries. */
  private void completeErasure(ChunkId chunk) {
    local.blobs().ifPresent(values -> values.files().requestCleanup(chunk));
    FileSnapshots.deleteBefore(system, Replica.persistenceIdOf(chunk).id(), Long.MAX_VALUE)
        .whenComplete((done, failure) -> context.actors().tell(chunk, Replica.Reindex.INSTANCE));
  }

  private Optional<PublishedReplica> damaged(ChunkId chunk) {
    return context.replicaOf(chunk).filter(replica -> replica.stored().isDamaged());
  }

  private Optional<Repair> nextOf(PublishedReplica replica, RepairRound round) {
    Damage damage = replica.stored().damage();
    long last = replica.log().last();
    Optional<Long> entry = round.nextEntry(damage, last);
    if (entry.isPresent()) {
      return Optional.of(Repair.entry(replica, entry.get()));
    }
    return round.nextGap(damage, last).map(found -> Repair.gap(replica, found));
  }

  /** Returns whether the location was repaired, or more is known about its damage. */
  private boolean repair(Repair repair, RepairRound round) {
    // The read error may have been transient.
    if (!repair.isGap() && isIntact(repair)) {
      return true;
    }
    String id = Replica.persistenceIdOf(repair.replica().info().id()).id();
    long file = repair.replica().dataFileId();
    long erasures = erased.generation();
    // An erasure skips damaged entries, so none may run between the fetch and the write.
    boolean isFetched = fetch(repair);
    Optional<String> failure =
        isFetched
            ? write(repair, id, file, () -> erased.generation() == erasures)
            : Optional.of("no other replica can provide the entries");
    if (failure.isEmpty()) {
      round.repaired(repair.isGap());
      if (repair.hasErasedEntry()) {
        erasedByRepair.add(repair.replica().info().id());
      }
      return true;
    }
    round.failed(repair + ": " + failure.get());
    Damage damage = repair.replica().stored().damage();
    if (isFetched) {
      damage.markFound(repair.damage().first(), repair.damage().last());
    }
    if (!isFetched && repair.isUnfound() && !damage.isUnfound(repair.damage().first())) {
      damage.markUnfound(repair.damage().first(), repair.damage().last());
      return true;
    }
    return false;
  }

  /** Fetches the damaged entries from another replica; returns whether one had them. */
  private boolean fetch(Repair repair) {
    List<ReplicaId> sources = new ArrayList<>(context.peersOf(repair.replica()));
    Collections.shuffle(sources);
    if (view.membership().responsiveFirst(sources).stream()
        .anyMatch(source -> fetch(repair, source))) {
      return true;
    }
    // A replica that was removed from the set is kept while it has the only intact copy.
    Set<NodeId> others = new HashSet<>(view.membership().reachable());
    others.remove(repair.replica().replica().node());
    sources.forEach(source -> others.remove(source.node()));
    return others.stream()
        .flatMap(node -> replicaOn(node, repair.replica().info().id()).stream())
        .anyMatch(source -> fetch(repair, source));
  }

  private Optional<ReplicaId> replicaOn(NodeId node, ChunkId chunk) {
    return rpc.<ReplicaHost.Command, ReplicaHost.FindReplicaReply>await(
            node,
            ReplicaHost.NAME,
            replyTo -> new ReplicaHost.FindReplica(chunk, replyTo),
            FIND_TIMEOUT)
        .flatMap(ReplicaHost.FindReplicaReply::found)
        .map(ReplicaHost.FindReplicaReply.Found::replica);
  }

  private boolean fetch(Repair repair, ReplicaId source) {
    ChunkInfo chunk = repair.replica().info();
    repair.reset();
    while (repair.next() <= repair.damage().last()) {
      Optional<List<Batch>> batches =
          ReplicaComparison.fetch(rpc, source, chunk.id(), repair.next(), repair.damage().last());
      batches.ifPresent(it -> local.throttle().record(Batch.sizeOf(it), System.nanoTime()));
      if (batches.isEmpty()) {
        repair.onNoReply();
      }
      if (!repair.accept(erased.without(chunk, batches.orElse(List.of())))) {
        return false;
      }
    }
    return true;
  }

  /** Overwrites the damage with the fetched entries; returns the reason if that fails now. */
  private Optional<String> write(Repair repair, String id, long file, BooleanSupplier isValid) {
    long offset = repair.damage().offset();
    try (EntryFile data = EntryFile.of(system, id)) {
      if (!repair.fitInto(data)) {
        return Optional.of("the entries are longer than those that they would replace");
      }
      byte[] after = repair.bytes();
      byte[] existing = data.read(offset, after.length + Frame.OVERHEAD);
      if (!repair.mayOverwrite(existing)) {
        return Optional.of("it would overwrite another frame, or pass the end of the file");
      }
      byte[] before = Arrays.copyOf(existing, after.length);
      // If the bytes are equal, they were just repaired or the read error was transient.
      if (!Arrays.equals(before, after)) {
        Patch patch = new Patch(file, offset, before, after);
        ReplicaActors.await(FileJournal.repair(system, id, patch, isValid));
        health.repaired();
        LOG.info("{} was repaired", repair);
      }
    } catch (UncheckedIOException e) {
      // The rest of the entry's disk block cannot be read, so the block cannot be written.
      // The FileRewriter replaces the file. Other failures say nothing about the disk.
      ChunkId chunk = repair.replica().info().id();
      if (Disk.isDeviceError(e.getCause()) && !health.hasBadSector(chunk)) {
        health.unreadable(chunk, repair + " cannot be read from the disk: " + e.getCause());
        local.changed(chunk);
      }
      return Optional.of(e.toString());
    } catch (CompletionException e) {
      return Optional.of(e.toString());
    }
    return isIntact(repair) ? Optional.empty() : Optional.of("it is damaged again");
  }

  /** Whether the repaired entries can be read. A gap is checked when its replica is reloaded. */
  private boolean isIntact(Repair repair) {
    PublishedReplica replica = local.ofDomains().get(repair.replica().info().id());
    if (replica == null || repair.isGap()) {
      return true;
    }
    replica.stored().check(repair.damage().first(), repair.damage().last());
    return !replica.stored().damage().has(repair.damage().first());
  }
}
