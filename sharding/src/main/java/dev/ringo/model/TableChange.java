package dev.ringo.model;

import java.util.function.Predicate;

/** An event emitted by a table watch. */
public sealed interface TableChange<K, V> {

  /** Returns the position after the change, where another watch can resume. */
  TableCursor next();

  /** A key was set. Bytes must not be modified. */
  record Put<K, V>(K key, long version, V value, TableCursor next) implements TableChange<K, V> {}

  /** A key was deleted. The watch may not have reported the key before. */
  record Deleted<K, V>(K key, long version, TableCursor next) implements TableChange<K, V> {}

  /**
   * Deletions may have been missed in a partition, so all of its current keys are reported again. A
   * consumer that caches keys must now discard those of this partition.
   *
   * @param partition the CRC-32 of the keys, modulo the number of partitions
   * @param covers whether a key belongs to the partition
   */
  record Reset<K, V>(int partition, Predicate<K> covers, TableCursor next)
      implements TableChange<K, V> {}

  /** All entries that were acknowledged before the watch began have been reported. Emitted once. */
  record CaughtUp<K, V>(TableCursor next) implements TableChange<K, V> {}
}
