package dev.ringo.monitoring;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import dev.ringo.cluster.Membership;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.image.ChunksImage;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import dev.ringo.rpc.ControlMessage;
import dev.ringo.rpc.tls.Certificates;
import dev.ringo.rpc.tls.PublicCertificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The actor that reports the state of this node's replicas. It caches a report for at least 250 ms,
 * and long enough that computing reports takes less than 5% of a core, unless a client needs a new
 * one.
 */
public final class HealthHost {

  public static final String NAME = "ringo-health";

  /** A request to a node about its replicas. */
  public sealed interface HealthRequest extends ControlMessage {
    void respond(HealthHost host);
  }

  /**
   * Asks for the state of all replicas on a node.
   *
   * @param fresh whether a cached report from a few seconds ago is too old
   * @param domain the internal name of the only domain or table whose discrepancies are wanted
   */
  public record GetHealth(boolean fresh, Optional<DomainName> domain, ActorRef<NodeHealth> replyTo)
      implements HealthRequest {
    @Override
    public void respond(HealthHost host) {
      replyTo.tell(domain.isPresent() ? host.sum(domain) : host.health.get(fresh));
    }
  }

  /**
   * Asks for the sizes of domains, counting the chunks that this node's replicas represent.
   *
   * @param after exclusive lower bound on the domain name; empty for none
   */
  public record GetSizes(Optional<DomainName> after, DomainName last, ActorRef<DomainSizes> replyTo)
      implements HealthRequest {
    @Override
    public void respond(HealthHost host) {
      host.refresh();
      replyTo.tell(new DomainSizes(host.totals.sizes().between(after, last)));
    }
  }

  /** Asks for the size of a domain's chunks from {@code first} on, as {@link GetSizes} does. */
  public record GetSize(DomainName internalName, long first, ActorRef<DomainSizes> replyTo)
      implements HealthRequest {
    @Override
    public void respond(HealthHost host) {
      long chunks = host.catalog.find(internalName).map(CatalogEntry::chunks).orElse(0L);
      host.refresh();
      replyTo.tell(
          new DomainSizes(host.totals.sizes().of(internalName, first, chunks).stream().toList()));
    }
  }

  /** Asks for the sizes of some domains, as {@link GetSizes} does. */
  public record GetSizesOf(List<DomainName> internalNames, ActorRef<DomainSizes> replyTo)
      implements HealthRequest {
    @Override
    public void respond(HealthHost host) {
      host.refresh();
      SizeTotals sizes = host.totals.sizes();
      replyTo.tell(
          new DomainSizes(
              internalNames.stream()
                  .flatMap(name -> sizes.of(name, 0, Long.MAX_VALUE).stream())
                  .toList()));
    }
  }

  public record DomainSizes(List<DomainSize> domains) implements ControlMessage {}

  private static final long MIN_CACHE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final int CACHE_TIME_FACTOR = 20;

  /** The rate of a rebuild is measured even while nobody asks for it. */
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(2);

  private enum Refresh implements HealthRequest {
    INSTANCE;

    @Override
    public void respond(HealthHost host) {
      host.refresh();
    }
  }

  private final ClusterView view;
  private final LocalReplicaInventory local;
  private final Catalog catalog;
  private final StoreHealth store;
  private final Optional<Certificates> certificates;
  private final Optional<PublicCertificate> publicCertificate;

  private final BadStateTimes badSince = new BadStateTimes();
  private final Cached<NodeHealth> health = new Cached<>(this::sumAll);
  private final HealthAggregator totals;
  private final Duration replaceAfter;
  private final Map<NodeId, Long> ownStore;

  /** As of the last refresh. */
  private ChunksImage states = ChunksImage.EMPTY;

  private HealthHost(
      ActorSystem<?> system, ClusterView view, Catalog catalog, LocalReplicaInventory local) {
    this.view = view;
    this.local = local;
    this.catalog = catalog;
    certificates = Certificates.of(system.settings().config());
    publicCertificate = PublicCertificate.of(system.settings().config());
    store = local.health();
    replaceAfter = system.settings().config().getDuration("ringo.replication.replace-after");
    long storeId = Membership.storeOf(Cluster.get(system).selfMember().getRoles()).orElse(0L);
    ownStore = Map.of(view.self().orElseThrow().id(), storeId);
    totals =
        new HealthAggregator(
            new StoreId(view.self().orElseThrow().id(), storeId), new LocalSource());
    local.subscribe(totals::changed);
  }

  public static Behavior<HealthRequest> create(
      ActorSystem<?> system, ClusterView view, Catalog catalog, LocalReplicaInventory local) {
    return Behaviors.setup(
        context -> {
          HealthHost host = new HealthHost(system, view, catalog, local);
          return Behaviors.withTimers(
              timers -> {
                timers.startTimerWithFixedDelay(Refresh.INSTANCE, REFRESH_INTERVAL);
                return Behaviors.receiveMessage(
                    request -> {
                      request.respond(host);
                      return Behaviors.same();
                    });
              });
        });
  }

  /** A cached report, recomputed on demand when stale. */
  static final class Cached<T> {

    private final Supplier<T> sum;
    private T latest;
    private long summedNanos;
    private long ttlNanos;

    Cached(Supplier<T> sum) {
      this.sum = sum;
    }

    T get(boolean fresh) {
      long startNanos = System.nanoTime();
      if (latest == null || startNanos - summedNanos >= (fresh ? MIN_CACHE_NANOS : ttlNanos)) {
        latest = sum.get();
        summedNanos = System.nanoTime();
        ttlNanos = Math.max(MIN_CACHE_NANOS, CACHE_TIME_FACTOR * (summedNanos - startNanos));
      }
      return latest;
    }
  }

  private void refresh() {
    ChunksImage before = states;
    states = catalog.states().image();
    if (before.bytes() == 0) {
      ownStore.keySet().stream().flatMap(states::on).forEach(totals::changed);
      local.after(Optional.empty()).forEach(replica -> totals.changed(replica.info().id()));
    } else {
      states.changedSince(before).forEach(totals::stateChanged);
    }
    totals.refresh(topology(), System.nanoTime());
  }

  /** A node that waits to form a cluster reaches only itself. */
  private Topology topology() {
    Membership membership = view.membership();
    return catalog.isInMinority() && membership.stores().isEmpty()
        ? new Topology(membership.ring(), ownStore)
        : Topology.of(membership);
  }

  private NodeHealth sum(Optional<DomainName> domain) {
    refresh();
    StoreHealth.Report disk = local.areInMemory() ? StoreHealth.Report.NONE : store.report(local);
    return totals.toHealth(
        domain,
        view.missingNodes(),
        disk.orDiskError(local.fullReason()),
        IndexProgress.of(local.keyIndex().stats()));
  }

  private NodeHealth sumAll() {
    NodeHealth now = sum(Optional.empty());
    return now.with(
        badSince.update(now.badStates(totals.isUnderReplicated()), Instant.now()),
        certificates.map(
            tls -> CertificateExpiry.of(view.self().orElseThrow(), tls, publicCertificate)),
        local.jobs().statuses());
  }

  private final class LocalSource implements HealthSource {

    @Override
    public Optional<PublishedReplica> replicaOf(ChunkId chunk) {
      return local.replicaOf(chunk);
    }

    @Override
    public boolean isKnown(ChunkId chunk) {
      return catalog.findByChunk(chunk).isPresent();
    }

    @Override
    public Optional<ChunkState> stateOf(ChunkId chunk) {
      return states.find(chunk).filter(state -> !catalog.isRemoved(state.info()));
    }

    @Override
    public OptionalInt changedCount(ChunkInfo chunk) {
      return catalog.changedCount(chunk.domain());
    }

    @Override
    public long countsVersion() {
      return catalog.countsVersion();
    }

    @Override
    public boolean isUnverified(PublishedReplica replica) {
      return store.isUnverified(replica.info().id()) || local.peerLogs().mayBeAheadOf(replica);
    }

    @Override
    public boolean mayBeUnread(ChunkId chunk) {
      return store.mayHaveReplica(chunk);
    }

    @Override
    public boolean cannotRecover(ChunkId chunk) {
      return store.cannotRecover(chunk);
    }

    @Override
    public boolean hasLostEvents(ChunkId chunk) {
      return store.hasLostEvents(chunk);
    }

    @Override
    public Set<ChunkId> owned() {
      return local.owned().chunks();
    }

    @Override
    public long transferSteps() {
      return local.throttle().steps().sum();
    }

    @Override
    public Set<NodeId> slowNodes() {
      return view.image().slow().stream().map(it -> it.store().node()).collect(Collectors.toSet());
    }

    @Override
    public Duration delay() {
      return view.image().stores().stream()
          .map(it -> view.absence(it.store().node(), it.store().store()))
          .filter(absence -> !absence.isZero())
          .map(replaceAfter::minus)
          .reduce(view.untilSettled(), BinaryOperator.maxBy(Duration::compareTo));
    }
  }
}
