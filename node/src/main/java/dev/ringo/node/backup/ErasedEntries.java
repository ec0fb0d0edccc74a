package dev.ringo.node.backup;

import dev.ringo.node.backup.Backup.Part;
import dev.ringo.node.bulk.Entry;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import dev.ringo.node.cli.remote.Retries;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The entries that a restore omits. The hash of an erased key depends on the domain's creation, and
 * a restored domain has a new one. So all known creations of a name count.
 *
 * @param backedUp the creations of the domains in all backups, by their paths
 * @param listed the creation of each domain in the cluster, by its path
 */
record ErasedEntries(ErasedIds ids, Map<Object, Set<Object>> backedUp, Map<Object, Object> listed) {

  static ErasedEntries in(Archive archive, GatewayClient gateway) throws IOException {
    ErasedEntries erased =
        new ErasedEntries(ErasedIds.in(archive, gateway), new HashMap<>(), new HashMap<>());
    if (!erased.ids.seconds().isEmpty()) {
      for (String list : archive.backups()) {
        archive.readIfIntact(list).ifPresent(backup -> backup.parts().forEach(erased::add));
      }
      new Retries()
          .retry(() -> gateway.get(Paths.DOMAINS).list("domains"))
          .forEach(domain -> erased.listed.put(domain.get("path"), domain.get("creation")));
    }
    return erased;
  }

  private void add(Part part) {
    if (!part.isTable()) {
      backedUp
          .computeIfAbsent(part.path(), path -> new HashSet<>())
          .add(part.options().get("creation"));
    }
  }

  /** Returns a predicate that matches the erased entries of a domain restored under a path. */
  Predicate<Entry> of(Part part, String path) {
    Set<Object> creations = new HashSet<>(backedUp.getOrDefault(part.path(), Set.of()));
    Stream.of(part.path(), path)
        .filter(listed::containsKey)
        .map(listed::get)
        .forEach(creations::add);
    return entry -> creations.stream().anyMatch(creation -> ids.has(creation, entry));
  }
}
