package dev.ringo.node.backup;

import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import dev.ringo.node.cli.remote.Retries;
import dev.ringo.ring.BuiltInTables;

/**
 * The targets that the {@link BackupRegistry} could not record. Each is marked by an empty domain,
 * which can be created even while the registry's table is offline.
 */
record PendingTargets(GatewayClient gateway) {

  private static final int HASH_DIGITS = 16;

  static boolean isMarker(String path) {
    return path.startsWith(BuiltInTables.PENDING_BACKUP_PREFIX);
  }

  static String markerOf(Location target) {
    return BuiltInTables.PENDING_BACKUP_PREFIX
        + BackupRegistry.hash(target.name()).substring(0, HASH_DIGITS);
  }

  void add(Location target) {
    new Retries()
        .retry(() -> DomainRestore.create(gateway, Paths.domain(markerOf(target)) + "?create"));
  }

  void remove(String marker) {
    gateway.request("DELETE", Paths.DOMAINS + "/" + marker).text();
  }
}
