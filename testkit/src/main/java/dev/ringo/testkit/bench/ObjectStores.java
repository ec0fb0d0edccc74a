package dev.ringo.testkit.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.FreePorts;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.stores.RequestSigner;
import dev.ringo.testkit.stores.StoreServers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** Object stores on the loopback interface: Ringo's S3 API, and programs on the {@code PATH}. */
final class ObjectStores {
  private static final String BUCKET = "peers";

  private final Path data;
  private final StoreServers servers;

  private ObjectStores(Processes processes) throws IOException {
    data = DiskPeers.directory(processes);
    servers = new StoreServers(processes.logs(), data, Optional.empty());
  }

  static Peer seaweedFs(Processes processes) throws IOException {
    ObjectStores store = new ObjectStores(processes);
    URI filer = store.servers.seaweedFsFiler(Processes.NODES);
    return store.awaitPut(HttpPeer.ofObjects(filer, BUCKET, "?fsync=true"));
  }

  static Peer seaweedFsS3(Processes processes) throws IOException {
    ObjectStores store = new ObjectStores(processes);
    return store.signedBucket(
        List.of(store.servers.seaweedFs(Processes.NODES)), store.servers.root());
  }

  static Peer minio(Processes processes) throws IOException {
    ObjectStores store = new ObjectStores(processes);
    Optional<String> address = processes.minioAddress();
    List<URI> urls =
        address.isPresent()
            ? store.servers.minioCluster(Processes.NODES, address.get())
            : List.of(store.servers.minio(Processes.NODES));
    return store.signedBucket(urls, store.servers.root());
  }

  static Peer ringo(Processes processes) throws IOException {
    ObjectStores store = new ObjectStores(processes);
    AwsBasicCredentials root =
        AwsBasicCredentials.create("admin-token-file", UUID.randomUUID().toString());
    Path token = Files.writeString(store.data.resolve("token"), root.secretAccessKey());
    List<URI> urls =
        IntStream.of(FreePorts.choose(Processes.NODES)).mapToObj(StoreServers::urlOf).toList();
    ProcessHarness cluster = ProcessHarness.onLoopback(processes.logs().resolve("ringo-s3"));
    List<NodeSpec> nodes =
        urls.stream()
            .map(
                url ->
                    withS3(
                        processes.node().withId(NodeId.random()).withData(store.data), url, token))
            .toList();
    cluster.start(nodes);
    Peer bucket = store.signedBucket(urls, root);
    return new Peer(bucket.put(), bucket.get(), true, cluster::close)
        .withRestart(
            whileStopped -> {
              cluster.nodes().parallelStream().forEach(ProcessNode::terminate);
              whileStopped.run();
              cluster.start(nodes);
              store.awaitPut(bucket, "ready", "ready");
            });
  }

  private static NodeSpec withS3(NodeSpec node, URI url, Path token) {
    Stream<String> s3 =
        Stream.of(
            "ringo.http.s3.port=" + url.getPort(),
            "ringo.http.tokens=on",
            "ringo.http.admin-token-file=" + token.toAbsolutePath());
    return node.withSettings(Stream.concat(node.settings().stream(), s3).toArray(String[]::new));
  }

  private Peer signedBucket(List<URI> urls, AwsBasicCredentials root) {
    try (S3Client s3 =
        S3Client.builder()
            .httpClientBuilder(Apache5HttpClient.builder())
            .endpointOverride(urls.get(0))
            .region(Region.US_EAST_1)
            .credentialsProvider(StaticCredentialsProvider.create(root))
            .build()) {
      servers.await(() -> s3.createBucket(request -> request.bucket(BUCKET)));
    }
    return awaitPut(
        HttpPeer.signed(
            urls, new RequestSigner(root.accessKeyId(), root.secretAccessKey()), BUCKET));
  }

  private Peer awaitPut(Peer peer) {
    awaitPut(peer, "ready", "ready");
    return peer.withRestart(
        whileStopped -> {
          servers.restart(whileStopped);
          awaitPut(peer, "ready", "ready");
        });
  }

  private void awaitPut(Peer peer, String key, String value) {
    servers.await(
        () ->
            peer.put()
                .apply(key.getBytes(UTF_8), value.getBytes(UTF_8))
                .toCompletableFuture()
                .join());
  }
}
