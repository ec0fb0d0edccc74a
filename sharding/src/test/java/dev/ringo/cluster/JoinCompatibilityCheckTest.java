package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.ConfigValidation;
import akka.cluster.Valid;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

final class JoinCompatibilityCheckTest {

  private static Config tokens(String value) {
    return ConfigFactory.parseString("ringo.ring.tokens = " + value)
        .withFallback(ConfigFactory.defaultReference());
  }

  private static ConfigValidation join(Config joining) {
    return new JoinCompatibilityCheck().check(joining, tokens("64"));
  }

  @Test
  void aNodeWithTheSameTokensIsAcceptedInAnyNotation() {
    assertThat(join(tokens("64"))).isEqualTo(Valid.getInstance());
    assertThat(join(tokens("\"64\""))).isEqualTo(Valid.getInstance());
  }

  @Test
  void aNodeWithAnotherProtocolIsRejected() {
    assertThat(join(tokens("64\nringo.ring.protocol = 6")).toString())
        .contains("ringo.ring.protocol is 6, not 7");
    assertThat(join(tokens("64\nringo.ring.protocol = 8")).toString())
        .contains("ringo.ring.protocol is 8, not 7");
    assertThat(join(tokens("64").withoutPath("ringo.ring.protocol")).toString())
        .contains("ringo.ring.protocol is missing");
  }

  @Test
  void aNodeWithDifferentOrMissingTokensIsRejected() {
    assertThat(join(tokens("8")).toString()).contains("ringo.ring.tokens is 8, not 64");
    assertThat(join(ConfigFactory.empty()).toString()).contains("ringo.ring.tokens is missing");
  }
}
