package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.D;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.UniqueElements;
import org.junit.jupiter.api.Test;

class ReplicaSetTest {

  private static ReplicaSet replicas(List<Integer> numbers) {
    return new ReplicaSet(numbers.stream().map(Scripts::replica).toList());
  }

  private static Set<ReplicaId> set(Set<Integer> numbers) {
    Set<ReplicaId> set = new HashSet<>();
    numbers.forEach(number -> set.add(Scripts.replica(number)));
    return set;
  }

  @Property
  void theMajorityHasReachedWhatMoreThanHalfHave(
      @ForAll @Size(min = 1, max = 7) List<@IntRange(min = 0, max = 9) Integer> reached) {
    ReplicaSet replicas = replicas(List.of(0, 1, 2, 3, 4, 5, 6).subList(0, reached.size()));
    long model = 0;
    for (int index = 0; index <= 9; index++) {
      int goal = index;
      if (2 * reached.stream().filter(one -> one >= goal).count() > reached.size()) {
        model = index;
      }
    }
    assertThat(
            replicas.reachedByMajority(
                replica -> reached.get((int) replica.node().position().high())))
        .isEqualTo(model);
    assertThat(
            replicas.reachedByAll(replica -> reached.get((int) replica.node().position().high())))
        .isEqualTo(reached.stream().mapToInt(one -> one).min().orElseThrow());
  }

  @Property
  void aMajorityIsMoreThanHalf(
      @ForAll @Size(min = 1, max = 7) @UniqueElements
          List<@IntRange(min = 1, max = 9) Integer> members,
      @ForAll Set<@IntRange(min = 1, max = 9) Integer> some) {
    long among = members.stream().filter(some::contains).count();
    assertThat(replicas(members).hasMajority(set(some))).isEqualTo(2 * among > members.size());
  }

  @Property
  void majoritiesOfReplicaSetsOneStepApartOverlap(
      @ForAll @Size(min = 1, max = 5) @UniqueElements List<@IntRange(min = 1, max = 6) Integer> one,
      @ForAll @Size(min = 1, max = 5) @UniqueElements
          List<@IntRange(min = 1, max = 6) Integer> other,
      @ForAll Set<@IntRange(min = 1, max = 6) Integer> some) {
    Set<Integer> rest = new HashSet<>(List.of(1, 2, 3, 4, 5, 6));
    rest.removeAll(some);
    boolean apart = replicas(one).hasMajority(set(some)) && replicas(other).hasMajority(set(rest));
    assertThat(apart && replicas(one).isOneStepFrom(replicas(other))).isFalse();
  }

  @Test
  void aStepAddsOrRemovesOne() {
    ReplicaSet three = new ReplicaSet(List.of(A, B, C));
    assertThat(three.isOneStepFrom(three)).isTrue();
    assertThat(three.isOneStepFrom(three.with(D))).isTrue();
    assertThat(three.isOneStepFrom(three.without(A))).isTrue();
    assertThat(three.isOneStepFrom(three.without(A).with(D))).isFalse();
    assertThat(three.without(D)).isEqualTo(three);
  }

  @Test
  void replicasAreOneOrMoreAndDistinct() {
    assertThatThrownBy(() -> new ReplicaSet(List.of()))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new ReplicaSet(List.of(A, A)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
