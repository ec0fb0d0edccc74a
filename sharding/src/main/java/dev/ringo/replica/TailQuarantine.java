package dev.ringo.replica;

import akka.actor.typed.ActorSystem;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Hole;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.EventCodec;
import dev.ringo.format.file.EventReader;
import dev.ringo.format.file.FileAccess;
import dev.ringo.format.file.InfoFile;
import dev.ringo.format.file.Serialized;
import dev.ringo.format.file.Trailer;
import dev.ringo.journal.FileJournal;
import dev.ringo.replica.blob.BlobHost;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Claimed;
import dev.ringo.replication.ReplicaLog.Event;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.log.ReplicaEventSerializer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the user entries that a replica is about to discard, like MongoDB's rollback files. They
 * were normally never acknowledged, but a replica cannot know that of its last entries if another
 * node's directory was rolled back. They are stored as a quarantined replica of their own, where
 * erasures find them. An instance is confined to the replica's actor.
 */
public final class TailQuarantine {

  private static final Logger LOG = LoggerFactory.getLogger(TailQuarantine.class);

  /** Distinguishes the name of a tail's directory from that of a whole replica. */
  private static final String SUFFIX = "-tail";

  private record Tail(long keep, LogPosition last) {}

  private final ActorSystem<?> system;
  private final ErasedKeys erased;
  private final StoreHealth health;
  private Optional<Tail> current = Optional.empty();
  private CompletableFuture<Boolean> saved = CompletableFuture.completedFuture(false);

  TailQuarantine(ActorSystem<?> system, ErasedKeys erased, StoreHealth health) {
    this.erased = erased;
    this.health = health;
    this.system = system;
  }

  boolean isSaving() {
    return !saved.isDone();
  }

  /**
   * Returns whether the entries after an index are saved. If not, saves them in the background, and
   * runs {@code onSaved} on any thread if that succeeds.
   */
  boolean ensureSaved(PublishedReplica replica, long keep, Runnable onSaved) {
    Optional<Tail> tail = Optional.of(new Tail(keep, replica.log().lastPosition()));
    if (isSaving()) {
      return false;
    } else if (current.equals(tail) && saved.join()) {
      return true;
    }
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    current = tail;
    saved = result;
    system
        .dispatchers()
        .lookup(BlobHost.DISK)
        .execute(
            () -> {
              try {
                save(replica, keep);
                result.complete(true);
                onSaved.run();
              } catch (IOException | RuntimeException e) {
                LOG.warn("Could not save the tail of {}: {}", replica.info().id(), e.toString());
                result.complete(false);
              }
            });
    return false;
  }

  private void save(PublishedReplica replica, long keep) throws IOException {
    List<Batch> tail = userEntriesAfter(replica, keep);
    if (tail.isEmpty()) {
      return;
    }
    Path root = FileJournal.directory(system);
    ChunkId chunk = replica.info().id();
    String name = FileJournal.QUARANTINE_PREFIX + chunk + "." + System.currentTimeMillis() + SUFFIX;
    Path directory = Disk.createDirectory(root.resolve(name));
    try {
      InfoFile.write(directory, Map.of("persistenceId", chunk.directoryName()));
      Disk.replace(directory.resolve(EventReader.DATA_FILE), file -> write(file, replica, tail));
      // After the entries, through which an erasure finds the blobs.
      for (String blob : blobNamesIn(tail)) {
        keepBlob(root.resolve(chunk.directoryName()).resolve(blob), directory.resolve(blob));
      }
      Disk.forceDirectory(directory);
      Disk.forceDirectory(root);
    } catch (IOException e) {
      delete(directory);
      throw e;
    }
    health.quarantined(name);
    LOG.warn(
        "Saved {} entries of {} that the other replicas lack as {}. They were not acknowledged,"
            + " unless another node has lost data: see docs/operations/recover.md#damaged-data",
        tail.get(tail.size() - 1).last(),
        replica.info().domain(),
        name);
  }

  /** Whether a quarantined directory has a tail, rather than a whole replica. */
  public static boolean isTail(Path directory) {
    return directory.getFileName().toString().endsWith(SUFFIX);
  }

  /** Returns the readable entries, numbered from 1. Owners limit the size of uncommitted ones. */
  private List<Batch> userEntriesAfter(PublishedReplica replica, long keep) {
    List<Batch> tail = new ArrayList<>();
    long first = 1;
    long last = replica.log().last();
    for (long next = keep + 1; next <= last; ) {
      ReplicaReader.Fetch fetch =
          new ReplicaReader.Fetch(
              replica.replica(), replica.info().id(), next++, last, system.ignoreRef());
      for (Batch batch : ReplicaReader.batches(replica, fetch)) {
        if (batch.kind() == Batch.Kind.DATA && !Hole.isMarkedIn(batch.bytes())) {
          tail.add(new Batch(batch.epoch(), first, batch.count(), batch.kind(), batch.bytes()));
          first += batch.count();
        }
        next = batch.last() + 1;
      }
    }
    return replica.info().isTable() ? tail : erased.without(replica.info(), tail);
  }

  private static Set<String> blobNamesIn(List<Batch> tail) {
    Set<String> names = new HashSet<>();
    for (Batch batch : tail) {
      for (EntryScan scan = new EntryScan(batch.bytes(), 0); scan.next(); ) {
        scan.blobRef().ifPresent(blob -> names.add(blob.name()));
      }
    }
    return names;
  }

  /** Links or copies a blob, which is about to become an orphan in its replica's directory. */
  private static void keepBlob(Path blob, Path kept) throws IOException {
    if (Files.exists(blob) && !new FileAccess().link(kept, blob)) {
      Disk.write(kept, file -> Files.copy(blob, Channels.newOutputStream(file)));
    }
  }

  private static void write(FileChannel file, PublishedReplica replica, List<Batch> tail)
      throws IOException {
    append(file, EventReader.firstFrame(1));
    Event claimed = new Claimed(replica.replica(), replica.promised(), replica.info());
    appendTrailer(file, 1, claimed, 0);
    long entriesOffset = file.size();
    for (Batch batch : tail) {
      append(file, batch.bytes());
    }
    appendTrailer(file, 2, new Appended(0, tail), Math.toIntExact(file.size() - entriesOffset));
  }

  private static void appendTrailer(FileChannel file, long number, Event event, int entryBytes)
      throws IOException {
    int serializer = new ReplicaEventSerializer().identifier();
    Serialized rest =
        new Serialized(serializer, EventCodec.manifest(event), EventCodec.rest(event));
    Trailer trailer = new Trailer(number, 0, entryBytes, 0, "", "", Optional.empty(), rest);
    append(file, trailer.frame(file.size()));
  }

  private static void append(FileChannel file, byte[] bytes) throws IOException {
    Disk.writeAll(file, file.size(), ByteBuffer.wrap(bytes));
  }

  /** Deletes the tails of chunks that were deleted or have expired. Blocks, and logs failures. */
  public static void deleteRemoved(Path root, Predicate<ChunkInfo> isRemoved) throws IOException {
    try (DirectoryStream<Path> tails =
        Files.newDirectoryStream(root, FileJournal.QUARANTINE_PREFIX + "*" + SUFFIX)) {
      for (Path directory : tails) {
        if (ChunkFile.infoOf(directory).filter(isRemoved).isPresent()) {
          delete(directory);
        }
      }
    }
  }

  private static void delete(Path directory) throws IOException {
    for (Path blob : BlobFiles.blobsIn(directory)) {
      Files.deleteIfExists(blob);
    }
    Files.deleteIfExists(directory.resolve(EventReader.DATA_FILE));
    Files.deleteIfExists(directory.resolve(InfoFile.NAME));
    Files.delete(directory);
  }
}
