package dev.ringo.http.auth;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import com.typesafe.config.Config;
import dev.ringo.embedded.Services;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.FormatVersion;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.Token;
import dev.ringo.metadata.image.TokenRecord;
import dev.ringo.metadata.image.TokensImage;
import dev.ringo.metadata.image.TrustRule;
import dev.ringo.metadata.log.ProposalOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's view of the tokens in the metadata log. Thread-safe. See {@code
 * docs/design/security.md#tokens} for when it may be relied on.
 */
public final class Tokens implements Extension {

  static final String UNCONFIRMED =
      "This node cannot check permissions until it has caught up with its cluster. Try another node, or start the missing ones.";

  static final String OLD_NODES =
      "Roles and temporary credentials work once all nodes are upgraded to release 0.3.0.";

  private static final String UNKNOWN =
      "This node does not know the token, and cannot reach a majority to look it up. See 'ringo status'.";

  private static final String STALE =
      "This node has had no majority for longer than ringo.http.stale-tokens, and may have missed revocations."
          + " Start the missing nodes, or restart this one to accept its saved tokens again.";

  private static final ExtensionId<Tokens> ID =
      new OnePerSystem<>(system -> new Tokens(system, Services.of(system).member().log()));

  private static final Logger LOG = LoggerFactory.getLogger(Tokens.class);
  private static final Pattern NAME = Pattern.compile("[\\w-][\\w.@+-]{0,63}");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /**
   * The result of a search for a token.
   *
   * @param isConclusive false if the token may be newer than this member's image
   */
  record Lookup(Optional<TokenHolder> holder, boolean isConclusive) {}

  private final MetadataLog log;
  private final TokenSettings settings;
  private final Optional<TokenHolder> administrator;
  private final MasterKeys masterKeys;
  private final FirstToken first;

  /** The tokens that have been used here, with the state of their rate limits. */
  private final Map<String, TokenHolder> holders = new ConcurrentHashMap<>();

  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private volatile boolean hasCaughtUp;

  private Tokens(ActorSystem<?> system, MetadataLog log) {
    this.log = log;
    settings = TokenSettings.of(system.settings().config());
    administrator =
        settings
            .adminSecret()
            .map(secret -> TokenHolder.of(settings.adminName(), adminToken(secret)));
    Config config = system.settings().config();
    masterKeys =
        new MasterKeys(
            Stream.of(MasterKey.of(config, settings), MasterKey.previous(settings))
                .flatMap(Optional::stream)
                .toList(),
            () -> image().masterKeys());
    boolean servesS3 = !config.getString("ringo.http.s3.port").isEmpty();
    Services services = Services.of(system);
    services
        .member()
        .view()
        .self()
        .map(node -> new MasterKeyCheck(log, masterKeys, node.id(), servesS3, Instant.now()))
        .ifPresent(check -> check.startIn(services.local().jobs()));
    first = new FirstToken(settings.directory());
    log.subscribe(
        delta -> {
          if (!delta.before().tokens().equals(delta.after().tokens())) {
            holders.keySet().retainAll(delta.after().tokens().byName().keySet());
          }
        });
    if (settings.isOn()) {
      enable(system);
    } else {
      started.complete(null);
    }
  }

  public static Tokens get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  private static Token adminToken(String secret) {
    return new Token(hash(secret), Token.Rights.ALL, Instant.now().getEpochSecond(), 0, 0, 0);
  }

  static String hash(String secret) {
    return Base64.getEncoder().encodeToString(Secret.hash(secret));
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** Retries until the log has tokens on, and this member knows whose first token it took. */
  private void enable(ActorSystem<?> system) {
    var disk = system.dispatchers().lookup(DispatcherSelector.blocking());
    log.sync(TIMEOUT)
        .thenComposeAsync(
            isSynced ->
                isSynced && !image().areEnabled()
                    ? proposeEnabling()
                    : completedFuture(image().areEnabled()),
            disk)
        .thenApplyAsync(
            areEnabled -> {
              if (areEnabled) {
                first.settle(image().find(TokensImage.FIRST_NAME));
              }
              return areEnabled;
            },
            disk)
        .exceptionally(
            failure -> {
              LOG.warn("Cannot save the first token: {}", failure.toString());
              return false;
            })
        .thenAccept(
            isDone -> {
              if (isDone) {
                started.complete(null);
              } else {
                system.scheduler().scheduleOnce(RETRY_INTERVAL, () -> enable(system), disk);
              }
            });
  }

  private CompletionStage<Boolean> proposeEnabling() {
    Optional<Token> offer =
        administrator.isPresent() ? Optional.empty() : Optional.of(adminToken(first.offer()));
    return log.propose(new TokenRecord.EnableTokens(offer), TIMEOUT)
        .thenApply(outcome -> image().areEnabled());
  }

  /**
   * Completes when this node has turned tokens on, if it is to, and has saved any {@link #first}
   * token.
   */
  public CompletionStage<Void> whenStarted() {
    return started.copy();
  }

  /** Completes with the secret of the cluster's first token if this node created it. */
  public CompletionStage<String> first() {
    return first.created().copy();
  }

  MetadataImage metadata() {
    return log.image();
  }

  TokensImage image() {
    return log.image().tokens();
  }

  /** Whether requests need a token. False proves nothing before {@link #confirm}. */
  public boolean areEnabled() {
    return settings.isOn() || image().areEnabled();
  }

  boolean hasImage() {
    return log.hasImage();
  }

  /**
   * Completes with true when the image may decide a request: it is current, or it is the best that
   * a minority has. Completes with false at the timeout.
   */
  CompletionStage<Boolean> confirm(Duration timeout) {
    if (hasCaughtUp && !areEnabled()) {
      return completedFuture(true);
    }
    return log.acquireLease(timeout)
        .thenApply(
            isCurrent -> {
              if (isCurrent) {
                hasCaughtUp = true;
              }
              return isCurrent || (log.hasImage() && log.isInMinority());
            });
  }

  /** Finds the holder of a secret. */
  CompletionStage<Lookup> find(String secret) {
    if (secret.startsWith(Session.BEARER_PREFIX)) {
      Optional<Session> session = masterKeys.open(it -> it.openBearer(secret));
      if (session.isPresent()) {
        return find(session.get());
      }
    }
    byte[] hash = Secret.hash(secret);
    String name =
        administrator
            .filter(admin -> admin.matches(hash))
            .map(TokenHolder::name)
            .orElse(secret.substring(0, Math.max(0, secret.lastIndexOf('.'))));
    return find(name, holder -> holder.matches(hash));
  }

  /**
   * Finds a token that passes a test. A miss is confirmed with the leader, as the token may be new.
   */
  CompletionStage<Lookup> find(String name, Predicate<TokenHolder> matches) {
    Optional<TokenHolder> known = findLocally(name, matches);
    return known.isPresent() || !isName(name)
        ? completedFuture(new Lookup(known, true))
        : log.sync(TIMEOUT).thenApply(isSynced -> new Lookup(findLocally(name, matches), isSynced));
  }

  /** Finds the role of a session, with its current permissions. */
  CompletionStage<Lookup> find(Session session) {
    return find(session.claims().role(), role -> isRoleOf(session, role))
        .thenApply(it -> new Lookup(it.holder().map(role -> role.in(session)), it.isConclusive()));
  }

  /** The session of a web identity ends with the rule that has admitted it. */
  private boolean isRoleOf(Session session, TokenHolder role) {
    Session.Claims claims = session.claims();
    return role.token().hash().equals(claims.roleHash())
        && (claims.trustId() == null
            || trustOf(role).map(TrustRule::id).equals(Optional.of(claims.trustId())));
  }

  /** The administrator who is configured on the node has no rule, even if a token has that name. */
  Optional<TrustRule> trustOf(TokenHolder role) {
    TokensImage image = image();
    return image
        .find(role.name())
        .filter(it -> it.hash().equals(role.token().hash()))
        .flatMap(any -> image.trustOf(role.name()));
  }

  boolean supportsRoles() {
    return log.image().formatVersion() >= FormatVersion.RELEASE_0_3;
  }

  boolean hasRelease04() {
    return log.image().formatVersion() >= FormatVersion.RELEASE_0_4;
  }

  /** Whether this node's configuration has an administrator, whom no request can revoke. */
  boolean hasConfiguredAdministrator() {
    return administrator.isPresent();
  }

  /** Whether a name is that of the administrator who is configured on this node. */
  boolean isConfigured(String name) {
    return administrator.filter(admin -> admin.name().equals(name)).isPresent();
  }

  Optional<TokenHolder> findLocally(String name, Predicate<TokenHolder> matches) {
    return administrator
        .filter(admin -> admin.name().equals(name))
        .filter(matches)
        .or(
            () ->
                image()
                    .find(name)
                    .map(token -> holderOf(name, token))
                    .filter(holder -> !isStale() && matches.test(holder)));
  }

  /** A node in memory is exempt, as the remedy, a restart, would lose its replicas. */
  private boolean isStale() {
    return settings.directory().isPresent()
        && log.timeInMinority().compareTo(settings.staleLimit()) > 0;
  }

  /** Explains a {@link Lookup} that is not conclusive. */
  String whyUnknown() {
    return isStale() ? STALE : UNKNOWN;
  }

  private TokenHolder holderOf(String name, Token token) {
    return holders.compute(
        name,
        (any, old) -> old != null && old.token().equals(token) ? old : TokenHolder.of(name, token));
  }

  boolean isKnown(String name) {
    return findLocally(name, any -> true).isPresent();
  }

  /** Whether a token still has the rights with which a request in flight began. Ignores expiry. */
  boolean isUnrevoked(TokenHolder holder) {
    return findLocally(holder.name(), now -> now.matches(holder.hash()) && now.hasGrantsOf(holder))
        .filter(now -> holder.session().map(it -> isRoleOf(it, now)).orElse(true))
        .isPresent();
  }

  /** Returns the secret access key of a token; empty if this node has no master key. */
  Optional<String> secretAccessKey(Token token) {
    return administrator.filter(admin -> admin.token().equals(token)).isPresent()
        ? settings.adminSecret()
        : masterKeys.secretAccessKey(token);
  }

  /** Returns the access key of a holder, which is that of its session if it has one. */
  Optional<Credentials> credentialsOf(TokenHolder holder) {
    return holder.session().isPresent()
        ? holder.session().map(Session::credentials)
        : secretAccessKey(holder.token())
            .map(secret -> new Credentials(holder.name(), secret, Optional.empty()));
  }

  MasterKeys masterKeys() {
    return masterKeys;
  }

  /** Returns the current tokens; empty without a majority. */
  CompletionStage<Optional<TokensImage>> read(Duration timeout) {
    return log.sync(timeout)
        .thenApply(isSynced -> isSynced ? Optional.of(image()) : Optional.empty());
  }

  CompletionStage<ProposalOutcome> create(String name, Token token, Duration timeout) {
    if (!image().areEnabled()) {
      // The static administrator can be faster than enable(). Proposals keep their order.
      log.propose(new TokenRecord.EnableTokens(Optional.empty()), timeout);
    }
    return log.propose(new TokenRecord.CreateToken(name, token, Instant.now()), timeout);
  }

  CompletionStage<ProposalOutcome> propose(TokenRecord record, Duration timeout) {
    return log.propose(record, timeout);
  }

  /**
   * Revokes or changes a token. Completes when no member that has a leader goes by its old state.
   */
  CompletionStage<ProposalOutcome> change(TokenRecord change, Duration timeout) {
    return log.propose(change, timeout)
        .thenCompose(
            outcome ->
                // An earlier attempt may have removed the token a moment ago.
                outcome == ProposalOutcome.APPLIED || outcome == ProposalOutcome.REJECTED
                    ? log.awaitLeases().thenApply(applied -> outcome)
                    : completedFuture(outcome));
  }
}
