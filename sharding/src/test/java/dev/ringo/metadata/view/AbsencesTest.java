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
    absences.update(membership(members, reachable), member -> false);
  }

  private static Membership membership(Set<NodeId> members, Set<NodeId> reachable) {
    Map<NodeId, String> hosts = mapOf(members, member -> "host");
    return new Membership(
        Ring.of(hosts, 1),
        mapOf(members, AbsencesTest::addressOf),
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
}
