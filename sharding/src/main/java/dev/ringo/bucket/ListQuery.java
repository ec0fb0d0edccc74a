package dev.ringo.bucket;

import dev.ringo.objects.VersionId;
import java.util.Optional;

/**
 * A request for a page of a bucket's keys, in the order of their UTF-8 bytes.
 *
 * @param delimiter groups keys into common prefixes, unless it is empty
 * @param max maximum number of versions and common prefixes, from 0
 */
public record ListQuery(String prefix, String delimiter, Marker after, int max) {

  /** The position after a key or common prefix, or after one version of a key. */
  public record Marker(String key, Optional<VersionId> version) {

    public static final Marker START = after("");

    public static Marker after(String key) {
      return new Marker(key, Optional.empty());
    }
  }
}
