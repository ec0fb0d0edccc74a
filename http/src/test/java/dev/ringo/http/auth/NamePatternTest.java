package dev.ringo.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.DomainName;
import org.junit.jupiter.api.Test;

final class NamePatternTest {

  @Test
  void aPermissionAlsoCoversARecreatedDomain() {
    DomainName logs = DomainName.of("logs");
    for (String text : new String[] {"logs", "log*", "*"}) {
      NamePattern pattern = NamePattern.parse(text).orElseThrow();
      assertThat(pattern.covers(logs)).isTrue();
      assertThat(pattern.covers(logs.successor())).isTrue();
    }
    assertThat(NamePattern.parse("log").orElseThrow().covers(logs.successor())).isFalse();
  }
}
