package dev.ringo.http.management;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.client.ChunkCopies;
import dev.ringo.client.ChunkStatus;
import dev.ringo.client.NodeReport;
import dev.ringo.client.NodeStatus;
import dev.ringo.client.RingoClient;
import dev.ringo.cluster.MissingNode;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Replies;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.replica.ReplicaHost.CopyList;
import dev.ringo.replica.TreeRoot;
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

record Copies(RingoClient client) {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss").withZone(ZoneOffset.UTC);

  /** Lists the copies of one chunk, or of all chunks of a domain. */
  Operation of(Call call, boolean detail, Duration timeout) {
    Parameters parameters = call.parameters();
    if (parameters.flag("id")) {
      Optional<ChunkId> chunk =
          parameters.read(
              "id",
              parameters.latin1("id"),
              Copies::chunkId,
              "a chunk id: 0x and up to 32 hex digits, or decimal");
      return list(() -> client.copiesOf(chunk.get(), timeout).thenApply(Copies::chunk), timeout);
    }
    Optional<DomainName> domain =
        parameters.latin1("name").flatMap(name -> call.named("domain", name));
    if (domain.isEmpty()) {
      parameters.refuse(ErrorCode.BAD_PARAMETER, Monitoring.nameMissing("a domain"));
    }
    return list(
        () -> client.copiesOf(domain.get(), timeout).thenApply(copies -> rows(copies, detail)),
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
   * @param request finds an empty list if there are no copies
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

  /** Returns 503 instead of 404 if nodes are silent or missing, as they may have the domain. */
  private CompletionStage<HttpResponse> noSuchDomain(List<NodeStatus> nodes, Duration timeout) {
    List<String> silent = silent(nodes);
    CompletionStage<List<String>> missing =
        silent.isEmpty()
            ? client
                .health(timeout)
                .thenApply(health -> health.missingNodes().stream().map(MissingNode::name).toList())
            : completedFuture(silent);
    return missing.thenApply(
        names -> names.isEmpty() ? Replies.UNKNOWN_DOMAIN : unavailable(names));
  }

  private static List<String> silent(List<NodeStatus> nodes) {
    return nodes.stream()
        .filter(node -> node.figures().isEmpty())
        .map(node -> node.node().toString())
        .toList();
  }

  private static HttpResponse unavailable(List<String> missing) {
    return ErrorCode.UNAVAILABLE.reply(
        "These nodes are not responding and may hold replicas: " + String.join(", ", missing) + ".");
  }

  /** Lists the copies on a node. */
  Operation onNode(Call call, boolean detail, Duration timeout) {
    Optional<NodeId> node = call.parameters().latin1("name").flatMap(name -> nodeId(call, name));
    if (node.isEmpty()) {
      call.parameters()
          .refuse(
              ErrorCode.BAD_PARAMETER,
              Monitoring.nameMissing("a node, ringo-<32 hex digits>@<host>"));
    }
    return () ->
        client
            .askForCopies(node.get(), timeout)
            .thenApply(
                member -> member.map(one -> reply(one, detail)).orElse(Replies.UNKNOWN_DOMAIN));
  }

  private static Optional<NodeId> nodeId(Call call, String name) {
    try {
      return Optional.of(NodeName.parse(name).id());
    } catch (IllegalArgumentException e) {
      call.parameters().refuse(ErrorCode.BAD_PARAMETER, "name: " + e.getMessage() + ".");
      return Optional.empty();
    }
  }

  private static HttpResponse reply(NodeReport<List<ChunkStatus>> member, boolean detail) {
    return member
        .report()
        .map(copies -> Replies.ok(rows(copies, detail)))
        .orElseGet(() -> unavailable(List.of(member.node().toString())));
  }

  private static List<Object> rows(List<ChunkStatus> copies, boolean detail) {
    return copies.stream().<Object>map(copy -> detail ? detailOf(copy) : row(copy)).toList();
  }

  private static Map<String, Object> detailOf(ChunkStatus copy) {
    CopyList.Copy state = copy.state();
    return Replies.object(
        "id", copy.chunk().toString(),
        "domain", copy.domain().toString(),
        "path", PercentEncoding.encode(copy.domain().given().bytes()),
        "chunk", state.info().number(),
        "node", copy.node().toString(),
        "open", state.open(),
        "replicas", copiesOf(state),
        "target_replicas", copy.copiesWanted(),
        "voter", state.counts(),
        "assigned", copy.wanted(),
        "owner", copy.owner(),
        "preferred_owner", copy.ownerWanted(),
        "epoch", state.epoch().number(),
        "num_entries", copy.entries(),
        "size", state.bytes(),
        "last", state.last(),
        "committed", state.committed(),
        "behind", state.behind(),
        "blocked_at", state.blockedAt());
  }

  private static List<Object> chunk(ChunkCopies chunk) {
    if (chunk.copies().isEmpty()) {
      return List.of();
    }
    ChunkStatus any = chunk.copies().get(0);
    long most = chunk.copies().stream().mapToLong(ChunkStatus::entries).max().orElse(0);
    List<Object> copies = new ArrayList<>();
    chunk.copies().forEach(copy -> copies.add(statusOf(copy, most)));
    chunk.silent().forEach(node -> copies.add(Map.of("node", node.toString(), "error", "noreply")));
    return List.of(
        any.chunk().toString(), any.domain().toString(), any.state().info().number(), copies);
  }

  /** Returns the status of a copy, with the fields of the Erlang gateway first. */
  private static Map<String, Object> statusOf(ChunkStatus copy, long most) {
    CopyList.Copy state = copy.state();
    return Replies.object(
        "node", copy.node().toString(),
        "id", new BigInteger(copy.chunk().toString(), 16),
        "num_entries", copy.entries(),
        "max_repl_entries", most,
        "size", state.bytes(),
        "full", !state.open(),
        "owner", copy.owner(),
        "started", time(state.started()),
        "synctree_root", state.roots().stream().map(Copies::rootOf).toList(),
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

  private static List<Object> row(ChunkStatus copy) {
    return List.of(
        copy.chunk().toString(),
        copy.domain().toString(),
        copy.node().toString(),
        copy.state().info().number(),
        copy.state().open(),
        copiesOf(copy.state()));
  }

  /** Returns the number of copies in the list of copies that this copy knows. */
  private static int copiesOf(CopyList.Copy state) {
    return state.list().copies().members().size();
  }
}
