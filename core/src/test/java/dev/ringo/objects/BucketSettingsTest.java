package dev.ringo.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BucketSettingsTest {

  private static final Bucket NEW =
      bucket(RetentionPolicy.NONE.with(Bucket.creation(Instant.ofEpochSecond(7))));

  private static Bucket bucket(RetentionPolicy policy) {
    return new Bucket(DomainName.of("bucket"), policy);
  }

  private static Bucket tagged(Bucket bucket, Map<String, String> tags) {
    return bucket(bucket.policy().with(List.of(bucket.tagChange(tags))));
  }

  @Test
  void enablingVersioningWinsOverAConcurrentSuspension() {
    RetentionPolicy enabled = NEW.policy().with(List.of(Bucket.versioningChange(true)));
    RetentionPolicy suspended = NEW.policy().with(List.of(Bucket.versioningChange(false)));
    assertThat(bucket(suspended).versioning()).isEqualTo(Versioning.SUSPENDED);
    assertThat(bucket(suspended.merge(enabled)).versioning()).isEqualTo(Versioning.ENABLED);
  }

  @Test
  void tagSetsConvergeWithoutMixingOrAccumulating() {
    RetentionPolicy left = tagged(NEW, Map.of("a", "1")).policy();
    RetentionPolicy right = tagged(NEW, Map.of("b", "2")).policy();
    assertThat(left.merge(right)).isEqualTo(right.merge(left)).isIn(left, right);
    RetentionPolicy cleared = tagged(bucket(left), Map.of()).policy().merge(left).merge(right);
    assertThat(bucket(cleared).tags()).isEmpty();
    assertThat(cleared.registers()).hasSameSizeAs(left.registers());
  }

  @Test
  void settingsSurviveABackup() {
    Map<String, String> tags = Map.of("a,b:c", "ä &=+", "empty", "");
    String text = Bucket.formatSettings(tagged(NEW, tags).policy());
    Bucket restored = bucket(RetentionPolicy.NONE.with(Bucket.parseSettings(text).orElseThrow()));
    assertThat(restored.tags()).isEqualTo(tags);
    assertThat(restored.versioning()).isEqualTo(Versioning.OFF);
    assertThat(Bucket.parseSettings("used:x")).isEmpty();
  }
}
