package dev.ringo.http.auth;

import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.Permission;
import dev.ringo.metadata.image.Token;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The reply of {@code /mon/caller}, which tells callers who they are and what they may do.
 *
 * @param name that of the token; empty while tokens are off
 * @param person present for temporary credentials
 * @param granted what the token was given, by permission, each as NAME, NAME* or BUCKET/PREFIX*
 * @param may the same, together with the grants of the permissions that include it
 * @param noAccessKeys why this node cannot give a token an S3 access key, if it cannot
 */
public record CallerReply(
    Optional<String> name,
    Optional<String> person,
    Optional<String> expires,
    Map<String, List<String>> granted,
    Map<String, List<String>> may,
    Optional<String> noAccessKeys) {

  public static CallerReply of(Caller caller, Tokens tokens) {
    Optional<TokenHolder> holder =
        caller instanceof TokenHolder known ? Optional.of(known) : Optional.empty();
    MasterKeys keys = tokens.masterKeys();
    return new CallerReply(
        holder.map(TokenHolder::name),
        holder.flatMap(TokenHolder::session).map(it -> it.claims().name()),
        holder.flatMap(TokenHolder::expiry).map(Instant::toString),
        grants(holder, (token, permission) -> permission.namesIn(token.rights()).stream()),
        grants(holder, TokenHolder::storedGrants),
        holder.filter(any -> keys.inUse().isEmpty()).map(any -> keys.whyUnusable()));
  }

  /** Without a holder, tokens are off, and everything is allowed. */
  private static Map<String, List<String>> grants(
      Optional<TokenHolder> holder, BiFunction<Token, Permission, Stream<String>> stored) {
    Map<String, List<String>> grants = new LinkedHashMap<>();
    for (Permission permission : Permission.values()) {
      Stream<String> names =
          holder.map(it -> stored.apply(it.token(), permission)).orElseGet(() -> Stream.of("*"));
      grants.put(permission.word(), names.map(KeyPrefix::fromStored).distinct().toList());
    }
    return grants;
  }
}
