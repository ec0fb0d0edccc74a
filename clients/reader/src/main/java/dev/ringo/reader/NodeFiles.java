package dev.ringo.reader;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import dev.ringo.format.file.CheckedFile;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.DirectoryFormat;
import dev.ringo.format.file.EventReader;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.retention.RetentionPolicy.Register;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
    for (Path node : nodes) {
      DirectoryFormat.check(node);
    }
    List<ChunkInfo> known = chunksOf(DomainName.of(domain));
    if (known.isEmpty()) {
      throw new NoSuchFileException(nodes + " have no domain " + domain);
    }
    DomainName internalName = known.get(0).domain();
    if (known.get(0).isTable()) {
      throw new IOException(domain + " is a table: only domains can be read from files");
    }
    RetentionPolicy policy = retentionPolicyOf(internalName);
    long last = known.stream().mapToLong(ChunkInfo::number).max().orElseThrow();
    while (!replicasOf(internalName, last + 1).isEmpty()) {
      last++;
    }
    List<String> directories = nodes.stream().map(Path::toString).toList();
    List<Part> parts = new ArrayList<>();
    for (long number = 0; number <= last; number++) {
      if (!policy.isExpired(number)) {

        parts.add(new ChunkPart(directories, internalName.latin1(), number, number == last));
      }
    }
    return policy.activatedFor(known.get(0).creation()).marksBucket()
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

  /** Returns the chunks of the domain that has a name now; empty if it is deleted. */
  private List<ChunkInfo> chunksOf(DomainName baseName) throws IOException {
    List<ChunkInfo> found = new ArrayList<>();
    for (Path node : nodes) {
      for (Path replica : ChunkFile.in(node)) {
        ChunkFile.infoOf(replica)
            .filter(info -> info.domain().baseName().equals(baseName))
            .ifPresent(found::add);
      }
    }
    List<DomainName> names =
        found.stream()
            .map(ChunkInfo::domain)
            .distinct()
            .sorted(Comparator.comparing(DomainName::deletions))
            .toList();
    for (DomainName name : names) {
      boolean isNewest = name.equals(names.get(names.size() - 1));
      if ((isNewest || retentionPolicyOf(name).conflicts().isPinned()) && !isDeleted(name)) {
        return found.stream().filter(info -> info.domain().equals(name)).toList();
      }
    }
    return List.of();
  }

  private boolean isDeleted(DomainName internalName) throws IOException {
    for (Path node : nodes) {
      for (Object names : objectIn(node.resolve("deleted")).values()) {
        if (((Collection<?>) names).contains(internalName.latin1())) {
          return !retentionPolicyOf(internalName).conflicts().isPinned();
        }
      }
    }
    return false;
  }

  /** Returns the retention policy of a domain, with the changes that any of the nodes knows. */
  private RetentionPolicy retentionPolicyOf(DomainName internalName) throws IOException {
    RetentionPolicy policy = RetentionPolicy.NONE;
    for (Path node : nodes) {
      for (Object domains : objectIn(node.resolve("rules")).values()) {
        if (((Map<?, ?>) domains).get(internalName.latin1()) instanceof Map<?, ?> known) {
          TreeMap<String, Register> registers = new TreeMap<>();
          ((Map<?, ?>) known.get("registers"))
              .forEach((rule, register) -> registers.put((String) rule, of((Map<?, ?>) register)));
          policy = policy.merge(new RetentionPolicy(registers));
        }
      }
    }
    return policy;
  }

  private static Register of(Map<?, ?> register) {
    return new Register(
        ((Number) register.get("version")).longValue(),
        ((Number) register.get("value")).longValue());
  }

  /** Parses a JSON file; a missing file yields an empty object. */
  private static Map<String, Object> objectIn(Path file) throws IOException {
    return Files.exists(file) ? parse(CheckedFile.read(file), file) : Map.of();
  }

  /** Parses a JSON object. */
  private static Map<String, Object> parse(String json, Path file) throws IOException {
    try {
      return ConfigFactory.parseString(
              json, ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON))
          .root()
          .unwrapped();
    } catch (ConfigException e) {
      throw new IOException(file + " is damaged: " + e.getMessage(), e);
    }
  }
}
