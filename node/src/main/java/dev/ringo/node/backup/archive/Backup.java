package dev.ringo.node.backup.archive;

import dev.ringo.format.Frame;
import dev.ringo.format.backup.BackupManifest;
import dev.ringo.format.backup.BackupManifest.Dataset;
import dev.ringo.format.backup.BackupManifest.InvalidManifestException;
import dev.ringo.format.backup.BackupManifest.StoredObject;
import dev.ringo.http.reply.ReplyJson;
import dev.ringo.node.entries.DomainPosition;
import dev.ringo.node.entries.Entry;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.output.Json;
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
public record Backup(
    Generation generation,
    History history,
    Map<String, Long> erased,
    List<String> incomplete,
    List<Part> parts) {

  /**
   * What preceded a backup.
   *
   * @param run the time of the first of the consecutive backups of its generation in the target
   * @param recoveries see {@code NodeLosses.recoveries}
   * @param lost the identities of the parts that vanished from the cluster without a deletion
   */
  public record History(String run, String recoveries, Set<String> lost) {
    static final History NONE = new History("", "", Set.of());
  }

  public Backup(Generation generation, List<Part> parts) {
    this(generation, History.NONE, Map.of(), List.of(), parts);
  }

  /** The generation and the history, as a manifest stores them. */
  private record Origin(
      String cluster, String erasures, String run, String recoveries, List<String> lost) {}

  /**
   * Some entries of a domain or table, stored as one object.
   *
   * @param from the position in the domain from which it has all entries
   * @param next the position in the domain after these entries
   * @param heads the object with its {@link Heads}
   * @param repacked if it lacks dead entries, the end of the log that showed them to be dead
   * @param hasDeadlines whether any of its entries has a deadline
   */
  public record Piece(
      String object,
      long size,
      long entries,
      DomainPosition from,
      DomainPosition next,
      Optional<String> heads,
      Optional<DomainPosition> repacked,
      boolean hasDeadlines) {

    public Piece(String object, long size, long entries, DomainPosition from, DomainPosition next) {
      this(object, size, entries, from, next, Optional.empty(), Optional.empty(), false);
    }

    private static Piece of(StoredObject stored, DomainPosition previous) {
      DomainPosition from = stored.from().map(DomainPosition::at).orElse(previous);
      DomainPosition next = DomainPosition.at(stored.cursor());
      return new Piece(
          stored.name(),
          stored.size(),
          stored.entries(),
          from,
          next,
          stored.heads(),
          stored.repacked().map(DomainPosition::at),
          stored.hasDeadlines());
    }

    private StoredObject toStored(DomainPosition previous) {
      Optional<String> afterGap =
          from.equals(previous) ? Optional.empty() : Optional.of(from.cursor());
      return new StoredObject(
          object,
          size,
          entries,
          next.cursor(),
          afterGap,
          heads,
          repacked.map(DomainPosition::cursor),
          hasDeadlines);
    }

    public Piece spanning(DomainPosition start, DomainPosition end) {
      return new Piece(object, size, entries, start, end, heads, repacked, hasDeadlines);
    }

    public Piece withHeads(Optional<String> name) {
      return new Piece(object, size, entries, from, next, name, repacked, hasDeadlines);
    }

    public Piece repackedAt(DomainPosition end) {
      return new Piece(object, size, entries, from, next, heads, Optional.of(end), hasDeadlines);
    }

    public Piece withDeadlines(boolean hasAny) {
      return new Piece(object, size, entries, from, next, heads, repacked, hasAny);
    }

    public long lastChunk() {
      return Math.max(from.chunk(), next.isChunkStart() ? next.chunk() - 1 : next.chunk());
    }

    /** Returns the numbers of the chunks from which it may have entries. */
    public LongStream chunks() {
      return LongStream.rangeClosed(from.chunk(), lastChunk());
    }

    public boolean overlaps(Piece other) {
      return from.isBefore(other.next) && other.from.isBefore(next);
    }
  }

  /** A domain or table. */
  public record Part(PartOptions options, List<Piece> pieces) {

    private static Part of(Dataset dataset) throws IOException {
      List<Piece> pieces = new ArrayList<>();
      dataset.objects().forEach(object -> pieces.add(Piece.of(object, endOf(pieces))));
      return new Part(ReplyJson.read(Json.text(dataset.fields()), PartOptions.class), pieces);
    }

    private Dataset toDataset() {
      return new Dataset(
          ReplyJson.fields(options),
          IntStream.range(0, pieces.size())
              .mapToObj(i -> pieces.get(i).toStored(endOf(pieces.subList(0, i))))
              .toList());
    }

    public static DomainPosition endOf(List<Piece> pieces) {
      return pieces.isEmpty() ? DomainPosition.FIRST : pieces.get(pieces.size() - 1).next();
    }

    public String identity() {
      return options.identity();
    }

    public String path() {
      return options.path();
    }

    public String creation() {
      return options.creation().orElse("");
    }

    public boolean isTable() {
      return options.table();
    }

    /** Returns the number of partitions of a table. The table of tokens has one. */
    public int partitions() {
      return options.chunks().orElse(1L).intValue();
    }

    public int partitionOf(Entry entry) {
      return Integer.remainderUnsigned(Frame.crcOf(entry.key()), partitions());
    }

    public SavedPolicy policy() {
      return options.rules().orElse(SavedPolicy.NONE);
    }

    public boolean isBucket() {
      return policy().bucket().isPresent();
    }

    public long entries() {
      return pieces.stream().mapToLong(Piece::entries).sum();
    }
  }

  public long domains() {
    return parts.stream().filter(part -> !part.isTable()).count();
  }

  /** Returns the number of tables, not counting the table of tokens. */
  public long tables() {
    return parts.stream()
        .filter(part -> part.isTable() && !part.path().equals(PartOptions.TOKENS_PATH))
        .count();
  }

  public Stream<Piece> pieces() {
    return parts.stream().flatMap(part -> part.pieces().stream());
  }

  void writeTo(OutputStream out) throws IOException {
    List<Dataset> datasets = parts.stream().map(Part::toDataset).toList();
    Origin origin =
        new Origin(
            generation.cluster(),
            generation.start().digest(),
            history.run(),
            history.recoveries(),
            history.lost().stream().sorted().toList());
    new BackupManifest(generation.begin(), erased, incomplete, ReplyJson.fields(origin), datasets)
        .writeTo(out);
  }

  static Backup readFrom(String name, InputStream in) throws IOException {
    try {
      BackupManifest manifest = BackupManifest.read(name, in);
      Origin origin = ReplyJson.read(Json.text(manifest.origin()), Origin.class);
      List<Part> parts = new ArrayList<>();
      for (Dataset dataset : manifest.datasets()) {
        parts.add(Part.of(dataset));
      }
      return new Backup(
          new Generation(origin.cluster(), new ErasureMark(manifest.begin(), origin.erasures())),
          new History(origin.run(), origin.recoveries(), Set.copyOf(origin.lost())),
          manifest.erased(),
          manifest.incomplete(),
          parts);
    } catch (InvalidManifestException e) {
      throw CommandFailure.failed(e.getMessage());
    }
  }
}
