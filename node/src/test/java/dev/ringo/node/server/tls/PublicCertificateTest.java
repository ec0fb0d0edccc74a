package dev.ringo.node.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.ringo.rpc.tls.CertificateAuthority;
import dev.ringo.rpc.tls.Certificates;
import dev.ringo.rpc.tls.Invitation;
import dev.ringo.rpc.tls.Pem;
import dev.ringo.rpc.tls.PublicCertificate;
import dev.ringo.rpc.tls.Trust;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PublicCertificateTest {

  private static final String HOST = "node1.example.com";
  private static final String NAME = "ringo.example.com";

  private record Issued(String chain, String key) {}

  private final Instant end = Instant.now().plus(Duration.ofDays(90)).truncatedTo(ChronoUnit.DAYS);
  private final Map<String, String> settings = new HashMap<>();
  @TempDir private Path directory;
  private Path node;
  private CertificateAuthority clusterCa;
  private CertificateAuthority publicCa;

  @BeforeEach
  void createAuthorities() throws Exception {
    node = directory.resolve("node");
    clusterCa = OwnCertificates.newAuthority();
    publicCa = OwnCertificates.newAuthority();
    clusterCa.write(node);
    OwnCertificates.renew(node, clusterCa, "127.0.0.1");
    settings.put("akka.remote.artery.canonical.hostname", HOST);
    settings.put("ringo.tls.directory", node.toString());
    settings.put("ringo.http.tls.certificate", directory.resolve("live/tls.crt").toString());
    settings.put("ringo.http.tls.key", directory.resolve("live/tls.key").toString());
  }

  @ParameterizedTest
  @CsvSource({"RSA, RSA PRIVATE KEY", "EC, EC PRIVATE KEY", "Ed25519, PRIVATE KEY"})
  void aChainIsServedFromAFileThatAlsoHasItsKey(String algorithm, String form) throws Exception {
    Issued issued = issue(NAME, end, algorithm, form);
    String both = (issued.key() + issued.chain()).replace("\n", "\r\n");
    install(new Issued(both, both));
    assertServed(NAME, issued);
  }

  @Test
  void theNodesHostAndOtherNamesKeepTheCertificateThatInvitationsPin() throws Exception {
    Issued wildcard = issue("*.example.com", end);
    install(wildcard);
    assertServed("Ringo.Example.com", wildcard);
    for (String name : List.of(HOST, "10.0.0.1", "example.com", "a.b.example.com")) {
      assertNodeCertificateServed(name);
    }
    OwnCertificates.renew(node, clusterCa, "10.0.0.2");
    Certificates.in(node).reload();
    assertNodeCertificateServed(HOST);
  }

  @Test
  void onlyACompleteAndValidRenewalReplacesTheCertificate() throws Exception {
    Issued old = issue(NAME, end);
    Issued next = issue(NAME, end.plusSeconds(1));
    install(old);
    PublicCertificate certificate = load();
    for (Issued broken :
        List.of(
            new Issued("", ""),
            new Issued(next.chain(), old.key()),
            new Issued(next.chain().substring(0, next.chain().length() - 100), next.key()),
            new Issued(next.chain(), next.key().substring(0, 60)),
            issue(NAME, Instant.EPOCH))) {
      install(broken);
      certificate.reload();
      assertServed(NAME, old);
      assertThat(certificate.expiry()).isEqualTo(end);
    }
    install(next);
    certificate.reload();
    assertServed(NAME, next);
    assertThat(certificate.expiry()).isEqualTo(end.plusSeconds(1));
  }

  @Test
  void anExpiredCertificateDoesNotStopTheStart() throws Exception {
    install(issue(NAME, Instant.EPOCH));
    assertThat(load().expiry()).isEqualTo(Instant.EPOCH);
    assertNodeCertificateServed(HOST);
  }

  @Test
  void itsCaCannotAdmitNodes() throws Exception {
    Issued issued = issue(NAME, end);
    install(issued);
    assertServed(NAME, issued);
    Files.copy(node.resolve("ca.crt"), directory.resolve("live/ca.crt"));
    Certificates intruder = Certificates.in(directory.resolve("live"));
    Certificates member = Certificates.in(node);
    assertThat(handshake(member.toNode(NAME, 1), member.fromNode())).contains(member.certificate());
    assertThatThrownBy(() -> handshake(intruder.toNode(NAME, 1), member.fromNode()))
        .isInstanceOf(SSLException.class);
    assertThatThrownBy(() -> handshake(member.toNode(NAME, 2), intruder.fromNode()))
        .isInstanceOf(SSLException.class);
  }

  @Test
  void settingsThatCannotWorkAreRefused() throws Exception {
    assertThatThrownBy(this::load).hasMessageContaining("live/tls.crt is missing");
    install(issue(HOST, end));
    assertThatThrownBy(this::load).hasMessageContaining("needs a DNS name besides --host");
    settings.put("ringo.tls.directory", "");
    assertThatThrownBy(this::load).hasMessageContaining("--tls DIR");
    settings.put("ringo.http.tls.key", "");
    assertThatThrownBy(this::load).hasMessageContaining("set both");
  }

  private PublicCertificate load() {
    return PublicCertificate.of(ConfigFactory.parseMap(settings)).orElseThrow();
  }

  private Issued issue(String name, Instant expiry) throws Exception {
    return issue(name, expiry, "EC", "PRIVATE KEY");
  }

  private Issued issue(String name, Instant expiry, String algorithm, String form)
      throws Exception {
    KeyPair keys = KeyPairGenerator.getInstance(algorithm).generateKeyPair();
    byte[] leaf =
        new JcaX509v3CertificateBuilder(
                publicCa.certificate(),
                BigInteger.ONE,
                Date.from(Instant.EPOCH),
                Date.from(expiry),
                new X500Name("O=Example"),
                keys.getPublic())
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.dNSName, name)))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(publicCa.privateKey()))
            .getEncoded();
    byte[] key = keys.getPrivate().getEncoded();
    if (!form.equals("PRIVATE KEY")) {
      key = PrivateKeyInfo.getInstance(key).parsePrivateKey().toASN1Primitive().getEncoded();
    }
    return new Issued(Pem.text("CERTIFICATE", leaf) + publicCa.certificates(), Pem.text(form, key));
  }

  /** Points a symbolic link at a new directory, as Kubernetes does. */
  private void install(Issued issued) throws Exception {
    Path version = Files.createTempDirectory(directory, "version");
    Files.writeString(version.resolve("tls.crt"), issued.chain());
    Files.writeString(version.resolve("tls.key"), issued.key());
    Files.deleteIfExists(directory.resolve("live"));
    Files.createSymbolicLink(directory.resolve("live"), version);
  }

  private void assertServed(String name, Issued issued) throws Exception {
    assertServed(name, Trust.in(List.of(publicCa.certificate())), issued.chain());
  }

  private void assertServed(String name, SSLContext trust, String chain) throws Exception {
    for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
      SSLEngine client = trust.createSSLEngine(name, 443);
      client.setUseClientMode(true);
      client.setEnabledProtocols(new String[] {protocol});
      assertThat(handshake(client, load().forClients()))
          .containsExactlyElementsOf(Pem.certificates(chain));
    }
  }

  private void assertNodeCertificateServed(String name) throws Exception {
    String pinned = Invitation.issue(clusterCa, HOST, 1, 2).fingerprint();
    assertServed(name, Trust.inFingerprint(pinned), Files.readString(node.resolve("tls.crt")));
  }

  /** Returns the server's chain. */
  private static Certificate[] handshake(SSLEngine client, SSLEngine server) throws SSLException {
    ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
    ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
    for (int records = 0; records < 30; records++) {
      step(client, toClient, toServer);
      step(server, toServer, toClient);
    }
    return client.getSession().getPeerCertificates();
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    engine.wrap(ByteBuffer.allocate(0), out);
    engine.unwrap(in.flip(), ByteBuffer.allocate(1 << 16));
    in.compact();
    Runnable task = engine.getDelegatedTask();
    if (task != null) {
      task.run();
    }
  }
}
