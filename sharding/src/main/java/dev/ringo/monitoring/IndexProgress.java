package dev.ringo.monitoring;

import dev.ringo.replica.index.SealedKeyIndex;

/**
 * The state of the key index of one node, or the sum over several nodes.
 *
 * @param indexed closed replicas that the index covers
 * @param pending closed replicas that wait to be indexed
 * @param entries entries in the index
 * @param bytes size of the index
 */
public record IndexProgress(long indexed, long pending, long entries, long bytes) {

  public static final IndexProgress NONE = new IndexProgress(0, 0, 0, 0);

  static IndexProgress of(SealedKeyIndex.Stats stats) {
    return new IndexProgress(stats.indexed(), stats.pending(), stats.entries(), stats.bytes());
  }

  IndexProgress plus(IndexProgress other) {
    return new IndexProgress(
        indexed + other.indexed,
        pending + other.pending,
        entries + other.entries,
        bytes + other.bytes);
  }
}
