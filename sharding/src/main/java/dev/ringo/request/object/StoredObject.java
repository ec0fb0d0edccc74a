package dev.ringo.request.object;

import dev.ringo.model.Value;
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
