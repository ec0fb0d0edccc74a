package dev.ringo.monitoring;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.StoreHealth;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.ControlMessage;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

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
   */
  public record GetHealth(boolean fresh, ActorRef<NodeHealth> replyTo) implements HealthRequest {
    @Override
    public void respond(HealthHost host) {
      replyTo.tell(host.health.get(fresh));
    }
  }

  /**
   * Asks for the sizes of domains, counting the chunks that this node's replicas represent.
   *
   * @param after exclusive lower bound on the domain name; empty for none
   */
  public record GetSizes(Optional<DomainName> after, DomainName last, ActorRef<DomainSizes> replyTo)
      implements HealthRequest {

    private boolean covers(DomainName domain) {
      String name = domain.baseName().latin1();
      return after.filter(before -> name.compareTo(before.baseName().latin1()) <= 0).isEmpty()
          && name.compareTo(last.baseName().latin1()) <= 0;
    }

    @Override
    public void respond(HealthHost host) {
      replyTo.tell(
          new DomainSizes(
              host.sizes.get(false).stream().filter(size -> covers(size.domain())).toList()));
    }
  }

  /** Asks for the size of a domain's chunks from {@code first} on, as {@link GetSizes} does. */
  public record GetSize(DomainName internalName, long first, ActorRef<DomainSizes> replyTo)
      implements HealthRequest {
    @Override
    public void respond(HealthHost host) {
      long chunks = host.catalog.find(internalName).map(CatalogEntry::chunks).orElse(0L);
      Stream<PublishedReplica> replicas =
          LongStream.range(first, chunks)
              .mapToObj(number -> host.local.replicaOf(ChunkId.of(number, internalName)))
              .flatMap(Optional::stream);
      replyTo.tell(new DomainSizes(host.sizesOf(replicas)));
    }
  }

  public record DomainSizes(List<DomainSize> domains) implements ControlMessage {}

  private static final long MIN_CACHE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final int CACHE_TIME_FACTOR = 20;

  /** Time within which a client rechecks missing chunks. */
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ClusterView view;
  private final LocalReplicaInventory local;
  private final Catalog catalog;
  private final StoreHealth store;
  private final NodeId self;
  private final LaggingReplicas lagging = new LaggingReplicas();
  private final BadStateTimes badSince = new BadStateTimes();
  private final Cached<NodeHealth> health = new Cached<>(this::sum);
  private final Cached<List<DomainSize>> sizes = new Cached<>(this::sumSizes);
  private BitSet heldBefore = new BitSet();
  private long heldNanos;

  private HealthHost(ActorSystem<?> system) {
    view = ClusterView.get(system);
    local = LocalReplicaInventory.get(system);
    catalog = Catalog.get(system);
    store = StoreHealth.get(system);
    self = view.self().orElseThrow().id();
  }

  public static Behavior<HealthRequest> create() {
    return Behaviors.setup(
        context -> {
          HealthHost host = new HealthHost(context.getSystem());
          return Behaviors.receiveMessage(
              request -> {
                request.respond(host);
                return Behaviors.same();
              });
        });
  }

  /** A cached aggregate over all replicas, recomputed on demand when stale. */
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

  private NodeHealth sum() {
    Membership membership = view.membership();
    lagging.retainOnly(chunk -> local.replicaOf(chunk).isPresent());
    HealthAggregator sum =
        new HealthAggregator(
            self,
            membership.ring(),
            catalog.chunks(),
            member -> isReachable(membership, member),
            local.owned().chunks(),
            replica ->
                lagging.isLagging(replica, System.nanoTime()) || local.longer().areAheadOf(replica),
            local.newer()::mayBeMissedBy);
    local.after(Optional.empty()).stream()
        // Replicas of expired chunks count until all nodes know that these have expired.
        .filter(replica -> !catalog.isDeleted(replica.info().domain()))
        .forEach(sum::add);
    Set<ChunkId> unread = store.unread(chunk -> local.replicaOf(chunk).isPresent());
    sum.addUnread(unread);
    if (System.nanoTime() - heldNanos < RECHECK_NANOS) {
      sum.addHeldBefore(heldBefore);
    }
    heldBefore = sum.held();
    heldNanos = System.nanoTime();
    StoreHealth.Report disk = local.areInMemory() ? StoreHealth.Report.NONE : store.report(local);
    NodeHealth now = sum.toHealth(view.missingNodes(), disk.orDiskError(local.fullReason()));
    return now.with(badSince.update(now.badStates(), Instant.now()), outdated(unread.size()));
  }

  /** A replica that cannot be read may be outdated, and of any domain. */
  private OutdatedReplicas outdated(int unread) {
    return local.newer().isComplete() && unread == 0
        ? OutdatedReplicas.of(
            local.ofDomains().values().stream()
                .filter(
                    replica ->
                        local.newer().isMissedBy(replica) && !catalog.isRemoved(replica.info()))
                .map(replica -> replica.info().domain()))
        : OutdatedReplicas.UNKNOWN;
  }

  private List<DomainSize> sumSizes() {
    return sizesOf(
        local.after(Optional.empty()).stream()
            .filter(replica -> !catalog.isRemoved(replica.info())));
  }

  private List<DomainSize> sizesOf(Stream<PublishedReplica> replicas) {
    Membership membership = view.membership();
    Map<DomainName, DomainSize> sums = new HashMap<>();
    replicas
        .filter(
            replica ->
                HealthAggregator.representsChunk(
                    replica, member -> isReachable(membership, member)))
        .forEach(
            replica ->
                sums.merge(replica.info().domain(), DomainSize.of(replica), DomainSize::plus));
    return List.copyOf(sums.values());
  }

  private static boolean isReachable(Membership membership, ReplicaId member) {
    return Long.valueOf(member.store()).equals(membership.stores().get(member.node()))
        && membership.reachable().contains(member.node());
  }
}
