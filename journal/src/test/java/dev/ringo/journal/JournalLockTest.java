package dev.ringo.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.file.InfoFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JournalLockTest {

  @TempDir private Path directory;

  /** Another process: says with its exit code whether a directory is free. */
  public static void main(String[] arguments) throws IOException {
    System.exit(JournalLock.isHeld(Path.of(arguments[0])) ? 1 : 0);
  }

  private boolean isFreeForAnotherProcess() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes = System.getProperty("java.class.path");
    return new ProcessBuilder(
                java, "-cp", classes, JournalLockTest.class.getName(), directory.toString())
            .inheritIO()
            .start()
            .waitFor()
        == 0;
  }

  /** An operating system releases a process's lock with any file of it that is closed. */
  @Test
  void anActorSystemThatIsRefusedLeavesTheDirectoryToTheOneThatHasIt() throws Exception {
    try (JournalLock lock = JournalLock.tryAcquire(directory).orElseThrow()) {
      assertThat(JournalLock.tryAcquire(directory)).isEmpty();
      assertThat(JournalLock.isHeld(directory)).isTrue();
      assertThat(isFreeForAnotherProcess()).isFalse();
      assertThat(lock.channel().isOpen()).isTrue();
    }
    assertThat(isFreeForAnotherProcess()).isTrue();
    JournalLock.tryAcquire(directory).orElseThrow().close();
  }

  @Test
  void aJournalThatFailsToOpenReleasesItsLock() throws IOException {
    InfoFile.write(directory, Map.of("fsync", List.of("not a string")));
    assertThatThrownBy(
            () -> new JournalFiles(WrittenEvents.settings(directory, JournalSettings.Fsync.ALWAYS)))
        .hasMessageContaining("fsync");
    assertThat(JournalLock.isHeld(directory)).isFalse();
  }
}
