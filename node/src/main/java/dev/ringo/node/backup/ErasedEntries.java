package dev.ringo.node.backup;

import dev.ringo.format.backup.ErasureLedger;
import dev.ringo.node.backup.Backup.Part;
import dev.ringo.node.bulk.Entry;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Retries;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The entries that a restore omits. The hash of an erased key depends on the domain's creation, and
 * a restored domain has a new one. So all known creations of a name count.
 *
 * @param affected the paths of the domains in which erased entries were found so far
 */
record ErasedEntries(ErasureLedger ledger, Set<String> affected) {

  /** Collects the erasures of the target's ledger, of its backups and of the cluster. */
  static ErasedEntries in(
      Archive archive, Backup restored, GatewayClient gateway, Optional<BackupRegistry> registry)
      throws IOException {
    ErasureLedger ledger = new LedgerFiles(archive).read();
    ledger.addErasures(restored.erased());
    archive.last().ifPresent(last -> ledger.addErasures(last.erased()));
    ledger.addAll(
        new Retries().retry(() -> ClusterErasures.read(gateway)).toLedger(gateway, registry));
    if (!ledger.seconds().isEmpty()) {
      for (String name : archive.backups()) {
        archive.readIfIntact(name).stream()
            .flatMap(backup -> backup.parts().stream())
            .forEach(part -> ledger.addDomain(part.options()));
      }
    }
    return new ErasedEntries(ledger, new TreeSet<>());
  }

  /** Returns a predicate that matches the erased entries of a domain restored under a path. */
  Predicate<Entry> of(Part part, String path) {
    List<String> paths = Stream.of(part.path(), path).distinct().toList();
    return entry -> {
      boolean isErased =
          paths.stream().anyMatch(name -> ledger.isErased(name, entry.key(), entry.id().seconds()));
      if (isErased) {
        affected.add(part.path());
      }
      return isErased;
    };
  }
}
