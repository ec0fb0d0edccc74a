package dev.ringo.spark;

import java.sql.Timestamp;
import java.time.Instant;
import java.util.Optional;
import org.apache.spark.sql.sources.EqualTo;
import org.apache.spark.sql.sources.Filter;
import org.apache.spark.sql.sources.GreaterThan;
import org.apache.spark.sql.sources.GreaterThanOrEqual;
import org.apache.spark.sql.sources.IsNotNull;
import org.apache.spark.sql.sources.LessThan;
import org.apache.spark.sql.sources.LessThanOrEqual;

/**
 * The times that a query asks for.
 *
 * @param until is not included
 */
record TimeRange(Instant since, Instant until) {

  static final TimeRange ALWAYS = new TimeRange(Instant.MIN, Instant.MAX);

  private static final String COLUMN = "time";

  /** Intersects this range with a filter; empty if the filter cannot be pushed down. */
  Optional<TimeRange> and(Filter filter) {
    if (filter instanceof IsNotNull present && present.attribute().equals(COLUMN)) {
      return Optional.of(this);
    } else if (filter instanceof GreaterThanOrEqual from && from.attribute().equals(COLUMN)) {
      return instant(from.value()).map(this::from);
    } else if (filter instanceof GreaterThan after && after.attribute().equals(COLUMN)) {
      return instant(after.value()).map(time -> from(next(time)));
    } else if (filter instanceof LessThan before && before.attribute().equals(COLUMN)) {
      return instant(before.value()).map(this::before);
    } else if (filter instanceof LessThanOrEqual to && to.attribute().equals(COLUMN)) {
      return instant(to.value()).map(time -> before(next(time)));
    } else if (filter instanceof EqualTo same && same.attribute().equals(COLUMN)) {
      return instant(same.value()).map(time -> from(time).before(next(time)));
    }
    return Optional.empty();
  }

  /** Entry times are whole seconds, so any instant just after this one will do. */
  private static Instant next(Instant time) {
    return time.plusNanos(1);
  }

  private TimeRange from(Instant time) {
    return new TimeRange(time.isAfter(since) ? time : since, until);
  }

  private TimeRange before(Instant time) {
    return new TimeRange(since, time.isBefore(until) ? time : until);
  }

  /** Returns a time, whose type depends on Spark's settings. */
  private static Optional<Instant> instant(Object value) {
    return value instanceof Timestamp time
        ? Optional.of(time.toInstant())
        : Optional.of(value).filter(Instant.class::isInstance).map(Instant.class::cast);
  }
}
