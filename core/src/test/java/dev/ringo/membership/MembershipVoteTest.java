package dev.ringo.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.membership.MembershipVote.Decided;
import dev.ringo.membership.MembershipVote.Outgoing;
import dev.ringo.membership.MembershipVote.State;
import dev.ringo.ring.NodeId;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MembershipVoteTest {

  private final Map<StoreId, MembershipVote> stores = new HashMap<>();

  private static StoreId voter(int number) {
    return new StoreId(NodeId.parse("%032x".formatted(number)), number);
  }

  private static NavigableSet<StoreId> voters(int... numbers) {
    return Arrays.stream(numbers)
        .mapToObj(MembershipVoteTest::voter)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Roster roster(int... numbers) {
    return new Roster(1, voters(numbers), List.of());
  }

  /** Creates stores that all know the same roster, with all of them as voters. */
  private void start(int count) {
    Roster all = roster(IntStream.rangeClosed(1, count).toArray());
    all.voters().forEach(one -> stores.put(one, knowing(one, all)));
  }

  private static MembershipVote knowing(StoreId self, Roster roster) {
    MembershipVote vote = new MembershipVote(self, State.NEW);
    vote.receive(new Decided(voter(99), roster));
    return vote;
  }

  /** Delivers messages between some of the stores until there are none. */
  private void deliver(List<Outgoing> first, int... reached) {
    Set<StoreId> there = voters(reached);
    Queue<Outgoing> inFlight = new ArrayDeque<>(first);
    while (!inFlight.isEmpty()) {
      Outgoing sent = inFlight.remove();
      if (there.contains(sent.to())) {
        inFlight.addAll(stores.get(sent.to()).receive(sent.message()));
      }
    }
  }

  @Test
  void aMajorityOrHalfWithTheLowestIdDecides() {
    assertThat(roster(1, 2, 3, 4, 5).isDecidedBy(voters(3, 4, 5), Set.of())).isTrue();
    assertThat(roster(1, 2, 3, 4, 5).isDecidedBy(voters(1, 2), Set.of())).isFalse();
    assertThat(roster(1, 2, 3, 4).isDecidedBy(voters(1, 4), Set.of())).isTrue();
    assertThat(roster(1, 2, 3, 4).isDecidedBy(voters(2, 3), Set.of())).isFalse();
    assertThat(roster(1, 2).isDecidedBy(voters(7, 8, 9), Set.of())).isFalse();
  }

  @Test
  void survivorsDecideIfAllOthersAreLost() {
    assertThat(roster(1, 2, 3).isDecidedBy(voters(3), voters(1, 2))).isTrue();
    assertThat(roster(1, 2, 3).isDecidedBy(voters(3), voters(1))).isFalse();
    assertThat(roster(1, 2, 3).isDecidedBy(voters(), voters(1, 2, 3))).isFalse();
  }

  @Test
  void aMemberThatIsReachedAgainIsNotRemovedByLateAnswers() {
    start(3);
    Change without3 = new Change(voters(1, 2), Set.of(33L));
    List<Outgoing> questions = stores.get(voter(1)).propose(without3, Set.of(), Set.of());
    stores.get(voter(1)).withdraw();
    deliver(questions, 1, 2, 3);
    assertThat(stores.get(voter(1)).roster().number()).isEqualTo(1);
    deliver(stores.get(voter(1)).propose(without3, Set.of(), Set.of()), 1, 2, 3);
    assertThat(stores.get(voter(1)).roster().number()).isEqualTo(2);
  }

  @Test
  void aChangeIsDecidedAndAllWhoCanBeReachedLearnOfIt() {
    start(3);
    Change without3 = new Change(voters(1, 2), Set.of(33L));
    deliver(stores.get(voter(1)).propose(without3, Set.of(), Set.of()), 1, 2);
    assertThat(stores.get(voter(2)).roster()).isEqualTo(new Roster(2, voters(1, 2), List.of(33L)));
    assertThat(stores.get(voter(3)).roster().number()).isEqualTo(1);
    // A store that missed the change learns of it when it proposes something itself.
    deliver(
        stores.get(voter(3)).propose(new Change(voters(3), Set.of(11L)), Set.of(), Set.of()),
        1,
        2,
        3);
    assertThat(stores.get(voter(3)).roster()).isEqualTo(stores.get(voter(1)).roster());
  }

  @Test
  void aMinorityDecidesNothing() {
    start(5);
    deliver(
        stores.get(voter(1)).propose(new Change(voters(1, 2), Set.of(3L)), Set.of(), Set.of()),
        1,
        2);
    assertThat(stores.values()).allMatch(store -> store.roster().number() == 1);
  }

  /** Otherwise it would be in a long backoff when the partition heals. */
  @Test
  void aMinorityNeverSkipsAnAttempt() {
    start(5);
    Change change = new Change(voters(1, 2), Set.of(3L));
    for (int i = 0; i < 20; i++) {
      List<Outgoing> first = stores.get(voter(1)).propose(change, voters(1, 2), Set.of());
      List<Outgoing> second = stores.get(voter(2)).propose(change, voters(1, 2), Set.of());
      assertThat(List.of(first, second)).noneMatch(List::isEmpty);
      deliver(second, 1, 2);
      deliver(first, 1, 2);
    }
  }

  /** All stores but the last propose every 500 ms, and do nothing else while they write. */
  @ParameterizedTest
  @CsvSource({"3, 300, 5000", "5, 300, 10000", "3, 2000, 30000"})
  void storesWithSlowDisksDecide(int count, int writeMillis, int limitMillis) {
    start(count);
    Change change = new Change(voters(IntStream.range(1, count).toArray()), Set.of(99L));
    Map<Outgoing, Integer> arrivals = new LinkedHashMap<>();
    int[] freeAt = new int[count];
    int[] dueAt = IntStream.range(0, count).map(i -> 150 * i).toArray();
    for (int now = 0; now < limitMillis && stores.get(voter(1)).roster().number() == 1; now += 10) {
      for (int i = 1; i < count; i++) {
        StoreId self = voter(i);
        MembershipVote store = stores.get(self);
        State before = store.state();
        List<Outgoing> messages = List.of();
        if (now >= freeAt[i] && now >= dueAt[i] && store.roster().number() == 1) {
          dueAt[i] = now + 500;
          messages = store.propose(change, Set.of(), Set.of());
        } else if (now >= freeAt[i]) {
          int time = now;
          Optional<Outgoing> next =
              arrivals.keySet().stream()
                  .filter(sent -> sent.to().equals(self) && arrivals.get(sent) <= time)
                  .min(Comparator.comparing(arrivals::get));
          next.ifPresent(arrivals::remove);
          messages = next.map(sent -> store.receive(sent.message())).orElse(List.of());
          freeAt[i] = store.state().equals(before) ? now : now + writeMillis;
        }
        for (Outgoing sent : messages) {
          if (change.voters().contains(sent.to())) {
            arrivals.putIfAbsent(sent, Math.max(now, freeAt[i]));
          }
        }
      }
    }
    assertThat(stores.get(voter(1)).roster().voters()).isEqualTo(change.voters());
  }

  /** Store 2 has not noticed yet that it cannot reach 3. It would remove 1 to keep 3. */
  @Test
  void noMemberIsRemovedInFavorOfAnUnreachableOne() {
    start(3);
    Change without1 = new Change(voters(2, 3), Set.of(11L));
    deliver(stores.get(voter(2)).propose(without1, voters(2, 3), Set.of()), 1, 2);
    assertThat(stores.values()).allMatch(store -> store.roster().number() == 1);
    Change without3 = new Change(voters(1, 2), Set.of(33L));
    deliver(stores.get(voter(2)).propose(without3, voters(1, 2), Set.of()), 1, 2);
    assertThat(stores.get(voter(1)).roster().voters()).isEqualTo(voters(1, 2));
  }

  /** The store that had the votes for the first change crashes before others know the outcome. */
  @Test
  void aPossiblyDecidedChangeIsProposedAgain() {
    start(3);
    Change first = new Change(voters(1, 2), Set.of(33L));
    List<Outgoing> asks = stores.get(voter(1)).propose(first, Set.of(), Set.of());
    for (Outgoing ask : asks.subList(0, 2)) {
      for (Outgoing promise : stores.get(ask.to()).receive(ask.message())) {
        for (Outgoing propose : stores.get(voter(1)).receive(promise.message())) {
          if (propose.to().equals(voter(2))) {
            stores.get(voter(2)).receive(propose.message());
          }
        }
      }
    }
    Change second = new Change(voters(2, 3), Set.of(11L));
    // The first attempt of the other store has too low a ballot number.
    deliver(stores.get(voter(3)).propose(second, Set.of(), Set.of()), 2, 3);
    deliver(stores.get(voter(3)).propose(second, Set.of(), Set.of()), 2, 3);
    assertThat(stores.get(voter(3)).roster().voters()).isEqualTo(first.voters());
  }

  @Test
  void theLargerOfTwoRostersWithTheSameNumberWins() {
    assertThat(roster(1, 2, 3).isNewerThan(roster(4, 5))).isTrue();
    assertThat(roster(1, 2).isNewerThan(roster(1, 3))).isTrue();
    assertThat(roster(1, 2).isNewerThan(roster(1, 2))).isFalse();
    assertThat(new Roster(2, voters(9), List.of()).isNewerThan(roster(1, 2, 3))).isTrue();
  }
}
