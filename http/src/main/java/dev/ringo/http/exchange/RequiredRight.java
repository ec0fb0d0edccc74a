package dev.ringo.http.exchange;

import dev.ringo.ring.DomainName;
import java.util.Optional;

/**
 * The right that a request needs.
 *
 * @param token whether the request needs a valid token
 * @param right empty if any valid token is enough
 * @param name empty if the right is needed for all names
 */
public record RequiredRight(boolean token, Optional<Right> right, Optional<DomainName> name) {

  public static final RequiredRight NOTHING =
      new RequiredRight(false, Optional.empty(), Optional.empty());
  public static final RequiredRight TOKEN =
      new RequiredRight(true, Optional.empty(), Optional.empty());

  public static RequiredRight forAll(Right right) {
    return new RequiredRight(true, Optional.of(right), Optional.empty());
  }

  /** Accepts any token for a malformed name, as the request is refused anyway. */
  static RequiredRight of(Right right, Optional<DomainName> name) {
    return name.isEmpty() ? TOKEN : new RequiredRight(true, Optional.of(right), name);
  }

  public boolean isMetBy(Caller caller) {
    return right.isEmpty() || caller.may(right.get(), name);
  }

  /** Returns a text for error messages, such as {@code append for 'logs'}. */
  @Override
  public String toString() {
    return right.map(Right::word).orElse("a token")
        + name.map(one -> " for '" + one + "'").orElse(" for all names ('*')");
  }
}
