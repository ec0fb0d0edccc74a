package dev.ringo.node.backup;

import dev.ringo.format.Digests;
import dev.ringo.format.EntryId;
import dev.ringo.node.backup.Backup.Piece;
import dev.ringo.node.bulk.Entry;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.objects.MissingEntries;
import dev.ringo.objects.ObjectEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the entries which the newest backup of a bucket lacks were compacted away: it must
 * have the entry that replaced or removed each one. Reads that backup once for each batch of them.
 * Not thread-safe.
 */
final class SupersededEntries {
  private static final int BATCH_SIZE = 250_000;

  private final Archive archive;
  private final List<Piece> newest;

  private MissingEntries missing = new MissingEntries();
  private boolean areAllDead = true;

  SupersededEntries(Archive archive, List<Piece> newest) {
    this.archive = archive;
    this.newest = newest;
  }

  /** Adds a missing entry, with the last one before it that the newest backup is known to have. */
  void add(Entry entry, Optional<EntryId> predecessor) {
    missing.add(hashOf(entry), describe(entry), predecessor);
    if (missing.unresolved() >= BATCH_SIZE) {
      verify();
    }
  }

  /** Returns whether all entries so far are superseded; false if the backup is unreadable. */
  boolean verify() {
    try {
      for (int i = 0; areAllDead && i < newest.size() && missing.unresolved() > 0; i++) {
        BackupEntries.forEach(
            archive, List.of(newest.get(i)), it -> missing.apply(hashOf(it), describe(it)));
      }
      areAllDead &= missing.unresolved() == 0;
    } catch (IOException | CommandFailure e) {
      areAllDead = false;
    }
    missing = new MissingEntries();
    return areAllDead;
  }

  private static ObjectEntry describe(Entry entry) {
    return new ObjectEntry(entry.id(), 0, entry.length(), entry.metadata());
  }

  private static long hashOf(Entry entry) {
    return ByteBuffer.wrap(Digests.sha256().digest(entry.key())).getLong();
  }
}
