package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.membership.Change;
import dev.ringo.membership.MembershipVote;
import dev.ringo.membership.StoreId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class MembershipWorldTest {

  private static final long SEEDS = 2_000;

  private static List<String> failures(long seeds, MembershipWorld.Rule rule) {
    return LongStream.rangeClosed(1, seeds)
        .parallel()
        .mapToObj(seed -> MembershipWorld.run(seed, rule, Trace.off()))
        .flatMap(Optional::stream)
        .toList();
  }

  @Test
  void aChangeHasOneOutcomeAndPartsOfAClusterBecomeOneAgain() {
    assertThat(failures(SEEDS, MembershipVote::new)).isEmpty();
  }

  /**
   * The former rule: a node that sees most of the members removes the others. Each such decision
   * looks right by itself.
   */
  @Test
  void aRuleThatLooksAtWhoIsLeftNowIsFoundToBeBroken() {
    assertThat(
            failures(
                200,
                (self, state) ->
                    new MembershipVote(self, state) {
                      @Override
                      public List<Outgoing> propose(
                          Change wanted, Set<StoreId> needed, Set<StoreId> lost) {
                        return roster().isDecidedBy(wanted.voters(), lost)
                            ? decide(wanted)
                            : List.of();
                      }
                    }))
        .anyMatch(failure -> failure.contains("has one outcome"));
  }
}
