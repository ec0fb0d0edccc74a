package dev.ringo.http.management;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.Uri;
import akka.http.javadsl.server.Directives;
import akka.http.javadsl.server.ExceptionHandler;
import akka.http.javadsl.server.RejectionHandler;
import akka.management.cluster.javadsl.ClusterHttpManagementRoutes;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.Charge;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.exchange.Timeouts;
import dev.ringo.http.exchange.Uploads;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Serves Akka Management's cluster endpoints. Reads go to the library's read-only routes. Writes
 * keep the library's request and reply formats but go to {@link MemberRemoval}, because the library
 * would remove a node regardless of its replicas.
 */
public final class ClusterManagement {

  private static final int MAX_FORM_BYTES = 4096;

  /** These two limit what the library gets to parse. */
  private static final Pattern TARGET = Pattern.compile("[-\\w.~%!$&'()*+,;=:@/?]{1,1024}+");

  private static final Pattern FORM_TYPE =
      Pattern.compile("multipart/form-data; ?boundary=[-\\w]{1,70}");

  /** An empty line, which clients of server-sent events ignore. */
  private static final ByteString HEARTBEAT = ByteString.fromString("\n");

  private static final HttpResponse BAD_FORM =
      ErrorCode.BAD_PARAMETER.reply(
          "The body must be a form with exactly one operation: operation=leave or operation=down.");

  private static final HttpResponse REGION_TIMEOUT =
      ErrorCode.UNAVAILABLE.reply("The shard region did not respond in time.");

  private final GatewayContext context;
  private final ActorSystem<?> system;
  private final Uploads uploads;

  public ClusterManagement(GatewayContext context) {
    this.context = context;
    this.system = Adapter.toTyped(context.materializer().system());
    this.uploads = new Uploads(context);
  }

  /** Returns the operation for a call whose method and permission have been checked. */
  public Operation of(Call call) {
    if (!TARGET.matcher(call.target()).matches()) {
      return Operation.reply(
          ErrorCode.BAD_PARAMETER.reply(
              "The target must be a valid URI of at most 1024 bytes. Percent-encode the address."));
    }
    if (call.isGet()) {
      return () -> call.route() == Route.CLUSTER_EVENTS ? events(call) : read(call);
    }
    Duration timeout = call.timeout(Timeouts::monitoring);
    String encoded = call.path().substring(Route.MEMBERS.path().length() + 1);
    String address = PercentEncoding.decodeLatin1(encoded).orElse(encoded);
    MemberRemoval removal =
        new MemberRemoval(
            context.system(),
            context.view(),
            context.rpc(),
            context.coding(),
            context.client(),
            address,
            timeout);
    if (call.is(HttpMethods.DELETE)) {
      return () -> audited("leave", removal.leave());
    }
    return (Operation.OnBody)
        () -> uploads.receive(call.request(), MAX_FORM_BYTES, form -> put(call, form, removal));
  }

  private CompletionStage<HttpResponse> read(Call call) {
    Uri uri = Uri.create(call.target());
    // The library sees the normalized path, in which ".." could lead to another endpoint.
    if (!uri.path().startsWith(call.route().path().replaceFirst("<.*", ""))) {
      return CompletableFuture.completedFuture(
          ErrorCode.NO_SUCH_PATH.reply("The path must not contain '..'."));
    }
    return run(
        Directives.handleExceptions(
            ExceptionHandler.newBuilder()
                .match(TimeoutException.class, e -> Directives.complete(REGION_TIMEOUT))
                .build(),
            () -> ClusterHttpManagementRoutes.readOnly(Cluster.get(system))),
        HttpRequest.create().withUri(uri));
  }

  private CompletionStage<HttpResponse> events(Call call) {
    if (!context.budgets().watches().makeRoom(Charge.IDLE_WATCH_BYTES)) {
      return CompletableFuture.completedFuture(Refusal.TOO_MANY_WATCHES.reply());
    }
    return read(call).thenApply(reply -> reply.status().isSuccess() ? bounded(reply) : reply);
  }

  /**
   * Counts an event stream as a watch, and completes it when the gateway stops. The caller's token
   * is checked again with every element, so the heartbeats also limit how long a revoked one lasts.
   */
  private HttpResponse bounded(HttpResponse reply) {
    Source<ByteString, ?> events =
        reply
            .entity()
            .getDataBytes()
            .keepAlive(context.heartbeatInterval(), () -> HEARTBEAT)
            .via(context.endOfStreams().flow());
    return StreamedReply.chunked(
            reply.entity().getContentType(),
            context.budgets().watches().holdDuring(events, Charge.IDLE_WATCH_BYTES))
        .addHeader(Replies.NO_STORE);
  }

  /** Parses a URL-encoded or multipart form, and runs its operation. */
  private CompletionStage<HttpResponse> put(Call call, Uploads.Upload form, MemberRemoval removal) {
    return run(
        Directives.handleRejections(
            RejectionHandler.defaultHandler().mapRejectionResponse(rejected -> BAD_FORM),
            () ->
                Directives.formFieldMultiMap(
                    fields -> Directives.completeWithFuture(execute(fields, removal)))),
        HttpRequest.PUT("/").withEntity(typeOfForm(call), form.bytes()));
  }

  private static ContentType typeOfForm(Call call) {
    String type = call.header("Content-Type").orElse("");
    if (FORM_TYPE.matcher(type).matches()) {
      return ContentTypes.parse(type);
    }
    return call.mediaType().equals("application/x-www-form-urlencoded")
        ? ContentTypes.APPLICATION_X_WWW_FORM_URLENCODED
        : Replies.BYTES;
  }

  private static CompletionStage<HttpResponse> execute(
      Map<String, List<String>> form, MemberRemoval removal) {
    List<String> operations = form.getOrDefault("operation", List.of());
    boolean confirmed = List.of("true").equals(form.get("confirm"));
    return switch (operations.size() == 1 ? operations.get(0).toLowerCase(Locale.ROOT) : "") {
      case "leave" -> audited("leave", removal.leave());
      case "down" -> audited(confirmed ? "down, confirmed" : "down", removal.down(confirmed));
      default -> CompletableFuture.completedFuture(BAD_FORM);
    };
  }

  private static CompletionStage<HttpResponse> audited(
      String operation, CompletionStage<HttpResponse> result) {
    return result.thenApply(
        reply -> Replies.asJson(reply).addAttribute(Replies.AUDIT_DETAIL, operation));
  }

  private CompletionStage<HttpResponse> run(
      akka.http.javadsl.server.Route route, HttpRequest request) {
    try {
      return route.handler(system).apply(request);
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
