package dev.ringo.node.backup.run;

import dev.ringo.node.backup.archive.Backup.Part;
import dev.ringo.node.backup.archive.PartOptions;
import dev.ringo.node.backup.registry.BackupRegistry;
import dev.ringo.node.backup.registry.Listing;
import dev.ringo.node.backup.registry.NodeLosses;
import java.util.Optional;

/**
 * The parts of earlier backups that live on under another identity, because they were restored
 * whole and under their own name, as after a failover.
 */
record RestoredParts(Optional<BackupRegistry> registry, Listing listing, NodeLosses losses) {

  /** Returns the domain or table of the cluster that has received exactly this part's objects. */
  Optional<PartOptions> successorOf(Part part) {
    return registry
        .filter(any -> !listing.has(part))
        .flatMap(
            known ->
                listing.datasets().stream()
                    .filter(it -> it.path().equals(part.path()))
                    .filter(it -> known.isSuccessor(part, it, losses.recoveries()))
                    .findAny());
  }
}
