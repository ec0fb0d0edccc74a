package dev.ringo.httpclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AddressesTest {

  private static final List<?> NODES =
      List.of(Map.of("node", "ringo-1@10.0.0.1"), Map.of("node", "ringo-2@fd00::2"));

  @Test
  void aMissingPortDefaultsToRingosPort() {
    assertThat(Addresses.of("10.0.0.1", "http")).hasToString("http://10.0.0.1:15000");
    assertThat(Addresses.of("https://node", "http")).hasToString("https://node:15000");
    assertThat(Addresses.of("https://[::1]:443/", "http")).hasToString("https://[::1]:443");
  }

  @Test
  void printedSettingsHaveTheAddressesButNoToken() {
    assertThat(Settings.of("node").withToken("shipper.secret").toString())
        .contains("node")
        .doesNotContain("secret");
  }

  @Test
  void anInvalidAddressIsRejectedWithAnExample() {
    for (String wrong : List.of("", "ftp://node", "http://node/mon/data", "http://a b", "node?a")) {
      assertThatThrownBy(() -> Ringo.connect(wrong))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("use HOST:15000 or https://HOST:15000");
    }
  }

  @Test
  void otherNodesAreFoundIfTheirNamesHaveTheAddressesInUse() {
    assertThat(Addresses.ofNodes(URI.create("https://10.0.0.1:443"), NODES))
        .map(URI::toString)
        .containsExactly("https://10.0.0.1:443", "https://[fd00::2]:443");
    assertThat(Addresses.ofNodes(URI.create("https://balancer:443"), NODES)).isEmpty();
  }

  @Test
  void machinesThatWereReplacedAreAskedLast() {
    URI here = URI.create("http://here:1");
    URI there = URI.create("http://there:1");
    URI gone = URI.create("http://gone:1");
    assertThat(Addresses.inOrder(here, List.of(there, here), List.of(gone, here)))
        .containsExactly(here, there, gone);
  }

  @Test
  void aLocationWithoutAPortIsAtTheStandardPort() {
    URI address = URI.create("https://node:443");
    assertThat(Addresses.isAt("https://node/mon/data", address)).isTrue();
    assertThat(Addresses.isAt("https://node:443/mon/data", address)).isTrue();
    assertThat(Addresses.isAt("https://node:444/mon/data", address)).isFalse();
    assertThat(Addresses.isAt("http://node/mon/data", address)).isFalse();
    assertThat(Addresses.isAt("https://node/", URI.create("https://node:15000"))).isFalse();
  }

  @Test
  void aMissingCaFileIsReported() {
    Settings settings = Settings.of("https://node").withAuthority(Path.of("missing.crt"));
    assertThatThrownBy(() -> Ringo.connect(settings)).hasMessageContaining("missing.crt");
  }
}
