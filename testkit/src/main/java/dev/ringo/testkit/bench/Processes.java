package dev.ringo.testkit.bench;

import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.server.Endpoint;
import dev.ringo.testkit.harness.DiskFaults;
import dev.ringo.testkit.harness.FreePorts;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options and the child processes of a benchmark. */
final class Processes {

  static final int NODES = 3;
  private static final String READY = "ready";

  /** The system property in which the launcher passes the JVM options of {@code ringo start}. */
  private static final String NODE_OPTIONS = "ringo.node.jvm";

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      description = "Heap size of each process, in -Xmx format (${DEFAULT-VALUE}).")
  private String heap = "3g";

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "Additional JVM option for each process, such as -XX:+UseZGC. May be repeated.")
  private List<String> extraJvmOptions = List.of();

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Changes a setting of Ringo's nodes. May be repeated.")
  private List<String> settings = List.of();

  @Option(
      names = "--fsync-delay",
      paramLabel = "MS",
      description =
          "Milliseconds to add to each fsync of Ringo's nodes. Needs Linux and cc (${DEFAULT-VALUE}).")
  private int fsyncDelay;

  @Option(names = "--logs", paramLabel = "DIR", description = "Log directory (${DEFAULT-VALUE}).")
  private Path logs = Path.of("target/bench");

  @Option(
      names = "--launcher",
      paramLabel = "FILE",
      description = "The script ringo that starts the nodes, to measure another build.")
  private Optional<Path> launcher = Optional.empty();

  private Optional<String> countersOption = Optional.empty();
  private Optional<String> minioAddress = Optional.empty();

  /** Makes MinIO a cluster of processes, which it forms only outside the loopback addresses. */
  void runMinioAt(String address) {
    minioAddress = Optional.of(address);
  }

  Optional<String> minioAddress() {
    return minioAddress;
  }

  /** Adds {@link JvmCounters} to the nodes that start from now on, and returns their directory. */
  Path addCounters() throws IOException {
    Path directory = DiskPeers.directory(this).toAbsolutePath();
    countersOption = Optional.of(JvmCounters.jvmOption(directory));
    return directory;
  }

  /** Returns the JVM options of a node, with or without those that a launcher would add. */
  private List<String> nodeOptions(boolean withoutLauncher) {
    String ofStart = withoutLauncher ? System.getProperty(NODE_OPTIONS, "") : "";
    List<String> options = new ArrayList<>(List.of(ofStart.split(" ")));
    options.remove("");
    options.addAll(jvmOptions());
    countersOption.ifPresent(options::add);
    return options;
  }

  private List<String> jvmOptions() {
    List<String> options = new ArrayList<>();
    options.add("-Djava.util.concurrent.ForkJoinPool.common.parallelism=2");
    options.add("-XX:+ExitOnOutOfMemoryError");
    options.add("-Xmx" + heap);
    options.addAll(extraJvmOptions);
    return options;
  }

  Path logs() {
    return logs;
  }

  /**
   * Returns a node with the compiler options of {@code ringo start}, which the launcher provides.
   */
  NodeSpec node() {
    if (!launcher.map(Files::isExecutable).orElse(true)) {
      throw CommandFailure.usage("--launcher must be the path of a script ringo");
    }
    NodeSpec node =
        launcher
            .map(Path::toAbsolutePath)
            .map(NodeSpec.DEFAULT::withLauncher)
            .orElse(NodeSpec.DEFAULT)
            .withJvmOptions(nodeOptions(launcher.isEmpty()).toArray(String[]::new))
            .withSettings(settings.toArray(String[]::new));
    if (fsyncDelay < 0) {
      throw CommandFailure.usage("--fsync-delay must be 0 or more");
    }
    return fsyncDelay == 0 ? node : slowDisk().injectInto(node);
  }

  private DiskFaults slowDisk() {
    try {
      Path directory = Files.createDirectories(logs).toRealPath();
      DiskFaults faults = new DiskFaults(Files.createTempDirectory(directory, "faults"));
      faults.delaySyncs(directory, Duration.ofMillis(fsyncDelay));
      return faults;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  ProcessHarness startNodes(boolean isEncrypted) {
    ProcessHarness plain = ProcessHarness.onLoopback(logs.resolve("ringo"));
    ProcessHarness cluster = isEncrypted ? plain.encrypted() : plain;
    cluster.start(NODES, node());
    return cluster;
  }

  static List<Endpoint> endpoints(ProcessHarness cluster) {
    return cluster.nodes().stream().map(ProcessNode::cluster).map(Endpoint::parse).toList();
  }

  /**
   * Starts servers at free ports, and waits until they are ready. Each gets its port, all ports and
   * the arguments. Returns all ports.
   */
  String startServers(int count, Class<?> server, String... arguments) throws IOException {
    return launch(count, jvmOptions(), server, arguments);
  }

  /** Like {@link #startServers}, for one server with the JVM options of a node. */
  String startLikeNode(Class<?> server, String... arguments) throws IOException {
    return launch(1, nodeOptions(true), server, arguments);
  }

  private String launch(int count, List<String> options, Class<?> server, String... arguments)
      throws IOException {
    int[] ports = FreePorts.choose(count);
    String all = Arrays.stream(ports).mapToObj(Integer::toString).collect(Collectors.joining(","));
    Files.createDirectories(logs);
    List<Process> started = new ArrayList<>();
    for (int port : ports) {
      List<String> line = new ArrayList<>(List.of(Integer.toString(port), all));
      line.addAll(List.of(arguments));
      Path log = logs.resolve(server.getSimpleName() + "-" + port + ".log");
      started.add(start(options, server.getName(), line, Redirect.to(log.toFile())));
    }
    for (Process process : started) {
      if (process.inputReader(StandardCharsets.UTF_8).lines().noneMatch(READY::equals)) {
        throw CommandFailure.failed("a server failed to start, see " + logs);
      }
    }
    return all;
  }

  /** Reports that this server is ready, and exits when the parent process does. */
  static void serve() throws IOException {
    System.out.println(READY);
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }

  /** Runs a program, and returns the lines of its output. */
  List<String> run(String main, List<String> arguments) throws IOException, InterruptedException {
    List<String> options = jvmOptions();
    options.add("-D" + NODE_OPTIONS + "=" + System.getProperty(NODE_OPTIONS, ""));
    Process process = start(options, main, arguments, Redirect.INHERIT);
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroy, "bench-end"));
    List<String> lines = process.inputReader(StandardCharsets.UTF_8).lines().toList();
    if (process.waitFor() != 0) {
      throw CommandFailure.failed("the load could not be run, see above and " + logs);
    }
    return lines;
  }

  /**
   * Starts a program with the JVM options of a {@link #node}. Its settings follow the arguments.
   */
  Process startNode(Class<?> main, List<String> arguments, String log) throws IOException {
    NodeSpec node = node();
    List<String> all = Stream.concat(arguments.stream(), node.settings().stream()).toList();
    ProcessBuilder program = java(node.jvmOptions(), main.getName(), all);
    program.environment().putAll(node.environment());
    return program.redirectError(Redirect.appendTo(logs.resolve(log).toFile())).start();
  }

  private static Process start(
      List<String> options, String main, List<String> arguments, Redirect errors)
      throws IOException {
    return java(options, main, arguments).redirectError(errors).start();
  }

  private static ProcessBuilder java(List<String> options, String main, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(options);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main));
    command.addAll(arguments);
    return new ProcessBuilder(command);
  }
}
