package dev.ringo.node.backup;

import dev.ringo.node.bulk.DomainPosition;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.remote.Reply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The list of a backup's contents, as lines of JSON: each domain or table, and then its pieces.
 *
 * @param begin no entry was read before this time, that of the last full backup
 * @param erased the keys that were erased before the backup
 * @param incomplete the paths of the parts that lack their last entries, which could not be read
 */
record Backup(Instant begin, ErasedIds erased, List<String> incomplete, List<Part> parts) {

  private static final long FORMAT = 1;
  private static final String OBJECT = "object";
  private static final String INCOMPLETE = "incomplete";

  /** The field with the rules of a domain. */
  static final String RULES = "rules";

  /** Fields of a domain's line that are not options of its creation. */
  private static final Set<String> DESCRIPTION =
      Set.of("domain", "path", "id", "creation", "chunks", "table", RULES);

  /**
   * Some entries of a domain or table, stored as one object.
   *
   * @param next the position in the domain after these entries
   */
  record Piece(String object, long size, long entries, DomainPosition next) {

    private static Piece of(String list, Map<?, ?> line) {
      String object = String.valueOf(line.get(OBJECT));
      if (!object.matches("\\p{XDigit}{64}")) {
        throw CommandFailure.failed(
            ("%s refers to the object '%s', which is not a SHA-256 digest; remove this"
            + " manifest")
                .formatted(list, object));
      }
      return new Piece(
          object,
          Reply.number(line, "size"),
          Reply.number(line, "entries"),
          new DomainPosition(String.valueOf(line.get("next")), Reply.number(line, "after")));
    }

    private Map<String, Object> line() {
      Map<String, Object> line = Json.object(OBJECT, object, "size", size, "entries", entries);
      line.put("next", next.cursor());
      line.put("after", next.after());
      return line;
    }
  }

  /**
   * A domain or table.
   *
   * @param options its fields in the gateway's list
   */
  record Part(Map<?, ?> options, List<Piece> pieces) {

    String path() {
      return String.valueOf(options.get("path"));
    }

    boolean isTable() {
      return Boolean.TRUE.equals(options.get("table"));
    }

    /** Whether a domain or table is the same one, and not an earlier one of the same name. */
    boolean isOf(Map<?, ?> other) {
      return Stream.of("path", "id", "creation")
          .allMatch(field -> Objects.equals(options.get(field), other.get(field)));
    }

    /** Returns the query that creates the domain or table with its options. */
    String creating() {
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
     * Returns the queries that set the rules of the domain, one for each request.
     *
     * @param existing the names of the rules that the domain has, and keeps. Holds are added
     */
    List<String> ruling(Set<?> existing) {
      List<String> queries = new ArrayList<>();
      if (options.get(RULES) instanceof Map<?, ?> rules) {
        rules.forEach(
            (rule, value) -> {
              if (value instanceof List<?> holds) {
                holds.forEach(key -> queries.add("?hold=" + key));
              } else if (!existing.contains(rule)) {
                queries.add("?" + rule + "=" + value);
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

  /** Returns the paths of the parts that have their last entries. */
  Set<String> whole() {
    return parts.stream()
        .map(Part::path)
        .filter(path -> !incomplete.contains(path))
        .collect(Collectors.toSet());
  }

  Stream<Piece> pieces() {
    return parts.stream().flatMap(part -> part.pieces().stream());
  }

  void writeTo(OutputStream out) throws IOException {
    Map<String, Object> head = Json.object("format", FORMAT, "begin", begin.toString());
    head.put("erased", erased.seconds());
    head.put(INCOMPLETE, incomplete);
    write(head, out);
    for (Part part : parts) {
      write(part.options(), out);
      for (Piece piece : part.pieces()) {
        write(piece.line(), out);
      }
    }
  }

  private static void write(Map<?, ?> line, OutputStream out) throws IOException {
    out.write((Json.text(line) + '\n').getBytes(StandardCharsets.UTF_8));
  }

  static Backup readFrom(String list, InputStream in) throws IOException {
    List<Part> parts = new ArrayList<>();
    BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    Map<?, ?> head = Reply.map(String.valueOf(lines.readLine()));
    if (Reply.number(head, "format") > FORMAT) {
      throw CommandFailure.failed("this backup was created by a later release of Ringo");
    }
    Instant begin = Instant.parse(String.valueOf(head.get("begin")));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      Map<?, ?> fields = Reply.map(line);
      if (fields.containsKey(OBJECT)) {
        parts.get(parts.size() - 1).pieces().add(Piece.of(list, fields));
      } else {
        parts.add(new Part(fields, new ArrayList<>()));
      }
    }
    List<String> incomplete =
        head.get(INCOMPLETE) instanceof List<?> paths
            ? paths.stream().map(String::valueOf).toList()
            : List.of();
    return new Backup(begin, ErasedIds.of(head.get("erased")), incomplete, parts);
  }
}
