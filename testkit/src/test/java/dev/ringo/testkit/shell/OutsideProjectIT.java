package dev.ringo.testkit.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Projects outside this build, as those of applications. Their local repository has only Ringo's
 * artifacts. Maven fetches the others from Maven Central, or from the mirror in its settings.
 */
@Tag("nightly")
final class OutsideProjectIT {

  private static final Path ROOT = Launcher.SCRIPT.getParent();
  private static final String VERSION = "0.4.0";
  private static final long MINUTES = 10;
  private static final String OUT = "out";
  private static final String ERRORS = "errors";
  private static final String POM = "pom.xml";
  private static final String MAIN = "src/main/java/Main.java";
  private static final String MAVEN = "mvn -q compile exec:exec";

  /** The first ports of the nodes in the page. */
  private static final List<Integer> PORTS = List.of(25520, 15000);

  /** Starts three members, which exchange data over Netty, and messages that Jackson serializes. */
  private static final String THREE_MEMBERS =
      """
      import dev.ringo.client.Domain;
      import dev.ringo.model.Codec;
      import dev.ringo.testkit.RingoCluster;

      public final class Main {
        public static void main(String[] args) {
          try (RingoCluster cluster = RingoCluster.start(3)) {
            cluster.awaitHealthy();
            for (int member = 0; member < 3; member++) {
              Domain<String, String> greetings =
                  cluster.client(member).domain("greetings", Codec.utf8(), Codec.utf8());
              System.err.println(greetings.create().toCompletableFuture().join());
              System.err.println(greetings.put("en", "hello " + member).toCompletableFuture().join());
              System.out.println(greetings.get("en").toCompletableFuture().join());
            }
          }
          System.out.println(io.netty.util.Version.identify().get("netty-common").artifactVersion());
        }
      }
      """;

  /** Shared by all projects, so that most artifacts are fetched only once. */
  @TempDir private static Path repository;

  @TempDir private Path project;

  @BeforeAll
  static void installRingo() throws IOException {
    install("ringo-bom", "bom");
    install("ringo-parent", ".");
    install("ringo-http-client", "clients/java");
    for (String module : List.of("core", "journal", "sharding", "http", "node", "testkit")) {
      install("ringo-" + module, module);
    }
  }

  private static void install(String artifact, String module) throws IOException {
    Path target = repository.resolve(Path.of("dev", "ringo", artifact, VERSION));
    Files.createDirectories(target);
    String name = artifact + "-" + VERSION;
    Files.copy(ROOT.resolve(module).resolve("pom.xml"), target.resolve(name + ".pom"));
    Path jar = ROOT.resolve(module).resolve("target").resolve(name + ".jar");
    if (Files.exists(jar)) {
      Files.copy(jar, target.resolve(name + ".jar"));
    }
  }

  private static String page(String name) throws IOException {
    return Files.readString(ROOT.resolve("docs").resolve(name));
  }

  /** Returns the tutorial's section on Java. {@link DocumentedCommandsIT} runs the others. */
  private static String javaTutorial() throws IOException {
    String page = page("getting-started/start.md");
    int start = page.indexOf("\n## In Java\n");
    return page.substring(start, page.indexOf("\n## ", start + 1));
  }

  @Test
  void theFirstProgramRunsAsItStandsOnItsPage() throws Exception {
    String page = javaTutorial();
    Map<Integer, Integer> ports = new HashMap<>();
    for (int port : PORTS) {
      ports.put(port, PortRange.firstOf(3));
    }
    try (Launcher nodes = startNodes(ports)) {
      nodes.awaitOut("pid");
      follow(page, ports);
    }
  }

  @Test
  void theEmbeddedNodeRunsAsItStandsOnItsPage() throws Exception {
    write(POM, PageExample.filesOf(javaTutorial()).get(POM));
    follow(page("guides/embed.md"), Map.of(25530, PortRange.firstOf(1)));
  }

  @Test
  void theTestOfAnApplicationRunsAsItStandsOnItsPage() throws Exception {
    String page = page("guides/test-your-application.md");
    assertThat(page).contains("install -DskipTests -pl testkit -am");
    follow(page, Map.of());
    assertThat(project.resolve("target/surefire-reports/NotesTest.txt"))
        .content()
        .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    assertThat(project.resolve("target/surefire-reports/TEST-NotesTest.xml"))
        .content()
        .as("the class path")
        .contains("ringo-testkit")
        .doesNotContain("awssdk", "parquet");
  }

  /** Writes the files of a page, and runs its commands that follow the installation of Ringo. */
  private void follow(String page, Map<Integer, Integer> ports) throws Exception {
    for (Map.Entry<String, String> file : PageExample.filesOf(page).entrySet()) {
      write(file.getKey(), withPorts(file.getValue(), ports));
    }
    List<PageExample> examples =
        PageExample.of(page).stream()
            .dropWhile(example -> !example.command().startsWith("mvn -q install"))
            .skip(1)
            .toList();
    assertThat(examples).isNotEmpty();
    for (PageExample example : examples) {
      List<String> printed = run(withPorts(example.command(), ports));
      assertThat(OutputMatcher.stable(printed, example.output()))
          .as(example.command())
          .isEqualTo(OutputMatcher.stable(example.output()));
    }
  }

  private Launcher startNodes(Map<Integer, Integer> ports) throws IOException {
    Path directory = Files.createDirectory(project.resolve("nodes"));
    return Launcher.start(
        directory,
        "start-nodes",
        "--in-memory=3",
        "--port=" + ports.get(PORTS.get(0)),
        "--http-port=" + ports.get(PORTS.get(1)));
  }

  private static String withPorts(String text, Map<Integer, Integer> ports) {
    String translated = text;
    for (Map.Entry<Integer, Integer> port : ports.entrySet()) {
      translated = translated.replace(port.getKey().toString(), port.getValue().toString());
    }
    return translated;
  }

  private void write(String name, String text) throws IOException {
    Path file = project.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  @Test
  void threeMembersWorkTogetherWithTheVersionsOfSpringBoot() throws Exception {
    String testkit =
        """
          <dependencies>
            <dependency>
              <groupId>dev.ringo</groupId>
              <artifactId>ringo-testkit</artifactId>
            </dependency>
        """;
    String pom = PageExample.filesOf(javaTutorial()).get(POM);
    String versions = versionsOfSpringBoot(page("reference/java-client.md"));
    write(POM, pom.replaceFirst("  <dependencies>\n", versions + testkit));
    write(MAIN, THREE_MEMBERS);
    List<String> printed = run(MAVEN);
    assertThat(printed)
        .as(Files.readString(project.resolve(ERRORS)))
        .hasSize(4)
        .contains(
            "Found[values=[hello 0, hello 1, hello 2], more=Optional.empty,"
                + " incomplete=Optional.empty, isStale=false]");
    assertThat(printed.get(3)).as("Netty's version").startsWith("4.1.");
  }

  /** Returns the part of a project that the page shows for applications with Spring Boot. */
  private static String versionsOfSpringBoot(String page) {
    List<String> lines =
        page.lines()
            .dropWhile(line -> !line.equals("    <dependencyManagement>"))
            .takeWhile(line -> line.startsWith("    "))
            .map(line -> line.substring(4))
            .toList();
    assertThat(lines).isNotEmpty();
    return String.join("\n", lines) + "\n";
  }

  /** Runs a command in the project, and returns its output. */
  private List<String> run(String command) throws Exception {
    Path out = project.resolve(OUT);
    Path errors = project.resolve(ERRORS);
    List<String> words = new ArrayList<>(List.of(command.replace("'", "").split(" ")));
    if (command.startsWith("mvn ")) {
      words.addAll(List.of("-B", "-Dstyle.color=never", "-Dmaven.repo.local=" + repository));
      Path settings = Path.of(System.getProperty("ringo.maven.settings", ""));
      if (Files.isRegularFile(settings)) {
        words.addAll(List.of("-s", settings.toString()));
      }
    }
    ProcessBuilder program =
        new ProcessBuilder(words)
            .directory(project.toFile())
            .redirectOutput(out.toFile())
            .redirectError(errors.toFile());
    // The programs exit before C2 compilation would pay off.
    program.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    Process process = program.start();
    try {
      boolean hasEnded = process.waitFor(MINUTES, TimeUnit.MINUTES);
      String said = Files.readString(out) + Files.readString(errors);
      assertThat(said)
          .as("this test needs Maven Central, or a mirror of it in Maven's settings")
          .doesNotContain("Could not transfer artifact");
      assertThat(hasEnded).as("%s ends in time: %s", command, said).isTrue();
      assertThat(process.exitValue()).as("%s: %s", command, said).isZero();
      // Some packages of Maven reset the terminal's colours even without a terminal.
      return Files.readString(out)
          .replace("\u001b[0m", "")
          .lines()
          .filter(line -> !line.isBlank())
          .toList();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
