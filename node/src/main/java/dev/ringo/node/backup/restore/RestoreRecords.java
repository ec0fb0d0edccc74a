package dev.ringo.node.backup.restore;

import dev.ringo.node.backup.archive.Archive;
import dev.ringo.node.backup.archive.Backup;
import dev.ringo.node.backup.archive.Lease;
import dev.ringo.node.backup.registry.BackupRegistry;
import dev.ringo.node.backup.registry.Claims;
import dev.ringo.node.backup.registry.KnownTarget;
import dev.ringo.node.backup.registry.PendingTargets;
import dev.ringo.node.backup.registry.RestoreLeases;
import dev.ringo.node.backup.registry.UnfinishedRestores;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Domains;
import dev.ringo.node.remote.Name;
import dev.ringo.text.Shell;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What a restore reads from and leaves in the cluster's records: its target, what is unfinished,
 * and the domains that it has created. Records nothing if their table is unavailable.
 */
final class RestoreRecords {

  private final Cluster cluster;
  private final RestoreTarget target;
  private final Consumer<String> notices;
  private Optional<BackupRegistry> registry = Optional.empty();
  private Optional<UnfinishedRestores> unfinished = Optional.empty();
  private Optional<CommandFailure> unavailability = Optional.empty();

  RestoreRecords(Cluster cluster, RestoreTarget target, Consumer<String> notices) {
    this.cluster = cluster;
    this.target = target;
    this.notices = notices;
    try {
      unfinished = Optional.of(UnfinishedRestores.read(cluster));
      registry = Optional.of(BackupRegistry.read(cluster));
    } catch (CommandFailure e) {
      if (e.code().equals("forbidden")) {
        // The cluster's erasures, which every restore reads, need the same permission.
        throw e;
      }
      unavailability = Optional.of(e);
    }
  }

  /** Returns why the records cannot be read, if that is so. */
  Optional<CommandFailure> unavailability() {
    return unavailability;
  }

  Optional<BackupRegistry> registry() {
    return registry;
  }

  /** Returns the time since which the cluster of a backup may have erasures that are unknown. */
  Optional<String> erasureHorizon(Backup backup) throws IOException {
    Claims claims =
        Claims.read(target.archive(), backup.generation().cluster(), Stream.empty(), cluster);
    return claims.isEmpty() || claims.ownership(registry) != Claims.Ownership.OWN
        ? Optional.of(claims.synced().orElse(backup.generation().begin().toString()))
        : Optional.empty();
  }

  /** Tells the cluster of the target, which will have the values that the cluster erases. */
  void addTarget() throws IOException {
    Archive archive = target.archive();
    try {
      BackupRegistry known = registry.orElseThrow(unavailability::orElseThrow);
      // A needless key must not make the cluster encrypt the ledger of an unencrypted target.
      Optional<Archive.Named> last = archive.last(any -> true);
      boolean isPlain = last.isPresent() && archive.isPlain(last.get().name());
      KnownTarget record =
          known.recordOf(isPlain ? archive.withoutKey() : archive, target.location());
      if (record.backups().isEmpty()) {
        known.put(record.asIn(archive));
      }
    } catch (CommandFailure e) {
      notices.accept(
          "%s. Erasures will not reach the target until you run: ringo erasures --sync %s"
              .formatted(e.getMessage(), Shell.quote(target.text())));
      markPending();
    }
  }

  private void markPending() {
    try {
      new PendingTargets(cluster).add(target.location());
    } catch (CommandFailure e) {
      notices.accept("until then, 'ringo erasures' does not know of the target: " + e.getMessage());
    }
  }

  List<UnfinishedRestores.Restore> allUnfinished() {
    return unfinished.map(UnfinishedRestores::all).orElse(List.of());
  }

  void begin(Name destination, String backup, String part) throws IOException {
    String id = target.archive().id();
    unfinished.ifPresent(it -> it.begin(destination, id, backup, part));
  }

  /** Acquires the lease on a domain; empty if the records are unavailable. */
  Optional<Lease> lease(Name domain) throws IOException {
    return unavailability.isPresent()
        ? Optional.empty()
        : Optional.of(RestoreLeases.acquire(cluster, domain));
  }

  void end(Name destination) {
    unfinished.ifPresent(it -> it.end(destination));
  }

  /** Records the creation id of a domain, by which its erasures are found after its deletion. */
  void addCreation(Name domain) {
    try {
      registry.ifPresent(
          known ->
              cluster.domains().list(domain, Domains.Detail.CONFIRMED).lines().stream()
                  .filter(it -> it.path().equals(domain.encoded()))
                  .forEach(it -> known.putRestored(it.path(), it.creation())));
    } catch (CommandFailure e) {
      notices.accept(
          "back up %s before you delete it, or a restore may miss its erasures: %s"
              .formatted(domain, e.getMessage()));
    }
  }
}
