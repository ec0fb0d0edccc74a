package dev.ringo.metadata.image;

import java.util.Optional;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The access tokens of the cluster.
 *
 * @param areEnabled whether requests need a token. No record turns this off again
 * @param trustRules of the tokens that are roles, by name
 */
public record TokensImage(
    boolean areEnabled,
    PSortedMap<String, Token> byName,
    PSortedMap<String, TrustRule> trustRules) {

  public static final TokensImage EMPTY =
      new TokensImage(false, TreePMap.empty(), TreePMap.empty());

  /** The name of the administrator's token that a cluster creates by itself. */
  public static final String FIRST_NAME = "admin";

  /** Every member keeps all tokens in memory. */
  public static final int MAX_TOKENS = 10_000;

  public Optional<Token> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  public Optional<TrustRule> trustOf(String name) {
    return Optional.ofNullable(trustRules.get(name));
  }

  /** Whether a token of this name would exceed {@link #MAX_TOKENS}. */
  public boolean isFullFor(String name) {
    return byName.size() >= MAX_TOKENS && !byName.containsKey(name);
  }

  TokensImage with(String name, Token token) {
    return new TokensImage(areEnabled, byName.plus(name, token), trustRules);
  }

  TokensImage without(String name) {
    return new TokensImage(areEnabled, byName.minus(name), trustRules.minus(name));
  }

  TokensImage withTrust(String name, Optional<TrustRule> rule) {
    return new TokensImage(
        areEnabled,
        byName,
        rule.map(it -> trustRules.plus(name, it)).orElse(trustRules.minus(name)));
  }
}
