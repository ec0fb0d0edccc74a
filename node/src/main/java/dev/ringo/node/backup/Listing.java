package dev.ringo.node.backup;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.node.backup.Backup.Part;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import dev.ringo.node.cli.remote.Reply;
import dev.ringo.node.cli.remote.Retries;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The domains and tables of a cluster, and what it has deliberately removed. */
final class Listing {

  private static final String PATH = Paths.DOMAINS + "?confirmed";

  /** Long enough for a failed node to be marked unreachable. */
  private static final Duration CONFIRMATION_LIMIT = Duration.ofSeconds(20);

  /** The chunks before {@code first} have expired, except for the retained ones. */
  record Expiry(long first, Set<Long> retained) {
    static final Expiry NONE = new Expiry(0, Set.of());

    boolean has(long chunk) {
      return chunk < first && !retained.contains(chunk);
    }
  }

  private final GatewayClient gateway;
  private final Map<String, Map<?, ?>> datasets = new LinkedHashMap<>();
  private final Map<String, Expiry> expiries = new HashMap<>();
  private final Map<String, Long> deletions = new HashMap<>();
  private final Set<String> markers = new HashSet<>();
  private final boolean isConfirmed;

  /** Lists once, without retries. */
  Listing(GatewayClient gateway) throws IOException {
    this(gateway, PATH);
  }

  private Listing(GatewayClient gateway, String query) throws IOException {
    this.gateway = gateway;
    isConfirmed =
        Boolean.TRUE.equals(gateway.get(query).list("domains", this::add).get("confirmed"));
  }

  static Listing of(GatewayClient gateway) throws IOException {
    Retries confirmation = new Retries(CONFIRMATION_LIMIT, CONFIRMATION_LIMIT);
    while (true) {
      Listing listing = new Retries().retry(() -> new Listing(gateway));
      if (listing.isConfirmed) {
        return listing;
      }
      try {
        confirmation.backOff(
            CommandFailure.temporary("a node does not confirm the list of domains"));
      } catch (CommandFailure e) {
        return listing;
      }
    }
  }

  /** Lists only the domain or table with a path. Fails unless the cluster confirms the list. */
  static Listing ofName(GatewayClient gateway, String path) throws IOException {
    return new Retries()
        .retry(
            () -> {
              Listing listing = new Listing(gateway, PATH + "&name=" + path);
              if (!listing.isConfirmed) {
                throw CommandFailure.temporary("a majority of the nodes must be reachable");
              }
              return listing;
            });
  }

  private void add(Map<?, ?> line) {
    if (PendingTargets.isMarker(Reply.text(line, "path"))) {
      markers.add(Reply.text(line, "path"));
      return;
    }
    Map<?, ?> options = new LinkedHashMap<>(line);
    if (options.remove("expired") instanceof Number first) {
      Set<Long> retained =
          Reply.list(options.remove("retained")).stream()
              .map(chunk -> Long.valueOf(chunk.toString()))
              .collect(Collectors.toSet());
      expiries.put(Part.identityOf(line), new Expiry(first.longValue(), retained));
    }
    datasets.put(Part.identityOf(line), options);
  }

  /** Whether the list has every domain and table that a reachable node knew. */
  boolean isConfirmed() {
    return isConfirmed;
  }

  Collection<Map<?, ?>> datasets() {
    return datasets.values();
  }

  /** Returns the paths of the markers of {@link PendingTargets}. */
  Set<String> markers() {
    return markers;
  }

  /** Returns the creation ids of the domains. */
  Stream<String> creations() {
    return datasets().stream()
        .filter(line -> !line.containsKey("table"))
        .map(line -> Reply.text(line, "creation"));
  }

  boolean has(Part part) {
    return datasets.containsKey(part.identity());
  }

  boolean hasExpiredChunks() {
    return !expiries.isEmpty();
  }

  Expiry expiryOf(Part part) {
    return expiries.getOrDefault(part.identity(), Expiry.NONE);
  }

  /** Whether a backup has one of the domains. Their creation ids are random, unlike a table's. */
  boolean sharesDomainWith(Backup backup) {
    return backup.parts().stream()
        .anyMatch(part -> !part.isTable() && datasets.containsKey(part.identity()));
  }

  /** Whether the cluster has a tombstone for one of its domains or tables. False if unknown. */
  boolean wasDeleted(Part part) {
    DomainName name = DomainName.of(PercentEncoding.decodeText(part.path()));
    try {
      long count = deletions.computeIfAbsent(part.path(), path -> deletionsOf(path, gateway));
      return IntStream.range(0, Math.toIntExact(count))
          .mapToObj(earlier -> ChunkId.of(0, name.after(earlier)).toString())
          .anyMatch(Reply.text(part.options(), "id")::equals);
    } catch (CommandFailure e) {
      return false;
    }
  }

  /** Returns how many domains or tables with this path are known to have been deleted. */
  static long deletionsOf(String path, GatewayClient gateway) {
    try {
      Map<?, ?> end =
          new Retries().retry(() -> gateway.get(PATH + "&name=" + path).list("domains", any -> {}));
      return end.get("deletions") instanceof Number count ? count.longValue() : 0;
    } catch (IOException e) {
      throw CommandFailure.failed(CommandFailure.reason(e));
    }
  }
}
