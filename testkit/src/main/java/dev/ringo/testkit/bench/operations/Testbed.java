package dev.ringo.testkit.bench.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.httpclient.Ringo;
import dev.ringo.httpclient.Settings;
import dev.ringo.rpc.tls.Certificates;
import dev.ringo.testkit.harness.Access;
import dev.ringo.testkit.harness.Directories;
import dev.ringo.testkit.harness.FreePorts;
import dev.ringo.testkit.harness.SystemCommand;
import dev.ringo.testkit.stores.RequestSigner;
import dev.ringo.testkit.stores.StoreServers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** The servers and the files of a run. Each server is started when a row first needs it. */
final class Testbed implements AutoCloseable {

  /** The ports of a cluster's first node, and the directory with those of all its nodes. */
  record Cluster(Endpoint s3, Endpoint gateway, Path data) {}

  /**
   * What to start.
   *
   * @param minioAddress where MinIO can form a cluster
   * @param scale the factor for the sizes of the large inputs
   */
  record Setup(
      Path launcher,
      int nodes,
      boolean usesTls,
      Optional<String> minioAddress,
      double scale,
      Duration warmUp) {}

  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);

  private final Setup setup;
  private final Path logs;
  private final Path data;
  private final Optional<Path> certificates;
  private final List<Runnable> stops = new ArrayList<>();
  private final StoreServers servers;
  private final Fixtures fixtures = new Fixtures();
  private final Set<String> failedServers = new HashSet<>();
  private final Payload large;

  Testbed(Setup setup, Path logs) throws IOException {
    this.setup = setup;
    this.logs = Files.createDirectories(logs).toAbsolutePath();
    data = Files.createTempDirectory(this.logs, "data");
    certificates = setup.usesTls() ? Optional.of(issueCertificate()) : Optional.empty();
    servers = new StoreServers(this.logs, data, certificates);
    large = new Payload(scaled(100, 2) * Payload.MIB);
  }

  /** Issues one certificate for all servers, so that they have the same kind of key. */
  private Path issueCertificate() throws IOException {
    Path directory = Files.createDirectory(data.resolve("tls"));
    String request =
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 ";
    String addresses = "IP:127.0.0.1" + setup.minioAddress().map(it -> ",IP:" + it).orElse("");
    for (String options :
        List.of(
            "-subj /CN=authority -keyout authority.key -out ca.crt",
            "-subj /CN=bench -keyout tls.key -out tls.crt -CA ca.crt -CAkey authority.key -addext basicConstraints=CA:FALSE -addext subjectAltName="
                + addresses)) {
      run(new ProcessBuilder((request + options).split(" ", -1)).directory(directory.toFile()));
    }
    return directory;
  }

  int scaled(int size, int least) {
    return Math.max(least, (int) Math.round(size * setup.scale()));
  }

  Payload large() {
    return large;
  }

  int manyKeys() {
    return scaled(500, 2) * Buckets.FOLDER_SIZE;
  }

  int manyVersions() {
    return scaled(200, 2);
  }

  Events manyEvents() {
    return new Events(scaled(100_000, 200));
  }

  Path logs() {
    return logs;
  }

  Path launcher() {
    return setup.launcher();
  }

  Optional<Path> certificates() {
    return certificates;
  }

  /** Returns a path at which no file exists yet. */
  Path newPath(String suffix) {
    return data.resolve(Endpoint.newName() + suffix);
  }

  <T> T once(String name, Callable<T> make) throws Exception {
    return fixtures.once(name, make);
  }

  synchronized void atEnd(Runnable stop) {
    stops.add(stop);
  }

  /** Returns the cluster of most rows, whose nodes have the launcher's default options. */
  Cluster ringo() throws Exception {
    return server("ringo", () -> startCluster("ringo"));
  }

  /** Returns the standby of the mirror, which is also the source of the backups. */
  Cluster second() throws Exception {
    return server("second", () -> startCluster("second", "--set=ringo.http.s3.encrypted-disks=on"));
  }

  /** Starts a server once. If that fails, its later rows fail at once. */
  private <T> T server(String name, Callable<T> start) throws Exception {
    Row.check(!failedServers.contains(name), "did not start, see " + logs);
    failedServers.add(name);
    T server = once(name, start);
    failedServers.remove(name);
    return server;
  }

  private Cluster startCluster(String name, String... options) throws Exception {
    int[] members = FreePorts.choose(setup.nodes());
    Path directory = data.resolve(name + "-nodes");
    List<Cluster> nodes = new ArrayList<>();
    for (int member : members) {
      int[] ports = FreePorts.choose(2);
      ProcessBuilder node =
          program(
              launcher(),
              "start",
              "--data=" + directory.resolve("node" + nodes.size()),
              "--port=" + member,
              "--http-port=" + ports[0],
              "--s3-port=" + ports[1]);
      node.command().addAll(List.of(options));
      if (members.length > 1) {
        node.command()
            .add(
                IntStream.of(members)
                    .mapToObj(port -> "127.0.0.1:" + port)
                    .collect(Collectors.joining(",", "--join=", "")));
      }
      certificates.ifPresent(it -> node.command().add("--tls=" + it));
      // The archive exists before the measurement, as it does for a user.
      node.environment().put("RINGO_CDS", "wait");
      node.environment().put("RINGO_ACCESS_KEY", servers.root().accessKeyId());
      node.environment().put("RINGO_SECRET_KEY", servers.root().secretAccessKey());
      servers.start(name + "-" + nodes.size(), node);
      nodes.add(new Cluster(signed(servers.endpoint(ports[1])), withToken(ports[0]), directory));
    }
    nodes.forEach(node -> servers.await(() -> node.gateway().call("GET /ready")));
    Cluster first = nodes.get(0);
    servers.await(
        () ->
            Replies.expect(
                "\"nodes\":" + members.length + ",", first.gateway().call("GET /mon/ring/health")));
    awaitPut(first.s3());
    warmUp(first);
    return first;
  }

  /** Sends a mix of small requests, so that the nodes compile the code that all rows share. */
  private void warmUp(Cluster cluster) {
    Endpoint s3 = cluster.s3();
    String bucket = Buckets.fill(s3, Buckets.create(s3), Buckets.FOLDER_SIZE);
    long deadline = System.nanoTime() + setup.warmUp().toNanos();
    while (System.nanoTime() - deadline < 0) {
      String object = Buckets.put(s3, bucket + "/" + Endpoint.newName(), Payload.SMALL);
      s3.call("GET " + object);
      s3.call("HEAD " + object);
      s3.call("GET " + bucket + "?list-type=2&prefix=f");
      cluster.gateway().call("GET /mon/data" + object + "?latest");
      s3.call("DELETE " + object);
    }
  }

  Endpoint minio() throws Exception {
    require("minio");
    Row.check(setup.nodes() == 1 || setup.minioAddress().isPresent(), "needs --minio-address");
    return peer(
        "minio",
        () ->
            setup.nodes() == 1
                ? servers.minio(1)
                : servers.minioCluster(setup.nodes(), setup.minioAddress().orElseThrow()).get(0));
  }

  private Endpoint seaweedFs() throws Exception {
    require("weed");
    return peer("seaweedfs", () -> servers.seaweedFs(setup.nodes()));
  }

  /** Returns the first member of etcd, which never uses TLS. */
  Endpoint etcd() throws Exception {
    require("etcd");
    return server(
        "etcd",
        () -> {
          Endpoint first =
              new Endpoint(servers.etcd(setup.nodes()), Optional.empty(), Optional.empty());
          servers.await(() -> first.call("GET /health"));
          return first;
        });
  }

  /** Returns the Java client over HTTP, for the first node of {@link #ringo}. */
  Ringo client() throws Exception {
    Settings plain =
        Settings.of(ringo().gateway().url().toString()).withToken(servers.root().secretAccessKey());
    Settings settings =
        certificates.map(it -> plain.withAuthority(it.resolve("ca.crt"))).orElse(plain);
    return once("client", () -> Ringo.connect(settings));
  }

  private Endpoint peer(String name, Callable<URI> start) throws Exception {
    return server(name, () -> awaitPut(signed(start.call())));
  }

  private Endpoint awaitPut(Endpoint s3) {
    servers.await(() -> Buckets.object(s3, Payload.SMALL));
    return s3;
  }

  /** Returns a trial for each of the other stores. */
  Map<String, Row.Trial> onPeers(Endpoint.Trial trial) {
    return new TreeMap<>(
        Map.<String, Row.Trial>of(
            "MinIO",
            watch -> trial.run(minio(), watch),
            "SeaweedFS",
            watch -> trial.run(seaweedFs(), watch)));
  }

  static void require(String program) {
    Row.check(StoreServers.isOnPath(program), program + " is not on the PATH");
  }

  private Endpoint signed(URI url) throws Exception {
    RequestSigner signer =
        new RequestSigner(servers.root().accessKeyId(), servers.root().secretAccessKey());
    return new Endpoint(url, Optional.of(access()), Optional.of(signer));
  }

  Endpoint withToken(int port) throws Exception {
    return new Endpoint(servers.endpoint(port), Optional.of(access()), Optional.empty());
  }

  private Access access() throws Exception {
    SSLContext trust =
        certificates.isPresent()
            ? Certificates.in(certificates.get()).context()
            : SSLContext.getDefault();
    return new Access(trust, servers.root().secretAccessKey());
  }

  /** Returns a program that has the credentials and the CA of this run, and none of the user's. */
  ProcessBuilder program(Object... words) {
    ProcessBuilder program =
        new ProcessBuilder(new ArrayList<>(Stream.of(words).map(Object::toString).toList()));
    Map<String, String> environment = program.environment();
    environment
        .keySet()
        .removeIf(
            name ->
                name.matches(
                    "(AWS|RCLONE|RESTIC)_.*|(?i:.*_proxy)|RINGO_(?!CORES|JAVA_OPTS|BUILD).*"));
    for (String name :
        List.of("RINGO_TOKEN", "RINGO_TO_TOKEN", "AWS_SECRET_ACCESS_KEY", "RESTIC_PASSWORD")) {
      environment.put(name, servers.root().secretAccessKey());
    }
    environment.put("AWS_ACCESS_KEY_ID", servers.root().accessKeyId());
    environment.put("AWS_REGION", "us-east-1");
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    environment.put("XDG_STATE_HOME", data.resolve("state").toString());
    environment.put("RESTIC_CACHE_DIR", data.resolve("restic-cache").toString());
    environment.put("RCLONE_CONFIG", "/dev/null");
    for (String name :
        List.of(
            "RINGO_CA", "RINGO_TO_CA", "AWS_CA_BUNDLE", "RCLONE_CA_CERT", "NODE_EXTRA_CA_CERTS")) {
      certificates.ifPresent(it -> environment.put(name, it.resolve("ca.crt").toString()));
    }
    return program;
  }

  /** Runs a program, and returns its output. Throws unless it succeeds. */
  String run(ProcessBuilder program) throws IOException {
    Path output = data.resolve("output");
    boolean hasSucceeded = SystemCommand.succeeds(program, output, COMMAND_TIMEOUT);
    String text = new String(Files.readAllBytes(output), UTF_8);
    if (!hasSucceeded) {
      Files.writeString(
          logs.resolve("failed-commands.log"),
          program.command() + "\n" + text,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
      throw new IOException("failed or timed out: " + text);
    }
    return text;
  }

  /** Stops all servers, and deletes their data. */
  @Override
  public synchronized void close() {
    servers.close();
    stops.forEach(Runnable::run);
    stops.clear();
    if (Files.exists(data)) {
      Directories.delete(data);
    }
  }
}
