package dev.ringo.testkit.bench;

import dev.ringo.embedded.NodeDirectory;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.bench.MetadataBenchNode.Request;
import dev.ringo.testkit.harness.Directories;
import dev.ringo.testkit.harness.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Processes of {@link MetadataBenchNode}, numbered from 0, in a temporary directory. */
final class MetadataBenchCluster implements AutoCloseable {

  private record Node(Process process, Map<String, CompletableFuture<Long>> pending) {

    CompletableFuture<Long> ask(Request request) {
      CompletableFuture<Long> reply = new CompletableFuture<>();
      pending.put(request.name(), reply);
      new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true).println(request);
      return reply.applyToEither(
          process
              .onExit()
              .thenCompose(
                  any -> CompletableFuture.failedFuture(new IOException("a node has exited"))),
          number -> number);
    }

    /** Skips the JVM's own output. */
    void readReplies() {
      process
          .inputReader(StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.split(" ", 2))
          .filter(words -> pending.containsKey(words[0]))
          .forEach(words -> pending.get(words[0]).complete(Long.valueOf(words[1])));
    }

    void kill() {
      process.toHandle().destroyForcibly();
      process.onExit().join();
    }
  }

  private final Processes processes;
  private final int chunks;
  private final Path data;
  private final int[] ports;
  private final List<Path> directories = new ArrayList<>();
  private final Map<Integer, Node> nodes = new HashMap<>();

  MetadataBenchCluster(Processes processes, int size, int chunks) throws IOException {
    this.processes = processes;
    this.chunks = chunks;
    data = Files.createTempDirectory(Files.createDirectories(processes.logs()), "metadata");
    ports = FreePorts.choose(size);
    // The node with the lowest id queries health by itself. That must not be the measured one.
    for (NodeId id : Stream.generate(NodeId::random).limit(size).sorted().toList()) {
      directories.add(NodeDirectory.create(data, id).path());
    }
  }

  /**
   * Starts or restarts a node, without waiting. Node 0 creates the chunks and forms the cluster.
   */
  void start(int number) throws IOException {
    List<String> arguments =
        Stream.<Object>of(directories.get(number), ports[number], ports[0], chunks)
            .map(Object::toString)
            .toList();
    Process process =
        processes.startNode(MetadataBenchNode.class, arguments, "metadata-" + number + ".log");
    Node node = new Node(process, new ConcurrentHashMap<>());
    nodes.put(number, node);
    new Thread(node::readReplies, "bench-replies").start();
  }

  /** Fails if the node exits, and has no timeout. */
  CompletableFuture<Long> ask(int number, Request request) {
    return nodes.get(number).ask(request);
  }

  void kill(int number) {
    nodes.get(number).kill();
  }

  @Override
  public void close() {
    nodes.values().forEach(Node::kill);
    Directories.delete(data);
  }
}
