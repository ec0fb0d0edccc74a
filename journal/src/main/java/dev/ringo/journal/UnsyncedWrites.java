package dev.ringo.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.format.file.Disk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * Tells whether a journal without {@code fsync = always} may have lost acknowledged writes. Until a
 * clean stop, the file {@code unsynced} has the kernel's boot id. A start in another boot renames
 * it to {@code lost-writes}.
 */
public final class UnsyncedWrites {

  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  private final Path unsynced;
  private final Path lost;

  public UnsyncedWrites(Path directory) {
    unsynced = directory.resolve("unsynced");
    lost = directory.resolve("lost-writes");
  }

  /**
   * Gives the same answer before and after the journal is opened, until {@link #onLossRecorded}.
   */
  public boolean mayBeLost() {
    return isOfOtherBoot() || Files.exists(lost);
  }

  public void onLossRecorded() throws IOException {
    Files.deleteIfExists(lost);
  }

  void onOpen(boolean syncsEachWrite) throws IOException {
    if (isOfOtherBoot()) {
      Files.move(unsynced, lost, StandardCopyOption.ATOMIC_MOVE);
    }
    if (!syncsEachWrite && !Files.exists(unsynced)) {
      Disk.replace(unsynced, bootId().getBytes(UTF_8));
    }
  }

  void onCleanStop() throws IOException {
    if (Files.deleteIfExists(unsynced)) {
      Disk.forceDirectory(unsynced.getParent());
    }
  }

  private boolean isOfOtherBoot() {
    return Files.exists(unsynced) && !read(unsynced).equals(Optional.of(bootId()));
  }

  /** Where the kernel has no boot id, each process counts as a boot. */
  private static String bootId() {
    return read(BOOT_ID)
        .orElseGet(
            () ->
                ProcessHandle.current().pid()
                    + " "
                    + ManagementFactory.getRuntimeMXBean().getStartTime());
  }

  private static Optional<String> read(Path file) {
    try {
      return Optional.of(Files.readString(file));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
