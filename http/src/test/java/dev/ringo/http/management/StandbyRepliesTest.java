package dev.ringo.http.management;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.exchange.Caller;
import dev.ringo.http.reply.HealthReply;
import dev.ringo.ring.DomainName;
import dev.ringo.standby.StandbyLag;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class StandbyRepliesTest {

  private static StandbyLag.State standby(String name, Optional<Integer> lagSeconds) {
    return new StandbyLag.State(
        DomainName.of(name), true, lagSeconds.map(Duration::ofSeconds), Optional.empty());
  }

  private static Optional<String> warningOn(StandbyLag.State... standbys) {
    return StandbyReplies.of(List.of(standbys), Caller.UNRESTRICTED).orElseThrow().warning();
  }

  @Test
  void aStandbyThatWasNotLevelForFiveMinutesGetsAWarning() {
    StandbyLag.State level = standby("level", Optional.of(300));
    StandbyLag.State late = standby("late", Optional.of(301));
    assertThat(warningOn(level)).isEmpty();
    assertThat(warningOn(level, late).orElseThrow()).startsWith("1 standby has not been level");
    assertThat(warningOn(level, late, standby("new", Optional.empty())).orElseThrow())
        .startsWith("2 standbys have not been level");
  }

  @Test
  void aStandbyThatWasNeverLevelHidesNoLag() {
    Optional<HealthReply.Standby> reply =
        StandbyReplies.of(
            List.of(
                standby("quick", Optional.of(1)),
                standby("new", Optional.empty()),
                standby("slow", Optional.of(900))),
            Caller.UNRESTRICTED);
    assertThat(reply.orElseThrow().slowest()).contains("slow");
    Map<String, Double> metrics =
        StandbyReplies.metrics(reply)
            .collect(
                Collectors.toMap(
                    it -> it.getMetadata().getName(),
                    it -> ((GaugeSnapshot) it).getDataPoints().get(0).getValue()));
    assertThat(metrics)
        .containsEntry("ringo_standby_lag_seconds", 900.0)
        .containsEntry("ringo_standby_incomplete_domains", 1.0);
  }
}
