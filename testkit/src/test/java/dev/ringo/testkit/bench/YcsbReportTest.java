package dev.ringo.testkit.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class YcsbReportTest {

  @Test
  void successfulOperationsAreCounted() {
    YcsbReport report =
        YcsbReport.of(
            List.of(
                "[OVERALL], Throughput(ops/sec), 12.5",
                "[READ], Operations, 60",
                "[READ], Return=OK, 60",
                "[UPDATE], Return=OK, 40"));
    assertThat(report).isEqualTo(new YcsbReport(100, Map.of()));
    assertThat(report.allSucceeded(100)).isTrue();
    assertThat(report.allSucceeded(101)).isFalse();
  }

  @Test
  void aFailureIsNotIgnored() {
    YcsbReport report =
        YcsbReport.of(List.of("[READ], Return=OK, 600", "[READ], Return=NOT_FOUND, 1"));
    assertThat(report.failed()).isEqualTo(Map.of("NOT_FOUND", 1L));
    assertThat(report.allSucceeded(600)).isFalse();
  }
}
