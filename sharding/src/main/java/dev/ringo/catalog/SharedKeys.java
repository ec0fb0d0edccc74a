package dev.ringo.catalog;

import akka.cluster.ddata.GSet;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.ReplicatedData;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The keys of the values that all storage nodes share. Each value covers a subset of the domains,
 * and has to fit into a message (1,280 KiB). Their number cannot be changed in a running cluster.
 */
record SharedKeys<D extends ReplicatedData>(List<Key<D>> all) {

  /** The domain lists. With a million 24-byte names, each takes 180 KiB. */
  static final SharedKeys<Bucket> DOMAINS = of("domains-", 256);

  /**
   * Tombstones of deleted domains and tables, which are never removed. The capacity is half a
   * million 24-byte names, or a sixteenth of that for repeated deletions of one name.
   */
  static final SharedKeys<GSet<String>> DELETED = of("deleted-", 16);

  static final SharedKeys<PolicySet> POLICIES = of("rules-", 64);

  private static final class PartKey<D extends ReplicatedData> extends Key<D> {
    private static final long serialVersionUID = 1L;

    PartKey(String id) {
      super(id);
    }
  }

  private static <D extends ReplicatedData> SharedKeys<D> of(String prefix, int number) {
    return new SharedKeys<>(
        IntStream.range(0, number).<Key<D>>mapToObj(i -> new PartKey<>(prefix + i)).toList());
  }

  /** Returns the key of the value that a name belongs to. */
  Key<D> of(DomainName name) {
    // The first chunk's id is a well-distributed hash, even for names that differ only in a digit.
    return all.get(ChunkId.of(0, name).shard() % all.size());
  }
}
