package dev.ringo.maintenance.erasure;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.format.Frame;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.Erasure;
import dev.ringo.format.file.EventReader;
import dev.ringo.journal.ErasedRange;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.FileSnapshots;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.Replica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.log.SealedIndexStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pass over the replicas of one node, on disk or in memory, which erases all entries that {@link
 * ErasedKeys} covers. Blocks its thread.
 *
 * <pre>
 *   wait for appends that began before ──> clear the commit log ──> erase in each file
 * </pre>
 *
 * <p>After that, nothing on the node can bring the entries back: replicas store only their
 * tombstones, and the commit log has no such entry to replay after a crash.
 */
final class ErasurePass {

  private static final Logger LOG = LoggerFactory.getLogger(ErasurePass.class);

  /** Time after which a replica is asked again, as it may have stopped without replying. */
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);

  private static final long DISK_TIMEOUT_MINUTES = 5;

  private final ActorSystem<?> system;
  private final ErasedKeys erased;
  private final List<Erasure> known;
  private final Set<Erasure> unfinished;
  private final LocalReplicaInventory local;
  private final ActorRef<ReplicaHost.Command> host;
  private final Set<DomainName> domains;

  /** The failure of the first replica that could not be read or written. */
  private Optional<IOException> failure = Optional.empty();

  /** Creates a pass for all erasures that are known now. */
  ErasurePass(ActorSystem<?> system, ActorRef<ReplicaHost.Command> host, ErasedKeys erased) {
    this.system = system;
    this.erased = erased;
    this.known = erased.all().toList();
    this.unfinished = erased.unfinished();
    this.local = LocalReplicaInventory.get(system);
    this.host = host;
    this.domains = unfinished.stream().map(Erasure::domain).collect(Collectors.toSet());
  }

  /**
   * Runs the pass. Stops early if the actor system terminates; the next start then repeats the
   * pass.
   */
  void run() throws IOException {
    local.ofDomains().values().stream()
        .filter(replica -> isSearched(replica.info()))
        .forEach(replica -> awaitAppends(replica.info().id()));
    if (local.areInMemory()) {
      // Includes the replicas that are not published, as they are reading their events.
      NodeMemory.get(system).chunks().stream()
          .filter(this::isSearched)
          .forEach(this::eraseInMemory);
    } else {
      // If the disk hangs, the pass fails and is repeated, as nothing is erased yet.
      FileJournal.clearCommitLog(system)
          .toCompletableFuture()
          .copy()
          .orTimeout(DISK_TIMEOUT_MINUTES, TimeUnit.MINUTES)
          .join();
      eraseOnDisk();
    }
    if (!isStopped()) {
      erased.markFinished(known, unfinished);
    }
  }

  private boolean isSearched(ChunkInfo chunk) {
    return !chunk.isTable() && domains.contains(chunk.domain());
  }

  private boolean isStopped() {
    return system.whenTerminated().isCompleted();
  }

  private void tellReplica(ChunkId chunk, Replica.Command command) {
    host.tell(new ReplicaHost.ForReplica(chunk, command));
  }

  /**
   * Waits until a replica has persisted the appends that it accepted before it knew of the
   * erasures, and has no file with erased keys. If the replica stops in the meantime, its successor
   * replies.
   */
  private void awaitAppends(ChunkId chunk) {
    boolean hasReplied = false;
    while (!hasReplied && !isStopped() && local.replicaOf(chunk).isPresent()) {
      hasReplied =
          AskPattern.<ReplicaHost.Command, Done>ask(
                  host,
                  replyTo -> new ReplicaHost.ForReplica(chunk, new Replica.AwaitAppends(replyTo)),
                  REPLY_TIMEOUT,
                  system.scheduler())
              .handle((reply, failure) -> failure == null)
              .toCompletableFuture()
              .join();
    }
  }

  private void eraseInMemory(ChunkInfo info) {
    ChunkId chunk = info.id();
    boolean isChanged =
        NodeMemory.get(system)
            .replaceBatches(
                Replica.persistenceIdOf(chunk).id(), batches -> erased.without(info, batches));
    if (isChanged) {
      tellReplica(chunk, Replica.Reload.INSTANCE);
    }
  }

  private void eraseOnDisk() throws IOException {
    Path node = FileJournal.directory(system);
    for (Path directory : ChunkFile.in(node)) {
      ChunkId chunk = ChunkId.ofDirectory(directory.getFileName().toString()).orElseThrow();
      attempt(directory, chunk, info -> erase(chunk, info, directory));
    }
    try (DirectoryStream<Path> quarantined =
        Files.newDirectoryStream(node, ErasurePass::isQuarantined)) {
      for (Path directory : quarantined) {
        String name = directory.getFileName().toString();
        ChunkId chunk =
            ChunkId.parse(
                name.substring(FileJournal.QUARANTINE_PREFIX.length(), name.lastIndexOf('.')));
        attempt(
            directory,
            chunk,
            info ->
                FileJournal.eraseQuarantined(
                    directory, isErased(info), derivedFileDeleter(chunk, directory)));
      }
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private interface Step {
    void run(ChunkInfo info) throws IOException;
  }

  /** Runs a step for a replica if the pass has to search it. A failure does not end the pass. */
  private void attempt(Path directory, ChunkId chunk, Step step) {
    try {
      Optional<ChunkInfo> info = infoOf(directory, chunk);
      if (info.isPresent() && !isStopped()) {
        step.run(info.get());
      }
    } catch (IOException | RuntimeException e) {
      failure = failure.or(() -> Optional.of(new IOException(directory + ": " + e, e)));
    }
  }

  /** Whether a directory holds a quarantined replica. */
  private static boolean isQuarantined(Path directory) {
    return directory.getFileName().toString().startsWith(FileJournal.QUARANTINE_PREFIX)
        && EventReader.existsIn(directory);
  }

  /**
   * Returns the chunk of a replica, by its file or by the catalog, if the pass has to search it.
   */
  private Optional<ChunkInfo> infoOf(Path directory, ChunkId chunk) throws IOException {
    return ChunkFile.infoOf(directory)
        .or(() -> Catalog.get(system).findByChunk(chunk).map(CatalogEntry::firstChunk))
        .filter(this::isSearched);
  }

  private Predicate<Frame> isErased(ChunkInfo info) {
    return frame -> erased.isErased(info, frame);
  }

  /**
   * Returns a step that deletes derived files and blobs of erased entries. It comes before the
   * erasure: after a crash, the next pass would not find these files by the erased entries.
   */
  private Consumer<List<ErasedRange>> derivedFileDeleter(ChunkId chunk, Path directory) {
    BlobFiles values = local.blobs().orElseThrow().files();
    return ranges -> {
      try {
        for (String name : SealedIndexStore.FILES) {
          Files.deleteIfExists(directory.resolve(name));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      ranges.forEach(range -> range.blob().ifPresent(value -> values.delete(chunk, value.name())));
    };
  }

  private void erase(ChunkId chunk, ChunkInfo info, Path directory) throws IOException {
    String id = Replica.persistenceIdOf(chunk).id();
    long startNanos = System.nanoTime();
    List<ErasedRange> ranges = new ArrayList<>();
    Consumer<List<ErasedRange>> deleteDerived = derivedFileDeleter(chunk, directory);
    Replica.Erased notification = Replica.Erased.UNKNOWN;
    try {
      FileJournal.erase(
          system,
          id,
          isErased(info),
          deleteDerived.andThen(found -> deleteSnapshots(id)).andThen(ranges::addAll));
      if (!ranges.isEmpty()) {
        notification = new Replica.Erased(sizesOf(ranges), startNanos);
        // The replica may have written another snapshot meanwhile.
        deleteSnapshots(id);
      }
    } finally {
      // Even after a failure, because another pass would not find the overwritten ranges.
      if (!ranges.isEmpty()) {
        tellReplica(chunk, notification);
        // The replica may be writing the erased keys to a file.
        awaitAppends(chunk);
      }
    }
    if (local.replicaOf(chunk).filter(PublishedReplica::isClosed).isPresent()) {
      deleteOrphans(chunk);
    }
  }

  private static Map<Long, Long> sizesOf(List<ErasedRange> ranges) {
    return ranges.stream().collect(Collectors.toMap(ErasedRange::offset, ErasedRange::storedBytes));
  }

  /** Deletes the snapshots of a replica, which have the old number of entries. */
  private void deleteSnapshots(String persistenceId) {
    FileSnapshots.deleteBefore(system, persistenceId, Long.MAX_VALUE)
        .toCompletableFuture()
        .copy()
        .completeOnTimeout(null, DISK_TIMEOUT_MINUTES, TimeUnit.MINUTES)
        .join();
  }

  /** Deletes the blobs of puts that were redirected to the next chunk because this one was full. */
  private void deleteOrphans(ChunkId chunk) {
    try {
      local
          .blobs()
          .orElseThrow()
          .files()
          .deleteUnreferenced(chunk, LocalReplicaInventory::blobNamesIn);
    } catch (IOException e) {
      // The orphan cleaner deletes them later, like all unreferenced blobs.
      LOG.info("Orphaned values may remain in {}: {}", chunk, e.toString());
    }
  }
}
