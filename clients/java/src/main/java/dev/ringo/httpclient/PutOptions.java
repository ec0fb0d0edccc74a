package dev.ringo.httpclient;

import java.util.Optional;

/**
 * The options of a put.
 *
 * @param isIfAbsent whether the value is stored only if the key has none
 * @param idempotencyKey identifies the put for ten minutes; random by default
 */
public record PutOptions(Metadata metadata, boolean isIfAbsent, Optional<String> idempotencyKey) {

  public static final PutOptions DEFAULT = new PutOptions(Metadata.NONE, false, Optional.empty());

  public PutOptions withMetadata(Metadata value) {
    return new PutOptions(value, isIfAbsent, idempotencyKey);
  }

  /** Makes the put fail with the code {@code key-exists} if the key has a value. */
  public PutOptions ifAbsent() {
    return new PutOptions(metadata, true, idempotencyKey);
  }

  public PutOptions withIdempotencyKey(String key) {
    return new PutOptions(metadata, isIfAbsent, Optional.of(key));
  }
}
