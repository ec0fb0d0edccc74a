package dev.ringo.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.journal.JournalSettings.Fsync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class UnsyncedWritesTest {

  @TempDir private Path directory;

  private JournalFiles open(Fsync fsync) {
    return new JournalFiles(WrittenEvents.settings(directory, fsync));
  }

  @ParameterizedTest
  @EnumSource(Fsync.class)
  void onlyAJournalThatRunsWithoutFsyncIsMarked(Fsync fsync) {
    try (JournalFiles files = open(fsync)) {
      assertThat(Files.exists(files.root().resolve("unsynced"))).isEqualTo(fsync != Fsync.ALWAYS);
      assertThat(new UnsyncedWrites(directory).mayBeLost()).as("after a mere kill").isFalse();
    }
    assertThat(directory.resolve("unsynced")).doesNotExist();
  }

  @Test
  void aRebootIsRememberedUntilItIsRecorded() throws IOException {
    UnsyncedWrites writes = new UnsyncedWrites(directory);
    Files.writeString(directory.resolve("unsynced"), "another boot");
    assertThat(writes.mayBeLost()).isTrue();

    open(Fsync.INTERVAL).close();
    assertThat(writes.mayBeLost()).isTrue();

    writes.onLossRecorded();
    assertThat(writes.mayBeLost()).isFalse();
  }
}
