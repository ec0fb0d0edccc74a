package dev.ringo.node.backup.registry;

import dev.ringo.http.reply.ReplyJson;
import dev.ringo.node.backup.archive.Lease;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.RetryPolicy;
import dev.ringo.ring.BuiltInTables;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * Keeps restores from writing to the same domain at once, as the slower one would append old
 * entries again. The files of their {@link Lease} are keys of the table {@code ringo.backups}.
 */
public final class RestoreLeases implements Lease.Folder {

  /** The rerun of a killed restore waits for twelve of these. */
  private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(500);

  private static final RetryPolicy DELETIONS = RetryPolicy.upTo(Duration.ofSeconds(2));

  private final Cluster cluster;
  private final String prefix;

  private RestoreLeases(Cluster cluster, Name domain) {
    this.cluster = cluster;
    this.prefix = BuiltInTables.RESTORE_LEASE_PREFIX + BackupRegistry.hash(domain.encoded()) + ".";
  }

  /** Acquires the lease on a domain, which need not exist. Fails if another restore holds it. */
  public static Lease acquire(Cluster cluster, Name domain) throws IOException {
    return new Lease(new RestoreLeases(cluster, domain), RENEWAL_INTERVAL, "restore", "domain");
  }

  @Override
  public List<String> list() {
    return cluster.tables().keys(BackupRegistry.TABLE_NAME, prefix);
  }

  @Override
  public String add() {
    String key = prefix + UUID.randomUUID();
    BackupRegistry.put(cluster, new Name(key), ReplyJson.write(List.of()));
    return key;
  }

  /** A key that stays is stale, and only makes the next restore wait. */
  @Override
  public void delete(String key) {
    CommandFailure.emptyIf(
        failure -> failure.isNotFound() || failure.isTemporary(),
        () -> {
          cluster.with(DELETIONS).tables().delete(BackupRegistry.TABLE_NAME, new Name(key));
          return key;
        });
  }
}
