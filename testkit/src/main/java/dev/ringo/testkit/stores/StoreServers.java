package dev.ringo.testkit.stores;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.node.failure.CommandFailure;
import dev.ringo.testkit.harness.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/**
 * Server processes on the loopback interface, with one administrator. MinIO, SeaweedFS and etcd
 * come from the {@code PATH}. The methods that start a store do not wait until it is ready.
 */
public final class StoreServers implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final Duration START_TIMEOUT = Duration.ofMinutes(4);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final Path logs;
  private final Path data;
  private final Optional<Path> certificates;
  private final AwsBasicCredentials root =
      AwsBasicCredentials.create("bench", UUID.randomUUID().toString());
  private final List<ProcessBuilder> commands = new ArrayList<>();
  private final List<Process> servers = new CopyOnWriteArrayList<>();

  /**
   * Starts nothing yet.
   *
   * @param certificates a directory with tls.crt, tls.key and ca.crt, for S3 over TLS
   */
  public StoreServers(Path logs, Path data, Optional<Path> certificates) {
    this.logs = logs;
    this.data = data;
    this.certificates = certificates;
  }

  public static boolean isOnPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }

  public static URI urlOf(int port) {
    return URI.create("http://" + HOST + ":" + port);
  }

  /** Returns the URL of a port that uses TLS if there are certificates. */
  public URI endpoint(int port) {
    return endpoint(HOST, port);
  }

  private URI endpoint(String host, int port) {
    return URI.create((certificates.isPresent() ? "https://" : "http://") + host + ":" + port);
  }

  public AwsBasicCredentials root() {
    return root;
  }

  /** Starts SeaweedFS with a volume server for each replica, and returns the filer's URL. */
  public URI seaweedFsFiler(int replicas) throws IOException {
    return urlOf(weedCluster(replicas)[0]);
  }

  /** Like {@link #seaweedFsFiler}, but returns the URL of an S3 gateway whose puts are synced. */
  public URI seaweedFs(int replicas) throws IOException {
    Path identities =
        Files.writeString(
            data.resolve("s3.json"),
            """
    {"identities": [{"name": "bench", "actions": ["Admin"],
      "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
    """
                .formatted(root.accessKeyId(), root.secretAccessKey()));
    int[] filer = weedCluster(replicas);
    // An S3 request cannot ask for replicas or fsync.
    String rules =
        """
    {"locations": [{"locationPrefix": "/buckets/", "replication": "%s", "fsync": true}]}
    """
            .formatted(placement(replicas));
    await(() -> put(urlOf(filer[0]), "/etc/seaweedfs/filer.conf", rules));
    List<String> options = new ArrayList<>();
    Collections.addAll(
        options,
        "-filer=" + weedAddress(filer),
        "-port.iceberg=0",
        "-localSocket=s3.sock",
        "-config=" + identities.toAbsolutePath());
    certificates.ifPresent(
        it ->
            Collections.addAll(
                options,
                "-cert.file=" + it.resolve("tls.crt"),
                "-key.file=" + it.resolve("tls.key")));
    return endpoint(weed("s3", options.toArray(String[]::new))[0]);
  }

  private static HttpConnection.Response put(URI url, String path, String text) throws IOException {
    try (HttpConnection connection = new HttpConnection(url, Optional.empty(), Optional.empty())) {
      HttpConnection.Response reply = connection.put(path, text.getBytes(UTF_8));
      if (reply.status() / 100 != 2) {
        throw new IOException(reply.text());
      }
      return reply;
    }
  }

  /** Starts a master, the volume servers and a filer, and returns the filer's ports. */
  private int[] weedCluster(int replicas) throws IOException {
    String ip = "-ip=" + HOST;
    String master =
        "-master=" + weedAddress(weed("master", ip, "-mdir=.", "-peers=none", "-telemetry=false"));
    for (int node = 0; node < replicas; node++) {
      // Each bucket takes several volumes.
      weed("volume", ip, master, "-dir=.", "-max=500");
    }
    return weed(
        "filer",
        ip,
        master,
        "-defaultReplicaPlacement=" + placement(replicas),
        "-localSocket=filer.sock");
  }

  private static String placement(int replicas) {
    return "00" + (replicas - 1);
  }

  private static String weedAddress(int[] ports) {
    return HOST + ":" + ports[0] + "." + ports[1];
  }

  /** Starts a SeaweedFS server, and returns its HTTP and gRPC ports. */
  private int[] weed(String role, String... options) throws IOException {
    int[] ports = FreePorts.choose(2);
    ProcessBuilder server = new ProcessBuilder("weed", "-logtostderr", role);
    Collections.addAll(
        server.command(), "-ip.bind=" + HOST, "-port=" + ports[0], "-port.grpc=" + ports[1]);
    Collections.addAll(server.command(), options);
    start("weed-" + role + "-" + ports[0], server);
    return ports;
  }

  /** Starts the members of etcd, and returns their URLs. */
  public URI etcd(int count) throws IOException {
    int[] ports = FreePorts.choose(2 * count);
    String cluster =
        IntStream.range(0, count)
            .mapToObj(i -> "etcd" + i + "=" + urlOf(ports[count + i]))
            .collect(Collectors.joining(","));
    for (int i = 0; i < count; i++) {
      start(
          "etcd" + i,
          new ProcessBuilder(
              "etcd",
              "--name=etcd" + i,
              "--listen-client-urls=" + urlOf(ports[i]),
              "--advertise-client-urls=" + urlOf(ports[i]),
              "--listen-peer-urls=" + urlOf(ports[count + i]),
              "--initial-advertise-peer-urls=" + urlOf(ports[count + i]),
              "--initial-cluster=" + cluster));
    }
    return urlOf(ports[0]);
  }

  /** Starts MinIO as one process, and returns its URL. */
  public URI minio(int drives) throws IOException {
    URI url = endpoint(FreePorts.choose(1)[0]);
    startMinio("minio", url, List.of(drives == 1 ? "drive" : "drive{1..." + drives + "}"));
    return url;
  }

  /**
   * Starts MinIO as several processes with a drive each, and returns the URL of the first.
   *
   * @param host an address of this machine outside 127.0.0.0/8, which MinIO refuses for a cluster
   */
  public List<URI> minioCluster(int count, String host) throws IOException {
    int[] ports = FreePorts.choose(count);
    List<URI> urls = IntStream.of(ports).mapToObj(port -> endpoint(host, port)).toList();
    List<String> drives =
        urls.stream()
            .map(url -> url + data.toAbsolutePath().resolve("drive-" + url.getPort()).toString())
            .toList();
    for (URI url : urls) {
      startMinio("minio-" + url.getPort(), url, drives);
    }
    return urls;
  }

  private void startMinio(String name, URI url, List<String> drives) throws IOException {
    Path certs =
        Files.createDirectories(data.resolve(name + "-certs/CAs")).getParent().toAbsolutePath();
    if (certificates.isPresent()) {
      Files.copy(certificates.get().resolve("tls.crt"), certs.resolve("public.crt"));
      Files.copy(certificates.get().resolve("tls.key"), certs.resolve("private.key"));
      Files.copy(certificates.get().resolve("ca.crt"), certs.resolve("CAs/ca.crt"));
    }
    ProcessBuilder server =
        new ProcessBuilder(
            "minio", "server", "--address", url.getAuthority(), "--certs-dir", certs.toString());
    server.command().addAll(drives);
    Map<String, String> environment = server.environment();
    environment.put("MINIO_ROOT_USER", root.accessKeyId());
    environment.put("MINIO_ROOT_PASSWORD", root.secretAccessKey());
    environment.put("MINIO_BROWSER", "off");
    environment.put("MINIO_UPDATE", "off");
    // Allows drives on the root file system.
    environment.put("MINIO_CI_CD", "on");
    start(name, server);
  }

  /** Starts a server in a new directory of this name, and logs its output. */
  public synchronized void start(String name, ProcessBuilder server) throws IOException {
    commands.add(
        server
            .directory(Files.createDirectory(data.resolve(name)).toFile())
            .redirectErrorStream(true)
            .redirectOutput(logs.resolve(name + ".log").toFile()));
    servers.add(server.start());
  }

  public synchronized void restart(Runnable whileStopped) {
    servers.forEach(Process::destroy);
    awaitExits();
    whileStopped.run();
    try {
      for (ProcessBuilder server : commands) {
        servers.add(server.start());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Repeats a request until the servers have started. */
  public void await(Callable<?> request) {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (true) {
      try {
        request.call();
        return;
      } catch (Exception e) {
        if (System.nanoTime() - deadline > 0 || !servers.stream().allMatch(Process::isAlive)) {
          throw CommandFailure.failed("a server failed to start, see " + logs + ": " + e);
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
  }

  /** Kills the servers. */
  @Override
  public synchronized void close() {
    servers.forEach(Process::destroyForcibly);
    awaitExits();
  }

  private void awaitExits() {
    servers.forEach(
        it -> it.onExit().orTimeout(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join());
    servers.clear();
  }
}
