package dev.ringo.subscription;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.ringo.format.TimeSpan;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ScanCursor;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * How far a subscription has read, as it has last reported. It is stored as JSON.
 *
 * @param domain the user-visible name, one character for each byte
 * @param table the same for the table of its offset; an empty string if it keeps that elsewhere
 * @param creation the creation id of the domain that it reads
 * @param next the cursor after the entries that it has taken
 * @param reporter the name of the token that has reported it; an empty string if there was none
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Position(
    @JsonProperty("domain") String domain,
    @JsonProperty("name") String name,
    @JsonProperty("table") String table,
    @JsonProperty("creation") long creation,
    @JsonProperty("next") String next,
    @JsonProperty("filter") Filter filter,
    @JsonProperty("reporter") String reporter) {

  /** The entries that a subscription takes. The others are no backlog. See {@link GetOptions}. */
  public record Filter(
      @JsonProperty("raw") boolean raw,
      @JsonProperty("since") long since,
      @JsonProperty("until") long until) {

    public static final Filter ALL =
        new Filter(true, TimeSpan.ALWAYS.since(), TimeSpan.ALWAYS.until());

    public static Filter of(GetOptions options) {
      return new Filter(options.isRaw(), options.times().since(), options.times().until());
    }

    GetOptions within(Duration timeout) {
      TimeSpan times = new TimeSpan(since, until);
      return new GetOptions(GetOptions.Read.CONFIRMED, timeout, times, false, false, raw);
    }
  }

  public Position {
    reporter = Objects.requireNonNullElse(reporter, "");
  }

  public DomainName domainName() {
    return new DomainName(domain);
  }

  public Optional<DomainName> tableName() {
    return Optional.of(table).filter(it -> !it.isEmpty()).map(DomainName::new);
  }

  ScanCursor cursor() {
    return ScanCursor.parse(next).orElseThrow();
  }
}
