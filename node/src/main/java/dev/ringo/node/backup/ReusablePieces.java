package dev.ringo.node.backup;

import dev.ringo.node.backup.Backup.Part;
import dev.ringo.node.backup.Backup.Piece;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The pieces that a new backup can reuse, from the last backup and from interrupted ones. Only
 * pieces since the last full backup count, as earlier ones may hold keys that were erased since.
 *
 * @param begin the time of the last full backup
 * @param last the domains in the last backup
 * @param checkpointed pieces that are in no backup
 */
record ReusablePieces(
    Instant begin, Map<List<?>, List<Part>> last, Map<List<?>, List<Part>> checkpointed) {
  ReusablePieces(Instant begin, List<Part> last, List<Part> checkpointed) {
    this(begin, byIdentity(last), byIdentity(checkpointed));
  }

  private static Map<List<?>, List<Part>> byIdentity(List<Part> parts) {
    return parts.stream().collect(Collectors.groupingBy(part -> Part.identityOf(part.options())));
  }

  static ReusablePieces none(Instant now) {
    return new ReusablePieces(now, List.of(), List.of());
  }

  static ReusablePieces in(Archive archive, Instant now) throws IOException {
    List<Backup> last = archive.last().stream().toList();
    List<Backup> checkpointed = archive.checkpoints();
    Instant begin =
        Stream.concat(last.stream(), checkpointed.stream())
            .map(Backup::begin)
            .max(Instant::compareTo)
            .orElse(now);
    return new ReusablePieces(begin, since(begin, last), since(begin, checkpointed));
  }

  /** Returns the pieces of a domain or table in the last backup, given its fields. */
  List<Piece> piecesOf(Map<?, ?> options) {
    return last.getOrDefault(Part.identityOf(options), List.of()).stream()
        .flatMap(part -> part.pieces().stream())
        .toList();
  }

  /** Returns the checkpoints of a domain, each with one piece. */
  List<Part> checkpointsOf(Map<?, ?> options) {
    return checkpointed.getOrDefault(Part.identityOf(options), List.of());
  }

  private static List<Part> since(Instant begin, List<Backup> manifests) {
    return manifests.stream()
        .filter(manifest -> manifest.begin().equals(begin))
        .flatMap(manifest -> manifest.parts().stream())
        .toList();
  }
}
