package dev.ringo.http.exchange;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations in the format of parameters, such as 90d. */
public final class Age {

  /** Description of the format for error messages. */
  public static final String FORMAT = "a duration like 90d, 12h, 5m or 30s";

  private static final Pattern AGE = Pattern.compile("([1-9]\\d{0,8})([smhd])");

  /** Seconds of each unit, from the longest unit to the shortest. */
  private static final Map<String, Integer> SECONDS = new LinkedHashMap<>();

  static {
    SECONDS.put("d", 86_400);
    SECONDS.put("h", 3600);
    SECONDS.put("m", 60);
    SECONDS.put("s", 1);
  }

  private Age() {}

  public static Optional<Duration> parse(String text) {
    Matcher age = AGE.matcher(text);
    return age.matches()
        ? Optional.of(Duration.ofSeconds(Long.parseLong(age.group(1)) * SECONDS.get(age.group(2))))
        : Optional.empty();
  }

  public static String text(Duration age) {
    return SECONDS.entrySet().stream()
        .filter(unit -> age.toSeconds() % unit.getValue() == 0)
        .findFirst()
        .map(unit -> age.toSeconds() / unit.getValue() + unit.getKey())
        .orElseThrow();
  }
}
