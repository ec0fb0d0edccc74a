package dev.ringo.node.cli.files;

import dev.ringo.embedded.NodeDirectory;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.EntryReader;
import dev.ringo.format.file.EventReader;
import dev.ringo.format.file.StoredBlob;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.FileSnapshots;
import dev.ringo.journal.HighWaterMarks;
import dev.ringo.journal.JournalLock;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.ExitCode;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.JsonOption;
import dev.ringo.node.cli.Progress;
import dev.ringo.storage.log.SealedIndexStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "verify",
    description =
        "Checks every entry in the files of a node, which may be running. Exits with 1 if"
            + " there is damage.",
    footer = "  ringo verify data/4ad594cc5efbab13f5ff471b5d16b9c6")
public final class VerifyCommand implements Callable<Integer> {

  @Parameters(paramLabel = "NODE_DIR", description = "The directory of a node.")
  private Path directory;

  @Mixin private JsonOption json;

  private final List<String> damage = new ArrayList<>();
  private long entries;
  private long bytes;

  @Override
  public Integer call() throws IOException {
    NodeDirectory.read(directory);
    List<Path> files = filesOfEvents();
    for (Path events : HighWaterMarks.findRolledBack(directory, files)) {
      damage.add(events.getFileName() + ": the data file is shorter or older than it was");
    }
    verify(files);
    damage.forEach(message -> json.report(message, Json.object("damage", message)));
    json.report(
        String.format(
            Locale.ROOT, "%,d files, %,d entries, %,d bytes", files.size(), entries, bytes),
        Json.object("files", files.size(), "entries", entries, "bytes", bytes));
    if (!damage.isEmpty()) {
      throw CommandFailure.failed("found damage in " + damage.size() + " locations");
    }
    return ExitCode.OK;
  }

  private List<Path> filesOfEvents() throws IOException {
    try (Stream<Path> found = Files.list(directory)) {
      return found.filter(VerifyCommand::isInUse).filter(EventReader::existsIn).sorted().toList();
    }
  }

  /** Whether the node uses a directory. Quarantined ones are known to be damaged. */
  private static boolean isInUse(Path directory) {
    return !directory.getFileName().toString().startsWith(FileJournal.QUARANTINE_PREFIX);
  }

  private void verify(List<Path> directories) throws IOException {
    List<Path> chunks = ChunkFile.in(directory);
    long total = 0;
    for (Path events : directories) {
      total += sizeOf(events);
    }
    Progress progress = new Progress(Progress.Unit.BYTES);
    progress.begin(0, total);
    for (Path events : directories) {
      try {
        long unfinished =
            chunks.contains(events) ? verifyChunk(events, progress) : verifyOther(events);
        if (unfinished > 0 && !JournalLock.isHeld(directory)) {
          damage.add(
              events.getFileName()
                  + ": the last "
                  + unfinished
                  + " bytes are not a complete event");
        }
        if (!FileSnapshots.check(events).damaged().isEmpty()) {
          damage.add(events.getFileName() + ": the newest snapshot is damaged");
        }
      } catch (NoSuchFileException e) {
        // A running node may have dropped the replica.
        if (EventReader.existsIn(events)) {
          throw e;
        }
      }
      bytes += sizeOf(events);
      progress.update(bytes);
    }
    progress.clear();
  }

  private static long sizeOf(Path events) {
    return events.resolve("data").toFile().length();
  }

  private long verifyChunk(Path events, Progress progress) throws IOException {
    ChunkFile chunk = ChunkFile.read(events, part -> progress.update(bytes + part));
    List<StoredBlob> values = new ArrayList<>();
    try (EntryReader reader = EntryReader.of(chunk, damage::add)) {
      SealedIndexStore.damage(chunk).ifPresent(damage::add);
      while (reader.next()) {
        entries++;
        reader.entry().external().ifPresent(values::add);
      }
    }
    for (StoredBlob value : values) {
      value.damage().ifPresent(message -> damage.add(events.getFileName() + ": " + message));
      bytes += value.length();
    }
    return chunk.trailingBytes();
  }

  private long verifyOther(Path events) throws IOException {
    try (EventReader file = EventReader.open(events)) {
      while (file.nextEvent()) {
        file.damage().ifPresent(message -> damage.add(events.getFileName() + ": " + message));
      }
      return file.trailingBytes();
    }
  }
}
