package dev.ringo.monitoring;

import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The sizes of domains, over the chunks that a node's replicas represent. Closed replicas are kept
 * as a running total. Open ones grow without notice, so each query reads them. Not thread-safe.
 */
final class SizeTotals {

  private static final class Totals {
    final NavigableMap<Long, DomainSize> closed = new TreeMap<>();
    final NavigableMap<Long, ChunkId> open = new TreeMap<>();
    DomainSize ofClosed;

    Totals(DomainName domain) {
      ofClosed = new DomainSize(domain, 0, 0, 0);
    }
  }

  private static final Comparator<DomainName> BY_VISIBLE_NAME =
      Comparator.comparing(domain -> domain.baseName().latin1());

  private final NavigableMap<DomainName, Totals> domains =
      new TreeMap<>(BY_VISIBLE_NAME.thenComparingInt(DomainName::deletions));
  private final Function<ChunkId, Optional<PublishedReplica>> replicas;

  SizeTotals(Function<ChunkId, Optional<PublishedReplica>> replicas) {
    this.replicas = replicas;
  }

  /** Adds a replica that is not counted yet. */
  void add(ChunkId chunk, PublishedReplica replica) {
    Totals totals = domains.computeIfAbsent(replica.info().domain(), Totals::new);
    if (replica.isClosed()) {
      DomainSize size = DomainSize.of(replica);
      totals.closed.put(replica.info().number(), size);
      totals.ofClosed = totals.ofClosed.plus(size);
    } else {
      totals.open.put(replica.info().number(), chunk);
    }
  }

  /** Removes a replica, if it is counted. */
  void remove(ChunkId chunk, ChunkInfo info) {
    Totals totals = domains.get(info.domain());
    if (totals == null) {
      return;
    }
    totals.open.remove(info.number(), chunk);
    if (!info.isTable() && totals.closed.containsKey(info.number())) {
      totals.ofClosed = totals.ofClosed.minus(totals.closed.remove(info.number()));
    }
    if (totals.open.isEmpty() && totals.closed.isEmpty()) {
      domains.remove(info.domain());
    }
  }

  /** Returns the sizes of the domains after a name, up to and including {@code last}. */
  List<DomainSize> between(Optional<DomainName> after, DomainName last) {
    List<DomainSize> sizes = new ArrayList<>();
    for (Map.Entry<DomainName, Totals> domain :
        after.map(name -> domains.tailMap(name, false)).orElse(domains).entrySet()) {
      if (BY_VISIBLE_NAME.compare(domain.getKey(), last) > 0) {
        break;
      } else if (after.isEmpty() || BY_VISIBLE_NAME.compare(domain.getKey(), after.get()) > 0) {
        sizes.add(sum(domain.getValue(), 0, Long.MAX_VALUE));
      }
    }
    return sizes;
  }

  /** Returns the size of a domain's chunks from {@code first} to before {@code end}. */
  Optional<DomainSize> of(DomainName domain, long first, long end) {
    return Optional.ofNullable(domains.get(domain))
        .map(totals -> sum(totals, first, Math.max(first, end)));
  }

  private DomainSize sum(Totals totals, long first, long end) {
    DomainSize closed =
        Stream.of(totals.closed.headMap(first), totals.closed.tailMap(end))
            .flatMap(excluded -> excluded.values().stream())
            .reduce(totals.ofClosed, DomainSize::minus);
    return totals.open.subMap(first, end).values().stream()
        .flatMap(chunk -> replicas.apply(chunk).stream())
        .map(DomainSize::of)
        .reduce(closed, DomainSize::plus);
  }
}
