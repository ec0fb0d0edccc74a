package dev.ringo.client.internal;

import dev.ringo.client.Value;
import dev.ringo.objects.ObjectVersion;

/**
 * A version with its content.
 *
 * @param value is read with {@link dev.ringo.client.RingoClient#stream}
 */
public record StoredObject(ObjectVersion version, Value value) {
  public StoredObject {
    value = value.assembled();
  }
}
