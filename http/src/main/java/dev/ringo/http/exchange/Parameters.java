package dev.ringo.http.exchange;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.format.EntryId;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.GetOptions.Read;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.TableOptions;
import dev.ringo.monitoring.LoadSpan;
import dev.ringo.ring.ChunkSpan;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.text.EventTime;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/**
 * The parameters of a request. A malformed one counts as missing and sets {@link #refusal}, which
 * has to be checked before the values are used. As in the Erlang gateway, the first of two
 * parameters of the same name counts, and unknown ones are ignored, unless {@link #allowOnly} or
 * {@link #refuseUnknown} is used.
 */
public final class Parameters {

  public static final String TIME_FORMAT =
      "a time like 2026-12-01T08:00:00Z, or seconds since 1970";

  /** Maximum number of digits that always fit into a long. */
  private static final int MAX_DIGITS = 18;

  private final Map<String, String> values = new HashMap<>();
  private final String query;
  private HttpResponse refusal;

  /** Parses a percent-encoded query. */
  public Parameters(String query) {
    this.query = query;
    for (String parameter : query.split("&", -1)) {
      String[] parts = parameter.split("=", 2);
      values.putIfAbsent(parts[0], parts.length < 2 ? "" : parts[1]);
    }
  }

  /** Returns the reply that refuses the request, if a parameter was malformed. */
  public Optional<HttpResponse> refusal() {
    return Optional.ofNullable(refusal);
  }

  public void refuse(ErrorCode code, String message) {
    refusal = refusal().orElseGet(() -> code.reply(message));
  }

  /** Refuses the request if it has another parameter than these, or one of them twice. */
  public void allowOnly(List<String> allowed) {
    Set<String> unused = new HashSet<>(allowed);
    for (String parameter : query.split("&", -1)) {
      String name = parameter.split("=", 2)[0];
      if (!parameter.isEmpty() && !unused.remove(name)) {
        refuse(
            ErrorCode.BAD_PARAMETER,
            "%s is unknown or repeated. The parameters are %s."
                .formatted(name, String.join(", ", allowed)));
      }
    }
  }

  /**
   * Refuses the request if it has another parameter than the known ones, which are separated by
   * spaces. Accepts {@code _}, which libraries add to bypass caches.
   */
  public void refuseUnknown(String known) {
    for (String name : values.keySet()) {
      if (!name.isEmpty() && !name.equals("_") && !List.of(known.split(" ", -1)).contains(name)) {
        refuse(
            ErrorCode.BAD_PARAMETER,
            "%s is unknown. The parameters are %s.".formatted(name, known.replace(" ", ", ")));
      }
    }
  }

  public boolean flag(String name) {
    return values.containsKey(name);
  }

  /** Decodes a value into Latin-1 characters, one for each byte. */
  public Optional<String> latin1(String name) {
    Optional<String> decoded = raw(name).flatMap(PercentEncoding::decodeLatin1);
    if (flag(name) && decoded.isEmpty()) {
      refuse(ErrorCode.BAD_ESCAPE, "'%' in " + name + " must be followed by two hex digits.");
    }
    return decoded;
  }

  /** Returns a value without decoding it. */
  Optional<String> raw(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /** Parses a text. Refuses the request with the allowed values if the text is malformed. */
  public <T> Optional<T> read(
      String name, Optional<String> text, Function<String, Optional<T>> parse, String allowed) {
    Optional<T> value = text.flatMap(parse);
    if (text.isPresent() && value.isEmpty()) {
      refuse(ErrorCode.BAD_PARAMETER, name + " must be " + allowed + ".");
    }
    return value;
  }

  /** Parses a value without decoding it. */
  public <T> Optional<T> read(String name, Function<String, Optional<T>> parse, String allowed) {
    return read(name, raw(name), parse, allowed);
  }

  /** Parses an integer, or returns the largest long if it has too many digits. */
  private static Optional<Long> number(String digits) {
    if (digits.isEmpty() || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
      return Optional.empty();
    }
    return Optional.of(digits.length() > MAX_DIGITS ? Long.MAX_VALUE : Long.parseLong(digits));
  }

  private OptionalInt number(String name, int min, int max) {
    return read(
            name,
            text -> number(text).filter(number -> number >= min && number <= max),
            "an integer from " + min + " to " + max)
        .map(number -> OptionalInt.of(number.intValue()))
        .orElse(OptionalInt.empty());
  }

  public Duration timeout(Duration defaultTimeout, Duration max) {
    return read(
            "timeout",
            text -> number(text).filter(millis -> millis >= 1),
            "a whole number of milliseconds, at least 1")
        .map(millis -> Duration.ofMillis(Math.min(millis, max.toMillis())))
        .orElse(defaultTimeout);
  }

  /**
   * Returns the total number of replicas, from {@code replicas} or from the original gateway's
   * {@code nrepl}, which does not count the first replica.
   */
  public OptionalInt replicas() {
    return replicas(false);
  }

  private OptionalInt replicas(boolean allowAll) {
    int max = CreateOptions.MAX_REPLICAS;
    OptionalInt nrepl = number("nrepl", 0, max - 1);
    if (nrepl.isPresent()) {
      read("replicas", text -> Optional.empty(), "omitted if nrepl is given");
      return OptionalInt.of(nrepl.getAsInt() + 1);
    }
    return read(
            "replicas",
            text ->
                allowAll && text.equals("all")
                    ? Optional.of(TableOptions.ALL_NODES)
                    : number(text).filter(n -> n >= 1 && n <= max).map(Long::intValue),
            "an integer from 1 to " + max + (allowAll ? ", or 'all'" : ""))
        .map(OptionalInt::of)
        .orElse(OptionalInt.empty());
  }

  /** Returns the number of replicas of a table, which may be {@link TableOptions#ALL_NODES}. */
  public OptionalInt replicasOfTable() {
    return replicas(true);
  }

  public OptionalInt partitions() {
    return number("partitions", 1, TableOptions.MAX_PARTITIONS);
  }

  public OptionalInt partition() {
    return number("partition", 0, TableOptions.MAX_PARTITIONS - 1);
  }

  public ScanCursor from() {
    return read("from", latin1("from"), ScanCursor::parse, "a cursor from a next field, like 0:1")
        .orElse(ScanCursor.START);
  }

  /** Returns the part of a domain to read: from a cursor, and up to a chunk if one is given. */
  public Scan scan() {
    OptionalInt to = number("to", 1, Integer.MAX_VALUE);
    return new Scan(
        from(), to.isPresent() ? Optional.of(new ScanCursor(to.getAsInt(), 1)) : Optional.empty());
  }

  /** Parses the version of a key, or 0 for a key without a value. */
  public static Optional<Long> version(String digits) {
    return number(digits).filter(version -> version < Long.MAX_VALUE);
  }

  /** Returns the id of the entry that the request restores. */
  public Optional<EntryId> restoredId() {
    return entryId(Call.RESTORE);
  }

  public Optional<EntryId> entryId(String name) {
    return read(
        name,
        text ->
            text.matches("[0-9A-Fa-f]{9,16}")
                ? Optional.of(new EntryId(Long.parseUnsignedLong(text, 16)))
                : Optional.empty(),
        "the id of an entry, in hex");
  }

  /** Parses the name of a node. */
  public Optional<NodeId> node(String name) {
    try {
      return latin1(name).map(text -> NodeName.parse(text).id());
    } catch (IllegalArgumentException e) {
      refuse(ErrorCode.BAD_PARAMETER, name + ": " + e.getMessage() + ".");
      return Optional.empty();
    }
  }

  public long limit() {
    return read("limit", text -> version(text).filter(limit -> limit >= 1), "a positive integer")
        .orElse(Long.MAX_VALUE);
  }

  /** Parses a time, in RFC 3339 or in seconds since 1970. */
  public Optional<Instant> time(String name) {
    return read(name, latin1(name), Parameters::parseTime, TIME_FORMAT);
  }

  /** Parses a time in the {@link #TIME_FORMAT}; empty for any other text. */
  public static Optional<Instant> parseTime(String text) {
    return number(text).map(Parameters::instant).or(() -> instant(text));
  }

  /** Returns the time that a put gives to its value. */
  public Optional<Instant> eventTime() {
    try {
      return latin1("time").map(EventTime::parse).map(Instant::ofEpochSecond);
    } catch (IllegalArgumentException e) {
      refuse(ErrorCode.BAD_PARAMETER, "Invalid time: " + e.getMessage() + ".");
      return Optional.empty();
    }
  }

  private static Instant instant(long seconds) {
    return Instant.ofEpochSecond(Math.min(seconds, Instant.MAX.getEpochSecond()));
  }

  private static Optional<Instant> instant(String text) {
    try {
      return Optional.of(OffsetDateTime.parse(text).toInstant());
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  public int spans(LoadSpan span) {
    return number("last", 1, span.retained()).orElse(span.retained());
  }

  public Read read() {
    return read(
            "read", text -> text.equals("any") ? Optional.of(Read.ANY) : Optional.empty(), "'any'")
        .orElse(Read.CONFIRMED);
  }

  /** Returns the range of chunk numbers in {@code chunks}; all chunks without it. */
  public ChunkSpan chunks() {
    return read("chunks", Parameters::chunkSpan, "a range of chunk numbers, like 100-199")
        .orElse(ChunkSpan.ALL);
  }

  private static Optional<ChunkSpan> chunkSpan(String text) {
    String[] bounds = text.split("-", 2);
    Optional<Long> last = number(bounds[bounds.length - 1]);
    return number(bounds[0])
        .flatMap(first -> last.filter(end -> end >= first).map(end -> new ChunkSpan(first, end)));
  }
}
