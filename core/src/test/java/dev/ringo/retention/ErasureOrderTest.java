package dev.ringo.retention;

import static dev.ringo.retention.PolicyChange.ERASURE;
import static dev.ringo.retention.RetentionPolicy.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.NodeId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ErasureOrderTest {

  private static final NodeId A = NodeId.random();
  private static final NodeId B = NodeId.random();
  private static final PolicyChange HOLD = PolicyChange.hold(new byte[] {1}, true);
  private static final PolicyChange REUNITED = PolicyChange.reunited(Instant.ofEpochSecond(1));

  private static RetentionPolicy on(NodeId node, RetentionPolicy start, PolicyChange... changes) {
    RetentionPolicy policy = start;
    for (PolicyChange change : changes) {
      policy = policy.conflicts().change(List.of(change), node);
    }
    return policy;
  }

  private static boolean isKnown(RetentionPolicy policy) {
    return new ErasureOrder(policy).isKnown();
  }

  @Test
  void concurrentDecisionsOfOneKindDoNotConflict() {
    RetentionPolicy erased = on(A, NONE, ERASURE).merge(on(B, NONE, ERASURE, REUNITED));
    RetentionPolicy held = on(A, erased, HOLD).merge(on(B, erased, HOLD));
    assertThat(isKnown(held)).isTrue();
    assertThat(isKnown(on(B, held, ERASURE))).isTrue();
  }

  @Test
  void aConflictOutlastsLaterDecisions() {
    RetentionPolicy common = on(A, NONE, ERASURE, HOLD);
    RetentionPolicy merged = on(A, common, ERASURE, HOLD).merge(on(B, common, HOLD));
    assertThat(isKnown(merged)).isFalse();
    assertThat(isKnown(on(A, merged, HOLD, ERASURE))).isFalse();
  }
}
