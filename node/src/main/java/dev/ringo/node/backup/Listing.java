package dev.ringo.node.backup;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.reply.DomainLine;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

  private record Trailer(boolean confirmed, Optional<Long> deletions) {}

  private final GatewayClient gateway;
  private final Map<String, PartOptions> datasets = new LinkedHashMap<>();
  private final Map<String, Expiry> expiries = new HashMap<>();
  private final Map<String, Long> deletions = new HashMap<>();
  private final Set<String> markers = new HashSet<>();
  private final Trailer trailer;

  /** Lists once, without retries. */
  Listing(GatewayClient gateway) throws IOException {
    this(gateway, PATH);
  }

  private Listing(GatewayClient gateway, String query) throws IOException {
    this.gateway = gateway;
    trailer =
        Reply.as(gateway.get(query).list("domains", DomainLine.class, this::add), Trailer.class);
  }

  static Listing of(GatewayClient gateway) throws IOException {
    Retries confirmation = new Retries(CONFIRMATION_LIMIT, CONFIRMATION_LIMIT);
    while (true) {
      Listing listing = new Retries().retry(() -> new Listing(gateway));
      if (listing.isConfirmed()) {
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
              if (!listing.isConfirmed()) {
                throw CommandFailure.temporary("a majority of the nodes must be reachable");
              }
              return listing;
            });
  }

  private void add(DomainLine line) {
    if (PendingTargets.isMarker(line.path())) {
      markers.add(line.path());
      return;
    }
    PartOptions options = PartOptions.of(line);
    Set<Long> retained = Set.copyOf(line.retained().orElse(List.of()));
    line.expired()
        .ifPresent(first -> expiries.put(options.identity(), new Expiry(first, retained)));
    datasets.put(options.identity(), options);
  }

  /** Whether the list has every domain and table that a reachable node knew. */
  boolean isConfirmed() {
    return trailer.confirmed();
  }

  Collection<PartOptions> datasets() {
    return datasets.values();
  }

  /** Returns the paths of the markers of {@link PendingTargets}. */
  Set<String> markers() {
    return markers;
  }

  /** Returns the creation ids of the domains. */
  Stream<String> creations() {
    return datasets().stream()
        .filter(line -> !line.table())
        .flatMap(line -> line.creation().stream());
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
          .anyMatch(part.options().id().orElse("")::equals);
    } catch (CommandFailure e) {
      return false;
    }
  }

  /** Returns how many domains or tables with this path are known to have been deleted. */
  static long deletionsOf(String path, GatewayClient gateway) {
    try {
      return new Retries()
          .retry(() -> new Listing(gateway, PATH + "&name=" + path))
          .trailer
          .deletions()
          .orElse(0L);
    } catch (IOException e) {
      throw CommandFailure.failed(CommandFailure.reason(e));
    }
  }
}
