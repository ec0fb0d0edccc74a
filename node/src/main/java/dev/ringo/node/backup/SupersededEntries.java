package dev.ringo.node.backup;

import dev.ringo.format.Digests;
import dev.ringo.node.backup.Backup.Piece;
import dev.ringo.node.bulk.Entry;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.DeadEntries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.agrona.collections.Long2LongHashMap;

/**
 * Checks that the entries which the newest backup of a bucket lacks were compacted away: it must
 * have an entry of each one's key that is no older, and replaces or removes others. Reads that
 * backup once for each million keys. Not thread-safe.
 */
final class SupersededEntries {
  private static final int MAX_KEYS = 1_000_000;

  private final Archive archive;
  private final List<Piece> newest;

  /** The epoch second of the newest missing entry, by the hash of its key. */
  private final Long2LongHashMap missing = new Long2LongHashMap(-1);

  SupersededEntries(Archive archive, List<Piece> newest) {
    this.archive = archive;
    this.newest = newest;
  }

  void add(Entry entry) {
    long key = hashOf(entry);
    missing.put(key, Math.max(missing.get(key), entry.id().seconds()));
  }

  boolean isFull() {
    return missing.size() >= MAX_KEYS;
  }

  /** Returns whether all entries so far are superseded; false if the backup is unreadable. */
  boolean verify() {
    try {
      for (int i = newest.size() - 1; i >= 0 && !missing.isEmpty(); i--) {
        BackupEntries.forEach(archive, List.of(newest.get(i)), this::onLaterEntry);
      }
      return missing.isEmpty();
    } catch (IOException | CommandFailure e) {
      return false;
    }
  }

  private void onLaterEntry(Entry entry) {
    long key = hashOf(entry);
    if (missing.containsKey(key)
        && missing.get(key) <= entry.id().seconds()
        && DeadEntries.maySupersede(Attributes.of(entry.metadata()))) {
      missing.remove(key);
    }
  }

  private static long hashOf(Entry entry) {
    return ByteBuffer.wrap(Digests.sha256().digest(entry.key())).getLong();
  }
}
