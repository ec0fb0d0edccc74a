package dev.ringo.metadata.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.membership.MaxClique.BrokenLink;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** The largest sets of members that reach each other. Members are numbers, with stores first. */
final class MaxCliqueTest {

  private static List<Integer> range(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  private static Set<Integer> largest(
      int stores, int others, List<BrokenLink<Integer>> brokenLinks) {
    return MaxClique.largest(range(0, stores), range(stores, stores + others), brokenLinks);
  }

  private static List<BrokenLink<Integer>> randomBrokenLinks(int members, Random random) {
    List<BrokenLink<Integer>> brokenLinks = new ArrayList<>();
    double share = random.nextDouble();
    for (int i = 0; i < members; i++) {
      for (int j = 0; j < members; j++) {
        if (i != j && random.nextDouble() < share * share) {
          brokenLinks.add(new BrokenLink<>(i, j));
        }
      }
    }
    return brokenLinks;
  }

  private static boolean allReach(Set<Integer> members, List<BrokenLink<Integer>> brokenLinks) {
    return brokenLinks.stream()
        .noneMatch(
            brokenLink ->
                members.contains(brokenLink.one()) && members.contains(brokenLink.other()));
  }

  /** Applies the rule of the class literally, to every possible set. */
  private static Set<Integer> bestOfAll(
      int stores, int others, List<BrokenLink<Integer>> brokenLinks) {
    Comparator<Set<Integer>> better =
        Comparator.<Set<Integer>>comparingLong(
                set -> set.stream().filter(member -> member < stores).count())
            .thenComparing(set -> stores > 0 && set.contains(0))
            .thenComparing(Set::size)
            .thenComparing(MaxCliqueTest::hasTheFirstDifference);
    return IntStream.range(0, 1 << (stores + others))
        .mapToObj(MaxCliqueTest::members)
        .filter(set -> allReach(set, brokenLinks))
        .max(better)
        .orElseThrow();
  }

  private static int hasTheFirstDifference(Set<Integer> one, Set<Integer> other) {
    Set<Integer> different = new TreeSet<>(one);
    different.addAll(other);
    different.removeIf(member -> one.contains(member) && other.contains(member));
    return different.isEmpty() ? 0 : one.contains(different.iterator().next()) ? 1 : -1;
  }

  private static Set<Integer> members(int bits) {
    Set<Integer> members = new HashSet<>();
    for (int i = 0; 1 << i <= bits; i++) {
      if ((bits & 1 << i) != 0) {
        members.add(i);
      }
    }
    return members;
  }

  @Property(tries = 1000)
  void itIsTheBestOfAllSets(
      @ForAll @IntRange(max = 7) int stores,
      @ForAll @IntRange(max = 4) int others,
      @ForAll long seed) {
    List<BrokenLink<Integer>> brokenLinks = randomBrokenLinks(stores + others, new Random(seed));
    assertThat(largest(stores, others, brokenLinks))
        .isEqualTo(bestOfAll(stores, others, brokenLinks));
  }

  @Property(tries = 300)
  void theOrderAndDirectionOfReportsDoNotMatter(
      @ForAll @IntRange(min = 1, max = 12) int stores, @ForAll long seed) {
    Random random = new Random(seed);
    List<BrokenLink<Integer>> brokenLinks = randomBrokenLinks(stores + 5, random);
    List<BrokenLink<Integer>> told =
        new ArrayList<>(
            brokenLinks.stream()
                .map(brokenLink -> new BrokenLink<>(brokenLink.other(), brokenLink.one()))
                .toList());
    told.addAll(brokenLinks.subList(0, brokenLinks.size() / 2));
    Collections.shuffle(told, random);
    assertThat(largest(stores, 5, told)).isEqualTo(largest(stores, 5, brokenLinks));
  }

  @Property(tries = 200)
  void onlyAnIsolatedMemberIsRemoved(
      @ForAll @IntRange(min = 3, max = 100) int stores,
      @ForAll @IntRange(max = 20) int others,
      @ForAll long seed) {
    Random random = new Random(seed);
    int lost = random.nextInt(stores);
    // In a large cluster, each member watches only some others.
    List<BrokenLink<Integer>> brokenLinks =
        range(0, stores).stream()
            .filter(store -> store != lost)
            .filter(store -> store < 2 || random.nextBoolean())
            .map(store -> new BrokenLink<>(store, lost))
            .toList();
    Set<Integer> kept = new HashSet<>(range(0, stores + others));
    if (brokenLinks.size() > 1) {
      kept.remove(lost);
      assertThat(largest(stores, others, brokenLinks)).isEqualTo(kept);
    }
  }

  /** Each member watches nine others, as in Akka. Half of the links are broken: too many sets. */
  @Property(tries = 10)
  @Tag("system")
  void manyMembersAreDecidedToo(@ForAll long seed) {
    Random random = new Random(seed);
    List<BrokenLink<Integer>> brokenLinks = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      for (int j = 1; j <= 9; j++) {
        if (random.nextBoolean()) {
          brokenLinks.add(new BrokenLink<>(i, (i + j) % 200));
        }
      }
    }
    Set<Integer> kept = largest(150, 50, brokenLinks);
    assertThat(allReach(kept, brokenLinks)).isTrue();
    assertThat(range(0, 200).stream().filter(member -> !kept.contains(member)))
        .allSatisfy(
            member -> {
              Set<Integer> more = new HashSet<>(kept);
              more.add(member);
              assertThat(allReach(more, brokenLinks)).isFalse();
            });
  }

  @Test
  void anEvenSplitOfAHundredMembersIsResolved() {
    List<BrokenLink<Integer>> brokenLinks = new ArrayList<>();
    range(0, 100).stream()
        .filter(i -> i % 2 == 1)
        .forEach(i -> range(0, 50).forEach(j -> brokenLinks.add(new BrokenLink<>(i, 2 * j))));
    assertThat(largest(100, 2, brokenLinks))
        .hasSize(52)
        .allMatch(member -> member % 2 == 0 || member > 99);
  }

  @Test
  void allStayWithoutAPartition() {
    assertThat(largest(5, 3, List.of())).hasSize(8);
    assertThat(largest(5, 3, List.of(new BrokenLink<>(1, 77), new BrokenLink<>(1, 1)))).hasSize(8);
    assertThat(largest(0, 0, List.of())).isEmpty();
  }
}
