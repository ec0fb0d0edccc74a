package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The previous release, built from the commit in the file {@code last-release}. Until there is a
 * release, this is the first commit whose nodes work together with those of today.
 */
final class LastRelease {

  private static final Path NAMED = Path.of("src", "test", "resources", "last-release");
  private static final Path BUILDS = Path.of("target", "last-release").toAbsolutePath();
  private static final long MINUTES = 15;

  private LastRelease() {}

  /** Returns the release's launcher. Builds it once, or skips the test without a git history. */
  static Path launcher() throws Exception {
    String commit = Files.readString(NAMED).strip();
    assumeTrue(
        run(Path.of("."), "git", "cat-file", "-e", commit + "^{commit}") == 0,
        "commit %s from %s is not in this clone; fetch the full history".formatted(commit, NAMED));
    Path build = BUILDS.resolve(commit);
    if (!Files.exists(build)) {
      Path unfinished = Files.createTempDirectory(Files.createDirectories(BUILDS), "unfinished");
      assertThat(build(commit, unfinished)).as("the build of %s", commit).isZero();
      Files.move(unfinished, build);
    }
    return build.resolve("ringo");
  }

  private static int build(String commit, Path directory) throws Exception {
    String unpack = "git archive " + commit + " | tar -x -C '" + directory + "'";
    assertThat(run(Path.of(".."), "sh", "-c", unpack)).isZero();
    // Turns off Error Prone, which checked these sources when they were new.
    Path project = directory.resolve("pom.xml");
    String checked = Files.readString(project);
    Files.writeString(project, checked.replaceAll("<arg>-Xplugin:ErrorProne.*</arg>", ""));
    List<String> maven = new ArrayList<>(List.of("mvn", "-q", "-B", "-pl", "node", "-am"));
    maven.addAll(List.of("-Dmaven.test.skip=true", "-Dspotless.check.skip=true", "package"));
    String settings = System.getProperty("ringo.maven.settings", "");
    if (Files.isRegularFile(Path.of(settings))) {
      maven.addAll(List.of("-s", settings));
    }
    return run(directory, maven.toArray(String[]::new));
  }

  private static int run(Path directory, String... command)
      throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).directory(directory.toFile()).inheritIO().start();
    try {
      assertThat(process.waitFor(MINUTES, TimeUnit.MINUTES)).isTrue();
      return process.exitValue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
