package dev.ringo.node.cli.remote;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.node.cli.CommandFailure;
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
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

public final class DomainsCommand {

  private static final long DEFAULT_ROWS = 100;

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
      return Reply.is(replica, "in_sync")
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
          + (Reply.is(replica, "in_sync") ? "" : "(" + percent + "%)")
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
              + " that is about to move. If there are more chunks than --limit, prints a summary of"
              + " the largest domains instead.",
      footer = {
        "  ringo domains",
        "  ringo domains events --before 5000",
        "  ringo domains --json | jq -r 'select(.healthy | not).id'"
      })
  static void domains(
      @Parameters(
              paramLabel = "DOMAIN",
              arity = "0..1",
              description = "Prints only the newest chunks of this domain or table.")
          Optional<String> domain,
      @Option(
              names = "--before",
              paramLabel = "CHUNK",
              description = "Prints the chunks of DOMAIN before this number.")
          Optional<Long> before,
      @Option(
              names = "--limit",
              paramLabel = "ROWS",
              description = "Maximum number of rows. Default: 100, or no limit with --json.")
          Optional<Long> limit,
      @Mixin GatewayClient gateway,
      @Mixin JsonOption json)
      throws IOException {
    long maxRows = limit.orElse(json.isEnabled() ? Long.MAX_VALUE : DEFAULT_ROWS);
    if (maxRows < 1 || before.orElse(1L) < 1) {
      throw CommandFailure.usage("--limit and --before must be at least 1");
    } else if (domain.isPresent()) {
      printPage(domain.get(), before.orElse(Long.MAX_VALUE), maxRows, gateway, json);
      return;
    } else if (before.isPresent()) {
      throw CommandFailure.usage("--before requires a DOMAIN");
    }
    List<Map<?, ?>> domains = gateway.get(Paths.DOMAINS).list("domains");
    if (chunksOf(domains) > maxRows) {
      printSummary(maxRows, gateway, json);
    } else {
      printAll(domains, gateway, json);
    }
  }

  private static long chunksOf(List<Map<?, ?>> domains) {
    return domains.stream().mapToLong(line -> Reply.number(line, "chunks")).sum();
  }

  /** Prints a row for each of the largest domains, without listing any replica. */
  private static void printSummary(long maxRows, GatewayClient gateway, JsonOption json)
      throws IOException {
    List<Map<?, ?>> domains = gateway.get(Paths.DOMAINS + "?size").list("domains");
    List<Map<?, ?>> largest =
        domains.stream()
            .sorted(Comparator.comparingLong(DomainsCommand::sizeOf).reversed())
            .limit(maxRows)
            .toList();
    TextTable table = new TextTable("domain", "chunks", "entries", "size", "replicas");
    for (Map<?, ?> line : largest) {
      table.add(
          Paths.display(String.valueOf(line.get("domain")), String.valueOf(line.get("path"))),
          line.get("chunks"),
          line.get("entries"),
          line.containsKey("size") ? ProgressLines.bytes(sizeOf(line)) : null,
          line.get("replicas"));
    }
    json.print(table, largest);
    if (!json.isEnabled()) {
      Map<?, ?> health = gateway.get(Paths.HEALTH).map();
      System.out.println(health.get("state") + ": " + health.get("summary"));
      System.out.printf(
          "%s of %s domains and tables shown; list chunks with 'ringo domains DOMAIN'%n",
          largest.size(), domains.size());
    }
  }

  /** A domain without a reachable replica has no size, and is listed first. */
  private static long sizeOf(Map<?, ?> domain) {
    return domain.containsKey("size") ? Reply.number(domain, "size") : Long.MAX_VALUE;
  }

  private static void printPage(
      String domain, long before, long maxRows, GatewayClient gateway, JsonOption json)
      throws IOException {
    Map<?, ?> line =
        gateway.get(Paths.listingOf(domain)).list("domains").stream()
            .findAny()
            .orElseThrow(
                () -> CommandFailure.notFound("no such domain: list domains with 'ringo ls'"));
    long end = Math.min(before, Reply.number(line, "chunks"));
    long first = Math.max(0, end - maxRows);
    Map<String, Chunk> chunks = new LinkedHashMap<>();
    addReplicas(gateway.get(Paths.replicasOf(domain, first, end - 1)), chunks);
    printChunks(chunks.values(), List.of(line), json);
    if (!json.isEnabled() && chunks.size() < end - first) {
      System.out.println("expired or unavailable: " + (end - first - chunks.size()));
    }
    if (!json.isEnabled() && first > 0) {
      System.out.println("earlier chunks: --before " + first);
    }
  }

  /** Adds nothing if the node has left, or the chunks have expired. */
  private static void addReplicas(Request replicas, Map<String, Chunk> chunks) {
    for (Map<?, ?> replica : replicas.isFound() ? replicas.rows() : List.<Map<?, ?>>of()) {
      chunks
          .computeIfAbsent(String.valueOf(replica.get("id")), id -> Chunk.of(replica))
          .replicas()
          .add(replica);
    }
  }

  private static void printAll(List<Map<?, ?>> domains, GatewayClient gateway, JsonOption json) {
    Map<String, Chunk> chunks = new LinkedHashMap<>();
    long owners = 0;
    for (Map<?, ?> node : gateway.get(Paths.NODES).rows()) {
      if (node.get("owners") == null) {
        // The node is unresponsive, so its replicas cannot be listed.
        continue;
      }
      owners += Reply.number(node, "owners");
      Request replicas = gateway.get(Paths.domainsOn(String.valueOf(node.get("node"))) + "&detail");
      addReplicas(replicas, chunks);
    }
    for (Map<?, ?> line : domains) {
      chunks.computeIfAbsent(String.valueOf(line.get("id")), id -> Chunk.of(line));
    }
    printChunks(chunks.values(), domains, json);
    long ownersWithoutReplica = owners - chunks.values().stream().filter(Chunk::isOwned).count();
    if (!json.isEnabled() && ownersWithoutReplica > 0) {
      System.out.println(
          ownersWithoutReplica + " owners are on nodes without a replica of their chunks");
    }
  }

  private static void printChunks(
      Collection<Chunk> chunks, List<Map<?, ?>> domains, JsonOption json) {
    Set<Object> tables = new HashSet<>();
    for (Map<?, ?> line : domains) {
      if (line.containsKey("table")) {
        tables.add(line.get("domain"));
      }
    }
    TextTable table = new TextTable("domain", "chunk", "id", "state", "entries", "replicas on");
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Chunk chunk : sorted(chunks)) {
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
    if (!json.isEnabled()) {
      long healthy = chunks.stream().filter(Chunk::isHealthy).count();
      System.out.println("healthy: " + healthy + " of " + chunks.size());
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
