package dev.ringo.httpclient;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The previous release ignores new parameters, which must never look like a success. */
final class OldGatewayTest {

  private static final String TOO_OLD = "gateway-too-old";
  private static final Metadata PNG = Metadata.NONE.withType("image/png");

  private HttpServer gateway;
  private Domain<String, byte[]> domain;

  @BeforeEach
  void start() throws IOException {
    gateway = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    answer("/", 404, "{'code':'no-such-path','message':'No.'}");
    gateway.start();
    domain = Ringo.connect("127.0.0.1:" + gateway.getAddress().getPort()).domain("d");
  }

  @AfterEach
  void stop() {
    gateway.stop(0);
  }

  private void answer(String path, int status, String json) {
    gateway.createContext(
        path,
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(status, 0);
          exchange.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
          exchange.close();
        });
  }

  @Test
  void writesAreRefusedOrSayWhatWasIgnored() {
    answer("/mon/data", 200, "['ok','n','C','E']\n{'end':true}\n");
    byte[] value = {1};

    assertThat(domain.putIfAbsent("k", value)).asString().contains("NotStored", TOO_OLD);
    assertThat(domain.put("k", value, PutOptions.DEFAULT.withMetadata(PNG)))
        .asString()
        .contains("NotStored", TOO_OLD);
    assertThat(domain.eraseVersion("k", "E")).asString().contains("NotErased", TOO_OLD);
    assertThat(domain.putAll(List.of(new Domain.Item<>("k", value, PNG))))
        .asString()
        .contains("without its metadata");
    assertThat(domain.create(CreateOptions.DEFAULT.withKeepSize(1)))
        .asString()
        .contains("without its policy");
    assertThat(domain.create(3)).isEqualTo(new CreateResult.Created());
  }

  @Test
  void readsFail() {
    answer("/mon/data", 200, "{'path':'k','id':'E','time':1,'size':0,'value':''}\n{'end':true}\n");

    assertThat(domain.getLatest("k")).asString().contains(TOO_OLD);
    assertThatThrownBy(() -> domain.openVersion("k", "E")).hasMessageContaining(TOO_OLD);
    assertThatThrownBy(() -> domain.versions("k").toList()).hasMessageContaining(TOO_OLD);
    assertThatThrownBy(() -> domain.list("", "/").toList()).hasMessageContaining(TOO_OLD);
  }
}
