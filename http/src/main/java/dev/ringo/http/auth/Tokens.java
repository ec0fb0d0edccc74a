package dev.ringo.http.auth;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.event.Logging;
import akka.stream.Materializer;
import akka.stream.RestartSettings;
import akka.stream.SystemMaterializer;
import akka.stream.javadsl.RestartSource;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.catalog.Catalog;
import dev.ringo.client.Codec;
import dev.ringo.client.CreateTableResult;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure;
import dev.ringo.client.FetchResult;
import dev.ringo.client.FetchResult.Absent;
import dev.ringo.client.FetchResult.NotFetched;
import dev.ringo.client.FetchResult.Present;
import dev.ringo.client.GetOptions;
import dev.ringo.client.ReadException;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.client.TableChange;
import dev.ringo.client.TableChange.CaughtUp;
import dev.ringo.client.TableChange.Deleted;
import dev.ringo.client.TableChange.Put;
import dev.ringo.client.TableChange.Reset;
import dev.ringo.client.TableCursor;
import dev.ringo.client.TableOptions;
import dev.ringo.client.WriteResult;
import dev.ringo.cluster.ClusterView;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.exchange.Route;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.StoreHealth;
import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tokens of the cluster. They are in a table, and each node watches it and keeps all tokens in
 * memory, so that a check sends no message. Only an unknown token is looked up in the table, as it
 * may be new. While the table is unavailable, known tokens stay valid.
 */
public final class Tokens implements Extension {

  /** Maximum number of tokens, as each node keeps all of them in memory. */
  static final int MAX_TOKENS = 10_000;

  private static final ExtensionId<Tokens> ID = new OnePerSystem<>(Tokens::new);

  private static final Logger LOG = LoggerFactory.getLogger(Tokens.class);
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

  /** Timeout of a lookup for which the local replica may answer instead. */
  private static final Duration STALE_AFTER = Duration.ofSeconds(1);

  /**
   * Interval at which all tokens are loaded again. A watch does not notice if the table is replaced
   * by the one that the other side of a network partition created.
   */
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(30);

  /** Number of unknown tokens that are looked up at the same time. */
  private static final int MAX_LOOKUPS = 16;

  private static final Failure TOO_MANY_LOOKUPS = Failure.busy("check of unknown tokens");

  private final TokenSettings settings;
  private final Optional<TokenHolder> administrator;
  private final Optional<MasterKey> masterKey;
  private final FirstToken first;
  private final AtomicInteger lookups = new AtomicInteger();

  /** Null if the settings turn tokens off, whatever the other nodes do. */
  private final Table<String, Token> table;

  /** Null unless the settings leave it to the other nodes whether tokens are on. */
  private final Catalog catalog;

  /** Whether the settings turn tokens on, or this node started with a replica of their table. */
  private volatile boolean areEnabledLocally;

  /** Whether this node has listed its replicas, and found none of the tokens' table. */
  private volatile boolean startedWithoutReplica;

  /** Completes when this node has found out whether other nodes have tokens on. */
  private final CompletableFuture<Boolean> decided = new CompletableFuture<>();

  private final CompletableFuture<Boolean> loadedOnce = new CompletableFuture<>();
  private final ActorSystem<?> system;
  private final Materializer streams;
  private final AtomicBoolean isWatching = new AtomicBoolean();

  private volatile Map<String, TokenHolder> known = new ConcurrentHashMap<>();

  private Tokens(ActorSystem<?> system) {
    this.system = system;
    settings = TokenSettings.of(system.settings().config());
    administrator = settings.adminSecret().map(Tokens::administrator);
    masterKey = MasterKey.of(system.settings().config(), settings);
    first = new FirstToken(settings.directory());
    table =
        settings.isOn() || settings.followsOthers()
            ? RingoClient.get(system)
                .table(Route.TOKEN_TABLE, Codec.utf8(), Codec.json(Token.class))
                .withGets(GetOptions.within(LOOKUP_TIMEOUT))
            : null;
    catalog = settings.followsOthers() ? Catalog.get(system) : null;
    streams = SystemMaterializer.get(system).materializer();
    areEnabledLocally = settings.isOn();
    if (!areEnabled() && catalog != null && catalog.isStoredLocally()) {
      // After a restart of all nodes, the catalog is missing the table for a while.
      StoreHealth.get(system).hasReplica(ChunkId.of(0, Route.TOKEN_TABLE)).thenAccept(this::decide);
    } else {
      decided.complete(true);
    }
  }

  private void decide(boolean hasReplica) {
    areEnabledLocally = hasReplica;
    startedWithoutReplica = !hasReplica;
    if (areEnabled()) {
      decided.complete(true);
      return;
    }
    Source.tick(Duration.ZERO, RETRY_INTERVAL, Route.TOKEN_TABLE)
        .mapAsync(1, name -> catalog.refreshFromReachable(name, ASK_TIMEOUT))
        .filter(isConclusive -> areEnabled() || isConclusive)
        .take(1)
        .runForeach(isConclusive -> decided.complete(true), streams);
  }

  private void startWatching() {
    if (isWatching.compareAndSet(false, true)) {
      RestartSettings restarts =
          RestartSettings.create(Duration.ofMillis(200), Duration.ofSeconds(2), 0.2)
              .withLogSettings(RestartSettings.createLogSettings(Logging.DebugLevel()));
      RestartSource.withBackoff(restarts, this::load).runWith(Sink.ignore(), streams);
    }
  }

  public static Tokens get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  private static TokenHolder administrator(String secret) {
    return TokenHolder.of(
        "admin-token-file", token(secret, Map.of(Permission.ADMIN, List.of("*"))));
  }

  private static Token token(String secret, Map<Permission, List<String>> permissions) {
    return new Token(hash(secret), permissions, Instant.now().getEpochSecond(), 0, 0, 0);
  }

  static String hash(String secret) {
    return Base64.getEncoder().encodeToString(Secret.hash(secret));
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /**
   * Whether requests need a token. If the settings leave that open, the other nodes decide: the
   * table of tokens exists as soon as one of them has tokens on. After its deletion they stay on.
   */
  public boolean areEnabled() {
    boolean areEnabled =
        areEnabledLocally
            || (catalog != null
                && (catalog.find(Route.TOKEN_TABLE).isPresent()
                    || catalog.isDeleted(Route.TOKEN_TABLE)));
    if (areEnabled && !isWatching.get()) {
      startWatching();
    }
    return areEnabled;
  }

  /**
   * Whether {@link #areEnabled} can be trusted. At the start, all reachable nodes have to answer.
   */
  boolean isDecided() {
    return decided.isDone() || areEnabled();
  }

  /** Whether this node's disk shows no tokens, and it has no cluster to ask. */
  boolean isAloneWithoutTokens() {
    return startedWithoutReplica && ClusterView.get(system).isWaitingForMajority();
  }

  /** Completes with true when {@link #isDecided} holds, or with false after the timeout. */
  CompletionStage<Boolean> awaitDecision(Duration timeout) {
    return decided.copy().completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Completes with true once this node has read all tokens, or with false after the timeout. */
  CompletionStage<Boolean> awaitLoaded(Duration timeout) {
    return loadedOnce.copy().completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Completes with the secret of the cluster's first token if this node created it. */
  public CompletionStage<String> first() {
    return first.created().copy();
  }

  Map<String, TokenHolder> all() {
    return known;
  }

  /** Loads all tokens, and then watches for changes. */
  private Source<NotUsed, NotUsed> load() {
    Map<String, TokenHolder> loaded = new ConcurrentHashMap<>();
    return Source.completionStage(
            table.create(TableOptions.within(LOOKUP_TIMEOUT).withPartitions(1).onAllNodes()))
        .flatMapConcat(
            created -> {
              if (created instanceof CreateTableResult.TableNotCreated failed) {
                throw new ReadException(failed.failure());
              }
              return table.watch(TableCursor.START).takeWithin(RELOAD_INTERVAL);
            })
        .mapAsync(1, change -> apply(change, loaded))
        .mapError(
            Throwable.class,
            failure -> {
              boolean isFirstFailure = known == loaded;
              LOG.atLevel(isFirstFailure ? org.slf4j.event.Level.WARN : org.slf4j.event.Level.DEBUG)
                  .log("Cannot watch the token table; known tokens remain valid: {}", failure + "");
              return failure;
            });
  }

  private CompletionStage<NotUsed> apply(
      TableChange<String, Token> change, Map<String, TokenHolder> tokens) {
    if (change instanceof Put<String, Token> put) {
      // A reload must not reset the rate limits.
      TokenHolder holder =
          Optional.ofNullable(known.get(put.key()))
              .filter(before -> before.token().equals(put.value()))
              .orElseGet(() -> TokenHolder.of(put.key(), put.value()));
      tokens.put(put.key(), holder);
      // Until the watch has caught up, the token may be an older one than this node's offer.
      if (known == tokens && put.key().equals(FirstToken.NAME)) {
        first.onFound(holder);
      }
    } else if (change instanceof Deleted<String, Token> deleted) {
      tokens.remove(deleted.key());
    } else if (change instanceof Reset<String, Token> reset) {
      tokens.keySet().removeIf(reset.covers());
    } else if (change instanceof CaughtUp<String, Token>) {
      known = tokens;
      loadedOnce.complete(true);
      Optional.ofNullable(tokens.get(FirstToken.NAME)).ifPresent(first::onFound);
      if (tokens.isEmpty() && administrator.isEmpty()) {
        return createFirst();
      }
    }
    return CompletableFuture.completedFuture(NotUsed.getInstance());
  }

  /** Offers a first token. The watch of the table shows which offer the table accepted. */
  private CompletionStage<NotUsed> createFirst() {
    Token offer = token(first.offer(), Map.of(Permission.ADMIN, List.of("*")));
    return table
        .putIfAbsent(FirstToken.NAME, offer)
        .thenApply(
            result -> {
              if (result instanceof FailedResult failed) {
                throw new ReadException(failed.failure());
              }
              return NotUsed.getInstance();
            });
  }

  /**
   * Finds the holder of a secret. The version is 0 if this node knows the token.
   *
   * @param allowStale whether this node's replica may answer if the table does not. It may lack a
   *     revocation
   */
  CompletionStage<FetchResult<TokenHolder>> find(String secret, boolean allowStale) {
    byte[] hash = Secret.hash(secret);
    if (administrator.isPresent() && administrator.get().matches(hash)) {
      return done(new Present<>(0, administrator.get()));
    }
    String name = secret.substring(0, Math.max(0, secret.indexOf('.')));
    TokenHolder holder = known.get(name);
    if (holder != null && holder.matches(hash)) {
      return done(new Present<>(0, holder));
    }
    if (!isName(name)) {
      return done(new Absent<>());
    }
    Optional<FetchResult<TokenHolder>> stale =
        allowStale && !loadedOnce.isDone() ? findLocally(name, hash) : Optional.empty();
    return lookUp(
            name, found -> found.matches(hash), stale.isPresent() ? STALE_AFTER : LOOKUP_TIMEOUT)
        .thenApply(found -> found instanceof NotFetched ? stale.orElse(found) : found);
  }

  /** Finds a token by its name. Reads the table unless a known token passes the test. */
  CompletionStage<FetchResult<TokenHolder>> findByName(
      String name, Predicate<TokenHolder> matches) {
    Optional<TokenHolder> holder =
        administrator
            .filter(admin -> admin.name().equals(name))
            .filter(matches)
            .or(() -> Optional.ofNullable(known.get(name)).filter(matches));
    if (holder.isPresent()) {
      return done(new Present<>(0, holder.get()));
    }
    return isName(name) ? lookUp(name, matches, LOOKUP_TIMEOUT) : done(new Absent<>());
  }

  boolean isKnown(String name) {
    return known.containsKey(name)
        || administrator.filter(admin -> admin.name().equals(name)).isPresent();
  }

  /** Returns the secret access key of a token; empty if this node has no master key. */
  Optional<String> secretAccessKey(Token token) {
    return administrator.filter(admin -> admin.token().equals(token)).isPresent()
        ? settings.adminSecret()
        : masterKey.map(key -> key.secretAccessKey(token));
  }

  boolean hasMasterKey() {
    return masterKey.isPresent();
  }

  private Optional<FetchResult<TokenHolder>> findLocally(String name, byte[] hash) {
    Catalog names = Catalog.get(system);
    if (!names.isStoredLocally()) {
      return Optional.empty();
    }
    return LocalReplicaInventory.get(system)
        .replicaOf(ChunkId.of(0, names.current(Route.TOKEN_TABLE)))
        .filter(replica -> replica.info().isTable())
        .flatMap(replica -> replica.table().get(Codec.utf8().encode(name), Long.MAX_VALUE))
        .filter(entry -> !entry.isTombstone())
        .map(entry -> TokenHolder.of(name, Codec.json(Token.class).decode(entry.frame().value())))
        .filter(holder -> holder.matches(hash))
        .map(holder -> new Present<>(0, holder));
  }

  private CompletionStage<FetchResult<TokenHolder>> lookUp(
      String name, Predicate<TokenHolder> matches, Duration timeout) {
    if (lookups.incrementAndGet() > MAX_LOOKUPS) {
      lookups.decrementAndGet();
      return done(new NotFetched<>(TOO_MANY_LOOKUPS));
    }
    return table
        .withGets(GetOptions.within(timeout))
        .fetch(name)
        .whenComplete((found, bug) -> lookups.decrementAndGet())
        .thenApply(found -> holder(name, matches, found));
  }

  private static FetchResult<TokenHolder> holder(
      String name, Predicate<TokenHolder> matches, FetchResult<Token> found) {
    if (found instanceof NotFetched<Token> failed) {
      return new NotFetched<>(failed.failure());
    } else if (found instanceof Present<Token> present) {
      TokenHolder holder = TokenHolder.of(name, present.value());
      return matches.test(holder) ? new Present<>(present.version(), holder) : new Absent<>();
    }
    return new Absent<>();
  }

  /** Whether a token is still valid while one of its requests is in flight. */
  boolean isValid(TokenHolder holder) {
    TokenHolder now = known.get(holder.name());
    boolean exists = now != null && now.token().hash().equals(holder.token().hash());
    // A token that was looked up may be missing from the known ones for a moment.
    return !holder.isExpired()
        && (exists || !holder.isPropagated() || administrator.filter(holder::equals).isPresent());
  }

  /** Deletes a token. Returns empty if it does not exist. */
  CompletionStage<Optional<WriteResult>> revoke(String name, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    return withDeadline(deadline)
        .fetch(name)
        .thenCompose(
            found ->
                found instanceof NotFetched<Token> failed
                    ? done(Optional.of(new WriteResult.NotWritten(failed.failure())))
                    : found instanceof Present<Token>
                        ? withDeadline(deadline).delete(name).thenApply(Optional::of)
                        : done(Optional.empty()));
  }

  private Table<String, Token> withDeadline(long deadlineNanos) {
    Duration left = Duration.ofNanos(deadlineNanos - System.nanoTime());
    return table.withGets(GetOptions.within(left)).withWriteTimeout(left);
  }

  private static <T> CompletionStage<T> done(T result) {
    return CompletableFuture.completedFuture(result);
  }

  /** Stores a token, unless there is a valid one of the same name. */
  CompletionStage<WriteResult> create(String name, Token token, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    return withDeadline(deadline)
        .fetch(name)
        .thenCompose(
            found -> {
              if (found instanceof NotFetched<Token> failed) {
                return done(new WriteResult.NotWritten(failed.failure()));
              } else if (found instanceof Present<Token> present) {
                return TokenHolder.of(name, present.value()).isExpired()
                    ? withDeadline(deadline).compareAndSet(name, present.version(), token)
                    : done(new WriteResult.Conflict(present.version()));
              }
              return withDeadline(deadline).putIfAbsent(name, token);
            });
  }
}
