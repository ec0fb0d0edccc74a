package dev.ringo.http.exchange;

import static akka.http.javadsl.model.HttpMethods.DELETE;
import static akka.http.javadsl.model.HttpMethods.GET;
import static akka.http.javadsl.model.HttpMethods.HEAD;
import static akka.http.javadsl.model.HttpMethods.POST;
import static akka.http.javadsl.model.HttpMethods.PUT;
import static dev.ringo.http.exchange.Permission.ADMIN;
import static dev.ringo.http.exchange.Permission.APPEND;
import static dev.ringo.http.exchange.Permission.READ;
import static dev.ringo.http.exchange.Permission.WRITE;

import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpResponse;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.DomainName;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The paths of the gateway, with their methods and the permission that each request needs. */
public enum Route {
  /** The console's files. */
  PAGE("/", GET, HEAD),
  DOMAINS("/mon/data", GET, HEAD, POST),
  DOMAIN("/mon/data/<domain>", GET, HEAD, POST, DELETE),
  VALUES("/mon/data/<domain>/<key>", GET, HEAD, POST, PUT, DELETE),
  /** Writes of one version. Unlike on {@link #VALUES}, a deletion cannot erase the whole key. */
  VERSIONS("/mon/versions/<domain>/<key>", POST, DELETE),
  RETENTION("/mon/retention/<domain>", GET, HEAD, POST),
  REPLICA_COUNT("/mon/replicas/<domain>", GET, HEAD, POST),
  CODING("/mon/coding/<domain>", GET, HEAD, POST),
  COMPRESSION("/mon/compression/<domain>", GET, HEAD, POST),
  REPAIR("/mon/repair/<domain>", POST),
  MIRRORS("/mon/mirror", GET, HEAD, POST),
  MIRROR("/mon/mirror/<domain>/<resource>", GET, HEAD, POST),
  PROMOTE("/mon/promote/<domain>", POST),
  SUBSCRIPTIONS("/mon/subscriptions", GET, HEAD),
  SUBSCRIPTION("/mon/subscriptions/<domain>/<name>", PUT, DELETE),
  STATE("/mon/proofs/<domain>", GET, HEAD),
  PROOF("/mon/proofs/<domain>/<key>", GET, HEAD),
  /** The S3 operations, each of which checks its own permission. */
  S3("/mon/s3/<domain>/<key>", GET, HEAD, POST, PUT, DELETE),
  TABLE("/mon/table/<table>", GET, HEAD, POST, DELETE),
  ENTRY("/mon/table/<table>/<key>", GET, HEAD, POST, PUT, DELETE),
  TTL("/mon/ttl/<table>", GET, HEAD, POST),
  NODES("/mon/ring/nodes", GET, HEAD, POST),
  RESET_RING("/mon/ring/reset", GET, HEAD, POST),
  LOAD("/mon/ring/load", GET, HEAD),
  HEALTH("/mon/ring/health", GET, HEAD),
  JOBS("/mon/ring/jobs", GET, HEAD),
  LEAVE("/mon/ring/leave", GET, HEAD, POST),
  FORGET("/mon/ring/forget", POST),
  ACCEPT_LOSS("/mon/ring/accept-loss", POST),
  RECOVERY("/mon/ring/recovery", POST),
  SCRUB("/mon/ring/scrub", GET, HEAD, POST),
  CLOCK("/mon/ring/clock", GET, HEAD, POST),
  INVITATION("/mon/ring/invitation", GET, HEAD),
  REPLICAS_ON_NODE("/mon/domains/node", GET, HEAD, POST),
  REPLICAS("/mon/domains/domain", GET, HEAD, POST),
  RESET_DOMAINS("/mon/domains/reset", GET, HEAD, POST),
  ERASURES("/mon/erasures", GET, HEAD),
  TOKENS("/mon/tokens", GET, HEAD, POST),
  TOKEN("/mon/tokens/<name>", POST, PUT, DELETE),
  CALLER("/mon/caller", GET, HEAD),
  SIGN_IN("/mon/sign-in", GET, HEAD, POST),
  MEMBERS("/cluster/members", GET, HEAD),
  MEMBER("/cluster/members/<address>", GET, HEAD, PUT, DELETE),
  SHARDS("/cluster/shards/<name>", GET, HEAD),
  CLUSTER_EVENTS("/cluster/domain-events", GET, HEAD),
  METRICS("/metrics", GET, HEAD),
  READY("/ready", GET, HEAD),
  ALIVE("/alive", GET, HEAD),
  OPEN_API("/openapi.yaml", GET, HEAD),

  /** All other paths. Requests for them get an error, whatever their method is. */
  UNKNOWN("other");

  /** The system tables, and the paths that give access to them. */
  private static final Map<DomainName, String> SYSTEM_TABLES =
      Map.of(
          BuiltInTables.TOKENS,
          Call.TOKENS,
          BuiltInTables.ROOTS,
          Call.PROOFS,
          BuiltInTables.STANDBYS,
          "/mon/ring/health",
          BuiltInTables.BACKUPS,
          Call.TABLES + "/" + BuiltInTables.BACKUPS);

  private static final Map<String, Route> WITHOUT_NAMES =
      Arrays.stream(values())
          .filter(route -> !route.path.contains("<"))
          .collect(Collectors.toMap(Route::path, Function.identity()));

  private final String path;

  /** An immutable list, which its type does not show. */
  @SuppressWarnings("ImmutableEnumChecker")
  private final List<HttpMethod> methods;

  Route(String path, HttpMethod... methods) {
    this.path = path;
    this.methods = List.of(methods);
  }

  static Route of(String path) {
    Route plain = WITHOUT_NAMES.get(path);
    if (plain != null) {
      return plain;
    } else if (path.startsWith(Call.DOMAINS + "/")) {
      return hasMore(path, Call.DOMAINS) ? VALUES : DOMAIN;
    } else if (isNamed(path, Call.VERSIONS) && hasMore(path, Call.VERSIONS)) {
      return VERSIONS;
    } else if (isNamed(path, Call.RETENTION) && !hasMore(path, Call.RETENTION)) {
      return RETENTION;
    } else if (isNamed(path, Call.REPLICA_COUNT) && !hasMore(path, Call.REPLICA_COUNT)) {
      return REPLICA_COUNT;
    } else if (isNamed(path, Call.CODING) && !hasMore(path, Call.CODING)) {
      return CODING;
    } else if (isNamed(path, Call.COMPRESSION) && !hasMore(path, Call.COMPRESSION)) {
      return COMPRESSION;
    } else if (isNamed(path, Call.REPAIR) && !hasMore(path, Call.REPAIR)) {
      return REPAIR;
    } else if (isNamed(path, Call.MIRROR) && hasMore(path, Call.MIRROR)) {
      return MIRROR;
    } else if (isNamed(path, Call.PROMOTE) && !hasMore(path, Call.PROMOTE)) {
      return PROMOTE;
    } else if (isNamed(path, Call.SUBSCRIPTIONS) && hasMore(path, Call.SUBSCRIPTIONS)) {
      return SUBSCRIPTION;
    } else if (isNamed(path, Call.PROOFS)) {
      return hasMore(path, Call.PROOFS) ? PROOF : STATE;
    } else if (isNamed(path, Call.TABLES)) {
      return hasMore(path, Call.TABLES) ? ENTRY : TABLE;
    } else if (isNamed(path, Call.TTL) && !hasMore(path, Call.TTL)) {
      return TTL;
    } else if (path.startsWith(Call.S3 + "/")) {
      return S3;
    } else if (isNamed(path, Call.TOKENS)) {
      return TOKEN;
    } else if (path.equals(MEMBERS.path + "/")) {
      return MEMBERS;
    } else if (isNamed(path, MEMBERS.path)) {
      return MEMBER;
    } else if (isNamed(path, "/cluster/shards")) {
      return SHARDS;
    }
    return path.startsWith("/page/") ? PAGE : UNKNOWN;
  }

  private static boolean isNamed(String path, String prefix) {
    return path.startsWith(prefix + "/")
        && path.length() > prefix.length() + 1
        && path.charAt(prefix.length() + 1) != '/';
  }

  /** Whether a slash follows the name after a prefix. */
  private static boolean hasMore(String path, String prefix) {
    return path.indexOf('/', prefix.length() + 1) >= 0;
  }

  /**
   * Returns the path that gives access to a system table, which the usual paths of tables and
   * domains refuse. Empty for all other names.
   */
  public static Optional<String> systemTablePath(DomainName table) {
    return Optional.ofNullable(SYSTEM_TABLES.get(table.baseName()));
  }

  /** Returns an error if the path does not allow a method. */
  public Optional<HttpResponse> refusal(HttpMethod method) {
    return this == UNKNOWN || methods.contains(method)
        ? Optional.empty()
        : Optional.of(Replies.wrongMethod(methods.toArray(HttpMethod[]::new)));
  }

  /** Returns the path with placeholders for names. */
  public String path() {
    return path;
  }

  public static List<String> paths() {
    return Arrays.stream(values()).filter(route -> route != UNKNOWN).map(Route::path).toList();
  }

  /** Whether a node in a minority refuses a call without trying to serve it. */
  public boolean needsMajority(Call call) {
    return switch (this) {
      case DOMAINS, DOMAIN, VALUES, TABLE, ENTRY ->
          !call.isRead()
              || call.parameters().flag("follow")
              || call.parameters().flag("watch")
              || call.parameters().flag("confirmed");
      case VERSIONS,
          RETENTION,
          REPLICA_COUNT,
          TTL,
          CODING,
          COMPRESSION,
          REPAIR,
          MIRRORS,
          MIRROR,
          PROMOTE,
          SUBSCRIPTIONS,
          SUBSCRIPTION,
          STATE,
          PROOF,
          ERASURES,
          TOKENS,
          TOKEN,
          READY ->
          true;
      case LEAVE, ACCEPT_LOSS, CLOCK -> !call.isGet();
      default -> false;
    };
  }

  /** Whether requests need no token. */
  public boolean isPublic() {
    return switch (this) {
      case PAGE, OPEN_API, INVITATION, SIGN_IN, READY, ALIVE, UNKNOWN -> true;
      default -> false;
    };
  }

  /** Whether requests read or write values, rather than monitor or administer the cluster. */
  public boolean isForData() {
    return switch (this) {
      case DOMAIN,
          VALUES,
          VERSIONS,
          REPAIR,
          MIRROR,
          S3,
          TABLE,
          ENTRY,
          STATE,
          PROOF,
          CLUSTER_EVENTS ->
          true;
      default -> false;
    };
  }

  /** Whether replies show domains, tables or their contents. */
  public boolean showsData() {
    return switch (this) {
      case DOMAINS, DOMAIN, VALUES, TABLE, ENTRY, REPLICAS -> true;
      default -> false;
    };
  }

  /** Returns the permission that a call needs. A route that is missing here does not compile. */
  public RequiredPermission requiredPermission(Call call) {
    return switch (this) {
      case PAGE, OPEN_API, INVITATION, SIGN_IN, READY, ALIVE, UNKNOWN -> RequiredPermission.NOTHING;
      case DOMAINS, NODES, LOAD, HEALTH, JOBS, METRICS, RESET_RING, RESET_DOMAINS ->
          RequiredPermission.TOKEN;
      case DOMAIN -> ofName(call, Call.DOMAINS, call.isBatch() ? APPEND : ADMIN);
      case VALUES, VERSIONS ->
          ofName(call, call.dataPrefix(), removesOrRestores(call) ? ADMIN : APPEND);
      case RETENTION -> ofName(call, Call.RETENTION, ADMIN);
      case REPLICA_COUNT -> ofName(call, Call.REPLICA_COUNT, ADMIN);
      case CODING -> ofName(call, Call.CODING, ADMIN);
      case COMPRESSION -> ofName(call, Call.COMPRESSION, ADMIN);
      case REPAIR -> ofName(call, Call.REPAIR, ADMIN);
      case MIRRORS, CALLER -> RequiredPermission.TOKEN;
      case MIRROR -> ofName(call, Call.MIRROR, ADMIN);
      case PROMOTE -> ofName(call, Call.PROMOTE, ADMIN);
      case SUBSCRIPTIONS -> RequiredPermission.TOKEN;
      case SUBSCRIPTION -> ofName(call, Call.SUBSCRIPTIONS, call.is(PUT) ? READ : ADMIN);
      case STATE, PROOF -> ofName(call, Call.PROOFS, ADMIN);
      case TABLE -> ofName(call, Call.TABLES, call.isBatch() ? WRITE : ADMIN);
      case ENTRY -> ofName(call, Call.TABLES, WRITE);
      case TTL -> ofName(call, Call.TTL, ADMIN);
      case MEMBERS, SHARDS, CLUSTER_EVENTS, S3 -> RequiredPermission.TOKEN;
      case LEAVE, FORGET, ACCEPT_LOSS, RECOVERY, SCRUB, CLOCK, MEMBER ->
          call.isGet() ? RequiredPermission.TOKEN : RequiredPermission.forAll(ADMIN);
      case REPLICAS -> replicas(call);
      case REPLICAS_ON_NODE -> RequiredPermission.forAll(READ);
      case TOKENS, TOKEN, ERASURES -> RequiredPermission.forAll(ADMIN);
    };
  }

  private static boolean removesOrRestores(Call call) {
    return call.is(DELETE) || call.parameters().flag(Call.RESTORE);
  }

  private static RequiredPermission ofName(Call call, String prefix, Permission toChange) {
    String kind = prefix.equals(Call.TABLES) || prefix.equals(Call.TTL) ? "table" : "domain";
    String part = call.partsAfter(prefix + "/")[0];
    return RequiredPermission.of(call.isRead() ? READ : toChange, call.name(kind, part));
  }

  /** Requires read permission on the domain, or on all domains if the call names a chunk. */
  private static RequiredPermission replicas(Call call) {
    if (call.parameters().flag("id")) {
      return RequiredPermission.forAll(READ);
    }
    Optional<DomainName> name =
        call.parameters().latin1("name").flatMap(latin1 -> call.named("domain", latin1));
    return RequiredPermission.of(READ, name);
  }
}
