package dev.ringo.testkit.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DecodeValuesTest {

  private static Optional<List<String>> decode(String body) {
    return GatewayClient.decodeValues(body.getBytes(StandardCharsets.ISO_8859_1));
  }

  @Test
  void valuesAreFoundByTheirLengths() {
    assertThat(decode("").orElseThrow()).isEmpty();
    assertThat(decode("5 ok 3 ok 0 ok 12 ok second value").orElseThrow())
        .containsExactly("3 ok ", "", "second value");
  }

  @Test
  void anIncompleteResponseYieldsNoResult() {
    assertThat(decode("1 ok a0 timeout ")).isEmpty();
    assertThat(decode("1 ok a0 error ")).isEmpty();
  }

  @Test
  void aMalformedResponseYieldsAValueThatWasNeverPut() {
    assertThat(decode("1 ok arubbish").orElseThrow())
        .containsExactly("malformed response: 1 ok arubbish");
    assertThat(decode("9 ok short").orElseThrow())
        .containsExactly("malformed response: 9 ok short");
    assertThat(decode("99999999999 ok a").orElseThrow()).hasSize(1);
  }
}
