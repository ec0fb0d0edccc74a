package dev.ringo.http.auth;

import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.Permission;
import dev.ringo.metadata.image.Token;
import dev.ringo.ring.DomainName;
import dev.ringo.throttle.RateLimit;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The holder of a token, with the rates of the token's requests and bytes on this node.
 *
 * @param hash of the secret
 * @param names the names for each permission, including the names of permissions that include this
 *     one
 */
record TokenHolder(
    String name,
    Token token,
    byte[] hash,
    RateLimit requests,
    RateLimit bytes,
    Map<Permission, List<NamePattern>> names)
    implements Caller {

  static TokenHolder of(String name, Token token) {
    Map<Permission, List<NamePattern>> names = new EnumMap<>(Permission.class);
    for (Permission permission : Permission.values()) {
      List<NamePattern> covered = new ArrayList<>();
      for (Permission granted : Permission.values()) {
        if (granted.includes(permission)) {
          granted
              .namesIn(token.rights())
              .forEach(text -> NamePattern.parse(text).ifPresent(covered::add));
        }
      }
      names.put(permission, List.copyOf(covered));
    }
    return new TokenHolder(
        name,
        token,
        Base64.getDecoder().decode(token.hash()),
        new RateLimit(token.requests()),
        new RateLimit(token.bytes()),
        names);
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

  boolean isExpired() {
    return token.isExpiredAt(Instant.now());
  }

  @Override
  public boolean may(Permission permission, Optional<DomainName> name) {
    for (NamePattern pattern : names.get(permission)) {
      if (name.isPresent() ? pattern.covers(name.get()) : pattern.coversAll()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void charge(long size) {
    bytes.consume(size, System.nanoTime());
  }
}
