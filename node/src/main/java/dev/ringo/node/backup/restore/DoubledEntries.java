package dev.ringo.node.backup.restore;

import dev.ringo.node.backup.archive.Archive;
import dev.ringo.node.backup.archive.Backup.Part;
import dev.ringo.node.backup.archive.BackupEntries;
import dev.ringo.node.backup.archive.FileHashMap;
import dev.ringo.node.backup.archive.Heads;
import dev.ringo.node.backup.archive.KeyFacts;
import dev.ringo.node.entries.Entry;
import dev.ringo.node.entries.EntrySource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Finds the entries that a domain has more often than its backup. A cluster recognizes a repeated
 * entry only within a chunk, so a write that a stalled node delivers after its restore has lost the
 * lease, or a restore without a lease, can append one again.
 */
final class DoubledEntries {
  private enum Count {
    IN_BACKUP,
    IN_DOMAIN
  }

  private DoubledEntries() {}

  /** Returns the number of surplus entries. Reads those of the domain, and closes them. */
  static long count(Archive archive, Part part, EntrySource domain) throws IOException {
    try (domain;
        BackupEntries backup = new BackupEntries(archive, part.pieces(), 0);
        FileHashMap map = new FileHashMap(Path.of(System.getProperty("java.io.tmpdir")))) {
      KeyFacts counts = new KeyFacts(map, "");
      for (Optional<Entry> next = backup.next(); next.isPresent(); next = backup.next()) {
        counts.increment(Count.IN_BACKUP, next.get().key(), originOf(next.get()));
      }
      long surplus = 0;
      for (Optional<Entry> next = domain.next(); next.isPresent(); next = domain.next()) {
        byte[] key = next.get().key();
        long origin = originOf(next.get());
        long saved = counts.get(Count.IN_BACKUP, key, origin);
        surplus += saved > 0 && counts.get(Count.IN_DOMAIN, key, origin) >= saved ? 1 : 0;
        counts.increment(Count.IN_DOMAIN, key, origin);
      }
      return surplus;
    }
  }

  private static long originOf(Entry entry) {
    return Heads.describe(entry).origin().value();
  }
}
