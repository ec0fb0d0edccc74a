package dev.ringo.maintenance.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.ValueDigest;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.blob.OrphanBlobCleaner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An erasure has found the hard link of a copy without an entry, whose source stays in use. */
final class LeftoversTest {

  private static final DomainName DOMAIN = new DomainName("photos");
  private static final ChunkId CHUNK = ChunkId.of(0, DOMAIN);

  private final Leftovers leftovers;
  private final BlobFiles files;
  private BlobRef source;
  private BlobRef copy;

  LeftoversTest(@TempDir Path node) {
    files = new BlobFiles(node);
    leftovers = new Leftovers(files);
  }

  @BeforeEach
  void findTheLink() throws IOException {
    byte[] bytes = {1, 2, 3};
    ValueDigest digest = new ValueDigest();
    digest.add(ByteBuffer.wrap(bytes));
    source = digest.describe(new EntryId(7));
    copy = source.copyAs(new EntryId(8));
    Files.createDirectories(files.directoryOf(CHUNK));
    Files.write(fileOf(source), bytes);
    assertThat(files.tryLinkCopy(CHUNK, copy, fileOf(source))).isTrue();
    leftovers.addBlobs(DOMAIN, CHUNK);
    assertThat(leftovers.remaining()).hasSize(2);
  }

  @Test
  void theLinkIsDeletedAfterItsGracePeriod() throws IOException {
    OrphanBlobCleaner cleaner = cleanerFor(source);
    cleanAfterMinutes(cleaner, 50);
    assertThat(fileOf(copy)).exists();

    cleanAfterMinutes(cleaner, 70);

    assertThat(fileOf(copy)).doesNotExist();
    assertThat(fileOf(source)).exists();
  }

  @Test
  void theLinkStaysIfItsEntryIsAboutToBeAccepted() throws IOException {
    assertThat(files.holds(CHUNK, copy)).isTrue();
    cleanAfterMinutes(cleanerFor(source), 70);
    assertThat(fileOf(copy)).exists();
  }

  @Test
  void theLinkStaysIfItsEntryHasArrived() throws IOException {
    cleanAfterMinutes(cleanerFor(source, copy), 70);
    assertThat(fileOf(copy)).exists();
  }

  private Path fileOf(BlobRef blob) {
    return files.fileOf(CHUNK, blob.name());
  }

  private static OrphanBlobCleaner cleanerFor(BlobRef... referenced) {
    return new OrphanBlobCleaner(
        any -> Set.copyOf(Arrays.stream(referenced).map(BlobRef::name).toList()));
  }

  /** Runs a cleanup, just before which the source is copied again. */
  private void cleanAfterMinutes(OrphanBlobCleaner cleaner, int minutes) throws IOException {
    Instant then = Instant.now().plusSeconds(60L * minutes);
    Files.setLastModifiedTime(fileOf(source), FileTime.from(then));
    for (Path directory : cleaner.findDue(files, then)) {
      cleaner.clean(files, directory, then);
    }
  }
}
