package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.D;
import static dev.ringo.replication.Scripts.INFO;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.first;
import static dev.ringo.replication.Scripts.listed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.Survey.Answer;
import dev.ringo.replication.Survey.Found;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SurveyTest {

  private final Survey survey = new Survey(List.of(A, B, C, D));

  private ChunkInfo info = INFO;

  private void has(ReplicaId member, ReplicaSetAt replicas, int promised) {
    Found found = new Found(info, replicas, epoch(promised));
    survey.onReply(member, new Answer(member, Optional.of(found), Epoch.NONE));
  }

  private void hasNot(ReplicaId member, Epoch promised) {
    survey.onReply(member, new Answer(member, Optional.empty(), promised));
  }

  @Test
  void aReplicaSetIsFoundOnceItsMajorityAnswered() {
    has(A, first(A, B, C), 2);
    assertThat(survey.found()).isEmpty();
    hasNot(D, Epoch.NONE);
    assertThat(survey.found()).isEmpty();
    has(B, first(A, B, C), 3);
    assertThat(survey.found()).map(Found::replicaSet).contains(first(A, B, C));
    assertThat(survey.highestEpoch()).isEqualTo(epoch(3));
  }

  @Test
  void theNewestReplicaSetCounts() {
    has(A, first(A, B, C), 1);
    has(D, listed(2, 7, B, C, D), 2);
    assertThat(survey.found()).isEmpty();
    has(C, first(A, B, C), 1);
    assertThat(survey.found()).map(Found::replicaSet).contains(listed(2, 7, B, C, D));
  }

  @Test
  void aLongerReplicaSetThatATableHasMovedAwayFromDoesNotCount() {
    info = ChunkInfo.ofTable(INFO.domain(), 0, 0, 4);
    has(A, first(A, B, C), 1);
    has(B, listed(1, 5, B, C), 1);
    has(D, listed(1, 9, D), 1);
    assertThat(survey.found()).map(Found::replicaSet).contains(listed(1, 9, D));
  }

  @Test
  void aLastReplicaOfAnotherCreationDoesNotBlockATable() {
    info = ChunkInfo.ofTable(INFO.domain(), 0, 1, 4);
    has(A, listed(7, 1, A, D), 7);
    has(B, first(B, C), 1);
    has(C, first(B, C), 1);
    hasNot(D, Epoch.NONE);
    assertThat(survey.found()).map(Found::replicaSet).contains(first(B, C));
    assertThat(survey.holders()).containsExactlyInAnyOrder(B, C);
  }

  @Test
  void theLeftoversOfAnInterruptedCreationAreNotClaimed() {
    has(A, listed(2, 1, A), 2);
    has(B, first(B, C), 1);
    has(C, first(B, C), 1);
    assertThat(survey.found()).map(Found::replicaSet).contains(listed(2, 1, A));
    assertThat(survey.holders()).containsExactly(A);
  }

  @Test
  void aChunkIsNotFoundOnlyIfAllMembersSaySo() {
    hasNot(A, Epoch.NONE);
    hasNot(B, Epoch.NONE);
    hasNot(C, epoch(4));
    assertThat(survey.isNotFound()).isFalse();
    assertThat(survey.awaited()).containsExactly(D);
    hasNot(D, Epoch.NONE);
    assertThat(survey.isNotFound()).isTrue();
    assertThat(survey.highestEpoch()).isEqualTo(epoch(4));
    assertThat(survey.replicas()).containsExactlyInAnyOrder(A, B, C, D);
  }

  @Test
  void aReplicaSetWithoutAReplyFromItsMajorityIsNotClaimed() {
    has(A, first(A, B, C), 1);
    hasNot(D, Epoch.NONE);
    assertThat(survey.found()).isEmpty();
    assertThat(survey.isNotFound()).isFalse();
  }

  @Test
  void onceAllHaveAnsweredTheNewestReplicaSetIsFoundWhoeverIsLeftOfIt() {
    has(A, first(A, B, C), 1);
    hasNot(B, Epoch.NONE);
    hasNot(C, Epoch.NONE);
    survey.onReply(B, new Answer(Scripts.replica(9), Optional.empty(), Epoch.NONE));
    hasNot(D, Epoch.NONE);
    assertThat(survey.found()).map(Found::replicaSet).contains(first(A, B, C));
  }

  @Test
  void withoutAnyAnswerNothingIsKnown() {
    Survey ofNobody = new Survey(List.of());
    assertThat(ofNobody.isNotFound()).isFalse();
    assertThat(ofNobody.highestEpoch()).isEqualTo(Epoch.NONE);
  }
}
