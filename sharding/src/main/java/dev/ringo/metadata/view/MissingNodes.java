package dev.ringo.metadata.view;

import dev.ringo.cluster.Membership;
import dev.ringo.metadata.host.LogState;
import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.StoreRegistration;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the registered nodes that this member does not reach. Supports one writer and many
 * readers.
 */
final class MissingNodes {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterView.class);

  /** How long Akka's gossip may lag behind the registration of a new store. */
  private static final Duration GOSSIP_DELAY = Duration.ofSeconds(5);

  /** How long the image may still have a node that has left, as when that was the log's leader. */
  private static final Duration WARNING_DELAY = Duration.ofSeconds(3);

  private final Optional<StoreId> self;

  /** The names of the nodes that were logged as missing, and still are. */
  private final Set<String> logged = new HashSet<>();

  /**
   * The new stores that were never seen as members, with the time of their registration in
   * nanoseconds.
   */
  private final Map<StoreId, Long> arriving = new HashMap<>();

  private ClusterImage lastImage = MetadataImage.EMPTY.cluster();

  /** By name, in nanoseconds. */
  private volatile Map<String, Long> missingSince = Map.of();

  MissingNodes(Optional<StoreId> self) {
    this.self = self;
  }

  void update(Membership membership, Set<NodeId> gateways, LogState log, long now) {
    ClusterImage image = log.snapshot().cluster();

    image.stores().stream()
        .map(StoreRegistration::store)
        .filter(it -> !lastImage.stores().isEmpty() && lastImage.find(it.node()).isEmpty())
        .forEach(it -> arriving.put(it, now));
    arriving
        .entrySet()
        .removeIf(
            it -> membership.contains(it.getKey()) || now - it.getValue() > GOSSIP_DELAY.toNanos());
    lastImage = image;

    Map<String, Long> before = missingSince;
    Map<String, Long> missing = new TreeMap<>();
    image.stores().stream()
        .filter(it -> !gateways.contains(it.store().node()) && isMissing(it, membership, log))
        .map(it -> it.name().toString())
        .forEach(name -> missing.put(name, before.getOrDefault(name, now)));
    missingSince = missing;
    missing.forEach(
        (name, since) -> {
          if (now - since >= WARNING_DELAY.toNanos() && logged.add(name)) {
            LOG.warn("{} is missing", name);
          }
        });
    before.keySet().stream()
        .filter(name -> !missing.containsKey(name))
        .forEach(name -> logNoLongerMissing(name, image));
  }

  private void logNoLongerMissing(String name, ClusterImage image) {
    boolean wasLogged = logged.remove(name);
    if (image.forgottenStores().stream().anyMatch(it -> it.name().toString().equals(name))) {
      LOG.info("{} was forgotten", name);
    } else if (wasLogged) {
      LOG.info("{} is no longer missing", name);
    }
  }

  /** A node that was missing stays so until its replicas can be read. */
  private boolean isMissing(StoreRegistration registration, Membership membership, LogState log) {
    StoreId store = registration.store();
    boolean wasMissing = missingSince.containsKey(registration.name().toString());
    if (self.equals(Optional.of(store)) || arriving.containsKey(store)) {
      return false;
    } else if (log.isInMinority()) {
      return !membership.reaches(store) && !log.heardStores().contains(store);
    } else if (self.isPresent() && membership.stores().isEmpty()) {
      // A node that has not joined yet cannot tell.
      return wasMissing;
    }
    return !membership.reaches(store)
        || (wasMissing && membership.joining().contains(store.node()));
  }

  /** Returns them sorted. */
  List<String> names() {
    return List.copyOf(missingSince.keySet());
  }

  List<MissingNode> all() {
    Instant now = Instant.now();
    return missingSince.entrySet().stream()
        .map(
            node ->
                new MissingNode(
                    node.getKey(),
                    now.minusNanos(System.nanoTime() - node.getValue())
                        .truncatedTo(ChronoUnit.SECONDS)))
        .toList();
  }
}
