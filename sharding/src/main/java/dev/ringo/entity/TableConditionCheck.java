package dev.ringo.entity;

import dev.ringo.storage.log.TableKey;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Checks a write's condition against the newest entry of its key, which may not be committed yet.
 * Pure and not thread-safe.
 */
final class TableConditionCheck {
  /** The newest entry of a key: its index, and whether it deletes the key. */
  record Newest(long index, boolean isDelete) {
    static final Newest NONE = new Newest(0, true);

    long version() {
      return isDelete ? 0 : index;
    }
  }

  /**
   * The newest entry of each key that this ownership appended, unless every replica that may be
   * asked has it. The oldest entry comes first.
   */
  private final Map<TableKey, Newest> own = new LinkedHashMap<>();

  /**
   * Returns the entry that violates a condition; empty if the condition holds.
   *
   * @param condition see {@link TableWrite}
   * @param committed finds the newest committed entry of a key
   */
  Optional<Newest> conflict(TableKey key, long condition, Function<TableKey, Newest> committed) {
    if (condition == TableWrite.ALWAYS) {
      return Optional.empty();
    }
    Newest newest = own.containsKey(key) ? own.get(key) : committed.apply(key);
    return newest.version() == condition ? Optional.empty() : Optional.of(newest);
  }

  void appended(TableKey key, Newest entry) {
    own.remove(key);
    own.put(key, entry);
  }

  /** Forgets the entries up to an index that every replica that may be asked has committed. */
  void forgetUpTo(long index) {
    Iterator<Newest> oldest = own.values().iterator();
    while (oldest.hasNext() && oldest.next().index() <= index) {
      oldest.remove();
    }
  }
}
