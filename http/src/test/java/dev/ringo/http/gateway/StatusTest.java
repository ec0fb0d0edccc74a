package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.job.JobStatus;
import dev.ringo.model.NodeReport;
import dev.ringo.model.NodeStatus;
import dev.ringo.monitoring.ClusterHealth.MemberReport;
import dev.ringo.monitoring.IndexProgress;
import dev.ringo.monitoring.LoadReport;
import dev.ringo.monitoring.NodeHealth;
import dev.ringo.monitoring.NodeHealth.CatchUpProgress;
import dev.ringo.monitoring.Outage;
import dev.ringo.monitoring.RebuildProgress;
import dev.ringo.replica.store.StoreHealth.Report;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Load, health and the console, and the check whether a browser may write. */
final class StatusTest {

  private static final NodeName A = NodeName.parse("ringo-0000000000000000000000000000000a@one");
  private static final NodeName B = NodeName.parse("ringo-0000000000000000000000000000000b@two");
  private static final Path FILES = Path.of("src/main/resources/dev/ringo/http/page");

  @AutoClose
  private static final RunningGateway gateway =
      RunningGateway.with("ringo.http.allowed-hosts = [Ringo.example.com]");

  @BeforeEach
  void reset() {
    gateway.ringo.reset();
  }

  private static long[] two(long one, long other) {
    return new long[] {one, other};
  }

  @Test
  void theLoadHasColumnsForEachNode() {
    LoadReport report =
        new LoadReport(
            1_795_318_880,
            two(0, 3),
            two(1, 4),
            two(0, 1),
            two(0, 30),
            two(10, 40),
            two(0, 1_500),
            two(0, 12_000),
            two(7, 250),
            two(9, 2_047));
    gateway.ringo.load =
        List.of(new NodeReport<>(A, Optional.of(report)), new NodeReport<>(B, Optional.empty()));
    Reply reply = gateway.get("/mon/ring/load?last=2");
    assertThat(reply.text().replace('"', '\''))
        .isEqualTo(
            "[{'node':'"
                + A
                + "','ok':true,'end':1795318880,'seconds':5,'puts':[0,3],'gets':[1,4],'errors':[0,1],"
                + "'bytes_in':[0,30],'bytes_out':[10,40],'put_p50':[0.0,1.5],'put_p99':[0.0,12.0],"
                + "'get_p50':[0.007,0.25],'get_p99':[0.009,2.047]},{'node':'"
                + B
                + "','ok':false}]");
    assertThat(reply.status()).isEqualTo(200);
    assertThat(gateway.ringo.loadSpans).isEqualTo(2);
    gateway.get("/mon/ring/load");
    assertThat(gateway.ringo.loadSpans).isEqualTo(60);
    assertThat(gateway.get("/mon/ring/load?hour").text()).contains("\"seconds\":30,");
    assertThat(gateway.ringo.loadSpans).isEqualTo(120);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "61", "-1", "x", "", "99999999999"})
  void anInvalidNumberOfSpansIsRefused(String last) {
    Reply reply = gateway.get("/mon/ring/load?last=" + last);
    assertThat(reply.status()).isEqualTo(400);
    assertThat(reply.text()).contains("last must be an integer from 1 to 60");
  }

  @Test
  void healthIsAStateASentenceAndNumbers() {
    ChunkInfo info = new ChunkInfo(DomainName.of("a/b"), 3, 2, false, false, 1);
    NodeHealth health =
        new NodeHealth(
            List.of(),
            1,
            0,
            0,
            60,
            List.of(new CatchUpProgress(info, 40, 60)),
            List.of(),
            new Report(Optional.empty(), 1, 2, 5, 0, 0, 0),
            Map.of(),
            new IndexProgress(7, 2, 900, 4096),
            new RebuildProgress(3, 1000, 40),
            Optional.empty(),
            List.of());
    gateway.ringo.health = List.of(new MemberReport(A, true, false, true, Optional.of(health)));
    assertThat(gateway.get("/mon/ring/health").text().replace('"', '\''))
        .isEqualTo(
            "{'state':'ok','summary':'Data is moving: 1 replica is catching up, with 60 entries to go.',"
                + "'nodes':1,'unreachable':[],'missing_nodes':[],'retired_stores':[],'slow_stores':[],'joining':0,'leaving_nodes':0,'chunks':1,'missing':0,'incomplete':0,"
                + "'unavailable':0,'single_copy':0,'catching_up':1,'leaving':0,'misplaced_owners':0,'behind_entries':60,"
                + "'damaged':0,'repaired':5,'differing':0,'quarantined':0,'read_only_nodes':[],"
                + "'moving':[{'id':'"
                + info.id()
                + "','domain':'a/b','path':'a%2Fb','chunk':3,'node':'"
                + A
                + "','entries':40,'behind':60}],"
                + "'metadata':{'offset':0,'problem':'an election is running: wait a few seconds','copies':[]},"
                + "'index':{'indexed':7,'pending':2,'entries':900,'bytes':4096},"
                + "'rebuild':{'replicas_left':3,'bytes_left':1000,'bytes_per_second':40,'seconds_left':25}}");
    assertThat(gateway.get("/metrics").text())
        .contains(
            "ringo_cluster_index_pending_replicas 2.0",
            "ringo_cluster_rebuild_remaining_seconds 25.0");
    assertThat(gateway.post("/mon/ring/health", "").status()).isEqualTo(405);
  }

  /** Returns a node whose scrub has failed on a chunk of the domain "archive". */
  static MemberReport scrubbing(NodeName node, JobStatus.State state, long second) {
    Instant time = Instant.ofEpochSecond(second);
    JobStatus.Problem denied =
        new JobStatus.Problem("chunk 0 of archive", "denied", time, Optional.empty());
    List<JobStatus.Problem> problems = state.isHealthy() ? List.of() : List.of(denied);
    return member(
        node,
        List.of(
            new JobStatus("scrub", state, 5, 1, Optional.of(time), Optional.of(denied), problems)));
  }

  private static MemberReport member(NodeName node, List<JobStatus> jobs) {
    NodeHealth health =
        new NodeHealth(
            List.of(),
            0,
            0,
            0,
            0,
            List.of(),
            List.of(),
            Report.NONE,
            Map.of(),
            IndexProgress.NONE,
            RebuildProgress.NONE,
            Optional.empty(),
            jobs);
    return new MemberReport(node, true, false, true, Optional.of(health));
  }

  @Test
  void jobsAreSummedOverTheNodesButEachNodeExportsItsOwn() {
    gateway.ringo.health =
        List.of(
            scrubbing(A, JobStatus.State.FAILING, 1), scrubbing(B, JobStatus.State.RETRYING, 2));
    String problem =
        "{'node':'%s','item':'chunk 0 of archive','cause':'denied','since':'1970-01-01T00:00:0%dZ'}";
    assertThat(gateway.get("/mon/ring/jobs").text().replace('"', '\''))
        .isEqualTo(
            "{'jobs':[{'name':'scrub','state':'failing','backlog':10,'failed':2,"
                + "'last_success':'1970-01-01T00:00:02Z','last_error':"
                + problem.formatted(B, 2)
                + ",'problems':["
                + problem.formatted(A, 1)
                + "]}],'unreachable':[],'not_reporting':[]}");
    assertThat(gateway.get("/mon/ring/jobs?detail").text().replace('"', '\''))
        .containsSubsequence(
            "'node':'" + A + "','state':'failing','backlog':5,",
            "'node':'" + B + "','state':'retrying','backlog':5,");

    gateway.ringo.nodes =
        List.of(new NodeStatus(A, true, 512, 0.5, true, B, B, "", "", Optional.empty()));
    assertThat(gateway.get("/metrics").text())
        .contains(
            "ringo_cluster_state{ringo_cluster_state=\"degraded\"} 1",
            "ringo_job_state{name=\"scrub\"} 4.0",
            "ringo_job_backlog{name=\"scrub\"} 5.0",
            "ringo_job_failed_items{name=\"scrub\"} 1.0",
            "ringo_job_last_success_timestamp_seconds{name=\"scrub\"} 1.0");
  }

  @Test
  void nodesWhoseJobsAreUnknownAreNamed() {
    gateway.ringo.health =
        List.of(
            new MemberReport(A, false, true, true, Optional.empty()),
            new MemberReport(B, true, false, true, Optional.empty()));
    assertThat(gateway.get("/mon/ring/jobs").text().replace('"', '\''))
        .isEqualTo("{'jobs':[],'unreachable':['%s'],'not_reporting':['%s']}", B, A);
  }

  @Test
  void aStoreIsNamedWhileItIsSlow() {
    gateway.ringo.outage =
        new Outage(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            0,
            List.of(),
            List.of(),
            List.of(),
            List.of(A),
            List.of(),
            Outage.Causes.NONE);
    try {
      assertThat(gateway.get("/mon/ring/health").text())
          .contains("\"slow_stores\":[\"" + A + "\"]");
      assertThat(gateway.get("/metrics").text())
          .contains("ringo_cluster_store_slow{node=\"" + A + "\"} 1.0");
    } finally {
      gateway.ringo.outage = Outage.NONE;
    }
    assertThat(gateway.get("/metrics").text()).doesNotContain("ringo_cluster_store_slow{");
  }

  @Test
  void aProblemIsReportedWithItsTimeAndAdvice() {
    gateway.ringo.health = List.of(new MemberReport(A, true, false, false, Optional.empty()));
    assertThat(gateway.get("/mon/ring/health").text())
        .startsWith("{\"state\":\"under-replicated\"")
        .contains("\"advice\":{\"works\":\"Everything can be read and written.\",\"todo\":\"")
        .contains(
            "\"command\":\"./ringo start --data DIRECTORY/"
                + A.id()
                + " --as-before\",\"page\":\"operations/nodes#replace-a-machine-or-a-disk\"}");
  }

  @ParameterizedTest
  @CsvSource({
    "evil.example, 421",
    "evil.example:15000, 421",
    "evil.example., 421",
    "localhost.evil.example, 421",
    "10.0.0.1.evil.example, 421",
    "ringo.example.com, 200",
    "RINGO.example.com:80, 200",
    "node1, 200",
    "localhost:15000, 200",
    "ringo.default.svc.cluster.local, 200",
    "ringo.default.svc.cluster.local.:15000, 200",
    "ringo.example.com., 200",
    "10.0.0.1:15000, 200",
    "[::1]:15000, 200"
  })
  void aForeignNameForTheGatewayIsRefused(String host, int status) {
    try (Wire wire = gateway.connect()) {
      wire.send(
          ("GET /mon/ring/nodes HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
              .getBytes(StandardCharsets.US_ASCII));
      Reply reply = wire.read();
      assertThat(reply.status()).isEqualTo(status);
      assertThat(reply.text().contains("ringo.http.allowed-hosts")).isEqualTo(status == 421);
    }
  }

  /** Scripts in a value would run with the permissions of the person who looks at the value. */
  @Test
  void browsersDoNotRunValues() {
    gateway.post("/mon/data/pages?create", "");
    String page = "<script>alert(1)</script>";
    gateway.post("/mon/data/pages/k", page, "Content-Type: text/html");
    for (String target : List.of("/mon/data/pages/k?single", "/mon/data/pages/k")) {
      Reply reply = gateway.get(target);
      assertThat(reply.text()).endsWith(page);
      assertThat(reply.header("content-type")).contains("application/octet-stream");
      assertThat(reply.header("x-content-type-options")).contains("nosniff");
      assertThat(reply.header("content-security-policy").orElse("")).contains("sandbox");
    }
  }

  private static List<String> files() {
    try (Stream<Path> files = Files.list(FILES)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void eachFileOfTheConsoleIsServedUnderTheStrictPolicy(String name) throws IOException {
    Reply reply = gateway.get("/page/" + name);
    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.bytes()).isEqualTo(Files.readAllBytes(FILES.resolve(name)));
    assertThat(reply.header("content-security-policy").orElseThrow())
        .startsWith("default-src 'none'; script-src 'self';")
        .doesNotContain("unsafe", "*", "http");
    assertThat(reply.header("x-content-type-options")).contains("nosniff");
    String tag = reply.header("etag").orElseThrow();
    Reply again = gateway.on(wire -> wire.request("GET", "/page/" + name, "If-None-Match: " + tag));
    assertThat(again.status()).isEqualTo(304);
    assertThat(again.bytes()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "preact.js",
        "uplot.js",
        "uplot.css",
        "marked.js",
        "jszip.js",
        "docs/guides/s3.md",
        "docs/guides/tables.md",
        "docs/operations/monitor.md",
        "docs/operations/nodes.md",
        "docs/operations/recover.md",
        "docs/operations/space.md"
      })
  void theNodeHasWhatTheConsoleUses(String name) {
    Reply reply = gateway.get("/page/" + name);
    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.bytes()).hasSizeGreaterThan(1_000);
  }

  @Test
  void theRootIsTheConsole() {
    Reply page = gateway.get("/");
    assertThat(page.header("content-type").orElseThrow()).startsWith("text/html");
    assertThat(page.text()).contains("<title>Ringo</title>").doesNotContain("://");
    assertThat(gateway.on(wire -> wire.request("HEAD", "/")).header("content-length"))
        .contains(Integer.toString(page.bytes().length));
    assertThat(gateway.post("/", "").status()).isEqualTo(405);
    assertThat(gateway.get("/page/none.js").status()).isEqualTo(404);
    assertThat(gateway.get("/page/../page/console.js").status()).isEqualTo(404);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Sec-Fetch-Site: cross-site",
        "Sec-Fetch-Site: same-site",
        "Origin: http://evil.example",
        "Origin: http://localhost:3000",
        "Origin: null"
      })
  void aPageOfAnotherSiteMayNotWrite(String header) {
    for (String target : List.of("/mon/data/d?create", "/mon/data/d/k", "/mon/ring/leave")) {
      Reply refused = gateway.post(target, "x", header, "Ringo-Command: leave");
      assertThat(refused.status()).isEqualTo(403);
      assertThat(refused.text()).startsWith("{\"code\":\"cross-site\"");
    }
    assertThat(gateway.ringo.puts).hasValue(0);
    assertThat(gateway.get("/mon/data").text()).contains("\"domains\":0");
  }

  @Test
  void theConsoleAndNonBrowserClientsMayWrite() {
    assertThat(gateway.post("/mon/data/d?create", "").text()).startsWith("[\"ok\"");
    assertThat(gateway.post("/mon/data/d/k", "v").text()).startsWith("[\"ok\"");
    String other = "Origin: http://behind.a.proxy";
    assertThat(gateway.post("/mon/data/d/k", "v", "Sec-Fetch-Site: same-origin", other).text())
        .startsWith("[\"ok\"");
    assertThat(gateway.post("/mon/data/d/k", "v", "Sec-Fetch-Site: none").text())
        .startsWith("[\"ok\"");
    assertThat(gateway.post("/mon/data/d/k", "v", "Origin: http://test").text())
        .startsWith("[\"ok\"");
    assertThat(gateway.on(wire -> wire.request("GET", "/", "Origin: http://other")).status())
        .isEqualTo(200);
  }

  @Test
  void theListOfDomainsCanBeLimitedToOneName() {
    gateway.ringo.listed = Stream.of("one", "ondz", "one0").map(DomainName::of).toList();
    assertThat(gateway.get("/mon/data?name=one").text())
        .startsWith("{\"domain\":\"one\",")
        .endsWith("{\"end\":true,\"domains\":1}\n");
    assertThat(gateway.get("/mon/data?name=on").text()).isEqualTo("{\"end\":true,\"domains\":0}\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2-1", "-1", "1-", "x"})
  void anInvalidRangeOfChunksIsRefused(String range) {
    assertThat(gateway.get("/mon/domains/domain?name=d&chunks=" + range).status()).isEqualTo(400);
  }
}
