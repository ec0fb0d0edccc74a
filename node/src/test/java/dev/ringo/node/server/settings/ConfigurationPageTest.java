package dev.ringo.node.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code docs/configuration.md} lists every key under {@code ringo} with its defaults. */
final class ConfigurationPageTest {

  private static final Path PAGE = Path.of("..", "docs", "configuration.md");

  /** Matches the key, the default, its unit, the default on disk, and the meaning. */
  private static final Pattern ROW =
      Pattern.compile(
          "\\| `(ringo\\.[^`]+)` \\| `([^`]*)`( \\w+)?(?:, on disk `([^`]+)`)? \\| (\\S.*) \\|");

  /** Matches several keys in one, such as {@code ringo.{journal,store}.dispatcher.type}. */
  private static final Pattern ALTERNATIVES = Pattern.compile("(.*)\\{(.+)}(.*)");

  private record Row(String key, String byDefault, String unit, String onDisk) {}

  private static List<Row> rows() throws IOException {
    return Files.readAllLines(PAGE).stream()
        .filter(line -> line.startsWith("| `ringo."))
        .flatMap(ConfigurationPageTest::rows)
        .toList();
  }

  private static Stream<Row> rows(String line) {
    Matcher row = ROW.matcher(line);
    assertThat(row.matches()).as("a row with a default and a meaning: %s", line).isTrue();
    return keys(row.group(1)).map(key -> new Row(key, row.group(2), row.group(3), row.group(4)));
  }

  private static Stream<String> keys(String key) {
    Matcher several = ALTERNATIVES.matcher(key);
    return several.matches()
        ? Stream.of(several.group(2).split(","))
            .map(part -> several.group(1) + part + several.group(3))
        : Stream.of(key);
  }

  private static Map<String, String> settings(Config config) {
    Map<String, String> settings = new TreeMap<>();
    config
        .getConfig("ringo")
        .entrySet()
        .forEach(
            entry -> {
              String value = entry.getValue().unwrapped().toString();
              settings.put("ringo." + entry.getKey(), value.isEmpty() ? "\"\"" : value);
            });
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
