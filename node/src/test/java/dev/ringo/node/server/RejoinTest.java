package dev.ringo.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RejoinTest {

  private static final Endpoint A = new Endpoint("127.0.0.1", 1);
  private static final Endpoint B = new Endpoint("127.0.0.1", 2);
  private static final Endpoint C = new Endpoint("127.0.0.1", 3);
  private static final Endpoint D = new Endpoint("127.0.0.1", 4);
  private static final List<Endpoint> ALL = List.of(A, B, C);

  @Test
  void theFirstRunningMemberOfAMajorityFormsTheCluster() {
    assertThat(Rejoin.seeds(ALL, ALL, Set.of(), A)).containsExactly(A, B, C);
    assertThat(Rejoin.seeds(ALL, List.of(B, C), Set.of(), B)).containsExactly(B, C);
  }

  @Test
  void allOthersJoin() {
    assertThat(Rejoin.seeds(ALL, ALL, Set.of(), B)).containsExactly(A, C);
    assertThat(Rejoin.seeds(ALL, List.of(B, C), Set.of(), C)).containsExactly(A, B);
  }

  /** The first member may have a new disk. */
  @Test
  void theNextMemberBeginsIfThoseBeforeItOnlyJoin() {
    assertThat(Rejoin.seeds(ALL, ALL, Set.of(A), B)).containsExactly(B, A, C);
    assertThat(Rejoin.seeds(ALL, ALL, Set.of(A), C)).containsExactly(A, B);
  }

  @Test
  void aNodeInAMinorityNeverFormsACluster() {
    assertThat(Rejoin.seeds(ALL, List.of(A), Set.of(), A)).containsExactly(B, C);
    assertThat(Rejoin.seeds(List.of(A, B), List.of(A), Set.of(), A)).containsExactly(B);
    assertThat(Rejoin.seeds(List.of(A, B, C, D), List.of(A, B), Set.of(), A))
        .containsExactly(B, C, D);
  }

  @Test
  void aCommandLineThatNamesTheNodeItselfNamesAllThatAreLeft() {
    assertThat(Rejoin.members(List.of(B, C), List.of(A, D), A, other -> false))
        .containsExactly(A, D);
    assertThat(Rejoin.members(List.of(B, C), List.of(A, C), A, C::equals)).containsExactly(A, C);
    assertThat(Rejoin.members(List.of(B, C), List.of(D), A, other -> false))
        .containsExactly(B, C, D);
    assertThat(Rejoin.members(List.of(B, C), List.of(), A, other -> true)).containsExactly(B, C);
  }

  /** All nodes have to sort the members alike, or each may take itself for the first. */
  @Test
  void membersKeepTheAddressesThatTheyHadInTheCluster() {
    List<Endpoint> names = List.of(new Endpoint("localhost", 1), new Endpoint("localhost", 2));
    assertThat(Rejoin.members(List.of(B), names, A, other -> true)).contains(B).hasSize(2);
  }

  /** The first node of a cluster may have been told to join only itself. */
  @Test
  void theLastMembersCountIfOneOfThemRuns() {
    assertThat(Rejoin.members(List.of(B, C), List.of(A), A, C::equals)).containsExactly(B, C, A);
  }

  @Test
  void theBackoffEventuallyExceedsAnyReplyLatency() {
    long[] answerTimes = {3, 10, 60};
    for (long answerTime : answerTimes) {
      long askedAt = 0;
      long now = 0;
      while (now - askedAt < answerTime) {
        now++;
        askedAt = Rejoin.isRetryDue(0, askedAt, now) ? now : askedAt;
        assertThat(now).as("an answer after %d s", answerTime).isLessThan(10 * answerTime);
      }
    }
  }
}
