package dev.ringo.replica.host;

import static dev.ringo.replica.host.ReplicaLifecycle.ABSENT;
import static dev.ringo.replica.host.ReplicaLifecycle.DELETING;
import static dev.ringo.replica.host.ReplicaLifecycle.DROPPING;
import static dev.ringo.replica.host.ReplicaLifecycle.EMPTY;
import static dev.ringo.replica.host.ReplicaLifecycle.RECOVERING;
import static dev.ringo.replica.host.ReplicaLifecycle.RECOVERY_BACKOFF;
import static dev.ringo.replica.host.ReplicaLifecycle.RESTARTED;
import static dev.ringo.replica.host.ReplicaLifecycle.RUNNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ReplicaLifecycleTest {
  private static final ChunkId CHUNK = ChunkId.of(0, DomainName.of("d"));
  private static final ChunkId OTHER = ChunkId.of(1, DomainName.of("d"));

  private final ReplicaInventory inventory = new ReplicaInventory();

  private void moveThrough(ReplicaLifecycle... states) {
    for (ReplicaLifecycle state : states) {
      inventory.transition(CHUNK, state);
    }
  }

  @Test
  void anIllegalTransitionIsRejectedAndChangesNothing() {
    moveThrough(RECOVERING);
    assertThatIllegalStateException()
        .isThrownBy(() -> moveThrough(DELETING))
        .withMessageContainingAll(CHUNK.toString(), "from RECOVERING to DELETING");
    assertThat(inventory.state(CHUNK)).isEqualTo(RECOVERING);
    assertThat(inventory.hasPendingRecoveries()).isTrue();
  }

  @Test
  void aDroppedReplicaIsDeletedOnlyAfterItHasStopped() {
    assertThat(DROPPING.afterTermination(false)).isEqualTo(DELETING);
    assertThat(ReplicaLifecycle.values())
        .filteredOn(state -> state.canTransitionTo(DELETING))
        .containsExactly(EMPTY, DROPPING);
  }

  @Test
  void aReplicaThatWasPublishedIsAlwaysRestartedImmediately() {
    assertThat(RUNNING.afterTermination(true).afterTermination(false)).isEqualTo(RESTARTED);
    assertThat(EMPTY.afterTermination(true)).isEqualTo(RESTARTED);
  }

  @Test
  void aReplicaThatMayHaveDataIsNeverReportedAsMissing() {
    assertThat(ReplicaLifecycle.values())
        .filteredOn(state -> state.canTransitionTo(ABSENT))
        .containsExactly(DELETING, ReplicaLifecycle.QUARANTINING);
  }

  @ParameterizedTest
  @EnumSource(ReplicaLifecycle.class)
  void anActorMayTerminateInEveryStateThatHasOne(ReplicaLifecycle state) {
    if (state.hasActor()) {
      assertThat(state.afterTermination(true)).matches(state::canTransitionTo);
      assertThat(state.afterTermination(false)).matches(state::canTransitionTo);
    } else {
      assertThatIllegalStateException().isThrownBy(() -> state.afterTermination(false));
    }
  }

  @Test
  void startupWaitsUntilEveryRecoveryHasAnOutcome() {
    inventory.transition(OTHER, RECOVERING);
    moveThrough(RECOVERING, RECOVERY_BACKOFF);
    inventory.transition(OTHER, EMPTY);
    assertThat(inventory.hasPendingRecoveries()).isTrue();
    moveThrough(RECOVERING, RUNNING);
    assertThat(inventory.hasPendingRecoveries()).isFalse();
  }

  @Test
  void aNewReplicaInheritsNothingFromItsPredecessor() {
    moveThrough(RUNNING);
    inventory.row(CHUNK).corruptRecoveries = 2;
    moveThrough(DROPPING, DELETING, ABSENT, RUNNING);
    assertThat(inventory.row(CHUNK).corruptRecoveries).isZero();
  }
}
