package dev.ringo.client;

import java.util.function.Predicate;

/** A change of a table, for a watch. */
public sealed interface TableChange<K, V> {

  /** Returns the position after the change, where another watch can resume. */
  TableCursor next();

  /** A key was set. Bytes must not be modified. */
  record Put<K, V>(K key, long version, V value, TableCursor next) implements TableChange<K, V> {}

  /** A key was deleted, which may never have been reported before. */
  record Deleted<K, V>(K key, long version, TableCursor next) implements TableChange<K, V> {}

  /**
   * Deletions may have been missed in a partition, whose present keys are all reported again. A
   * reader that keeps keys has to drop those of the partition now.
   *
   * @param partition the CRC-32 of the keys, modulo the number of partitions
   * @param covers whether a key belongs to the partition
   */
  record Reset<K, V>(int partition, Predicate<K> covers, TableCursor next)
      implements TableChange<K, V> {}

  /** All entries that were acknowledged before the watch began have been reported. Emitted once. */
  record CaughtUp<K, V>(TableCursor next) implements TableChange<K, V> {}
}
