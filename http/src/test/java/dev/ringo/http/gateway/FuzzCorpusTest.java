package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays the seeds and the findings of {@link GatewayFuzzer}. In their files, a line {@code ===
 * STATUS NAME} begins each input, so that a seed cannot silently stop short of the code that it is
 * meant for.
 */
@Isolated("it measures all threads, and sees all logged errors")
final class FuzzCorpusTest {

  private static GatewayFuzzer fuzzer;

  private record Case(String status, String input) {}

  @BeforeAll
  static void start() throws IOException {
    fuzzer = new GatewayFuzzer();
  }

  @AfterAll
  static void nothingStaysCharged() throws IOException {
    try {
      fuzzer.awaitReleased();
    } finally {
      fuzzer.close();
    }
  }

  static List<Named<Case>> corpus() throws IOException {
    Path directory = Path.of("src/test/fuzz");
    String all =
        Files.readString(directory.resolve("seeds.txt"), ISO_8859_1)
            + Files.readString(directory.resolve("findings.txt"), ISO_8859_1);
    return Stream.of(("\n" + all).split("\n=== ", -1))
        .skip(1)
        .map(text -> text.split("\n", 2))
        .map(it -> Named.of(it[0], new Case(it[0].substring(0, 3), it[1])))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("corpus")
  void anInputGetsItsReplyAtAProportionateCost(Case one) throws IOException {
    String replies = fuzzer.check(one.input().getBytes(ISO_8859_1));

    assertThat(replies.substring(0, Math.min(1000, replies.length())))
        .startsWith("HTTP/1.1 " + one.status());
  }
}
