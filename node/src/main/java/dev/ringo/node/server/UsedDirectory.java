package dev.ringo.node.server;

import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.NodeDisks;
import dev.ringo.format.file.Disk;
import dev.ringo.node.cli.CommandFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * A file outside the data directory that names it. Without it, a service could not tell an
 * unmounted disk from its first start, and might form a second cluster.
 */
record UsedDirectory(Path file) {

  /** Returns the file in the cache directory that systemd provides; empty outside a service. */
  static Optional<UsedDirectory> ofService() {
    return Optional.ofNullable(System.getenv("CACHE_DIRECTORY"))
        .filter(cache -> !cache.isEmpty())
        .map(cache -> new UsedDirectory(Path.of(cache, "data-directory")));
  }

  /** Opens the directory and records that. Fails if it has had a node, and has none now. */
  NodeDirectory open(NodeDisks disks, Path data) throws IOException {
    if (names(data) && NodeDirectory.find(data).filter(Files::exists).isEmpty()) {
      throw CommandFailure.usage(
          "--data: %s has lost this service's node: mount its disk. On a replacement disk, create an empty directory named by the node's id. For a new, empty node, delete %s"
              .formatted(data, file));
    }
    NodeDirectory opened = disks.open();
    if (!names(data)) {
      Disk.replace(file, bytesOf(data));
    }
    return opened;
  }

  private boolean names(Path data) throws IOException {
    return Files.exists(file) && Arrays.equals(Files.readAllBytes(file), bytesOf(data));
  }

  private static byte[] bytesOf(Path data) {
    return data.toAbsolutePath().normalize().toString().getBytes(StandardCharsets.UTF_8);
  }
}
