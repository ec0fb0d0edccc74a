package dev.ringo.catalog;

import dev.ringo.retention.Decision;
import dev.ringo.retention.DomainRules;
import dev.ringo.retention.RuleChange;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ringo.retention.DomainRules.Register;
import dev.ringo.ring.DomainName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DomainRulesTest {

  private static final DomainName NAME = DomainName.of("letters");
  private static final byte[] KEY = "k".getBytes(StandardCharsets.UTF_8);
  private final Instant soon = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 1000);

  private static DomainRules rules(RuleChange... changes) {
    return DomainRules.NONE.with(List.of(changes));
  }

  @Test
  void theLastChangeCountsAndNobodyShortensALockForCompliance() {
    DomainRules rules =
        rules(RuleChange.keep(Duration.ofDays(9)), RuleChange.lock(soon), RuleChange.comply(soon));
    assertThat(rules.keep()).contains(Duration.ofDays(9));
    DomainRules later = rules.with(List.of(RuleChange.keep(Duration.ZERO)));
    assertThat(later.keep()).isEmpty();
    assertThat(rules.merge(later)).isEqualTo(later);
    assertThat(later.merge(rules)).isEqualTo(later);

    List<RuleChange> shorter = List.of(RuleChange.comply(soon.minusSeconds(1)));
    assertThat(rules.check(shorter)).isEqualTo(Decision.LOCKED);
    assertThat(rules.with(shorter).complianceEnd()).isEqualTo(soon);
    assertThat(rules.with(List.of(RuleChange.lock(Instant.EPOCH))).lockEnd()).isEqualTo(soon);
    assertThat(rules(RuleChange.lock(Instant.EPOCH)).lockEnd()).isEqualTo(Instant.EPOCH);
  }

  @Test
  void anExpiredChunkStaysWhileItHasAHeldKey() {
    DomainRules rules = DomainRules.NONE;
    for (long chunk = 0; chunk < 4; chunk++) {
      rules = rules.with(rules.expire(chunk, chunk == 1, soon));
    }
    assertThat(rules.first()).isEqualTo(4);
    assertThat(rules.live(0, 7)).containsExactly(1L, 4L, 5L, 6L);
    assertThat(rules.live(2, 7)).containsExactly(4L, 5L, 6L);
    assertThat(rules.expire(1, true, soon)).isEmpty();

    DomainRules released = rules.with(rules.expire(1, false, soon));
    assertThat(released.live(0, 5)).containsExactly(4L);
    assertThat(rules.merge(released)).isEqualTo(released);
    DomainRules heldAgain = released.with(released.expire(1, true, soon));
    assertThat(heldAgain.merge(released).live(0, 5)).containsExactly(1L, 4L);
  }

  @Test
  void onlyWhatWasThereWhenKeepEndedIsKeptForGood() {
    DomainRules ended = rules(RuleChange.first(3)).with(List.of(RuleChange.keep(Duration.ZERO)));
    DomainRules merged = ended.merge(rules(RuleChange.first(5)));
    assertThat(merged.protects(2, soon, soon)).isFalse();
    assertThat(merged.protects(3, soon, soon)).isTrue();
  }

  @Test
  void aDomainThatIsTooLargeKeepsEntriesThatAreNewerThanAllExpiredOnes() {
    Instant fresh = soon.plusSeconds(1);
    Instant now = soon.plusSeconds(100);
    DomainRules rules = rules(RuleChange.keepSize(1));
    rules = rules.with(rules.expire(0, false, soon));
    // The next chunk has restored entries.
    rules = rules.with(rules.expire(1, false, soon.minusSeconds(1000)));
    assertThat(rules.protects(0, soon, now)).isFalse();
    assertThat(rules.protects(0, fresh, now)).isTrue();
    assertThat(rules.protects(0, now.plusSeconds(1), now)).as("from the future").isFalse();
    List<RuleChange> minute = List.of(RuleChange.keep(Duration.ofMinutes(1)));
    assertThat(rules.with(minute).protects(0, fresh, now)).as("too old").isFalse();
    assertThat(rules.with(List.of(RuleChange.keepSize(0))).protects(0, fresh, now)).isFalse();
    DomainRules fromOlderDirectory = rules.with(List.of(RuleChange.first(3)));
    assertThat(fromOlderDirectory.protects(2, fresh, now)).isFalse();
    assertThat(rules.with(rules.expire(2, false, fresh)).protects(0, fresh, now)).isFalse();
  }

  @Test
  void aCopyWithoutTheFreshEntriesDoesNotReleaseTheChunk() {
    Instant now = soon.plusSeconds(100);
    for (RuleChange rule :
        List.of(RuleChange.keepSize(1), RuleChange.keep(Duration.ofSeconds(60)))) {
      DomainRules rules = rules(rule);
      rules = rules.with(rules.expire(0, false, soon));
      assertThat(rules.protects(0, soon, now)).isFalse();
      rules = rules.with(rules.expire(0, true, now));
      assertThat(rules.protects(0, soon, now)).isTrue();
      assertThat(rules.with(rules.expire(1, false, now)).protects(0, soon, now.plusSeconds(60)))
          .isFalse();
    }
  }

  /** Returns which of the chunks 2 to 5 are protected, if their newest entries are an hour old. */
  private List<Long> protectedBy(DomainRules rules) {
    Instant now = soon.minusSeconds(100);
    return Stream.of(2L, 3L, 4L, 5L)
        .filter(chunk -> rules.protects(chunk, now.minusSeconds(3600), now))
        .toList();
  }

  @Test
  void aStricterRuleProtectsOnlyTheChunksThatHadNotExpired() {
    RuleChange minute = RuleChange.keep(Duration.ofMinutes(1));
    DomainRules before = rules(minute, RuleChange.first(3));
    DomainRules alone = before.with(List.of(RuleChange.first(5)));
    for (LongFunction<RuleChange> rule :
        List.<LongFunction<RuleChange>>of(
            days -> RuleChange.lock(soon.plus(Duration.ofDays(days))),
            days -> RuleChange.comply(soon.plus(Duration.ofDays(days))),
            days -> RuleChange.keep(Duration.ofDays(days)))) {
      List<RuleChange> longer = List.of(rule.apply(2));
      DomainRules strict = before.with(List.of(rule.apply(1)));
      assertThat(protectedBy(strict.merge(alone))).containsExactly(3L, 4L, 5L);
      assertThat(protectedBy(strict.merge(alone).with(longer))).containsExactly(3L, 4L, 5L);
      assertThat(protectedBy(strict.merge(alone.with(longer)))).containsExactly(3L, 4L, 5L);
      assertThat(protectedBy(before.with(before.expire(2, true, soon)).with(longer))).contains(2L);

      // Older data directories contain only the rule itself.
      Register plain = new Register(9, rule.apply(1).value());
      DomainRules old = new DomainRules(new TreeMap<>(Map.of(rule.apply(1).rule(), plain)));
      assertThat(protectedBy(alone.merge(old))).hasSize(4);
      assertThat(protectedBy(alone.merge(old).with(longer))).hasSize(4);
    }
    List<RuleChange> lock = List.of(RuleChange.lock(soon));
    DomainRules lifted = before.with(lock).with(List.of(RuleChange.lock(Instant.EPOCH)));
    assertThat(protectedBy(lifted.merge(alone).with(lock))).containsExactly(5L);
    DomainRules small = rules(RuleChange.keep(Duration.ofDays(1)), RuleChange.keepSize(1));
    assertThat(
            protectedBy(
                small.with(List.of(RuleChange.first(5))).with(List.of(RuleChange.keepSize(0)))))
        .containsExactly(5L);
  }

  @Test
  void holdsAreOfAnyBytesAndLimited() {
    byte[] bytes = {0, -1, ' ', 'x'};
    DomainRules rules = rules(RuleChange.hold(bytes, true), RuleChange.hold(KEY, true));
    assertThat(rules.holds(bytes)).isTrue();
    assertThat(rules.holds()).containsExactly(bytes, KEY);
    assertThat(rules.with(List.of(RuleChange.hold(KEY, false))).holds()).containsExactly(bytes);
    assertThat(rules.check(List.of(RuleChange.hold(new byte[65_536], true))))
        .isEqualTo(Decision.TOO_MANY_HOLDS);
  }

  /** Otherwise the held values could never be removed. */
  @Test
  void theLimitForHeldKeysForbidsOnlyMoreOfThem() {
    DomainRules full = rules(RuleChange.hold(new byte[65_536], true));
    for (long chunk = 0; chunk < 9; chunk++) {
      full = full.with(full.expire(chunk, true, soon));
    }
    assertThat(full.check(List.of(RuleChange.hold(new byte[65_536], false))))
        .isEqualTo(Decision.DONE);
    assertThat(full.check(List.of(RuleChange.keep(Duration.ZERO)))).isEqualTo(Decision.DONE);
    assertThat(full.check(List.of(RuleChange.hold(KEY, true)))).isEqualTo(Decision.TOO_MANY_HOLDS);
  }

  @Test
  void chunksThatStayLeaveRoomForHeldKeys() {
    DomainRules rules = rules(RuleChange.hold(new byte[65_400], true));
    for (long chunk = 0; chunk < 30; chunk++) {
      rules = rules.with(rules.expire(chunk, true, soon));
    }
    assertThat(rules.check(List.of(RuleChange.hold(KEY, true)))).isEqualTo(Decision.DONE);
  }

  /** Each node makes some changes, and receives those of the others in a different order. */
  @Test
  void allNodesComeToTheSameRules() {
    Random random = new Random(7);
    for (int run = 0; run < 200; run++) {
      List<RuleSet> nodes = new ArrayList<>(Collections.nCopies(3, RuleSet.EMPTY));
      List<RuleSet> seen = new ArrayList<>();
      for (int step = 0; step < 12; step++) {
        int node = random.nextInt(3);
        RuleChange change =
            switch (random.nextInt(3)) {
              case 0 -> RuleChange.keepSize(random.nextInt(5));
              case 1 -> RuleChange.comply(Instant.ofEpochSecond(random.nextInt(5)));
              default -> RuleChange.hold(KEY, random.nextBoolean());
            };
        nodes.set(node, nodes.get(node).with(NAME, List.of(change)));
        seen.add(nodes.get(node));
        if (random.nextBoolean()) {
          nodes.set(node, nodes.get(node).mergeData(nodes.get((node + 1) % 3)));
        }
      }
      RuleSet inOrder = seen.stream().reduce(RuleSet.EMPTY, RuleSet::mergeData);
      Collections.shuffle(seen, random);
      assertThat(seen.stream().reduce(RuleSet.EMPTY, RuleSet::mergeData)).isEqualTo(inOrder);
    }
  }

  @Test
  void theFileHasTheRules() throws Exception {
    RuleSet rules =
        RuleSet.EMPTY.with(NAME, List.of(RuleChange.keep(Duration.ofDays(1)), RuleChange.first(3)));
    ObjectMapper json = new ObjectMapper();
    String text = json.writeValueAsString(rules);
    assertThat(text)
        .isEqualTo(
            "{\"letters\":{\"registers\":{\"first\":{\"version\":3,\"value\":3},"
                + "\"keep\":{\"version\":1,\"value\":86400},"
                + "\"keep from 0\":{\"version\":1,\"value\":86400}}}}");
    assertThat(json.readValue(text, RuleSet.class)).isEqualTo(rules);
  }
}
