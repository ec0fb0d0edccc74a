package dev.ringo.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.retention.RetentionPolicy.Register;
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

final class RetentionPolicyTest {

  private static final DomainName NAME = DomainName.of("letters");
  private static final byte[] KEY = "k".getBytes(StandardCharsets.UTF_8);
  private final Instant soon = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 1000);

  private static RetentionPolicy policy(PolicyChange... changes) {
    return RetentionPolicy.NONE.with(List.of(changes));
  }

  @Test
  void theLastChangeWinsButAComplianceLockCannotBeShortened() {
    RetentionPolicy policy =
        policy(
            PolicyChange.retentionTime(Duration.ofDays(9)),
            PolicyChange.lock(soon),
            PolicyChange.complianceLock(soon));
    assertThat(policy.retentionTime()).contains(Duration.ofDays(9));
    RetentionPolicy later = policy.with(List.of(PolicyChange.retentionTime(Duration.ZERO)));
    assertThat(later.retentionTime()).isEmpty();
    assertThat(policy.merge(later)).isEqualTo(later);
    assertThat(later.merge(policy)).isEqualTo(later);

    List<PolicyChange> shorter = List.of(PolicyChange.complianceLock(soon.minusSeconds(1)));
    assertThat(policy.check(shorter)).isEqualTo(Decision.LOCKED);
    assertThat(policy.with(shorter).complianceEnd()).isEqualTo(soon);
    assertThat(policy.with(List.of(PolicyChange.lock(Instant.EPOCH))).lockEnd()).isEqualTo(soon);
    assertThat(policy(PolicyChange.lock(Instant.EPOCH)).lockEnd()).isEqualTo(Instant.EPOCH);
  }

  @Test
  void anExpiredChunkStaysWhileItHasAHeldKey() {
    RetentionPolicy policy = RetentionPolicy.NONE;
    for (long chunk = 0; chunk < 4; chunk++) {
      policy = policy.with(policy.expire(chunk, chunk == 1, soon));
    }
    assertThat(policy.first()).isEqualTo(4);
    assertThat(policy.live(0, 7)).containsExactly(1L, 4L, 5L, 6L);
    assertThat(policy.live(2, 7)).containsExactly(4L, 5L, 6L);
    assertThat(policy.expire(1, true, soon)).isEmpty();

    RetentionPolicy released = policy.with(policy.expire(1, false, soon));
    assertThat(released.live(0, 5)).containsExactly(4L);
    assertThat(policy.merge(released)).isEqualTo(released);
    RetentionPolicy heldAgain = released.with(released.expire(1, true, soon));
    assertThat(heldAgain.merge(released).live(0, 5)).containsExactly(1L, 4L);
  }

  @Test
  void unlimitedRetentionProtectsOnlyUnexpiredChunks() {
    RetentionPolicy ended =
        policy(PolicyChange.first(3)).with(List.of(PolicyChange.retentionTime(Duration.ZERO)));
    RetentionPolicy merged = ended.merge(policy(PolicyChange.first(5)));
    assertThat(merged.protects(2, soon, soon)).isFalse();
    assertThat(merged.protects(3, soon, soon)).isTrue();
  }

  @Test
  void aDomainThatIsTooLargeKeepsEntriesThatAreNewerThanAllExpiredOnes() {
    Instant fresh = soon.plusSeconds(1);
    Instant now = soon.plusSeconds(100);
    RetentionPolicy policy = policy(PolicyChange.retentionBytes(1));
    policy = policy.with(policy.expire(0, false, soon));
    // The next chunk has restored entries.
    policy = policy.with(policy.expire(1, false, soon.minusSeconds(1000)));
    assertThat(policy.protects(0, soon, now)).isFalse();
    assertThat(policy.protects(0, fresh, now)).isTrue();
    assertThat(policy.protects(0, now.plusSeconds(1), now)).as("from the future").isFalse();
    List<PolicyChange> minute = List.of(PolicyChange.retentionTime(Duration.ofMinutes(1)));
    assertThat(policy.with(minute).protects(0, fresh, now)).as("too old").isFalse();
    assertThat(policy.with(List.of(PolicyChange.retentionBytes(0))).protects(0, fresh, now))
        .isFalse();
    RetentionPolicy withoutNewest = policy.with(List.of(PolicyChange.first(3)));
    assertThat(withoutNewest.protects(2, fresh, now)).isFalse();
    assertThat(policy.with(policy.expire(2, false, fresh)).protects(0, fresh, now)).isFalse();
  }

  @Test
  void aReplicaWithoutTheFreshEntriesDoesNotReleaseTheChunk() {
    Instant now = soon.plusSeconds(100);
    for (PolicyChange rule :
        List.of(
            PolicyChange.retentionBytes(1), PolicyChange.retentionTime(Duration.ofSeconds(60)))) {
      RetentionPolicy policy = policy(rule);
      policy = policy.with(policy.expire(0, false, soon));
      assertThat(policy.protects(0, soon, now)).isFalse();
      policy = policy.with(policy.expire(0, true, now));
      assertThat(policy.protects(0, soon, now)).isTrue();
      assertThat(policy.with(policy.expire(1, false, now)).protects(0, soon, now.plusSeconds(60)))
          .isFalse();
    }
  }

  /** Returns which of the chunks 2 to 5 are protected, if their newest entries are an hour old. */
  private List<Long> protectedBy(RetentionPolicy policy) {
    Instant now = soon.minusSeconds(100);
    return Stream.of(2L, 3L, 4L, 5L)
        .filter(chunk -> policy.protects(chunk, now.minusSeconds(3600), now))
        .toList();
  }

  @Test
  void aStricterPolicyProtectsOnlyUnexpiredChunks() {
    PolicyChange minute = PolicyChange.retentionTime(Duration.ofMinutes(1));
    RetentionPolicy before = policy(minute, PolicyChange.first(3));
    RetentionPolicy alone = before.with(List.of(PolicyChange.first(5)));
    for (LongFunction<PolicyChange> rule :
        List.<LongFunction<PolicyChange>>of(
            days -> PolicyChange.lock(soon.plus(Duration.ofDays(days))),
            days -> PolicyChange.complianceLock(soon.plus(Duration.ofDays(days))),
            days -> PolicyChange.retentionTime(Duration.ofDays(days)))) {
      List<PolicyChange> longer = List.of(rule.apply(2));
      RetentionPolicy strict = before.with(List.of(rule.apply(1)));
      assertThat(protectedBy(strict.merge(alone))).containsExactly(3L, 4L, 5L);
      assertThat(protectedBy(strict.merge(alone).with(longer))).containsExactly(3L, 4L, 5L);
      assertThat(protectedBy(strict.merge(alone.with(longer)))).containsExactly(3L, 4L, 5L);
      assertThat(protectedBy(before.with(before.expire(2, true, soon)).with(longer))).contains(2L);

      // Older data directories contain only the rule itself.
      Register plain = new Register(9, rule.apply(1).value());
      RetentionPolicy old = new RetentionPolicy(new TreeMap<>(Map.of(rule.apply(1).rule(), plain)));
      assertThat(protectedBy(alone.merge(old))).hasSize(4);
      assertThat(protectedBy(alone.merge(old).with(longer))).hasSize(4);
    }
    List<PolicyChange> lock = List.of(PolicyChange.lock(soon));
    RetentionPolicy lifted = before.with(lock).with(List.of(PolicyChange.lock(Instant.EPOCH)));
    assertThat(protectedBy(lifted.merge(alone).with(lock))).containsExactly(5L);
    RetentionPolicy small =
        policy(PolicyChange.retentionTime(Duration.ofDays(1)), PolicyChange.retentionBytes(1));
    assertThat(
            protectedBy(
                small
                    .with(List.of(PolicyChange.first(5)))
                    .with(List.of(PolicyChange.retentionBytes(0)))))
        .containsExactly(5L);
  }

  @Test
  void heldKeysAreBinaryAndLimitedInSize() {
    byte[] bytes = {0, -1, ' ', 'x'};
    RetentionPolicy policy = policy(PolicyChange.hold(bytes, true), PolicyChange.hold(KEY, true));
    assertThat(policy.holds(bytes)).isTrue();
    assertThat(policy.holds()).containsExactly(bytes, KEY);
    assertThat(policy.with(List.of(PolicyChange.hold(KEY, false))).holds()).containsExactly(bytes);
    assertThat(policy.check(List.of(PolicyChange.hold(new byte[65_536], true))))
        .isEqualTo(Decision.TOO_MANY_HOLDS);
  }

  /** Otherwise the held values could never be removed. */
  @Test
  void theLimitForHeldKeysForbidsOnlyMoreOfThem() {
    RetentionPolicy full = policy(PolicyChange.hold(new byte[65_536], true));
    for (long chunk = 0; chunk < 9; chunk++) {
      full = full.with(full.expire(chunk, true, soon));
    }
    assertThat(full.check(List.of(PolicyChange.hold(new byte[65_536], false))))
        .isEqualTo(Decision.DONE);
    assertThat(full.check(List.of(PolicyChange.retentionTime(Duration.ZERO))))
        .isEqualTo(Decision.DONE);
    assertThat(full.check(List.of(PolicyChange.hold(KEY, true))))
        .isEqualTo(Decision.TOO_MANY_HOLDS);
  }

  @Test
  void retainedChunksLeaveCapacityForHeldKeys() {
    RetentionPolicy policy = policy(PolicyChange.hold(new byte[65_400], true));
    for (long chunk = 0; chunk < 30; chunk++) {
      policy = policy.with(policy.expire(chunk, true, soon));
    }
    assertThat(policy.check(List.of(PolicyChange.hold(KEY, true)))).isEqualTo(Decision.DONE);
  }

  /** Each node makes some changes, and receives those of the others in a different order. */
  @Test
  void allNodesConverge() {
    Random random = new Random(7);
    for (int run = 0; run < 200; run++) {
      List<PolicySet> nodes = new ArrayList<>(Collections.nCopies(3, PolicySet.EMPTY));
      List<PolicySet> seen = new ArrayList<>();
      for (int step = 0; step < 12; step++) {
        int node = random.nextInt(3);
        PolicyChange change =
            switch (random.nextInt(3)) {
              case 0 -> PolicyChange.retentionBytes(random.nextInt(5));
              case 1 -> PolicyChange.complianceLock(Instant.ofEpochSecond(random.nextInt(5)));
              default -> PolicyChange.hold(KEY, random.nextBoolean());
            };
        nodes.set(node, nodes.get(node).plus(NAME, nodes.get(node).of(NAME).with(List.of(change))));
        seen.add(nodes.get(node));
        if (random.nextBoolean()) {
          nodes.set(node, nodes.get(node).mergeData(nodes.get((node + 1) % 3)));
        }
      }
      PolicySet inOrder = seen.stream().reduce(PolicySet.EMPTY, PolicySet::mergeData);
      Collections.shuffle(seen, random);
      assertThat(seen.stream().reduce(PolicySet.EMPTY, PolicySet::mergeData)).isEqualTo(inOrder);
    }
  }

  @Test
  void thePolicyIsPersisted() throws Exception {
    PolicySet policy =
        PolicySet.EMPTY.plus(
            NAME, policy(PolicyChange.retentionTime(Duration.ofDays(1)), PolicyChange.first(3)));
    ObjectMapper json = new ObjectMapper();
    String text = json.writeValueAsString(policy);
    assertThat(text)
        .isEqualTo(
            "{\"letters\":{\"registers\":{\"first\":{\"version\":3,\"value\":3},"
                + "\"keep\":{\"version\":1,\"value\":86400},"
                + "\"keep from 0\":{\"version\":1,\"value\":86400}}}}");
    assertThat(json.readValue(text, PolicySet.class)).isEqualTo(policy);
  }
}
