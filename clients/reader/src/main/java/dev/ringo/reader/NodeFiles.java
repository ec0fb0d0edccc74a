package dev.ringo.reader;

import dev.ringo.format.file.CatalogFile;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.DirectoryFormat;
import dev.ringo.format.file.EventReader;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The directories of some nodes of a cluster. */
record NodeFiles(List<Path> nodes) {

  /** Returns a node's directory, or those in another directory. */
  static List<Path> directoriesIn(Path path) throws IOException {
    if (isNode(path)) {
      return List.of(path);
    }
    List<Path> found = List.of();
    if (Files.isDirectory(path)) {
      try (Stream<Path> files = Files.list(path)) {
        found = files.filter(NodeFiles::isNode).sorted().toList();
      }
    }
    if (found.isEmpty()) {
      throw new NoSuchFileException(
          path + " is not a node directory, a parent of node directories, or a backup directory");
    }
    return found;
  }

  private static boolean isNode(Path path) {
    return Files.isRegularFile(path.resolve(DirectoryFormat.FILE));
  }

  /** Returns the unexpired chunks of a domain, including those that no node has. */
  List<Part> partsOf(String domain) throws IOException {
    List<CatalogFile> catalogs = new ArrayList<>();
    for (Path node : nodes) {
      DirectoryFormat.check(node);
      catalogs.add(CatalogFile.of(node));
    }
    List<ChunkInfo> known = chunksOf(DomainName.of(domain));
    if (known.isEmpty() || catalogs.stream().anyMatch(it -> it.isDeleted(known.get(0).domain()))) {
      throw new NoSuchFileException(nodes + " have no domain " + domain);
    }
    DomainName internalName = known.get(0).domain();
    if (known.get(0).isTable()) {
      throw new IOException(domain + " is a table: only domains can be read from files");
    }

    long last = known.stream().mapToLong(ChunkInfo::number).max().orElseThrow();
    while (!replicasOf(internalName, last + 1).isEmpty()) {
      last++;
    }
    List<String> directories = nodes.stream().map(Path::toString).toList();
    List<Part> parts = new ArrayList<>();
    for (long number = 0; number <= last; number++) {
      long chunk = number;
      if (catalogs.stream().noneMatch(it -> it.isExpired(internalName, chunk))) {

        parts.add(new ChunkPart(directories, internalName.latin1(), number, number == last));
      }
    }
    return catalogs.stream().anyMatch(it -> it.isBucket(internalName))
        ? BucketPart.of(parts)
        : parts;
  }

  /** Returns the replicas of a chunk. */
  List<Path> replicasOf(DomainName internalName, long number) {
    return nodes.stream()
        .map(node -> ChunkFile.of(node, internalName, number))
        .filter(EventReader::existsIn)
        .toList();
  }

  /** Returns the chunks of the newest domain of a name. */
  private List<ChunkInfo> chunksOf(DomainName baseName) throws IOException {
    List<ChunkInfo> found = new ArrayList<>();
    for (Path node : nodes) {
      for (Path replica : ChunkFile.in(node)) {
        ChunkFile.infoOf(replica)
            .filter(info -> info.domain().baseName().equals(baseName))
            .ifPresent(found::add);
      }
    }
    int newest = found.stream().mapToInt(info -> info.domain().deletions()).max().orElse(0);
    return found.stream().filter(info -> info.domain().deletions() == newest).toList();
  }
}
