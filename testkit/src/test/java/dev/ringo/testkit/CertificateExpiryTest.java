package dev.ringo.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.rpc.tls.Certificates;
import dev.ringo.rpc.tls.Pem;
import dev.ringo.rpc.tls.Trust;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import org.awaitility.Awaitility;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with a certificate from the operator's CA. */
final class CertificateExpiryTest {

  @TempDir private Path directory;
  private KeyPair keys;
  private HttpClient http;
  private URI gateway;

  private String write(String file, Instant end) throws Exception {
    X500Name issuer = new X500Name("CN=ca.crt");
    byte[] certificate =
        new JcaX509v3CertificateBuilder(
                issuer,
                BigInteger.ONE,
                Date.from(Instant.EPOCH),
                Date.from(end),
                new X500Name("CN=" + file),
                keys.getPublic())
            .addExtension(
                Extension.basicConstraints, true, new BasicConstraints(file.equals("ca.crt")))
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
            .getEncoded();
    String pem = Pem.text("CERTIFICATE", certificate);
    Files.writeString(directory.resolve(file), pem);
    return pem;
  }

  private String get(String path) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(gateway.resolve(path)).build();
    HttpResponse<String> reply = http.send(request, HttpResponse.BodyHandlers.ofString());
    return reply.statusCode() + " " + reply.body();
  }

  private void awaitHealth(String... parts) {
    Certificates.in(directory).reload();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(get("/mon/ring/health")).contains(parts));
  }

  @Test
  void healthMetricsAndReadinessFollowTheExpiry() throws Exception {
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    Instant soon = now.plusSeconds(9_000);
    Instant late = now.plus(Duration.ofDays(100));
    keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
    Files.writeString(
        directory.resolve("tls.key"), Pem.text("PRIVATE KEY", keys.getPrivate().getEncoded()));
    http =
        HttpClient.newBuilder()
            .sslContext(Trust.in(Pem.certificates(write("ca.crt", late))))
            .build();
    write("tls.crt", soon);
    try (RingoCluster cluster =
        RingoCluster.start(1, "ringo.tls.directory=" + directory, "ringo.http.tokens=off")) {
      gateway = URI.create("https://" + cluster.node(0).gateway().getAuthority());
      awaitHealth("\"state\":\"ok\"", "expires at " + soon);
      assertThat(get("/metrics")).containsPattern("certificate_remaining_seconds 8\\d{3}\\.0");

      // A node refuses to load an expired certificate of its own, so the CA expires instead.
      write("ca.crt", now.minusSeconds(1));
      awaitHealth("\"state\":\"certificate expired\"", "run/certificates");
      assertThat(get("/ready")).startsWith("503").contains("certificate expired");

      write("ca.crt", late);
      write("tls.crt", late);
      awaitHealth("\"state\":\"ok\"", "\"expires\":\"" + late);
      assertThat(get("/mon/ring/health")).doesNotContain("expires at");
      assertThat(get("/ready")).startsWith("200");
    }
  }
}
