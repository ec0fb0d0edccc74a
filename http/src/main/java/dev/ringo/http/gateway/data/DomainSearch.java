package dev.ringo.http.gateway.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.reply.DomainLine;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.ChunkCounts;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Collects the first domains, in some order, that match a request's filters. Not thread-safe. */
final class DomainSearch {
  private static final int MAX_LIMIT = 10_000;
  private static final Map<String, Comparator<DomainLine>> ORDERS =
      Map.of(
          "size", Comparator.comparingLong(line -> -line.size().orElse(-1L)),
          "entries", Comparator.comparingLong(line -> -line.entries().orElse(-1L)));

  private final ChunkCounts counts;
  private final String text;
  private final Optional<NodeId> node;

  /** Empty for the order of names, in which the lines are added. */
  private final Optional<Comparator<DomainLine>> order;

  private final int limit;
  private final List<DomainLine> first = new ArrayList<>();

  /** Null until the first domain is tested, which is after any sync of the catalog. */
  private Set<DomainName> onNode;

  private DomainSearch(Parameters parameters, ChunkCounts counts) {
    this.counts = counts;
    this.text =
        new String(parameters.latin1("contains").orElse("").getBytes(ISO_8859_1), UTF_8)
            .toLowerCase(Locale.ROOT);
    this.node = parameters.node("node");
    this.order =
        parameters.read(
            "order",
            name -> Optional.ofNullable(ORDERS.get(name)).filter(any -> parameters.flag("size")),
            "'size' or 'entries', together with ?size");
    this.limit = (int) Math.min(parameters.limit(), MAX_LIMIT);
  }

  /** Returns empty for a request of the whole list. */
  static Optional<DomainSearch> of(Parameters parameters, ChunkCounts counts) {
    return Stream.of("contains", "node", "order", "limit").anyMatch(parameters::flag)
        ? Optional.of(new DomainSearch(parameters, counts))
        : Optional.empty();
  }

  boolean matches(CatalogEntry domain) {
    DomainName name = domain.visibleName();
    return Stream.of(name.toString(), PercentEncoding.encode(name.bytes()))
            .anyMatch(it -> it.toLowerCase(Locale.ROOT).contains(text))
        && node.map(id -> hasReplica(domain, id)).orElse(true);
  }

  private boolean hasReplica(CatalogEntry domain, NodeId id) {
    if (onNode == null) {
      onNode = counts.domainsOn(id);
    }
    return onNode.contains(domain.domain());
  }

  /** Whether no further line can be among the first. */
  boolean isDecided() {
    return order.isEmpty() && first.size() == limit;
  }

  void add(List<DomainLine> lines) {
    first.addAll(lines);
    order.ifPresent(first::sort);
    first.subList(Math.min(limit, first.size()), first.size()).clear();
  }

  List<DomainLine> first() {
    return first;
  }
}
