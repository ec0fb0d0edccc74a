package dev.ringo.metadata.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.cluster.Membership;
import dev.ringo.metadata.host.LogState;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.DiskState;
import dev.ringo.metadata.image.FormatVersion;
import dev.ringo.metadata.image.Incarnation;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.StoreLocation;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.image.VoterProgress;
import dev.ringo.metadata.log.MetadataSnapshot;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import dev.ringo.ring.StoreId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class MissingNodesLogTest {
  private static final Membership NOBODY =
      new Membership(Ring.of(Map.of(), 1), Map.of(), Map.of(), Map.of(), Set.of(), Set.of(), true);

  private final NodeId node = NodeId.random();
  private final MissingNodes missing = new MissingNodes(Optional.empty());

  @Test
  void aNodeThatHasLeftBeforeTheImageShowsItIsNotLogged() {
    MetadataImage registered =
        new ClusterRecord.RegisterStore(
                new StoreId(node, 1),
                new StoreLocation("host:1", 1, "host", "", true, FormatVersion.LATEST),
                new VoterProgress(new VoterId(1), 1, 0, 0),
                DiskState.synced(0),
                0)
            .applyTo(MetadataImage.EMPTY, 1)
            .orElseThrow();
    try (LoggedLines log = new LoggedLines(ClusterView.class, node.toString())) {
      see(registered, 0);
      assertThat(missing.names()).hasSize(1);
      see(MetadataImage.EMPTY, 1);
      assertThat(log.lines()).isEmpty();

      List.of(2, 5, 6).forEach(second -> see(registered, second));
      assertThat(log.lines()).containsExactly("ringo-" + node + "@host is missing");
    }
  }

  private void see(MetadataImage image, int second) {
    MetadataSnapshot snapshot =
        new MetadataSnapshot(
            Incarnation.NONE,
            MetadataSnapshot.NONE.position(),
            image,
            MetadataSnapshot.NONE.segments(),
            0);
    missing.update(
        NOBODY,
        Set.of(),
        new LogState(snapshot, Optional.empty(), false, false, List.of(), List.of()),
        TimeUnit.SECONDS.toNanos(second));
  }
}
