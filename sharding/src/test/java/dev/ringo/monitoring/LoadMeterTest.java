package dev.ringo.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

final class LoadMeterTest {

  private static final long SPAN_MILLIS = LoadSpan.SHORT.seconds() * 1000L;

  private final AtomicLong millis = new AtomicLong(1_000 * SPAN_MILLIS);
  private final LoadMeter meter = new LoadMeter(millis::get);

  private void passSpans(int spans) {
    millis.addAndGet(spans * SPAN_MILLIS);
  }

  private LoadReport report(int spans) {
    return meter.report(LoadSpan.SHORT, spans);
  }

  @Test
  void theLastHourIsKnownInLongerSpans() {
    int minutes = 60;
    for (int i = 0; i < minutes; i++) {
      meter.put(1_000, 1);
      meter.get(1_000, 1);
      millis.addAndGet(TimeUnit.MINUTES.toMillis(1));
    }
    LoadReport hour = meter.report(LoadSpan.LONG, LoadSpan.LONG.retained());
    assertThat(hour.puts()).hasSize(120).startsWith(1, 0, 1).contains(0, 1).doesNotContain(2);
    assertThat(LongStream.of(hour.puts()).sum()).isEqualTo(minutes);
    assertThat(LongStream.of(hour.gets()).sum()).isEqualTo(minutes);
  }

  @Test
  void aSpanIsReportedOnceComplete() {
    meter.put(TimeUnit.MICROSECONDS.toNanos(5), 100);
    meter.get(TimeUnit.MICROSECONDS.toNanos(3), 40);
    meter.addBytesOut(2);
    meter.error();
    assertThat(report(1).puts()).containsExactly(0);

    passSpans(1);
    LoadReport report = report(2);
    assertThat(report.end()).isEqualTo(1_001L * LoadSpan.SHORT.seconds());
    assertThat(report.puts()).containsExactly(0, 1);
    assertThat(report.gets()).containsExactly(0, 1);
    assertThat(report.errors()).containsExactly(0, 1);
    assertThat(report.bytesIn()).containsExactly(0, 100);
    assertThat(report.bytesOut()).containsExactly(0, 42);
    assertThat(report.putP50()).containsExactly(0, 5);
    assertThat(report.getP99()).containsExactly(0, 3);
  }

  @Test
  void oldSpansAreDiscarded() {
    meter.put(1_000, 1);
    passSpans(LoadSpan.SHORT.retained());
    assertThat(report(LoadSpan.SHORT.retained()).puts()).startsWith(1);
    passSpans(1);
    assertThat(report(LoadSpan.SHORT.retained()).puts()).containsOnly(0);

    // By now, the slot of the first span has the figures of a later one.
    passSpans(1);
    meter.put(1_000, 1);
    passSpans(1);
    assertThat(report(LoadSpan.SHORT.retained()).puts()).endsWith(1).contains(0);
  }

  @Test
  void aClockBefore1970CountsToo() {
    millis.set(-1);
    meter.put(1_000, 1);
    assertThat(report(1).puts()).containsExactly(0);
    millis.set(0);
    assertThat(report(1).puts()).containsExactly(1);
  }

  @Test
  void nothingIsLostBetweenThreads() {
    IntStream.range(0, 100_000).parallel().forEach(i -> meter.put(1_000L * i, 1));
    passSpans(1);
    assertThat(report(1).puts()).containsExactly(100_000);
    assertThat(report(1).bytesIn()).containsExactly(100_000);
  }

  @Test
  void latencyPercentilesAreComputed() {
    for (int i = 1; i <= 1_000; i++) {
      meter.put(TimeUnit.MILLISECONDS.toNanos(i), 0);
    }
    passSpans(1);
    assertThat(report(1).putP50()[0]).isBetween(500_000L, 562_500L);
    assertThat(report(1).putP99()[0]).isBetween(990_000L, 1_113_750L);
  }

  @Property
  void latencyIsOverestimatedByAtMostAnEighth(
      @ForAll @LongRange(min = 0, max = 60_000_000) long micros) {
    meter.put(TimeUnit.MICROSECONDS.toNanos(micros), 1);
    passSpans(1);
    assertThat(report(1).putP99()[0]).isBetween(micros, micros + micros / 8);
  }

  @Property
  void extremeLatenciesAreCounted(@ForAll long nanos) {
    meter.put(nanos, 1);
    passSpans(1);
    assertThat(report(1).puts()).containsExactly(1);
  }
}
