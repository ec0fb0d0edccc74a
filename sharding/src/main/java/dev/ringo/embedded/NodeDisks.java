package dev.ringo.embedded;

import dev.ringo.format.file.CheckedFile;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.FileAccess;
import dev.ringo.journal.JournalLock;
import dev.ringo.metadata.host.LogFiles;
import dev.ringo.metadata.host.MetadataDirectory;
import dev.ringo.metadata.image.DiskFailure;
import dev.ringo.metadata.view.DiskProbe;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a node's directories for each of its actor systems, and tells a broken data disk from a
 * replaced one. See {@code docs/design/faults.md#broken-disks}. One thread at a time.
 */
public final class NodeDisks {

  private static final Logger LOG = LoggerFactory.getLogger(NodeDisks.class);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

  /** The file of a separate metadata directory that has the {@link LastStore}. */
  private static final String FILE = "store";

  private record LastStore(NodeId node, long store, Path mountPoint) {
    static LastStore read(Path file) throws IOException {
      String[] fields = CheckedFile.read(file).split(" ", 3);
      return new LastStore(
          NodeId.parse(fields[0]), Long.parseUnsignedLong(fields[1], 16), Path.of(fields[2]));
    }

    void write(Path file) throws IOException {
      CheckedFile.replace(file, node + " " + Long.toHexString(store) + " " + mountPoint);
    }
  }

  private final Path data;
  private final Optional<Path> metadata;
  private final DiskProbe probe = new DiskProbe(this::testData);
  private volatile Optional<LastStore> last = Optional.empty();
  private volatile boolean isReplaced;

  /**
   * Reads only the metadata directory.
   *
   * @param data the node's directory, or its parent
   * @param metadata the value of {@code ringo.metadata.directory}, if any
   */
  public NodeDisks(Path data, Optional<Path> metadata) throws IOException {
    this.data = data;
    this.metadata = metadata;
    if (metadata
        .filter(it -> it.toAbsolutePath().normalize().startsWith(data.toAbsolutePath().normalize()))
        .isPresent()) {
      throw new IOException("the metadata directory must be outside " + data);
    }
    if (isMetadataLocked()) {
      throw new IOException(
          metadata.orElseThrow() + " is in use: each node needs its own metadata directory");
    }
    Optional<Path> file = metadata.map(it -> it.resolve(FILE)).filter(Files::exists);
    try {
      if (file.isPresent()) {
        last = Optional.of(LastStore.read(file.get()));
      }
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn(
          "{} is unreadable, so this start needs the data directory: {}", file.get(), e.toString());
    }
  }

  public Optional<Path> metadata() {
    return metadata;
  }

  /** Whether the node is known even without its data disk, from the metadata directory. */
  public boolean knowsNode() {
    return last.isPresent();
  }

  /** Whether an actor system has the log in the separate metadata directory open. */
  private boolean isMetadataLocked() throws IOException {
    Optional<Path> log = metadata.map(it -> it.resolve(LogFiles.DIRECTORY)).filter(Files::exists);
    return log.isPresent() && JournalLock.isHeld(log.get());
  }

  /**
   * Whether the directory is empty but named by a node, which therefore belongs to some cluster
   * already.
   */
  public boolean isUnusedReplacement() throws IOException {
    return last.isEmpty() && NodeDirectory.find(data).filter(NodeDirectory::isNew).isPresent();
  }

  /**
   * Opens or creates the node's directory, which gives {@code ringo.journal.directory} and the
   * roles. If its disk is broken and the metadata directory knows the node, the store is retired.
   */
  public NodeDirectory open() throws IOException {
    Optional<DiskProbe.Fault> fault =
        metadata.isPresent() && last.isPresent() ? check() : Optional.empty();
    if (fault.isPresent()) {
      LOG.error("This node cannot use {}: {}", data, fault.get());
      return retired(fault.get().kind());
    }
    if (last.isEmpty() && Files.notExists(data) && !NodeDirectory.isNamedByNode(data)) {
      MountTables.SYSTEM.requireMountsFor(data);
      Files.createDirectories(data);
    }
    Optional<Path> found = NodeDirectory.find(data);
    NodeDirectory opened =
        found.isPresent()
            ? NodeDirectory.open(found.get())
            : NodeDirectory.create(data, last.map(LastStore::node).orElseGet(NodeId::random));
    if (last.filter(it -> !it.node().equals(opened.node())).isPresent()) {
      throw new IOException(
          "%s belongs to another node than %s, which is node %s"
              .formatted(
                  opened.path(),
                  metadata.map(Path::toString).orElse("this process"),
                  last.get().node()));
    }
    LastStore store = new LastStore(opened.node(), opened.store(), mountPointOf(opened.path()));
    if (metadata.isPresent()) {
      link(opened.path(), metadata.get(), store);
    } else if (!MetadataDirectory.of(opened.path()).equals(opened.path())) {
      throw new IOException(
          "%s has its metadata elsewhere: add --metadata %s"
              .formatted(opened.path(), MetadataDirectory.of(opened.path())));
    }
    last = Optional.of(store);
    isReplaced = false;
    return opened;
  }

  private void link(Path node, Path separate, LastStore store) throws IOException {
    if (Files.exists(node.resolve(LogFiles.DIRECTORY))) {
      throw new IOException(
          "%s has its own metadata log: move its metadata, tls, admin-token, address and clock to %s, or start without --metadata"
              .formatted(node, separate));
    }
    Files.createDirectories(
        separate,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---")));
    Disk.forceDirectory(separate.toAbsolutePath().getParent());
    if (!last.equals(Optional.of(store))) {
      store.write(separate.resolve(FILE));
    }
    MetadataDirectory.link(node, separate);
    // Erasures would miss the uploads that the node has spooled while its store was retired.
    new BlobFiles(separate, new FileAccess(), 0).clearIncoming();
  }

  /**
   * Returns the directory with which a node that has a separate metadata directory runs as a
   * gateway.
   */
  public NodeDirectory retired(DiskFailure failure) {
    LastStore store = last.orElseThrow();
    return new NodeDirectory(
        metadata.orElseThrow(), store.node(), store.store(), Optional.of(failure));
  }

  /**
   * Tests the data disk of a known node, for up to ten seconds. Creates a new store on an empty
   * replacement.
   */
  public Optional<DiskProbe.Fault> check() {
    return probe.run(PROBE_TIMEOUT);
  }

  /** Whether {@link #check} has created a store since the last {@link #open}. */
  public boolean isReplaced() {
    return isReplaced;
  }

  private void testData() throws IOException {
    Path directory = NodeDirectory.find(data).orElse(data);
    if (isEmptyReplacement(directory.toAbsolutePath())) {
      Files.createDirectories(directory);
      directory =
          NodeDirectory.isNamedByNode(directory.toRealPath())
              ? NodeDirectory.open(directory).path()
              : NodeDirectory.create(directory, last.orElseThrow().node()).path();
      isReplaced = true;
    }
    DiskProbe.testWrite(directory);
  }

  /**
   * Whether a directory is empty, or absent from an empty file system. Fails if its disk is
   * unmounted.
   */
  private boolean isEmptyReplacement(Path directory) throws IOException {
    Path existing = directory;
    while (Files.notExists(existing)) {
      existing = existing.getParent();
    }
    if (!NodeDirectory.isEmpty(existing)) {
      return false;
    }
    Path mounted = mountPointOf(existing);
    Path expected = last.orElseThrow().mountPoint();
    if (existing.toRealPath().startsWith(expected) && !mounted.startsWith(expected)) {
      throw new NoSuchFileException("nothing is mounted at " + expected);
    }
    return existing.equals(directory) || existing.toRealPath().equals(mounted);
  }

  private static Path mountPointOf(Path directory) throws IOException {
    Path top = directory.toRealPath();
    Object device = Files.getAttribute(top, "unix:dev");
    while (top.getParent() != null
        && device.equals(Files.getAttribute(top.getParent(), "unix:dev"))) {
      top = top.getParent();
    }
    return top;
  }
}
