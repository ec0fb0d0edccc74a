package dev.ringo.testkit.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.testkit.RingoCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backups in a bucket of S3Proxy, which checks signatures. It runs in a process of its own, with
 * many libraries that Maven fetches only for this test.
 */
@Tag("nightly")
final class BucketIT {

  private static final long MINUTES = 10;
  private static final String BUCKET = "s3://bucket/nightly/ringo";

  private static final String POM =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>test</groupId>
        <artifactId>s3</artifactId>
        <version>1</version>
        <dependencies>
          <dependency>
            <groupId>org.gaul</groupId>
            <artifactId>s3proxy</artifactId>
            <version>2.6.0</version>
            <exclusions>
              <exclusion>
                <groupId>com.azure</groupId>
                <artifactId>*</artifactId>
              </exclusion>
              <exclusion>
                <groupId>com.google.cloud</groupId>
                <artifactId>*</artifactId>
              </exclusion>
            </exclusions>
          </dependency>
        </dependencies>
      </project>
      """;

  private static final String SETTINGS =
      """
      s3proxy.endpoint=%s
      s3proxy.authorization=aws-v2-or-v4
      s3proxy.identity=ann
      s3proxy.credential=secret
      jclouds.provider=filesystem
      jclouds.filesystem.basedir=%s
      """;

  @TempDir private Path directory;

  private final List<Process> started = new ArrayList<>();
  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void startS3() throws Exception {
    Files.writeString(directory.resolve("pom.xml"), POM);
    List<String> maven =
        new ArrayList<>(
            List.of("mvn", "-B", "dependency:copy-dependencies", "-DoutputDirectory=lib"));
    Path settings = Path.of(System.getProperty("ringo.maven.settings", ""));
    if (Files.isRegularFile(settings)) {
      maven.addAll(List.of("-s", settings.toString()));
    }
    Process fetching = start("maven", maven);
    assertThat(fetching.waitFor(MINUTES, TimeUnit.MINUTES)).isTrue();
    assertThat(fetching.exitValue()).as(Files.readString(directory.resolve("maven"))).isZero();
    URI endpoint = URI.create("http://127.0.0.1:" + PortRange.firstOf(1));
    Path data = Files.createDirectories(directory.resolve("data"));
    Files.createDirectory(data.resolve("bucket"));
    Files.writeString(directory.resolve("s3.conf"), SETTINGS.formatted(endpoint, data));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String libraries = Path.of("lib", "*").toString();
    start(
        "s3",
        List.of(
            java,
            "-XX:TieredStopAtLevel=1",
            "-cp",
            libraries,
            "org.gaul.s3proxy.Main",
            "--properties",
            "s3.conf"));
    environment.put("AWS_ENDPOINT_URL", endpoint.toString());
    environment.put("AWS_ACCESS_KEY_ID", "ann");
    environment.put("AWS_SECRET_ACCESS_KEY", "secret");
  }

  private Process start(String name, List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name).toFile())
            .start();
    started.add(process);
    return process;
  }

  @AfterEach
  void end() {
    started.forEach(Process::destroyForcibly);
  }

  /** Runs a command that has to succeed, and returns its output. */
  private String run(String... arguments) throws Exception {
    try (Launcher command = Launcher.start(environment, directory, arguments)) {
      assertThat(command.awaitExit()).as(command.err()).isZero();
      return command.out();
    }
  }

  @Test
  void aBackupToABucketCanBeRestored() throws Exception {
    try (RingoCluster cluster = RingoCluster.start(1)) {
      environment.put("RINGO_URL", cluster.node(0).gateway().toString());
      run("create", "archive");
      run("put", "archive", "greeting", "hello");
      assertThat(run("backup", BUCKET)).contains("1 domains").contains("1 entries read");
      run("put", "archive", "greeting", "again");
      assertThat(run("backup", BUCKET, "--keep", "1")).contains("1 entries read");
      assertThat(run("verify-backup", BUCKET)).isEqualTo("intact: 1 backups, 2 objects\n");
      run("restore", BUCKET, "archive", "--as", "restored");
      assertThat(run("get", "restored", "greeting", "--all")).isEqualTo("hello\nagain\n");
      aSecondBackupIsRefusedWhileOneIsInFlight();
      environment.put("AWS_SECRET_ACCESS_KEY", "wrong");
      try (Launcher refused = Launcher.start(environment, directory, "backups", BUCKET)) {
        assertThat(refused.awaitExit()).isEqualTo(1);
        assertThat(refused.err()).contains("SignatureDoesNotMatch");
      }
    }
  }

  private void aSecondBackupIsRefusedWhileOneIsInFlight() throws Exception {
    run("put", "archive", "large", "x".repeat(40_000));
    try (Launcher slow = Launcher.start(environment, directory, "backup", BUCKET, "--rate=1kB")) {
      Awaitility.await()
          .atMost(10, TimeUnit.MINUTES)
          .until(
              () -> {
                Path leases = directory.resolve("data/bucket/nightly/ringo/lease");
                String[] files = leases.toFile().list();
                return files != null && files.length > 0;
              });
      try (Launcher second = Launcher.start(environment, directory, "backup", BUCKET)) {
        assertThat(second.awaitExit()).isEqualTo(1);
        assertThat(second.err()).contains("another backup to the same target is in progress");
      }
      assertThat(slow.awaitExit()).as(slow.err()).isZero();
    }
  }
}
