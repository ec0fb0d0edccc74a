package dev.ringo.testkit.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ringo.embedded.NodeDirectory;
import dev.ringo.node.Main;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.FreePorts;
import dev.ringo.testkit.harness.Programs;
import dev.ringo.testkit.harness.SystemCommand;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Nodes without privileges, each on a small file system in memory. Needs root.
 *
 * <p>They share one other JVM, which takes a fraction of the time of one for each. It runs as the
 * owner of the checkout, who can read the jars. Even if that is root, it has no capabilities, so it
 * cannot open the files of other users.
 */
final class UnprivilegedNodes implements AutoCloseable {

  static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

  /** Runs {@code ringo start} for each argument, whose lines are the options, until input ends. */
  static final class Jvm {
    public static void main(String[] nodes) throws IOException {
      for (String options : nodes) {
        String[] words = ("start\n" + options).lines().toArray(String[]::new);
        new Thread(() -> Runtime.getRuntime().halt(Main.ringo(words).execute(words))).start();
      }
      System.in.readAllBytes();
      Runtime.getRuntime().halt(0);
    }
  }

  private final Path root;
  private final Object user = Files.getAttribute(CHECKOUT, "unix:uid");
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Path> nodes = new ArrayList<>();
  private final List<String> options = new ArrayList<>();
  private final int[] ports;
  private Optional<Process> jvm = Optional.empty();

  UnprivilegedNodes(Path root, int count) throws IOException {
    Programs.assumeInstalled("setpriv");
    this.root = Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
    ports = FreePorts.choose(2 * count);
  }

  /** Mounts the disk of another node. */
  void add(NodeId id, List<String> settings) throws IOException {
    int node = nodes.size();
    String disk = Files.createDirectory(root.resolve("disk" + node)).toString();
    ProcessBuilder mount = new ProcessBuilder("mount", "-t", "tmpfs", "-osize=256m", "ringo", disk);
    assumeTrue(
        SystemCommand.succeeds(mount, root.resolve("mount.log"), Duration.ofMinutes(1)),
        "a file system can be mounted");
    nodes.add(NodeDirectory.create(Path.of(disk), id).path());
    SystemCommand.run(List.of("chown", "-R", user.toString(), disk), "");
    options.add(
        "--data=%s\n--port=%d\n--http-port=%d\n--join=127.0.0.1:%d\n--set=%s"
            .formatted(
                nodes.get(node),
                ports[2 * node],
                ports[2 * node + 1],
                ports[0],
                String.join("\n--set=", settings)));
  }

  /** Starts all nodes, and waits until they have joined. */
  void start(Path log) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "setpriv",
                "--reuid=" + user,
                "--regid=" + Files.getAttribute(CHECKOUT, "unix:gid"),
                "--clear-groups",
                "--bounding-set=-all",
                "--inh-caps=-all",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:TieredStopAtLevel=1",
                "-XX:ReservedCodeCacheSize=256m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2",
                "-Dlogback.configurationFile=ringo-logback.xml",
                "-cp",
                "node/target/classes:node/target/lib/*:testkit/target/test-classes",
                Jvm.class.getName()));
    command.addAll(options);
    ProcessBuilder program = new ProcessBuilder(command).directory(CHECKOUT.toFile());
    jvm = Optional.of(program.redirectErrorStream(true).redirectOutput(log.toFile()).start());
    for (int node = 0; node < nodes.size(); node++) {
      NodeClient client = client(node);
      TestCluster.await()
          .until(
              () -> {
                assertThat(jvm.orElseThrow().isAlive()).as("the nodes run: see %s", log).isTrue();
                return client.json("/mon/ring/health").path("nodes").asInt() == nodes.size();
              });
    }
  }

  NodeClient client(int node) {
    return new NodeClient(http, "http://127.0.0.1:" + ports[2 * node + 1], "");
  }

  /** Returns the directories of the nodes. */
  List<Path> directories() {
    return nodes;
  }

  /** Returns the number of the node that has a file. */
  int nodeOf(Path file) {
    return nodes.indexOf(nodes.stream().filter(file::startsWith).findAny().orElseThrow());
  }

  /** Whether a file exists, and belongs to another user than that of the nodes. */
  boolean isForeign(Path file) throws IOException {
    try {
      return !Files.getAttribute(file, "unix:uid").equals(user);
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Fills a node's disk as another program would. */
  void leaveFree(int node, long bytes) throws IOException {
    long free = Files.getFileStore(nodes.get(node)).getUsableSpace();
    try {
      Files.write(fillerOf(node), new byte[Math.toIntExact(free - bytes)]);
    } catch (IOException e) {
      // The node may have taken the last bytes itself.
      if (bytes > 0) {
        throw e;
      }
    }
  }

  void freeSpace(int node) throws IOException {
    Files.deleteIfExists(fillerOf(node));
  }

  private Path fillerOf(int node) {
    return nodes.get(node).resolveSibling("filler");
  }

  @Override
  public void close() {
    jvm.ifPresent(it -> it.destroyForcibly().onExit().join());
    nodes.forEach(it -> SystemCommand.run(List.of("umount", "-l", it.getParent().toString()), ""));
  }
}
