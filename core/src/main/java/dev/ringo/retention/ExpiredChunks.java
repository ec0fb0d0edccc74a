package dev.ringo.retention;

import java.util.Optional;
import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/**
 * The progress of a domain's expiry. An expired chunk never comes back.
 *
 * @param first the number of the oldest chunk that has not been due yet
 * @param retained the earlier chunks that stay for a held key
 * @param end an index from which the chunk before {@code first} has no user entries, if known
 */
public record ExpiredChunks(long first, PSortedSet<Long> retained, Optional<Long> end) {
  static final ExpiredChunks NONE = new ExpiredChunks(0, TreePSet.empty(), Optional.empty());

  ExpiredChunks after(PolicyChange.Expire expiry) {
    long chunk = expiry.chunk();
    if (chunk >= first) {
      return new ExpiredChunks(
          chunk + 1, expiry.isRetained() ? retained.plus(chunk) : retained, expiry.end());
    }
    return expiry.isRetained() ? this : new ExpiredChunks(first, retained.minus(chunk), end);
  }
}
