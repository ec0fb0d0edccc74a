package dev.ringo.testkit.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The commands in the documentation run unchanged, and print what the pages show. Pages share three
 * nodes with disks, without domains at the beginning of a page. A page that prints the state of its
 * nodes gets unused ones, and so does one that starts them in another way. {@link PageExample}
 * describes how a page marks files, commands that are not run, and independent parts. Each part is
 * treated like a page of its own.
 */
@Tag("system")
final class DocumentedCommandsIT {

  private static final Path ROOT = Launcher.SCRIPT.getParent();
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** Timeout for nodes to reach the state in the page. */
  private static final Duration SETTLED = Duration.ofMinutes(10);

  private static final Pattern OF_STATE =
      Pattern.compile(
          "\\./ringo (status|ring|domains|scrub .*--status)\\b.*"
              + "|curl (-s )?\\S+/mon/(data|ring/(nodes|health|load)|domains/.*)");
  private static final Pattern ENDLESS =
      Pattern.compile("\\./ringo start.*|curl .*[?&](follow|watch)(?!.*limit=).*");
  private static final Pattern PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:|port )\\d{4,5}\\b");
  private static final String START_NODES = "./ringo start-nodes";
  private static final String START_SHARED = START_NODES + " data --nodes 3";

  /** Matches commands that need no running node. */
  private static final Pattern WITHOUT_NODES =
      Pattern.compile("\\./ringo (acceptance|config|simulate) .*");

  /** Matches commands that stop or add nodes, or that prevent the deletion of a domain. */
  private static final Pattern LASTING_CHANGE =
      Pattern.compile("kill .*|\\./ringo (start|leave|forget|retention) .*|curl .*/mon/ring/leave");

  /**
   * Matches commands whose output depends on earlier domains: their effects, or the id of a domain,
   * which changes if its name is used again.
   */
  private static final Pattern OF_NEW_NODES =
      Pattern.compile(
          "\\./ringo (status|ring|scrub)\\b.*|curl .*/mon/data/(archive|files)\\?create'");

  /** Matches commands whose output depends on earlier backups. */
  private static final Pattern OF_BACKUPS = Pattern.compile("\\./ringo erase .*");

  /** Matches commands after which nodes are still as new. */
  private static final Pattern MONITORING =
      Pattern.compile("\\./ringo (status|jobs).*|curl -s .*/(mon/ring/health|metrics|ready)\\b.*");

  /** Deletes all domains and tables. */
  private static final String DELETE_ALL =
      """
      while paths=$(curl -sS $RINGO_URL/mon/data | grep -o '"path":"[^"]*' | cut -d'"' -f4); do
        for path in $paths; do curl -sS -X DELETE "$RINGO_URL/mon/{data,table}/$path"; done
      done
      """;

  /** The pages to run; by default all. */
  private static final Pattern PAGES =
      Pattern.compile(System.getProperty("ringo.test.pages", ".*"));

  /** Maximum number of nodes of a page: three, and one that joins them. */
  private static final int NODES = 4;

  /**
   * A running cluster.
   *
   * @param firstPorts the first port of each range, by the one in the pages
   * @param printed the output of the cluster's start
   */
  private record Cluster(
      ProcessHandle process, Map<Integer, Integer> firstPorts, List<String> printed) {}

  /** An independent part of a page, which is named after the page and its first heading. */
  record Part(String page, String text) {

    List<PageExample> examples() {
      return PageExample.of(text).stream().filter(PageExample::isRun).toList();
    }

    @Override
    public String toString() {
      return page + " " + text.strip().lines().findFirst().orElse("");
    }
  }

  /** The shared nodes, while no page uses them. */
  private static Optional<Cluster> shared = Optional.empty();

  /** Whether a page has changed the shared nodes. */
  private static boolean isSharedUsed;

  @TempDir private static Path root;

  private final OutputMatcher likeness = new OutputMatcher();
  private final List<ProcessHandle> started = new ArrayList<>();
  private Map<Integer, Integer> firstPorts = new LinkedHashMap<>();
  private Path directory;

  @BeforeEach
  void links() throws IOException {
    directory = Files.createTempDirectory(root, "page");
    for (int documented : List.of(25520, 15000, 9000)) {
      firstPorts.put(documented, PortRange.firstOf(NODES));
    }
    Files.createSymbolicLink(directory.resolve("ringo"), Launcher.SCRIPT);
    Files.createSymbolicLink(directory.resolve("clients"), ROOT.resolve("clients"));
  }

  @AfterEach
  void end() {
    end(started);
  }

  @AfterAll
  static void endShared() {
    end(shared.stream().map(Cluster::process).toList());
    shared = Optional.empty();
  }

  private static void end(List<ProcessHandle> processes) {
    List<ProcessHandle> all = new ArrayList<>(processes);
    processes.forEach(process -> process.descendants().forEach(all::add));
    all.forEach(ProcessHandle::destroyForcibly);
    Awaitility.await().atMost(LIMIT).until(() -> all.stream().noneMatch(ProcessHandle::isAlive));
  }

  static List<Part> pages() throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(Stream.of(ROOT.resolve("README.md")), files.sorted())
          .filter(file -> file.toString().endsWith(".md"))
          .filter(file -> !file.startsWith(ROOT.resolve("docs/site")))
          .map(file -> ROOT.relativize(file).toString())
          .flatMap(page -> partsOf(page).stream())
          .filter(part -> !part.examples().isEmpty())
          .filter(part -> PAGES.matcher(part.toString()).find())
          .sorted(Comparator.comparing(DocumentedCommandsIT::runOrder))
          .toList();
    }
  }

  /**
   * Returns the position of a page in an order that starts the fewest nodes. Pages that leave the
   * shared nodes unchanged come first.
   */
  private static int runOrder(Part part) {
    List<PageExample> examples = part.examples();
    boolean takesNew = hasCommand(examples, OF_NEW_NODES);
    if (hasCommand(examples, LASTING_CHANGE)) {
      return takesNew ? 5 : 4;
    } else if (takesNew) {
      return onlyMonitors(examples) ? 0 : 1;
    }
    return hasCommand(examples, OF_BACKUPS) ? 2 : 3;
  }

  private static boolean onlyMonitors(List<PageExample> examples) {
    return examples.stream().map(PageExample::command).allMatch(MONITORING.asMatchPredicate());
  }

  private static List<Part> partsOf(String page) {
    return PageExample.partsOf(textOf(ROOT.resolve(page))).stream()
        .map(text -> new Part(page, text))
        .toList();
  }

  private static boolean hasCommand(List<PageExample> examples, Pattern command) {
    return examples.stream().anyMatch(example -> command.matcher(example.command()).matches());
  }

  private static String textOf(Path page) {
    try {
      return Files.readString(page);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The README is checked for every change, and all pages nightly. */
  @Test
  @DisabledIfSystemProperty(named = "ringo.test.pages", matches = ".*")
  void theCommandsOfTheReadmePrintTheDocumentedOutput() throws Exception {
    documentedCommandsPrintTheDocumentedOutput(
        new Part("README.md", textOf(ROOT.resolve("README.md"))));
  }

  @ParameterizedTest
  @MethodSource("pages")
  @Tag("nightly")
  void documentedCommandsPrintTheDocumentedOutput(Part part) throws Exception {
    List<PageExample> examples = part.examples();
    Optional<Cluster> cluster = Optional.empty();
    boolean isLasting = hasCommand(examples, LASTING_CHANGE);
    if (isSharedUsed && hasCommand(examples, OF_NEW_NODES)) {
      endShared();
    }
    if (usesSharedNodes(examples)) {
      cluster = Optional.of(takeShared());
      firstPorts = cluster.get().firstPorts();
    }
    for (Map.Entry<String, String> file : PageExample.filesOf(part.text()).entrySet()) {
      Path path = directory.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, inThisRun(file.getValue()));
    }
    for (PageExample example : examples) {
      String command = inThisRun(example.command());
      List<String> printed;
      if (cluster.isPresent() && example.command().equals(START_SHARED)) {
        printed = cluster.get().printed();
      } else if (ENDLESS.matcher(command).matches()) {
        printed = start(command, example.output().size());
      } else if (OF_STATE.matcher(command).matches()) {
        printed = whenSettled(command, example.output());
      } else {
        printed = print(command);
      }
      assertThat(OutputMatcher.stable(printed, example.output()))
          .as("%s in %s", command, part)
          .isEqualTo(OutputMatcher.stable(example.output()));
      likeness.learn(example.output(), printed);
    }
    if (cluster.isPresent() && !isLasting) {
      print(DELETE_ALL);
      started.remove(cluster.get().process());
      shared = cluster;
      isSharedUsed = !onlyMonitors(examples);
    }
  }

  private static boolean usesSharedNodes(List<PageExample> examples) {
    List<String> commands = examples.stream().map(PageExample::command).toList();
    return commands.stream()
            .filter(command -> command.startsWith(START_NODES))
            .allMatch(START_SHARED::equals)
        && !commands.stream().allMatch(WITHOUT_NODES.asMatchPredicate());
  }

  /** Returns the shared nodes. They end with this page unless it gives them back. */
  private Cluster takeShared() throws IOException {
    if (shared.isEmpty()) {
      List<String> printed = start(inThisRun(START_SHARED), 4);
      return new Cluster(started.get(0), firstPorts, printed);
    }
    Cluster taken = shared.get();
    shared = Optional.empty();
    started.add(taken.process());
    return taken;
  }

  /** Returns a command with the ids, processes and ports of this run. */
  private String inThisRun(String command) {
    String translated = likeness.translate(command);
    if (translated.startsWith(START_NODES)) {
      translated += " --port 25520 --http-port 15000";
    }
    return PORT.matcher(translated)
        .replaceAll(port -> String.valueOf(portInThisRun(Integer.parseInt(port.group()))));
  }

  private int portInThisRun(int documented) {
    return firstPorts.entrySet().stream()
        .filter(row -> documented >= row.getKey() && documented < row.getKey() + NODES)
        .map(row -> row.getValue() + documented - row.getKey())
        .findAny()
        .orElseThrow(() -> new AssertionError("no node of the pages has port " + documented));
  }

  private ProcessBuilder shell(String command, Path out, Path errors) {
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-o", "pipefail", "-c", command)
            .directory(directory.toFile())
            .redirectOutput(out.toFile())
            .redirectError(errors.toFile());
    shell.environment().put("RINGO_BUILD", "off");
    shell.environment().put("RINGO_URL", "http://127.0.0.1:" + portInThisRun(15000));
    shell.environment().put("RINGO_JAVA_OPTS", Launcher.JAVA_OPTS);
    shell.environment().put("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + directory);
    return shell;
  }

  /** Starts a command that keeps running. Returns the first lines of its output. */
  private List<String> start(String command, int lines) throws IOException {
    Path out = Files.createTempFile("started", null);
    Path errors = directory.resolve("errors-" + started.size());
    Process process = shell("exec " + command, out, errors).start();
    started.add(process.toHandle());
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> Files.readAllLines(out).size() >= lines || !process.isAlive());
    assertThat(process.isAlive()).as("%s: %s", command, Files.readString(errors)).isTrue();
    return takeLines(out);
  }

  private List<String> whenSettled(String command, List<String> documented) {
    return Awaitility.await(command)
        .atMost(SETTLED)
        .pollDelay(Duration.ZERO)
        // Polls slowly, as each command starts a JVM.
        .pollInterval(Duration.ofSeconds(1))
        // The exit code of "status" also depends on the state.
        .ignoreExceptionsInstanceOf(AssertionError.class)
        .until(
            () -> print(command),
            printed ->
                OutputMatcher.stable(printed, documented).equals(OutputMatcher.stable(documented)));
  }

  private List<String> print(String command) throws IOException, InterruptedException {
    Path out = Files.createTempFile("printed", null);
    Path errorFile = directory.resolve("errors");
    Process process = shell(command, out, errorFile).start();
    boolean hasEnded = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
    process.destroyForcibly();
    String errors = Files.readString(errorFile);
    assertThat(hasEnded).as("%s ends: %s", command, errors).isTrue();
    assertThat(process.exitValue()).as("%s: %s", command, errors).isZero();
    return takeLines(out);
  }

  private static List<String> takeLines(Path file) throws IOException {
    List<String> lines = Files.readAllLines(file);
    Files.delete(file);
    return lines;
  }
}
