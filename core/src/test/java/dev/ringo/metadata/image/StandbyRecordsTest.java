package dev.ringo.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.file.Erasure;
import dev.ringo.objects.Bucket;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.PolicyChange.SetStandby;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.retention.StandbyPolicy;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StandbyRecordsTest {
  private static final DomainName NAME = DomainName.of("bucket");
  private static final ChunkInfo FIRST = new ChunkInfo(NAME, 0, 2, false, false, 1);
  private static final PolicyChange QUOTA = new PolicyChange.SetQuota(5);

  private MetadataImage image = MetadataImage.EMPTY.withFormatVersion(FormatVersion.RELEASE_0_3);

  private boolean apply(MetadataRecord record) {
    Optional<MetadataImage> after = record.applyTo(image, 0);
    image = after.orElse(image);
    return after.isPresent();
  }

  private void create(PolicyChange... policy) {
    assertThat(apply(new DomainRecord.CreateDomain(FIRST, List.of(policy)))).isTrue();
    assertThat(apply(new DomainRecord.AddChunk(FIRST))).isTrue();
  }

  private boolean change(PolicyChange... changes) {
    return apply(new DomainRecord.ChangePolicy(NAME, List.of(changes), 0));
  }

  private boolean mirrorsErasures() {
    return apply(new ErasureRecord.Mirror(NAME, List.of(new Erasure(NAME, "0".repeat(32), 1, 1))));
  }

  @Test
  void noRecordOfAStandbyIsWrittenWhileANodeRunsAnEarlierRelease() {
    image = image.withFormatVersion(FormatVersion.RELEASE_0_3 - 1);

    assertThat(new DomainRecord.CreateDomain(FIRST, List.of(SetStandby.ON)).check(image))
        .isEqualTo(Decision.OLD_FORMAT);
    create();
    assertThat(List.of(change(SetStandby.ON), change(SetStandby.OFF), mirrorsErasures()))
        .containsOnly(false);
  }

  @Test
  void onlyTheMirrorChangesAStandbyAndOnlyUntilItsPromotion() {
    create(SetStandby.ON);
    assertThat(List.of(change(QUOTA), change(PolicyChange.OBJECT_LOCK))).containsOnly(false);
    assertThat(List.of(change(SetStandby.ON, QUOTA), mirrorsErasures())).containsOnly(true);

    assertThat(List.of(change(SetStandby.OFF), change(SetStandby.OFF), change(QUOTA)))
        .containsOnly(true);

    assertThat(List.of(change(SetStandby.ON, QUOTA), mirrorsErasures())).containsOnly(false);
  }

  private RetentionPolicy follow(PolicyChange... source) {
    RetentionPolicy wanted = RetentionPolicy.NONE.with(List.of(source));
    for (PolicyChange change : StandbyPolicy.changes(image.domains().policy(NAME), 3, wanted)) {
      assertThat(change(SetStandby.ON, change)).as(change.toString()).isTrue();
    }
    RetentionPolicy reached = image.domains().policy(NAME);
    assertThat(StandbyPolicy.changes(reached, 3, wanted)).isEmpty();
    return reached;
  }

  @Test
  void aStandbyGainsAndLosesSettingsButKeepsItsComplianceLock() {
    create(SetStandby.ON);
    PolicyChange compliance = PolicyChange.complianceLock(Instant.ofEpochSecond(9));
    PolicyChange[] first = {
      QUOTA,
      compliance,
      PolicyChange.retentionBytes(1),
      PolicyChange.hold(new byte[] {1}, true),
      PolicyChange.lock(Instant.ofEpochSecond(8)),
      Bucket.tagChange(Map.of("a", "b"))
    };
    RetentionPolicy standby = RetentionPolicy.NONE.with(List.of(SetStandby.ON));

    assertThat(follow(first)).isEqualTo(standby.with(List.of(first)));
    assertThat(follow(PolicyChange.OBJECT_LOCK))
        .isEqualTo(standby.with(List.of(compliance, PolicyChange.OBJECT_LOCK)));
  }

  @Test
  void codingIsCopiedOnlyIfTheReplicaCountAllowsIt() {
    PolicyChange coding = new PolicyChange.SetCoding(4, Duration.ZERO);
    RetentionPolicy source = RetentionPolicy.NONE.with(List.of(coding));

    assertThat(StandbyPolicy.changes(RetentionPolicy.NONE, 3, source)).containsExactly(coding);
    assertThat(StandbyPolicy.changes(RetentionPolicy.NONE, 2, source)).isEmpty();
  }
}
