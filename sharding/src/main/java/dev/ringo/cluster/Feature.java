package dev.ringo.cluster;

/**
 * A set of messages that nodes of earlier releases do not understand. During a rolling upgrade,
 * they are sent only to nodes that {@link ClusterView#supports support} the feature. A node
 * advertises its feature level as a cluster role, and supports all features up to that level.
 */
public enum Feature {
  /** Lookups in a node's index over its closed replicas. */
  KEY_INDEX(1),

  /** The creation of a domain's next chunk with a permit from the owner of the full one. */
  PREPARED_CREATION(1),
  /** Transfers of closed chunks to new replicas as files. */
  CHUNK_TRANSFER(1),

  /** Batched requests for the time spans and the ends of a node's replicas. */
  REPLICA_BOUNDS(1),

  /** Comparison of two nodes' replicas by fingerprints. */
  INVENTORY_DIFF(1),

  /** The announcement of a key that is about to be erased. */
  ERASURE_HINTS(1),

  /** Puts with a condition on the key's values. */
  CONDITIONAL_PUTS(2),

  /** Erasures of one version of a key. */
  VERSION_ERASURES(2),

  /** Creation with a retention policy, and the protection of locks and holds after a split. */
  POLICY_CONFLICTS(2),

  /** Blocks of a large value that are sent to its replicas during the upload. */
  BLOB_PUSH(2),

  /** Gossip about the known and the forgotten nodes. */
  KNOWN_NODES(2),

  /** Reads of chunks whose tail is unresolved, and puts with unused idempotency keys. */
  UNRESOLVED_TAILS(2),

  /** Reads that return the arrival times of restored entries. */
  ARRIVAL_TIMES(2),

  /** Reads that return the metadata of values. */
  VALUE_METADATA(2),

  /** The announcement of states that earlier releases must not run in. */
  ROLLBACK_BLOCKS(2),

  /** Proposals to compact the replicas of a bucket. */
  COMPACTION(2),

  /** Queries whether a node knows any bucket. */
  BUCKETS(2),

  /** Changes of the replica count of a domain or table. */
  REPLICA_COUNTS(2),

  /** Placement by zones, capacities and free space. */
  PLACEMENT(2),
  ;

  /** The feature level of this release. */
  static final int CURRENT_LEVEL = 2;

  private final int level;

  Feature(int level) {
    this.level = level;
  }

  int level() {
    return level;
  }
}
