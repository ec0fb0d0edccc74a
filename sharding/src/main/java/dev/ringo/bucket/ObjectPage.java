package dev.ringo.bucket;

import dev.ringo.objects.ObjectVersion;
import java.util.List;
import java.util.Optional;

/**
 * A page of a listing.
 *
 * @param next where the listing continues; empty at its end. Among very many deleted keys, a page
 *     may be short or empty although more follow
 */
public record ObjectPage(
    List<Item> items, List<String> commonPrefixes, Optional<ListQuery.Marker> next) {

  /** A version of a key. */
  public record Item(String key, ObjectVersion version, boolean isLatest) {}
}
