package dev.ringo.metadata.view;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.cluster.UniqueAddress;
import dev.ringo.cluster.Membership;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class AbsencesTest {

  private static final NodeId A = NodeId.parse("0a".repeat(16));
  private static final NodeId B = NodeId.parse("0b".repeat(16));

  private final Absences absences = new Absences();

  private void see(Set<NodeId> members, Set<NodeId> reachable) {
    absences.update(membership(members, reachable, AbsencesTest::addressOf), member -> false);
  }

  private static Membership membership(
      Set<NodeId> members, Set<NodeId> reachable, Function<NodeId, UniqueAddress> process) {
    Map<NodeId, String> hosts = mapOf(members, member -> "host");
    return new Membership(
        Ring.of(hosts, 1),
        mapOf(members, process),
        hosts,
        mapOf(members, member -> (long) member.hashCode()),
        Set.of(),
        reachable,
        true);
  }

  private static <T> Map<NodeId, T> mapOf(Set<NodeId> members, Function<NodeId, T> value) {
    return members.stream().collect(Collectors.toMap(member -> member, value));
  }

  private static UniqueAddress addressOf(NodeId node) {
    return new UniqueAddress(new Address("akka", "ringo", node.toString(), 1), 1L);
  }

  @Test
  void aStoreIsAbsentOnlyWhileItIsNoMember() {
    see(Set.of(A, B), Set.of(A));
    assertThat(absences.of(B, B.hashCode())).isZero();
    see(Set.of(A), Set.of(A));
    assertThat(absences.of(B, B.hashCode())).isPositive();
    see(Set.of(A, B), Set.of(A, B));
    assertThat(absences.of(B, B.hashCode())).isZero();
  }

  /** A store that announced it was leaving, crashed and restarted is no longer leaving. */
  @Test
  void aStoreWithAnotherProcessCountsAsRestarted() {
    Set<NodeId> both = Set.of(A, B);
    Membership before = membership(both, both, AbsencesTest::addressOf);
    Membership now =
        membership(
            both,
            both,
            node -> new UniqueAddress(addressOf(node).address(), node.equals(A) ? 1L : 2L));
    assertThat(now.storesNotRestartedSince(before)).containsExactly((long) A.hashCode());
  }
}
