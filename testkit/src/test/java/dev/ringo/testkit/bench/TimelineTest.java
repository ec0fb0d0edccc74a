package dev.ringo.testkit.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class TimelineTest {

  private static final long MILLI = 1_000_000;

  private final AtomicLong clock = new AtomicLong();
  private final Timeline timeline =
      new Timeline(
          LocalDateTime.parse("2027-01-02T12:00:00").atZone(ZoneId.systemDefault()).toInstant(),
          clock::get);

  private void put(long due, long sent, long end, Optional<String> error) {
    timeline.add(
        new Timeline.Request(
            OpenLoad.Kind.OPEN_PUT, "route", due * MILLI, sent * MILLI, end * MILLI, error));
  }

  @Test
  void aRequestCountsFromItsDueTimeAndInThatPhaseEvenIfItFails() {
    put(0, 0, 9_000, Optional.empty());
    clock.set(1_000 * MILLI);
    timeline.begin("first");
    for (int millis = 1; millis < 100; millis++) {
      put(1_000, 1_000, 1_000 + millis, Optional.empty());
    }
    clock.set(2_000 * MILLI);
    timeline.begin("second");
    put(1_900, 2_500, 2_600, Optional.of("503"));

    assertThat(timeline.summary()).hasSize(2);
    assertThat(timeline.summary().get(1)).matches("first +100 +50.0 / 99 / 700 .* 1");
    assertThat(timeline.series()).endsWith("0\t50.0\t700.0\tNaN\t1\tfirst");
  }

  @Test
  void aStallIsTracedOnceWithWhatHappenedMeanwhile() {
    timeline.begin("stop");
    timeline.addThrottling(Map.of("a", 10L));
    put(5_000, 5_002, 6_000, Optional.empty());
    put(5_100, 5_100, 6_000, Optional.empty());
    clock.set(6_000 * MILLI);
    timeline.addThrottling(Map.of("a", 40L));
    timeline.addEvent("new leader");
    timeline.addLog(
        "a", "2027-01-02 12:00:05.250 during\n\tat a frame\n2027-01-02 12:00:09.000 later\n");

    assertThat(timeline.trace())
        .endsWith(
            "2027-01-02 12:00:05.000 open put, route: 1000 ms, sent 2 ms late, ok",
            "    throttled, in ms summed over the cores: {a=30}",
            "      +250 ms a during",
            "     +1000 ms new leader");
  }
}
