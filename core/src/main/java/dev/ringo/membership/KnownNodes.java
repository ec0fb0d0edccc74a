package dev.ringo.membership;

import dev.ringo.membership.KnownNode.State;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The stores that belong to the cluster, whether they are running or not. Unlike the {@link
 * Roster}, the set does not shrink when a store is merely absent, so only one side of a network
 * partition has a majority of it, unless an operator forgets the other side.
 *
 * <p>Nodes exchange and {@link #merge} their sets in any order. A store that was written off and
 * returns refutes that with a higher version, as in SWIM (Das, Gupta and Motivala 2002).
 *
 * <p>Pure and immutable.
 */
public record KnownNodes(Map<StoreId, KnownNode> byStore) {

  public static final KnownNodes NONE = new KnownNodes(Map.of());

  /** The number of former members to remember. Those that departed first are dropped first. */
  static final int MAX_FORMER = 256;

  public KnownNodes {
    byStore = Map.copyOf(byStore);
  }

  public List<KnownNode> all() {
    return List.copyOf(new TreeMap<>(byStore).values());
  }

  public Stream<KnownNode> in(State... states) {
    return byStore.values().stream().filter(node -> List.of(states).contains(node.state()));
  }

  public Optional<KnownNode> find(StoreId store) {
    return Optional.ofNullable(byStore.get(store));
  }

  /** Returns the set with the newer record of each store. */
  public KnownNodes merge(Collection<KnownNode> others) {
    if (others.stream().allMatch(node -> node.equals(byStore.get(node.store())))) {
      return this;
    }
    Map<StoreId, KnownNode> merged = new TreeMap<>(byStore);
    others.forEach(node -> merged.merge(node.store(), node, KnownNode::merge));
    List.copyOf(merged.values()).stream()
        .filter(node -> node.state() != State.MEMBER)
        .sorted(Comparator.comparingLong(KnownNode::version).reversed())
        .skip(MAX_FORMER)
        .forEach(node -> merged.remove(node.store()));
    return new KnownNodes(merged);
  }

  /** Returns the set with the selected stores in another state. */
  public KnownNodes mark(Predicate<KnownNode> selected, State state) {
    return merge(
        byStore.values().stream()
            .filter(node -> node.state() != state && selected.test(node))
            .map(node -> node.in(state, nextVersion()))
            .toList());
  }

  private long nextVersion() {
    return 1 + byStore.values().stream().mapToLong(KnownNode::version).max().orElse(0);
  }

  /** Records that a store is certainly a member now, under this name and address. */
  public KnownNodes confirm(KnownNode member) {
    KnownNode known = byStore.getOrDefault(member.store(), member);
    boolean isCurrent =
        known.state() == State.MEMBER
            && known.name().equals(member.name())
            && known.address().equals(member.address());
    return merge(List.of(isCurrent ? known : member.in(State.MEMBER, nextVersion())));
  }

  /**
   * Retires the absent stores whose node id has another store, or whose address a new store has
   * taken. A known store that only moved to the address replaces nothing.
   *
   * @param serving the members that are up
   */
  public KnownNodes retireReplaced(Collection<KnownNode> serving, Predicate<StoreId> isMember) {
    return mark(
        old ->
            old.state() != State.FORGOTTEN
                && !isMember.test(old.store())
                && serving.stream().anyMatch(member -> replaces(member, old)),
        State.RETIRED);
  }

  private boolean replaces(KnownNode member, KnownNode old) {
    return member.store().node().equals(old.store().node())
        || (member.address().equals(old.address())
            && find(member.store()).filter(it -> it.equals(member.with(it.history()))).isPresent());
  }

  /**
   * Whether the reachable stores are more than half of the known members.
   *
   * @param unidentified the number of further members, of which only an address is known
   */
  public boolean hasMajority(Predicate<StoreId> isReachable, int unidentified) {
    long reachable = in(State.MEMBER).map(KnownNode::store).filter(isReachable).count();
    return 2 * reachable > in(State.MEMBER).count() + unidentified;
  }

  /** Returns the addresses of stores in some states, except those that a member has now. */
  public Set<String> addressesOf(State... states) {
    Set<String> addresses = new HashSet<>();
    in(states).forEach(node -> addresses.add(node.address()));
    in(State.MEMBER).forEach(node -> addresses.remove(node.address()));
    return addresses;
  }

  /** Returns a known store's record with the next stamp of its current run. */
  public KnownNode stamp(StoreId store, StoreHistory.Run current, long nowMillis) {
    KnownNode node = find(store).orElseThrow();
    return node.with(node.history().stamp(current, nowMillis, rollbackVersion()));
  }

  /** Whether a running store needs a stamp to show that it has outlasted what is known. */
  public boolean needsStamp(StoreId store, StoreHistory.Run current) {
    StoreHistory history = find(store).orElseThrow().history();
    return history.isOutlived() || !history.run().equals(current) || hasMissedRollback(history);
  }

  /** Records that a running member has seen some stores depart. */
  public KnownNodes markOutlived(Predicate<StoreId> hasDeparted) {
    return merge(
        notOutlived()
            .filter(node -> hasDeparted.test(node.store()))
            .map(node -> node.with(node.history().markOutlived()))
            .toList());
  }

  /**
   * Returns the members that nobody saw depart. An absent one may have been the last to run, and
   * have accepted puts alone (Skeen, "Determining the Last Process to Fail", 1985). The departure
   * of a store that is {@linkplain StoreHistory.Run#ahead ahead} does not count.
   */
  public Stream<KnownNode> notOutlived() {
    return in(State.MEMBER)
        .filter(node -> !node.history().isOutlived() || node.history().run().ahead());
  }

  /**
   * Returns the absent stores among some that have not run since one of them was rolled back. They
   * alone may have writes that it acknowledged.
   */
  public List<KnownNode> awaitedAfterRollback(
      Collection<StoreId> stores, Predicate<StoreId> isPresent) {
    List<KnownNode> members = in(State.MEMBER).filter(it -> stores.contains(it.store())).toList();
    if (members.stream()
        .noneMatch(it -> it.history().rolledBack() > 0 && isPresent.test(it.store()))) {
      return List.of();
    }
    return members.stream()
        .filter(node -> !isPresent.test(node.store()) && hasMissedRollback(node.history()))
        .toList();
  }

  private boolean hasMissedRollback(StoreHistory history) {
    return !history.equals(StoreHistory.NONE) && history.run().rollbacksSeen() < rollbackVersion();
  }

  /** Returns a number that grows whenever a rolled-back directory is detected. */
  public long rollbackVersion() {
    long sum = 0;
    for (KnownNode node : byStore.values()) {
      sum += node.history().rolledBack();
    }
    return sum;
  }

  /** Marks the voters of two rosters that have {@linkplain Roster#hasDivergedFrom diverged}. */
  public KnownNodes markSplit(Roster one, Roster other) {
    return merge(
        Stream.concat(one.voters().stream(), other.voters().stream())
            .flatMap(store -> find(store).stream())
            .map(node -> node.withSplit(Math.max(one.number(), other.number()), 0))
            .toList());
  }

  /** Returns the stores that are {@linkplain KnownNode#isUnmerged unmerged}. */
  public List<KnownNode> unmerged() {
    return byStore.values().stream().filter(KnownNode::isUnmerged).toList();
  }

  /** Ends the splits in some earlier records. A split that was marked since then remains. */
  public KnownNodes markMerged(Collection<KnownNode> compared) {
    return merge(compared.stream().map(it -> it.withSplit(it.splitAt(), it.splitAt())).toList());
  }

  /** Returns a number that changes whenever a store is forgotten or a split is marked; 0 before. */
  public long divergenceVersion() {
    long sum = 0;
    for (KnownNode node : byStore.values()) {
      sum += node.forgottenAt() + node.splitAt();
    }
    return sum;
  }

  /** Returns the Lamport time at which a store was last forgotten; 0 if none is known. */
  public long lastForgottenAt() {
    return byStore.values().stream().mapToLong(KnownNode::forgottenAt).max().orElse(0);
  }

  /** Returns a number that changes whenever a store is forgotten. */
  public long forgetVersion() {
    long sum = 0;
    for (KnownNode node : byStore.values()) {
      sum += node.forgottenAt();
    }
    return sum;
  }
}
