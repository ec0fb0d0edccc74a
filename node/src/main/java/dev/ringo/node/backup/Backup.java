package dev.ringo.node.backup;

import dev.ringo.format.Frame;
import dev.ringo.format.backup.BackupManifest;
import dev.ringo.format.backup.BackupManifest.Dataset;
import dev.ringo.format.backup.BackupManifest.InvalidManifestException;
import dev.ringo.format.backup.BackupManifest.StoredObject;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.node.bulk.DomainPosition;
import dev.ringo.node.bulk.Entry;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.remote.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The contents of a backup as the commands use them. Stored as a {@link BackupManifest}.
 *
 * @param erased by key hash, the epoch second up to which values were erased before the backup
 * @param incomplete the paths of the parts with entries that could not be read
 */
record Backup(
    Generation generation,
    History history,
    Map<String, Long> erased,
    List<String> incomplete,
    List<Part> parts) {

  /**
   * What preceded a backup.
   *
   * @param run the time of the first of the consecutive backups of its generation in the target
   * @param recoveries see {@link NodeLosses#recoveries}
   * @param lost the identities of the parts that vanished from the cluster without a deletion
   */
  record History(String run, String recoveries, Set<String> lost) {
    static final History NONE = new History("", "", Set.of());
  }

  Backup(Generation generation, List<Part> parts) {
    this(generation, History.NONE, Map.of(), List.of(), parts);
  }

  /** The field with the retention policy of a domain. */
  static final String RETENTION_FIELD = "rules";

  private static final Set<Object> RULES = Set.of("keep", "keep-size", "lock", "compliance");

  /** Fields of a domain's line that are not options of its creation. */
  private static final Set<String> DESCRIPTION =
      Set.of("domain", "path", "id", "creation", "chunks", "table", "bucket", RETENTION_FIELD);

  /**
   * Some entries of a domain or table, stored as one object.
   *
   * @param from the position in the domain from which it has all entries
   * @param next the position in the domain after these entries
   * @param lastEntry the id of its last entry, if that was recorded
   */
  record Piece(
      String object,
      long size,
      long entries,
      DomainPosition from,
      DomainPosition next,
      Optional<String> lastEntry) {

    /** Creates a piece without a recorded last entry. */
    Piece(String object, long size, long entries, DomainPosition from, DomainPosition next) {
      this(object, size, entries, from, next, Optional.empty());
    }

    private static Piece of(StoredObject stored, DomainPosition previous) {
      DomainPosition from = stored.from().map(DomainPosition::at).orElse(previous);
      DomainPosition next = DomainPosition.at(stored.cursor());
      return new Piece(
          stored.name(), stored.size(), stored.entries(), from, next, stored.lastEntry());
    }

    private StoredObject toStored(DomainPosition previous) {
      Optional<String> afterGap =
          from.equals(previous) ? Optional.empty() : Optional.of(from.cursor());
      return new StoredObject(object, size, entries, next.cursor(), afterGap, lastEntry);
    }

    Piece spanning(DomainPosition start, DomainPosition end) {
      return new Piece(object, size, entries, start, end, lastEntry);
    }

    long lastChunk() {
      return Math.max(from.chunk(), next.isChunkStart() ? next.chunk() - 1 : next.chunk());
    }

    /** Returns the numbers of the chunks from which it may have entries. */
    LongStream chunks() {
      return LongStream.rangeClosed(from.chunk(), lastChunk());
    }

    boolean overlaps(Piece other) {
      return from.isBefore(other.next) && other.from.isBefore(next);
    }
  }

  /**
   * A domain or table.
   *
   * @param options its fields in the gateway's list
   */
  record Part(Map<?, ?> options, List<Piece> pieces) {

    private static Part of(Dataset dataset) {
      List<Piece> pieces = new ArrayList<>();
      dataset.objects().forEach(object -> pieces.add(Piece.of(object, endOf(pieces))));
      return new Part(dataset.fields(), pieces);
    }

    private Dataset toDataset() {
      return new Dataset(
          options,
          IntStream.range(0, pieces.size())
              .mapToObj(i -> pieces.get(i).toStored(endOf(pieces.subList(0, i))))
              .toList());
    }

    static DomainPosition endOf(List<Piece> pieces) {
      return pieces.isEmpty() ? DomainPosition.FIRST : pieces.get(pieces.size() - 1).next();
    }

    String identity() {
      return identityOf(options);
    }

    String path() {
      return String.valueOf(options.get("path"));
    }

    String creation() {
      return Reply.text(options, "creation");
    }

    boolean isTable() {
      return Boolean.TRUE.equals(options.get("table"));
    }

    /** Returns the number of partitions of a table. The table of tokens has one. */
    int partitions() {
      return options.get("chunks") instanceof Number count ? count.intValue() : 1;
    }

    int partitionOf(Entry entry) {
      return Integer.remainderUnsigned(Frame.crcOf(entry.key()), partitions());
    }

    /** Returns what distinguishes a domain or table, also from an earlier one of the same name. */
    static String identityOf(Map<?, ?> options) {
      return options.get("path") + " " + options.get("id") + " " + options.get("creation");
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
              } else if (RULES.contains(setting) && !existing.contains(setting)) {
                queries.add("?" + setting + "=" + value);
              }
            });
      }
      return queries;
    }

    /** Returns a bucket's encoded CORS rules, lifecycle rules and public access. */
    Optional<String> bucketRules() {
      return options.get(RETENTION_FIELD) instanceof Map<?, ?> policy
              && policy.get("bucket-rules") instanceof String words
          ? Optional.of(words)
          : Optional.empty();
    }

    boolean hasObjectLock() {
      return options.get(RETENTION_FIELD) instanceof Map<?, ?> policy
          && policy.containsKey("object-lock");
    }

    /** Returns the query that configures the domain as a bucket, if it was one. */
    Optional<String> bucketQuery() {
      return options.get(RETENTION_FIELD) instanceof Map<?, ?> policy
              && policy.get("bucket") instanceof String settings
          ? Optional.of("?bucket=" + PercentEncoding.encode(settings))
          : Optional.empty();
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

  Stream<Piece> pieces() {
    return parts.stream().flatMap(part -> part.pieces().stream());
  }

  void writeTo(OutputStream out) throws IOException {
    List<Dataset> datasets = parts.stream().map(Part::toDataset).toList();
    Map<String, Object> origin =
        Json.object(
            "cluster", generation.cluster(),
            "erasures", generation.start().digest(),
            "run", history.run(),
            "recoveries", history.recoveries(),
            "lost", history.lost().stream().sorted().toList());
    new BackupManifest(generation.begin(), erased, incomplete, origin, datasets).writeTo(out);
  }

  static Backup readFrom(String name, InputStream in) throws IOException {
    try {
      BackupManifest manifest = BackupManifest.read(name, in);
      Map<?, ?> origin = manifest.origin();
      return new Backup(
          new Generation(
              Reply.text(origin, "cluster"),
              new ErasureMark(manifest.begin(), Reply.text(origin, "erasures"))),
          new History(
              Reply.text(origin, "run"),
              Reply.text(origin, "recoveries"),
              Reply.texts(origin, "lost")),
          manifest.erased(),
          manifest.incomplete(),
          manifest.datasets().stream().map(Part::of).toList());
    } catch (InvalidManifestException e) {
      throw CommandFailure.failed(e.getMessage());
    }
  }
}
