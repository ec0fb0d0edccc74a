package dev.ringo.httpclient;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class GatewayTransportTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final GatewayRequest GET = GatewayRequest.of("GET", "/a");
  private static final GatewayRequest POST = GatewayRequest.of("POST", "/a");
  private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

  private final GatewayTransport transport = new GatewayTransport(Optional.empty(), TIMEOUT);
  private final ExecutorService caller = Executors.newSingleThreadExecutor();
  private ServerSocket server;
  private URI address;

  @BeforeEach
  void listen() throws IOException {
    server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    server.setSoTimeout(60_000);
    address = URI.create("http://127.0.0.1:" + server.getLocalPort());
  }

  @AfterEach
  void stop() throws IOException {
    caller.shutdownNow();
    server.close();
  }

  /** Returns the status and body of the response, or a description of the failure. */
  private Future<String> send(GatewayRequest request) {
    return caller.submit(
        () -> {
          try (GatewayResponse response = transport.send(address, request, TIMEOUT)) {
            return response.status() + " " + new String(response.readAllBytes(), UTF_8);
          } catch (TransportException e) {
            return e.kind() + (e.mayHaveBeenSent() ? ", sent" : ", not sent");
          } catch (IOException e) {
            return e.getMessage();
          }
        });
  }

  private Socket accept() throws IOException {
    Socket socket = server.accept();
    socket.setSoTimeout(60_000);
    return socket;
  }

  /** Reads the head of a request and writes a response. */
  private static void respond(Socket socket, String response) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = socket.getInputStream().read();
      assertThat(next).isNotNegative();
      head.append((char) next);
    }
    socket.getOutputStream().write(response.getBytes(UTF_8));
  }

  private String exchange(GatewayRequest request, String response) throws Exception {
    Future<String> result = send(request);
    try (Socket socket = accept()) {
      respond(socket, response);
    }
    return result.get();
  }

  @Test
  void aRefusedRequestWasNotSent() throws Exception {
    server.close();
    assertThat(send(POST).get()).isEqualTo("UNREACHABLE, not sent");
  }

  @Test
  void aPooledConnectionThatTheGatewayClosedIsNotUsed() throws Exception {
    assertThat(exchange(POST, OK)).isEqualTo("200 ok");
    assertThat(exchange(POST, OK)).isEqualTo("200 ok");
  }

  private Future<String> dropOnReusedConnection(GatewayRequest request) throws Exception {
    Future<String> first = send(GET);
    Future<String> second = send(request);
    try (Socket socket = accept()) {
      respond(socket, OK);
      respond(socket, "");
    }
    assertThat(first.get()).isEqualTo("200 ok");
    return second;
  }

  @Test
  void aWriteIsNeverResent() throws Exception {
    assertThat(dropOnReusedConnection(POST).get()).isEqualTo("NO_RESPONSE, sent");
  }

  @Test
  void aReadIsResentIfAReusedConnectionCloses() throws Exception {
    Future<String> result = dropOnReusedConnection(GET);
    try (Socket socket = accept()) {
      respond(socket, OK);
    }
    assertThat(result.get()).isEqualTo("200 ok");
  }

  @Test
  void aTruncatedResponseIsAnError() throws Exception {
    assertThat(exchange(GET, OK.replace(": 2", ": 3"))).contains("cut-off");
    assertThat(exchange(GET, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n"))
        .contains("cut-off");
  }

  @Test
  void aResponseThatEndsInItsHeadersIsNotAnEmptyValue() throws Exception {
    assertThat(exchange(GET, "HTTP/1.1 200 OK\r\nServer: ri")).isEqualTo("CONNECTION_LOST, sent");
  }

  @Test
  @Timeout(20)
  void aSourceThatProducesNothingTimesOut() {
    PublisherWriter writer =
        new PublisherWriter(
            BodyPublishers.fromPublisher(new SubmissionPublisher<>()), Duration.ofMillis(100));
    assertThatThrownBy(() -> writer.writeTo(OutputStream.nullOutputStream()))
        .hasMessageContaining("timed out");
  }

  @Test
  void aRejectionDuringAnUploadIsReturned() throws Exception {
    GatewayRequest large = POST.withBody(RequestBody.of(new byte[32 << 20]));
    assertThat(exchange(large, "HTTP/1.1 401 Unauthorized\r\nContent-Length: 2\r\n\r\nno"))
        .isEqualTo("401 no");
  }

  @Test
  void aBodyWhoseSourceFailsIsNotTerminated() throws Exception {
    RequestBody.Writer failing =
        out -> {
          out.write(new byte[200_000]);
          throw new IOException("disk error");
        };
    Future<String> result = send(POST.withBody(new RequestBody(-1, failing)));
    try (Socket socket = accept()) {
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("POST /a ")
          .doesNotEndWith("0\r\n\r\n");
    }
    assertThat(result.get()).isEqualTo("disk error");
  }

  @Test
  void aBodyMustHaveItsDeclaredLength() throws Exception {
    RequestBody.Writer twoBytes = out -> out.write(new byte[2]);
    assertThat(send(POST.withBody(new RequestBody(1, twoBytes))).get()).contains("longer");
    assertThat(send(POST.withBody(new RequestBody(3, twoBytes))).get()).contains("shorter");
  }

  @Test
  void anInterruptCancelsARequest() throws Exception {
    Future<String> result = send(GET);
    try (Socket socket = accept()) {
      respond(socket, "");
      caller.shutdownNow();
      assertThat(result.get(30, TimeUnit.SECONDS)).isEqualTo("INTERRUPTED, sent");
    }
  }
}
