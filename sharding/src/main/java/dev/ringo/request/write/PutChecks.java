package dev.ringo.request.write;

import java.time.Instant;
import java.util.Optional;

/**
 * What must still hold when an entry is appended.
 *
 * @param unlockedAt present if the entry may destroy a version: a time that has been reached, and
 *     at which the policy has to allow that
 */
public record PutChecks(Optional<Precondition> precondition, Optional<Instant> unlockedAt) {
  static final PutChecks NONE = new PutChecks(Optional.empty(), Optional.empty());
}
