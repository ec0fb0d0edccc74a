package dev.ringo.reader;

import dev.ringo.format.TimeSpan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads a domain's entries from the files of nodes, which may be running, or from the newest backup
 * of a directory. Each entry is returned once, however many replicas there are. Deleted, expired
 * and erased ones are omitted, but a backup keeps those that expired after it, or whose erasure has
 * not reached its directory. The last entries may not be acknowledged yet.
 *
 * <pre>
 *   DomainReader events = DomainReader.open("events", Path.of("data"));
 *   long bytes = events.entries().parallel().mapToLong(entry -> entry.value().length).sum();
 * </pre>
 */
public final class DomainReader {

  /** The whole domain, whatever the time range. */
  private final List<Part> all;

  private final UnaryOperator<List<Part>> timeFilter;
  private final List<Part> parts;

  private DomainReader(List<Part> all) {
    this(all, UnaryOperator.identity());
  }

  private DomainReader(List<Part> all, UnaryOperator<List<Part>> timeFilter) {
    this.all = List.copyOf(all);
    this.timeFilter = timeFilter;
    this.parts = timeFilter.apply(this.all);
  }

  /**
   * Finds a domain. For an S3 bucket, this reads all entries to find the deleted objects.
   *
   * @param paths node directories, their parent directories, or one backup directory
   * @throws java.nio.file.NoSuchFileException if there is no such domain
   */
  public static DomainReader open(String domain, Path... paths) throws IOException {
    if (paths.length == 1 && BackupPart.isIn(paths[0])) {
      return new DomainReader(BackupPart.of(domain, paths[0], ""));
    }
    List<Path> nodes = new ArrayList<>();
    for (Path path : paths) {
      nodes.addAll(NodeFiles.directoriesIn(path));
    }
    return new DomainReader(new NodeFiles(nodes).partsOf(domain));
  }

  /**
   * Finds a domain in the newest backup of a directory, which is encrypted.
   *
   * @param keyFile the key file given to {@code ringo backup --key-file}, which must also exist
   *     wherever the parts are read
   * @throws java.nio.file.NoSuchFileException if there is no such domain
   */
  public static DomainReader openBackup(String domain, Path directory, Path keyFile)
      throws IOException {
    return new DomainReader(BackupPart.of(domain, directory, keyFile.toString()));
  }

  /**
   * Returns a reader of the entries in a time range, by the clocks of their writers. It does not
   * read full chunks that have none of them.
   *
   * @param since the first time; {@link Instant#MIN} for no lower bound
   * @param until the end, which is not included; {@link Instant#MAX} for no upper bound
   */
  public DomainReader between(Instant since, Instant until) {
    TimeSpan span = new TimeSpan(secondFrom(since), secondFrom(until));
    return new DomainReader(
        all,
        whole ->
            timeFilter.apply(whole).stream()
                .filter(part -> mayHave(part, span))
                .<Part>map(part -> new TimedPart(part, span.since(), span.until()))
                .toList());
  }

  /**
   * Returns a reader of only the current objects, as S3 lists them: each key's newest version,
   * unless that is a delete marker. A time range selects among these, whichever is applied first.
   *
   * <p>This reads all entries, and again for every 100,000 noncurrent versions.
   */
  public DomainReader current() {
    return new DomainReader(
        DeadVersions.omitFrom(all.stream().map(DomainReader::stored).toList(), true), timeFilter);
  }

  private static Part stored(Part part) {
    return part instanceof BucketPart bucket ? bucket.stored() : part;
  }

  private static boolean mayHave(Part part, TimeSpan span) {
    return !(stored(part) instanceof ChunkPart chunk) || chunk.mayHave(span);
  }

  /** Returns the first whole second that is not before a time. */
  private static long secondFrom(Instant time) {
    return time.getNano() > 0 && time.isBefore(Instant.MAX)
        ? time.getEpochSecond() + 1
        : time.getEpochSecond();
  }

  /** Returns the parts, in their order: a chunk each, or an object of a backup. */
  public List<Part> parts() {
    return parts;
  }

  /**
   * Returns all entries in their order, and throws an UncheckedIOException if any are missing. A
   * parallel stream reads several parts concurrently.
   */
  public Stream<Entry> entries() {
    return parts.stream().flatMap(Part::entries);
  }

  /**
   * Returns all entries that can be read.
   *
   * @param missing receives messages about the others, possibly from several threads
   */
  public Stream<Entry> entries(Consumer<String> missing) {
    return parts.stream().flatMap(part -> part.entries(missing));
  }
}
