package dev.ringo.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.CommandRun;
import dev.ringo.node.server.tls.OwnCertificates;
import dev.ringo.rpc.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InstanceTest {

  @TempDir private Path root;

  @Test
  void anInstanceHasItsOwnPortsAndFiles() {
    CommandRun run =
        CommandRun.of(
            "config",
            "--config=src/main/resources/ringo-example.conf",
            "--set=ringo.log.file=/log/ringo.log",
            "--instance=3");
    assertThat(run.out().replaceAll(" +", " "))
        .contains(
            "ringo.node.port 25526 ",
            "ringo.transport.port 25527 ",
            "ringo.http.port 15003 ",
            "ringo.http.s3.port 9003 ",
            "ringo.log.file /log/disk-3-ringo.log ",
            "ringo.metadata.directory /var/lib/ringo/disk-3 ");
  }

  @Test
  void portsThatAreOffOrAutomaticStaySo() {
    assertThat(CommandRun.of("config", "--instance=3").out().replaceAll(" +", " "))
        .contains("ringo.transport.port 0 ", "ringo.http.s3.port default");
  }

  @Test
  void instancesDoNotFormAClusterEach() {
    assertThat(CommandRun.of("start", "--instance=1").err()).contains("needs ringo.node.join");
  }

  @Test
  void onlyAnInstanceWithoutCertificatesTakesTheAuthorityOfAnother() throws IOException {
    CertificateAuthority first = OwnCertificates.newAuthority();
    CertificateAuthority rotated = OwnCertificates.newAuthority();
    OwnCertificates.newAuthority().write(root.resolve("another-node/tls"));
    first.write(root.resolve("disk-0/tls"));
    rotated.write(root.resolve("disk-1/tls"));
    Instance.inheritAuthority(root.resolve("disk-1"));
    Instance.inheritAuthority(root.resolve("disk-2"));
    assertThat(CertificateAuthority.in(root.resolve("disk-1/tls"))).contains(rotated);
    assertThat(CertificateAuthority.in(root.resolve("disk-2/tls"))).contains(first);
  }
}
