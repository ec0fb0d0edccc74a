package dev.ringo.http.gateway;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import dev.ringo.http.auth.Access;
import dev.ringo.http.auth.AccessKeys;
import dev.ringo.http.auth.CallerReply;
import dev.ringo.http.auth.Roles;
import dev.ringo.http.auth.TokenRequests;
import dev.ringo.http.auth.Tokens;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.RequestId;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.SingleChunkReplies;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.exchange.VerbatimHeader;
import dev.ringo.http.gateway.data.CodingRequests;
import dev.ringo.http.gateway.data.CompressionRequests;
import dev.ringo.http.gateway.data.ErasureRequests;
import dev.ringo.http.gateway.data.ReplicaCountRequests;
import dev.ringo.http.gateway.data.RetentionRequests;
import dev.ringo.http.gateway.data.TableRequests;
import dev.ringo.http.management.BackupRecords;
import dev.ringo.http.management.Metrics;
import dev.ringo.http.management.Monitoring;
import dev.ringo.http.management.SubscriptionRequests;
import dev.ringo.http.sso.Providers;
import dev.ringo.http.sso.SignInRequests;
import dev.ringo.http.sso.StsRequests;
import dev.ringo.job.Jobs;
import dev.ringo.model.Failure;
import dev.ringo.rpc.tls.Certificates;
import dev.ringo.subscription.Lags;
import io.opentelemetry.api.trace.Span;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The handler of the HTTP port. Logs unexpected failures, and answers them with a 500. */
final class RequestHandler implements PortHandler {

  private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

  private static final Operation CROSS_SITE =
      Operation.reply(
          ErrorCode.CROSS_SITE.reply(
              "Cross-site writes are not allowed. Send the request from this gateway's own page"
                  + " or from outside a browser."));

  private static final HttpResponse NO_MAJORITY = Failures.coded(Failure.NO_MAJORITY);

  private final GatewayContext context;
  private final ActorSystem<?> system;
  private final Uploads uploads;
  private final TokenShares shares;
  private final int maxConnections;
  private final RetentionRequests retention;
  private final ReplicaCountRequests replicaCounts;
  private final CodingRequests coding;
  private final CompressionRequests compression;
  private final ErasureRequests erasures;
  private final SubscriptionRequests subscriptions;
  private final Access access;
  private final TokenRequests tokens;
  private final SignInRequests signIn;
  private final Metrics metrics;
  private final Monitoring monitoring;
  private final S3Bridge bridge;
  private final S3RequestHandler s3;

  RequestHandler(
      GatewayContext context,
      Metrics metrics,
      Tokens known,
      GatewaySettings settings,
      Jobs jobs,
      Lags lags) {
    this.subscriptions = new SubscriptionRequests(lags);
    this.context = context;
    this.system = Adapter.toTyped(context.materializer().system());
    this.uploads = new Uploads(context);
    this.shares = new TokenShares(context, metrics.buckets(), settings.s3());
    this.maxConnections = settings.maxConnections();
    this.retention = new RetentionRequests(context.client());
    this.replicaCounts = new ReplicaCountRequests(context.client());
    this.coding = new CodingRequests(context.client(), context.coding());
    this.compression = new CompressionRequests(context);
    this.erasures = new ErasureRequests(context.client());
    this.access = new Access(known);
    this.tokens = new TokenRequests(known, uploads, settings.oidc().issuers());
    this.metrics = metrics;
    this.monitoring =
        new Monitoring(
            context.client(),
            context.standbys().lag()::states,
            new BackupRecords(
                context.client(),
                context.materializer(),
                name -> context.catalog().current(name).deletions()),
            metrics,
            known.areEnabled(),
            system.settings().config());

    AccessKeys keys = new AccessKeys(access);
    boolean isTls = Certificates.of(system.settings().config()).isPresent();
    this.bridge = new S3Bridge(shares, keys, metrics.buckets(), settings.s3().port(), isTls);
    Roles roles = new Roles(known, context.timeouts().put());
    Providers providers = new Providers(settings.oidc());
    providers.watch(jobs);
    this.signIn =
        new SignInRequests(
            settings.oidc(), providers, roles, shares.of(Connections.PUBLIC).uploads());
    StsRequests sts = new StsRequests(keys, roles, providers);
    this.s3 = new S3RequestHandler(context, settings, isTls, keys, sts, metrics, shares);
  }

  /** Returns the handler for the S3 port of the same gateway. */
  S3RequestHandler forS3() {
    return s3;
  }

  @Override
  public boolean confirmsEmptyBodies() {
    return false;
  }

  @Override
  public CompletionStage<HttpResponse> handle(RawHead raw, HttpRequest framed, Client client) {
    NativeHead head = new NativeHead(raw);
    Optional<HttpResponse> refusal = head.refusal();
    if (refusal.isPresent()) {
      client.closeAfterReply();
      return CompletableFuture.completedFuture(refusal.get());
    }
    return handle(head.applyTo(framed), client);
  }

  CompletionStage<HttpResponse> handle(HttpRequest request, Client client) {
    long begin = System.nanoTime();
    RequestId id = RequestId.of(request);
    try {
      Call call = Call.of(request, context.timeouts());
      AccessRecord.of(request).ifPresent(it -> it.describe(call, id));
      Span span = Tracing.begin(call);
      return respond(call, client)
          .exceptionally(bug -> internalError(id, bug))
          .thenApply(
              reply -> {
                metrics.count(call, reply, System.nanoTime() - begin);
                Tracing.end(span, reply);
                HttpResponse named = reply.addHeader(id.header());
                return request.method() == HttpMethods.HEAD
                    ? VerbatimHeader.withLength(named)
                    : SingleChunkReplies.frame(request, named);
              });
    } catch (RuntimeException bug) {
      return CompletableFuture.completedFuture(internalError(id, bug).addHeader(id.header()));
    }
  }

  private CompletionStage<HttpResponse> respond(Call call, Client client) {
    boolean wasInMinority = context.client().isInMinority();
    Optional<HttpResponse> refusal =
        context
            .names()
            .refusal(call)
            .or(() -> wasInMinority ? minorityRefusal(call) : Optional.empty());
    CompletionStage<HttpResponse> reply =
        refusal.isPresent()
            ? respond(call, Operation.reply(refusal.get()))
            : !call.isGet() && call.isCrossSite()
                ? respond(call, CROSS_SITE)
                : access
                    .admit(call, authorized -> admit(authorized, client))
                    .thenCompose(operation -> respond(call, operation));
    if (call.isRead() && call.route().showsData()) {
      reply =
          reply.thenApply(
              read -> wasInMinority || context.client().isInMinority() ? asStale(read) : read);
    }
    return isTable(call) ? reply.thenApply(it -> TableRequests.finish(call, it)) : reply;
  }

  private CompletionStage<HttpResponse> respond(Call call, Operation operation) {
    return operation.readsBody()
        ? operation.execute()
        : uploads
            .drain(call.request())
            .thenCompose(
                readError ->
                    readError
                        .map(refusal -> Operation.reply(refusal.reply()))
                        .orElse(operation)
                        .execute());
  }

  private static Optional<HttpResponse> minorityRefusal(Call call) {
    return call.route().needsMajority(call)
        ? Optional.of(call.isRead() ? NO_MAJORITY : Replies.notStored(NO_MAJORITY))
        : Optional.empty();
  }

  private static HttpResponse asStale(HttpResponse reply) {
    if (reply.status().equals(StatusCodes.NOT_FOUND)) {
      return NO_MAJORITY;
    }
    return reply.status().isSuccess() ? reply.addHeader(Replies.STALE) : reply;
  }

  private static boolean isTable(Call call) {
    return call.route() == Route.TABLE || call.route() == Route.ENTRY || call.route() == Route.TTL;
  }

  /** At the connection limit, only requests for data are refused, so that operators get through. */
  private Operation admit(Call call, Client client) {
    if (call.route().isPublic()) {
      return operation(call);
    } else if (!client.admit(call.caller().name()) && call.route().isForData()) {
      client.closeAfterReply();
      return Operation.reply(Replies.tooManyConnections(maxConnections));
    }
    Operation operation = operation(call);
    return call.isGet() && !operation.readsBody()
        ? () -> BusyReads.run(operation, client)
        : operation;
  }

  private Operation operation(Call call) {
    Optional<HttpResponse> wrongMethod = call.route().refusal(call.request().method());
    Operation operation =
        wrongMethod.isPresent() ? Operation.reply(wrongMethod.get()) : dispatch(call);
    Optional<HttpResponse> refusal = call.parameters().refusal();
    return refusal
        .or(() -> operation.readsBody() ? Uploads.refusal(call) : Optional.empty())
        .map(Operation::reply)
        .orElse(operation);
  }

  private Operation dispatch(Call call) {
    TokenShares.Handlers own = shares.of(call.caller().name());
    return switch (call.route()) {
      case DOMAINS, DOMAIN, VALUES, VERSIONS -> own.domains().of(call);
      case REPAIR -> own.domains().repair(call);
      case MIRRORS, MIRROR, PROMOTE -> own.mirrors().of(call);
      case TABLE, ENTRY, TTL -> own.tables().of(call);
      case S3 -> bridge.of(call);
      case RETENTION -> retention.of(call);
      case REPLICA_COUNT -> replicaCounts.of(call);
      case CODING -> coding.of(call);
      case COMPRESSION -> compression.of(call);
      case LEAVE ->
          coding.refusalToLeave(call).map(Operation::reply).orElseGet(() -> monitoring.of(call));
      case STATE, PROOF -> own.proofs().of(call);
      case ERASURES -> erasures.list(call, context.clock()::now);
      case TOKENS, TOKEN -> tokens.of(call);
      case SUBSCRIPTIONS, SUBSCRIPTION -> subscriptions.of(call);
      case CALLER ->
          Operation.reply(
              Replies.ok(CallerReply.of(call.caller(), access.tokens()))
                  .addHeader(Replies.NO_STORE));
      case SIGN_IN -> signIn.of(call);
      case MEMBERS, MEMBER, SHARDS, CLUSTER_EVENTS -> own.management().of(call);
      default -> monitoring.of(call);
    };
  }

  private static HttpResponse internalError(RequestId id, Throwable bug) {
    LOG.error("Request {} failed unexpectedly", id.text(), bug);
    return Replies.unknown(
        ErrorCode.INTERNAL.reply(
            "Internal error; see the node's log. If this was a put, its outcome is unknown."));
  }
}
