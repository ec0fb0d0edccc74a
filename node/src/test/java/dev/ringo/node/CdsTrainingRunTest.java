package dev.ringo.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher's first start, with a shell script in place of the JVM. */
final class CdsTrainingRunTest {

  @TempDir private Path root;

  /** With an invitation, the training run would join a real cluster, or fail permanently. */
  @Test
  void onlyTheNodeGetsTheInvitation() throws Exception {
    start("echo \"invitation: ${RINGO_INVITATION-none}\"");
    assertThat(root.resolve("node/target/cds-training.log")).hasContent("invitation: none");
    assertThat(root.resolve("out")).hasContent("invitation: word");
  }

  @Test
  void aFailedTrainingRunIsReportedAndTheNodeStarts() throws Exception {
    start("echo started");
    assertThat(root.resolve("err")).content().contains("starts are slower", "cds-training.log");
    assertThat(root.resolve("out")).hasContent("started");
  }

  private void start(String program) throws Exception {
    Path script = Files.copy(Path.of("..", "ringo"), root.resolve("ringo"));
    Files.createDirectories(root.resolve("node/target/lib"));
    Files.createFile(root.resolve("node/target/ringo-node-1.jar"));
    Path java = Files.createDirectories(root.resolve("jdk/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\n" + program + "\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    Files.writeString(root.resolve("jdk/release"), "JAVA_VERSION=\"17.0.1\"\n");
    ProcessBuilder start =
        new ProcessBuilder("bash", script.toString(), "start", "--invitation", "word")
            .redirectOutput(root.resolve("out").toFile())
            .redirectError(root.resolve("err").toFile());
    start.environment().put("JAVA_HOME", root.resolve("jdk").toString());
    assertThat(start.start().waitFor(1, TimeUnit.MINUTES)).isTrue();
  }
}
