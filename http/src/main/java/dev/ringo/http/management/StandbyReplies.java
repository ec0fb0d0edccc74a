package dev.ringo.http.management;

import dev.ringo.http.exchange.Caller;
import dev.ringo.http.reply.HealthReply;
import dev.ringo.standby.StandbyLag;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Sums up all standbys, as a monitor has no permissions. Names those that a caller may read. */
final class StandbyReplies {
  private static final int MAX_NAMED = 20;

  /** The alert RingoStandbyLags has the same limit. */
  private static final Duration MAX_LAG = Duration.ofMinutes(5);

  /** Ranks a standby that has never been level last, so that it hides no other's lag. */
  private static final Duration UNKNOWN = Duration.ofSeconds(Long.MIN_VALUE);

  private StandbyReplies() {}

  /** Returns empty if there is no standby and no mirror. */
  static Optional<HealthReply.Standby> of(List<StandbyLag.State> all, Caller caller) {
    List<StandbyLag.State> standbys = all.stream().filter(StandbyLag.State::isStandby).toList();
    Optional<StandbyLag.State> slowest =
        standbys.stream().max(Comparator.comparing(it -> it.lag().orElse(UNKNOWN)));
    List<HealthReply.MirrorProblem> problems =
        all.stream()
            .filter(it -> caller.mayRead(it.name()))
            .flatMap(
                it ->
                    it
                        .problem()
                        .map(reason -> new HealthReply.MirrorProblem(it.name().toString(), reason))
                        .stream())
            .toList();
    return Optional.of(
            new HealthReply.Standby(
                standbys.size(),
                slowest.map(StandbyLag.State::name).filter(caller::mayRead).map(Object::toString),
                slowest.flatMap(StandbyLag.State::lag).map(lag -> lag.toMillis() / 1000.0),
                standbys.stream().filter(it -> it.lag().isEmpty()).count(),
                all.stream().filter(it -> it.problem().isPresent()).count(),
                problems.stream().limit(MAX_NAMED).toList(),
                warningOn(standbys)))
        .filter(any -> !all.isEmpty());
  }

  /** A mirror that has died reports no problem, so only the lag reveals it. */
  private static Optional<String> warningOn(List<StandbyLag.State> standbys) {
    long behind =
        standbys.stream()
            .filter(it -> it.lag().map(lag -> lag.compareTo(MAX_LAG) > 0).orElse(true))
            .count();
    String text =
        "%s not been level with the source in the last %s minutes. Check that the mirror runs, and reaches both sites.";
    return behind == 0
        ? Optional.empty()
        : Optional.of(
            text.formatted(
                behind == 1 ? "1 standby has" : behind + " standbys have", MAX_LAG.toMinutes()));
  }

  static Stream<MetricSnapshot> metrics(Optional<HealthReply.Standby> standby) {
    double lag =
        standby
            .filter(it -> it.domains() > 0)
            .map(it -> it.lagSeconds().orElse(Double.POSITIVE_INFINITY))
            .orElse(0.0);
    return Stream.of(
        gauge(
            "ringo_standby_domains",
            "Buckets and domains that only a mirror writes",
            standby.map(HealthReply.Standby::domains).orElse(0L)),
        gauge(
            "ringo_standby_lag_seconds",
            "Highest time since a standby was level with its source, +Inf if none ever was",
            lag),
        gauge(
            "ringo_standby_incomplete_domains",
            "Standbys that have never been level with their source",
            standby.map(HealthReply.Standby::incomplete).orElse(0L)),
        gauge(
            "ringo_standby_stopped_domains",
            "Buckets and domains whose mirror has stopped with an error",
            standby.map(HealthReply.Standby::stopped).orElse(0L)));
  }

  private static MetricSnapshot gauge(String name, String help, Number value) {
    return GaugeSnapshot.builder()
        .name(name)
        .help(help)
        .dataPoint(
            GaugeSnapshot.GaugeDataPointSnapshot.builder().value(value.doubleValue()).build())
        .build();
  }
}
