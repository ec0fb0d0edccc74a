package dev.ringo.entity;

import com.typesafe.config.Config;
import dev.ringo.journal.ConfigSection;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.CopyFeed;
import dev.ringo.replication.KnownEntries;
import dev.ringo.replication.KnownKeys;
import java.time.Duration;

/**
 * The settings of domains and their replication, from the sections {@code ringo.domain} and {@code
 * ringo.replication}, whose comments in {@code reference.conf} say what each does.
 */
public record OwnerSettings(
    int replicas,
    long chunkBytes,
    long maxUncommittedBytes,
    long maxUncommittedBytesOfNode,
    int maxPending,
    Duration idleAfter,
    KnownEntries.Limits known,
    int knownOfTables,
    CopyFeed.Limits feed,
    Duration resendAfter,
    Duration takeoverTimeout,
    Duration stalledAfter,
    Duration answerWithin,
    Keeping keeping,
    long catchUpBytesPerSecond,
    int movesAtOnce,
    int lookAfterPerSecond,
    int rebalanceAtOnce) {

  /**
   * The time limits of an owner for its copies.
   *
   * @param onDisk whether copies outlive their processes
   */
  record Keeping(
      Duration replaceAfter,
      Duration forcedRecoveryAfter,
      Duration stragglerAfter,
      boolean onDisk) {}

  /** Reads and validates {@code domain.replicas} in the section {@code ringo}. */
  public static int defaultReplicas(Config ringo) {
    int replicas = ringo.getInt("domain.replicas");
    int max = ChunkInfo.MAX_REPLICAS;
    new ConfigSection(ringo, "ringo")
        .require(replicas >= 1 && replicas <= max, "domain.replicas", "1 to " + max);
    return replicas;
  }

  /** Reads the settings from the section {@code ringo}. */
  public static OwnerSettings from(Config ringo) {
    ConfigSection section = new ConfigSection(ringo, "ringo");
    Config domain = ringo.getConfig("domain");
    Config replication = ringo.getConfig("replication");
    return new OwnerSettings(
        defaultReplicas(ringo),
        domain.getBytes("chunk-size"),
        domain.getBytes("max-uncommitted-bytes"),
        domain.getBytes("max-uncommitted-bytes-per-node"),
        domain.getInt("max-pending"),
        domain.getDuration("passivate-after"),
        new KnownEntries.Limits(
            domain.getInt("deduplication-window"),
            (int) Math.min(domain.getInt("idempotency-keys"), keysInHeap()),
            domain.getDuration("idempotency-period").toSeconds()),
        section.atLeastOne("table.deduplication-window"),
        new CopyFeed.Limits(
            replication.getBytes("batch-bytes").intValue(),
            replication.getBytes("queue-bytes").intValue()),
        replication.getDuration("resend-after"),
        replication.getDuration("takeover-timeout"),
        replication.getDuration("stall-timeout"),
        replication.getDuration("owner-wait-timeout"),
        new Keeping(
            replication.getDuration("replace-after"),
            replication.getDuration("forced-recovery-after"),
            replication.getDuration("max-replica-lag"),
            ringo.getBoolean("store.on-disk")),
        replication.getBytes("catch-up-bytes-per-second"),
        section.atLeastOne("replication.max-concurrent-moves"),
        section.atLeastOne("replication.reconciliations-per-second"),
        section.atLeastOne("domain.rebalance-parallelism"));
  }

  /** Returns the number of idempotency keys for which a fifth of the heap has room. */
  private static long keysInHeap() {
    return Runtime.getRuntime().maxMemory() / 5 / KnownKeys.BYTES;
  }

  /**
   * Returns the limits for the entries that an owner knows. All partitions of a table are open, so
   * each of them knows fewer.
   */
  KnownEntries.Limits knownOf(ChunkInfo info) {
    return info.isTable()
        ? new KnownEntries.Limits(knownOfTables, known.keys(), known.keySeconds())
        : known;
  }
}
