package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class RecoveryWorldTest {

  @Test
  void aTableContinuesFromItsLastReplicasAndForgottenOnesOverwriteNothing() {
    for (long seed = 1; seed <= 300; seed++) {
      assertThat(RecoveryWorld.run(seed, Trace.off())).as("seed %d", seed).isEmpty();
    }
  }
}
