package dev.ringo.node.imports.files;

import dev.ringo.http.gateway.data.JsonItem.Field;
import java.util.Map;
import java.util.Set;

/**
 * Checks that the gateway's listings in a file are whole. A listing ends with a line that counts
 * its entries. Those of a domain have {@code next}, and those of a table {@code listed}, so they
 * show that such a line must follow.
 */
final class ListingEnds {

  private long entries;
  private boolean awaitsEnd;

  /**
   * Takes note of a line, and returns whether it is a position or an end instead of an entry.
   *
   * @throws IllegalArgumentException if it ends a listing that is not whole
   */
  boolean isMarker(Map<String, Field> line) {
    boolean hasKey = line.containsKey("key") || line.containsKey("path");
    if (hasKey || !line.containsKey("end")) {
      boolean isPosition = line.keySet().equals(Set.of("next"));
      boolean isListed = line.containsKey("next") || line.containsKey("listed");
      awaitsEnd |= isPosition || (isListed && line.containsKey("path"));
      entries += isPosition ? 0 : 1;
      return isPosition;
    }
    Field reason = line.getOrDefault("incomplete", line.get("message"));
    Field count = line.get("entries");
    if (reason != null || !line.get("end").text().equals("true")) {
      throw new IllegalArgumentException(
          "the listing is incomplete" + (reason == null ? "" : ": " + reason.text()));
    } else if (count == null || !count.text().matches("\\d{1,18}")) {
      throw new IllegalArgumentException("it is neither an item nor the end of a list of entries");
    } else if (entries < Long.parseLong(count.text())) {
      throw new IllegalArgumentException(
          "the listing had %s entries, but only %d are here".formatted(count.text(), entries));
    }
    entries = 0;
    awaitsEnd = false;
    return true;
  }

  /** Throws an {@link IllegalArgumentException} if the file has ended within a listing. */
  void requireEnd() {
    if (awaitsEnd) {
      throw new IllegalArgumentException(
          "the listing is cut off before its last line, which has \"end\":true");
    }
  }
}
