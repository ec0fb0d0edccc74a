package dev.ringo.entity;

import com.typesafe.config.Config;
import dev.ringo.cluster.Membership;
import dev.ringo.journal.ConfigSection;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.DeduplicationWindow;
import dev.ringo.replication.IdempotencyKeyIndex;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.Replicator;
import java.time.Duration;

/**
 * The settings of domains and their replication, from the sections {@code ringo.domain} and {@code
 * ringo.replication}, whose comments in {@code reference.conf} say what each does.
 */
public record OwnerSettings(
    int replicas,
    long chunkBytes,
    long maxOverflowBytes,
    Duration rolloverTimeout,
    Duration idleAfter,
    DeduplicationWindow.Limits deduplication,
    int tableWindowEntries,
    Replicator.Limits replicator,
    Duration resendAfter,
    Duration takeoverTimeout,
    Duration stalledAfter,
    Duration replyTimeout,
    Reconciliation reconciliation,
    int maxConcurrentMoves,
    int maxConcurrentReconciliations) {

  /** The most put batches, and separately gets, that are queued at an owner. */
  static final int MAX_PENDING = 10_000;

  /** The uncommitted bytes of a chunk above which puts are refused as busy. */
  static final long MAX_UNCOMMITTED_BYTES = 5 << 20;

  /** Shards that move at once after the ring changes, unless their node is leaving. */
  static final int MAX_CONCURRENT_REBALANCES = 1;

  /** The target size of a replication message. An entry is never split. */
  private static final int BATCH_BYTES = 640 << 10;

  /** Committed bytes kept for a slow replica. Beyond them, it catches up from another one. */
  private static final int QUEUE_BYTES = 640 << 10;

  /**
   * Timeouts for replica reconciliation.
   *
   * @param onDisk whether replicas outlive their processes
   */
  record Reconciliation(Duration replaceAfter, Duration stragglerAfter, boolean onDisk) {

    /**
     * Whether a replica's node may rejoin, in which case it keeps its replicas although it is not
     * on the ring yet.
     */
    boolean mayComeBack(ReplicaId replica, Membership membership, Duration absence) {
      Long store = membership.stores().get(replica.node());
      return store == null
          ? absence.compareTo(replaceAfter) < 0
          : store == replica.store() && membership.joining().contains(replica.node());
    }
  }

  /** Reads and validates {@code domain.replicas} in the section {@code ringo}. */
  public static int defaultReplicas(Config ringo) {
    int replicas = ringo.getInt("domain.replicas");
    int max = ChunkInfo.MAX_REPLICAS;
    new ConfigSection(ringo, "ringo")
        .require(replicas >= 1 && replicas <= max, "domain.replicas", "1 to " + max);
    return replicas;
  }

  /** Reads an actor system's configuration. */
  public static OwnerSettings from(Config config) {
    Config ringo = config.getConfig("ringo");
    long frame = config.getBytes("akka.remote.artery.advanced.maximum-frame-size");
    ConfigSection section = new ConfigSection(ringo, "ringo");
    Config domain = ringo.getConfig("domain");
    Config replication = ringo.getConfig("replication");
    return new OwnerSettings(
        defaultReplicas(ringo),
        domain.getBytes("chunk-size"),
        domain.getBytes("max-chunk-overflow"),
        domain.getDuration("rollover-timeout"),
        domain.getDuration("passivate-after"),
        new DeduplicationWindow.Limits(
            domain.getInt("deduplication-window"),
            (int) Math.min(domain.getInt("idempotency-keys"), keysInHeap()),
            domain.getDuration("idempotency-period").toSeconds()),
        section.atLeastOne("table.deduplication-window"),
        new Replicator.Limits((int) Math.min(BATCH_BYTES, frame / 2), QUEUE_BYTES),
        replication.getDuration("resend-after"),
        replication.getDuration("takeover-timeout"),
        replication.getDuration("stall-timeout"),
        replication.getDuration("owner-wait-timeout"),
        new Reconciliation(
            replication.getDuration("replace-after"),
            replication.getDuration("max-replica-lag"),
            ringo.getBoolean("store.on-disk")),
        section.atLeastOne("replication.max-concurrent-moves"),
        section.atLeastOne("replication.max-concurrent-reconciliations"));
  }

  /** Returns the number of idempotency keys that fit into a fifth of the heap. */
  private static long keysInHeap() {
    return Runtime.getRuntime().maxMemory() / 5 / IdempotencyKeyIndex.BYTES;
  }

  /**
   * Returns the limits of the deduplication window. All partitions of a table are open, so each has
   * a smaller window.
   */
  DeduplicationWindow.Limits deduplicationOf(ChunkInfo info) {
    return info.isTable()
        ? new DeduplicationWindow.Limits(
            tableWindowEntries, deduplication.keys(), deduplication.keySeconds())
        : deduplication;
  }
}
