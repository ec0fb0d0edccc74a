package dev.ringo.testkit.harness;

import dev.ringo.embedded.NodeDirectory;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;

/**
 * Disks that lose their unsynced writes in a power cut. A node's disk is the sparse ext4 image
 * {@code PARENT/ID.ext4}, mounted through a loop device at {@code PARENT/ID}, where {@link
 * NodeSpec#withData} expects it. The mounts and devices go with {@link #close} or with this JVM,
 * even if it is killed. The images stay. Methods throw an {@link IllegalStateException} if a system
 * command fails. Not thread-safe.
 */
public final class LoopDisks implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String SIZE = "32G";

  /** Neither a timer nor a rename does the work of a missing fsync, and the image stays sparse. */
  private static final String MOUNT_OPTIONS = "loop,commit=3600,noauto_da_alloc,noinit_itable";

  /**
   * Unmounts a directory when its input ends. Removing the directory also unmounts it in the mount
   * namespaces of {@code ip netns exec}. The kernel then frees the loop device.
   */
  private static final String UNMOUNTER =
      "trap '' HUP INT TERM; read -r _; umount -l \"$0\"; rmdir \"$0\"";

  private final Path parent;
  private final Path cutPower;
  private final Map<NodeId, Process> unmounters = new HashMap<>();

  public LoopDisks(Path parent) throws IOException {
    this.parent = Files.createDirectories(parent).toRealPath();
    cutPower = this.parent.resolve("cut-power");
    SystemCommand.compile("/cut-power.c", cutPower);
  }

  /** Tries a power cut in a directory, and returns the reason if that is impossible. */
  public static Optional<String> whyUnsupported(Path parent) throws IOException {
    Path scratch = Files.createTempDirectory(Files.createDirectories(parent), "attempt");
    try (LoopDisks attempt = new LoopDisks(scratch)) {
      NodeId node = NodeId.random();
      attempt.provide(node);
      attempt.cutPower(node);
      return Optional.empty();
    } catch (IllegalStateException | UncheckedIOException e) {
      return Optional.of(
          "loop disks require Linux, root, mkfs.ext4 and cc (" + e.getMessage() + ")");
    } finally {
      Directories.delete(scratch);
    }
  }

  /**
   * Returns a node's directory. The first call creates it, on a new disk.
   *
   * @throws IllegalStateException if an earlier run has left the image or the directory
   */
  public Path provide(NodeId node) {
    if (!unmounters.containsKey(node)) {
      if (Files.exists(Path.of(imageOf(node))) || Files.exists(directoryOf(node))) {
        throw new IllegalStateException(
            parent + " has the data of an earlier run: use an empty directory");
      }
      run("mkfs.ext4", "-q", "-E", "lazy_itable_init,lazy_journal_init", imageOf(node), SIZE);
      mount(node);
      try {
        // A node takes an empty directory for a replaced disk, and would not form a cluster.
        NodeDirectory.open(directoryOf(node));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return directoryOf(node);
  }

  /** Discards what is not on the disk of a killed node yet, and mounts the disk again. */
  public void cutPower(NodeId node) {
    run(cutPower.toString(), directoryOf(node).toString(), imageOf(node));
    unmount(List.of(node));
    mount(node);
  }

  private void mount(NodeId node) {
    try {
      String directory = Files.createDirectory(directoryOf(node)).toString();
      unmounters.put(
          node,
          new ProcessBuilder("sh", "-c", UNMOUNTER, directory)
              .redirectError(Redirect.DISCARD)
              .start());
      run("mount", "-t", "ext4", "-o", MOUNT_OPTIONS, imageOf(node), directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void unmount(List<NodeId> nodes) {
    try {
      for (NodeId node : nodes) {
        unmounters.get(node).getOutputStream().close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (NodeId node : nodes) {
      Process unmounter = unmounters.remove(node);
      // While the device exists, a mount would get the stopped file system again.
      Awaitility.await("the release of " + imageOf(node))
          .atMost(TIMEOUT)
          .until(() -> !unmounter.isAlive() && run("losetup", "-j", imageOf(node)).isEmpty());
    }
  }

  private Path directoryOf(NodeId node) {
    return parent.resolve(node.toString());
  }

  private String imageOf(NodeId node) {
    return directoryOf(node) + ".ext4";
  }

  private static String run(String... command) {
    return SystemCommand.run(List.of(command), "");
  }

  /** Unmounts all disks. Their nodes must have exited. */
  @Override
  public void close() {
    unmount(List.copyOf(unmounters.keySet()));
  }
}
