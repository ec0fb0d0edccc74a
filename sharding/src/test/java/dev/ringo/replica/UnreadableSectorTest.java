package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.ByteArrays;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.journal.EntryFile;
import dev.ringo.journal.LostEventsException;
import dev.ringo.journal.OpenFiles;
import dev.ringo.storage.log.EntryStore;
import dev.ringo.storage.log.FileEntries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnreadableSectorTest {
  @Test
  void theEntriesBeforeItAreRead(@TempDir Path root) throws Exception {
    byte[] entry = Frame.encode(new EntryId(1), 0, new byte[1], new byte[100]);
    Path data = Files.write(root.resolve("data"), ByteArrays.concat(List.of(entry, entry)));
    FaultyDisk disk = new FaultyDisk();
    disk.refuseToRead(entry.length);
    try (EntryFile file = new EntryFile(data, new OpenFiles(1))) {
      Field channel = EntryFile.class.getDeclaredField("channel");
      channel.setAccessible(true);
      channel.set(file, disk.open(data));
      EntryStore.Reader reader = new FileEntries(file).reader(4096);

      assertThat(reader.at(0).next()).isTrue();
      assertThatThrownBy(() -> reader.at(entry.length)).isInstanceOf(DamagedEntryException.class);
    }
  }

  @Test
  void itIsDamageUnlikeOtherFailuresOfARecovery() {
    assertThat(
            LostEventsException.isDamage(
                new UncheckedIOException(new IOException("Input/output error"))))
        .isTrue();
    assertThat(LostEventsException.isDamage(new IOException("Too many open files"))).isFalse();
  }
}
