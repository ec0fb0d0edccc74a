package dev.ringo.replica;

import dev.ringo.ring.ChunkId;
import dev.ringo.replica.ReplicaHost.CopyList;
import dev.ringo.replica.ReplicaHost.Figures;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;

/** A report on a node's copies, one by one and in total, from their published states. */
record CopyReport(NodeResources node, Set<ChunkId> owned, StoreHealth health) {

  private static final int MAX_LISTED = 500;

  /** Returns a page of copies, in the order of their chunks' ids. */
  CopyList list(ReplicaHost.ListCopies list) {
    NavigableMap<ChunkId, PublishedCopy> after =
        list.after().map(chunk -> node.published().tailMap(chunk, false)).orElse(node.published());
    List<CopyList.Copy> copies =
        after.values().stream()
            .filter(copy -> list.of().isEmpty() || list.of().get().equals(copy.info().domain()))
            .limit(MAX_LISTED)
            .map(this::describe)
            .toList();
    return new CopyList(copies, copies.size() == MAX_LISTED);
  }

  private CopyList.Copy describe(PublishedCopy copy) {
    return new CopyList.Copy(
        copy.info(),
        !copy.isSealed(),
        copy.copiesAt(),
        copy.copies().contains(copy.replica()),
        owned.contains(copy.info().id()),
        copy.entries().entries(),
        copy.entries().entryBytes(),
        copy.promised(),
        copy.log().last(),
        copy.committed(),
        copy.lacks(),
        copy.entries().blockedAt(),
        copy.started(),
        health.rootsOf(copy.info().id()));
  }

  Figures figures() {
    Runtime runtime = Runtime.getRuntime();
    boolean onDisk = node.store().onDisk();
    StoreHealth.Report disk =
        onDisk ? health.report(node.published().values()) : StoreHealth.Report.NONE;
    return new Figures(
        node.limit().stored(),
        node.limit().maxBytes(),
        node.published().size(),
        owned.size(),
        runtime.totalMemory() - runtime.freeMemory(),
        onDisk ? disk.orTrouble(node.limit().fullness()) : disk,
        onDisk ? Optional.of(health.forecast(disk, node.limit().keptFree())) : Optional.empty());
  }
}
