package dev.ringo.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ReportedSizesTest {
  private static final DomainName NAME = DomainName.of("photos");
  private static final Optional<HealthHost.DomainSizes> CHUNK =
      Optional.of(new HealthHost.DomainSizes(List.of(new DomainSize(NAME, 1, 100, 1))));

  @Test
  void aSilentNodeDoesNotLowerTheUsage() {
    ReportedSizes sizes = new ReportedSizes().add(Optional.empty()).add(CHUNK);
    assertThat(sizes.estimate(NAME, 2, 150)).isEqualTo(150);
    assertThat(sizes.estimate(NAME, 2, 50)).isEqualTo(100);
    assertThat(sizes.bytesOf(NAME)).isEmpty();
  }

  @Test
  void aChunkThatIsCountedTwiceDoesNotRaiseIt() {
    ReportedSizes sizes = new ReportedSizes().add(CHUNK).add(CHUNK);
    assertThat(sizes.estimate(NAME, 1, 100)).isEqualTo(100);
    assertThat(sizes.estimate(NAME, 2, 100)).isEqualTo(200);
  }
}
