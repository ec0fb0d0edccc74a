package dev.ringo.metadata.log;

import static dev.ringo.metadata.log.Lineage.Match.CONSISTENT;
import static dev.ringo.metadata.log.Lineage.Match.DIVERGED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.DiskState;
import dev.ringo.metadata.image.FormatVersion;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.metadata.image.StoreLocation;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.image.VoterProgress;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CommittedLogTest {

  private static final MetadataRecord JOIN =
      new ClusterRecord.RegisterStore(
          new StoreId(NodeId.random(), 1),
          new StoreLocation("host:1", 1, "host", "", false, FormatVersion.LATEST),
          new VoterProgress(new VoterId(1), 1, 0, 0),
          DiskState.synced(0),
          0);

  private final CommittedLog log = new CommittedLog(LogSettings.DEFAULT);
  private final CommittedLog other = new CommittedLog(LogSettings.DEFAULT);

  @Test
  void aLeaderThatIsRestoredWithinItsTermLacksALaterJoin() {
    log.append(MetadataEntry.CODEC.encode(MetadataEntry.firstOf(1, 1)));
    other.reset(MetadataSnapshot.take(new ArrayDeque<>(log.current().toParts(100))));
    append(other, JOIN);

    appendBeyondRetention();

    assertThat(log.compare(other.current().lineage())).isEqualTo(DIVERGED);
  }

  @Test
  void aLeaderThatIsRestoredWithinItsTermDownsTheMemberThatWentFurther() {
    log.append(MetadataEntry.CODEC.encode(MetadataEntry.firstOf(1, 1)));
    append(log, JOIN, new ClusterRecord.FormCluster(1, List.of()));
    other.adopt(log);
    append(other);

    append(log, new ClusterRecord.DownMembers(1, List.of(2L), List.of(), 2));
    assertThat(log.current().cluster().downed()).contains(2L);
    appendBeyondRetention();

    assertThat(log.compare(other.current().lineage())).isEqualTo(DIVERGED);
  }

  @Test
  void aLeaderThatIsRestoredWithinItsTermOvertakesTheMemberThatWentFurther() {
    log.append(MetadataEntry.CODEC.encode(MetadataEntry.firstOf(1, 1)));
    appendBeyondRetention();
    other.adopt(log);
    Lineage beforeFork = other.current().lineage();
    other.append(MetadataEntry.CODEC.encode(new MetadataEntry(1, new RequestId(2, 1), List.of())));

    for (int i = 0; i < ChecksumHistory.CAPACITY; i++) {
      append(log);
    }
    CommittedLog voter = new CommittedLog(LogSettings.DEFAULT);
    voter.adopt(log);

    assertThat(voter.compare(other.current().lineage())).isEqualTo(DIVERGED);
    assertThat(voter.compare(beforeFork)).isEqualTo(CONSISTENT);
  }

  @Test
  void noEarlierPositionOfALogIsTakenForAnotherHistory() {
    log.append(MetadataEntry.CODEC.encode(MetadataEntry.firstOf(1, 1)));
    List<Lineage> earlier = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      earlier.add(log.current().lineage());
      append(log);
      if (i == 300) {
        other.adopt(log);
      }
    }
    other.reset(log.current());
    append(other);

    assertThat(earlier).map(log::compare).containsOnly(CONSISTENT);
    assertThat(earlier).map(other::compare).containsOnly(CONSISTENT);
  }

  @Test
  void entriesOfTheFirstReleaseAreComparedWithTheOffsetOfTheUpgrade() {
    log.append(MetadataEntry.CODEC.encode(MetadataEntry.firstOf(1, 0)));
    append(log, JOIN);
    assertThat(log.current().segments())
        .as("whether a member replays them or has them in its snapshot")
        .isEqualTo(MetadataSnapshot.NONE.segments());
    other.reset(MetadataSnapshot.take(new ArrayDeque<>(log.current().toParts(100))));

    log.append(MetadataEntry.CODEC.encode(MetadataEntry.firstOf(2, 1)));
    appendBeyondRetention();

    assertThat(log.compare(other.current().lineage())).isEqualTo(CONSISTENT);
    append(other);
    assertThat(log.compare(other.current().lineage())).isEqualTo(DIVERGED);
  }

  private void appendBeyondRetention() {
    for (int i = 0; i < 2 * LogSettings.DEFAULT.snapshotInterval(); i++) {
      append(log);
    }
  }

  private static void append(CommittedLog to, MetadataRecord... records) {
    int term = to.current().position().term();
    to.append(
        MetadataEntry.CODEC.encode(new MetadataEntry(term, new RequestId(1, 1), List.of(records))));
  }
}
