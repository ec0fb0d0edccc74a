package dev.ringo.httpclient;

import java.util.function.Predicate;

/** A change to a table. {@code next} is the cursor from which a later watch can resume. */
public sealed interface TableChange<K, V> {

  String next();

  record Put<K, V>(K key, V value, long version, String next) implements TableChange<K, V> {}

  record Deleted<K, V>(K key, long version, String next) implements TableChange<K, V> {}

  /** Everything that existed when the watch started has been delivered. */
  record CaughtUp<K, V>(String next) implements TableChange<K, V> {}

  /**
   * The watch fell too far behind: discard the keys that this covers. Those that still exist
   * follow.
   */
  record Reset<K, V>(Predicate<K> covers, String next) implements TableChange<K, V> {}
}
