package dev.ringo.node.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The page for operators lists each setting once, with its default, except the internal ones. */
final class ConfigurationPageTest {

  private static final Path PAGE = Path.of("..", "docs", "reference", "configuration.md");

  /** Matches the key, the default, its unit, the default on disk, and the meaning. */
  private static final Pattern ROW =
      Pattern.compile(
          "\\| `(ringo\\.[^`]+)` \\| `([^`]*)`( \\w+)?(?:, on disk `([^`]+)`)? \\| (\\S.*) \\|");

  /** Keys that the page omits. They are no constants because Akka reads them. */
  private static final Pattern INTERNAL =
      Pattern.compile(
          String.join(
              "|",
              "ringo\\.ring\\.protocol",
              "ringo\\.(journal\\.(file|snapshot)|store\\.(table-)?snapshots)\\..+",
              "ringo\\.memory-(journal|snapshots)\\..+",
              "ringo\\.\\w+\\.dispatcher\\..+",
              "ringo\\.http\\.server\\.(?!idle-timeout|backlog).+"));

  private record Row(String key, String byDefault, String unit, String onDisk) {}

  private static List<Row> rows() throws IOException {
    return Files.readAllLines(PAGE).stream()
        .filter(line -> line.startsWith("| `ringo."))
        .map(ConfigurationPageTest::row)
        .toList();
  }

  private static Row row(String line) {
    Matcher row = ROW.matcher(line);
    assertThat(row.matches()).as("a row with a default and a meaning: %s", line).isTrue();
    return new Row(row.group(1), row.group(2), row.group(3), row.group(4));
  }

  /** Tells whether the setting's comment in its {@code reference.conf} reserves it for tests. */
  private static boolean isMarkedInternal(ConfigValue value) {
    return value.origin().comments().stream().anyMatch(line -> line.startsWith(" Internal. "));
  }

  private static Map<String, String> settings(Config config) {
    Map<String, String> settings = new TreeMap<>();
    config.getConfig("ringo").entrySet().stream()
        .filter(entry -> !isMarkedInternal(entry.getValue()))
        .forEach(
            entry -> {
              String value = entry.getValue().unwrapped().toString();
              settings.put("ringo." + entry.getKey(), value.isEmpty() ? "\"\"" : value);
            });
    settings.keySet().removeIf(INTERNAL.asMatchPredicate());
    return settings;
  }

  @Test
  void everyKeyHasOneRowWithItsDefault() throws IOException {
    assertThat(rows().stream().map(Row::key)).doesNotHaveDuplicates();
    Map<String, String> documented = new TreeMap<>();
    rows().forEach(row -> documented.put(row.key(), row.byDefault()));
    assertThat(documented)
        .containsExactlyInAnyOrderEntriesOf(settings(ConfigFactory.defaultReference()));
  }

  @Test
  void everyDefaultOnDiskIsInItsRow() throws IOException {
    Map<String, String> documented = new TreeMap<>();
    rows().stream()
        .filter(row -> row.onDisk() != null)
        .forEach(row -> documented.put(row.key(), row.onDisk()));
    assertThat(documented)
        .containsExactlyInAnyOrderEntriesOf(
            settings(ConfigFactory.parseResources("ringo-disk.conf")));
  }

  @Test
  void everyNumberHasAUnit() throws IOException {
    assertThat(rows())
        .allSatisfy(
            row ->
                assertThat(row.byDefault().matches("\\d+k?") && row.unit() == null)
                    .as("%s lacks a unit", row.key())
                    .isFalse());
  }
}
