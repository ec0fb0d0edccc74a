package dev.ringo.node.backup.run;

import dev.ringo.format.EntryId;
import dev.ringo.format.backup.ErasureLedger;
import dev.ringo.node.backup.archive.Archive;
import dev.ringo.node.backup.archive.Backup.Part;
import dev.ringo.node.backup.archive.Heads;
import dev.ringo.node.backup.archive.SupersededEntries;
import dev.ringo.node.entries.Entry;
import java.io.IOException;
import java.util.Optional;

/**
 * Compares the backup of a domain with that of the domain into which it was restored, which may
 * have lost entries since. Their chunks differ, but a restore keeps the order of the entries.
 *
 * @param source reads the original's objects
 */
record RestoredEntries(Archive source, Part original, ErasureLedger erased) {

  /**
   * Whether each entry is in the successor's backup, or was erased, superseded or has expired.
   *
   * @param hasExpired whether the successor's first chunks have expired
   */
  boolean areIn(Archive archive, Part successor, boolean hasExpired) throws IOException {
    SupersededEntries superseded =
        new SupersededEntries(() -> new Heads(archive, successor.pieces()));
    try (Heads before = new Heads(source, original.pieces());
        Heads after = new Heads(archive, successor.pieces())) {
      Optional<EntryId> lastKept = Optional.empty();
      Optional<Entry> copy = after.next();
      for (Optional<Entry> next = before.next(); next.isPresent(); next = before.next()) {
        Entry entry = next.get();
        if (copy.isPresent() && copy.get().mayBeSameAs(entry)) {
          lastKept = copy.map(Entry::id);
          copy = after.next();
        } else if (!(hasExpired && lastKept.isEmpty()) && !isErased(entry, successor)) {
          if (!original.isBucket()) {
            return false;
          }
          superseded.add(entry, lastKept);
        }
      }
    }
    return superseded.verify();
  }

  private boolean isErased(Entry entry, Part successor) {
    return erased.isErasedIn(original.creation(), entry.key(), entry.id())
        || erased.mayBeErasedIn(successor.creation(), entry.key(), entry.id());
  }
}
