package dev.ringo.http.exchange;

import dev.ringo.ring.DomainName;
import java.util.Optional;

/**
 * The permission that a request requires.
 *
 * @param token whether the request needs a valid token
 * @param permission empty if any valid token is enough
 * @param name empty if the permission is needed for all names
 */
public record RequiredPermission(
    boolean token, Optional<Permission> permission, Optional<DomainName> name) {

  public static final RequiredPermission NOTHING =
      new RequiredPermission(false, Optional.empty(), Optional.empty());
  public static final RequiredPermission TOKEN =
      new RequiredPermission(true, Optional.empty(), Optional.empty());

  public static RequiredPermission forAll(Permission permission) {
    return new RequiredPermission(true, Optional.of(permission), Optional.empty());
  }

  /** Accepts any token for a malformed name, as the request is refused anyway. */
  static RequiredPermission of(Permission permission, Optional<DomainName> name) {
    return name.isEmpty() ? TOKEN : new RequiredPermission(true, Optional.of(permission), name);
  }

  public boolean isMetBy(Caller caller) {
    return permission.isEmpty() || caller.may(permission.get(), name);
  }

  /** Returns a text for error messages, such as {@code append for 'logs'}. */
  @Override
  public String toString() {
    return permission.map(Permission::word).orElse("a token")
        + name.map(one -> " for '" + one + "'").orElse(" for all names ('*')");
  }
}
