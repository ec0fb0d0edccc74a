package dev.ringo.objects;

import dev.ringo.format.Metadata;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import java.time.Instant;
import java.time.Period;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * The retention of each new version that is put without one.
 *
 * @param period either days or years
 */
public record DefaultRetention(Retention.Mode mode, Period period) {

  private static final String ATTRIBUTE = "lock-default";
  private static final int DAYS_SHIFT = 1;
  private static final int YEARS_SHIFT = Integer.SIZE;

  /** Returns the default of a bucket. */
  public static Optional<DefaultRetention> of(RetentionPolicy policy) {
    return policy.hasObjectLock() ? decode(policy.bucket().defaultRetention()) : Optional.empty();
  }

  /** Returns the default that applied to a version's put. */
  static Optional<DefaultRetention> of(Attributes attributes) {
    return attributes.get(ATTRIBUTE).map(Long::valueOf).flatMap(DefaultRetention::decode);
  }

  /** Returns the change that sets or removes a bucket's default. */
  public static PolicyChange change(Optional<DefaultRetention> rule) {
    return new PolicyChange.SetDefaultRetention(rule.map(DefaultRetention::encode).orElse(0L));
  }

  /**
   * Adds a bucket's default to the metadata of a put. It is stored as a period, so that a retry has
   * the same content. An imported version gets none: it has the lock of its original.
   */
  public static Metadata apply(RetentionPolicy policy, Metadata metadata) {
    return of(policy)
        .filter(any -> Attributes.of(metadata).modified().isEmpty())
        .map(
            rule ->
                Attributes.of(metadata)
                    .with(ATTRIBUTE, Long.toString(rule.encode()))
                    .applyTo(metadata))
        .orElse(metadata);
  }

  Retention startingAt(Instant put) {
    return new Retention(mode, put.atOffset(ZoneOffset.UTC).plus(period).toInstant());
  }

  private long encode() {
    return ((long) period.getYears() << YEARS_SHIFT)
        | ((long) period.getDays() << DAYS_SHIFT)
        | (mode == Retention.Mode.COMPLIANCE ? 1 : 0);
  }

  private static Optional<DefaultRetention> decode(long bits) {
    Period period = Period.of((int) (bits >> YEARS_SHIFT), 0, (int) bits >> DAYS_SHIFT);
    Retention.Mode mode = (bits & 1) == 1 ? Retention.Mode.COMPLIANCE : Retention.Mode.GOVERNANCE;
    return bits == 0 ? Optional.empty() : Optional.of(new DefaultRetention(mode, period));
  }
}
