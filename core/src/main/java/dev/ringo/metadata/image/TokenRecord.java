package dev.ringo.metadata.image;

import dev.ringo.format.CodecTag;
import java.time.Instant;
import java.util.Optional;

/** A change of the access tokens. */
public sealed interface TokenRecord extends MetadataRecord {

  /** Returns the tokens after this record, or empty if they forbid it. */
  Optional<TokensImage> change(TokensImage tokens);

  @Override
  default Optional<MetadataImage> applyTo(MetadataImage image, long offset) {
    return change(image.tokens()).map(image::with);
  }

  /** Turns tokens on. Rejected if they are on, so a cluster gets at most one first token. */
  @CodecTag(48)
  record EnableTokens(Optional<Token> first) implements TokenRecord {
    @Override
    public Optional<TokensImage> change(TokensImage tokens) {
      TokensImage enabled = new TokensImage(true, tokens.byName(), tokens.trustRules());
      return tokens.areEnabled()
          ? Optional.empty()
          : Optional.of(first.map(it -> enabled.with(TokensImage.FIRST_NAME, it)).orElse(enabled));
    }
  }

  /**
   * Adds a token, or replaces one that has expired by {@code now}. Rejected while tokens are off.
   */
  @CodecTag(49)
  record CreateToken(String name, Token token, Instant now) implements TokenRecord {
    @Override
    public Optional<TokensImage> change(TokensImage tokens) {
      boolean isTaken = tokens.find(name).filter(old -> !old.isExpiredAt(now)).isPresent();
      return !tokens.areEnabled() || isTaken || tokens.isFullFor(name)
          ? Optional.empty()
          : Optional.of(tokens.without(name).with(name, token));
    }
  }

  /** Removes a token. Rejected if there is none of this name. */
  @CodecTag(50)
  record RevokeToken(String name) implements TokenRecord {
    @Override
    public Optional<TokensImage> change(TokensImage tokens) {
      return tokens.find(name).map(found -> tokens.without(name));
    }
  }

  /** Replaces the rights of a token. Rejected if there is none of this name. */
  @CodecTag(51)
  record SetRights(String name, Token.Rights rights) implements TokenRecord {
    @Override
    public Optional<TokensImage> change(TokensImage tokens) {
      return tokens.find(name).map(it -> tokens.with(name, it.withRights(rights)));
    }
  }

  /**
   * Replaces or removes the trust rule of a token. Rejected unless the token of this name has the
   * hash. Needs {@link FormatVersion#RELEASE_0_3}.
   */
  @CodecTag(52)
  record SetTrust(String name, String hash, Optional<TrustRule> rule) implements TokenRecord {
    @Override
    public Optional<TokensImage> change(TokensImage tokens) {
      return tokens
          .find(name)
          .filter(it -> it.hash().equals(hash))
          .map(it -> tokens.withTrust(name, rule));
    }
  }
}
