package dev.ringo.entity;

import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replication.PutCondition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A request to append entries to a domain's chunk. */
sealed interface PutRequest extends OwnerMessage.Request permits PutBatch, ConditionalPutBatch {

  PutBatch batch();

  /** Returns one item for each entry, or no items if none has a condition. */
  List<Optional<PutCondition>> conditions();

  /** If the entries may destroy versions, returns the time at which the policy must allow that. */
  default Optional<Instant> unlockedAt() {
    return Optional.empty();
  }
}
