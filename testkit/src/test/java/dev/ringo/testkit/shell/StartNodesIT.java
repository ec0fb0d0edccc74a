package dev.ringo.testkit.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code start-nodes}: the table of nodes, their failures and their end. */
@Tag("nightly")
final class StartNodesIT {

  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final int MAX_NODES = 3;

  @TempDir private Path directory;

  private Launcher start(int nodes) throws IOException {
    return start("--in-memory", Integer.toString(nodes));
  }

  private Launcher start(String option, String value) throws IOException {
    return Launcher.start(
        directory,
        "start-nodes",
        option,
        value,
        "--port",
        firstOfFreePorts(),
        "--http-port",
        firstOfFreePorts());
  }

  private static String firstOfFreePorts() throws IOException {
    return Integer.toString(PortRange.firstOf(MAX_NODES));
  }

  /** Returns the processes in the last column of the table. */
  private static List<ProcessHandle> nodesIn(String table) {
    return table
        .lines()
        .skip(1)
        .map(row -> Long.parseLong(row.substring(row.lastIndexOf(' ') + 1)))
        .map(pid -> ProcessHandle.of(pid).orElseThrow())
        .toList();
  }

  private static void signal(String name, long pid) throws Exception {
    Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid)).start();
    assertThat(kill.waitFor()).isZero();
  }

  private static void awaitEnd(ProcessHandle node) {
    Awaitility.await().atMost(LIMIT).until(() -> !node.isAlive());
  }

  @Test
  void aRemovedNodeComesBackALostOneIsReportedAndASignalStopsTheOthers() throws Exception {
    try (Launcher fleet = start(3)) {
      fleet.awaitOut("pid");
      String[] table = fleet.out().split("\n", -1);
      assertThat(Arrays.asList(table[0].split(" +")))
          .containsExactly("node", "cluster", "http", "pid");
      List<ProcessHandle> nodes = nodesIn(fleet.out());
      assertThat(nodes).hasSize(3).allMatch(ProcessHandle::isAlive);

      signal("STOP", nodes.get(2).pid());
      fleet.awaitErr("a majority has continued without it");
      signal("CONT", nodes.get(2).pid());
      fleet.awaitErr("Rejoined the cluster");
      nodes.get(1).destroyForcibly();
      fleet.awaitErr("exited with 137; 2 of 3 still running");

      signal("INT", fleet.pid());
      assertThat(fleet.awaitExit()).isZero();
      assertThat(nodes).noneMatch(ProcessHandle::isAlive);
    }
  }

  @Test
  void byDefaultOnlyDigestsAndCiphersAreCompiledByC2() throws Exception {
    try (Launcher fleet =
        Launcher.start(
            Map.of("RINGO_JAVA_OPTS", "-Xmx128m"),
            directory,
            "start-nodes",
            "--in-memory",
            "1",
            "--port",
            firstOfFreePorts(),
            "--http-port",
            firstOfFreePorts())) {
      fleet.awaitOut("pid");
      Process jcmd =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                  Long.toString(nodesIn(fleet.out()).get(0).pid()),
                  "Compiler.codelist")
              .start();

      // The second column is the tier.
      assertThat(jcmd.inputReader(UTF_8).lines().filter(line -> line.matches("\\d+ 4 .*")))
          .isNotEmpty()
          .allMatch(line -> line.contains(".provider."));
    }
  }

  @Test
  void nodesAreCreatedOnceAndReused() throws Exception {
    Set<String> first = idsOf("--nodes=1");
    assertThat(first).hasSize(1).isEqualTo(idsOf("--nodes=1"));
    assertThat(idsOf("--nodes=2")).hasSize(2).containsAll(first);
  }

  /** Starts nodes with an option for their data, and returns their ids once they serve. */
  private Set<String> idsOf(String option) throws Exception {
    try (Launcher fleet = start("data", option)) {
      fleet.awaitOut("pid");
      Set<String> ids =
          fleet
              .out()
              .lines()
              .skip(1)
              .map(row -> row.substring(0, row.indexOf(' ')))
              .collect(Collectors.toSet());
      fleet.terminate();
      assertThat(fleet.awaitExit()).isZero();
      return ids;
    }
  }

  @Test
  void theCommandExitsWhenNoNodeIsLeft() throws Exception {
    try (Launcher fleet = start(1)) {
      fleet.awaitOut("pid");
      nodesIn(fleet.out()).get(0).destroyForcibly();
      assertThat(fleet.awaitExit()).isEqualTo(1);
      assertThat(fleet.err()).contains("exited with 137; 0 of 1 still running");
    }
  }

  @Test
  void nodesDoNotOutliveTheirParent() throws Exception {
    try (Launcher fleet = start(1)) {
      fleet.awaitOut("pid");
      ProcessHandle node = nodesIn(fleet.out()).get(0);
      fleet.kill();
      awaitEnd(node);
    }
  }
}
