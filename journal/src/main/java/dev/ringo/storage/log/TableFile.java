package dev.ringo.storage.log;

import dev.ringo.format.file.EventCodec;
import dev.ringo.format.file.EventReader;
import dev.ringo.journal.OfflineJournal;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ReplicaLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The replica of a table's partition, read into memory without its node.
 *
 * @param log does not {@linkplain ReplicaLog#exists exist} if the replica was dropped
 */
public record TableFile(ReplicaLog log, TableLog entries) {

  /** Reads the newest snapshot in a directory, and the events after it. Fails if any is damaged. */
  public static TableFile read(Path directory) throws IOException {
    Optional<OfflineJournal.Snapshot> snapshot =
        OfflineJournal.readSnapshot(directory, new ReplicaEventSerializer());
    TableFile file = snapshot.map(it -> of((TableSnapshot) it.state())).orElseGet(TableFile::empty);
    long applied = snapshot.map(OfflineJournal.Snapshot::sequenceNumber).orElse(0L);
    long deleted;
    try (EventReader events = EventReader.open(directory)) {
      while (events.nextEvent()) {
        // Deletions follow the events that they delete.
      }
      deleted = events.deletedTo();
    }
    file = deleted > applied ? empty() : file;
    applied = Math.max(applied, deleted);
    try (EventReader events = EventReader.open(directory)) {
      while (events.nextEvent()) {
        if (events.sequenceNumber() <= applied) {
          continue;
        }
        if (events.sequenceNumber() != ++applied || events.state() != EventReader.State.INTACT) {
          throw new IOException("event " + applied + " is damaged");
        }
        file =
            file.plus(EventCodec.read(events.manifest(), events.rest(), events.entries().bytes()));
      }
    }
    return file;
  }

  private static TableFile empty() {
    return new TableFile(new ReplicaLog(), new TableLog(1));
  }

  private static TableFile of(TableSnapshot snapshot) {
    ReplicaLog log = new ReplicaLog();
    log.apply(snapshot.log());
    return new TableFile(log, snapshot.entries().log());
  }

  private TableFile plus(ReplicaLog.Event event) throws IOException {
    TableLog next = entries;
    if (event instanceof ReplicaLog.Appended appended) {
      if (!log.exists() || appended.keep() > entries.last()) {
        throw new IOException("the snapshot before an event is lost");
      }
      next = next.upTo(appended.keep());
      for (Batch batch : appended.batches()) {
        next = next.plus(batch, log.everCommitted());
      }
    }
    log.apply(event);
    return new TableFile(log, next);
  }
}
