package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Frame;
import dev.ringo.journal.EntryFile;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.FileSnapshots;
import dev.ringo.journal.Patch;
import dev.ringo.metadata.Catalog;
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
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs damaged locations in the files of a node's replicas, one by one: fetches the entries from
 * other replicas, and has the journal write them over the damage. Blocks its thread.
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
final class Repairer {

  private static final Logger LOG = LoggerFactory.getLogger(Repairer.class);

  /** The backoff at which a failed repair is logged. A restarting node is back by then. */
  private static final Duration WARN_AT_BACKOFF = Duration.ofSeconds(8);

  private static final Duration FIND_TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_WARNINGS = 10;

  /** Each repair is followed by a pause as long as itself, up to this. */
  private static final Duration MAX_PAUSE = Duration.ofMillis(100);

  /**
   * The timeout of a write: the disk may be slow, or the journal may stop with its actor system.
   */
  private static final int WRITE_TIMEOUT_SECONDS = 60;

  private final ActorSystem<?> system;
  private final Catalog catalog;
  private final ClusterView view;
  private final NodeRpc rpc;
  private final LocalReplicaInventory local;
  private final Map<ChunkId, PublishedReplica> published;
  private final ActorRef<ReplicaHost.Command> host;
  private final StoreHealth health;
  private final ErasedKeys erased;
  private final Map<ChunkId, RepairRound> rounds = new HashMap<>();

  /** Replicas in which an erasure may have skipped a damaged entry that is repaired now. */
  private final Set<ChunkId> erasedByRepair = new HashSet<>();

  Repairer(
      ActorSystem<?> system,
      ClusterView view,
      NodeRpc rpc,
      Catalog catalog,
      LocalReplicaInventory local,
      ActorRef<ReplicaHost.Command> host) {
    this.system = system;
    this.catalog = catalog;
    this.view = view;
    this.rpc = rpc;
    this.health = local.health();
    this.erased = local.erased();
    this.local = local;
    this.published = local.ofDomains();
    this.host = host;
  }

  /** Repairs all that can be repaired now. Must be called periodically, by one thread at a time. */
  void repair() {
    rounds.keySet().retainAll(published.keySet());
    health.unreadable().stream()
        .filter(chunk -> damaged(chunk).isEmpty())
        .forEach(health::markIntact);
    Set<ChunkId> due = new TreeSet<>(erasedByRepair);
    local.damaged().forEach(replica -> due.add(replica.info().id()));
    for (ChunkId chunk : due) {
      damaged(chunk).ifPresent(this::prepare);
      Optional<PublishedReplica> replica = damaged(chunk);
      while (replica.isPresent() && tryRepairNext(replica.get())) {
        replica = damaged(chunk);
      }
      if (replica.isEmpty() && published.containsKey(chunk) && erasedByRepair.remove(chunk)) {
        completeErasure(chunk);
      }
    }
  }

  /** Starts a new round if there is new damage, or a replica that has not been asked yet. */
  private void prepare(PublishedReplica replica) {
    Damage damage = replica.stored().damage();
    boolean hasGrown = damage.takeGrowth();
    if (hasGrown) {
      reduceToHoles(replica);
    }
    if (damage.setSources(sourcesOf(replica)) || hasGrown) {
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
        host.tell(new ReplicaHost.Reload(chunk));
      }
    } catch (IOException e) {
      LOG.warn("Could not restore the heads of {}: {}", chunk, e.toString());
    }
  }

  private Set<ReplicaId> sourcesOf(PublishedReplica replica) {
    return replica.reachablePeers(catalog.states(), view.membership());
  }

  /** Removes the leftover keys, counts and blobs of erased entries. */
  private void completeErasure(ChunkId chunk) {
    local.blobs().ifPresent(values -> values.files().requestCleanup(chunk));
    FileSnapshots.deleteBefore(system, Replica.persistenceIdOf(chunk).id(), Long.MAX_VALUE)
        .whenComplete(
            (done, failure) ->
                host.tell(new ReplicaHost.ForReplica(chunk, Replica.Reindex.INSTANCE)));
  }

  private Optional<PublishedReplica> damaged(ChunkId chunk) {
    return Optional.ofNullable(published.get(chunk))
        .filter(replica -> replica.stored().isDamaged());
  }

  /** Tries to repair the next damaged location of a replica; returns false if none is due now. */
  private boolean tryRepairNext(PublishedReplica replica) {
    RepairRound round = rounds.computeIfAbsent(replica.info().id(), fresh -> new RepairRound());
    if (round.isBackingOff(System.nanoTime())) {
      return false;
    }
    try {
      Optional<Repair> next = nextOf(replica, round);
      long start = System.nanoTime();
      next.ifPresent(repair -> repair(repair, round));
      LockSupport.parkNanos(Math.min(System.nanoTime() - start, MAX_PAUSE.toNanos()));
      return next.isPresent();
    } catch (DamagedEntryException e) {
      // The offset index is damaged and is being rebuilt.
      return false;
    }
  }

  private Optional<Repair> nextOf(PublishedReplica replica, RepairRound round) {
    Damage damage = replica.stored().damage();
    long last = replica.log().last();
    Optional<Long> entry = round.nextEntry(damage, last);
    if (entry.isPresent()) {
      return Optional.of(Repair.entry(replica, entry.get()));
    }
    Optional<Damage.Gap> gap = round.nextGap(damage, last);
    if (gap.isEmpty() && round.end(System.nanoTime())) {
      host.tell(new ReplicaHost.Reload(replica.info().id()));
    }
    return gap.map(found -> Repair.gap(replica, found));
  }

  private void repair(Repair repair, RepairRound round) {
    // The read error may have been transient.
    if (!repair.isGap() && isIntact(repair)) {
      round.repaired(false);
      return;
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
      return;
    }
    Damage damage = repair.replica().stored().damage();
    if (isFetched) {
      damage.markFound(repair.damage().first(), repair.damage().last());
    }
    if (!isFetched && repair.isUnfound() && !damage.isUnfound(repair.damage().first())) {
      damage.markUnfound(repair.damage().first(), repair.damage().last());
      round.becameUnfound();
    } else {
      round.failed(System.nanoTime());
    }
    if (round.backoff().equals(WARN_AT_BACKOFF) && round.failures() <= MAX_WARNINGS) {
      LOG.warn("{} cannot be repaired yet: {}", repair, failure.get());
    }
  }

  /** Fetches the damaged entries from another replica; returns whether one had them. */
  private boolean fetch(Repair repair) {
    List<ReplicaId> sources = new ArrayList<>(sourcesOf(repair.replica()));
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
        FileJournal.repair(system, id, patch, isValid)
            .toCompletableFuture()
            .orTimeout(WRITE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .join();
        health.repaired();
        LOG.info("{} was repaired", repair);
      }
    } catch (UncheckedIOException e) {
      // The rest of the entry's disk block cannot be read, so the block cannot be written.
      // The scrubber replaces the file.
      health.unreadable(
          repair.replica().info().id(), repair + " cannot be read from the disk: " + e.getCause());
      return Optional.of(e.toString());
    } catch (CompletionException e) {
      return Optional.of(e.toString());
    }
    return isIntact(repair) ? Optional.empty() : Optional.of("it is damaged again");
  }

  /** Whether the repaired entries can be read. A gap is checked when its replica is reloaded. */
  private boolean isIntact(Repair repair) {
    PublishedReplica replica = published.get(repair.replica().info().id());
    if (replica == null || repair.isGap()) {
      return true;
    }
    replica.stored().check(repair.damage().first(), repair.damage().last());
    return !replica.stored().damage().has(repair.damage().first());
  }
}
