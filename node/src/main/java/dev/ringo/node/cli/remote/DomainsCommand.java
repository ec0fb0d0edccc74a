package dev.ringo.node.cli.remote;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.JsonOption;
import dev.ringo.node.cli.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

public final class DomainsCommand {

  private DomainsCommand() {}

  /** A chunk, with the fields that the nodes report for its copies. */
  private record Chunk(
      String domain, long number, String id, boolean isOpen, List<Map<?, ?>> copies) {

    /** Returns the chunk of a copy, or the first chunk of a domain in the list of domains. */
    static Chunk of(Map<?, ?> fields) {
      boolean isCopy = fields.containsKey("chunk");
      return new Chunk(
          String.valueOf(fields.get("domain")),
          isCopy ? Reply.number(fields, "chunk") : 0,
          String.valueOf(fields.get("id")),
          !isCopy || Reply.is(fields, "open"),
          new ArrayList<>());
    }

    private long most(String field) {
      return copies.stream().mapToLong(copy -> Reply.number(copy, field)).max().orElse(0);
    }

    boolean isOwned() {
      return copies.stream().anyMatch(copy -> Reply.is(copy, "owner"));
    }

    boolean isInOrder() {
      return !copies.isEmpty()
          && copies.size() == most("target_replicas")
          && copies.stream().allMatch(Chunk::isInOrder);
    }

    private static boolean isInOrder(Map<?, ?> copy) {
      return Reply.is(copy, "voter")
          && Reply.number(copy, "replicas") == Reply.number(copy, "target_replicas")
          && Reply.is(copy, "assigned")
          && (!Reply.is(copy, "owner") || Reply.is(copy, "preferred_owner"))
          && Reply.number(copy, "behind") == 0;
    }

    /** Returns the node of a copy, with the marks that {@code ringo domains --help} explains. */
    private static String place(Map<?, ?> copy) {
      long last = Reply.number(copy, "last");
      long filled = 100 * last / Math.max(1, last + Reply.number(copy, "behind"));
      return shortName(String.valueOf(copy.get("node")))
          + (Reply.is(copy, "owner") ? "*" : "")
          + (Reply.is(copy, "voter") ? "" : "(" + filled + "%)")
          + (Reply.is(copy, "assigned") ? "" : "-");
    }

    String state(Set<Object> tables) {
      String whole = tables.contains(domain) ? "table" : isOpen ? "open" : "sealed";
      return copies.isEmpty() ? "unavailable" : whole;
    }
  }

  @Command(
      name = "domains",
      description =
          "Prints the chunks of all domains and tables, and the nodes with their replicas."
            + " * marks the owner, a percentage a replica that is catching up, and - a replica"
            + " that is about to move.",
      footer = {"  ringo domains", "  ringo domains --json | jq -r 'select(.in_order | not).id'"})
  static void domains(@Mixin GatewayClient gateway, @Mixin JsonOption json) throws IOException {
    Map<String, Chunk> chunks = new LinkedHashMap<>();
    long owners = 0;
    for (Map<?, ?> node : gateway.get(Paths.NODES).rows()) {
      if (node.get("owners") == null) {
        // The node does not answer, so that its copies cannot be listed.
        continue;
      }
      owners += Reply.number(node, "owners");
      Request copies = gateway.get(Paths.domainsOn(String.valueOf(node.get("node"))) + "&detail");
      // The node may have left after the nodes were listed.
      for (Map<?, ?> copy : copies.isFound() ? copies.rows() : List.<Map<?, ?>>of()) {
        chunks
            .computeIfAbsent(String.valueOf(copy.get("id")), id -> Chunk.of(copy))
            .copies()
            .add(copy);
      }
    }
    Set<Object> tables = new HashSet<>();
    for (Map<?, ?> line : gateway.get(Paths.DOMAINS).list("domains")) {
      chunks.computeIfAbsent(String.valueOf(line.get("id")), id -> Chunk.of(line));
      if (line.containsKey("table")) {
        tables.add(line.get("domain"));
      }
    }
    TextTable table = new TextTable("domain", "chunk", "id", "state", "entries", "replicas on");
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Chunk chunk : sorted(chunks.values())) {
      String state = chunk.state(tables);
      long entries = chunk.most("num_entries");
      List<String> places = chunk.copies().stream().map(Chunk::place).toList();
      table.add(
          Paths.shown(chunk.domain(), PercentEncoding.encode(chunk.domain())),
          chunk.number(),
          chunk.id(),
          state,
          entries,
          places.isEmpty() ? null : String.join(" ", places));
      Map<String, Object> row = Json.object("domain", chunk.domain(), "chunk", chunk.number());
      row.putAll(Json.object("id", chunk.id(), "state", state, "entries", entries));
      row.putAll(Json.object("healthy", chunk.isInOrder(), "replicas", chunk.copies()));
      rows.add(row);
    }
    json.print(table, rows);
    if (json.isWanted()) {
      return;
    }
    long inOrder = chunks.values().stream().filter(Chunk::isInOrder).count();
    System.out.println("in order: " + inOrder + " of " + chunks.size());
    long away = owners - chunks.values().stream().filter(Chunk::isOwned).count();
    if (away > 0) {
      System.out.println(away + " owners are on nodes without a replica of their chunks");
    }
  }

  private static List<Chunk> sorted(Collection<Chunk> chunks) {
    return chunks.stream()
        .sorted(Comparator.comparing(Chunk::domain).thenComparingLong(chunk -> chunk.number()))
        .toList();
  }

  /** Shortens {@code ringo-<32 hex digits>@<host>} to the part that tells nodes apart. */
  private static String shortName(String node) {
    return node.replaceFirst("^ringo-(\\p{XDigit}{8})\\p{XDigit}{24}@.*", "$1");
  }
}
