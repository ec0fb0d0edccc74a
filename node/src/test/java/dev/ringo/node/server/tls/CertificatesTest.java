package dev.ringo.node.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.ringo.rpc.tls.CertificateAuthority;
import dev.ringo.rpc.tls.Certificates;
import dev.ringo.rpc.tls.Invitation;
import dev.ringo.rpc.tls.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.awaitility.Awaitility;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Tag("system")
class CertificatesTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir private Path directory;

  private static CertificateAuthority fill(Path directory) throws IOException {
    CertificateAuthority authority = OwnCertificates.newAuthority();
    authority.write(directory);
    OwnCertificates.renew(directory, authority, "127.0.0.1");
    return authority;
  }

  /** Writes a self-signed certificate with its key, in an older format of keys if one is given. */
  private void write(String algorithm, String form, Instant end) throws Exception {
    KeyPair keys = KeyPairGenerator.getInstance(algorithm).generateKeyPair();
    X500Name name = new X500Name("CN=mine");
    byte[] certificate =
        new JcaX509v3CertificateBuilder(
                name,
                BigInteger.ONE,
                Date.from(Instant.EPOCH),
                Date.from(end),
                name,
                keys.getPublic())
            .build(
                new JcaContentSignerBuilder(
                        algorithm.equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA")
                    .build(keys.getPrivate()))
            .getEncoded();
    byte[] key = keys.getPrivate().getEncoded();
    byte[] olderKey =
        PrivateKeyInfo.getInstance(key).parsePrivateKey().toASN1Primitive().getEncoded();
    Files.writeString(directory.resolve("tls.crt"), Pem.text("CERTIFICATE", certificate));
    Files.writeString(directory.resolve("ca.crt"), Pem.text("CERTIFICATE", certificate));
    Files.writeString(
        directory.resolve("tls.key"), Pem.text(form, form.equals("PRIVATE KEY") ? key : olderKey));
  }

  @Test
  void aNewCertificateIsLoadedAndABrokenOneIsIgnored() throws Exception {
    fill(directory);
    Certificates certificates = Certificates.in(directory);
    X509Certificate first = certificates.certificate();

    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    ((Logger) LoggerFactory.getLogger(Certificates.class.getPackageName())).addAppender(log);
    Files.writeString(directory.resolve("tls.crt"), "half of it");
    Awaitility.await()
        .atMost(LIMIT)
        .until(
            () -> {
              assertThat(certificates.certificate()).isEqualTo(first);
              return log.list.stream()
                  .anyMatch(line -> line.getFormattedMessage().contains("tls.crt: it has no"));
            });

    Path other = directory.resolve("other");
    fill(other);

    for (String file : new String[] {"ca.crt", "tls.key", "tls.crt"}) {
      Files.write(directory.resolve(file), Files.readAllBytes(other.resolve(file)));
    }
    Awaitility.await().atMost(LIMIT).until(() -> !certificates.certificate().equals(first));
  }

  @Test
  void aCertificateIsRenewedWhenTheHostOrTheCaChanges() throws Exception {
    CertificateAuthority authority = fill(directory);
    String first = Files.readString(directory.resolve("tls.crt"));
    OwnCertificates.renew(directory, authority, "127.0.0.1");
    assertThat(directory.resolve("tls.crt")).hasContent(first);

    OwnCertificates.renew(directory, authority, "10.1.2.3");
    String second = Files.readString(directory.resolve("tls.crt"));
    assertThat(second).isNotEqualTo(first);
    OwnCertificates.renew(directory, OwnCertificates.newAuthority(), "10.1.2.3");
    assertThat(Files.readString(directory.resolve("tls.crt"))).isNotEqualTo(second);
  }

  @Test
  void aCertificateOfAClockThatWasFastIsRenewed() throws Exception {
    CertificateAuthority authority = fill(directory);
    Path file = directory.resolve("tls.crt");
    X509Certificate right = Pem.certificates(Files.readString(file)).get(0);
    Instant later = Instant.now().plus(Duration.ofHours(7));
    byte[] early =
        new JcaX509v3CertificateBuilder(
                authority.certificate(),
                BigInteger.ONE,
                Date.from(later),
                Date.from(later.plus(Duration.ofDays(365))),
                new X500Name(right.getSubjectX500Principal().getName()),
                right.getPublicKey())
            .copyAndAddExtension(
                Extension.subjectAlternativeName, false, new JcaX509CertificateHolder(right))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(authority.privateKey()))
            .getEncoded();
    Files.writeString(file, Pem.text("CERTIFICATE", early));
    OwnCertificates.renew(directory, authority, "127.0.0.1");
    assertThat(Certificates.in(directory).context()).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({"RSA, PRIVATE KEY", "RSA, RSA PRIVATE KEY", "EC, PRIVATE KEY", "EC, EC PRIVATE KEY"})
  void keysOfAllKindsAreRead(String algorithm, String form) throws Exception {
    write(algorithm, form, Instant.now().plus(LIMIT));
    assertThat(Certificates.in(directory).context()).isNotNull();
  }

  @Test
  void errorsNameTheFileAndTheReason() throws Exception {
    assertRefused("tls.crt is missing");
    write("EC", "PRIVATE KEY", Instant.now().minusSeconds(1));
    assertRefused("tls.crt expired at");
    write("EC", "PRIVATE KEY", Instant.now().plus(LIMIT));
    String key = Files.readString(directory.resolve("tls.key"));
    write("EC", "PRIVATE KEY", Instant.now().plus(LIMIT));
    Files.writeString(directory.resolve("tls.key"), key);
    assertRefused("tls.key is not the key of tls.crt");
    write("RSA", "PRIVATE KEY", Instant.now().plus(LIMIT));
    Files.writeString(directory.resolve("tls.key"), key);
    assertRefused("tls.key: it has no RSA key");
    Files.writeString(directory.resolve("ca.crt"), "");
    write("EC", "ENCRYPTED PRIVATE KEY", Instant.now().plus(LIMIT));
    assertRefused("tls.key: the key has a password");
  }

  private void assertRefused(String reason) {
    assertThatThrownBy(() -> Certificates.in(directory)).hasMessageContaining(reason);
  }

  @Test
  void aJoinTokenIsValidForItsCaUntilItExpires() throws Exception {
    CertificateAuthority authority = fill(directory);
    String pass = Invitation.issue(authority, "h", 1, 2).joinToken();
    assertThat(authority.admits(pass)).isTrue();
    assertThat(OwnCertificates.newAuthority().admits(pass)).isFalse();
    assertThat(authority.admits("9" + pass)).isFalse();
    assertThat(authority.admits("")).isFalse();
  }
}
