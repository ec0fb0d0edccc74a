package dev.ringo.maintenance.compaction;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import dev.ringo.format.BlobRef;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.format.Hole;
import dev.ringo.format.Placeholder;
import dev.ringo.format.file.SpaceUse;
import dev.ringo.journal.StagedEvents;
import dev.ringo.maintenance.erasure.ReplicaActors;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.Replica;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Claimed;
import dev.ringo.replication.ReplicaLog.Closed;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.PersistedEvent;
import dev.ringo.storage.log.StoredLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Replaces the dead entries of a closed replica by placeholders. On disk, a new data file
 * atomically replaces the old one, and the blobs are deleted after that. Blocks its thread.
 */
public final class ReplicaRewrite {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);

  private final ActorSystem<?> system;
  private final ReplicaActors actors;
  private final LocalReplicaInventory local;
  private final PublishedReplica replica;
  private final ChunkId chunk;
  private final BitSet dead;
  private final Repairs repairs;
  private final Set<String> deadBlobs = new HashSet<>();
  private final Set<String> liveBlobs = new HashSet<>();

  /** What a rewrite does about damage. */
  public interface Repairs {
    /**
     * Returns the entry or the placeholder for an index that cannot be read here; empty if there is
     * none.
     */
    Optional<Batch> replacementOf(long index);

    /** Whether an entry with a blob becomes a placeholder, so that the blob is deleted. */
    default boolean isLost(long index, BlobRef blob) {
      return false;
    }

    /** Is evaluated just before the file is replaced. */
    default boolean mayProceed() {
      return true;
    }
  }

  /** Prepares to remove the entries whose log indexes are set in {@code dead}. */
  ReplicaRewrite(ReplicaActors actors, PublishedReplica replica, BitSet dead) {
    this(actors, replica, dead, index -> Optional.empty());
  }

  private ReplicaRewrite(
      ReplicaActors actors, PublishedReplica replica, BitSet dead, Repairs repairs) {
    this.system = actors.system();
    this.actors = actors;
    this.local = actors.local();
    this.replica = replica;
    this.chunk = replica.info().id();
    this.dead = dead;
    this.repairs = repairs;
  }

  /** Writes a new file for a damaged one, and returns whether it replaced that. */
  public static boolean repair(ReplicaActors actors, PublishedReplica replica, Repairs repairs)
      throws IOException {
    return new ReplicaRewrite(actors, replica, new BitSet(), repairs).run(repairs::mayProceed);
  }

  /**
   * Rewrites the replica, and returns whether it did.
   *
   * @param mayProceed is evaluated just before the entries are removed
   */
  boolean run(BooleanSupplier mayProceed) throws IOException {
    synchronized (local.rewriteLock()) {
      boolean isDone = local.areInMemory() ? rewriteMemory(mayProceed) : rewriteFile(mayProceed);
      actors.awaitAppends(chunk);
      if (!local.areInMemory()) {
        actors.tell(chunk, Replica.RewriteSnapshot.INSTANCE);
      }
      return isDone;
    }
  }

  private boolean rewriteMemory(BooleanSupplier mayProceed) {
    if (!mayProceed.getAsBoolean()) {
      return false;
    }
    local.memory().orElseThrow().replaceBatches(Replica.persistenceIdOf(chunk).id(), this::compact);
    actors.tell(chunk, Replica.Reload.INSTANCE);
    return true;
  }

  private boolean rewriteFile(BooleanSupplier mayProceed) throws IOException {
    BlobFiles blobs = local.blobs().orElseThrow().files();
    Replica.Rewrite rewrite = ask(Replica.BeginRewrite::new);
    try {
      if (!replica.replica().equals(rewrite.log().self()) || !rewrite.log().closed()) {
        return false;
      }
      write(rewrite, blobs);
      deadBlobs.removeAll(liveBlobs);
      if (!deadBlobs.isEmpty()) {
        // After a crash, the orphan cleaner deletes them.
        blobs.unchecked().add(chunk);
      }
      if (!mayProceed.getAsBoolean()
          || !this.<Boolean>ask(replyTo -> new Replica.InstallRewrite(rewrite.file(), replyTo))) {
        return false;
      }
      deadBlobs.forEach(name -> blobs.delete(chunk, name));
      return true;
    } finally {
      // Also keeps an installation that has timed out from happening later.
      ReplicaActors.await(rewrite.file().discard());
    }
  }

  /** Writes events that lead to the replica's state. Fails if an entry is unavailable. */
  private void write(Replica.Rewrite rewrite, BlobFiles blobs) throws IOException {
    ReplicaLog.Snapshot state = rewrite.log();
    StagedEvents file = rewrite.file();
    file.append(new PersistedEvent(new Claimed(state.self(), state.promised(), state.info())));
    for (long done = 0; done < state.log().last(); ) {
      List<Batch> page = readPage(rewrite, done + 1, blobs);
      long last = page.get(page.size() - 1).last();
      blobs.checkSpaceFor(SpaceUse.COMPACTION, LocalLog.MAX_READ_BYTES);
      file.append(
          new PersistedEvent(
              new Appended(done, compact(page), Math.min(last, rewrite.committed()))));
      done = last;
    }
    file.append(new PersistedEvent(new Closed(state.end())));
    file.sync();
  }

  private List<Batch> readPage(Replica.Rewrite rewrite, long from, BlobFiles blobs)
      throws IOException {
    try {
      return rewrite.entries().read(from, rewrite.log().log().last(), LocalLog.MAX_READ_BYTES);
    } catch (DamagedEntryException e) {
      Batch fetched =
          repairs
              .replacementOf(from)
              .or(() -> holeAt(rewrite.entries(), from))
              .orElseThrow(() -> e);
      EntryScan entry = new EntryScan(fetched.bytes(), 0);
      entry.next();
      entry.verifyUnlessHole();
      // An entry that was compacted only here must not return without its blob.
      if (entry.blobRef().filter(it -> !blobs.hasCompleteFile(chunk, it.name())).isPresent()) {
        throw new IOException("the large value of entry " + from + " is missing", e);
      }
      // A placeholder may leave an orphaned blob.
      blobs.unchecked().add(chunk);
      return List.of(fetched);
    }
  }

  /** Fails for a hole in an unreadable sector, whose value may still be on the disk. */
  private static Optional<Batch> holeAt(StoredLog log, long index) {
    log.checkReadable(index);
    return log.readHole(index);
  }

  private List<Batch> compact(List<Batch> batches) {
    // A hole stays even if it is dead, because only an intact copy has the hash for its
    // placeholder.
    return batches.stream()
        .map(it -> it.kind() == Batch.Kind.DATA && !Hole.isMarkedIn(it.bytes()) ? compact(it) : it)
        .toList();
  }

  private Batch compact(Batch batch) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    EntryScan scan = new EntryScan(batch.bytes(), 0);
    for (long index = batch.first(); scan.next(); index++) {
      boolean isDead =
          (dead.get(Math.toIntExact(index)) && replica.log().epochAt(index).equals(batch.epoch()))
              || (scan.blobRef().isPresent() && repairs.isLost(index, scan.blobRef().get()));
      scan.blobRef().ifPresent(blob -> (isDead ? deadBlobs : liveBlobs).add(blob.name()));
      byte[] entry = scan.toByteArray();
      bytes.writeBytes(
          isDead || scan.frame().has(Frame.ERASED) ? Placeholder.compact(entry) : entry);
    }
    return new Batch(
        batch.epoch(), batch.first(), batch.count(), batch.kind(), bytes.toByteArray());
  }

  private <T> T ask(Function<ActorRef<T>, Replica.Command> request) {
    return ReplicaActors.await(
        AskPattern.<ReplicaHost.Command, T>ask(
            actors.host(),
            replyTo -> new ReplicaHost.ForReplica(chunk, request.apply(replyTo)),
            REPLY_TIMEOUT,
            system.scheduler()));
  }
}
