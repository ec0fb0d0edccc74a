package dev.ringo.node.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import dev.ringo.node.server.tls.OwnCertificates;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.tls.CertificateAuthority;
import dev.ringo.rpc.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that other machines can reach are protected, unless the settings say otherwise. */
final class TlsBootstrapTest {

  private static final NodeAddress REACHABLE = new NodeAddress("10.0.0.1", 25_520, 15_000);

  @TempDir private Path directory;

  private static Optional<TlsBootstrap> prepare(String... settings) {
    return TlsBootstrap.prepare(config(settings), REACHABLE, true, Optional.empty());
  }

  private static Config config(String... settings) {
    NodeOptions options =
        new NodeOptions(
            NodeId.random(),
            Optional.empty(),
            REACHABLE,
            List.of(),
            Optional.empty(),
            List.of(settings));
    return NodeConfig.of(options, List.of());
  }

  @Test
  void aNodeWithoutTlsOrTokensRequiresTheInsecureOption() {
    String tls = "ringo.tls.directory=" + directory;
    String insecure = "ringo.tls.insecure=on";
    assertThatThrownBy(() -> prepare()).hasMessageContaining("--insecure");
    assertThatThrownBy(() -> prepare(tls, "ringo.http.tokens=off"))
        .hasMessageContaining("ringo.http.tokens = off")
        .hasMessageContaining("--insecure");
    assertThat(directory).isEmptyDirectory();

    assertThat(prepare(insecure)).isEmpty();
    assertThat(prepare(tls, "ringo.http.tokens=off", insecure)).isPresent();
    assertThat(prepare(tls)).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"tls.key", "ca.crt"})
  void anOperatorsFileIsNotOverwritten(String name) throws IOException {
    Path file = Files.writeString(directory.resolve(name), "the operator's");
    assertThatThrownBy(() -> prepare("ringo.tls.directory=" + directory))
        .hasMessageContaining("has " + name + ", but no tls.crt");
    assertThat(file).hasContent("the operator's");
    assertThat(directory.toFile().list()).containsExactly(name);
  }

  /** Such a certificate can be parsed, but fails every handshake. */
  @ParameterizedTest
  @CsvSource({"ca.crt, Ringo CA", "tls.crt, Ringo node"})
  void aCertificateWithADamagedSubjectStopsTheStart(String name, String subject) throws Exception {
    prepare("ringo.tls.directory=" + directory);
    Path file = directory.resolve(name);
    byte[] bytes = Pem.certificates(Files.readString(file)).get(0).getEncoded();
    bytes[new String(bytes, ISO_8859_1).lastIndexOf(subject)] ^= 1;
    Files.writeString(file, Pem.text("CERTIFICATE", bytes));

    assertThatThrownBy(() -> prepare("ringo.tls.directory=" + directory))
        .hasMessageContainingAll(name + " has an invalid signature", "delete tls.crt");
  }

  /** An invited node may have crashed between the two files. */
  @Test
  void anExistingCertificateOfTheSameCaIsAccepted() throws IOException {
    CertificateAuthority authority = OwnCertificates.newAuthority();
    Files.writeString(directory.resolve("ca.crt"), authority.certificates());
    authority.writeFirst(directory, true);
    assertThat(CertificateAuthority.in(directory)).contains(authority);
  }

  private CertificateAuthority writeIncompleteCa() throws IOException {
    CertificateAuthority authority = OwnCertificates.newAuthority();
    // A directory in the place of the key stops the write before its last step.
    Path obstacle = Files.createDirectory(directory.resolve("ca.key"));
    assertThatThrownBy(() -> authority.write(directory)).isInstanceOf(IOException.class);
    Files.delete(obstacle);
    return authority;
  }

  @Test
  void aFirstNodeStartsAfterACrashBetweenTheTwoFiles() throws IOException {
    CertificateAuthority authority = writeIncompleteCa();
    assertThat(prepare("ringo.tls.directory=" + directory)).isPresent();
    assertThat(CertificateAuthority.in(directory)).contains(authority);
  }

  @Test
  void anInvitationReplacesAnUnfinishedCaButNoFinishedOne() throws IOException {
    CertificateAuthority own = writeIncompleteCa();
    CertificateAuthority inviting = OwnCertificates.newAuthority();
    inviting.writeFirst(directory, true);
    assertThat(CertificateAuthority.in(directory)).contains(inviting);
    assertThatThrownBy(() -> own.writeFirst(directory, true)).isInstanceOf(IOException.class);
    assertThat(CertificateAuthority.in(directory)).contains(inviting);
  }

  /** A node that has only lost its certificates must not create a second CA. */
  @Test
  void aNodeOfAClusterBeginsToEncryptOnlyWithAGivenCa() throws IOException {
    Config config = config("ringo.tls.directory=" + directory);
    assertThatThrownBy(() -> TlsBootstrap.prepare(config, REACHABLE, false, Optional.empty()))
        .hasMessageContaining("give each the same ca.crt and ca.key");
    assertThat(directory).isEmptyDirectory();

    CertificateAuthority authority = OwnCertificates.newAuthority();
    authority.write(directory);
    Files.writeString(directory.resolve("tls.key"), "the operator's");
    assertThat(TlsBootstrap.prepare(config, REACHABLE, false, Optional.empty())).isPresent();
    assertThat(directory.toFile().listFiles((parent, name) -> name.startsWith("tls.key.old-")))
        .singleElement()
        .satisfies(key -> assertThat(key).hasContent("the operator's"));
    assertThat(CertificateAuthority.in(directory)).contains(authority);
  }

  @Test
  void aRunningNodeTakesItsAuthorityToANewDisk() throws IOException {
    Path tls = directory.resolve("tls");
    Config config = config("ringo.tls.directory=" + tls);
    TlsBootstrap running = prepare("ringo.tls.directory=" + tls).orElseThrow();
    Path oldDisk = Files.move(tls, directory.resolve("old"));

    running.restoreAuthority();

    assertThat(TlsBootstrap.prepare(config, REACHABLE, false, Optional.empty())).isPresent();
    assertThat(tls.resolve("ca.crt")).hasSameTextualContentAs(oldDisk.resolve("ca.crt"));
  }
}
