package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.cluster.UniqueAddress;
import dev.ringo.membership.KnownNode;
import dev.ringo.membership.KnownNodes;
import dev.ringo.membership.StoreHistory;
import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class LastNodesTest {

  private static final StoreId A = new StoreId(NodeId.random(), 1);
  private static final StoreId B = new StoreId(NodeId.random(), 2);

  private final LastNodes last = new LastNodes();
  private Predicate<UniqueAddress> hasReported = any -> true;
  private KnownNodes known =
      KnownNodes.NONE.merge(
          List.of(KnownNode.joined(A, "a", "a:1"), KnownNode.joined(B, "b", "b:1")));

  private void stampB(boolean isAhead) {
    StoreHistory.Run run = known.find(B).orElseThrow().history().run();
    known = known.merge(List.of(known.stamp(B, run.withAhead(isAhead), 10)));
  }

  private static Membership members(long uid, StoreId... up) {
    return members(uid, Set.of(), up);
  }

  private static Membership members(long uid, Set<NodeId> joining, StoreId... all) {
    Map<NodeId, UniqueAddress> addresses = new HashMap<>();
    Map<NodeId, Long> stores = new HashMap<>();
    for (StoreId store : all) {
      Address address = new Address("akka", "ringo", "host", (int) store.store());
      addresses.put(store.node(), new UniqueAddress(address, uid));
      stores.put(store.node(), store.store());
    }
    return new Membership(
        Ring.of(Map.of(), 1), addresses, Map.of(), stores, joining, stores.keySet(), true);
  }

  private List<String> onClient(Membership now) {
    last.observe(known, now, hasReported);
    last.update(known, now);
    return last.names();
  }

  private List<String> onStore(Membership now) {
    last.observe(known, now, hasReported);
    known = last.witness(known, now);
    return onClient(now);
  }

  @Test
  void aStoreThatDepartsIsAwaitedOnlyIfItIsAhead() {
    stampB(true);
    assertThat(onStore(members(1, A, B))).isEmpty();
    assertThat(onStore(members(1, A))).containsExactly("b");
    assertThat(onStore(members(1, A, B))).isEmpty();
    stampB(false);
    assertThat(onStore(members(1, A))).isEmpty();
  }

  @Test
  void aStoreThatDepartsIsAwaitedUntilItsReportIsHandled() {
    stampB(false);
    hasReported = members(1, A).addresses()::containsValue;
    onStore(members(1, A, B));
    assertThat(onStore(members(1, A))).containsExactly("b");

    hasReported = any -> true;
    assertThat(onStore(members(1, A))).isEmpty();
    assertThat(known.notOutlived()).isEmpty();
  }

  @Test
  void aCrashWhileJoiningStartsNoWait() {
    stampB(false);
    known = known.markOutlived(B::equals);
    onStore(members(1, Set.of(B.node()), A, B));
    stampB(false);

    assertThat(onStore(members(1, A))).isEmpty();
  }

  @Test
  void aCrashWhileJoiningEndsNoWait() {
    stampB(false);
    onStore(members(1, Set.of(B.node()), A, B));
    stampB(false);
    assertThat(onStore(members(1, A))).containsExactly("b");
  }

  @Test
  void aClientMemberTrustsADepartureOnlyWhileAStoreKeepsRunning() {
    stampB(false);
    assertThat(onClient(members(1, A, B))).isEmpty();
    assertThat(onClient(members(1, A))).isEmpty();
    assertThat(onClient(members(1, A, B))).isEmpty();
    assertThat(onClient(members(2, A))).containsExactly("b");
  }
}
