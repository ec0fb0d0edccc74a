package dev.ringo.http.gateway.data;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.Refusal;
import java.util.Optional;

sealed interface BatchItem {

  /** An item to put. A restored item carries its original entry id. */
  record Valid(
      byte[] key,
      byte[] value,
      Metadata metadata,
      Optional<String> idempotencyKey,
      Optional<EntryId> restoredId)
      implements BatchItem {

    Valid(byte[] key, byte[] value, Metadata metadata, Optional<String> idempotencyKey) {
      this(key, value, metadata, idempotencyKey, Optional.empty());
    }

    int bytes() {
      return key.length + value.length + metadata.size();
    }
  }

  /** A malformed item, which ends the batch. */
  record Malformed(Refusal reason) implements BatchItem {}
}
