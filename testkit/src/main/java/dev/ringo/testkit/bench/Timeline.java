package dev.ringo.testkit.bench;

import dev.ringo.testkit.bench.OpenLoad.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The requests, phases and events of a run. Times are nanoseconds since its start. A request
 * belongs to the phase in which it was due, and its latency counts even if it failed. Thread-safe.
 */
final class Timeline {

  private static final long SECOND = 1_000_000_000;
  private static final int TRACED_STALLS = 3;
  private static final int TRACED_EVENTS = 40;
  private static final DateTimeFormatter LOG_TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS").withZone(ZoneId.systemDefault());
  private static final Pattern LOG_LINE = Pattern.compile("(?m)^([\\d-]{10} [\\d:.]{12}) (.*)");

  record Request(Kind kind, String route, long due, long sent, long end, Optional<String> error) {

    double millis() {
      return (end - due) / 1e6;
    }
  }

  private record Event(long time, String text) {}

  private final Instant start;
  private final LongSupplier clock;
  private final long origin;
  private final List<Request> requests = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();
  private final NavigableMap<Long, String> phases = new TreeMap<>();
  private final NavigableMap<Long, Map<String, Long>> throttling = new TreeMap<>();

  /** Starts a timeline at a wall-clock time, with a monotonic clock in nanoseconds. */
  Timeline(Instant start, LongSupplier clock) {
    this.start = start;
    this.clock = clock;
    this.origin = clock.getAsLong();
  }

  long nanos() {
    return clock.getAsLong() - origin;
  }

  /** Begins a phase. Requests before the first one are not reported. */
  synchronized void begin(String phase) {
    phases.put(nanos(), phase);
    addEvent("phase: " + phase);
  }

  synchronized void add(Request request) {
    requests.add(request);
  }

  synchronized void addEvent(String text) {
    events.add(new Event(nanos(), text));
  }

  /** Records for how many milliseconds each node has been throttled so far. */
  synchronized void addThrottling(Map<String, Long> millis) {
    throttling.put(nanos(), millis);
  }

  synchronized void addLog(String node, String log) {
    for (MatchResult line : LOG_LINE.matcher(log).results().toList()) {
      Instant time = LOG_TIME.parse(line.group(1), Instant::from);
      events.add(new Event(Duration.between(start, time).toNanos(), node + " " + line.group(2)));
    }
  }

  /** Returns a table with a row for each phase. */
  synchronized List<String> summary() {
    String row = "%-34s %8s %24s %24s %8s";
    List<String> lines = new ArrayList<>();
    lines.add(row.formatted("p50 / p99 / max in ms", "requests", "small", "large", "failures"));
    groupBy(phases::floorKey)
        .forEach(
            (time, all) ->
                lines.add(
                    row.formatted(
                        phases.get(time),
                        all.size(),
                        latency(small(all)),
                        latency(large(all)),
                        failed(all).size())));
    return lines;
  }

  /** Returns tab-separated values for each second, with the phase at its end. */
  synchronized List<String> series() {
    List<String> lines = new ArrayList<>();
    lines.add("second\tsmall_p50_ms\tsmall_max_ms\tlarge_max_ms\tfailures\tphase");
    groupBy(due -> (due - phases.firstKey()) / SECOND)
        .forEach(
            (second, all) ->
                lines.add(
                    String.format(
                        Locale.ROOT,
                        "%d\t%.1f\t%.1f\t%.1f\t%d\t%s",
                        second,
                        percentile(small(all), 50),
                        percentile(small(all), 100),
                        percentile(large(all), 100),
                        failed(all).size(),
                        phases.lowerEntry(phases.firstKey() + (second + 1) * SECOND).getValue())));
    return lines;
  }

  /** Returns each phase's latency by kind, and what happened during its slowest requests. */
  synchronized List<String> trace() {
    List<String> lines = new ArrayList<>();
    groupBy(phases::floorKey)
        .forEach(
            (time, all) -> {
              lines.add("== " + phases.get(time));
              for (Kind kind : Kind.values()) {
                lines.add(kind + ": " + latency(filter(all, request -> request.kind() == kind)));
              }
              Stream.of(
                      stalls(small(all), TRACED_STALLS),
                      stalls(large(all), 1),
                      stalls(failed(all), 1))
                  .flatMap(List::stream)
                  .distinct()
                  .forEach(request -> lines.addAll(explain(request)));
            });
    return lines;
  }

  /** Returns the slowest requests that do not overlap, as those mostly wait for the same thing. */
  private static List<Request> stalls(List<Request> slowestFirst, int limit) {
    List<Request> stalls = new ArrayList<>();
    for (Request next : slowestFirst) {
      if (stalls.size() < limit
          && stalls.stream().allMatch(it -> it.end() < next.due() || next.end() < it.due())) {
        stalls.add(next);
      }
    }
    return stalls;
  }

  private List<String> explain(Request request) {
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "%s %s, %s: %.0f ms, sent %.0f ms late, %s",
            LOG_TIME.format(start.plusNanos(request.due())),
            request.kind(),
            request.route(),
            request.millis(),
            (request.sent() - request.due()) / 1e6,
            request.error().orElse("ok")));
    var before = throttling.floorEntry(request.due());
    var after = throttling.ceilingEntry(request.end());
    if (before != null && after != null && !after.getValue().isEmpty()) {
      Map<String, Long> millis = new TreeMap<>(after.getValue());
      millis.replaceAll((node, total) -> total - before.getValue().get(node));
      lines.add("    throttled, in ms summed over the cores: " + millis);
    }
    // A cause may precede the request, and polling notices a change late.
    List<Event> nearby =
        events.stream()
            .filter(
                it -> it.time() >= request.due() - SECOND && it.time() <= request.end() + SECOND)
            .sorted(Comparator.comparingLong(Event::time))
            .toList();
    for (Event event : nearby.subList(0, Math.min(nearby.size(), TRACED_EVENTS))) {
      lines.add(
          "    %+6d ms %s".formatted((event.time() - request.due()) / 1_000_000, event.text()));
    }
    if (nearby.size() > TRACED_EVENTS) {
      lines.add("    and " + (nearby.size() - TRACED_EVENTS) + " more: see the nodes' logs");
    }
    return lines;
  }

  /** Groups the requests by a function of their due time. Each group has the slowest first. */
  private Map<Long, List<Request>> groupBy(LongUnaryOperator key) {
    return requests.stream()
        .filter(request -> phases.floorKey(request.due()) != null)
        .sorted(Comparator.comparingDouble(Request::millis).reversed())
        .collect(
            Collectors.groupingBy(
                request -> key.applyAsLong(request.due()), TreeMap::new, Collectors.toList()));
  }

  private static List<Request> small(List<Request> all) {
    return filter(all, request -> request.kind().isSmall());
  }

  private static List<Request> large(List<Request> all) {
    return filter(all, request -> !request.kind().isSmall());
  }

  private static List<Request> failed(List<Request> all) {
    return filter(all, request -> request.error().isPresent());
  }

  private static List<Request> filter(List<Request> all, Predicate<Request> test) {
    return all.stream().filter(test).toList();
  }

  private static String latency(List<Request> all) {
    return String.format(
        Locale.ROOT,
        "%.1f / %.0f / %.0f",
        percentile(all, 50),
        percentile(all, 99),
        percentile(all, 100));
  }

  private static double percentile(List<Request> slowestFirst, int percent) {
    return slowestFirst.isEmpty()
        ? Double.NaN
        : slowestFirst.get(slowestFirst.size() * (100 - percent) / 100).millis();
  }
}
