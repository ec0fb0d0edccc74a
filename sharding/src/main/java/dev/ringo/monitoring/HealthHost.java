package dev.ringo.monitoring;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.replica.LocalCopies;
import dev.ringo.replica.StoreHealth;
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
 * The actor that reports the state of this node's copies. It reuses a report for at least 250 ms,
 * and so long that computing reports takes less than a twentieth of a core, unless a client needs a
 * new one.
 */
public final class HealthHost {

  public static final String NAME = "ringo-health";

  /** A question to a node about its copies. */
  public sealed interface HealthRequest extends ControlMessage {
    void answer(HealthHost host);
  }

  /**
   * Asks for the state of all copies on a node.
   *
   * @param anew whether a report of some seconds ago would not do
   */
  public record AskForHealth(boolean anew, ActorRef<NodeHealth> replyTo) implements HealthRequest {
    @Override
    public void answer(HealthHost host) {
      replyTo.tell(host.health.get(anew));
    }
  }

  /**
   * Asks for the sizes of domains, as far as copies on this node speak for their chunks.
   *
   * @param after the last domain to omit, in the order of names; empty to omit none before {@code
   *     last}
   */
  public record AskForSizes(
      Optional<DomainName> after, DomainName last, ActorRef<DomainSizes> replyTo)
      implements HealthRequest {

    private boolean covers(DomainName domain) {
      String name = domain.given().latin1();
      return after.filter(before -> name.compareTo(before.given().latin1()) <= 0).isEmpty()
          && name.compareTo(last.given().latin1()) <= 0;
    }

    @Override
    public void answer(HealthHost host) {
      replyTo.tell(
          new DomainSizes(
              host.sizes.get(false).stream().filter(size -> covers(size.domain())).toList()));
    }
  }

  /** Asks for the size of a domain's chunks from {@code first} on, as {@link AskForSizes} does. */
  public record AskForSize(DomainName kept, long first, ActorRef<DomainSizes> replyTo)
      implements HealthRequest {
    @Override
    public void answer(HealthHost host) {
      long chunks = host.catalog.find(kept).map(CatalogEntry::chunks).orElse(0L);
      Stream<PublishedCopy> copies =
          LongStream.range(first, chunks)
              .mapToObj(number -> host.local.copyOf(ChunkId.of(number, kept)))
              .flatMap(Optional::stream);
      replyTo.tell(new DomainSizes(host.sizesOf(copies)));
    }
  }

  public record DomainSizes(List<DomainSize> domains) implements ControlMessage {}

  private static final long SHORTEST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final int REST = 20;

  /** Time within which a client takes its second look at missing chunks. */
  private static final long SECOND_LOOK_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ClusterView view;
  private final LocalCopies local;
  private final Catalog catalog;
  private final StoreHealth store;
  private final NodeId self;
  private final LateCopies late = new LateCopies();
  private final BadStateTimes badSince = new BadStateTimes();
  private final Reused<NodeHealth> health = new Reused<>(this::sum);
  private final Reused<List<DomainSize>> sizes = new Reused<>(this::sumSizes);
  private BitSet heldBefore = new BitSet();
  private long heldNanos;

  private HealthHost(ActorSystem<?> system) {
    view = ClusterView.get(system);
    local = LocalCopies.get(system);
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
                request.answer(host);
                return Behaviors.same();
              });
        });
  }

  /** A sum over all copies, computed again on demand if it is too old. */
  static final class Reused<T> {

    private final Supplier<T> sum;
    private T latest;
    private long summedNanos;
    private long reusedNanos;

    Reused(Supplier<T> sum) {
      this.sum = sum;
    }

    T get(boolean anew) {
      long began = System.nanoTime();
      if (latest == null || began - summedNanos >= (anew ? SHORTEST_NANOS : reusedNanos)) {
        latest = sum.get();
        summedNanos = System.nanoTime();
        reusedNanos = Math.max(SHORTEST_NANOS, REST * (summedNanos - began));
      }
      return latest;
    }
  }

  private NodeHealth sum() {
    Membership membership = view.membership();
    late.keepOnly(chunk -> local.copyOf(chunk).isPresent());
    CopySum sum =
        new CopySum(
            self,
            membership.ring(),
            catalog.chunks(),
            member -> isThere(membership, member),
            local.owned().chunks(),
            copy -> late.isLate(copy, System.nanoTime()) || local.longer().areAheadOf(copy),
            local.newer()::mayBeMissedBy);
    local.after(Optional.empty()).stream()
        // Copies of expired chunks count until all nodes know that these have expired.
        .filter(copy -> !catalog.isDeleted(copy.info().domain()))
        .forEach(sum::add);
    Set<ChunkId> unread = store.unread(chunk -> local.copyOf(chunk).isPresent());
    sum.addUnread(unread);
    if (System.nanoTime() - heldNanos < SECOND_LOOK_NANOS) {
      sum.addHeldBefore(heldBefore);
    }
    heldBefore = sum.held();
    heldNanos = System.nanoTime();
    StoreHealth.Report disk = local.areInMemory() ? StoreHealth.Report.NONE : store.report(local);
    NodeHealth now = sum.toHealth(view.missingNodes(), disk.orTrouble(local.fullness()));
    return now.with(badSince.note(now.badStates(), Instant.now()), outdated(unread.size()));
  }

  /** A copy that cannot be read may be outdated, and of any domain. */
  private OutdatedCopies outdated(int unread) {
    return local.newer().isComplete() && unread == 0
        ? OutdatedCopies.of(
            local.ofDomains().values().stream()
                .filter(copy -> local.newer().isMissedBy(copy) && !catalog.isGone(copy.info()))
                .map(copy -> copy.info().domain()))
        : OutdatedCopies.UNKNOWN;
  }

  private List<DomainSize> sumSizes() {
    return sizesOf(
        local.after(Optional.empty()).stream().filter(copy -> !catalog.isGone(copy.info())));
  }

  private List<DomainSize> sizesOf(Stream<PublishedCopy> copies) {
    Membership membership = view.membership();
    Map<DomainName, DomainSize> sums = new HashMap<>();
    copies
        .filter(copy -> CopySum.speaks(copy, member -> isThere(membership, member)))
        .forEach(copy -> sums.merge(copy.info().domain(), DomainSize.of(copy), DomainSize::plus));
    return List.copyOf(sums.values());
  }

  private static boolean isThere(Membership membership, ReplicaId member) {
    return Long.valueOf(member.store()).equals(membership.stores().get(member.node()))
        && membership.reachable().contains(member.node());
  }
}
