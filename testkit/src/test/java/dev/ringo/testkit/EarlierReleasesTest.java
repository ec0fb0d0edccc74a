package dev.ringo.testkit;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.Main;
import dev.ringo.reader.DomainReader;
import dev.ringo.reader.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The data and the backups of every release open, whole. See {@link ReleaseFixture}. */
final class EarlierReleasesTest {

  static final List<String> RELEASES = List.of("0.1.0", "0.2.0", "0.3.0", "0.4.0");

  @TempDir private Path directory;

  @ParameterizedTest
  @FieldSource("RELEASES")
  void aNodeServesTheDataDirectoryAsItsReleaseDid(String release) throws Exception {
    ReleaseFixture fixture = ReleaseFixture.unpack(release, directory);
    LocalNode node = fixture.start();
    try {
      fixture.assertSameReplies(node.gateway());
    } finally {
      node.kill();
    }
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void aRestoredBackupIsServedAsItsOriginalWas(String release) throws Exception {
    ReleaseFixture fixture = ReleaseFixture.unpack(release, directory);
    try (RingoCluster cluster = RingoCluster.startOnDisk(1, ReleaseFixture.KEEP_UPLOADS)) {
      String[] restore = {
        "restore",
        "--yes",
        "--no-tokens",
        fixture.resolve("encrypted").toString(),
        "--key-file=" + fixture.resolve("key"),
        "--url=" + cluster.node(0).gateway()
      };
      assertThat(Main.ringo(restore).execute(restore)).isZero();
      fixture.assertSameReplies(cluster.node(0).gateway());
    }
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void theReaderFindsTheSameValuesInTheDirectoryAndInBothBackups(String release)
      throws IOException {
    ReleaseFixture fixture = ReleaseFixture.unpack(release, directory);
    for (String domain :
        List.of("events", "people", "stream", "restored", "files", "plain", "locked")) {
      List<String> stored = entriesOf(DomainReader.open(domain, fixture.resolve("data")));
      assertThat(stored).as(domain).isNotEmpty();
      assertThat(entriesOf(DomainReader.open(domain, fixture.resolve("plain"))))
          .as(domain)
          .isEqualTo(stored);
      assertThat(
              entriesOf(
                  DomainReader.openBackup(
                      domain, fixture.resolve("encrypted"), fixture.resolve("key"))))
          .as(domain)
          .isEqualTo(stored);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.2.0", "0.3.0", "0.4.0"})
  void aCodedValueIsDecodedFromAnyThreeOfItsFiveNodes(String release) throws IOException {
    String large =
        IntStream.rangeClosed(1, 1000)
            .mapToObj(i -> String.format(Locale.ROOT, "%0300d", i))
            .collect(joining());
    List<Path> nodes;
    try (Stream<Path> listed =
        Files.list(ReleaseFixture.unpack(release, directory).resolve("coded"))) {
      nodes = listed.toList();
    }
    assertThat(nodes).hasSize(5);
    for (Path lost : nodes) {
      for (Path alsoLost : nodes) {
        Path[] rest =
            nodes.stream()
                .filter(it -> !it.equals(lost) && !it.equals(alsoLost))
                .toArray(Path[]::new);
        assertThat(DomainReader.open("coded", rest).entries().map(Entry::valueText))
            .containsExactly(large, "small");
      }
    }
  }

  private static List<String> entriesOf(DomainReader reader) {
    return reader.entries().map(it -> it.id() + " " + it.valueText()).toList();
  }
}
