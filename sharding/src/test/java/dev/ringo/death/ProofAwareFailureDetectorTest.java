package dev.ringo.death;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.cluster.UniqueAddress;
import akka.event.EventStream;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ProofAwareFailureDetectorTest {

  private static final Address ADDRESS = new Address("akka", "ringo", "127.0.0.1", 25520);

  private final ActorSystem system = ActorSystem.create();
  private final EventStream events = system.eventStream();

  @AfterEach
  void end() {
    TestKit.shutdownActorSystem(system);
  }

  private ProofAwareFailureDetector detector(Address address) {
    ProofAwareFailureDetector detector =
        new ProofAwareFailureDetector(
            ConfigFactory.load().getConfig("akka.cluster.failure-detector"), events);
    detector.address_$eq(address.toString());
    detector.heartbeat();
    return detector;
  }

  private void prove(long process) {
    DeathProofs.of(events).add(UniqueAddress.apply(ADDRESS, process), System.nanoTime());
  }

  @Test
  void aProvenDeadProcessIsNotAvailableWhateverItsHeartbeats() {
    ProofAwareFailureDetector detector = detector(ADDRESS);
    assertThat(detector.isAvailable()).isTrue();
    prove(1);
    detector.heartbeat();
    assertThat(detector.isAvailable()).isFalse();
  }

  @Test
  void theDetectorOfAProcessStartedAnewKnowsNothingOfTheDeadOne() {
    prove(1);
    ProofAwareFailureDetector detector = detector(ADDRESS);
    assertThat(detector.isAvailable()).isTrue();
    prove(2);
    assertThat(detector.isAvailable()).isFalse();
  }

  @Test
  void otherMembersStayAvailable() {
    ProofAwareFailureDetector other = detector(new Address("akka", "ringo", "127.0.0.1", 25521));
    prove(1);
    assertThat(other.isAvailable()).isTrue();
  }

  @Test
  void aProofIsAboutOneProcess() {
    prove(1);
    assertThat(DeathProofs.of(events).has(UniqueAddress.apply(ADDRESS, 1L))).isTrue();
    assertThat(DeathProofs.of(events).has(UniqueAddress.apply(ADDRESS, 2L))).isFalse();
  }

  /** Whether a member is suspected after a silence, with heartbeats a second apart before. */
  private static boolean isSuspected(ProofAwareFailureDetector detector, long silence) {
    return detector.phi(silence, 6_000, 100) >= detector.threshold();
  }

  private static void heartbeats(ProofAwareFailureDetector detector, int count, long interval) {
    for (int i = 0; i < count; i++) {
      isSuspected(detector, interval);
      isSuspected(detector, 0);
    }
  }

  @Test
  void aNewMemberMayBeSilentForLonger() {
    ProofAwareFailureDetector detector = detector(ADDRESS);
    assertThat(isSuspected(detector, 15_000)).isFalse();
    assertThat(isSuspected(detector, 17_000)).isTrue();
    heartbeats(detector, 20, 1_000);
    assertThat(isSuspected(detector, 7_000)).isTrue();
  }

  @Test
  void aMemberThatWasLateMayBeLateAgain() {
    ProofAwareFailureDetector detector = detector(ADDRESS);
    heartbeats(detector, 20, 1_000);
    heartbeats(detector, 1, 5_000);
    assertThat(isSuspected(detector, 14_000)).isFalse();
    heartbeats(detector, 20, 1_000);
    assertThat(isSuspected(detector, 7_000)).isTrue();
  }

  @Test
  void everLaterHeartbeatsEarnNoMoreThanThePatienceWithANewMember() {
    ProofAwareFailureDetector detector = detector(ADDRESS);
    heartbeats(detector, 1, 14_000);
    heartbeats(detector, 1, 15_000);
    assertThat(isSuspected(detector, 17_000)).isTrue();
  }

  @Test
  void aMemberWithIrregularHeartbeatsIsSuspectedTwentySecondsAfterThePause() {
    ProofAwareFailureDetector detector = detector(ADDRESS);
    long limit = detector.acceptableHeartbeatPause().toMillis() + 20_000;
    assertThat(detector.phi(limit, 9_000, 5_000)).isLessThan(detector.threshold());
    assertThat(detector.phi(limit + 1, 9_000, 5_000)).isGreaterThan(detector.threshold());
  }

  @Test
  void aMemberThatWasLostMayNotBeSilentForLongerAfterwards() {
    ProofAwareFailureDetector detector = detector(ADDRESS);
    heartbeats(detector, 20, 1_000);
    heartbeats(detector, 1, 60_000);
    assertThat(isSuspected(detector, 7_000)).isTrue();
  }
}
