package dev.ringo.http.gateway.data;

import akka.NotUsed;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Source;
import dev.ringo.client.Domain;
import dev.ringo.client.RingoClient;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.EntityTag;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.Timeouts;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult;
import dev.ringo.model.CreateResult.CreateFailed;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.DeleteResult;
import dev.ringo.model.DeleteResult.NotDeleted;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.NotStored;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.Scan;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.Version;
import dev.ringo.objects.Bucket;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

public final class DomainRequests {

  /** The timeout of a put, which begins after its body, allows for replication at this rate. */
  private static final long REPLICATED_BYTES_PER_SECOND = 1024 * 1024;

  private static final String IDEMPOTENCY_KEY = "Idempotency-Key";
  private static final String UNUSED_KEY = "Ringo-Unused-Key";

  /** Bytes that an item's number adds to the idempotency key of its batch. */
  private static final int ITEM_SUFFIX_BYTES = 11;

  /** The parameters of every read of a domain or key, separated by spaces. */
  private static final String READS =
      "timeout read partial skip-expired since until raw versions after limit ";

  private final GatewayContext context;
  private final RingoClient client;
  private final Function<DomainName, Optional<Long>> requestCounts;
  private final Uploads uploads;
  private final Gets gets;
  private final Batches batches;
  private final ErasureRequests erasures;
  private final LineLists lists;

  public DomainRequests(
      GatewayContext context, Function<DomainName, Optional<Long>> requestCounts) {
    this.requestCounts = requestCounts;
    this.context = context;
    this.client = context.client();
    this.uploads = new Uploads(context);
    this.gets = new Gets(context);
    this.batches = new Batches(context, uploads);
    this.erasures = new ErasureRequests(client);
    this.lists = LineLists.ofDomains(context);
  }

  public Operation of(Call call) {
    boolean isPost = call.is(HttpMethods.POST);
    if (!isPost && call.path().equals(Call.DOMAINS)) {
      boolean withSizes = call.parameters().flag("size");
      boolean withEnds = call.parameters().flag("ends");
      Optional<DomainName> only =
          call.parameters().latin1("name").flatMap(name -> call.named("domain", name));
      boolean confirmed = call.parameters().flag("confirmed");
      DomainList list =
          new DomainList(
              client,
              call.caller(),
              only,
              DomainSearch.of(call.parameters(), context.catalog().chunkCounts()),
              withSizes,
              withEnds,
              call.parameters().flag("usable"),
              context.catalog(),
              context.footprints(),
              requestCounts,
              confirmed,
              call.timeout(Timeouts::monitoring));
      return () -> CompletableFuture.completedFuture(list.reply());
    }
    String[] parts = call.partsAfter(call.dataPrefix() + "/");
    if (!call.isGet()) {
      EntityTag.checkDomainWrite(call, (isPost || call.is(HttpMethods.PUT)) && parts.length > 1);
    }
    if (call.is(HttpMethods.DELETE)) {
      ErasureRequests.checkScope(call);
    }
    Optional<DomainName> domain = call.name("domain", parts[0]);
    if (call.is(HttpMethods.PUT)) {
      return put(call, domain, parts[1]);
    } else if (domain.isEmpty()) {
      return Operation.reply(Replies.INVALID_REQUEST);
    } else if (parts.length > 1) {
      return keyed(call, domain.get(), parts[1]);
    } else if (call.is(HttpMethods.DELETE)) {
      Duration timeout = call.timeout(Timeouts::create);
      return () ->
          client
              .delete(domain.get(), timeout)
              .thenApply(result -> deleted(domain.get(), result, Failures::coded));
    } else if (!isPost) {
      return read(call, domain.get());
    }
    if (call.parameters().flag(Call.RESTORE)) {
      PutOptions options = PutOptions.within(call.timeout(Timeouts::max));
      return (Operation.OnBody) () -> batches.restore(call.request(), domain.get(), options);
    }
    return call.isBatch() ? batch(call, domain.get()) : create(call, domain.get());
  }

  public Operation repair(Call call) {
    return new RepairRequests(context, uploads).of(call);
  }

  /** Returns the reply to a deletion of a domain or table. */
  static HttpResponse deleted(
      DomainName name, DeleteResult result, Function<Failure, HttpResponse> refusal) {
    if (result instanceof NotDeleted not) {
      HttpResponse reply = refusal.apply(not.failure());
      return switch (not.failure().reason()) {
        case TIMEOUT -> Replies.unknown(reply);
        case NO_SUCH_DOMAIN -> reply;
        default -> Replies.notStored(reply);
      };
    }
    return Replies.json(StatusCodes.OK, Map.of("deleted", name.toString()));
  }

  private Operation keyed(Call call, DomainName domain, String keyPart) {
    if (keyPart.isEmpty()) {
      return Operation.reply(Replies.INVALID_REQUEST);
    } else if (keyPart.indexOf('/') >= 0 && !allowsSlashes(call)) {
      return Operation.reply(unescapedSlash(call));
    }
    byte[] key = call.key(keyPart).orElse(new byte[0]);
    if (key.length > Frame.MAX_KEY_BYTES) {
      return Operation.reply(Replies.KEY_TOO_LARGE);
    }
    if (call.is(HttpMethods.DELETE)) {
      return erasures.erase(call, domain, key);
    }
    if (call.route() == Route.VERSIONS) {
      call.parameters().refuseUnknown("timeout restore time");
    }
    return call.is(HttpMethods.POST)
        ? put(call, domain, key, DomainRequests::posted)
        : get(call, domain, key);
  }

  /** The requests that the Erlang gateway knew keep its reply to a path with further parts. */
  private static boolean allowsSlashes(Call call) {
    return call.isGet()
        && Stream.of("latest", "version", "versions").anyMatch(call.parameters()::flag);
  }

  private static HttpResponse unescapedSlash(Call call) {
    String hint = "Write a slash in a key as %2F, or read the newest value with ?latest.";
    return call.wantsJson() || call.header("Accept").orElse("").contains("text/html")
        ? ErrorCode.BAD_KEY.reply(hint)
        : Replies.INVALID_REQUEST.addHeader(RawHeader.create("Ringo-Hint", hint));
  }

  private Operation create(Call call, DomainName domain) {
    Parameters parameters = call.parameters();
    if (!parameters.flag("create")) {
      return Operation.reply(Replies.CREATE_FLAG_MISSING);
    }
    // Clients of the original Ringo may send keycache, which has no effect.
    List<PolicyChange> policy =
        new ArrayList<>(
            RetentionRequests.changes(
                parameters, "create", "replicas", "nrepl", "keycache", "noindex", "unversioned"));
    if (parameters.flag("unversioned")) {
      if (parameters.flag("noindex") || !Bucket.isName(domain.toString())) {
        parameters.refuse(
            ErrorCode.BAD_PARAMETER,
            "An unversioned bucket needs an index, and a lower-case DNS name of 3 to 63 characters.");
      }
      policy.addAll(Bucket.creation(context.clock().now()));
    }
    CreateOptions options =
        new CreateOptions(
            parameters.replicas(),
            parameters.flag("noindex"),
            policy,
            call.timeout(Timeouts::create));
    return () -> client.create(domain, options).thenApply(DomainRequests::created);
  }

  private static HttpResponse created(CreateResult result) {
    if (result instanceof Created created) {
      List<String> where = List.of(created.owner().toString(), created.chunk().toString());
      HttpResponse reply = Replies.ok(List.of("ok", where));
      return created.replicas() < created.targetReplicas()
          ? reply.addHeader(
              RawHeader.create(
                  "Ringo-Replicas", created.replicas() + " of " + created.targetReplicas()))
          : reply;
    } else if (result instanceof CreateFailed failed) {
      HttpResponse reply = Failures.reply(failed.failure());
      return failed.failure().reason() == Reason.TIMEOUT ? Replies.unknown(reply) : reply;
    }
    return Replies.DOMAIN_EXISTS;
  }

  private static PutOptions putOptions(Call call, DomainName domain) {
    PutOptions options = PutOptions.within(call.timeout(Timeouts::put));
    options =
        call.caller().may(Permission.WRITE, Optional.of(domain)) ? options : options.appendOnly();
    options = EntityTag.requiresAbsence(call) ? options.ifAbsent() : options;
    return call.header(UNUSED_KEY).equals(Optional.of("true")) ? options.withUnusedKey() : options;
  }

  /** The Erlang gateway had no PUT, so it takes plain slashes and has ordinary statuses. */
  private Operation put(Call call, Optional<DomainName> domain, String keyPart) {
    call.parameters().refuseUnknown("timeout restore time");
    byte[] key = call.key(keyPart).orElse(new byte[0]);
    if (domain.isEmpty() || key.length == 0 || key.length > Frame.MAX_KEY_BYTES) {
      return Operation.reply(
          ErrorCode.BAD_KEY.reply(
              "Name a domain, and a key of 1 to %d bytes: PUT %s/<domain>/<key>."
                  .formatted(Frame.MAX_KEY_BYTES, Call.DOMAINS)));
    }
    return put(call, domain.get(), key, result -> Replies.asJson(stored(result)));
  }

  private Operation.OnBody put(
      Call call, DomainName domain, byte[] key, Function<PutResult, HttpResponse> reply) {
    PutOptions described = putOptions(call, domain).withMetadata(MetadataHeaders.of(call));
    PutOptions fresh = call.parameters().eventTime().map(described::withTime).orElse(described);
    PutOptions options = call.parameters().restoredId().map(fresh::withId).orElse(fresh);
    PutOptions once = idempotencyKey(call, 0).map(options::withIdempotencyKey).orElse(options);
    return () ->
        uploads.receive(
            call.request(),
            domain,
            upload ->
                upload
                    .file()
                    .map(
                        file ->
                            client.put(
                                domain, key, file, optionsFor(call, once, file.value().length())))
                    .orElseGet(() -> client.put(domain, key, upload.bytes(), once))
                    .thenApply(reply));
  }

  /** Adds time for a blob, unless the client sets a timeout. */
  private PutOptions optionsFor(Call call, PutOptions options, long length) {
    Duration maxTimeout = context.timeouts().max();
    Duration requested = options.timeout().plusSeconds(length / REPLICATED_BYTES_PER_SECOND);
    return call.parameters().flag("timeout")
        ? options
        : options.withTimeout(requested.compareTo(maxTimeout) < 0 ? requested : maxTimeout);
  }

  private static HttpResponse stored(PutResult result) {
    if (result instanceof Stored stored) {
      return Replies.ok(
          Replies.object(
              "id", stored.entry().toString(),
              "chunk", stored.chunk().toString(),
              "owner", stored.owner().toString()));
    } else if (result instanceof NotStored not) {
      Failure failure = not.failure();
      return switch (failure.reason()) {
        case NO_SUCH_DOMAIN -> Failures.coded(failure);
        case TIMEOUT -> Replies.notStored(ErrorCode.UNAVAILABLE.reply(failure.message()));
        default -> Replies.notStored(Failures.coded(failure));
      };
    }
    return Replies.unknown(
        ErrorCode.OUTCOME_UNKNOWN.reply(
            "The value may have been stored, or may still be stored later. To store it only once,"
                + " send a put and its retries with the same Idempotency-Key."));
  }

  /** Returns the reply of the Erlang gateway, but with the status 404 if the domain is missing. */
  private static HttpResponse posted(PutResult result) {
    if (result instanceof Stored stored) {
      return Replies.ok(Replies.stored(stored));
    } else if (result instanceof NotStored not) {
      Failure failure = not.failure();
      HttpResponse reply = Failures.reply(failure);
      return failure.reason() == Reason.NO_SUCH_DOMAIN ? reply : Replies.notStored(reply);
    }
    return Replies.unknown(Replies.REQUEST_TIMEOUT);
  }

  /**
   * Reads the idempotency key of a write, which must leave space for a suffix of the given length.
   */
  private static Optional<String> idempotencyKey(Call call, int suffixBytes) {
    Optional<String> key = call.header(IDEMPOTENCY_KEY);
    if (key.filter(once -> !isIdempotencyKey(once, suffixBytes)).isPresent()) {
      call.parameters()
          .refuse(
              ErrorCode.BAD_IDEMPOTENCY_KEY,
              IDEMPOTENCY_KEY
                  + " must be 1 to "
                  + (PutOptions.MAX_IDEMPOTENCY_KEY_BYTES - suffixBytes)
                  + " bytes, not "
                  + key.get().getBytes(StandardCharsets.UTF_8).length
                  + ".");
      return Optional.empty();
    }
    return key;
  }

  private static boolean isIdempotencyKey(String key, int suffixBytes) {
    return !key.isEmpty() && PutOptions.isIdempotencyKey(key + "0".repeat(suffixBytes));
  }

  private Operation.OnBody batch(Call call, DomainName domain) {
    call.parameters().refuseUnknown("batch summary timeout");
    PutOptions options = putOptions(call, domain);
    Optional<String> key = idempotencyKey(call, ITEM_SUFFIX_BYTES);
    boolean summaryOnly = call.parameters().flag("summary");
    return () -> batches.put(call, domain, options, key, summaryOnly);
  }

  private Operation get(Call call, DomainName domain, byte[] key) {
    Parameters parameters = call.parameters();
    parameters.refuseUnknown(READS + "single latest version");
    GetOptions options = call.getOptions();
    Optional<EntryId> version = parameters.entryId("version");
    if (version.isPresent()) {
      return getVersion(call, () -> client.getVersion(domain, key, version.get(), options));
    } else if (parameters.flag("latest")) {
      return getVersion(call, () -> client.getLatest(domain, key, options));
    } else if (parameters.flag("versions")) {
      Optional<EntryId> after = parameters.entryId("after");
      long limit = parameters.limit();
      return () -> list(client.versions(domain, key, after, options).take(limit));
    }
    return parameters.flag("single")
        ? () ->
            client.getFirst(domain, key, options).thenCompose(found -> gets.one(call, found, false))
        : () -> client.get(domain, key, options).thenApply(found -> gets.all(call, found));
  }

  private Operation getVersion(Call call, Supplier<CompletionStage<ValuesResult<Value>>> get) {
    ContentSandbox.refuseCode(call);
    if (!call.parameters().flag("versions")) {
      boolean withHeaders = !call.parameters().flag("raw");
      return () -> get.get().thenCompose(found -> gets.one(call, found, withHeaders));
    }
    return () ->
        list(
            Source.completionStage(get.get())
                .mapConcat(it -> ((ValuesResult.Found<Value>) FailedResult.orThrow(it)).values())
                .map(Value::version));
  }

  private CompletionStage<HttpResponse> list(Source<Version, NotUsed> versions) {
    return lists.reply(
        versions.map(version -> Replies.line(EntryFormat.fieldsOf(version))), "versions");
  }

  private CompletionStage<HttpResponse> list(Domain<byte[], byte[]> domain, KeyQuery keys) {
    return keys.delimiter().length == 0
        ? lists.keys(domain.keys(keys.prefix(), keys.after(), keys.limit()))
        : lists.folders(domain.list(keys.prefix(), keys.delimiter(), keys.after(), keys.limit()));
  }

  private Operation read(Call call, DomainName domain) {
    Parameters parameters = call.parameters();
    parameters.refuseUnknown(READS + "keys prefix delimiter from to follow events verify");
    if (parameters.flag("keys")) {
      KeyQuery keys = KeyQuery.of(parameters);
      GetOptions options = call.getOptions();
      return () -> list(client.domain(domain).withGets(options), keys);
    } else if (parameters.flag("events")) {
      return BucketEvents.follow(call, domain, context);
    }
    DomainRead.Format format = formatFor(call);
    Scan scan = parameters.scan();
    long limit = parameters.limit();
    boolean follow = parameters.flag("follow");
    if (follow && scan.end().isPresent()) {
      parameters.refuse(ErrorCode.BAD_PARAMETER, "to cannot be combined with follow.");
    }
    GetOptions options = parameters.flag("raw") ? call.getOptions().raw() : call.getOptions();
    DomainRead.Query requested =
        new DomainRead.Query(
            (rest, max) -> client.entries(domain, rest, max, options), format, scan, limit, follow);
    return () -> new DomainRead(requested, context).respond(Failures::coded);
  }

  private static DomainRead.Format formatFor(Call call) {
    if (call.parameters().flag("verify")) {
      return new VerifiedVersions(call.caller());
    } else if (call.parameters().flag("versions")) {
      return EntryFormat.VERSIONS;
    } else if (call.wantsJson()) {
      return EntryFormat.LINES;
    }
    return call.header("Ringo-Long-Values").filter("true"::equals).isPresent()
        ? EntryFormat.LONG_FRAMES
        : EntryFormat.FRAMES;
  }
}
