package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.gateway.Framing.Fault;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The check of the framing lets well-formed requests pass unchanged, and knows where they end. */
final class FramingTest {

  private static final String HOST = "Host: x\r\n";
  private static final String REQUEST = "GET /mon/data HTTP/1.1\r\n" + HOST + "\r\n";

  private static byte[] bytes(String latin1) {
    return latin1.getBytes(ISO_8859_1);
  }

  /** Reads pieces as a connection does, and returns the bytes up to the last complete line. */
  private static String passed(Framing framing, List<byte[]> pieces) {
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    for (byte[] piece : pieces) {
      int offset = 0;
      while (offset < piece.length && framing.fault().isEmpty()) {
        offset = framing.read(piece, offset, new Parts());
      }
      read.write(piece, 0, offset);
    }
    return read.toString(ISO_8859_1).substring(0, read.size() - framing.incompleteBytes());
  }

  private static Framing read(String latin1) {
    Framing framing = new Framing();
    passed(framing, List.of(bytes(latin1)));
    return framing;
  }

  private static final class Parts implements Framing.Listener {
    final List<RawHead> heads = new ArrayList<>();

    @Override
    public void onHead(RawHead head) {
      heads.add(head);
    }

    @Override
    public void onData(int from, int to, boolean isChunked) {}

    @Override
    public void onChunkedBodyEnd() {}
  }

  @Provide
  Arbitrary<String> requests() {
    Arbitrary<String> data =
        Arbitraries.oneOf(
            Arbitraries.of(REQUEST, "", "0\r\n\r\n" + REQUEST, "\n\n", "\r\n0\r\n\r\n"),
            Arbitraries.strings().withCharRange('\0', '\u00ff').ofMaxLength(300));
    Arbitrary<String> extension = Arbitraries.of("", ";a=b", "; a=\"b c\"", ";\tx");
    Arbitrary<String> trailer = Arbitraries.of("", "Digest: x\r\n", "A: \r\nB:\t1\r\n");
    Arbitrary<String> chunk =
        Combinators.combine(data.filter(each -> !each.isEmpty()), extension)
            .as((each, ext) -> Integer.toHexString(each.length()) + ext + "\r\n" + each + "\r\n");
    Arbitrary<String> chunked =
        Combinators.combine(chunk.list().ofMaxSize(4), trailer)
            .as(
                (chunks, last) ->
                    "transfer-encoding:Chunked \r\n\r\n"
                        + String.join("", chunks)
                        + "0\r\n"
                        + last
                        + "\r\n");
    Arbitrary<String> fixed =
        data.map(each -> "CONTENT-LENGTH: 0" + each.length() + "\t\r\n\r\n" + each);
    Arbitrary<String> begin =
        Arbitraries.of(
            "POST /mon/data/D/K HTTP/1.1\r\n" + HOST,
            "PUT * HTTP/1.1\r\nX: caf\u00e9\r\nY: \u00f0y\r\n",
            "PUT * HTTP/1.1\r\nX-Y:\r\nZ: \u00e9 :\r\n",
            "PUT * HTTP/1.1\r\nX: \u00e9a\r\nY: \u00c3\u00a9\r\nZ: \u00f0\u009f\u0098\u0080\r\n");
    return Combinators.combine(begin, Arbitraries.oneOf(Arbitraries.of("\r\n"), fixed, chunked))
        .as(String::concat);
  }

  @Property
  void wellFormedRequestsPassUnchangedHoweverTheyArrive(
      @ForAll("requests") String first, @ForAll("requests") String second, @ForAll long seed) {
    byte[] all = bytes(first + second);
    Random random = new Random(seed);
    List<byte[]> pieces = new ArrayList<>();
    for (int at = 0; at < all.length; ) {
      int end = Math.min(all.length, at + 1 + random.nextInt(random.nextBoolean() ? 3 : 400));
      pieces.add(Arrays.copyOfRange(all, at, end));
      at = end;
    }
    Framing framing = new Framing();
    assertThat(passed(framing, pieces)).isEqualTo(first + second);
    assertThat(framing.fault()).isEmpty();
  }

  /** No request begins with a zero byte. It is a fault exactly where a request has to begin. */
  @Property
  void theNextRequestBeginsAfterTheLastByteOfABody(@ForAll("requests") String request) {
    Framing behind = read(request);
    passed(behind, List.of(new byte[] {0}));
    assertThat(behind.fault()).contains(Fault.REQUEST_LINE);
    assertThat(behind.isInBody()).isFalse();
    Framing before = read(request.substring(0, request.length() - 1));
    assertThat(before.fault()).isEmpty();
    passed(before, List.of(bytes(request.substring(request.length() - 1))));
    assertThat(before.fault()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "Content-Length: +4, LENGTH",
    "Content-Length: 18446744073709551620, LENGTH",
    "'Content-Length: 4\r\nContent-Length: 4', LENGTH",
    "'Content-Length: 4\r\nTransfer-Encoding: chunked', ENCODING",
    "'Transfer-Encoding: chunked\r\nContent-Length: 4', ENCODING",
    "'Transfer-Encoding: gzip, chunked', ENCODING",
    "'Content-Length:\r\n 4', LENGTH",
    "'X: y\r\n z', HEADER",
    "HOST: y, HOST",
    "Content-Length : 4, HEADER",
    "'Content-Length: 4\nX: y', LINE_END",
    "'X: y\rContent-Length: 4', HEADER"
  })
  void anAmbiguousHeadIsAFault(String headers, Fault fault) {
    String good = REQUEST.repeat(2);
    String head = "POST / HTTP/1.1\r\n" + HOST + headers + "\r\n\r\n";
    Framing framing = new Framing();
    assertThat(passed(framing, List.of(bytes(good + head)))).isEqualTo(good);
    assertThat(framing.fault()).contains(fault);
    assertThat(framing.isInBody()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "'2 0\r\n', CHUNK",
    "'0x2\r\n', CHUNK",
    "'+2\r\n', CHUNK",
    "'\r\n', CHUNK",
    "'10000000000000002\r\n', CHUNK",
    "'2\n', LINE_END",
    "'2\r\naaa\r\n', CHUNK",
    "'2\r\naa\n', LINE_END",
    "'0\r\nContent-Length: 2\r\n', ENCODING",
    "'0\r\nX\r\n', HEADER"
  })
  void ambiguousChunksAreAFault(String chunks, Fault fault) {
    Framing framing =
        read("POST / HTTP/1.1\r\n" + HOST + "Transfer-Encoding: chunked\r\n\r\n" + chunks);
    assertThat(framing.fault()).contains(fault);
    assertThat(framing.isInBody()).isTrue();
  }

  @Test
  void pipelinedRequestsAreReadOneAtATime() {
    Parts parts = new Parts();

    assertThat(new Framing().read(bytes(REQUEST.repeat(1000)), 0, parts))
        .isEqualTo(REQUEST.length());
    assertThat(parts.heads).extracting(RawHead::text).containsExactly(REQUEST);
  }

  @Test
  void akkaHttpSeesNoTextOfTheClient() {
    Parts parts = new Parts();
    String head =
        """
        POST /secret HTTP/1.0\r
        Host: secret\r
        Accept-Charset: secret\r
        Expect: secret\r
        Connection: secret, Keep-Alive\r
        Content-Length: 007\r
        \r
        """;

    new Framing().read(bytes(head), 0, parts);

    assertThat(parts.heads.get(0).substitute(true).utf8String())
        .isEqualTo(
            "PUT / HTTP/1.0\r\nHost: ringo\r\nContent-Length: 7\r\nConnection: keep-alive\r\n\r\n");
  }

  @Test
  void aHeadWithoutAnEndIsTooLong() {
    Framing framing = read("GET / HTTP/1.1\r\n");
    byte[] some = bytes("X: " + "y".repeat(1000) + "\r\n");
    Parts parts = new Parts();
    for (int i = 0; i < 1000 && framing.fault().isEmpty(); i++) {
      framing.read(some, 0, parts);
    }

    assertThat(parts.heads).isEmpty();
    assertThat(framing.fault()).contains(Fault.TOO_LONG);
  }
}
