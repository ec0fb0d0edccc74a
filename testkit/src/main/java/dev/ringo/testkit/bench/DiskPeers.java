package dev.ringo.testkit.bench;

import dev.ringo.testkit.harness.Directories;
import dev.ringo.testkit.harness.ProcessHarness;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Stores that keep three replicas on disk, in the log directory. Closing one deletes its data. */
final class DiskPeers {
  private DiskPeers() {}

  static Peer ringo(Processes processes) throws IOException {
    Path data = directory(processes);
    ProcessHarness cluster = ProcessHarness.onLoopback(processes.logs().resolve("ringo"));
    cluster.start(Processes.NODES, processes.node().withData(data));
    Peer http = HttpPeer.create(cluster, "peers");
    return new Peer(
        http.put(),
        http.get(),
        true,
        () -> {
          cluster.close();
          Directories.delete(data);
        });
  }

  /** Returns a store that writes and syncs three files for each put. */
  static Peer files(Processes processes) throws IOException {
    Path data = directory(processes);
    return new Peer(
        (key, value) -> write(data, key, value),
        key -> read(data, key),
        true,
        () -> Directories.delete(data));
  }

  /**
   * Creates a directory that is deleted at the latest when the benchmark exits or is interrupted.
   */
  static Path directory(Processes processes) throws IOException {
    Path data = Files.createTempDirectory(Files.createDirectories(processes.logs()), "data");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> discard(data), "bench-data-end"));
    return data;
  }

  private static synchronized void discard(Path data) {
    ProcessHandle.current()
        .children()
        .filter(ProcessHandle::destroyForcibly)
        .forEach(child -> child.onExit().join());
    // Threads of this process may still be creating files under the old name.
    Path renamed = Path.of(data + ".deleted");
    if (data.toFile().renameTo(renamed.toFile())) {
      Directories.delete(renamed);
    }
  }

  private static Path fileOf(Path directory, byte[] key, int replica) {
    return directory.resolve(new String(key, StandardCharsets.US_ASCII) + "." + replica);
  }

  private static CompletionStage<byte[]> read(Path directory, byte[] key) {
    try {
      return CompletableFuture.completedFuture(Files.readAllBytes(fileOf(directory, key, 0)));
    } catch (NoSuchFileException e) {
      return CompletableFuture.completedFuture(null);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static CompletionStage<?> write(Path directory, byte[] key, byte[] value) {
    for (int replica = 0; replica < Processes.NODES; replica++) {
      try (var file = new FileOutputStream(fileOf(directory, key, replica).toFile())) {
        file.write(value);
        file.getFD().sync();
      } catch (IOException e) {
        return CompletableFuture.failedFuture(e);
      }
    }
    return CompletableFuture.completedFuture(null);
  }
}
