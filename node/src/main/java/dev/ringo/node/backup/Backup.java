package dev.ringo.node.backup;

import dev.ringo.format.backup.BackupManifest;
import dev.ringo.format.backup.BackupManifest.Dataset;
import dev.ringo.format.backup.BackupManifest.InvalidManifestException;
import dev.ringo.format.backup.BackupManifest.StoredObject;
import dev.ringo.node.bulk.DomainPosition;
import dev.ringo.node.cli.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The contents of a backup as the commands use them. Stored as a {@link BackupManifest}.
 *
 * @param begin no entry was read before this time, that of the last full backup
 * @param erased the keys that were erased before the backup
 * @param incomplete the paths of the parts that are missing their last entries, which could not be
 *     read
 */
record Backup(Instant begin, ErasedIds erased, List<String> incomplete, List<Part> parts) {

  /** The field with the retention policy of a domain. */
  static final String RETENTION_FIELD = "rules";

  /** Fields of a domain's line that are not options of its creation. */
  private static final Set<String> DESCRIPTION =
      Set.of("domain", "path", "id", "creation", "chunks", "table", RETENTION_FIELD);

  /**
   * Some entries of a domain or table, stored as one object.
   *
   * @param next the position in the domain after these entries
   */
  record Piece(String object, long size, long entries, DomainPosition next) {

    private static Piece of(StoredObject stored) {
      DomainPosition next = new DomainPosition(stored.cursor(), stored.skip());
      return new Piece(stored.name(), stored.size(), stored.entries(), next);
    }

    private StoredObject toStored() {
      return new StoredObject(object, size, entries, next.cursor(), next.after());
    }
  }

  /**
   * A domain or table.
   *
   * @param options its fields in the gateway's list
   */
  record Part(Map<?, ?> options, List<Piece> pieces) {

    private static Part of(Dataset dataset) {
      return new Part(dataset.fields(), dataset.objects().stream().map(Piece::of).toList());
    }

    private Dataset toDataset() {
      return new Dataset(options, pieces.stream().map(Piece::toStored).toList());
    }

    String path() {
      return String.valueOf(options.get("path"));
    }

    boolean isTable() {
      return Boolean.TRUE.equals(options.get("table"));
    }

    /** Returns what distinguishes a domain or table, also from an earlier one of the same name. */
    static List<?> identityOf(Map<?, ?> options) {
      return Stream.of("path", "id", "creation").map(options::get).toList();
    }

    /** Returns the query that creates the domain or table with its options. */
    String createQuery() {
      StringBuilder query = new StringBuilder("?create");
      options.forEach(
          (name, value) -> {
            if (!DESCRIPTION.contains(name.toString()) && !Boolean.FALSE.equals(value)) {
              query.append('&').append(name);
              query.append(Boolean.TRUE.equals(value) ? "" : "=" + value);
            }
          });
      return isTable() ? query + "&partitions=" + options.get("chunks") : query.toString();
    }

    /**
     * Returns the queries that set the retention policy of the domain, one for each request.
     *
     * @param existing the retention settings that the domain already has, which are not
     *     overwritten. Holds are always added
     */
    List<String> retentionQueries(Set<?> existing) {
      List<String> queries = new ArrayList<>();
      if (options.get(RETENTION_FIELD) instanceof Map<?, ?> policy) {
        policy.forEach(
            (setting, value) -> {
              if (value instanceof List<?> holds) {
                holds.forEach(key -> queries.add("?hold=" + key));
              } else if (!existing.contains(setting)) {
                queries.add("?" + setting + "=" + value);
              }
            });
      }
      return queries;
    }

    long entries() {
      return pieces.stream().mapToLong(Piece::entries).sum();
    }
  }

  long domains() {
    return parts.stream().filter(part -> !part.isTable()).count();
  }

  /** Returns the number of tables, not counting the table of tokens. */
  long tables() {
    return parts.stream()
        .filter(part -> part.isTable() && !part.path().equals(Archiver.TOKENS))
        .count();
  }

  /** Returns the paths of the parts that were backed up completely. */
  Set<String> completePaths() {
    return parts.stream()
        .map(Part::path)
        .filter(path -> !incomplete.contains(path))
        .collect(Collectors.toSet());
  }

  Stream<Piece> pieces() {
    return parts.stream().flatMap(part -> part.pieces().stream());
  }

  void writeTo(OutputStream out) throws IOException {
    List<Dataset> datasets = parts.stream().map(Part::toDataset).toList();
    new BackupManifest(begin, erased.seconds(), incomplete, datasets).writeTo(out);
  }

  static Backup readFrom(String name, InputStream in) throws IOException {
    try {
      BackupManifest manifest = BackupManifest.read(name, in);
      return new Backup(
          manifest.begin(),
          new ErasedIds(manifest.erased()),
          manifest.incomplete(),
          manifest.datasets().stream().map(Part::of).toList());
    } catch (InvalidManifestException e) {
      throw CommandFailure.failed(e.getMessage());
    }
  }
}
