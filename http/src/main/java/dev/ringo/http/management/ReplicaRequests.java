package dev.ringo.http.management;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.client.RingoClient;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.reply.ReplicaRow;
import dev.ringo.metadata.view.MissingNode;
import dev.ringo.model.ChunkReplicas;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.NodeReport;
import dev.ringo.model.NodeStatus;
import dev.ringo.replica.host.ReplicaHost.ReplicaList;
import dev.ringo.replica.store.TreeRoot;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.ChunkSpan;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

record ReplicaRequests(RingoClient client) {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss").withZone(ZoneOffset.UTC);

  /** Lists the replicas of one chunk, or of all chunks of a domain. */
  Operation of(Call call, boolean detail, Duration timeout) {
    Parameters parameters = call.parameters();
    if (parameters.flag("id")) {
      Optional<ChunkId> chunk =
          parameters.read(
              "id",
              parameters.latin1("id"),
              ReplicaRequests::chunkId,
              "a chunk id: 0x and up to 32 hex digits, or decimal");
      return list(
          () -> client.replicasOf(chunk.get(), timeout).thenApply(ReplicaRequests::chunk), timeout);
    }
    Optional<DomainName> domain =
        parameters.latin1("name").flatMap(name -> call.named("domain", name));
    if (domain.isEmpty()) {
      parameters.refuse(ErrorCode.BAD_PARAMETER, Monitoring.nameMissing("a domain"));
    }
    ChunkSpan chunks = parameters.chunks();
    return list(
        () ->
            client
                .replicasOf(domain.get(), chunks, timeout)
                .thenApply(replicas -> rows(replicas, detail)),
        timeout);
  }

  private static Optional<ChunkId> chunkId(String text) {
    boolean isHex = text.startsWith("0x") || text.startsWith("0X");
    String digits = isHex ? text.substring(2) : text;
    if (!digits.matches(isHex ? "[0-9a-fA-F]{1,32}" : "[0-9]{1,39}")) {
      return Optional.empty();
    }
    BigInteger number = new BigInteger(digits, isHex ? 16 : 10);
    return number.bitLength() > Long.SIZE * 2
        ? Optional.empty()
        : Optional.of(ChunkId.parse(String.format("%032x", number)));
  }

  /**
   * Returns the reply with the rows that a request finds. Nodes that do not answer have no rows, so
   * the nodes are asked for their state at the same time: later, they might answer again.
   *
   * @param request finds an empty list if there are no replicas
   */
  private Operation list(Supplier<CompletionStage<List<Object>>> request, Duration timeout) {
    return () -> {
      CompletionStage<List<Object>> found = request.get();
      CompletionStage<List<NodeStatus>> nodes = client.nodes(timeout);
      return found.thenCompose(
          rows ->
              rows.isEmpty()
                  ? nodes.thenCompose(all -> noSuchDomain(all, timeout))
                  : completedFuture(Replies.ok(rows)));
    };
  }

  /**
   * Returns 503 instead of 404 if nodes are unresponsive or missing, as they may have the domain.
   */
  private CompletionStage<HttpResponse> noSuchDomain(List<NodeStatus> nodes, Duration timeout) {
    List<String> unresponsive = unresponsive(nodes);
    CompletionStage<List<String>> missing =
        unresponsive.isEmpty()
            ? client
                .health(timeout)
                .thenApply(health -> health.missingNodes().stream().map(MissingNode::name).toList())
            : completedFuture(unresponsive);
    return missing.thenApply(
        names -> names.isEmpty() ? Replies.UNKNOWN_DOMAIN : unavailable(names));
  }

  private static List<String> unresponsive(List<NodeStatus> nodes) {
    return nodes.stream()
        .filter(node -> node.stats().isEmpty())
        .map(node -> node.node().toString())
        .toList();
  }

  private static HttpResponse unavailable(List<String> missing) {
    return ErrorCode.UNAVAILABLE.reply(
        "These nodes are not responding and may hold replicas: "
            + String.join(", ", missing)
            + ".");
  }

  /** Lists the replicas on a node. */
  Operation onNode(Call call, boolean detail, Duration timeout) {
    Optional<NodeId> node = call.parameters().node("name");
    if (node.isEmpty()) {
      call.parameters()
          .refuse(
              ErrorCode.BAD_PARAMETER,
              Monitoring.nameMissing("a node, ringo-<32 hex digits>@<host>"));
    }
    return () ->
        client
            .replicaReport(node.get(), timeout)
            .thenApply(
                member -> member.map(one -> reply(one, detail)).orElse(Replies.UNKNOWN_DOMAIN));
  }

  private static HttpResponse reply(NodeReport<List<ChunkStatus>> member, boolean detail) {
    return member
        .report()
        .map(replicas -> Replies.ok(rows(replicas, detail)))
        .orElseGet(() -> unavailable(List.of(member.node().toString())));
  }

  private static List<Object> rows(List<ChunkStatus> replicas, boolean detail) {
    return replicas.stream()
        .<Object>map(replica -> detail ? detailOf(replica) : row(replica))
        .toList();
  }

  private static ReplicaRow detailOf(ChunkStatus replica) {
    ReplicaList.ReplicaStatus state = replica.state();
    return new ReplicaRow(
        replica.chunk().toString(),
        replica.domain().toString(),
        PercentEncoding.encode(replica.domain().baseName().bytes()),
        state.info().number(),
        replica.node().toString(),
        state.open(),
        replicasOf(state),
        replica.targetReplicas(),
        state.counts(),
        replica.assigned(),
        replica.owner(),
        replica.preferredOwner(),
        state.epoch().number(),
        replica.entries(),
        state.bytes(),
        state.last(),
        state.committed(),
        state.behind(),
        state.blockedAt());
  }

  private static List<Object> chunk(ChunkReplicas chunk) {
    if (chunk.replicas().isEmpty()) {
      return List.of();
    }
    ChunkStatus any = chunk.replicas().get(0);
    long max = chunk.replicas().stream().mapToLong(ChunkStatus::entries).max().orElse(0);
    List<Object> replicas = new ArrayList<>();
    chunk.replicas().forEach(replica -> replicas.add(statusOf(replica, max)));
    chunk
        .unresponsive()
        .forEach(node -> replicas.add(Map.of("node", node.toString(), "error", "noreply")));
    return List.of(
        any.chunk().toString(), any.domain().toString(), any.state().info().number(), replicas);
  }

  /** Returns the status of a replica, with the fields of the Erlang gateway first. */
  private static Map<String, Object> statusOf(ChunkStatus replica, long max) {
    ReplicaList.ReplicaStatus state = replica.state();
    return Replies.object(
        "node", replica.node().toString(),
        "id", new BigInteger(replica.chunk().toString(), 16),
        "num_entries", replica.entries(),
        "max_repl_entries", max,
        "size", state.bytes(),
        "full", !state.open(),
        "owner", replica.owner(),
        "started", time(state.started()),
        "synctree_root", state.roots().stream().map(ReplicaRequests::rootOf).toList(),
        "epoch", state.epoch().number(),
        "last", state.last(),
        "committed", state.committed(),
        "behind", state.behind(),
        "catching_up", !state.counts() || state.behind() > 0);
  }

  /** Returns the time and the hash of a root. The hash is a number, as in the Erlang gateway. */
  private static List<Object> rootOf(TreeRoot root) {
    return List.of(time(root.seconds()), new BigInteger(root.hash(), 16));
  }

  private static String time(long seconds) {
    return TIME.format(Instant.ofEpochSecond(seconds));
  }

  private static List<Object> row(ChunkStatus replica) {
    return List.of(
        replica.chunk().toString(),
        replica.domain().toString(),
        replica.node().toString(),
        replica.state().info().number(),
        replica.state().open(),
        replicasOf(replica.state()));
  }

  /** Returns the number of replicas in the chunk's state. */
  private static int replicasOf(ReplicaList.ReplicaStatus state) {
    return state.list().size();
  }
}
