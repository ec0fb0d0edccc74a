package dev.ringo.replica.index;

import akka.actor.typed.ActorSystem;
import dev.ringo.format.file.CheckedFile;
import dev.ringo.journal.FileJournal;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.Epoch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HexFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log indexes of a closed replica's {@linkplain dev.ringo.objects.DeadEntries#isObsolete
 * obsolete} entries. Losing them only slows down listings. Blocks.
 */
public record ObsoleteFile(ActorSystem<?> system, PublishedReplica replica) {
  private static final Logger LOG = LoggerFactory.getLogger(ObsoleteFile.class);

  /** Takes effect when the data file is replaced, since only that has the replica reindexed. */
  public void write(BitSet indexes) {
    String bits = HexFormat.of().formatHex(indexes.toByteArray());
    try {
      CheckedFile.replace(path(), logId() + "\n" + replica.dataFileId() + "\n" + bits);
    } catch (IOException e) {
      // The disk may be full, which must not stop a compaction.
      LOG.warn("Cannot write {}: {}", path(), e.toString());
    }
  }

  /** Returns no indexes if the file is missing, damaged, not yet in effect or of another log. */
  public BitSet read() {
    try {
      String[] lines = (replica.dataFileId() == 0 ? "" : CheckedFile.read(path())).split("\n", -1);
      return lines.length == 3
              && lines[0].equals(logId())
              && Long.parseLong(lines[1]) != replica.dataFileId()
          ? BitSet.valueOf(HexFormat.of().parseHex(lines[2]))
          : new BitSet();
    } catch (IOException e) {
      return new BitSet();
    }
  }

  /** Logs of a chunk with the same seal are equal. */
  private String logId() {
    Epoch epoch = replica.log().epochAt(replica.seal());
    return directoryName() + " " + replica.seal() + " " + epoch.number() + " " + epoch.claimant();
  }

  private String directoryName() {
    return replica.info().id().directoryName();
  }

  private Path path() {
    return FileJournal.directory(system).resolve(directoryName()).resolve(FileJournal.OBSOLETE);
  }
}
