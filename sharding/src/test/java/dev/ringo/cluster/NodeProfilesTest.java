package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

final class NodeProfilesTest {
  @Test
  void aNodeThatRestartsIsNoLongerLeaving() {
    NodeProfiles profiles = new NodeProfiles(1);
    profiles.record(new NodeProfiles.Announcement(2, false, false, true));
    profiles.update(Set.of(1L, 2L));
    assertThat(profiles.leaving()).containsExactly(2L);
    profiles.update(Set.of(1L, 3L));
    assertThat(profiles.leaving()).isEmpty();
  }
}
