package dev.ringo.http.management;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCode;
import akka.http.javadsl.model.StatusCodes;
import com.typesafe.config.Config;
import dev.ringo.client.RingoClient;
import dev.ringo.http.console.Console;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.Timeouts;
import dev.ringo.http.reply.HealthReply;
import dev.ringo.http.reply.LeaveReply;
import dev.ringo.model.LeaveStatus;
import dev.ringo.model.ReadException;
import dev.ringo.monitoring.LoadSpan;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.tls.CertificateAuthority;
import dev.ringo.rpc.tls.Certificates;
import dev.ringo.rpc.tls.Invitation;
import dev.ringo.standby.StandbyLag;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

public final class Monitoring {

  private static final String COMMAND = "Ringo-Command";

  /** Exceeds the time for which a recovery first waits for an election. */
  static final Duration FORGET_TIMEOUT = Duration.ofSeconds(25);

  private final RingoClient client;
  private final ReplicaRequests replicas;
  private final Status status;
  private final Metrics metrics;
  private final String certificates;
  private final Optional<Certificates> tls;
  private final BackupRecords backups;
  private final Supplier<CompletionStage<List<StandbyLag.State>>> standbys;
  private final Console console = new Console();

  /**
   * Creates the handler of requests about the cluster.
   *
   * @param hasTokens whether other requests need a token
   */
  public Monitoring(
      RingoClient client,
      Supplier<CompletionStage<List<StandbyLag.State>>> standbys,
      BackupRecords backups,
      Metrics metrics,
      boolean hasTokens,
      Config config) {
    this.client = client;
    this.standbys = standbys;
    this.metrics = metrics;
    this.replicas = new ReplicaRequests(client);
    this.certificates = config.getString("ringo.tls.directory");
    this.tls = Certificates.of(config);
    this.backups = backups;
    boolean isOpen = certificates.isEmpty() || !hasTokens;
    Optional<Integer> s3Port =
        Optional.of("ringo.http.s3.port")
            .filter(key -> !config.getString(key).isEmpty())
            .map(config::getInt);
    this.status = new Status(client, config.getBoolean("ringo.tls.insecure") && isOpen, s3Port);
  }

  public Operation of(Call call) {
    Duration timeout = call.timeout(Timeouts::monitoring);
    boolean detail = call.parameters().flag("detail");
    return switch (call.route()) {
      case METRICS -> () -> metrics.reply(call, backups.time(), standbyFor(call), timeout);
      case ALIVE -> Operation.reply(Replies.ALIVE);
      case READY -> () -> ready(timeout);
      case OPEN_API -> Operation.reply(Replies.OPEN_API);
      // The Erlang gateway accepts POSTs, too.
      case RESET_RING, RESET_DOMAINS -> Operation.reply(Replies.KILLED);
      case NODES -> () -> status.nodes(detail, timeout);
      case REPLICAS_ON_NODE -> replicas.onNode(call, detail, timeout);
      case REPLICAS -> replicas.of(call, detail, timeout);
      case LOAD -> {
        LoadSpan span = call.parameters().flag("hour") ? LoadSpan.LONG : LoadSpan.SHORT;
        int spans = call.parameters().spans(span);
        yield () -> status.load(span, spans, timeout);
      }
      case HEALTH -> () -> status.health(call.caller(), backups.known(), standbyFor(call), timeout);
      case JOBS ->
          () ->
              client
                  .health(timeout)
                  .thenApply(it -> Replies.ok(new JobReplies(it, call.caller()).reply(detail)));
      case INVITATION -> Operation.reply(invitation(call));
      case LEAVE ->
          call.isGet()
              ? () -> leaving(call.caller(), StatusCodes.OK, client.leaveStatus().leaving())
              : requireCommandHeader(call, "leave", leave(call));
      case CLOCK ->
          call.isGet()
              ? Operation.reply(new RemovalReplies(client).clock())
              : requireCommandHeader(call, "confirm", new RemovalReplies(client)::confirmTime);
      case RECOVERY ->
          requireCommandHeader(
              call, "confirm", () -> new RemovalReplies(client).confirmRecovery(timeout));
      case SCRUB ->
          call.isGet()
              ? () -> status.scrubs(call.caller(), StatusCodes.OK, timeout)
              : requireCommandHeader(call, "scrub", scrub(call, timeout));
      case ACCEPT_LOSS -> requireCommandHeader(call, "accept-loss", acceptLoss(call));
      case FORGET -> {
        Optional<String> node = call.parameters().latin1("name");
        Duration limit = call.timeout(any -> FORGET_TIMEOUT);
        yield requireCommandHeader(call, "forget", () -> forget(node, limit));
      }
      default ->
          console
              .get(call)
              .map(Operation::reply)
              .orElseGet(
                  () ->
                      Operation.reply(
                          ErrorCode.NO_SUCH_PATH.reply(
                              "Paths are " + String.join(", ", Route.paths()) + ".")));
    };
  }

  private CompletionStage<Optional<HealthReply.Standby>> standbyFor(Call call) {
    return standbys.get().thenApply(states -> StandbyReplies.of(states, call.caller()));
  }

  /** Requires a header that browsers do not send for pages of other sites. */
  private static Operation requireCommandHeader(Call call, String name, Operation command) {
    return call.header(COMMAND).filter(name::equals).isPresent()
        ? command
        : Operation.reply(
            ErrorCode.BAD_PARAMETER.reply(
                "This command requires the header " + COMMAND + ": " + name + "."));
  }

  static String nameMissing(String expected) {
    return "name is missing: expected " + expected + ".";
  }

  private CompletionStage<HttpResponse> ready(Duration timeout) {
    Optional<Instant> expired = tls.map(Certificates::expiry).filter(Instant.now()::isAfter);
    if (expired.isPresent()) {
      return CompletableFuture.completedFuture(
          ErrorCode.UNAVAILABLE.reply(
              "This node's certificate expired at " + expired.get() + ". Replace it."));
    }
    return client
        .isReady(timeout)
        .thenApply(
            isReady ->
                isReady
                    ? Replies.json(StatusCodes.OK, "ready")
                    : ErrorCode.UNAVAILABLE.reply(
                        "This node can reach fewer than half of the other nodes. Try another node."));
  }

  /** Gives an invited node the cluster's own certificate authority, with its key. */
  private HttpResponse invitation(Call call) {
    try {
      Optional<CertificateAuthority> authority =
          certificates.isEmpty()
              ? Optional.empty()
              : CertificateAuthority.in(Path.of(certificates));
      if (authority.isEmpty()) {
        return ErrorCode.BAD_INVITATION.reply(
            "This node does not have the CA's private key. Provide a certificate for the new"
                + " node instead.");
      }
      return authority.get().admits(call.header(Invitation.HEADER).orElse(""))
          ? Replies.ok(
              Map.of("certificates", authority.get().certificates(), "key", authority.get().key()))
          : ErrorCode.BAD_INVITATION.reply(
              "The invitation has expired or belongs to another cluster. Create one with 'ringo"
                  + " invite'.");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Makes this node leave, unless a proxy forwarded the request and so may have chosen the node.
   */
  private Operation leave(Call call) {
    if (Stream.of("Forwarded", "X-Forwarded-For", "Via")
        .anyMatch(name -> call.header(name).isPresent())) {
      return Operation.reply(
          ErrorCode.BAD_PARAMETER.reply(
              "This request came through a proxy, which may have chosen any node. Send it to the"
                  + " node's own address, or name the node in DELETE /cluster/members/ADDRESS."));
    }
    return () -> {
      client.leave();
      return leaving(call.caller(), StatusCodes.ACCEPTED, true);
    };
  }

  /** Returns the progress, with names of domains only if the caller may read all domains. */
  private CompletionStage<HttpResponse> leaving(Caller caller, StatusCode code, boolean leaving) {
    LeaveStatus progress = client.leaveStatus();
    List<String> waitingFor =
        leaving && caller.may(Permission.READ, Optional.empty())
            ? progress.waitingFor()
            : List.of();
    return CompletableFuture.completedFuture(
        Replies.json(code, new LeaveReply(leaving, progress.replicas(), waitingFor)));
  }

  private CompletionStage<HttpResponse> forget(Optional<String> node, Duration timeout) {
    if (node.isEmpty()) {
      return CompletableFuture.completedFuture(
          ErrorCode.BAD_PARAMETER.reply(nameMissing("a node as listed by /mon/ring/health")));
    }
    List<String> nodes =
        Stream.of(node.get().split(",", -1)).filter(name -> !name.isEmpty()).toList();
    return client
        .forget(nodes, timeout)
        .thenApply(
            isMissing ->
                isMissing
                    ? Replies.json(StatusCodes.ACCEPTED, Map.of("forgotten", node.get()))
                    : ErrorCode.BAD_PARAMETER.reply(
                        nodes.isEmpty()
                            ? nameMissing("a node as listed by /mon/ring/health")
                            : node.get()
                                + " is not missing: it is responding, left gracefully, or was never a member."))
        .exceptionally(failed -> Failures.coded(ReadException.failureOf(failed)));
  }

  private Operation acceptLoss(Call call) {
    Duration timeout = call.timeout(any -> FORGET_TIMEOUT);
    Optional<DomainName> domain =
        call.parameters().latin1("name").flatMap(name -> call.named("domain", name));
    if (domain.isEmpty()) {
      return Operation.reply(ErrorCode.BAD_PARAMETER.reply(nameMissing("a domain or table")));
    }
    return () ->
        client
            .acceptLoss(domain.get(), timeout)
            .thenApply(
                chunks ->
                    chunks > 0
                        ? Replies.json(StatusCodes.ACCEPTED, Map.of("chunks", chunks))
                        : ErrorCode.BAD_PARAMETER.reply(
                            domain.get()
                                + " has no offline chunk with a replica on a running node. If no replica is left, restore it from a backup."))
            .exceptionally(failed -> Failures.coded(ReadException.failureOf(failed)));
  }

  private Operation scrub(Call call, Duration timeout) {
    Optional<String> discard = call.parameters().latin1("discard");
    Optional<DomainName> domain = discard.flatMap(name -> call.named("domain", name));
    if (discard.isPresent() && domain.isEmpty()) {
      return Operation.reply(ErrorCode.BAD_PARAMETER.reply("discard must name a domain."));
    }
    return () ->
        domain.isEmpty()
            ? startScrub(call, timeout)
            : client
                .discardDamage(domain.get(), timeout)
                .thenCompose(done -> status.scrubs(call.caller(), StatusCodes.ACCEPTED, timeout))
                .exceptionally(failed -> Failures.coded(ReadException.failureOf(failed)));
  }

  private CompletionStage<HttpResponse> startScrub(Call call, Duration timeout) {
    client.scrub();
    return status.scrubs(call.caller(), StatusCodes.ACCEPTED, timeout);
  }
}
