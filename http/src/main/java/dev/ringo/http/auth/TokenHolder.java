package dev.ringo.http.auth;

import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.Permission;
import dev.ringo.metadata.image.Token;
import dev.ringo.ring.DomainName;
import dev.ringo.throttle.RateLimit;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The holder of a token, with the rates of the token's requests and bytes on this node.
 *
 * @param hash of the secret
 * @param names the names for each permission, including the names of permissions that include this
 *     one
 * @param prefixes likewise
 * @param session present if the holder has only temporary credentials of the token
 * @param limit what the session's policy leaves of the token's permissions
 */
record TokenHolder(
    String name,
    Token token,
    byte[] hash,
    RateLimit requests,
    RateLimit bytes,
    Map<Permission, List<NamePattern>> names,
    Map<Permission, List<KeyPrefix>> prefixes,
    Optional<Session> session,
    Caller limit)
    implements Caller {

  private static final Caller NOTHING = (permission, name) -> false;

  static TokenHolder of(String name, Token token) {
    return new TokenHolder(
        name,
        token,
        Base64.getDecoder().decode(token.hash()),
        new RateLimit(token.requests()),
        new RateLimit(token.bytes()),
        grantsOf(token, NamePattern::parse),
        grantsOf(token, KeyPrefix::parse),
        Optional.empty(),
        UNRESTRICTED);
  }

  /** Returns the holder of a session of this token. It shares the token's rate limits. */
  TokenHolder in(Session own) {
    return with(Optional.of(own), own.policy().isPresent() ? NOTHING : UNRESTRICTED);
  }

  private TokenHolder with(Optional<Session> own, Caller narrowed) {
    return new TokenHolder(name, token, hash, requests, bytes, names, prefixes, own, narrowed);
  }

  @Override
  public Caller forOperation(String operation, boolean hasKey, boolean hasVersion) {
    return session
        .flatMap(Session::policy)
        .map(policy -> with(session, policy.forOperation(operation, hasKey, hasVersion)))
        .orElse(this);
  }

  @Override
  public boolean hasPolicy() {
    return session.flatMap(Session::policy).isPresent();
  }

  /** Adds the token and the person to the access log's line of a request. */
  void describeIn(AccessRecord access) {
    access.token = name;
    session.ifPresent(it -> it.describeIn(access));
  }

  /** Returns the name in the audit log. */
  String auditName() {
    return session
        .map(Session::claims)
        .map(it -> it.subject() == null ? "session " + it.name() : "subject " + it.subject())
        .map(person -> "%s (%s)".formatted(name, person))
        .orElse(name);
  }

  private static <T> Map<Permission, List<T>> grantsOf(
      Token token, Function<String, Optional<T>> parser) {
    Map<Permission, List<T>> grants = new EnumMap<>(Permission.class);
    for (Permission permission : Permission.values()) {
      grants.put(
          permission,
          storedGrants(token, permission).flatMap(it -> parser.apply(it).stream()).toList());
    }
    return grants;
  }

  /** Returns the grants of a permission and of those that include it, as the token stores them. */
  static Stream<String> storedGrants(Token token, Permission permission) {
    return Stream.of(Permission.values())
        .filter(it -> it.includes(permission))
        .flatMap(it -> it.namesIn(token.rights()).stream());
  }

  /** Whether no grant of an earlier state of the token has been removed or changed. */
  boolean hasGrantsOf(TokenHolder earlier) {
    return token.equals(earlier.token)
        || Stream.of(Permission.values())
            .allMatch(
                it ->
                    names.get(it).containsAll(earlier.names.get(it))
                        && prefixes.get(it).containsAll(earlier.prefixes.get(it)));
  }

  /** Compares hashes in constant time. */
  boolean matches(byte[] hashOfSecret) {
    return MessageDigest.isEqual(hash, hashOfSecret);
  }

  /** Returns the time until the rate limits allow another request; 0 if they do now. */
  long waitSeconds() {
    long now = System.nanoTime();
    return Math.max(requests.waitSeconds(now), bytes.waitSeconds(now));
  }

  /** Returns when the token or the session ends, whichever is first. */
  Optional<Instant> expiry() {
    Stream<Instant> ofToken =
        Stream.of(token.expires()).filter(it -> it > 0).map(Instant::ofEpochSecond);
    return Stream.concat(ofToken, session.map(Session::expiry).stream()).min(Instant::compareTo);
  }

  boolean isExpired() {
    Instant now = Instant.now();
    return token.isExpiredAt(now) || session.filter(it -> !now.isBefore(it.expiry())).isPresent();
  }

  /** Aborts a stream by throwing, if its credentials have expired. */
  void requireUnexpired() {
    if (isExpired()) {
      throw new IllegalStateException("the credentials of " + name + " have expired");
    }
  }

  @Override
  public boolean may(Permission permission, Optional<DomainName> name) {
    return covers(permission, name) && limit.may(permission, name);
  }

  private boolean covers(Permission permission, Optional<DomainName> name) {
    for (NamePattern pattern : names.get(permission)) {
      if (name.isPresent() ? pattern.covers(name.get()) : pattern.coversAll()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean mayAtKey(Permission permission, DomainName bucket, String key) {
    return limit.mayAtKey(permission, bucket, key)
        && (covers(permission, Optional.of(bucket))
            || prefixes.get(permission).stream().anyMatch(it -> it.covers(bucket, key)));
  }

  @Override
  public boolean mayAtSomeKey(Permission permission, DomainName bucket) {
    return limit.mayAtSomeKey(permission, bucket)
        && (covers(permission, Optional.of(bucket))
            || prefixes.get(permission).stream().anyMatch(it -> it.bucket().covers(bucket)));
  }

  @Override
  public void charge(long size) {
    bytes.consume(size, System.nanoTime());
  }
}
