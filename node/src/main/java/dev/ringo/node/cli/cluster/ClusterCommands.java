package dev.ringo.node.cli.cluster;

import dev.ringo.http.reply.HealthReply;
import dev.ringo.http.reply.LeaveReply;
import dev.ringo.http.reply.ReplyJson;
import dev.ringo.http.reply.ScrubRow;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.monitoring.Advice;
import dev.ringo.node.cli.ClusterOptions;
import dev.ringo.node.cli.JsonOption;
import dev.ringo.node.cli.ProgressLines;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.node.output.Json;
import dev.ringo.node.output.TextTable;
import dev.ringo.node.remote.Answer;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.NodeRow;
import dev.ringo.node.remote.admin.Losses;
import dev.ringo.node.remote.admin.Maintenance;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LEAVE_TIMEOUT = Duration.ofMinutes(4);

  private static final int MAX_UNFOUND_IN_STATUS = 20;

  private ClusterCommands() {}

  @Command(
      name = "status",
      description = "Prints the state of the cluster. Exits with 1 unless it is ok.",
      footer = {
        "  ringo status",
        "  ringo status --json | jq .state",
        "  ringo status > /dev/null || mail -s 'Ringo is not ok' root < /dev/null"
      })
  static int status(
      @Mixin ClusterOptions connection, @Mixin JsonOption json, @Mixin AdvisedCommand advised) {
    Cluster gateway = connection.cluster();
    Answer<HealthReply> reply = gateway.ring().healthAnswer();
    HealthReply health = reply.value();
    if (json.isEnabled()) {
      System.out.println(reply.json());
    } else {
      System.out.println(health.state() + ": " + health.summary());
      printMemory(health);
      printNames("unavailable domains", health.losses().unavailableDomains());
      printNames("unavailable tables", health.losses().unavailableTables());
      printNames("bring back", health.losses().awaitedNodes());
      health.since().ifPresent(since -> System.out.println("since: " + since));
      health.advice().ifPresent(advice -> printAdvice(advice, advised));
      printNames("public buckets", health.publicBuckets());
      health.removalPaused().ifPresent(why -> System.out.println("removal paused: " + why));
      health.removalDelayed().ifPresent(why -> System.out.println("removal delayed: " + why));
      printNodes(gateway.ring().nodes(), missing(health));
      printMetadata(health.metadata());
      ProgressLines.countChanges(health.rebuild()).forEach(System.out::println);
      ProgressLines.rebuild(health.rebuild()).ifPresent(System.out::println);
      ProgressLines.index(health.index()).ifPresent(System.out::println);
      health
          .certificate()
          .map(first -> "certificate: valid until " + first.expires() + " on " + first.node())
          .ifPresent(System.out::println);
      health.backup().map(ProgressLines::backup).ifPresent(System.out::println);
      health.unfinishedRestores().stream().map(ProgressLines::restore).forEach(System.out::println);
      health
          .standby()
          .map(ProgressLines::standby)
          .ifPresent(lines -> lines.forEach(System.out::println));
      printStats(health);
      if (health.counts().damaged() > 0) {
        printUnfound(
            new Maintenance(gateway).scrubProgress().stream().map(Answer::value).toList(),
            MAX_UNFOUND_IN_STATUS);
      }
    }
    return health.state().equals("ok") ? ExitCode.OK : ExitCode.FAILED;
  }

  private static void printNames(String label, List<String> names) {
    if (!names.isEmpty()) {
      System.out.println(label + ": " + String.join(", ", names));
    }
  }

  private static void printMemory(HealthReply health) {
    List<String> nodes = health.inMemory();
    if (!nodes.isEmpty()) {
      System.out.println(
          nodes.size()
                  >= health.nodes() + health.counts().joining() + health.counts().leavingNodes()
              ? "in memory: all data is lost when the nodes stop"
              : "in memory, and empty after a restart: " + String.join(", ", nodes));
    }
  }

  private static void printAdvice(Advice advice, AdvisedCommand advised) {
    System.out.println("impact: " + advice.works());
    System.out.println("action: " + advice.todo());
    System.out.println(
        "    "
            + (advice.command().isEmpty()
                ? "see " + advice.link()
                : advised.forSameCluster(advice.command())));
  }

  private static void printMetadata(HealthReply.Log log) {
    System.out.println(
        log.leader().isPresent()
            ? "metadata log: %s of %s voters up, offset %s"
                .formatted(log.votersUp().orElseThrow(), log.voters().orElseThrow(), log.offset())
            : "metadata log: no leader" + log.problem().map(it -> "; " + it).orElse(""));
    for (HealthReply.LogCopy copy : log.copies()) {
      String lag = copy.lag().isPresent() ? "lag " + copy.lag().getAsLong() : "unreachable";
      System.out.printf("    %-8s  %s  %s%n", copy.role(), copy.node(), lag);
    }
  }

  private static void printNodes(List<NodeRow> nodes, List<String> missing) {
    long responding = nodes.stream().filter(NodeRow::ok).count();
    List<String> unresponsive =
        Stream.concat(
                nodes.stream().filter(node -> !node.ok()).map(NodeRow::node), missing.stream())
            .distinct()
            .toList();
    System.out.printf(
        "nodes: %d of %d answer%s%n",
        responding,
        responding + unresponsive.size(),
        unresponsive.isEmpty() ? "" : ", not " + String.join(", ", unresponsive));
  }

  /** Returns the nodes that stopped or vanished without leaving, whether still members or not. */
  private static List<String> missing(HealthReply health) {
    return health.missingNodes().stream().map(HealthReply.Missing::node).toList();
  }

  private static void printStats(HealthReply health) {
    ReplyJson.fields(health.counts()).entrySet().stream()
        .filter(count -> !count.getValue().toString().equals("0"))
        .forEach(it -> System.out.println(it.getKey().replace('_', ' ') + ": " + it.getValue()));
    health.moving().forEach(move -> System.out.println("moving: " + formatFields(move)));
  }

  private static String formatFields(HealthReply.Move move) {
    return ReplyJson.fields(move).entrySet().stream()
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
  static void ring(@Mixin ClusterOptions connection, @Mixin JsonOption json) {
    Cluster gateway = connection.cluster();
    TextTable table =
        new TextTable(
            "node ok shards owners replicas used size memory damaged zone error".split(" ", -1));
    List<Answer<NodeRow>> rows = gateway.ring().nodeAnswers();
    for (Answer<NodeRow> row : rows) {
      NodeRow node = row.value();
      List<String> disk = node.disk();
      boolean known = disk.size() > 3;
      table.add(
          node.node(),
          node.ok() ? "yes" : "no",
          node.onRing() ? node.shards() : null,
          node.owners(),
          node.replicas(),
          known ? disk.get(0) : null,
          known ? disk.get(2) : null,
          known ? disk.get(3) : null,
          node.damaged(),
          node.zone(),
          node.diskError());
    }
    json.printReply(table, rows);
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
      @Option(
              names = "--discard",
              paramLabel = "DOMAIN",
              description =
                  "Instead, gives up the entries that an earlier scrub found damaged in all replicas. This is final.")
          Optional<String> discard,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json) {
    Cluster gateway = connection.cluster();
    if (status && discard.isPresent()) {
      throw CommandFailure.usage("--status and --discard exclude each other");
    }
    Maintenance maintenance = new Maintenance(gateway);
    List<Answer<ScrubRow>> rows =
        status
            ? maintenance.scrubProgress()
            : discard.map(new Losses(gateway)::discardDamaged).orElseGet(maintenance::startScrub);
    List<ScrubRow> nodes = rows.stream().map(Answer::value).toList();
    TextTable table =
        new TextTable("node", "replicas", "left", "bytes read", "damaged", "repaired", "differing");
    for (ScrubRow node : nodes) {
      table.add(
          node.node(),
          node.replicas(),
          node.left(),
          node.bytes(),
          node.damaged(),
          node.repaired(),
          node.differing());
    }
    json.printReply(table, rows);
    if (!json.isEnabled()) {
      printUnfound(nodes, Integer.MAX_VALUE);
    }
    try {
      printUnresponsive(nodes, gateway);
    } catch (CommandFailure e) {
      System.err.println("ringo scrub: not known whether all nodes answered: " + e.getMessage());
    }
  }

  private static void printUnfound(List<ScrubRow> nodes, int max) {
    List<String> names =
        nodes.stream()
            .flatMap(it -> it.unfound().stream())
            .map(
                it ->
                    it.domain()
                        + "/"
                        + it.key().replace("%2F", "/")
                        + it.version()
                            .filter(id -> !id.equals("null"))
                            .map(id -> " (version " + id + ")")
                            .orElse(""))
            .distinct()
            .sorted()
            .toList();
    names.stream().limit(max).forEach(name -> System.out.println("damaged object: " + name));
    if (names.size() > max) {
      System.out.println("'ringo scrub --status' names " + (names.size() - max) + " more");
    }
  }

  private static void printUnresponsive(List<ScrubRow> nodes, Cluster gateway) {
    Set<String> unresponsive = new TreeSet<>(missing(gateway.ring().health()));
    gateway.ring().nodes().forEach(node -> unresponsive.add(node.node()));
    nodes.forEach(node -> unresponsive.remove(node.node()));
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
              + " over its replicas and stopped. Exits with 1 if replicas remain."
              + " Ctrl-C ends only the wait.",
      footer = "  ringo leave --url http://10.0.0.2:15000")
  static void leave(@Mixin ClusterOptions connection, @Mixin JsonOption json)
      throws InterruptedException {
    Cluster gateway = connection.cluster();
    gateway.requireOne();
    Maintenance maintenance = new Maintenance(gateway);
    LeaveReply last = reportLeaving(maintenance.leave(), json);
    long deadline = System.nanoTime() + LEAVE_TIMEOUT.toNanos();
    String lastError = "";
    while (last.leaving() && System.nanoTime() - deadline < 0) {
      Thread.sleep(POLL_INTERVAL.toMillis());
      Optional<LeaveReply> progress;
      try {
        progress = maintenance.leaveProgress();
      } catch (CommandFailure failure) {
        // The node may still have replicas to hand over.
        lastError = ": " + failure.getMessage();
        continue;
      }
      if (progress.isEmpty()) {
        reportLeft(last.replicas(), json);
        return;
      }
      last = reportLeaving(progress.get(), json);
      deadline = System.nanoTime() + LEAVE_TIMEOUT.toNanos();
    }
    throw CommandFailure.failed(
        last.leaving()
            ? "the node may still be leaving, but has not answered for "
                + LEAVE_TIMEOUT.toMinutes()
                + " minutes (see 'ringo status')"
                + lastError
            : "the node stays in the cluster, because its handover has stalled, or --url is a load"
                + " balancer and another node is leaving: see 'ringo status' before you repeat this");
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

  /** Prints the progress, if the node is still leaving. */
  private static LeaveReply reportLeaving(LeaveReply status, JsonOption json) {
    long replicas = status.replicas();
    List<String> waitsFor = status.waitingFor();
    if (status.leaving()) {
      json.report(
          "leaving: " + replicas + " replicas to be handed over " + waitsFor,
          Json.object("left", false, "replicas", replicas, "waiting_for", waitsFor));
    }
    return status;
  }

  @Command(
      name = "confirm-recovery",
      description =
          "Resumes deletion, erasure and expiry after a majority was forgotten. First repeat"
              + " recent locks, legal holds and token revocations, which may have been lost.",
      footer = "  ringo confirm-recovery")
  static void confirmRecovery(@Mixin ClusterOptions connection, @Mixin JsonOption json) {
    json.report("confirmed", new Losses(connection.cluster()).confirmRecovery());
  }

  @Command(
      name = "accept-loss",
      description =
          "Makes an unavailable domain or table continue from replicas that are out of sync or damaged. Without --yes it only reports what may be lost.",
      footer = {"  ringo status", "  ringo accept-loss archive --yes"})
  static void acceptLoss(
      @Mixin ClusterOptions connection,
      @Parameters(
              paramLabel = "DOMAIN",
              description = "A domain or table, as listed by 'ringo status'.")
          String name,
      @Option(names = "--yes", description = "Confirms the operation.") boolean confirmed) {
    Cluster gateway = connection.cluster();
    if (confirmed) {
      int chunks = new Losses(gateway).accept(name);
      System.out.println(
          "Chunks of " + name + " that continue from their remaining replicas: " + chunks);
      if (chunks == 0) {
        System.out.println(
            "No offline chunk has a replica to continue from. If 'ringo status' still lists "
                + name
                + ", bring back its nodes or files, or restore it from a backup.");
      }
      return;
    }
    HealthReply health = gateway.ring().health();
    if (!health.losses().unavailableDomains().contains(name)
        && !health.losses().unavailableTables().contains(name)) {
      throw CommandFailure.failed("'ringo status' does not list " + name + " as unavailable");
    }
    System.out.println(
        name
            + " would lose the writes that its remaining replicas have missed, or hold after a damaged range. This is final.");
    health.losses().offlineChunks().stream()
        .filter(it -> it.name().equals(name))
        .forEach(ClusterCommands::printOffline);
    printNames("To lose nothing, bring back", health.losses().awaitedNodes());
    System.out.println(
        "For 'ringo salvage', keep the directories of all nodes, with their quarantined replicas.");
    throw CommandFailure.unconfirmed("accept the loss");
  }

  private static void printOffline(HealthReply.OfflineChunks offline) {
    System.out.println("  offline chunks: " + offline.chunks());
    if (offline.missing() > 0) {
      System.out.println(
          "  of these, without any readable replica: "
              + offline.missing()
              + ". All their values stay unreadable, unless you salvage or restore them.");
    }
    if (offline.undecodable() > 0) {
      System.out.println(
          "  of these, erasure-coded with too few fragments: "
              + offline.undecodable()
              + ". This makes none of their large objects readable: salvage or restore them, and"
              + " add nodes.");
    }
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
      @Mixin ClusterOptions connection,
      @Parameters(
              paramLabel = "NODE",
              description =
                  "A lost node, as listed by 'ringo status'. Without a majority, name all missing nodes.")
          List<String> names,
      @Option(names = "--yes", description = "Confirms the operation.") boolean confirmed) {
    Cluster gateway = connection.cluster();
    HealthReply health = gateway.ring().health();
    List<String> nodes = names == null ? List.of() : names;
    if (nodes.isEmpty() && health.metadata().leader().isPresent()) {
      throw CommandFailure.usage("name the lost nodes, as 'ringo status' lists them");
    }
    HealthReply.Forecast forecast =
        health.losses().forget().orElse(new HealthReply.Forecast(List.of(), List.of()));
    List<String> missingNodes = forecast.nodes();
    for (String node : nodes) {
      if (!missingNodes.contains(node)) {
        throw CommandFailure.failed(
            node
                + " is not missing"
                + (health.losses().forgottenNodes().contains(node)
                    ? ", and was forgotten before"
                    : "")
                + ". Missing nodes: "
                + (missingNodes.isEmpty() ? "none" : missingNodes));
      }
    }
    System.out.println(
        "Without " + (nodes.isEmpty() ? "the lost votes" : String.join(", ", nodes)) + ":");
    List<String> risks = forecast.risks();
    if (!risks.isEmpty() && !nodes.containsAll(missingNodes)) {
      System.out.println("  if none of the other missing nodes returns either:");
    }
    (risks.isEmpty() ? List.of("nothing is lost") : risks)
        .forEach(risk -> System.out.println("  " + risk));

    if (!confirmed) {
      System.out.println(
          "This is final: the cluster will refuse their directories. Make sure that they are shut down.");
      throw CommandFailure.unconfirmed("continue without them");
    }
    new Losses(gateway).forget(nodes);
    System.out.println("The cluster continues without them.");
    if (health.metadata().leader().isEmpty()) {
      System.out.println("Removal is paused: " + MetadataLog.UNCONFIRMED_RECOVERY + ".");
    }
    missingNodes.stream()
        .filter(node -> !nodes.contains(node))
        .forEach(node -> System.out.println("Still missing: " + node));
  }
}
