package dev.ringo.node.cli.remote;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.ExitCode;
import dev.ringo.node.cli.Json;
import dev.ringo.ring.BuiltInTables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Backups at one target that share entries. The cluster keeps them in a table, as it has no access
 * to the target, and has to name the backups that may hold an erased key.
 *
 * @param begin no entry of these backups was read before this time
 * @param first the time in the name of the oldest backup
 * @param last the time in the name of the newest backup
 */
public record KnownBackups(String target, Instant begin, String first, String last, long number) {

  private static final String TABLE = BuiltInTables.BACKUPS.toString();

  /** Returns these backups with a newer one. */
  public KnownBackups with(String backup) {
    return new KnownBackups(target, begin, first, backup, number + 1);
  }

  /** Replaces the cluster's record of the backups at a target. */
  public static void set(String targetId, List<KnownBackups> backups, GatewayClient gateway) {
    List<Map<String, Object>> lines =
        backups.stream()
            .map(
                some ->
                    Json.object(
                        "target", some.target,
                        "begin", some.begin.toString(),
                        "first", some.first,
                        "last", some.last,
                        "number", some.number))
            .toList();
    byte[] value = Json.text(lines).getBytes(StandardCharsets.UTF_8);
    new Retries()
        .retry(
            () -> {
              try {
                return set(targetId, value, gateway);
              } catch (CommandFailure e) {
                if (e.exitCode() != ExitCode.NOT_FOUND) {
                  throw e;
                }
                String create = Paths.table(TABLE) + "?create&partitions=1&replicas=all";
                gateway.post(create).text();
                return set(targetId, value, gateway);
              }
            });
  }

  private static boolean set(String targetId, byte[] value, GatewayClient gateway) {
    Request request = gateway.request("PUT", Paths.tableItem(TABLE, targetId));
    request.set(() -> request.send(value));
    return true;
  }

  /** Returns the backups at all targets. */
  static List<KnownBackups> all(GatewayClient gateway) throws IOException {
    return byTarget(gateway).values().stream().flatMap(List::stream).toList();
  }

  /** Removes the backups at a target from the cluster's record, after the target was deleted. */
  static void forget(String target, GatewayClient gateway) throws IOException {
    List<String> gone = new ArrayList<>();
    byTarget(gateway)
        .forEach(
            (path, backups) -> {
              if (backups.stream().anyMatch(some -> some.target.equals(target))) {
                gone.add(path);
              }
            });
    if (gone.isEmpty()) {
      throw CommandFailure.notFound(
          "no backups are known in " + target + ": use a location that 'ringo erasures' prints");
    }
    gone.forEach(path -> gateway.request("DELETE", Paths.table(TABLE) + "/" + path).text());
  }

  /** Returns the backups at each target, by the target's percent-encoded id. */
  private static Map<String, List<KnownBackups>> byTarget(GatewayClient gateway)
      throws IOException {
    Map<String, List<KnownBackups>> byTarget = new LinkedHashMap<>();
    try {
      gateway
          .get(Paths.table(TABLE))
          .list(
              "backups",
              entry ->
                  byTarget.put(
                      String.valueOf(entry.get("path")), in(String.valueOf(entry.get("value")))));
    } catch (CommandFailure e) {
      if (e.exitCode() != ExitCode.NOT_FOUND) {
        throw e;
      }
      // There is no table before the first backup.
    }
    return byTarget;
  }

  private static List<KnownBackups> in(String value) {
    String json = new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
    return Reply.list(Reply.parse(json)).stream()
        .map(Reply::map)
        .map(
            line ->
                new KnownBackups(
                    String.valueOf(line.get("target")),
                    Instant.parse(String.valueOf(line.get("begin"))),
                    String.valueOf(line.get("first")),
                    String.valueOf(line.get("last")),
                    Reply.number(line, "number")))
        .toList();
  }
}
