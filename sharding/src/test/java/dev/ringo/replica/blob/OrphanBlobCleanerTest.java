package dev.ringo.replica.blob;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.ringo.format.BlobRef;
import dev.ringo.replica.blob.BlobHost.Outcome;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.blob.OrphanBlobCleaner;
import dev.ringo.storage.blob.PartFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cleaner deletes orphaned blobs, and no others. */
@Tag("system")
final class OrphanBlobCleanerTest extends NodesWithBlobs {

  private static void clean(OrphanBlobCleaner cleaner, BlobFiles files, Instant now)
      throws IOException {
    for (Path directory : cleaner.findDue(files, now)) {
      cleaner.clean(files, directory, now);
    }
  }

  private static void makeOld(Path file, Instant now) throws IOException {
    Files.setLastModifiedTime(
        file, FileTime.from(now.minus(OrphanBlobCleaner.GRACE_PERIOD).minusSeconds(1)));
  }

  @Test
  void orphansAreDeletedAfterAnHourAndReferencedBlobsStay() throws IOException {
    BlobFiles files = start(1);
    BlobRef needed = receive(files, random(10)).value();
    BlobRef leftover = receive(files, random(11)).value();
    BlobRef fresh = receive(files, random(12)).value();
    for (BlobRef value : List.of(needed, leftover, fresh)) {
      assertThat(pull(1, value)).isEqualTo(Outcome.COMPLETE);
    }
    Path part = files.fileOf(CHUNK, leftover.name()).resolveSibling("value-1-1.part");
    Files.write(part, new byte[1]);
    Instant now = Instant.now();
    for (Path file : List.of(path(files, needed), path(files, leftover), part)) {
      Files.setLastModifiedTime(
          file, FileTime.from(now.minus(OrphanBlobCleaner.GRACE_PERIOD).minusSeconds(1)));
    }
    OrphanBlobCleaner leftovers = new OrphanBlobCleaner(directory -> Set.of(needed.name()));
    clean(leftovers, files, now);
    assertThat(BlobFiles.blobsIn(files.directoryOf(CHUNK)))
        .containsExactlyInAnyOrder(path(files, needed), path(files, fresh));

    // A request for the value keeps it for another hour, as an entry may be about to refer to it.
    Files.setLastModifiedTime(
        path(files, fresh),
        FileTime.from(now.minus(OrphanBlobCleaner.GRACE_PERIOD).minusSeconds(1)));
    assertThat(files.holds(CHUNK, fresh)).isTrue();
    clean(leftovers, files, now);
    assertThat(files.holds(CHUNK, fresh)).isTrue();

    // An erasure has to search the chunk until its last orphan is gone.
    assertThat(files.unchecked().chunks()).containsExactly(CHUNK);
    clean(leftovers, files, now.plus(OrphanBlobCleaner.GRACE_PERIOD.multipliedBy(2)));
    assertThat(files.unchecked().chunks()).isEmpty();
  }

  @Test
  void aBlobThatArrivesDuringAnErasureLeavesItsChunkUnchecked() throws IOException {
    BlobFiles files = start(1);
    BlobRef needed = receive(files, random(10)).value();
    BlobRef redirected = receive(files, random(11)).value();
    assertThat(pull(1, needed)).isEqualTo(Outcome.COMPLETE);
    files.deleteUnreferenced(
        CHUNK,
        directory -> {
          assertThat(pull(1, redirected)).isEqualTo(Outcome.COMPLETE);
          return Set.of(needed.name());
        });
    assertThat(files.unchecked().chunks()).containsExactly(CHUNK);

    files.deleteUnreferenced(CHUNK, directory -> Set.of(needed.name()));
    assertThat(BlobFiles.blobsIn(files.directoryOf(CHUNK))).containsExactly(path(files, needed));
    assertThat(files.unchecked().chunks()).isEmpty();
  }

  @Test
  void anOrphanFromBeforeARestartDoesNotWaitForItsTurn() throws IOException {
    BlobFiles files = start(1);
    BlobRef orphan = receive(files, random(10)).value();
    assertThat(pull(1, orphan)).isEqualTo(Outcome.COMPLETE);
    Path directory = files.directoryOf(CHUNK);
    for (int i = 0, earlier = 0; earlier < OrphanBlobCleaner.MAX_IDLE_DIRECTORIES_PER_RUN; i++) {
      Path idle = files.directoryOf(ChunkId.of(i, DomainName.of("idle")));
      if (idle.compareTo(directory) < 0) {
        Files.createDirectory(idle);
        earlier++;
      }
    }
    Instant now = Instant.now();
    makeOld(path(files, orphan), now);
    clean(new OrphanBlobCleaner(any -> Set.of()), new BlobFiles(directory.getParent()), now);
    assertThat(path(files, orphan)).doesNotExist();
  }

  /** Creates a value that no entry refers to, and that is older than an hour. */
  private static Path leftover(BlobFiles files, ChunkId chunk, Instant now) throws IOException {
    Path file = files.fileOf(chunk, "value-1-00000001");
    Files.createDirectories(file.getParent());
    Files.write(file, new byte[1]);
    makeOld(file, now);
    return file;
  }

  @Test
  void aBlobBeingCompletedIsNotAnOrphan() throws IOException {
    BlobFiles files = new BlobFiles(root);
    files.clearIncoming();
    BlobRef value = receive(files, random(BLOCK + 1)).value();
    files.openPart(CHUNK, value).close();
    Path part = BlobFiles.partOf(path(files, value));
    Instant now = Instant.now();
    makeOld(part, now);
    try (PartFile open = files.openPart(CHUNK, value)) {
      clean(new OrphanBlobCleaner(directory -> Set.of()), files, now);
      assertThat(part).exists();
      assertThat(open.missing()).isNotEmpty();
    }
  }

  @Test
  void aReplicaThatIsGoneIsForgotten() throws IOException {
    BlobFiles files = new BlobFiles(root);
    files.clearIncoming();
    Instant now = Instant.now();
    leftover(files, CHUNK, now);
    OrphanBlobCleaner leftovers = new OrphanBlobCleaner(directory -> Set.of());
    clean(leftovers, files, now);
    assertThat(leftovers.trackedDirectoryCount()).isEqualTo(1);
    Files.delete(files.directoryOf(CHUNK));
    clean(leftovers, files, now);
    assertThat(leftovers.trackedDirectoryCount()).isZero();
  }

  @Test
  void aCleanupResumesWhereTheLastOneStopped() throws IOException {
    BlobFiles files = new BlobFiles(root);
    files.clearIncoming();
    Instant now = Instant.now();
    Set<Path> left = new HashSet<>();
    for (int i = 0; i < 3 * OrphanBlobCleaner.MAX_REPLICAS_PER_RUN; i++) {
      left.add(leftover(files, ChunkId.of(i, DomainName.of("many")), now));
    }
    Set<Path> read = new HashSet<>();
    // Unreadable replicas do not prevent the cleaning of others.
    OrphanBlobCleaner leftovers =
        new OrphanBlobCleaner(
            directory -> {
              read.add(directory);
              throw new IOException("on purpose");
            });
    for (int i = 1; i <= 3; i++) {
      for (Path directory : leftovers.findDue(files, now)) {
        assertThatIOException().isThrownBy(() -> leftovers.clean(files, directory, now));
      }
      assertThat(read).hasSize(i * OrphanBlobCleaner.MAX_REPLICAS_PER_RUN);
    }
    assertThat(left).allMatch(Files::exists);
  }

  @Test
  void aChunkWithoutBlobsIsUncheckedOnlyWhileItIsOpen(@TempDir Path node) throws IOException {
    BlobFiles blobs = new BlobFiles(node);
    blobs.unchecked().setOpen(CHUNK, true, Runnable::run);
    blobs.deleteUnreferenced(CHUNK, any -> Set.of());
    assertThat(blobs.unchecked().chunks()).containsExactly(CHUNK);

    blobs.unchecked().setOpen(CHUNK, false, Runnable::run);
    assertThat(blobs.unchecked().chunks()).isEmpty();
  }

  /** The same threads spool uploads, which must not wait for these syncs. */
  @Test
  void theMarkersOfManyNewChunksTakeOneThread() throws IOException {
    BlobFiles blobs = new BlobFiles(root);
    Queue<Runnable> disk = new ArrayDeque<>();
    for (int i = 0; i < 3; i++) {
      blobs.unchecked().setOpen(ChunkId.of(i, DomainName.of("d")), true, disk::add);
    }
    for (int i = 0; i < 3; i++) {
      assertThat(disk).hasSize(1);
      disk.remove().run();
    }
    assertThat(blobs.unchecked().chunks()).hasSize(3);
  }
}
