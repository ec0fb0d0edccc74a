package dev.ringo.objects;

import dev.ringo.retention.LifecycleRule;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides when versions and uploads expire. As in S3, a number of days ends at the following
 * midnight UTC. Pure.
 *
 * @param rules the disabled ones are dropped
 * @param day 24 hours, except in tests
 * @param delaySince returns how much of the time since an instant does not count
 */
public record Lifecycle(
    List<LifecycleRule> rules, Duration day, Function<Instant, Duration> delaySince) {

  /** When something expires, and by which rule. */
  public record Expiry(Instant time, String rule) {}

  public Lifecycle {
    rules = rules.stream().filter(LifecycleRule::isEnabled).toList();
  }

  public Lifecycle(List<LifecycleRule> rules, Duration day) {
    this(rules, day, any -> Duration.ZERO);
  }

  public Lifecycle delayedBy(Function<Instant, Duration> delay) {
    return new Lifecycle(rules, day, delay);
  }

  /** Returns the prefixes under which versions can expire, without overlaps. */
  public List<String> prefixes() {
    List<String> all =
        rules.stream()
            .filter(
                it ->
                    !it.current().equals(LifecycleRule.Current.NEVER)
                        || !it.noncurrent().equals(LifecycleRule.Noncurrent.NEVER))
            .map(it -> it.filter().prefix())
            .distinct()
            .toList();
    return all.stream()
        .filter(prefix -> all.stream().filter(prefix::startsWith).count() == 1)
        .toList();
  }

  /**
   * Returns when an object is deleted, given its tags, its size in bytes and the time of its put.
   */
  public Optional<Expiry> ofObject(String key, Map<String, String> tags, long size, Instant put) {
    return earliest(
        filter -> filter.matches(key, tags, size),
        rule ->
            rule.current()
                .date()
                .map(date -> date.plus(delaySince.apply(Instant.EPOCH)))
                .or(() -> after(put, rule.current().days())));
  }

  /**
   * Returns when a current version expires. A delete marker must also be its key's only version.
   */
  public Optional<Expiry> ofCurrent(String key, ObjectVersion version) {
    Instant put = version.lastModified();
    return version.isDeleteMarker()
        ? earliest(
            selects(key, version),
            rule ->
                rule.current().removesMarkers()
                    ? Optional.of(put)
                    : after(put, rule.current().days()))
        : ofObject(key, version.attributes().tags(), version.size(), put);
  }

  /**
   * Returns when a noncurrent version is removed.
   *
   * @param replaced the time of its successor
   * @param newer the number of newer noncurrent versions with content
   */
  public Optional<Expiry> ofNoncurrent(
      String key, ObjectVersion version, Instant replaced, long newer) {
    return earliest(
        selects(key, version),
        rule ->
            Optional.of(rule.noncurrent())
                .filter(it -> !it.equals(LifecycleRule.Noncurrent.NEVER) && newer >= it.kept())
                .map(it -> after(replaced, it.days()).orElse(replaced)));
  }

  public Optional<Expiry> ofUpload(Upload upload) {
    return earliest(
        filter -> upload.key().startsWith(filter.prefix()),
        rule -> after(upload.initiated(), rule.uploadDays()));
  }

  public Instant midnightAfter(Instant time) {
    return Instant.ofEpochMilli(
        (Math.floorDiv(time.toEpochMilli(), day.toMillis()) + 1) * day.toMillis());
  }

  private Optional<Instant> after(Instant start, int days) {
    return days > 0
        ? Optional.of(
            midnightAfter(start).plus(day.multipliedBy(days)).plus(delaySince.apply(start)))
        : Optional.empty();
  }

  private static Predicate<LifecycleRule.Filter> selects(String key, ObjectVersion version) {
    return filter -> filter.matches(key, version.attributes().tags(), version.size());
  }

  private Optional<Expiry> earliest(
      Predicate<LifecycleRule.Filter> selects, Function<LifecycleRule, Optional<Instant>> time) {
    return rules.stream()
        .filter(rule -> selects.test(rule.filter()))
        .flatMap(rule -> time.apply(rule).map(it -> new Expiry(it, rule.id())).stream())
        .min(Comparator.comparing(Expiry::time));
  }
}
