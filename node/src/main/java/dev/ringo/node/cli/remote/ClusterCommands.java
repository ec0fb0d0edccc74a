package dev.ringo.node.cli.remote;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.ExitCode;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.JsonOption;
import dev.ringo.node.cli.TextTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the cluster and its nodes. */
public final class ClusterCommands {

  private static final String SCRUB = "/mon/ring/scrub";
  private static final String LEAVE = "/mon/ring/leave";
  private static final String COMMAND = "Ringo-Command";
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LEAVE_TIMEOUT = Duration.ofMinutes(4);

  private ClusterCommands() {}

  @Command(
      name = "status",
      description =
          "Prints the state of the cluster. Exits with 1 unless all data is fully" + " replicated.",
      footer = {
        "  ringo status",
        "  ringo status --json | jq .state",
        "  ringo status > /dev/null || mail -s 'Ringo is not ok' root < /dev/null"
      })
  static int status(@Mixin GatewayClient gateway, @Mixin JsonOption json) {
    Map<?, ?> health = gateway.get(Paths.HEALTH).map();
    Object state = health.get("state");
    if (json.isEnabled()) {
      System.out.println(Json.text(health));
    } else {
      System.out.println(state + ": " + health.get("summary"));
      printNames("unavailable domains", health.get("unavailable_domains"));
      printNames("unavailable tables", health.get("unavailable_tables"));
      printNames("bring back", health.get("awaited_nodes"));
      printAdvice(health);
      printNames("public buckets", health.get("public_buckets"));
      printRemoval(health);
      printNodes(gateway.get(Paths.NODES).rows(), missing(health));
      if (health.get("metadata") instanceof Map<?, ?> log) {
        printMetadata(log);
      }
      if (health.get("rebuild") instanceof Map<?, ?> rebuild) {
        ProgressLines.countChanges(rebuild).forEach(System.out::println);
        ProgressLines.rebuild(rebuild).ifPresent(System.out::println);
      }
      if (health.get("index") instanceof Map<?, ?> index) {
        ProgressLines.index(index).ifPresent(System.out::println);
      }
      if (health.get("certificate") instanceof Map<?, ?> first) {
        System.out.println(
            "certificate: valid until " + first.get("expires") + " on " + first.get("node"));
      }
      if (health.get("backup") instanceof Map<?, ?> backup) {
        System.out.println(ProgressLines.backup(backup));
      }
      printStats(health);
    }
    return "ok".equals(state) ? ExitCode.OK : ExitCode.FAILED;
  }

  private static void printNames(String label, Object field) {
    if (field instanceof List<?> names) {
      System.out.println(
          names.stream().map(String::valueOf).collect(Collectors.joining(", ", label + ": ", "")));
    }
  }

  private static void printAdvice(Map<?, ?> health) {
    if (health.get("since") != null) {
      System.out.println("since: " + health.get("since"));
    }
    if (health.get("advice") instanceof Map<?, ?> advice) {
      System.out.println("impact: " + advice.get("works"));
      System.out.println("action: " + advice.get("todo"));
      System.out.println("    " + advice.get("command"));
    }
  }

  private static void printMetadata(Map<?, ?> log) {
    System.out.println(
        log.containsKey("leader")
            ? "metadata log: %s of %s voters up, offset %s"
                .formatted(log.get("voters_up"), log.get("voters"), log.get("offset"))
            : "metadata log: no leader; " + log.get("problem"));
    for (Object listed : Reply.list(log.get("copies"))) {
      Map<?, ?> copy = Reply.map(listed);
      String lag = copy.containsKey("lag") ? "lag " + copy.get("lag") : "unreachable";
      System.out.printf("    %-8s  %s  %s%n", copy.get("role"), copy.get("node"), lag);
    }
  }

  private static void printRemoval(Map<?, ?> health) {
    for (String field : List.of("removal_paused", "removal_delayed")) {
      if (health.get(field) != null) {
        System.out.println(field.replace('_', ' ') + ": " + health.get(field));
      }
    }
  }

  private static void printNodes(List<Map<?, ?>> nodes, List<String> missing) {
    long responding = nodes.stream().filter(node -> Reply.is(node, "ok")).count();
    List<String> unresponsive =
        Stream.concat(
                nodes.stream()
                    .filter(node -> !Reply.is(node, "ok"))
                    .map(node -> String.valueOf(node.get("node"))),
                missing.stream())
            .distinct()
            .toList();
    System.out.printf(
        "nodes: %d of %d answer%s%n",
        responding,
        responding + unresponsive.size(),
        unresponsive.isEmpty() ? "" : ", not " + String.join(", ", unresponsive));
  }

  /** Returns the nodes that stopped or vanished without leaving, whether still members or not. */
  private static List<String> missing(Map<?, ?> health) {
    return health.get("missing_nodes") instanceof List<?> nodes
        ? nodes.stream().map(node -> String.valueOf(Reply.map(node).get("node"))).toList()
        : List.of();
  }

  private static void printStats(Map<?, ?> health) {
    health.forEach(
        (name, value) -> {
          if (value instanceof Number number && number.longValue() != 0 && !name.equals("nodes")) {
            System.out.println(String.valueOf(name).replace('_', ' ') + ": " + number);
          }
        });
    if (health.get("moving") instanceof List<?> moving) {
      moving.forEach(item -> System.out.println("moving: " + formatFields(Reply.map(item))));
    }
  }

  private static String formatFields(Map<?, ?> fields) {
    return fields.entrySet().stream()
        .map(field -> field.getKey() + " " + field.getValue())
        .collect(Collectors.joining(", "));
  }

  @Command(
      name = "ring",
      description =
          "Prints the nodes with their replicas, disks and memory. 'shards' is a node's"
              + " share of the ring, out of 1,024; 'error' says why a disk cannot be written.",
      footer = {
        "  ringo ring",
        "  ringo ring --url http://10.0.0.2:15000",
        "  ringo ring --json | jq -r 'select(.ok | not).node'"
      })
  static void ring(@Mixin GatewayClient gateway, @Mixin JsonOption json) {
    TextTable table =
        new TextTable(
            "node ok shards owners replicas used size memory damaged zone error".split(" ", -1));
    List<Map<?, ?>> nodes = gateway.get(Paths.NODES).rows();
    for (Map<?, ?> node : nodes) {
      List<?> disk = Reply.list(node.get("disk"));
      boolean known = disk.size() > 3;
      table.add(
          node.get("node"),
          Reply.is(node, "ok") ? "yes" : "no",
          Reply.is(node, "on_ring") ? node.get("shards") : null,
          node.get("owners"),
          node.get("replicas"),
          known ? disk.get(0) : null,
          known ? disk.get(2) : null,
          known ? disk.get(3) : null,
          node.get("damaged"),
          node.get("zone"),
          node.get("disk_error"));
    }
    json.print(table, nodes);
  }

  @Command(
      name = "scrub",
      description = "Verifies the data on all nodes' disks and repairs any damage.",
      footer = {
        "  ringo scrub             starts a scrub",
        "  ringo scrub --status    shows its progress"
      })
  static void scrub(
      @Option(names = "--status", description = "Shows the progress without starting a scrub.")
          boolean status,
      @Mixin GatewayClient gateway,
      @Mixin JsonOption json) {
    Request request = status ? gateway.get(SCRUB) : gateway.post(SCRUB).with(COMMAND, "scrub");
    List<Map<?, ?>> nodes = request.rows();
    TextTable table =
        new TextTable("node", "replicas", "left", "bytes read", "damaged", "repaired", "differing");
    for (Map<?, ?> node : nodes) {
      table.add(
          Stream.of("node", "replicas", "left", "bytes", "damaged", "repaired", "differing")
              .map(node::get)
              .toArray());
    }
    json.print(table, nodes);
    try {
      printUnresponsive(nodes, gateway);
    } catch (CommandFailure e) {
      System.err.println("ringo scrub: not known whether all nodes answered: " + e.getMessage());
    }
  }

  private static void printUnresponsive(List<Map<?, ?>> nodes, GatewayClient gateway) {
    Set<String> unresponsive = new TreeSet<>(missing(gateway.get(Paths.HEALTH).map()));
    gateway
        .get(Paths.NODES)
        .rows()
        .forEach(node -> unresponsive.add(String.valueOf(node.get("node"))));
    nodes.forEach(node -> unresponsive.remove(String.valueOf(node.get("node"))));
    if (!unresponsive.isEmpty()) {
      System.err.println(
          "ringo scrub: these nodes do not answer, or have no disk: "
              + String.join(", ", unresponsive));
    }
  }

  @Command(
      name = "leave",
      description =
          "Gracefully removes the node at --url from the cluster. Waits until it has handed"
              + " over its replicas and stopped. Exits with 1 if replicas remain.",
      footer = "  ringo leave --url http://10.0.0.2:15000")
  static void leave(@Mixin GatewayClient gateway, @Mixin JsonOption json)
      throws InterruptedException {
    gateway.requireOne();
    long replicas = reportLeaving(gateway.post(LEAVE).with(COMMAND, "leave").map(), json);
    long deadline = System.nanoTime() + LEAVE_TIMEOUT.toNanos();
    String lastError = "";
    while (System.nanoTime() - deadline < 0) {
      Thread.sleep(POLL_INTERVAL.toMillis());
      Request status = gateway.get(LEAVE);
      try {
        long before = replicas;
        replicas = reportLeaving(status.map(), json);
        if (replicas < before) {
          deadline = System.nanoTime() + LEAVE_TIMEOUT.toNanos();
        }
        lastError = "";
      } catch (CommandFailure failure) {
        if (status.isRefused()) {
          reportLeft(replicas, json);
          return;
        }
        // The node may still have replicas to hand over.
        lastError = ": " + failure.getMessage();
      }
    }
    throw CommandFailure.failed(
        "the node is still leaving, but has handed over nothing for "
            + LEAVE_TIMEOUT.toMinutes()
            + " minutes (see 'ringo status')"
            + lastError);
  }

  /** A node that has handed over all replicas says so before it closes its gateway. */
  private static void reportLeft(long replicas, JsonOption json) {
    if (replicas > 0) {
      throw CommandFailure.failed(
          "the node has stopped, and may not have handed over "
              + replicas
              + " replicas: keep its directory until the other nodes report ok in 'ringo status'");
    }
    json.report("left: the gateway is closed", Json.object("left", true));
  }

  /** Prints the progress, and returns the number of replicas that the node still has. */
  private static long reportLeaving(Map<?, ?> status, JsonOption json) {
    long replicas = Reply.number(status, "replicas");
    List<?> waitsFor = Reply.list(status.get("waiting_for"));
    json.report(
        "leaving: " + replicas + " replicas to be handed over " + waitsFor,
        Json.object("left", false, "replicas", replicas, "waiting_for", waitsFor));
    return replicas;
  }

  @Command(
      name = "confirm-recovery",
      description =
          "Resumes deletion, erasure and expiry after a majority was forgotten. First repeat"
              + " recent locks, legal holds and token revocations, which may have been lost.",
      footer = "  ringo confirm-recovery")
  static void confirmRecovery(@Mixin GatewayClient gateway, @Mixin JsonOption json) {
    json.report("confirmed", gateway.post("/mon/ring/recovery").with(COMMAND, "confirm").map());
  }

  @Command(
      name = "accept-loss",
      description =
          "Makes an unavailable domain or table continue from replicas that are out of sync. Without --yes it only reports what may be lost.",
      footer = {"  ringo status", "  ringo accept-loss archive --yes"})
  static void acceptLoss(
      @Mixin GatewayClient gateway,
      @Parameters(
              paramLabel = "DOMAIN",
              description = "A domain or table, as listed by 'ringo status'.")
          String name,
      @Option(names = "--yes", description = "Confirms the operation.") boolean confirmed) {
    if (confirmed) {
      Map<?, ?> reply =
          gateway
              .post("/mon/ring/accept-loss?name=" + PercentEncoding.encode(name))
              .with(COMMAND, "accept-loss")
              .map();
      System.out.println(
          "Chunks of "
              + name
              + " that continue from their remaining replicas: "
              + reply.get("chunks"));
      return;
    }
    Map<?, ?> health = gateway.get(Paths.HEALTH).map();
    if (Stream.of("unavailable_domains", "unavailable_tables")
        .noneMatch(field -> health.get(field) instanceof List<?> names && names.contains(name))) {
      throw CommandFailure.failed("'ringo status' does not list " + name + " as unavailable");
    }
    System.out.println(
        name + " would lose the writes that its remaining replicas have missed. This is final.");
    printNames("To lose nothing, bring back", health.get("awaited_nodes"));
    System.out.println("Nothing has been changed. Add --yes to accept the loss.");
  }

  @Command(
      name = "forget",
      description =
          "Forgets nodes that are permanently lost. Domains and tables continue from their"
              + " remaining replicas. Without --yes it only reports what may be lost.",
      footer = {
        "  ringo status",
        "  ringo forget ringo-30cd73cf81e27b3c65d35f53e4c79e26@10.0.0.2 --yes"
      })
  static void forget(
      @Mixin GatewayClient gateway,
      @Parameters(
              paramLabel = "NODE",
              description =
                  "A lost node, as listed by 'ringo status'. Without a majority, name all missing nodes.")
          List<String> names,
      @Option(names = "--yes", description = "Confirms the operation.") boolean confirmed) {
    Map<?, ?> health = gateway.get(Paths.HEALTH).map();
    List<String> nodes = names == null ? List.of() : names;
    if (nodes.isEmpty() && !"unavailable".equals(health.get("state"))) {
      throw CommandFailure.usage("name the lost nodes, as 'ringo status' lists them");
    }
    Map<?, ?> forecast =
        health.get("forget") instanceof Map<?, ?> given
            ? given
            : Map.of("nodes", List.of(), "risks", List.of());
    List<?> missingNodes = Reply.list(forecast.get("nodes"));
    for (String node : nodes) {
      if (!missingNodes.contains(node)) {
        throw CommandFailure.failed(
            node
                + " is not missing. Missing nodes: "
                + (missingNodes.isEmpty() ? "none" : missingNodes));
      }
    }
    System.out.println(
        "Without " + (nodes.isEmpty() ? "the lost votes" : String.join(", ", nodes)) + ":");
    List<?> risks = Reply.list(forecast.get("risks"));
    (risks.isEmpty() ? List.of("nothing is lost") : risks)
        .forEach(risk -> System.out.println("  " + risk));

    if (!confirmed) {
      System.out.println(
          "This is final: the cluster will refuse their directories. Make sure that they are shut down.");
      System.out.println("Nothing has been changed. Add --yes to continue without them.");
      return;
    }
    gateway
        .post("/mon/ring/forget?name=" + PercentEncoding.encode(String.join(",", nodes)))
        .with(COMMAND, "forget")
        .text();
    System.out.println("The cluster continues without them.");
    if (health.get("metadata") instanceof Map<?, ?> log && !log.containsKey("leader")) {
      System.out.println("Removal is paused: " + MetadataLog.UNCONFIRMED_RECOVERY + ".");
    }
    missingNodes.stream()
        .filter(node -> !nodes.contains(String.valueOf(node)))
        .forEach(node -> System.out.println("Still missing: " + node));
  }
}
