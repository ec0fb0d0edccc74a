package dev.ringo.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Changes that two sides of a split cluster make without knowing of each other. */
final class PolicyConflictsTest {

  private static final NodeId LEFT = NodeId.random();
  private static final NodeId RIGHT = NodeId.random();
  private static final DomainName NAME = DomainName.of("letters");
  private static final byte[] KEY = {'k'};
  private static final RetentionPolicy NONE = RetentionPolicy.NONE;
  private static final PolicyChange HOLD = PolicyChange.hold(KEY, true);
  private static final PolicyChange RELEASE = PolicyChange.hold(KEY, false);

  private final CatalogView view = new CatalogView();

  private static RetentionPolicy on(NodeId node, RetentionPolicy before, PolicyChange... changes) {
    RetentionPolicy policy = before;
    for (PolicyChange change : changes) {
      policy = policy.conflicts().change(List.of(change), node);
    }
    return policy;
  }

  private static PolicyChange lock(long second) {
    return PolicyChange.lock(Instant.ofEpochSecond(second));
  }

  private static PolicyChange keep(long seconds) {
    return PolicyChange.retentionTime(Duration.ofSeconds(seconds));
  }

  private static CatalogEntry entry(DomainName name) {
    return new CatalogEntry(name, 2, false, false, 7, 1, false);
  }

  @Test
  void theStrictestConcurrentValueAppliesUntilAChangeHasSeenIt() {
    RetentionPolicy common = on(LEFT, NONE, lock(10), keep(10));
    RetentionPolicy merged =
        on(LEFT, common, lock(20), HOLD, keep(0))
            .merge(on(RIGHT, common, lock(30), lock(0), HOLD, RELEASE, keep(2), keep(1)));
    assertThat(merged.lockEnd().getEpochSecond()).isEqualTo(20);
    assertThat(merged.holds()).containsExactly(KEY);
    assertThat(merged.retentionTime()).isEmpty();
    RetentionPolicy withoutWriter = merged.with(List.of(lock(0), RELEASE, keep(1)));
    for (RetentionPolicy lifted :
        List.of(on(RIGHT, merged, lock(0), RELEASE, keep(1)), withoutWriter)) {
      assertThat(lifted.merge(merged).checkRemoval(Optional.empty(), Optional.empty()))
          .isEqualTo(Decision.DONE);
      assertThat(lifted.retentionTime()).contains(Duration.ofSeconds(1));
    }
  }

  @Test
  void aLimitDoesNotApplyToTheOtherSidesDomainOfTheSameName() {
    RetentionPolicy limited = on(RIGHT, NONE.conflicts().created(RIGHT, 8), keep(1));
    assertThat(limited.retentionTime()).isPresent();
    RetentionPolicy merged =
        limited
            .with(limited.expire(0, false, Instant.EPOCH))
            .merge(NONE.conflicts().created(LEFT, 7));
    assertThat(merged.retentionTime()).isEmpty();
    assertThat(merged.protects(0, Instant.EPOCH, Instant.ofEpochSecond(99))).isTrue();
    assertThat(on(LEFT, merged, keep(5)).retentionTime()).contains(Duration.ofSeconds(5));
  }

  @Test
  void aDeletionAppliesOnlyIfItHasSeenEveryLockHoldAndCreation() {
    RetentionPolicy deleted = on(RIGHT, NONE, lock(1)).conflicts().unpin();
    for (RetentionPolicy other :
        List.of(
            on(LEFT, NONE, lock(9)),
            on(LEFT, NONE, HOLD, RELEASE),
            NONE.conflicts().created(LEFT, 7))) {
      CatalogView node = new CatalogView();
      node.delete(NAME);
      node.learn(NAME, deleted);
      assertThat(node.isDeleted(NAME)).isTrue();
      node.learn(NAME, other);
      assertThat(node.isDeleted(NAME)).isFalse();
      node.learn(NAME, node.policy(NAME).conflicts().unpin());
      node.learn(NAME, other);
      assertThat(node.isDeleted(NAME)).isTrue();
    }
  }

  @Test
  void aPinThatOnlyAFailedNodeStoredDoesNotRevokeALaterDeletion() {
    for (RetentionPolicy proposed :
        List.of(
            NONE.conflicts().propose(it -> on(LEFT, it, lock(9))),
            NONE.conflicts().propose(it -> on(LEFT, it, HOLD)),
            NONE.conflicts().propose(it -> it.conflicts().created(LEFT, 7)))) {
      RetentionPolicy confirmed = proposed.conflicts().confirm();
      assertThat(confirmed.conflicts().isPinned()).isTrue();

      CatalogView missedProposal = new CatalogView();
      missedProposal.delete(NAME);
      missedProposal.learn(NAME, proposed);
      assertThat(missedProposal.isDeleted(NAME)).isTrue();

      CatalogView missedConfirmation = new CatalogView();
      missedConfirmation.learn(NAME, proposed.conflicts().unpin());
      missedConfirmation.delete(NAME);
      missedConfirmation.learn(NAME, confirmed);
      assertThat(missedConfirmation.isDeleted(NAME)).isTrue();
    }
  }

  @Test
  void aProposalLeavesEarlierPinsInEffect() {
    RetentionPolicy proposed =
        on(LEFT, NONE, HOLD).conflicts().propose(it -> on(RIGHT, it, lock(9)));

    assertThat(proposed.conflicts().isPinned()).isTrue();
  }

  @Test
  void aSurvivorKeepsItsNameAndItsSuccessorGetsAnother() {
    view.learn(entry(NAME));
    view.learn(NAME, on(LEFT, NONE, HOLD));
    view.learn(entry(NAME.successor()));
    view.delete(NAME);
    assertThat(view.current(NAME)).isEqualTo(NAME);
    CatalogEntry listed = entry(NAME.successor()).withAlias(DomainName.of("letters~1"));
    assertThat(view.page(Optional.empty(), 9)).containsExactly(entry(NAME), listed);
    assertThat(view.page(Optional.of(NAME), 9)).containsExactly(listed);
    assertThat(view.page(Optional.of(listed.domain()), 9)).isEmpty();
    assertThat(view.current(DomainName.of("letters~1"))).isEqualTo(NAME.successor());
    assertThat(view.chunks()).hasSize(2);

    view.learn(entry(listed.visibleName()));
    assertThat(view.page(Optional.empty(), 9))
        .hasSize(3)
        .allMatch(it -> view.current(it.visibleName()).equals(it.domain()));
    view.delete(NAME.successor());
    assertThat(view.displaced()).isEmpty();
    assertThat(view.find(NAME)).isPresent();
  }

  @Test
  void aStagedPolicyAppliesOnlyToItsOwnCreation() {
    view.learn(
        NAME, on(LEFT, NONE, lock(9)).stagedFor(7).merge(on(LEFT, NONE, keep(1)).stagedFor(8)));
    assertThat(view.policy(NAME).lockEnd()).isEqualTo(Instant.EPOCH);
    view.learn(entry(NAME));
    assertThat(view.policy(NAME).lockEnd().getEpochSecond()).isEqualTo(9);
    assertThat(view.policy(NAME).retentionTime()).isEmpty();
  }

  @Test
  void expiryBySizeCoversThePrefixesOfTheExpiredLog() {
    Epoch epoch = new Epoch(3, -5);
    RetentionPolicy policy =
        on(
            LEFT,
            NONE,
            PolicyChange.retentionBytes(1),
            PolicyChange.expiredLog(0, new LogPosition(epoch, 9)));
    assertThat(policy.coversLog(0, new LogPosition(epoch, 9))).isTrue();
    assertThat(policy.coversLog(0, new LogPosition(epoch, 8))).isTrue();
    assertThat(policy.coversLog(0, new LogPosition(epoch, 10))).isFalse();
    assertThat(policy.coversLog(0, new LogPosition(epoch.next(1), 9))).isFalse();
    assertThat(policy.coversLog(64, new LogPosition(epoch, 9))).isFalse();
  }
}
