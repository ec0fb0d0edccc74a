package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ringo.node.server.tls.OwnCertificates;
import dev.ringo.rpc.tls.CertificateAuthority;
import dev.ringo.rpc.tls.Certificates;
import dev.ringo.testkit.harness.Access;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Encrypted nodes at addresses that other machines can reach. */
@Tag("system")
final class EncryptionIT {

  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final int ANSWER_MILLIS = 20_000;

  /** Matches a line of /proc/PID/net/tcp6: the number, the local address and port, the state. */
  private static final Pattern LISTENING =
      Pattern.compile("^ *\\d+: [0-9A-F]+:([0-9A-F]{4}) \\S+ 0A ", Pattern.MULTILINE);

  @TempDir private Path other;

  private ProcessHarness cluster;
  private Access access;
  private HttpClient http;

  @Test
  void nodesServeOnlyTrustedPeersAndSurviveRotationAndPartitions() throws Exception {
    try (ProcessHarness plain = ProcessHarness.inNamespaces(Path.of("target", "encryption"))) {
      assumeTrue(plain.canPartition(), "support for network partitions");
      cluster = plain.encrypted();
      access = cluster.access().orElseThrow();
      http =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .sslContext(access.trust())
              .build();
      List<ProcessNode> nodes = cluster.start(3, NodeSpec.SMALL);
      assertThat(post(nodes.get(0), "/mon/data/t?create&timeout=60000", "")).startsWith("[\"ok\"");

      for (ProcessNode node : nodes) {
        assertThat(openPorts(node)).containsExactly(port(node));
      }
      newCertificatesUnderLoad(nodes);
      partitionAndHeal(nodes);

      String host = Pattern.quote(nodes.get(2).gateway().getHost());
      Pattern proof = Pattern.compile(host + ":.* is dead: its port refuses connections");
      nodes.get(2).kill();
      // One proof is enough for the removal, after which the other node stops watching.
      Awaitility.await("a killed process is proven dead")
          .atMost(LIMIT)
          .until(() -> nodes.get(0).log() + nodes.get(1).log(), proof.asPredicate());
    } finally {
      if (cluster != null) {
        cluster.close();
      }
    }
  }

  private void newCertificatesUnderLoad(List<ProcessNode> nodes) throws Exception {
    AtomicInteger puts = new AtomicInteger();
    CompletableFuture<Void> enough = new CompletableFuture<>();
    CompletableFuture<Void> load =
        CompletableFuture.runAsync(
            () -> {
              while (!enough.isDone()) {
                ProcessNode node = nodes.get(puts.get() % nodes.size());
                assertThat(post(node, "/mon/data/t/" + puts.get() + "?timeout=60000", "v"))
                    .startsWith("[\"ok\"");
                puts.incrementAndGet();
              }
            });
    for (ProcessNode node : nodes) {
      Certificate last = certificateOf(node);
      Path directory = cluster.certificatesOf(node.id());
      Path fresh = other.resolve(node.id().toString());
      CertificateAuthority authority = CertificateAuthority.in(directory).orElseThrow();
      authority.write(fresh);
      OwnCertificates.renew(fresh, authority, node.gateway().getHost());
      for (String file : List.of("tls.key", "tls.crt")) {
        Files.write(directory.resolve(file), Files.readAllBytes(fresh.resolve(file)));
      }
      int before = puts.get();
      Awaitility.await("new connections get the new certificate")
          .atMost(LIMIT)
          .until(() -> !certificateOf(node).equals(last));
      Awaitility.await("puts continue")
          .atMost(LIMIT)
          .until(() -> load.isDone() || puts.get() > before + 30);
    }
    enough.complete(null);
    load.join();
  }

  private void partitionAndHeal(List<ProcessNode> nodes) {
    cluster.partition(nodes.subList(0, 1), nodes.subList(1, 3));
    Awaitility.await("the others continue")
        .atMost(LIMIT)
        // On a busy machine, this node may be removed as well, and join again.
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> !nodes.get(1).get("/mon/ring/health").path("missing_nodes").isEmpty());
    cluster.heal();
    cluster.awaitHealthy(LIMIT);
    assertThat(cluster.nodes()).containsExactlyElementsOf(nodes);
  }

  /** Returns the ports that answer a client without a certificate. */
  private List<Integer> openPorts(ProcessNode node) throws Exception {
    String sockets = Files.readString(Path.of("/proc/" + node.pid() + "/net/tcp6"));
    List<Integer> ports =
        LISTENING
            .matcher(sockets)
            .results()
            // Akka's remoting listens on 127.0.0.1, behind the proxy.
            .filter(line -> !line.group().contains("0100007F:"))
            .map(line -> Integer.parseInt(line.group(1), 16))
            .toList();
    assertThat(ports).hasSize(3);
    String host = node.gateway().getHost();
    SSLContext stranger = stranger(node);
    for (int port : ports) {
      try (Socket socket = new Socket(host, port)) {
        assertThat(answerOn(socket)).as("plain HTTP at " + port).doesNotContain("HTTP");
      }
      if (port != port(node)) {
        assertThatThrownBy(() -> answer(stranger, host, port)).isInstanceOf(IOException.class);
      }
    }
    return ports.stream().filter(port -> answers(host, port)).toList();
  }

  /** Returns the TLS context of a node whose certificate is from another CA. */
  private SSLContext stranger(ProcessNode node) throws IOException {
    Path directory = other.resolve("stranger-" + node.id());
    CertificateAuthority authority = OwnCertificates.newAuthority();
    authority.write(directory);
    OwnCertificates.renew(directory, authority, "127.0.0.1");
    Files.copy(
        cluster.certificatesOf(node.id()).resolve("ca.crt"),
        directory.resolve("ca.crt"),
        java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    return Certificates.in(directory).context();
  }

  private boolean answers(String host, int port) {
    try {
      return answer(access.trust(), host, port).startsWith("HTTP/1.1 200");
    } catch (IOException e) {
      return false;
    }
  }

  private static String answer(SSLContext context, String host, int port) throws IOException {
    try (Socket socket = context.getSocketFactory().createSocket(host, port)) {
      return answerOn(socket);
    }
  }

  private static String answerOn(Socket socket) throws IOException {
    socket.setSoTimeout(ANSWER_MILLIS);
    String request = "GET /alive HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n";
    String host = socket.getInetAddress().getHostAddress();
    socket.getOutputStream().write(request.formatted(host).getBytes(StandardCharsets.US_ASCII));
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
  }

  private Certificate certificateOf(ProcessNode node) throws IOException {
    URI gateway = node.gateway();
    try (SSLSocket socket =
        (SSLSocket)
            access.trust().getSocketFactory().createSocket(gateway.getHost(), gateway.getPort())) {
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  private static int port(ProcessNode node) {
    return node.gateway().getPort();
  }

  private String post(ProcessNode node, String path, String value) {
    HttpRequest request =
        HttpRequest.newBuilder(node.gateway().resolve(path))
            .POST(BodyPublishers.ofString(value))
            .timeout(LIMIT)
            .header("Authorization", access.authorization())
            .build();
    try {
      return http.send(request, BodyHandlers.ofString()).body();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(request + " failed", e);
    }
  }
}
