package dev.ringo.http.exchange;

import dev.ringo.ring.DomainName;
import java.util.Optional;

/** The sender of a request: the holder of a token, or any sender while tokens are off. */
public interface Caller {

  Caller UNRESTRICTED = (permission, name) -> true;

  /** Whether the caller has a permission for a name, or for all names if the name is empty. */
  boolean may(Permission permission, Optional<DomainName> name);

  /** Whether the caller has a permission for an S3 object, or for a listing with this prefix. */
  default boolean mayAtKey(Permission permission, DomainName bucket, String key) {
    return may(permission, Optional.of(bucket));
  }

  /** Whether the caller has a permission for at least some of a bucket's S3 objects. */
  default boolean mayAtSomeKey(Permission permission, DomainName bucket) {
    return may(permission, Optional.of(bucket));
  }

  /**
   * Returns the caller with the rights that its session policy leaves it for an S3 operation. One
   * with such a policy has none otherwise.
   *
   * @param operation such as {@code GetObject}
   */
  default Caller forOperation(String operation, boolean hasKey, boolean hasVersion) {
    return this;
  }

  /** Whether a session policy narrows the caller's rights. */
  default boolean hasPolicy() {
    return false;
  }

  default boolean mayRead(DomainName name) {
    return may(Permission.READ, Optional.of(name));
  }

  /** Whether the caller may know that a bucket exists. Any permission for any key is enough. */
  default boolean maySee(DomainName bucket) {
    return mayAtSomeKey(Permission.READ, bucket) || mayAtSomeKey(Permission.APPEND, bucket);
  }

  /** Returns the name of the token; an empty string while tokens are off. */
  default String name() {
    return "";
  }

  /** Counts bytes that are in no request or reply towards the rate limit of the token. */
  default void charge(long size) {}
}
