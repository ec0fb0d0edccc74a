package dev.ringo.node.cli.remote;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.JsonOption;
import dev.ringo.node.cli.TextTable;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that erase keys, and list nodes and backups that may still hold erased keys. */
public final class ErasureCommands {

  private ErasureCommands() {}

  @Command(
      name = "erase",
      description =
          "Erases all values of a key from the files of all nodes. This cannot be undone."
              + " Later puts of the key are not affected. Backups keep the values; the command"
              + " lists those that may contain them.",
      footer = "  ringo erase archive ada@example.com")
  static void erase(
      @Parameters(paramLabel = "DOMAIN", description = "An existing domain.") String domain,
      @Parameters(paramLabel = "KEY", description = "The key.") String key,
      @Mixin GatewayClient gateway,
      @Mixin JsonOption json)
      throws IOException {
    Map<?, ?> erased = gateway.request("DELETE", Paths.item(domain, key)).map();
    StringBuilder text = new StringBuilder();
    text.append("erased: ").append(erased.get("values")).append(" values, on ");
    text.append(Reply.list(erased.get("done")).size()).append(" nodes");
    Reply.list(erased.get("working")).forEach(node -> text.append("\nworking: ").append(node));
    Reply.list(erased.get("unreachable"))
        .forEach(
            node -> text.append("\nunreachable, will erase them when it is back: ").append(node));
    Map<Object, Object> fields = new LinkedHashMap<>(erased);
    try {
      List<Map<String, Object>> backups = olderThan(erased, KnownBackups.all(gateway));
      backups.forEach(some -> text.append("\nmay be in backups: ").append(describe(some)));
      fields.put("backups", backups);
    } catch (CommandFailure e) {
      text.append("\nmay be in backups, which are unknown: ").append(e.getMessage());
    }
    json.report(text.toString(), fields);
  }

  @Command(
      name = "erasures",
      description =
          "Prints all erasures, their progress on the nodes, and the backups that may still"
              + " have the values.",
      footer = {
        "  ringo erasures",
        "  ringo erasures --forget /backup/old    after you removed that directory"
      })
  static void erasures(
      @Option(
              names = "--forget",
              paramLabel = "TARGET",
              description =
                  "Stops listing the backups in this directory or bucket, after you have removed"
                      + " it.")
          String removedTarget,
      @Mixin GatewayClient gateway,
      @Mixin JsonOption json)
      throws IOException {
    if (removedTarget != null) {
      KnownBackups.forget(removedTarget, gateway);
    }
    List<Map<?, ?>> erasures = gateway.get("/mon/erasures").list("erasures");
    List<KnownBackups> known = erasures.isEmpty() ? List.of() : KnownBackups.all(gateway);
    TextTable table =
        new TextTable(
            "time", "domain", "id", "done", "working", "unreachable", "may be in backups");
    List<Map<?, ?>> rows = new ArrayList<>();
    for (Map<?, ?> erasure : erasures) {
      List<Map<String, Object>> backups = olderThan(erasure, known);
      Map<Object, Object> row = new LinkedHashMap<>(erasure);
      row.put("backups", backups);
      rows.add(row);
      table.add(
          erasure.get("time"),
          Paths.display(String.valueOf(erasure.get("domain")), String.valueOf(erasure.get("path"))),
          erasure.get("id"),
          Reply.list(erasure.get("done")).size(),
          Reply.list(erasure.get("working")).size(),
          Reply.list(erasure.get("unreachable")).size(),
          backups.isEmpty()
              ? "none"
              : backups.stream().map(ErasureCommands::describe).collect(Collectors.joining("; ")));
    }
    json.print(table, rows);
  }

  /** Returns the backups with entries that were read before an erasure. */
  private static List<Map<String, Object>> olderThan(Map<?, ?> erasure, List<KnownBackups> known) {
    Instant time = Instant.parse(String.valueOf(erasure.get("time")));
    return known.stream()
        .filter(backups -> !backups.begin().isAfter(time))
        .map(
            backups ->
                Json.object(
                    "target", backups.target(),
                    "backups", backups.number(),
                    "first", backups.first(),
                    "last", backups.last()))
        .toList();
  }

  private static String describe(Map<String, Object> backups) {
    boolean isOne = backups.get("first").equals(backups.get("last"));
    return backups.get("target")
        + ": "
        + backups.get("first")
        + (isOne ? "" : " to " + backups.get("last") + ", " + backups.get("backups") + " in total");
  }
}
