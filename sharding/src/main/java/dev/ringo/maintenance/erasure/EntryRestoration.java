package dev.ringo.maintenance.erasure;

import static dev.ringo.maintenance.erasure.ReplicaActors.await;

import akka.actor.typed.ActorSystem;
import dev.ringo.cluster.ClusterView;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryScan;
import dev.ringo.format.ErasedEntry;
import dev.ringo.format.file.Disk;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.Patch;
import dev.ringo.replica.BlobHost;
import dev.ringo.replica.ErasureConflicts;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.Replica;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.replication.Batch;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.log.SealedIndexStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Overwrites placeholders in one replica with their entries. The indexes that lack these entries
 * are deleted first, so that a crash leaves none of them. Blocks its thread.
 */
final class EntryRestoration implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(EntryRestoration.class);

  /** A longer pull continues, and a later attempt finds its blob. */
  private static final Duration BLOB_TIMEOUT = Duration.ofMinutes(1);

  /** An empty file in the replica's directory, from the first change until it is reloaded. */
  private static final String MARKER = "restoring";

  private final ActorSystem<?> system;
  private final ReplicaActors actors;
  private final LocalReplicaInventory local;
  private final PublishedReplica replica;
  private final ChunkId chunk;
  private final String persistenceId;
  private boolean hasBegun;

  EntryRestoration(ActorSystem<?> system, ReplicaActors actors, PublishedReplica replica) {
    this.system = system;
    this.actors = actors;
    this.replica = replica;
    local = LocalReplicaInventory.get(system);
    chunk = replica.info().id();
    persistenceId = Replica.persistenceIdOf(chunk).id();
  }

  /** Restores entries, given by index. Nothing but an entry's own placeholder is overwritten. */
  void write(Map<Long, byte[]> entries) throws IOException {
    if (entries.isEmpty()) {
      return;
    }
    for (byte[] entry : entries.values()) {
      pullBlobOf(entry);
    }
    if (local.areInMemory()) {
      begin();
      NodeMemory.get(system)
          .replaceBatches(
              persistenceId, all -> all.stream().map(it -> restored(it, entries)).toList());
      return;
    }
    List<Patch> patches = new ArrayList<>();
    entries.forEach((index, entry) -> patches.add(patch(index, entry)));
    begin();
    patches.forEach(patch -> await(FileJournal.repair(system, persistenceId, patch, () -> true)));
  }

  private Patch patch(long index, byte[] entry) {
    byte[] placeholder = ErasedEntry.of(ErasedEntry.hash(entry, 0, entry.length), entry.length);
    return new Patch(replica.dataFileId(), replica.stored().offsetOf(index), placeholder, entry);
  }

  private static Batch restored(Batch batch, Map<Long, byte[]> entries) {
    byte[] bytes = batch.bytes();
    EntryScan scan = new EntryScan(batch.bytes(), 0);
    for (long index = batch.first(); batch.kind() == Batch.Kind.DATA && scan.next(); index++) {
      byte[] entry = entries.get(index);
      if (entry != null
          && ErasedEntry.standsFor(Arrays.copyOfRange(bytes, scan.start(), scan.end()), entry)) {
        bytes = bytes == batch.bytes() ? bytes.clone() : bytes;
        System.arraycopy(entry, 0, bytes, scan.start(), entry.length);
      }
    }
    return bytes == batch.bytes()
        ? batch
        : new Batch(batch.epoch(), batch.first(), batch.count(), batch.kind(), bytes);
  }

  private void pullBlobOf(byte[] entry) throws IOException {
    EntryScan scan = new EntryScan(entry, 0);
    Optional<BlobRef> blob = scan.next() ? scan.blobRef() : Optional.empty();
    if (blob.isEmpty()) {
      return;
    }
    Optional<BlobHost.Pulled> pulled =
        ClusterView.get(system)
            .await(
                replica.replica().node(),
                BlobHost.NAME,
                replyTo ->
                    new BlobHost.Pull(chunk, List.of(), blob.get(), List.of(), false, replyTo),
                BLOB_TIMEOUT);
    if (pulled.filter(it -> it.outcome() == BlobHost.Outcome.COMPLETE).isEmpty()) {
      throw new IOException("cannot copy " + blob.get().name() + " from another node");
    }
    local.blobs().orElseThrow().files().unmarkErased(chunk, blob.get().name());
  }

  /**
   * Completes a restoration that crashed, as the replica may have saved a stale index during it.
   * Returns whether there was one.
   */
  boolean recover() throws IOException {
    if (!local.areInMemory() && Files.exists(directory().resolve(MARKER))) {
      begin();
    }
    return hasBegun;
  }

  private Path directory() {
    return FileJournal.directory(system).resolve(chunk.directoryName());
  }

  private void begin() throws IOException {
    if (hasBegun) {
      return;
    }
    hasBegun = true;
    ErasureConflicts.get(system).beginRestoration(chunk);
    LOG.warn(
        "Restoring locked or held values in chunk {} of {}",
        replica.info().number(),
        replica.info().domain());
    await(local.keyIndex().exclude(chunk));
    if (!local.areInMemory()) {
      // Its replay would write the placeholders again.
      await(FileJournal.clearCommitLog(system));
      Path directory = directory();
      Files.write(directory.resolve(MARKER), new byte[0]);
      for (String name : SealedIndexStore.FILES) {
        Files.deleteIfExists(directory.resolve(name));
      }
      actors.deleteSnapshots(persistenceId);
      Disk.forceDirectory(directory);
    }
  }

  /** Reloads the replica if it may have changed, and has it indexed again. */
  @Override
  public void close() throws IOException {
    if (!hasBegun) {
      return;
    }
    try {
      if (!local.areInMemory()) {
        actors.deleteSnapshots(persistenceId);
      }
    } finally {
      actors.tell(chunk, local.areInMemory() ? Replica.Reload.INSTANCE : Replica.Erased.UNKNOWN);
      actors.awaitAppends(chunk);
      ErasureConflicts.get(system).endRestoration(chunk);
      await(local.keyIndex().include(chunk));
    }
    if (!local.areInMemory() && !system.whenTerminated().isCompleted()) {
      Files.deleteIfExists(directory().resolve(MARKER));
    }
  }
}
