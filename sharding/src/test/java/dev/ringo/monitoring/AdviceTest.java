package dev.ringo.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Advice and alerts lead to pages and sections that the manual has. */
final class AdviceTest {

  private static final Path ROOT = Path.of("..");
  private static final Pattern PAGE = Pattern.compile("operations/[\\w.#-]+");

  @Test
  void aLinkHasTheAnchorAfterTheNameOfTheFile() {
    assertThat(Advice.RENEW.link()).isEqualTo("docs/operations/certificates.md");
    assertThat(Advice.SLOW_DISK.link()).isEqualTo("docs/operations/nodes.md#a-slow-disk");
  }

  /** Reads the source, because most advice exists only in one state of a cluster. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "sharding/src/main/java/dev/ringo/monitoring/Advice.java",
        "docs/prometheus/alerts.yml"
      })
  void eachNamedPageAndSectionExists(String source) throws IOException {
    List<String> pages =
        PAGE.matcher(Files.readString(ROOT.resolve(source)))
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(pages).isNotEmpty();
    for (String page : pages) {
      String[] parts = page.replace(".md", "").split("#", -1);
      Path file = ROOT.resolve("docs/" + parts[0] + ".md");
      assertThat(file).isRegularFile();
      if (parts.length > 1) {
        assertThat(anchorsOf(file)).as(page).contains(parts[1]);
      }
    }
  }

  private static List<String> anchorsOf(Path page) throws IOException {
    return Files.readAllLines(page).stream()
        .filter(line -> line.startsWith("##"))
        .map(line -> line.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", ""))
        .map(heading -> heading.strip().replace(' ', '-'))
        .toList();
  }
}
