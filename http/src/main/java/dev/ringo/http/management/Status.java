package dev.ringo.http.management;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCode;
import dev.ringo.client.RingoClient;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Replies;
import dev.ringo.maintenance.repair.Scrubber;
import dev.ringo.metadata.view.MissingNode;
import dev.ringo.model.NodeReport;
import dev.ringo.model.NodeStatus;
import dev.ringo.monitoring.CertificateExpiry;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.ClusterHealth.Moving;
import dev.ringo.monitoring.LoadReport;
import dev.ringo.monitoring.LoadSpan;
import dev.ringo.monitoring.MetadataHealth;
import dev.ringo.monitoring.RebuildProgress;
import dev.ringo.replica.host.ReplicaHost.NodeStats;
import dev.ringo.replica.store.DiskForecast;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The replies with the state of the cluster and its nodes.
 *
 * @param isInsecure whether this node listens for other machines without encryption
 */
public record Status(RingoClient client, boolean isInsecure) {

  private static final String UNITS = "KMGTPE";

  private static final double MICROS_PER_MILLI = 1000;

  public CompletionStage<HttpResponse> nodes(boolean detail, Duration timeout) {
    return client
        .nodes(timeout)
        .thenApply(
            all ->
                Replies.ok(
                    all.stream()
                        .filter(node -> detail || node.onRing())
                        .map(node -> detail ? detailOf(node) : node(node))
                        .toList()));
  }

  private static Map<String, Object> detailOf(NodeStatus status) {
    Map<String, Object> node = node(status);
    node.put("on_ring", status.onRing());
    node.put("shards", status.shards());
    node.put("share", status.share());
    node.put("version", status.version());
    if (!status.zone().isEmpty()) {
      node.put("zone", status.zone());
    }
    status
        .stats()
        .ifPresent(
            stats -> {
              node.put("stored", stats.stored());
              node.put("stored_max", stats.limit());
              node.put("owners", stats.owners());
              node.put("replicas", stats.replicas());
              putDisk(node, stats.disk());
              stats.forecast().ifPresent(forecast -> put(node, forecast));
            });
    return node;
  }

  /** Adds the disk statistics of a persistent node. */
  private static void putDisk(Map<String, Object> node, StoreHealth.Report disk) {
    if (disk.totalBytes() == 0) {
      return;
    }
    node.put("disk_free", disk.freeBytes());
    node.put("disk_size", disk.totalBytes());
    node.put("damaged", disk.damaged());
    node.put("repaired", disk.repaired());
    node.put("differing", disk.differing());
    node.put("quarantined", disk.quarantined());
    node.put("disk_error", disk.diskError().orElse(""));
  }

  private static void put(Map<String, Object> node, DiskForecast forecast) {
    node.put("disk_available", forecast.availableBytes());
    forecast.bytesPerDay().ifPresent(bytes -> node.put("disk_growth", bytes));
    forecast.daysUntilFull().ifPresent(days -> node.put("disk_full_in", days));
  }

  private static Map<String, Object> node(NodeStatus status) {
    return Replies.object(
        "node", status.node().toString(),
        "ok", status.reachable() && status.stats().isPresent(),
        "disk", status.stats().map(Status::disk).orElse(List.of()),
        "neighbors", List.of(status.previous().toString(), status.next().toString()));
  }

  /** Returns disk usage in percent, inode usage (always 0), used size, and heap usage. */
  private static List<Object> disk(NodeStats stats) {
    long size = stats.disk().totalBytes();
    if (size > 0) {
      long used = size - stats.disk().freeBytes();
      return List.of(share(used, size), "0%", size(used), stats.heap());
    }
    return List.of(share(stats.stored(), stats.limit()), "0%", size(stats.stored()), stats.heap());
  }

  private static String share(long used, long limit) {
    return (limit <= 0 ? 0 : Math.round(100.0 * used / limit)) + "%";
  }

  /** Formats a size like {@code df -h}: rounded up, and with a decimal below 10. */
  public static String size(long bytes) {
    double value = bytes;
    int unit = -1;
    while (value >= 1024) {
      value /= 1024;
      unit++;
    }
    if (unit < 0) {
      return Long.toString(bytes);
    }
    double tenths = Math.ceil(value * 10) / 10;
    String number =
        tenths < 10
            ? String.format(Locale.ROOT, "%.1f", tenths)
            : Long.toString((long) Math.ceil(value));
    return number + UNITS.charAt(unit);
  }

  public CompletionStage<HttpResponse> scrubs(StatusCode code, Duration timeout) {
    return client
        .scrubStatus(timeout)
        .thenApply(nodes -> Replies.json(code, nodes.stream().flatMap(Status::scrub).toList()));
  }

  private static Stream<Map<String, Object>> scrub(NodeReport<Scrubber.Progress> node) {
    return node.report().stream()
        .map(
            progress ->
                Replies.object(
                    "node", node.node().toString(),
                    "replicas", progress.replicas(),
                    "left", progress.left(),
                    "bytes", progress.bytes(),
                    "damaged", progress.disk().damaged(),
                    "repaired", progress.disk().repaired(),
                    "differing", progress.disk().differing()));
  }

  public CompletionStage<HttpResponse> load(LoadSpan span, int spans, Duration timeout) {
    return client
        .load(span, spans, timeout)
        .thenApply(
            nodes -> Replies.ok(nodes.stream().map(node -> load(node, span.seconds())).toList()));
  }

  private static Map<String, Object> load(NodeReport<LoadReport> node, int seconds) {
    Map<String, Object> load =
        Replies.object(
            "node", node.node().toString(),
            "ok", node.report().isPresent());
    node.report().ifPresent(report -> put(load, seconds, report));
    return load;
  }

  private static void put(Map<String, Object> load, int seconds, LoadReport report) {
    load.put("end", report.end());
    load.put("seconds", seconds);
    load.put("puts", report.puts());
    load.put("gets", report.gets());
    load.put("errors", report.errors());
    load.put("bytes_in", report.bytesIn());
    load.put("bytes_out", report.bytesOut());
    load.put("put_p50", millis(report.putP50()));
    load.put("put_p99", millis(report.putP99()));
    load.put("get_p50", millis(report.getP50()));
    load.put("get_p99", millis(report.getP99()));
  }

  private static double[] millis(long[] micros) {
    return Arrays.stream(micros).mapToDouble(time -> time / MICROS_PER_MILLI).toArray();
  }

  /** Returns the health of the cluster, and names only domains that the caller may read. */
  public CompletionStage<HttpResponse> health(
      Caller caller, CompletionStage<Optional<Instant>> lastBackup, Duration timeout) {
    return client
        .health(timeout)
        .thenCombine(lastBackup, (found, backup) -> Replies.ok(health(found, backup, caller)));
  }

  private Map<String, Object> health(
      ClusterHealth health, Optional<Instant> lastBackup, Caller caller) {
    Map<String, Object> reply = numbers(health);
    reply.put(
        "moving",
        health.moving().stream()
            .filter(moving -> caller.mayRead(moving.replica().info().domain()))
            .map(Status::moving)
            .toList());
    reply.putAll(new RemovalReplies(client).healthFields());
    reply.put("metadata", metadata(health.metadata()));
    reply.put("index", health.index());
    reply.put("rebuild", rebuild(health.rebuild(), caller));
    health.certificate().ifPresent(first -> reply.put("certificate", certificate(first)));
    lastBackup.ifPresent(time -> reply.put("backup", backup(time)));
    if (isInsecure) {
      reply.put("insecure", true);
    }
    reply.putAll(outage(health, caller));
    List<String> open =
        client.publicBuckets().stream().filter(caller::mayRead).map(DomainName::toString).toList();
    if (!open.isEmpty()) {
      reply.put("public_buckets", open);
    }
    health.since().ifPresent(since -> reply.put("since", seconds(since)));
    health.advice().ifPresent(advice -> reply.put("advice", advice));
    return reply;
  }

  private static Map<String, Object> metadata(MetadataHealth log) {
    Map<String, Object> fields = Replies.object("offset", log.offset());
    log.leader()
        .ifPresent(
            leader ->
                fields.putAll(
                    Replies.object(
                        "leader",
                        leader.toString(),
                        "voters",
                        log.voters(),
                        "voters_up",
                        log.votersUp())));
    log.problem().ifPresent(problem -> fields.put("problem", problem));
    fields.put("copies", log.copies().stream().map(Status::copy).toList());
    return fields;
  }

  private static Map<String, Object> copy(MetadataHealth.Copy copy) {
    Map<String, Object> fields =
        Replies.object(
            "node", copy.node().toString(), "role", copy.role().name().toLowerCase(Locale.ROOT));
    copy.lag().ifPresent(lag -> fields.put("lag", lag));
    return fields;
  }

  private static Map<String, Object> certificate(CertificateExpiry first) {
    return Replies.object(
        "node",
        first.node(),
        "expires",
        seconds(first.time()),
        "seconds_left",
        first.secondsLeft());
  }

  private static Map<String, Object> backup(Instant time) {
    return Replies.object("time", seconds(time), "age_seconds", LastBackup.ageOf(time));
  }

  private static Map<String, Object> rebuild(RebuildProgress progress, Caller caller) {
    Map<String, Object> fields =
        Replies.object(
            "replicas_left", progress.replicas(),
            "bytes_left", progress.bytes(),
            "bytes_per_second", progress.bytesPerSecond());
    progress.timeLeft().ifPresent(time -> fields.put("seconds_left", time.toSeconds()));
    List<Map<String, Object>> changes =
        progress.countChanges().stream()
            .filter(change -> caller.mayRead(change.domain().baseName()))
            .map(
                change ->
                    Replies.object(
                        "domain",
                        change.domain().baseName().toString(),
                        "replicas",
                        change.replicas(),
                        "chunks_left",
                        change.chunksLeft()))
            .toList();
    if (!changes.isEmpty()) {
      fields.put("count_changes", changes);
    }
    return fields;
  }

  /** Returns the fields that are present only after nodes were lost, or if a zone is critical. */
  private static Map<String, Object> outage(ClusterHealth health, Caller caller) {
    Map<String, Object> fields = new LinkedHashMap<>();
    List<DomainName> tables = health.outage().tables().stream().filter(caller::mayRead).toList();
    if (!tables.isEmpty()) {
      fields.put("unavailable_tables", tables.stream().map(DomainName::toString).toList());
    }
    List<String> domains =
        health.outage().domains().stream()
            .filter(caller::mayRead)
            .map(DomainName::toString)
            .toList();
    if (!domains.isEmpty()) {
      fields.put("unavailable_domains", domains);
    }
    if (!health.outage().awaited().isEmpty()) {
      fields.put("awaited_nodes", health.outage().awaitedNodes());
    }
    if (!health.outage().forgotten().isEmpty()) {
      fields.put("forgotten_nodes", health.outage().forgotten());
    }
    if (!health.outage().criticalZones().isEmpty()) {
      fields.put("critical_zones", health.outage().criticalZones());
    }
    if (health.outage().forgetVersion() != 0) {
      fields.put("forget_version", Long.toString(health.outage().forgetVersion()));
    }
    if (!health.forgettable().isEmpty()) {
      List<String> risks = RemovalSafety.risksOfForgetting(health, tables);
      fields.put("forget", Replies.object("nodes", health.forgettable(), "risks", risks));
    }
    return fields;
  }

  private static String seconds(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static Map<String, Object> numbers(ClusterHealth health) {
    return Replies.object(
        "state",
        health.state().label(),
        "summary",
        health.summary(),
        "nodes",
        health.nodes(),
        "unreachable",
        health.unreachable().stream().map(Object::toString).toList(),
        "missing_nodes",
        health.missingNodes().stream().map(Status::missing).toList(),
        "retired_stores",
        health.outage().retired().stream()
            .map(it -> Map.of("node", it.node().toString(), "reason", it.failure().description()))
            .toList(),
        "joining",
        health.joining(),
        "leaving_nodes",
        health.leavingNodes(),
        "chunks",
        health.chunks(),
        "missing",
        health.missing(),
        "incomplete",
        health.incomplete(),
        "unavailable",
        health.unavailable(),
        "single_copy",
        health.lone(),
        "catching_up",
        health.catchingUp(),
        "leaving",
        health.leaving(),
        "misplaced_owners",
        health.misplacedOwners(),
        "behind_entries",
        health.behind(),
        "damaged",
        health.damaged(),
        "repaired",
        health.repaired(),
        "differing",
        health.differing(),
        "quarantined",
        health.quarantined(),
        "read_only_nodes",
        health.readOnlyNodes().stream().map(Status::readOnlyNode).toList());
  }

  private static Map<String, String> missing(MissingNode node) {
    return Map.of("node", node.name(), "since", node.since().toString());
  }

  private static Map<String, String> readOnlyNode(ClusterHealth.ReadOnlyNode readOnlyNode) {
    return Map.of("node", readOnlyNode.node().toString(), "reason", readOnlyNode.reason());
  }

  private static Map<String, Object> moving(Moving moving) {
    DomainName domain = moving.replica().info().domain();
    return Replies.object(
        "id", moving.replica().info().id().toString(),
        "domain", domain.toString(),
        "path", PercentEncoding.encode(domain.baseName().bytes()),
        "chunk", moving.replica().info().number(),
        "node", moving.node().toString(),
        "entries", moving.replica().has(),
        "behind", moving.replica().behind());
  }
}
