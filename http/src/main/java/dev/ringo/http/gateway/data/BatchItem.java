package dev.ringo.http.gateway.data;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.model.TimeToLive;
import java.util.Optional;

sealed interface BatchItem {

  /**
   * An item to put. A restored item carries its original entry id, and only a table's has a ttl, or
   * a version that its key must have, which is 0 for no value.
   */
  record Valid(
      byte[] key,
      byte[] value,
      Metadata metadata,
      Optional<String> idempotencyKey,
      Optional<EntryId> restoredId,
      TimeToLive ttl,
      Optional<Long> ifVersion)
      implements BatchItem {

    Valid(byte[] key, byte[] value, Metadata metadata, Optional<String> idempotencyKey) {
      this(
          key,
          value,
          metadata,
          idempotencyKey,
          Optional.empty(),
          TimeToLive.Rule.DEFAULT,
          Optional.empty());
    }

    int bytes() {
      return key.length + value.length + metadata.size();
    }
  }

  /** A malformed item, which ends the batch. */
  record Malformed(Refusal reason) implements BatchItem {}
}
