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

  /** A chunk, with the fields that the nodes report for its replicas. */
  private record Chunk(
      String domain, long number, String id, boolean isOpen, List<Map<?, ?>> replicas) {

    /** Returns the chunk of a replica, or the first chunk of a domain in the list of domains. */
    static Chunk of(Map<?, ?> fields) {
      boolean isReplica = fields.containsKey("chunk");
      return new Chunk(
          String.valueOf(fields.get("domain")),
          isReplica ? Reply.number(fields, "chunk") : 0,
          String.valueOf(fields.get("id")),
          !isReplica || Reply.is(fields, "open"),
          new ArrayList<>());
    }

    private long max(String field) {
      return replicas.stream().mapToLong(replica -> Reply.number(replica, field)).max().orElse(0);
    }

    boolean isOwned() {
      return replicas.stream().anyMatch(replica -> Reply.is(replica, "owner"));
    }

    boolean isHealthy() {
      return !replicas.isEmpty()
          && replicas.size() == max("target_replicas")
          && replicas.stream().allMatch(Chunk::isHealthy);
    }

    private static boolean isHealthy(Map<?, ?> replica) {
      return Reply.is(replica, "voter")
          && Reply.number(replica, "replicas") == Reply.number(replica, "target_replicas")
          && Reply.is(replica, "assigned")
          && (!Reply.is(replica, "owner") || Reply.is(replica, "preferred_owner"))
          && Reply.number(replica, "behind") == 0;
    }

    /** Returns the node of a replica, with the marks that {@code ringo domains --help} explains. */
    private static String location(Map<?, ?> replica) {
      long last = Reply.number(replica, "last");
      long percent = 100 * last / Math.max(1, last + Reply.number(replica, "behind"));
      return shortName(String.valueOf(replica.get("node")))
          + (Reply.is(replica, "owner") ? "*" : "")
          + (Reply.is(replica, "voter") ? "" : "(" + percent + "%)")
          + (Reply.is(replica, "assigned") ? "" : "-");
    }

    String state(Set<Object> tables) {
      String state = tables.contains(domain) ? "table" : isOpen ? "open" : "sealed";
      return replicas.isEmpty() ? "unavailable" : state;
    }
  }

  @Command(
      name = "domains",
      description =
          "Prints the chunks of all domains and tables, and the nodes with their replicas."
              + " * marks the owner, a percentage a replica that is catching up, and - a replica"
              + " that is about to move.",
      footer = {"  ringo domains", "  ringo domains --json | jq -r 'select(.healthy | not).id'"})
  static void domains(@Mixin GatewayClient gateway, @Mixin JsonOption json) throws IOException {
    Map<String, Chunk> chunks = new LinkedHashMap<>();
    long owners = 0;
    for (Map<?, ?> node : gateway.get(Paths.NODES).rows()) {
      if (node.get("owners") == null) {
        // The node is unresponsive, so its replicas cannot be listed.
        continue;
      }
      owners += Reply.number(node, "owners");
      Request replicas = gateway.get(Paths.domainsOn(String.valueOf(node.get("node"))) + "&detail");
      // The node may have left after the nodes were listed.
      for (Map<?, ?> replica : replicas.isFound() ? replicas.rows() : List.<Map<?, ?>>of()) {
        chunks
            .computeIfAbsent(String.valueOf(replica.get("id")), id -> Chunk.of(replica))
            .replicas()
            .add(replica);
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
      long entries = chunk.max("num_entries");
      List<String> locations = chunk.replicas().stream().map(Chunk::location).toList();
      table.add(
          Paths.display(chunk.domain(), PercentEncoding.encode(chunk.domain())),
          chunk.number(),
          chunk.id(),
          state,
          entries,
          locations.isEmpty() ? null : String.join(" ", locations));
      Map<String, Object> row = Json.object("domain", chunk.domain(), "chunk", chunk.number());
      row.putAll(Json.object("id", chunk.id(), "state", state, "entries", entries));
      row.putAll(Json.object("healthy", chunk.isHealthy(), "replicas", chunk.replicas()));
      rows.add(row);
    }
    json.print(table, rows);
    if (json.isEnabled()) {
      return;
    }
    long healthy = chunks.values().stream().filter(Chunk::isHealthy).count();
    System.out.println("healthy: " + healthy + " of " + chunks.size());
    long ownersWithoutReplica = owners - chunks.values().stream().filter(Chunk::isOwned).count();
    if (ownersWithoutReplica > 0) {
      System.out.println(
          ownersWithoutReplica + " owners are on nodes without a replica of their chunks");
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
