package dev.ringo.node.backup;

import dev.ringo.node.backup.Backup.Part;
import dev.ringo.node.backup.Backup.Piece;
import dev.ringo.node.bulk.DomainEntries;
import dev.ringo.node.bulk.DomainPosition;
import dev.ringo.node.bulk.Entry;
import dev.ringo.node.bulk.EntrySource;
import dev.ringo.node.bulk.EntryStream;
import dev.ringo.node.bulk.TableEntries;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.ExitCode;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.Progress;
import dev.ringo.node.cli.remote.Connections;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import dev.ringo.node.cli.remote.Reply;
import dev.ringo.node.cli.remote.Retries;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Transfers domains and tables to an archive, reusing the objects that it already has. */
final class Archiver {

  /** The table of tokens. A gateway returns it only for a backup. */
  static final String TOKENS = "ringo.tokens";

  /** Size in bytes at which an object is full. */
  private static final long OBJECT_BYTES = 32 << 20;

  /** Number of parallel streams. A gateway needs memory for each. */
  private static final int READERS = 3;

  /** Number of unavailable domains and tables after which further ones are no longer retried. */
  private static final int MAX_AWAITED = 10;

  /** Fields of a retention policy reply that report status and are not settings. */
  private static final Set<String> STATUS_FIELDS = Set.of("expired", "deletion");

  /** Fields of a recorded object with the position of its first entry. */
  private static final String FROM = "from";

  private static final String AFTER = "after";

  /**
   * Pieces of a domain, and the failure that ended the read after them, if there was one.
   *
   * @param end the end of the domain, if the read reached it
   */
  private record Read(
      List<Piece> pieces, Optional<CommandFailure> failure, Optional<DomainPosition> end) {
    Read(List<Piece> pieces, Optional<CommandFailure> failure) {
      this(pieces, failure, Optional.empty());
    }

    /**
     * Appends the pieces to a list, then throws the failure, if any, so that nothing is appended
     * after a gap.
     */
    void appendTo(List<Piece> all) {
      all.addAll(pieces);
      if (failure.isPresent()) {
        throw failure.get();
      }
      if (end.isPresent() && !all.isEmpty()) {
        // Moves past control records, so that the next backup recognizes an idle domain.
        Piece last = all.remove(all.size() - 1);
        all.add(new Piece(last.object(), last.size(), last.entries(), end.get()));
      }
    }
  }

  private final GatewayClient gateway;
  private final Archive archive;
  private final boolean compresses;
  private final ReadRateLimit rateLimit;
  private final ReusablePieces before;
  private final Duration retryLimit;
  private final Progress progress = new Progress(Progress.Unit.BYTES);
  private long bytes;
  private final AtomicLong entries = new AtomicLong();
  private int unavailable;
  private IdleDomains idle = IdleDomains.NONE;

  /**
   * Creates an archiver.
   *
   * @param retryLimit time without progress after which a domain or table fails
   */
  Archiver(
      GatewayClient gateway,
      Archive archive,
      boolean compresses,
      ReadRateLimit rateLimit,
      ReusablePieces before,
      Duration retryLimit) {
    this.gateway = gateway;
    this.archive = archive;
    this.compresses = compresses;
    this.rateLimit = rateLimit;
    this.before = before;
    this.retryLimit = retryLimit;
  }

  /** Finds out which domains need not be read, if this backup builds on another one. */
  void findIdleDomains() throws IOException {
    idle = before.last().isEmpty() ? IdleDomains.NONE : IdleDomains.of(gateway);
  }

  /** Returns the number of entries read. */
  long entries() {
    return entries.get();
  }

  /** Whether a domain or table could not be read for a transient reason. */
  boolean foundUnavailable() {
    return unavailable > 0;
  }

  /** Returns a domain or table as in the last backup, given its fields in the gateway's list. */
  Part known(Map<?, ?> listed) {
    return new Part(withRetention(listed), new ArrayList<>(before.piecesOf(listed)));
  }

  /**
   * Fetches the missing entries of a domain or table. On failure, a domain keeps the entries read
   * so far, and a table those of the last backup.
   */
  void complete(Part part) throws IOException {
    Part known = new Part(part.options(), List.copyOf(part.pieces()));
    try {
      if (part.isTable()) {
        List<Piece> all = archiveTable(part, "");
        part.pieces().clear();
        part.pieces().addAll(all);
      } else {
        collectRemaining(part);
      }
    } catch (CommandFailure e) {
      if (part.entries() < known.entries()) {
        // Some pieces were dropped to be read again. A backup must never hold less than its base.
        part.pieces().clear();
        part.pieces().addAll(known.pieces());
      }
      // A lost value is a permanent failure and does not count as unavailable.
      unavailable += e.isTemporary() ? 1 : 0;
      throw e;
    } finally {
      progress.clear();
    }
  }

  /** Archives the chunks of a domain that follow its known pieces, several in parallel. */
  private void collectRemaining(Part part) throws IOException {
    long newest = Reply.number(part.options(), "chunks") - 1;
    List<Piece> pieces = part.pieces();
    // An earlier version ended pieces between two cursors, where no read can begin.
    while (!pieces.isEmpty() && pieces.get(pieces.size() - 1).next().after() > 0) {
      pieces.remove(pieces.size() - 1);
    }
    DomainPosition position =
        pieces.isEmpty() ? DomainPosition.FIRST : pieces.get(pieces.size() - 1).next();
    if (idle.endsAt(part.options(), position)) {
      return;
    }
    try (Connections<Read> connections =
        new Connections<>(READERS, read -> read.appendTo(pieces))) {
      while (true) {
        DomainPosition from = position;
        Optional<Piece> checkpointed = checkpointed(part, from);
        if (checkpointed.isPresent()) {
          connections.send(() -> new Read(List.of(checkpointed.get()), Optional.empty()));
          position = checkpointed.get().next();
        } else if (from.chunk() < newest) {
          long next = from.chunk() + 1;
          connections.send(() -> archiveDomain(part, from, "&to=" + next));
          position = DomainPosition.at(next + ":1");
        } else {
          connections.send(() -> archiveDomain(part, from, ""));
          connections.awaitAll();
          return;
        }
      }
    }
  }

  private Map<?, ?> withRetention(Map<?, ?> listed) {
    if (listed.containsKey("table")) {
      return listed;
    }
    String path = Paths.RETENTION + listed.get("path");
    Map<Object, Object> policy =
        new LinkedHashMap<>(
            idle.retentionOf(listed)
                .orElseGet(() -> new Retries().retry(() -> gateway.get(path).map())));
    policy.keySet().removeAll(STATUS_FIELDS);
    Map<Object, Object> options = new LinkedHashMap<>(listed);
    options.put(Backup.RETENTION_FIELD, policy);
    return options;
  }

  /** Collects the tokens. Returns empty if tokens are off. */
  Optional<Part> tokens() throws IOException {
    Part part = new Part(Json.object("path", TOKENS, "table", true), new ArrayList<>());
    try {
      part.pieces().addAll(archiveTable(part, "?backup"));
      return Optional.of(part);
    } catch (CommandFailure e) {
      if (e.exitCode() == ExitCode.NOT_FOUND) {
        return Optional.empty();
      }
      throw e.withSubject("the tokens");
    }
  }

  /** Returns the object of an interrupted backup that begins at a position, if there is one. */
  private Optional<Piece> checkpointed(Part part, DomainPosition from) {
    return before.checkpointsOf(part.options()).stream()
        .filter(
            checkpoint ->
                from.cursor().equals(checkpoint.options().get(FROM))
                    && from.after() == Reply.number(checkpoint.options(), AFTER))
        .map(checkpoint -> checkpoint.pieces().get(0))
        .filter(piece -> piece.next().after() == 0)
        .findFirst();
  }

  private List<Piece> archiveTable(Part part, String query) throws IOException {
    String path = Paths.TABLES + part.path() + query;
    List<Piece> pieces = new ArrayList<>();
    collect(part, DomainPosition.FIRST, from -> new TableEntries(gateway, path), pieces);
    return pieces;
  }

  private Read archiveDomain(Part part, DomainPosition begin, String query) throws IOException {
    String path = Paths.DOMAINS + "/" + part.path();
    String limited = unavailable < MAX_AWAITED ? query : query + "&timeout=5000";
    List<Piece> pieces = new ArrayList<>();
    try {
      DomainPosition end =
          collect(
              part,
              begin,
              from -> new DomainEntries(gateway, path, from, false, limited, retries()),
              pieces);
      return new Read(pieces, Optional.empty(), Optional.of(end).filter(any -> query.isEmpty()));
    } catch (CommandFailure e) {
      return new Read(pieces, Optional.of(e));
    }
  }

  private Retries retries() {
    Duration limit = unavailable < MAX_AWAITED ? retryLimit : Duration.ZERO;
    return new Retries(limit, limit);
  }

  /**
   * Reads entries, adds their pieces to a list, and returns the position after them. Restarts a
   * table after an interruption.
   */
  private DomainPosition collect(
      Part part,
      DomainPosition begin,
      Function<DomainPosition, EntrySource> openSource,
      List<Piece> pieces)
      throws IOException {
    Retries retries = retries();
    while (true) {
      DomainPosition position = begin;
      try (EntrySource from = openSource.apply(position)) {
        PieceWriter writer = new PieceWriter(from, part.isTable());
        while (writer.hasMore()) {
          Piece piece = writer.next();
          checkpoint(part, position, piece);
          pieces.add(piece);
          position = piece.next();
        }
        return from.position();
      } catch (CommandFailure e) {
        if (!part.isTable()) {
          // The source has already exhausted its retries.
          throw e;
        }
        pieces.clear();
        retries.backOff(e);
      }
    }
  }

  private void checkpoint(Part part, DomainPosition from, Piece piece) throws IOException {
    Map<String, Object> options = Json.object(FROM, from.cursor(), AFTER, from.after());
    part.options().forEach((name, value) -> options.put(name.toString(), value));
    archive.checkpoint(before.begin(), new Part(options, List.of(piece)));
  }

  private void reportBytes(long added) {
    synchronized (progress) {
      bytes += added;
      progress.update(bytes);
    }
  }

  /** A writer of entries to objects of about the same size. */
  private final class PieceWriter {

    private final EntrySource from;
    private final boolean isTable;
    private Optional<Entry> entry = Optional.empty();
    private Optional<CommandFailure> failure = Optional.empty();
    private boolean isAtEnd;
    private long length;
    private long count;

    PieceWriter(EntrySource from, boolean isTable) {
      this.from = from;
      this.isTable = isTable;
    }

    boolean hasMore() throws IOException {
      if (entry.isEmpty() && !isAtEnd) {
        advance();
      }
      if (entry.isEmpty() && failure.isPresent()) {
        throw failure.get();
      }
      return entry.isPresent();
    }

    /** Reads the next entry. If a domain has a cursor before a failure, an object ends there. */
    private void advance() throws IOException {
      try {
        entry = from.next();
      } catch (CommandFailure e) {
        if (isTable || from.position().after() > 0) {
          throw e;
        }
        entry = Optional.empty();
        failure = Optional.of(e);
      }
      isAtEnd = entry.isEmpty();
    }

    Piece next() throws IOException {
      length = 0;
      count = 0;
      Archive.Added object = archive.addObject(compresses, this::writeTo);
      entries.addAndGet(count);
      DomainPosition next =
          entry.isPresent() ? DomainPosition.at(from.position().cursor()) : from.position();
      return new Piece(object.name(), object.size(), count, next);
    }

    private void writeTo(OutputStream out) throws IOException {
      while (entry.isPresent()) {
        Entry current = entry.get();
        rateLimit.copy(current, out);
        long added = (long) current.head().length + current.length();
        count++;
        length += added;
        reportBytes(added);
        DomainPosition before = from.position();
        advance();
        if (length >= OBJECT_BYTES && isAtCursor(before)) {
          break;
        }
      }
      out.write(EntryStream.end());
    }

    /**
     * Whether there is a cursor before the next entry. A number of entries after a cursor would
     * denote a different position once some of them are erased or have expired.
     */
    private boolean isAtCursor(DomainPosition before) {
      DomainPosition now = from.position();
      return now.after() == 0 || (now.after() == 1 && !now.cursor().equals(before.cursor()));
    }
  }
}
