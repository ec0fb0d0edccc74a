package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.cluster.UniqueAddress;
import akka.remote.DefaultFailureDetectorRegistry;
import akka.remote.FailureDetectorRegistry;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ProofAwareFailureDetectorTest {

  private static final Address ADDRESS = new Address("akka", "ringo", "127.0.0.1", 25520);

  private static final Config CONFIG =
      ConfigFactory.parseString("acceptable-heartbeat-pause = 5 s")
          .withFallback(ConfigFactory.load().getConfig("akka.cluster.failure-detector"));

  private long now;

  private final FailureDetectorRegistry<Address> registry =
      new DefaultFailureDetectorRegistry<>(() -> new ProofAwareFailureDetector(CONFIG, () -> now));

  @BeforeEach
  void monitor() {
    registry.heartbeat(ADDRESS);
  }

  private void markExited() {
    ProofAwareFailureDetector.markExited(registry, ADDRESS);
  }

  private boolean isSuspectedAfter(long silence) {
    now += silence;
    boolean suspected = !registry.isAvailable(ADDRESS);
    now -= silence;
    return suspected;
  }

  private void heartbeats(int count, long interval) {
    for (int i = 0; i < count; i++) {
      now += interval;
      registry.heartbeat(ADDRESS);
    }
  }

  @Test
  void anExitedProcessIsUnavailableDespiteHeartbeats() {
    assertThat(registry.isAvailable(ADDRESS)).isTrue();
    markExited();
    heartbeats(1, 1_000);
    assertThat(registry.isAvailable(ADDRESS)).isFalse();
  }

  @Test
  void theNextProcessAtTheAddressIsAvailable() {
    markExited();
    registry.remove(ADDRESS);
    heartbeats(1, 1_000);
    assertThat(registry.isAvailable(ADDRESS)).isTrue();
    markExited();
    assertThat(registry.isAvailable(ADDRESS)).isFalse();
  }

  @Test
  void otherMembersStayAvailable() {
    Address other = new Address("akka", "ringo", "127.0.0.1", 25521);
    registry.heartbeat(other);
    markExited();
    assertThat(registry.isAvailable(other)).isTrue();
  }

  @Test
  void aProofIsAboutOneProcess() {
    ExitProofs proofs = new ExitProofs();
    proofs.add(UniqueAddress.apply(ADDRESS, 1L), 0);
    assertThat(proofs.has(UniqueAddress.apply(ADDRESS, 1L))).isTrue();
    assertThat(proofs.has(UniqueAddress.apply(ADDRESS, 2L))).isFalse();
  }

  @Test
  void aNewMemberGetsAGracePeriod() {
    assertThat(isSuspectedAfter(17_000)).isFalse();
    assertThat(isSuspectedAfter(17_500)).isTrue();
    heartbeats(20, 1_000);
    assertThat(isSuspectedAfter(6_000)).isFalse();
    assertThat(isSuspectedAfter(7_000)).isTrue();
  }

  @Test
  void aLateHeartbeatRenewsTheGracePeriod() {
    heartbeats(1_000, 1_000);
    heartbeats(1, 5_000);
    assertThat(isSuspectedAfter(14_000)).isFalse();
    heartbeats(20, 1_000);
    assertThat(isSuspectedAfter(7_000)).isTrue();
  }

  @Test
  void theGracePeriodIsLimited() {
    heartbeats(1_000, 1_000);
    heartbeats(1, 6_000);
    assertThat(isSuspectedAfter(16_000)).isFalse();
    assertThat(isSuspectedAfter(17_000)).isTrue();
  }

  @Test
  void aMemberWithIrregularHeartbeatsIsSuspectedTwentySecondsAfterThePause() {
    heartbeats(2, 14_000);
    assertThat(isSuspectedAfter(25_000)).isFalse();
    assertThat(isSuspectedAfter(25_001)).isTrue();
  }

  @Test
  void anOutageEarnsNoTolerance() {
    heartbeats(20, 1_000);
    heartbeats(1, 60_000);
    assertThat(isSuspectedAfter(7_000)).isTrue();
    heartbeats(1, 10_000);
    assertThat(isSuspectedAfter(7_000)).isTrue();
  }
}
