package dev.ringo.http.gateway.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.view.MissingNode;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.SizeResult;
import dev.ringo.model.SizeResult.NotCounted;
import dev.ringo.monitoring.ChunkAvailability;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.IndexProgress;
import dev.ringo.monitoring.MetadataHealth;
import dev.ringo.monitoring.NodeHealth;
import dev.ringo.monitoring.Outage;
import dev.ringo.monitoring.RebuildProgress;
import dev.ringo.replica.store.StoreHealth.Report;
import dev.ringo.ring.NodeName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The deletion of a system table. */
final class LostTableTest {

  private static final SizeResult UNRESPONSIVE =
      new NotCounted(new Failure(Reason.TIMEOUT, "silent"));

  private static ClusterHealth health(int unavailable, MissingNode... missing) {
    Report disk = new Report(Optional.empty(), 1, 1, 0, 0, 0, 0);
    NodeHealth health =
        new NodeHealth(
            List.of(),
            0,
            0,
            0,
            0,
            List.of(),
            List.of(missing),
            disk,
            Map.of(),
            IndexProgress.NONE,
            RebuildProgress.NONE,
            Optional.empty(),
            List.of());
    NodeName node = NodeName.parse("ringo-0000000000000000000000000000000a@one");
    return ClusterHealth.of(
        List.of(new ClusterHealth.MemberReport(node, true, false, true, Optional.of(health))),
        List.of(),
        new ChunkAvailability.Totals(3, 1, 0, 0, unavailable, 0, List.of(), List.of(), Set.of()),
        Outage.NONE,
        MetadataHealth.UNKNOWN);
  }

  @Test
  void anIntactTableIsNotDeletedBecauseItIsBusyOrSlow() {
    assertThat(TableRequests.refusal(UNRESPONSIVE, health(0))).isPresent();
    SizeResult busy = new NotCounted(Failure.busy("table"));
    assertThat(TableRequests.refusal(busy, health(1))).isPresent();
    assertThat(TableRequests.refusal(new SizeResult.Size(0), health(1))).isPresent();
  }

  @Test
  void anOfflineTableIsDeletedOnceNoNodeIsMissing() {
    MissingNode missing = new MissingNode("b", Instant.EPOCH);
    assertThat(TableRequests.refusal(UNRESPONSIVE, health(1, missing))).isPresent();
    assertThat(TableRequests.refusal(UNRESPONSIVE, health(1))).isEmpty();
  }
}
