package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.util.ByteString;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.format.Frame;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.EntityTag;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.exchange.Timeouts;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.FetchResult;
import dev.ringo.model.FetchResult.NotFetched;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.GetOptions;
import dev.ringo.model.SizeResult;
import dev.ringo.model.TableCursor;
import dev.ringo.model.TableOptions;
import dev.ringo.model.TimeToLive;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

public final class TableRequests {

  private static final HttpResponse SYSTEM_TABLE =
      ErrorCode.FORBIDDEN.reply(
          "This is a system table. It can be deleted only if all its in-sync replicas are"
              + " lost.");

  private static final HttpResponse NODES_ARE_MISSING =
      ErrorCode.UNAVAILABLE.reply(
          "The missing nodes may have replicas of this table: start them, or forget them"
              + " first.");

  /** The parameters of every read, separated by spaces. */
  private static final String READS = "timeout read partial";

  /** The parameters that a gateway of release 0.3.0 does not know, and ignores in a put. */
  private static final List<String> TERMS =
      List.of("ttl", "deadline", "increment", "extend", "batch");

  private static final HttpHeader TERMS_APPLIED = RawHeader.create("Ringo-Terms", "applied");

  private final RingoClient client;
  private final Uploads uploads;
  private final ByteBudget replies;
  private final TableStreams streams;
  private final LineLists lists;
  private final Batches batches;
  private final TableGets gets;

  /** Timeout for reading a system table. The caller cannot shorten it. */
  private final Duration lookupTimeout;

  public TableRequests(GatewayContext context) {
    this.client = context.client();
    this.uploads = new Uploads(context);
    this.replies = context.budgets().replies();
    this.streams = new TableStreams(context);
    this.lists = LineLists.ofTables(context);
    this.batches = new Batches(context, uploads);
    this.gets = new TableGets(context, uploads, lists);
    this.lookupTimeout = context.timeouts().get().dividedBy(2);
  }

  /**
   * Completes any reply on the paths of tables, including those of the checks before {@link #of}.
   */
  public static HttpResponse finish(Call call, HttpResponse reply) {
    boolean hasTerms = !call.isRead() && TERMS.stream().anyMatch(call.parameters()::flag);
    return Replies.asJson(hasTerms ? reply.addHeader(TERMS_APPLIED) : reply);
  }

  public Operation of(Call call) {
    boolean isDefaultTtl = call.route() == Route.TTL;
    String[] parts = call.partsAfter((isDefaultTtl ? Call.TTL : Call.TABLES) + "/");
    Optional<DomainName> table = call.name("table", parts[0]);
    if (table.isEmpty()) {
      return Operation.reply(Replies.INVALID_REQUEST);
    } else if (isDefaultTtl) {
      return defaultTtl(call, table.get());
    }
    return parts.length < 2 ? onTable(call, table.get()) : keyed(call, table.get(), parts[1]);
  }

  private Operation onTable(Call call, DomainName name) {
    Parameters parameters = call.parameters();
    if (call.isGetAll()) {
      return getAll(call, name);
    } else if (call.is(HttpMethods.POST)) {
      return call.isBatch() ? batch(call, name) : create(call, name);
    } else if (call.is(HttpMethods.DELETE)) {
      parameters.allowOnly(List.of("timeout"));
      boolean isSystemTable =
          Route.systemTablePath(name).filter(path -> !call.path().startsWith(path)).isPresent();
      Duration timeout = call.timeout(Timeouts::create);
      return () -> isSystemTable ? deleteIfLost(name, timeout) : delete(name, timeout);
    }
    parameters.refuseUnknown(
        parameters.flag("keys")
            ? READS + " keys prefix delimiter after limit"
            : READS + " watch from size partition versions");
    GetOptions options = GetOptions.within(call.timeout(Timeouts::get));
    if (parameters.flag("watch")) {
      Optional<TableCursor> from =
          from(call, TableCursor::parse, "'start', or the id of an event of a table");
      return () -> streams.watch(client.table(name).withGets(options), from);
    }
    GetOptions reads = call.getOptions();
    Supplier<Table<byte[], byte[]>> table = () -> client.table(name).withGets(reads);
    if (parameters.flag("size")) {
      return () -> table.get().size().thenApply(TableReplies::counted);
    } else if (parameters.flag("keys")) {
      KeyQuery keys = KeyQuery.of(parameters);
      if (keys.delimiter().length > 0) {
        parameters.refuse(ErrorCode.BAD_PARAMETER, "delimiter is supported only for domains.");
      }
      return () -> lists.keys(table.get().keys(keys.prefix(), keys.after(), keys.limit()));
    }
    OptionalInt only = parameters.partition();
    boolean omitsValues = parameters.flag("versions");
    return () ->
        lists.reply(
            (only.isPresent() ? table.get().entries(only.getAsInt()) : table.get().entries())
                .map(item -> omitsValues ? TableReplies.version(item) : TableReplies.listed(item))
                .map(Replies::line),
            "entries");
  }

  private CompletionStage<HttpResponse> delete(DomainName name, Duration timeout) {
    return client
        .deleteTable(name, timeout)
        .thenApply(result -> DomainRequests.deleted(name, result, Failures::ofTable));
  }

  /** Deletes a system table if all its in-sync replicas are lost. */
  private CompletionStage<HttpResponse> deleteIfLost(DomainName name, Duration timeout) {
    return client
        .table(name)
        .withGets(GetOptions.within(lookupTimeout))
        .size()
        .thenCombine(client.health(lookupTimeout), TableRequests::refusal)
        .thenCompose(
            refusal ->
                refusal
                    .<CompletionStage<HttpResponse>>map(CompletableFuture::completedFuture)
                    .orElseGet(() -> delete(name, timeout)));
  }

  /**
   * Returns the error that prevents deleting a system table. Empty if the table is unreadable and
   * no missing node could make it readable again.
   */
  static Optional<HttpResponse> refusal(SizeResult size, ClusterHealth health) {
    if (!(size instanceof SizeResult.NotCounted failed)) {
      return Optional.of(SYSTEM_TABLE);
    }
    boolean isUnavailable =
        failed.failure().reason() == Reason.TIMEOUT
            || failed.failure().reason() == Reason.UNAVAILABLE
            || failed.failure().reason() == Reason.DAMAGED;
    if (isUnavailable && !health.missingNodes().isEmpty()) {
      return Optional.of(NODES_ARE_MISSING);
    }
    return isUnavailable && health.unavailable() + health.missing() > 0
        ? Optional.empty()
        : Optional.of(Failures.ofTable(failed.failure()));
  }

  private Operation defaultTtl(Call call, DomainName name) {
    if (call.isGet()) {
      call.parameters().refuseUnknown("timeout");
      GetOptions options = GetOptions.within(call.timeout(Timeouts::get));
      return () ->
          client
              .table(name)
              .withGets(options)
              .defaultTimeToLive()
              .thenApply(it -> TableReplies.defaultTtl(it, false));
    }
    call.parameters().allowOnly(List.of("ttl", "timeout"));
    if (!call.parameters().flag("ttl")) {
      call.parameters().refuse(ErrorCode.BAD_PARAMETER, "The parameter 'ttl' is required.");
    }
    Optional<Duration> ttl = TimesToLive.defaultOf(call.parameters());
    Duration timeout = call.timeout(Timeouts::create);
    return () ->
        client
            .table(name)
            .withWriteTimeout(timeout)
            .setDefaultTimeToLive(ttl)
            .thenApply(it -> TableReplies.defaultTtl(it, true));
  }

  private Operation.OnBody getAll(Call call, DomainName name) {
    call.parameters().refuseUnknown(READS + " get");
    GetOptions options = call.getOptions();
    return () -> gets.reply(call.request(), client.table(name).withGets(options));
  }

  /** Returns the table with the timeout and the time to live of a write. */
  private Supplier<Table<byte[], byte[]>> forWrites(Call call, DomainName name) {
    Duration timeout = call.timeout(Timeouts::put);
    TimeToLive ttl = TimesToLive.of(call.parameters());
    return () -> client.table(name).withWriteTimeout(timeout).withTimeToLive(ttl);
  }

  private Operation.OnBody batch(Call call, DomainName name) {
    call.parameters().refuseUnknown("batch summary ttl deadline timeout");
    if (EntityTag.condition(call, true).orElse(0) != 0) {
      call.parameters()
          .refuse(ErrorCode.BAD_CONDITION, "The only condition on a batch is If-None-Match: *.");
    }
    Supplier<Table<byte[], byte[]>> table = forWrites(call, name);
    boolean summaryOnly = call.parameters().flag("summary");
    return () -> batches.set(call, table.get(), summaryOnly);
  }

  private Operation create(Call call, DomainName name) {
    Parameters parameters = call.parameters();
    if (!parameters.flag("create")) {
      return Operation.reply(
          ErrorCode.BAD_PARAMETER.reply(
              "create is missing; it is required to create a table. To set a key, use PUT "
                  + Call.TABLES
                  + "/<table>/<key>."));
    }
    parameters.allowOnly(List.of("create", "partitions", "replicas", "nrepl", "ttl", "timeout"));
    TableOptions options =
        new TableOptions(
            parameters.partitions(),
            parameters.replicasOfTable(),
            call.timeout(Timeouts::create),
            TimesToLive.defaultOf(parameters));
    return () ->
        client.table(name).create(options).thenApply(result -> TableReplies.created(name, result));
  }

  /** Returns the cursor in {@code Last-Event-ID}, or else in {@code from}; empty to begin now. */
  private static <T> Optional<T> from(
      Call call, Function<String, Optional<T>> parse, String allowed) {
    Optional<String> last = call.header("Last-Event-ID").filter(id -> !id.isEmpty());
    return last.isPresent()
        ? call.parameters().read("Last-Event-ID", last, parse, allowed)
        : call.parameters().read("from", call.parameters().latin1("from"), parse, allowed);
  }

  private Operation keyed(Call call, DomainName name, String keyPart) {
    byte[] key = call.key(keyPart).orElse(new byte[0]);
    if (key.length == 0 || key.length > Frame.MAX_KEY_BYTES || keyPart.indexOf('/') >= 0) {
      return Operation.reply(
          ErrorCode.BAD_KEY.reply(
              "A key must be 1 to "
                  + Frame.MAX_KEY_BYTES
                  + " bytes, with slashes encoded as %2F."));
    }
    if (call.isGet()) {
      call.parameters().refuseUnknown(READS + " watch from");
      return call.parameters().flag("watch") ? watch(call, name, key) : get(call, name, key);
    }
    Supplier<Table<byte[], byte[]>> table = forWrites(call, name);
    if (call.is(HttpMethods.PUT)) {
      return set(call, table, key);
    } else if (call.is(HttpMethods.POST)) {
      return call.parameters().flag("increment")
          ? increment(call, table, key)
          : extend(call, table, key);
    }
    call.parameters().refuseUnknown("timeout");
    OptionalLong version = EntityTag.condition(call, false);
    return () ->
        (version.isPresent()
                ? table.get().compareAndDelete(key, version.getAsLong())
                : table.get().delete(key))
            .thenApply(TableReplies::deleted);
  }

  private static Operation increment(Call call, Supplier<Table<byte[], byte[]>> table, byte[] key) {
    Parameters parameters = call.parameters();
    parameters.allowOnly(List.of("increment", "ttl", "deadline", "timeout"));
    if (call.header("If-Match").or(() -> call.header("If-None-Match")).isPresent()) {
      parameters.refuse(ErrorCode.BAD_CONDITION, "An increment accepts no condition.");
    } else if (call.header("Idempotency-Key").isPresent()) {
      parameters.refuse(
          ErrorCode.BAD_IDEMPOTENCY_KEY,
          "An increment accepts no Idempotency-Key: each request for one counts.");
    }
    Optional<Long> addend =
        parameters.read(
            "increment",
            parameters.latin1("increment"),
            TableRequests::addend,
            "a decimal integer of 64 bits, like 1 or -5");
    return () ->
        table.get().increment(key, addend.orElseThrow()).thenApply(TableReplies::incremented);
  }

  private static Optional<Long> addend(String text) {
    try {
      return Optional.of(Long.parseLong(text));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static Operation extend(Call call, Supplier<Table<byte[], byte[]>> table, byte[] key) {
    Parameters parameters = call.parameters();
    TimeToLive ttl = TimesToLive.of(parameters);
    if (!parameters.flag("extend")) {
      parameters.refuse(
          ErrorCode.BAD_PARAMETER,
          "A POST to a key needs increment or extend. To set the key, use PUT.");
    } else if (ttl == TimeToLive.Rule.DEFAULT || ttl == TimeToLive.Rule.KEEP) {
      parameters.refuse(
          ErrorCode.BAD_PARAMETER, "extend needs ttl=SECONDS, ttl=none or a deadline.");
    }
    parameters.allowOnly(List.of("extend", "ttl", "deadline", "timeout"));
    OptionalLong version = EntityTag.condition(call, false);
    return () -> table.get().extend(key, version, ttl).thenApply(TableReplies::set);
  }

  private Operation watch(Call call, DomainName name, byte[] key) {
    Optional<Long> from =
        from(
            call,
            text -> text.equals("start") ? Optional.of(0L) : Parameters.version(text),
            "'start', or a version of up to 18 digits");
    GetOptions options = GetOptions.within(call.timeout(Timeouts::get));
    return () -> streams.watch(client.table(name).withGets(options), key, from);
  }

  private Operation get(Call call, DomainName name, byte[] key) {
    GetOptions options = call.getOptions();
    return () ->
        client.table(name).withGets(options).fetch(key).thenApply(result -> found(call, result));
  }

  private HttpResponse found(Call call, FetchResult<byte[]> result) {
    if (result instanceof NotFetched<byte[]> failed) {
      return Failures.ofTable(failed.failure());
    } else if (!(result instanceof Present<byte[]> present)) {
      return ErrorCode.NO_SUCH_KEY.reply("The key has no value in this table.");
    } else {
      boolean isJson = call.wantsJson();
      String tag = EntityTag.of(present.version(), isJson);
      HttpResponse reply =
          EntityTag.isKnown(call, tag)
              ? HttpResponse.create().withStatus(StatusCodes.NOT_MODIFIED)
              : value(present, isJson);
      List<HttpHeader> deadline =
          present.deadline().stream()
              .<HttpHeader>map(time -> RawHeader.create("Ringo-Deadline", TimesToLive.format(time)))
              .toList();
      return reply.status().isFailure() ? reply : EntityTag.addTo(reply, tag).addHeaders(deadline);
    }
  }

  private HttpResponse value(Present<byte[]> present, boolean isJson) {
    ByteString body =
        isJson
            ? Replies.jsonOf(
                TableReplies.value(present.version(), present.deadline(), present.value()))
            : ByteString.fromArrayUnsafe(present.value());
    return StreamedReply.inMemory(
        isJson ? ContentTypes.APPLICATION_JSON : Replies.BYTES, body, body.size(), replies);
  }

  /** Sets a key to the request's body, which must fit into one message. */
  private Operation.OnBody set(Call call, Supplier<Table<byte[], byte[]>> table, byte[] key) {
    call.parameters().refuseUnknown("ttl deadline timeout");
    OptionalLong version = EntityTag.condition(call, true);
    int inline = client.limits().inline();
    return () ->
        uploads.receive(
            call.request(),
            inline,
            upload ->
                (version.isPresent()
                        ? table.get().compareAndSet(key, version.getAsLong(), upload.bytes())
                        : table.get().put(key, upload.bytes()))
                    .thenApply(TableReplies::set));
  }
}
