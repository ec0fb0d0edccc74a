package dev.ringo.metadata.host;

import dev.ringo.format.file.Disk;
import dev.ringo.journal.JournalException;
import dev.ringo.journal.JournalLock;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.log.MetadataSnapshot;
import dev.ringo.metadata.storage.AsyncLogStorage;
import dev.ringo.metadata.storage.FileLogStorage;
import dev.ringo.metadata.storage.LogStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of the metadata log in a node's {@link MetadataDirectory}, as in {@code
 * docs/internals/formats.md}. Not thread-safe.
 */
public final class LogFiles {
  /** The name of the log's directory. */
  public static final String DIRECTORY = "metadata";

  private static final Logger LOG = LoggerFactory.getLogger(MetadataLog.class);
  private static final String COMMITTED = "committed";
  private static final String VOTES = "votes";

  /**
   * Beside the replicas, so that a node that has lost its log neither starts another nor takes a
   * foreign one.
   */
  private static final String CLUSTER_ID = "cluster-id";

  /** Keeps forgotten nodes from electing a leader among themselves. */
  private static final String FORGOTTEN = "forgotten";

  private record OpenFile(FileLogStorage file, AsyncLogStorage writer) {}

  private final Path node;

  /**
   * That directory and the data directory. Each has the marker files, because either can be lost.
   */
  private final Set<Path> marked;

  private boolean isClusterIdSaved;

  private final JournalLock lock;
  private final Map<String, OpenFile> open = new HashMap<>();
  private Optional<String> clusterId = Optional.empty();

  /** Locks the log of a node directory. Throws a {@link JournalException} if that fails. */
  LogFiles(Path node, Path data) {
    this.node = node;
    this.marked = Set.copyOf(List.of(node, data));
    if (!Files.isDirectory(data)) {
      throw new JournalException("ringo.journal.directory: " + data + " is not a directory", null);
    }
    try {
      for (Path directory : marked) {
        readMarkers(directory);
      }
      isClusterIdSaved = marked.stream().noneMatch(it -> readClusterId(it).isEmpty());
      Path directory = Files.createDirectories(node.resolve(DIRECTORY));
      Disk.forceDirectory(node);
      lock =
          JournalLock.tryAcquire(directory)
              .orElseThrow(
                  () ->
                      new JournalException(
                          node + " is in use by another process, or by another actor system",
                          null));
    } catch (IOException e) {
      throw new JournalException("the metadata log in " + node + " cannot be opened: " + e, e);
    }
  }

  private void readMarkers(Path directory) throws IOException {
    if (Files.exists(directory.resolve(FORGOTTEN))) {
      throw new JournalException(Files.readString(directory.resolve(FORGOTTEN)), null);
    }
    if (Files.exists(directory.resolve(CLUSTER_ID))) {
      String id = readClusterId(directory);
      String other = clusterId.orElse("");
      if (!id.isEmpty() && !other.isEmpty() && !id.equals(other)) {
        throw new JournalException(
            marked
                + " belong to different clusters: compare their files "
                + CLUSTER_ID
                + ". If one is only damaged, delete it",
            null);
      }
      clusterId = Optional.of(id.isEmpty() ? other : id);
    }
  }

  /** Returns "", which is no cluster's id, if the file is missing or visibly damaged. */
  private static String readClusterId(Path directory) {
    try {
      String line = Files.readString(directory.resolve(CLUSTER_ID));
      return line.matches("\\p{XDigit}+\n") ? line.strip() : "";
    } catch (IOException e) {
      return "";
    }
  }

  /**
   * Reads the newest image in a node directory, and changes nothing; empty if its log is missing or
   * damaged.
   */
  public static Optional<MetadataImage> readImage(Path node) throws IOException {
    return Optional.of(
            FileLogStorage.framesOf(
                MetadataDirectory.of(node).resolve(DIRECTORY).resolve(COMMITTED)))
        .filter(frames -> !frames.isEmpty())
        .map(frames -> MetadataSnapshot.read(frames).image());
  }

  /** Whether a node directory belongs to a cluster that has, or may have, further nodes. */
  public static boolean hasOtherNodes(Path node) throws IOException {
    return readImage(node)
        .map(it -> it.cluster().stores().size() > 1)
        .orElse(Files.exists(node.resolve(CLUSTER_ID)));
  }

  /** Returns the id of the cluster that the directory belongs to; empty if it never had a log. */
  Optional<String> clusterId() {
    return clusterId;
  }

  void saveClusterId(String id) {
    try {
      if (!isClusterIdSaved || !clusterId.equals(Optional.of(id))) {
        mark(CLUSTER_ID, id + "\n");
        isClusterIdSaved = true;
        clusterId = Optional.of(id);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void markForgotten(String reason) {
    try {
      mark(FORGOTTEN, reason);
    } catch (IOException e) {
      LOG.warn("{} cannot be written: {}", node.resolve(FORGOTTEN), e.toString());
    }
  }

  private void mark(String name, String text) throws IOException {
    for (Path directory : marked) {
      Disk.replace(directory.resolve(name), text.getBytes(StandardCharsets.UTF_8));
    }
  }

  LogStorage committed(Executor disk) {
    return storage(COMMITTED, disk);
  }

  LogStorage votes(Executor disk) {
    return storage(VOTES, disk);
  }

  private LogStorage storage(String name, Executor disk) {
    if (!open.containsKey(name)) {
      FileLogStorage file = open(name);
      open.put(name, new OpenFile(file, new AsyncLogStorage(file, disk)));
    }
    return open.get(name).writer();
  }

  private FileLogStorage open(String name) {
    try {
      return FileLogStorage.open(
          node.resolve(DIRECTORY).resolve(name),
          kept ->
              LOG.error(
                  "A file of the metadata log is damaged, and is kept as {}. A majority of the"
                      + " nodes will restore it. If all nodes run and 'ringo status' finds no leader, run 'ringo forget --yes'. Then delete that copy, which erasures do not reach",
                  kept));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Closes the files. Their next use recovers them as after a crash. */
  void closeFiles() {
    for (OpenFile each : open.values()) {
      FileLogStorage file = each.file();
      try (file) {
        each.writer().sync();
        each.writer().finishCompaction();
      } catch (IOException | UncheckedIOException e) {
        LOG.debug("A file of the metadata log was not closed", e);
      }
    }
    open.clear();
  }

  void close() {
    closeFiles();
    lock.close();
  }
}
