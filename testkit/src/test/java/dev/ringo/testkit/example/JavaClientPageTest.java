package dev.ringo.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Every example in docs/reference/java-client.md and docs/guides/tables.md is in the sources, which
 * are compiled and run. {@code OutsideProjectIT} runs the examples of a whole project.
 */
final class JavaClientPageTest {

  private static final Path DOCS = Path.of("..", "docs");
  private static final Path PAGE = DOCS.resolve("reference/java-client.md");
  private static final Path SOURCES =
      Path.of("src", "test", "java", "dev", "ringo", "testkit", "example");

  /** The files that contain the examples. */
  private static final List<Path> ORIGINALS =
      List.of(
          SOURCES.resolve("JavaClientExamplesIT.java"),
          SOURCES.resolve("ApplicationsIT.java"),
          SOURCES.resolve("VisitArchive.java"),
          Path.of("src", "test", "resources", "visit-archive.conf"),
          Path.of("src", "test", "resources", "encrypted-member.conf"));

  @Test
  void everyExampleIsInTheSources() throws IOException {
    List<String> originals = new ArrayList<>();
    for (Path original : ORIGINALS) {
      originals.add(withoutIndents(Files.readAllLines(original)));
    }
    List<List<String>> examples = examples(Files.readAllLines(PAGE));
    assertThat(examples).hasSizeGreaterThan(10);
    List<List<String>> ofTables = examples(Files.readAllLines(DOCS.resolve("guides/tables.md")));
    assertThat(ofTables).hasSizeGreaterThan(2);
    examples.addAll(ofTables);
    for (List<String> example : examples) {
      boolean isThere =
          originals.stream().anyMatch(original -> original.contains(withoutIndents(example)));
      assertThat(isThere || isOfAProject(example.get(0).strip()))
          .as("in the sources: %s", String.join("\n", example))
          .isTrue();
    }
  }

  private static boolean isOfAProject(String firstLine) {
    return firstLine.startsWith("<")
        || firstLine.startsWith("import ")
        || firstLine.startsWith("$");
  }

  @Test
  void theVersionOfTheDependencyIsThatOfTheBuild() throws IOException {
    String version = "<version>0.4.0</version>";
    assertThat(Files.readString(Path.of("pom.xml"))).contains(version);
    assertThat(Files.readString(PAGE)).contains(version);
  }

  /** Returns the blocks of lines that are indented by four spaces. */
  private static List<List<String>> examples(List<String> page) {
    List<List<String>> examples = new ArrayList<>();
    List<String> current = new ArrayList<>();
    for (String line : page) {
      if (line.startsWith("    ")) {
        current.add(line);
      } else if (!line.isBlank() && !current.isEmpty()) {
        examples.add(List.copyOf(current));
        current.clear();
      }
    }
    if (!current.isEmpty()) {
      examples.add(current);
    }
    return examples;
  }

  private static String withoutIndents(List<String> lines) {
    return String.join(
        "\n", lines.stream().map(String::strip).filter(line -> !line.isEmpty()).toList());
  }
}
